/**
 * The device-taint-eviction controller: it deletes pods whose claims have a device with a NoExecute taint that they do
 * not, or no longer, tolerate.
 *
 * As in Kubernetes 1.36, only the claims in a pod's spec count, and not the one for its extended resources.
 */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { isTolerated } from '../../../../protocol/kubernetes/kinds/resource/device-tolerations.ts';
import { claimReferredTo } from '../../../../protocol/kubernetes/kinds/resource/pod-claim-names.ts';
import { resourceSliceResource } from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { isControlledBy, isDeleting, keyOf, objectKey, splitKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Pod, StoredObject } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';
import { targetOf } from '../../../client-go/api-calls.ts';
import { type PodConditionContent, podCondition } from '../../../client-go/pod-condition.ts';
import { applyChange, byIndex, type Indexers, makeStore, type Store } from '../../../client-go/store.ts';
import { add, addAfter } from '../../../client-go/work-queue.ts';
import { patchCall } from '../controller/patches.ts';
import { type ControllerSelf, type Reconciler, recordObjectEvent } from '../controller/reconciler.ts';
import { type CallFor, type StageTable, stagesOf } from '../controller/stages.ts';
import { endSync, finishSync } from '../controller/sync.ts';
import { podIndexers, type ResourceClaim, resources } from '../resourceclaim/cache.ts';

type ResourceSlice = StoredObject<resourcev1.ResourceSlice>;
type AllocatedDevice = resourcev1.DeviceRequestAllocationResult;

/** The cache of the controller. */
interface DeviceTaintCache {
  readonly pods: Store<Pod>;
  readonly claims: Store<ResourceClaim>;
  readonly slices: Store<ResourceSlice>;
  /** The keys of the pods whose deletion is planned. */
  readonly planned: Set<string>;
}

type DeviceTaintSelf = ControllerSelf<DeviceTaintCache>;

const devicesOf = ({ status }: ResourceClaim) => status?.allocation?.devices?.results ?? [];
const poolOfDevice = ({ driver, pool }: AllocatedDevice) => `${driver}/${pool}`;
const poolOfSlice = ({ spec }: ResourceSlice) => `${spec.driver}/${spec.pool.name}`;
const claimIndexers: Indexers<ResourceClaim> = { pool: (claim) => [...new Set(devicesOf(claim).map(poolOfDevice))] };
const sliceIndexers: Indexers<ResourceSlice> = { pool: (slice) => [poolOfSlice(slice)] };

const evictionCondition: PodConditionContent = {
  type: 'DisruptionTarget',
  status: 'True',
  reason: 'DeletionByDeviceTaintManager',
  message: 'Device Taint manager: deleting due to NoExecute taint',
};

/** The stages of the eviction of a pod, in their order. */
interface Stages {
  reading: Pod;
  marking: Pod;
  deleting: Pod;
}

const { stage, enter } = stagesOf<DeviceTaintCache, Stages>();

const stages: StageTable<DeviceTaintCache, Stages> = {
  begin: stage({
    next: ['reading'],
    after(self, key) {
      const { known, queue } = self.state;
      const pod = known.pods.objects.get(key);
      const wasPlanned = known.planned.delete(key);
      if (pod === undefined || isDeleting(pod)) return finishSync;
      const waitMs = evictionTimeOf(known, pod) - self.now();
      if (waitMs <= 0) return enter('reading', pod);
      if (waitMs < Number.POSITIVE_INFINITY) {
        known.planned.add(key);
        addAfter(queue, key, waitMs, self.monotonic());
      } else if (wasPlanned) recordEvent(self, pod, 'Cancelling deletion');
      return finishSync;
    },
  }),

  reading: stage({
    next: ['marking'],
    calls: (_self, _pod, key): [CallFor<Pod>] => [{ type: 'object.get', body: { resource: 'pods', ...splitKey(key) } }],
    after(self, { metadata }, answers) {
      const pod = answers[0].object;
      if (pod === undefined) return endSync(answers, ['NotFound']);
      if (pod.metadata.uid !== metadata.uid || isDeleting(pod)) return finishSync;
      recordEvent(self, pod, 'Marking for deletion');
      return enter('marking', pod);
    },
  }),

  marking: stage({
    next: ['deleting'],
    calls(self, pod) {
      const status = { conditions: [podCondition(pod, evictionCondition, self.now())] };
      return [patchCall('pods', pod, { metadata: { uid: pod.metadata.uid }, status }, 'status')];
    },
    after: (_self, pod, answers) =>
      answers[0]?.refusal === undefined ? enter('deleting', pod) : endSync(answers, ['NotFound']),
  }),

  deleting: stage({
    calls(_self, pod) {
      const options = { preconditions: { uid: pod.metadata.uid ?? '' } };
      return [{ type: 'object.delete', body: { ...targetOf('pods', pod), options } }];
    },
    after: (_self, _pod, answers) => endSync(answers, ['NotFound']),
  }),
};

/** The reconciler of `device-taint-eviction-controller`. */
export const deviceTaintEvictionReconciler: Reconciler<DeviceTaintCache> = {
  kind: 'device-taint-eviction-controller',
  component: 'device-taint-eviction-controller',
  onDemandFor: 'devices',
  watched: [resources.pods, resources.claims, resourceSliceResource],
  changeFilter: (resource) => (resource === resources.pods ? { usesDevices: true } : undefined),
  workers: () => 8,
  initialCache: () => ({ pods: makeStore(), claims: makeStore(), slices: makeStore(), planned: new Set() }),
  onChange: handleChange,
  stages,
};

function handleChange({ state: { known, queue } }: DeviceTaintSelf, resource: string, change: ObjectDelta): void {
  const key = objectKey(change.object);
  if (resource === resources.pods) {
    applyChange(known.pods, change, podIndexers);
    add(queue, key);
    return;
  }
  const isClaim = resource === resources.claims;
  if (isClaim) applyChange(known.claims, change, claimIndexers);
  else applyChange(known.slices, change, sliceIndexers);
  const claims = isClaim ? [key] : byIndex(known.claims, 'pool', poolOfSlice(change.object as ResourceSlice)).keys();
  for (const claim of claims) for (const pod of byIndex(known.pods, 'claim', claim).keys()) add(queue, pod);
}

function recordEvent(self: DeviceTaintSelf, pod: Pod, message: string): void {
  recordObjectEvent(self, pod, 'Normal', 'DeviceTaintManagerEviction', message);
}

/** Returns when a pod has to go, in ms since the epoch; infinity if it may stay. */
function evictionTimeOf(known: DeviceTaintCache, pod: Pod): number {
  const { namespace, uid } = pod.metadata;
  const devices = (pod.spec.nodeName ? (pod.spec.resourceClaims ?? []) : []).flatMap((reference) => {
    const claim = known.claims.objects.get(keyOf(namespace, claimReferredTo(pod, reference)?.name ?? ''));
    if (claim?.status?.reservedFor?.some((consumer) => consumer.uid === uid) !== true) return [];
    return reference.resourceClaimName !== undefined || isControlledBy(claim, pod) ? devicesOf(claim) : [];
  });
  return Math.min(...devices.flatMap((device) => evictingTaints(known, device).map((taint) => endOf(device, taint))));
}

/** Returns the NoExecute taints of a device in the newest generation of its pool. */
function evictingTaints({ slices }: DeviceTaintCache, allocated: AllocatedDevice): resourcev1.DeviceTaint[] {
  const specs = [...byIndex(slices, 'pool', poolOfDevice(allocated)).values()].map(({ spec }) => spec);
  const generation = Math.max(...specs.map(({ pool }) => pool.generation));
  const devices = specs.flatMap(({ pool, devices = [] }) => (pool.generation === generation ? devices : []));
  const taints = devices.find(({ name }) => name === allocated.device)?.taints ?? [];
  return taints.filter(({ effect }) => effect === 'NoExecute');
}

/** Returns until when a taint is tolerated. Only a toleration that names the effect counts. */
function endOf({ tolerations = [] }: AllocatedDevice, taint: resourcev1.DeviceTaint): number {
  const seconds = tolerations
    .filter((toleration) => toleration.effect === 'NoExecute' && isTolerated(taint, toleration))
    .map(({ tolerationSeconds = Number.POSITIVE_INFINITY }) => Math.max(0, tolerationSeconds));
  if (seconds.includes(Number.POSITIVE_INFINITY)) return Number.POSITIVE_INFINITY;
  const addedMs = taint.timeAdded === undefined ? 0 : fromRfc3339(taint.timeAdded);
  return addedMs + (seconds.length === 0 ? 0 : Math.min(...seconds) * 1000);
}
