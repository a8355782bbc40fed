/** The pods of the node: admission, their workers, and the resources they occupy. */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type {
  PodInput,
  PodStopped,
  PodSync,
  PodTerminate,
  PodVanish,
  TerminationStatus,
} from '../../../protocol/messages/pod-worker.ts';
import type { ActorEnded } from '../../../protocol/messages/system.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { unescapeToken } from '../../../protocol/subjects.ts';
import { withAllocatedResources } from '../pod/allocated-resources.ts';
import { type AdmissionFacts, type AdmissionResult, checkAdmission, isCritical } from './admission/admission.ts';
import {
  addAmounts,
  type PodResourceUse,
  podResourceUseOf,
  releaseUse,
  reserveUse,
} from './admission/pod-resource-use.ts';
import { pickPreempted } from './admission/preemption.ts';
import { admissibleAmounts } from './advertised-resources.ts';
import { removePodGroup, setPodGroup } from './control-groups.ts';
import { freeDevices, podDevices, reserveDevices } from './devices/plugins.ts';
import { nodeFacts } from './heartbeat/node-writer.ts';
import { makeNode } from './node-status.ts';
import { considerResize, retryResizes } from './pod-resize.ts';
import {
  type ExistingSandbox,
  type KubeletSelf,
  type ManagedPod,
  recordPodEvent,
  workerContextOf,
  workerOf,
} from './state.ts';

/** Handles a new version of a pod from the API. */
export function syncPod(self: KubeletSelf, pod: Pod): void {
  const { state } = self;
  const uid = pod.metadata.uid ?? '';
  const entry = state.pods.get(uid);
  if (entry !== undefined) {
    entry.pod = pod;
    self.send<PodSync>(entry.worker, 'pod.sync', { pod });
    considerResize(self, entry, () => admissionFacts(self));
    return;
  }
  const { phase } = pod.status ?? {};
  const isOver = phase === 'Succeeded' || phase === 'Failed';
  const isLeaving = pod.metadata.deletionTimestamp !== undefined;
  // A pod that has ended needs a worker only if it left something in the runtime, or if its object is being deleted.
  if (isOver && !isLeaving && !state.found.has(uid)) return;
  if (isOver || isLeaving) startWorker(self, pod, 'api');
  else {
    const allocated = withAllocatedResources(pod);
    admitPod(self, allocated, 'api');
    // Its resize is considered once it has a worker.
    if (allocated !== pod) state.held.unshift({ type: 'MODIFIED', object: pod });
  }
}

/** Handles the deletion of a pod from the API. */
export function handlePodRemoval(self: KubeletSelf, pod: Pod): void {
  const { state } = self;
  const uid = pod.metadata.uid ?? '';
  const entry = state.pods.get(uid);
  if (entry === undefined) return;
  entry.isVanished = true;
  self.send<PodVanish>(entry.worker, 'pod.vanish', {});
  if (entry.holds !== undefined) retryPendingResizes(self);
}

/** Admits or refuses a pod. A critical one may have to wait until others are preempted. */
export function admitPod(self: KubeletSelf, pod: Pod, source: PodInput['source']): void {
  const needs = podResourceUseOf(pod);
  const result = admitWithDevices(self, pod, needs);
  if (result.admitted) startWorker(self, pod, source, { holds: needs });
  else if (result.lacking !== undefined && isCritical(pod)) makeRoom(self, pod, source, result.lacking);
  else rejectPod(self, pod, source, result.status);
}

function rejectPod(self: KubeletSelf, pod: Pod, source: PodInput['source'], rejection: TerminationStatus): void {
  freeDevices(self, pod.metadata.uid ?? '');
  recordPodEvent(self, pod, 'Warning', rejection.reason, rejection.message);
  startWorker(self, pod, source, { rejection });
}

/** Checks a pod after its devices, which it gets before the node's other resources are looked at. */
function admitWithDevices(self: KubeletSelf, pod: Pod, needs: PodResourceUse): AdmissionResult {
  if (self.state.runtime.isShuttingDown) {
    const message = 'Pod was rejected as the node is shutting down.';
    return { admitted: false, status: { reason: 'NodeShutdown', message } };
  }
  const result = checkAdmission(pod, admissionFacts(self), needs);
  if (!result.admitted && result.status.reason === 'Evicted') return result;
  const error = reserveDevices(self, pod);
  if (error === undefined) return result;
  const message = `Allocate failed due to ${error}, which is unexpected`;
  return { admitted: false, status: { reason: 'UnexpectedAdmissionError', message } };
}

function admissionFacts(self: KubeletSelf): AdmissionFacts {
  const { state } = self;
  const { eviction } = state;
  const allocatable = admissibleAmounts(state);
  let { used, podCount, ports } = state;
  // A pod that was deleted by force no longer counts, although it still runs (`GetActivePods`).
  for (const { holds, isVanished } of state.pods.values()) {
    if (!isVanished || holds === undefined) continue;
    used = { ...used };
    addAmounts(used, holds.requests, -1);
    ports = new Map([...ports].filter(([port, count]) => count > 1 || !holds.ports.includes(port)));
    podCount -= 1;
  }
  const { pressures } = eviction.pressure;
  const allowedSysctls = state.input.config['allowed-unsafe-sysctls'];
  return { node: currentNode(self), allocatable, used, podCount, usedPorts: ports, pressures, allowedSysctls };
}

/** Returns the node from the API, or, before it is registered, the node that this kubelet would register. */
function currentNode(self: KubeletSelf): Node {
  return self.state.node ?? makeNode(nodeFacts(self));
}

/** Chooses the pods to preempt for a critical pod, or refuses it if that would not help. */
function makeRoom(
  self: KubeletSelf,
  critical: Pod,
  source: PodInput['source'],
  lacking: Readonly<Record<string, number>>,
): void {
  const { state } = self;
  const others = [...state.pods.values()].filter(({ holds, isVanished }) => holds !== undefined && !isVanished);
  const preemption = pickPreempted(
    critical,
    others.map(({ pod }) => pod),
    lacking,
  );
  if ('failure' in preemption) {
    const reason = `preemption: error finding a set of pods to preempt: ${preemption.failure}`;
    const message = `Unexpected error while attempting to recover from admission failure: ${reason}`;
    rejectPod(self, critical, source, { reason: 'UnexpectedAdmissionError', message });
  } else state.preemption = { critical, source, victims: [...preemption.victims] };
}

/** Terminates a pod that the node cannot keep. */
export function evictPod(self: KubeletSelf, pod: Pod, status: TerminationStatus, graceSeconds?: number): void {
  const { uid = '', generation } = pod.metadata;
  const seen = generation === undefined ? {} : { observedGeneration: generation };
  const told = status.condition === undefined ? status : { ...status, condition: { ...status.condition, ...seen } };
  const body = graceSeconds === undefined ? { status: told } : { status: told, graceSeconds };
  self.send<PodTerminate>(workerOf(self, uid), 'pod.terminate', body);
}

/** Starts a pod's worker, which takes over what the runtime already has of the pod. */
export function startWorker(
  self: KubeletSelf,
  pod: Pod,
  source: PodInput['source'],
  { holds, rejection }: { holds?: PodResourceUse; rejection?: TerminationStatus } = {},
): void {
  const { state } = self;
  const uid = pod.metadata.uid ?? '';
  const { sandboxes, containers }: ExistingSandbox = state.found.get(uid) ?? { sandboxes: [], containers: [] };
  state.found.delete(uid);
  const worker = workerOf(self, uid);
  if (holds !== undefined) {
    reserveUse(state, holds);
    const { cpu = 0 } = holds.requests;
    setPodGroup(self, pod, cpu, cpu);
  }
  const allocated = source === 'api' ? pod.spec : undefined;
  state.pods.set(uid, { pod, worker, source, holds, isVanished: source === 'orphan', allocated, pending: undefined });
  const mirror = source === 'static' ? state.mirrors.get(objectKey(pod)) : undefined;
  const network = state.runtime.network ?? networkUnknown;
  const kubeletMs = self.monotonic() - state.startedMs;
  const input: PodInput = { place: workerContextOf(self), pod, source, network, sandboxes, containers, kubeletMs };
  if (mirror !== undefined) input.mirror = mirror;
  const devices = podDevices(self, pod);
  if (devices !== undefined) input.devices = devices;
  if (rejection !== undefined) input.rejection = rejection;
  self.spawn(worker, 'pod', input);
}

const networkUnknown = {
  status: false,
  reason: 'NetworkPluginNotReady',
  message: 'Network plugin returns error: cni plugin not initialized',
};

/** Frees the resources of a pod that has stopped. */
export function releasePod(self: KubeletSelf, event: PodStopped): void {
  self.state.volumes?.delete(event.body.uid);
  const entry = self.state.pods.get(event.body.uid);
  if (entry === undefined) return;
  releaseResources(self, entry);
  retryPendingResizes(self);
}

/** Tries deferred resizes again, after another pod has ended or got smaller. */
export function retryPendingResizes(self: KubeletSelf): void {
  if (self.state.preemption === undefined) retryResizes(self, () => admissionFacts(self));
}

function releaseResources(self: KubeletSelf, entry: ManagedPod): void {
  const { state } = self;
  if (entry.holds === undefined) return;
  releaseUse(state, entry.holds);
  freeDevices(self, entry.pod.metadata.uid ?? '');
  removePodGroup(self, entry.pod, entry.holds.requests.cpu ?? 0);
  entry.holds = undefined;
}

/** Removes a pod whose worker has ended. Nothing of the pod is left on the node. */
export function removeWorker(self: KubeletSelf, event: ActorEnded): void {
  const { address } = event.body;
  const uid = unescapeToken(address.slice(address.lastIndexOf('.') + 1));
  self.state.volumes?.delete(uid);
  const entry = self.state.pods.get(uid);
  if (entry === undefined) return;
  releaseResources(self, entry);
  self.state.pods.delete(uid);
  retryPendingResizes(self);
}

/** Terminates pods that only the runtime knows, such as pods deleted while the kubelet was down. */
export function killOrphans(self: KubeletSelf): void {
  const { state } = self;
  if (!state.synced.has('pods') || state.runtime.state !== 'up' || state.preemption !== undefined) return;
  for (const [uid, found] of state.found) {
    if (!state.pods.has(uid)) startWorker(self, orphanPod(uid, found), 'orphan');
  }
}

/** Builds a pod from what the runtime knows. It has just enough fields to terminate it. */
function orphanPod(uid: string, { sandboxes, containers }: ExistingSandbox): Pod {
  const { name = uid, namespace = '' } = sandboxes[0] ?? {};
  const names = [...new Set(containers.map((container) => container.name))];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, uid },
    spec: { restartPolicy: 'Never', containers: names.map((container) => ({ name: container })) },
  };
}
