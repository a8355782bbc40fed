/** The resource quota controller: it counts the actual usage of every quota, while admission only ever adds to it. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { duration, number } from '../../../../protocol/flags.ts';
import { sumPodResources } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import {
  canonicalQuantity,
  formatQuantity,
  parseQuantity,
  type Quantity,
} from '../../../../protocol/kubernetes/quantity.ts';
import { isInScopes, namesUsedBy, type ResourceQuota } from '../../../../protocol/kubernetes/quota/scopes.ts';
import { addUsage, deviceClaims, resourceUsing, usageOf } from '../../../../protocol/kubernetes/quota/usage.ts';
import { findResource } from '../../../../protocol/kubernetes/resources.ts';
import type {
  ChangeFilter,
  InformerInput,
  InformerSubscribe,
  ObjectDelta,
} from '../../../../protocol/messages/informer.ts';
import type { KubernetesObject, Pod } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import { informerAddress } from '../controller/informer-address.ts';
import type { ControllersNeeded } from '../controller/on-demand-controllers.ts';
import { listCall, replaceCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { failureOf, finishSync, requeueAfter } from '../controller/sync.ts';
import { isEnded } from '../pods/pod-state.ts';

/** The cache of the controller. */
interface QuotaCache {
  quotas: Store<ResourceQuota>;
  /** The resources with a quota, whose informers the controller has subscribed to. */
  heard: Set<string>;
}

/** The stages of a sync, in their order, and the data of each. */
interface Stages {
  /** The quota before the count. If admission charges it in the meantime, the write fails. */
  counting: { readonly quota: ResourceQuota; readonly resources: readonly string[] };
  writing: { readonly quota: ResourceQuota };
}

const { stage, enter } = stagesOf<QuotaCache, Stages>();

const stages: StageTable<QuotaCache, Stages> = {
  begin: stage({
    next: ['counting'],
    after(self, key) {
      const quota = self.state.known.quotas.objects.get(key);
      if (quota === undefined) return finishSync;
      const resources = resourcesOf(quota);
      for (const resource of resources) if (isShared(resource)) subscribe(self, resource);
      return enter('counting', { quota, resources });
    },
  }),

  /** Lists the objects that use what the quota limits. */
  counting: stage({
    next: ['writing'],
    calls(_self, { quota, resources }) {
      const { namespace = '' } = quota.metadata;
      return resources.map((resource) => listCall({ resource, namespace }));
    },
    after(self, { quota, resources }, answers) {
      // A kind that is not served has no usage, until a resync finds it.
      const failure = failureOf(answers, ['NotFound']);
      if (failure !== undefined) return failure;
      const counted = new Map<string, readonly KubernetesObject[]>();
      for (const [index, resource] of resources.entries()) {
        const { object } = answers[index] ?? {};
        if (object === undefined) continue;
        counted.set(resource, object.items);
        subscribe(self, resource);
      }
      const status = countedStatus(quota, counted, self.now());
      const isCurrent = deepEqual(status, { hard: quota.status?.hard, used: quota.status?.used });
      return isCurrent ? untilResync(self) : enter('writing', { quota: { ...quota, status } });
    },
  }),

  writing: stage({
    calls: (_self, { quota }) => [replaceCall('resourcequotas', quota, 'status')],
    after: (self, _data, answers) => failureOf(answers, ['NotFound']) ?? untilResync(self),
  }),
};

const flags = {
  'concurrent-resource-quota-syncs': number(5, 'ResourceQuotas synced at once.'),
  'resource-quota-sync-period': duration('5m0s', 'How often the usage of every ResourceQuota is recalculated.'),
};

/**
 * The reconciler of `resourcequota-controller`.
 *
 * It lists the counted objects when needed and does not cache them, because most clusters have no quota.
 */
export const resourceQuotaReconciler: Reconciler<QuotaCache, typeof flags> = {
  kind: 'resourcequota-controller',
  olderName: 'resourcequota',
  flags,
  component: 'resourcequota-controller',
  watched: ['resourcequotas'],
  optionalResources: ['pods', 'services', 'persistentvolumeclaims', 'configmaps', 'secrets', 'replicationcontrollers'],
  workers: (config) => config['concurrent-resource-quota-syncs'],
  initialCache: () => ({ quotas: makeStore(), heard: new Set() }),
  onChange: handleChange,
  onOptionalSynced: recountAfterSync,
  stages,
};

/** The changes that can reduce the usage. For other resources, only deletions matter. */
const changeFilters: Readonly<Record<string, ChangeFilter>> = {
  pods: {
    fields: ['status.phase', 'spec.containers', 'spec.initContainers', 'spec.resources', 'spec.activeDeadlineSeconds'],
  },
  services: { fields: ['spec.type', 'spec.ports'] },
  persistentvolumeclaims: {
    fields: [
      'spec.resources',
      'spec.volumeAttributesClassName',
      'status.currentVolumeAttributesClassName',
      'status.modifyVolumeStatus.targetVolumeAttributesClassName',
    ],
  },
};
const deletionsOnly: ChangeFilter = { fields: [] };

function handleChange(self: ControllerSelf<QuotaCache>, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  if (resource !== 'resourcequotas' || known.heard.has(resource)) queueAffectedQuotas(self, resource, change);
  if (resource !== 'resourcequotas') return;
  const { object, old } = change as { object: ResourceQuota; old?: ResourceQuota };
  applyChange(known.quotas, change);
  // A status that admission has charged needs no new count.
  const isSpecChanged = change.type === 'ADDED' || !deepEqual(old?.spec, object.spec);
  if (change.type !== 'DELETED' && isSpecChanged) add(queue, objectKey(object));
}

/** Queues the quotas whose usage may have decreased. */
function queueAffectedQuotas({ state }: ControllerSelf<QuotaCache>, resource: string, change: ObjectDelta): void {
  if (!releasesQuota(resource, change)) return;
  const { namespace } = change.object.metadata;
  for (const [key, quota] of state.known.quotas.objects) {
    if (quota.metadata.namespace === namespace && resourcesOf(quota).includes(resource)) add(state.queue, key);
  }
}

/** Counts again for a new informer, which has missed what was deleted between the count and its own list. */
function recountAfterSync({ state }: ControllerSelf<QuotaCache>, resource: string): void {
  if (isShared(resource)) return;
  for (const [key, quota] of state.known.quotas.objects)
    if (resourcesOf(quota).includes(resource)) add(state.queue, key);
}

/** The controller manager has informers for the built-in kinds. For a custom one, this controller starts its own. */
function isShared(resource: string): boolean {
  return findResource(resource) !== undefined;
}

function releasesQuota(resource: string, { type, object, old }: ObjectDelta): boolean {
  if (type !== 'MODIFIED') return type === 'DELETED';
  if (resource !== 'pods') return resource in changeFilters;
  if (old === undefined) return false;
  const now = object as Pod;
  const before = old as Pod;
  // Its first deadline moves a pod into the scope Terminating.
  if (before.spec.activeDeadlineSeconds === undefined && now.spec.activeDeadlineSeconds !== undefined) return true;
  const isResized = (['requests', 'limits'] as const).some(
    (which) => !deepEqual(sumPodResources(now.spec, which), sumPodResources(before.spec, which)),
  );
  return isResized || (isEnded(now) && !isEnded(before));
}

function subscribe(self: ControllerSelf<QuotaCache>, resource: string): void {
  const { heard } = self.state.known;
  if (heard.has(resource)) return;
  heard.add(resource);
  if (resource === 'resourcequotas') return;
  // The informer of claims starts with their controllers.
  if (resource === deviceClaims) self.send<ControllersNeeded>(self.parent, 'controllers.needed', 'devices');
  const informer = informerAddress(isShared(resource) ? self.parent : self.address, resource);
  if (!isShared(resource)) {
    const input: InformerInput = { resource, apiserver: self.state.input.apiserver, isShared: true };
    self.spawn(informer, 'informer', input);
  }
  self.send<InformerSubscribe>(informer, 'informer.subscribe', changeFilters[resource] ?? deletionsOnly);
}

function untilResync({ state }: ControllerSelf<QuotaCache>) {
  return requeueAfter(configOf(state.input, flags)['resource-quota-sync-period']);
}

type Amounts = Readonly<Record<string, string>>;

/** Returns the group-resources whose objects use what a quota limits. */
function resourcesOf({ spec }: ResourceQuota): string[] {
  const used = Object.keys(spec?.hard ?? {}).map(resourceUsing);
  return [...new Set(used.filter((resource) => resource !== undefined))];
}

/** Makes the status of a quota from the objects of its namespace. The usage of resources that were not read is kept. */
function countedStatus(
  quota: ResourceQuota,
  objects: ReadonlyMap<string, readonly KubernetesObject[]>,
  nowMs: number,
): { hard: Amounts; used: Amounts } {
  const hard = quota.spec?.hard ?? {};
  const used: Record<string, string> = {};
  for (const name of Object.keys(hard)) {
    const before = quota.status?.used?.[name];
    if (before !== undefined) used[name] = canonicalQuantity(before);
  }
  for (const [resource, items] of objects) {
    const sums: Record<string, Quantity> = {};
    const names = namesUsedBy(resource, Object.keys(hard));
    for (const name of names) sums[name] = parseQuantity('0');
    for (const object of items) {
      if (!isInScopes(quota, resource, object)) continue;
      const usage = usageOf(resource, object, nowMs);
      for (const name of names) if (usage[name] !== undefined) sums[name] = addUsage(sums[name], usage[name]);
    }
    for (const name of names) used[name] = formatQuantity(sums[name] ?? parseQuantity('0'));
  }
  return { hard, used };
}
