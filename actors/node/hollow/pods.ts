/** The pods of a hollow node: each sync brings one to the present, and writes its status or deletes it. */

import { versionOf } from '../../../protocol/kubernetes/storage/resource-version.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { HollowKill } from '../../../protocol/messages/container.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { Pod, PodStatus } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { deleteObject, patchObject, targetOf } from '../../client-go/api-calls.ts';
import { popExpired, removeDeadline, setDeadline } from '../../client-go/deadline-heap.ts';
import { inRetryOrder } from '../kubelet/pod-resize.ts';
import { deadlineExceeded } from '../pod/deadline.ts';
import { composeStatus, statusPatch } from '../pod/status/status.ts';
import { exitContainer, isRunning } from './container-run.ts';
import { advanceContainers, isPulling, isStarting } from './containers.ts';
import { recordPodEvent } from './events.ts';
import { admitPod, assignAddress, podsOf, releasePod } from './pod-admission.ts';
import { finishResize, followSpec } from './pod-changes.ts';
import { type HollowNote, type HollowPod, type HollowSelf, retryMs } from './state.ts';

const never = Number.POSITIVE_INFINITY;
/** The ms for which the status of a pod that only waits for its start is held back. That saves most pods a write. */
const firstWriteMs = 2000;

/** Handles changes of the pods that are bound to the node. */
export function handlePodChanges(self: HollowSelf, changes: readonly ObjectDelta[]): void {
  const { byUid, due } = podsOf(self);
  // Pods that have started keep their resources and addresses, so they come before new ones.
  const isNew = ({ type, object }: ObjectDelta) => Number(type === 'ADDED' && !(object as Pod).status?.startTime);
  for (const { type, object } of changes.toSorted((a, b) => isNew(a) - isNew(b))) {
    const { uid = '' } = object.metadata;
    const played = byUid.getOrInsertComputed(uid, () => admitPod(self, object as Pod));
    if (type === 'DELETED') {
      releasePod(self, played);
      byUid.delete(uid);
      removeDeadline(due, uid);
    } else {
      followClientEnd(self, played, object as Pod);
      storeVersion(played, object as Pod);
      syncPod(self, played);
    }
  }
  finishSyncs(self);
}

/** Leaves a pod alone that a client has marked as ended, and frees its room. */
function followClientEnd(self: HollowSelf, played: HollowPod, { status = {} }: Pod): void {
  const { phase, reason, message } = status;
  if (played.holds === undefined || (phase !== 'Succeeded' && phase !== 'Failed')) return;
  releasePod(self, played);
  // A write that is under way can still replace the phase.
  played.status =
    played.writeMs === never ? { phase, ...(reason && { reason }), ...(message && { message }) } : undefined;
}

/** Tries the deferred resizes if there may be room for them, and sets the timer. */
function finishSyncs(self: HollowSelf): void {
  const pods = podsOf(self);
  while (pods.hasNewRoom) {
    pods.hasNewRoom = false;
    const deferred = [...pods.byUid.values()].filter(({ resize }) => resize?.pending?.reason === 'Deferred');
    for (const played of inRetryOrder(deferred)) {
      followSpec(self, played);
      syncPod(self, played);
    }
  }
  self.raise({ type: 'timer.moved' });
}

/** Lets containers exit as by SIGKILL. This is the fault `crash`. */
export function killContainers(self: HollowSelf, { body: { uid, container } }: HollowKill): void {
  const played = podsOf(self).byUid.get(uid);
  if (played?.holds === undefined) return;
  for (const one of played.containers)
    if (isRunning(one) && (container ?? one.spec.name) === one.spec.name)
      exitContainer(self, played.pod, one, { exitCode: 137, reason: 'Error' }, played.stoppedMs !== undefined);
  syncPod(self, played);
  finishSyncs(self);
}

/** Keeps the newer version of a pod: the reply to a write and the informer can overtake each other. */
function storeVersion(played: HollowPod, pod: Pod): void {
  if (versionOf(pod.metadata.resourceVersion) > versionOf(played.pod.metadata.resourceVersion)) played.pod = pod;
}

/** Syncs the pods whose time has come. */
export function syncDuePods(self: HollowSelf): void {
  const { byUid, due } = podsOf(self);
  const nowMs = self.monotonic();
  for (let uid = popExpired(due, nowMs); uid !== undefined; uid = popExpired(due, nowMs))
    syncPod(self, byUid.get(uid) as HollowPod);
  finishSyncs(self);
}

/** Syncs the pods that may wait for an image or for the node's subnet. */
export function syncWaitingPods(self: HollowSelf): void {
  if (self.state.pods === undefined) return;
  for (const played of podsOf(self).byUid.values())
    if (played.podIP === '' || played.containers.some(isStarting)) syncPod(self, played);
  finishSyncs(self);
}

function syncPod(self: HollowSelf, played: HollowPod): void {
  const changeMs = played.holds === undefined ? never : advancePod(self, played);
  const nowMs = self.monotonic();
  const writeMs = Math.max(played.writeMs, hasNews(played) ? 0 : played.startedMs + firstWriteMs);
  if (writeMs <= nowMs) writePod(self, played);
  const nextMs = Math.min(changeMs, writeMs > nowMs ? writeMs : never);
  const { uid = '' } = played.pod.metadata;
  if (nextMs === never) removeDeadline(podsOf(self).due, uid);
  else setDeadline(podsOf(self).due, uid, nextMs);
}

/** Brings a pod and its status to the present. Returns when it changes next. */
function advancePod(self: HollowSelf, played: HollowPod): number {
  const { metadata, spec } = played.pod;
  const nowMs = self.monotonic();
  const deadlineMs = played.startedMs + (spec.activeDeadlineSeconds ?? never) * 1000;
  if (deadlineMs <= nowMs && played.end === undefined) {
    played.end = deadlineExceeded;
    recordPodEvent(self, played, 'Normal', deadlineExceeded.reason, deadlineExceeded.message);
  }
  played.status ??= statusOf(self, played, false);
  const isEnding = metadata.deletionTimestamp !== undefined || played.end !== undefined;
  if (!isEnding && played.podIP === '') assignAddress(self, played);
  const isChanged = metadata.generation !== played.generation;
  if (isChanged) followSpec(self, played);
  const nextMs = advanceContainers(self, played, isEnding);
  finishResize(self, played);
  const isTerminal = played.stoppedMs !== undefined && !played.containers.some(isRunning);
  if (isTerminal) releasePod(self, played);
  // As in a kubelet, a pull holds up the pod's sync, and with it the status. Each init container has a sync of its own.
  const hasInitialized = played.containers.some(({ role, status }) => role !== 'main' && status.containerID);
  if (isChanged || hasInitialized || !played.containers.some(isPulling))
    played.status = statusOf(self, played, isTerminal);
  if (isEnding || played.stoppedMs !== undefined) return nextMs;
  return Math.min(nextMs, deadlineMs, played.podIP === '' ? nowMs + retryMs : never);
}

/** Returns whether more is to be said of a pod than that it waits for its first start. */
function hasNews({ holds, containers }: HollowPod): boolean {
  return holds === undefined || containers.some(({ status }) => status.containerID ?? status.state?.waiting?.message);
}

function statusOf(self: HollowSelf, played: HollowPod, isTerminal: boolean): PodStatus {
  const { pod, containers, podIP, startTime, end, status } = played;
  const observed = new Map(containers.map((one) => [one.spec.name, one.status]));
  if (containers.some(isPulling)) for (const one of status?.containerStatuses ?? []) observed.set(one.name, one);
  return composeStatus({
    pod: played.resize?.pending === undefined ? pod : { ...pod, spec: played.spec },
    before: status ?? pod.status,
    observed,
    podIP,
    nodeIP: self.state.input.node.address,
    hasSandbox: podIP !== '' && !isTerminal,
    startTime,
    isTerminal,
    end: played.stoppedMs === undefined ? undefined : end,
    qosClass: undefined,
    resize: played.resize ?? {},
    isRestartingAll: false,
    now: toRfc3339(self.now()),
  });
}

/** Writes what the API lacks of a pod's status. After its last status, a deleted pod is removed. */
function writePod(self: HollowSelf, played: HollowPod): void {
  const { pod, status, holds } = played;
  const { uid = '', deletionTimestamp, deletionGracePeriodSeconds, resourceVersion: version = '' } = pod.metadata;
  const { apiserver } = self.state.input;
  const patch = status && statusPatch(pod.status, status);
  // With a grace period of 0, only finalizers still hold it.
  const isRemovable = holds === undefined && deletionTimestamp !== undefined && deletionGracePeriodSeconds !== 0;
  if (patch === undefined && !isRemovable) return;
  played.writeMs = never;
  const options = { retries: 5, note: { about: 'pod', uid, version, isDeletion: patch === undefined } } as const;
  if (patch === undefined)
    deleteObject(self, apiserver, targetOf('pods', pod), { gracePeriodSeconds: 0, preconditions: { uid } }, options);
  else patchObject(self, apiserver, targetOf('pods', pod, 'status'), { metadata: { uid }, status: patch }, options);
}

/** Handles the result of a write. One that has failed, or has changed nothing, is not repeated at once. */
export function handlePodWritten(
  self: HollowSelf,
  event: WithNote<RequestSucceeded | RequestRefused | RequestExpired, HollowNote | undefined>,
): void {
  const { note } = event;
  if (note?.about !== 'pod') return;
  const played = podsOf(self).byUid.get(note.uid);
  if (played === undefined) return;
  const written = event.type === 'request.succeeded' && !note.isDeletion ? (event.body.object as Pod) : undefined;
  if (written !== undefined) storeVersion(played, written);
  const isChanged = written !== undefined && written.metadata.resourceVersion !== note.version;
  played.writeMs = isChanged ? 0 : self.monotonic() + retryMs;
  syncPod(self, played);
  finishSyncs(self);
}
