/**
 * The clusterrole-aggregation controller: it gives a ClusterRole with an aggregation rule the rules of all roles that
 * it selects.
 */

import type * as rbac from '../../../../protocol/api-types/rbac-v1.ts';
import { copyWith } from '../../../../protocol/copy-object.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { replaceCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { endSync, finishSync } from '../controller/sync.ts';

type ClusterRole = Omit<rbac.ClusterRole, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;

/** The cache of the controller. */
interface RoleCache {
  roles: Store<ClusterRole>;
}

const resource = 'clusterroles.rbac.authorization.k8s.io';

/** The stages of a sync, and the data of each. */
interface Stages {
  writing: ClusterRole;
}

const { stage, enter } = stagesOf<RoleCache, Stages>();

const stages: StageTable<RoleCache, Stages> = {
  begin: stage({
    next: ['writing'],
    after({ state: { known } }, key) {
      const role = known.roles.objects.get(key);
      if (role?.aggregationRule === undefined) return finishSync;
      const rules = aggregateRules(role, known.roles.objects.values());
      return deepEqual(rules, role.rules ?? []) ? finishSync : enter('writing', copyWith(role, { rules }));
    },
  }),

  writing: stage({
    calls: (_self, role) => [replaceCall(resource, role)],
    after: (_self, _role, answers) => endSync(answers, ['NotFound']),
  }),
};

/** The reconciler of `clusterrole-aggregation-controller`, which has five workers. */
export const clusterRoleAggregationReconciler: Reconciler<RoleCache> = {
  kind: 'clusterrole-aggregation-controller',
  olderName: 'clusterrole-aggregation',
  component: 'clusterrole-aggregation-controller',
  watched: [resource],
  workers: () => 5,
  initialCache: () => ({ roles: makeStore() }),
  onChange: handleRoleChange,
  onSynced: queueAll,
  stages,
};

/** Queues all aggregating roles, since any change can concern them. There are few of them. */
function handleRoleChange(self: ControllerSelf<RoleCache>, _resource: string, change: ObjectDelta): void {
  const { known, synced } = self.state;
  applyChange(known.roles, change);
  if (synced.has(resource)) queueAll(self);
}

function queueAll({ state: { known, queue } }: ControllerSelf<RoleCache>): void {
  for (const role of known.roles.objects.values()) {
    if (role.aggregationRule !== undefined) add(queue, role.metadata.name);
  }
}

/** Returns the rules of all selected roles, selector by selector and ordered by role name, each rule once. */
function aggregateRules({ aggregationRule, metadata }: ClusterRole, all: Iterable<ClusterRole>): rbac.PolicyRule[] {
  const byName = [...all].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const rules: rbac.PolicyRule[] = [];
  for (const selector of (aggregationRule?.clusterRoleSelectors ?? []).map(selectorFromLabelSelector)) {
    for (const role of byName) {
      if (role.metadata.name === metadata.name || !matchesLabels(selector, role.metadata.labels)) continue;
      for (const rule of role.rules ?? []) if (!rules.some((one) => deepEqual(one, rule))) rules.push(rule);
    }
  }
  return rules;
}
