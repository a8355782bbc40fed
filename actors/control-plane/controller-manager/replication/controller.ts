/** The replication controllers: they keep the number of pods that a ReplicationController or ReplicaSet specifies. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { type Flags, number } from '../../../../protocol/flags.ts';
import { controllerOf, isDeleting, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import {
  matchesLabels,
  matchNothing,
  type Selector,
} from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import { memoizeItems } from '../../../../protocol/memoize.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import {
  adoptCalls,
  type Claim,
  claimCalls,
  claimFailure,
  decideOwnership,
  makeClaim,
  withAdopted,
} from '../controller/controller-ref.ts';
import { candidatesOf } from '../controller/dependents.ts';
import { areExpectationsMet, expectChanges } from '../controller/expectations.ts';
import { liveReadCall, replaceCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { failSync, failureOf, failWith, finishSync, requeueAfter } from '../controller/sync.ts';
import { handleChange, makeCache, type OwnerCache, relatedPods } from '../pods/owner-cache.ts';
import { type OwnerKind, type ReplicaOwner, replicaSets, replicationControllers } from '../pods/owner-kinds.ts';
import {
  batchCalls,
  deletionCall,
  handleBatchResults,
  handleDeletionResults,
  type PodBatches,
  startBatches,
} from '../pods/pod-control.ts';
import { isActive, isTerminating, untilNextAvailableMs } from '../pods/pod-state.ts';
import { podOf } from '../pods/template.ts';
import { choosePodsToDelete } from './deletion-order.ts';
import { isStatusCurrent, makeStatus, type ReplicaStatus } from './replica-status.ts';

type ReplicationSelf = ControllerSelf<OwnerCache<ReplicaOwner>>;

/** What a sync knows. */
interface ReplicationSync {
  readonly rc: ReplicaOwner;
  /** Whether the expectations were met when the sync began, so that it may act on the cache. */
  readonly isDue: boolean;
  /** The pods that count as replicas. */
  readonly pods: Claim<Pod>;
  /** The number of its pods that are being deleted, or undefined for a ReplicationController. */
  readonly terminating: number | undefined;
  /** Why pods could not be created or deleted. */
  readonly failure?: string | undefined;
}

/** The stages of a sync, in their order, and the data of each. */
interface Stages {
  claiming: ReplicationSync;
  adopting: ReplicationSync;
  creating: ReplicationSync & { readonly created: PodBatches };
  deleting: ReplicationSync & { readonly deleted: readonly Pod[] };
  reporting: ReplicationSync & { readonly status: ReplicaStatus };
  rereading: Stages['reporting'];
  retrying: Stages['reporting'] & { readonly fresh: ReplicaOwner };
}

const { stage, enter } = stagesOf<OwnerCache<ReplicaOwner>, Stages>();

/** The most pods that are created or deleted at once (`BurstReplicas` of the replication manager). */
const burst = 500;

const stages: StageTable<OwnerCache<ReplicaOwner>, Stages> = {
  begin: stage({ next: ['claiming'], after: beginSync }),

  /** Releases pods, and before an adoption checks that the owner still exists. */
  claiming: stage({
    next: ['adopting'],
    calls: (_self, { pods }) => claimCalls([pods]),
    after: (_self, sync, answers) => claimFailure([sync.pods], answers) ?? enter('adopting', sync),
  }),

  adopting: stage({
    next: ['creating', 'deleting', 'reporting'],
    calls: (_self, { pods }) => adoptCalls([pods]),
    after(self, sync, answers, key) {
      const [pods] = withAdopted([sync.pods], answers);
      return failureOf(answers, ['NotFound']) ?? scale(self, { ...sync, pods }, key);
    },
  }),

  creating: stage({
    next: ['creating', 'reporting'],
    calls: (_self, { created }) => batchCalls(created),
    after(self, sync, answers, key) {
      const { created, failure } = handleBatchResults(self, { key, answers }, sync.rc, sync.created);
      return created.left.length > 0
        ? enter('creating', copyWith(sync, { created }))
        : writeStatus(self, { ...sync, failure });
    },
  }),

  deleting: stage({
    next: ['reporting'],
    calls: (_self, { deleted }) => deleted.map(deletionCall),
    after: (self, sync, answers, key) =>
      writeStatus(self, { ...sync, failure: handleDeletionResults(self, { key, answers }, sync.rc, sync.deleted) }),
  }),

  reporting: stage({
    next: ['rereading'],
    calls: (self, { rc, status }) => (isStatusCurrent(rc, status) ? [] : [statusCall(self, rc, status)]),
    after: (self, sync, [answer]) => (answer?.refusal === undefined ? finish(self, sync) : enter('rereading', sync)),
  }),

  /** Reads the latest version of the object, so that the status can be written again. */
  rereading: stage({
    next: ['retrying'],
    calls: (self, { rc }) => [liveReadCall(self.state.known.kind.resource, rc)],
    after: (_self, sync, [answer]) =>
      answer.refusal === undefined
        ? enter('retrying', copyWith(sync, { fresh: answer.object }))
        : failWith([answer.refusal]),
  }),

  retrying: stage({
    calls: (self, { fresh, status }) => [statusCall(self, fresh, status)],
    after: (self, sync, answers) => failureOf(answers) ?? finish(self, sync),
  }),
};

type ReplicaReconciler<OwnFlags extends Flags> = Reconciler<OwnerCache<ReplicaOwner>, OwnFlags>;

const controllerFlags = { 'concurrent-rc-syncs': number(5, 'ReplicationControllers synced at once.') };
const setFlags = { 'concurrent-replicaset-syncs': number(5, 'ReplicaSets synced at once.') };

/** The reconciler of `replicationcontroller-controller`. */
export const replicationReconciler: ReplicaReconciler<typeof controllerFlags> = reconcilerFor(replicationControllers, {
  kind: 'replicationcontroller-controller',
  olderName: 'replicationcontroller',
  component: 'replication-controller',
  flags: controllerFlags,
  workers: (config) => config['concurrent-rc-syncs'],
});

/** The reconciler of `replicaset-controller`. */
export const replicaSetReconciler: ReplicaReconciler<typeof setFlags> = reconcilerFor(replicaSets, {
  kind: 'replicaset-controller',
  olderName: 'replicaset',
  component: 'replicaset-controller',
  flags: setFlags,
  workers: (config) => config['concurrent-replicaset-syncs'],
});

function reconcilerFor<OwnFlags extends Flags>(
  owners: OwnerKind,
  own: Pick<ReplicaReconciler<OwnFlags>, 'kind' | 'olderName' | 'component' | 'flags' | 'workers'>,
): ReplicaReconciler<OwnFlags> {
  return {
    ...own,
    watched: [owners.resource, 'pods'],
    changeFilter: (resource) => (resource === 'pods' ? { controlledBy: owners.kind } : undefined),
    initialCache: () => makeCache(owners),
    onChange: handleChange,
    stages,
  };
}

function beginSync(self: ReplicationSelf, key: string) {
  const { known } = self.state;
  const rc = known.owners.objects.get(key);
  if (rc === undefined) {
    known.expectations.delete(key);
    return finishSync;
  }
  const selector = known.selectors.get(key) ?? matchNothing;
  const candidates = candidatesOf(known.pods, rc);
  const { uid } = rc.metadata;
  const isSteady = uid !== undefined && keepersOf(selector, candidates).every((keeper) => keeper === uid);
  const decision = isSteady
    ? { owned: candidates, adopt: [], release: [] }
    : decideOwnership(rc, selector, candidates.filter(isActive));
  return enter('claiming', {
    rc,
    isDue: areExpectationsMet(known.expectations, key, self.monotonic()),
    pods: makeClaim(rc, { owner: known.kind.resource, object: 'pods' }, decision),
    terminating:
      known.kind.kind === 'ReplicaSet' ? countTerminating(rc, selector, isSteady ? [] : candidates) : undefined,
  });
}

/** Returns the uid of the controller of each pod that is active and selected. Mostly all are, and nothing is to decide. */
const keepersOf = memoizeItems((selector: Selector, pod: Pod) =>
  isActive(pod) && matchesLabels(selector, pod.metadata.labels) ? controllerOf(pod)?.uid : undefined,
);

function countTerminating({ metadata }: ReplicaOwner, selector: Selector, pods: readonly Pod[]): number {
  const isOwn = (pod: Pod) => controllerOf(pod)?.uid === metadata.uid && matchesLabels(selector, pod.metadata.labels);
  return pods.filter((pod) => isTerminating(pod) && isOwn(pod)).length;
}

/** Creates missing pods, or deletes surplus ones. */
function scale(self: ReplicationSelf, sync: ReplicationSync, key: string) {
  const { rc, isDue, pods } = sync;
  const surplus = pods.owned.length - (rc.spec.replicas ?? 1);
  if (!isDue || isDeleting(rc) || surplus === 0) return writeStatus(self, sync);
  const { known } = self.state;
  const count = Math.min(Math.abs(surplus), burst);
  if (surplus < 0) {
    expectChanges(known.expectations, key, count, [], self.monotonic());
    const missing = Array<Pod>(count).fill(podOf(rc, rc.spec.template ?? {}));
    return enter('creating', copyWith(sync, { created: startBatches(missing) }));
  }
  const deleted = choosePodsToDelete(pods.owned, relatedPods(known, rc), count, self.now());
  expectChanges(known.expectations, key, 0, deleted.map(objectKey), self.monotonic());
  return enter('deleting', copyWith(sync, { deleted }));
}

function writeStatus(self: ReplicationSelf, sync: ReplicationSync) {
  const { rc, pods, terminating, failure } = sync;
  return enter('reporting', copyWith(sync, { status: makeStatus(rc, pods.owned, terminating, failure, self.now()) }));
}

function statusCall(self: ReplicationSelf, rc: ReplicaOwner, status: ReplicaStatus) {
  return replaceCall<ReplicaOwner>(self.state.known.kind.resource, { ...rc, status }, 'status');
}

function finish(self: ReplicationSelf, { rc, failure, pods, status }: Stages['reporting']) {
  if (failure !== undefined) return failSync(failure);
  const { minReadySeconds = 0 } = rc.spec;
  if (minReadySeconds === 0 || (status.readyReplicas ?? 0) === (status.availableReplicas ?? 0)) return finishSync;
  // Ready pods become available later without another change.
  return requeueAfter(untilNextAvailableMs(pods.owned, minReadySeconds, self.now()));
}
