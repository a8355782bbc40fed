/** The end of a pod: its containers, its sidecars, its sandbox, its API object, and what is left on the node. */

import { isSidecar } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ObjectDelete, RequestRefused } from '../../../protocol/messages/api.ts';
import type {
  CriRefused,
  RuntimeListed,
  SandboxChanged,
  SandboxStop,
  SandboxStopped,
} from '../../../protocol/messages/cri.ts';
import type { ContainerHalt, PodStopped, PodTerminate, PodVanish } from '../../../protocol/messages/pod-worker.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { reasonOf, targetOf } from '../../client-go/api-calls.ts';
import { sendApiRequest } from '../../client-go/rest.ts';
import { noticeLostSandbox, removeSandbox, startWorkersForRunning } from './pod-start.ts';
import { untilRelistMs } from './relist.ts';
import { type PodWorkerNote, type PodWorkerSelf, recordPodEvent } from './state.ts';
import { removedStatus } from './status/container-status.ts';
import { isStatusOutdated, refreshStatus } from './status/status-writer.ts';

/** kubelet's minimumGracePeriodInSeconds, which applies even to pods that are deleted by force. */
const minGraceSeconds = 2;

/** Handles the kubelet's order to end the pod. */
export function handleTerminate(self: PodWorkerSelf, event: PodTerminate): void {
  const { state } = self;
  if (state.isTerminal) return;
  state.end ??= event.body.status;
  if (event.body.graceSeconds !== undefined) state.graceSeconds = event.body.graceSeconds;
  self.raise({ type: 'verdict.end' });
}

/** Handles the deletion of the pod from its source. */
export function handlePodDeleted(self: PodWorkerSelf, event: PodVanish): void {
  const { state } = self;
  state.isVanished = true;
  state.apiObject = undefined;
  if (event.body.graceSeconds !== undefined) state.graceSeconds = event.body.graceSeconds;
  self.raise({ type: 'verdict.end' });
}

/** Ends a pod that has exceeded its activeDeadlineSeconds. */
export function exceedDeadline(self: PodWorkerSelf): void {
  const message = 'Pod was active on the node longer than the specified deadline';
  recordPodEvent(self, 'Normal', 'DeadlineExceeded', message);
  self.state.end ??= { reason: 'DeadlineExceeded', message };
  self.raise({ type: 'verdict.end' });
}

/**
 * Returns the ms until activeDeadlineSeconds have passed since the pod's start time, by the wall clock.
 *
 * The real kubelet compares `status.startTime` with its wall clock too (`pastActiveDeadline`). That time comes from the
 * API, and a restarted kubelet has nothing else to go by. So a clock that jumps moves the deadline.
 */
function deadlineLeftMs(self: PodWorkerSelf): number {
  const { startTime, pod } = self.state;
  const startMs = startTime === '' ? self.now() : fromRfc3339(startTime);
  return startMs + (pod.spec.activeDeadlineSeconds ?? 0) * 1000 - self.now();
}

/** Returns whether the pod has exceeded its activeDeadlineSeconds. A timer can be a little early by this clock. */
export function isPastDeadline(self: PodWorkerSelf): boolean {
  return deadlineLeftMs(self) < 1;
}

/** The ms after which a clock that has jumped is noticed at the latest. The real kubelet looks every second. */
const deadlineCheckMs = 10_000;

/** Returns the ms until the next look at the clock. */
export function deadlineCheckLeftMs(self: PodWorkerSelf): number {
  return Math.max(0, Math.min(deadlineLeftMs(self), deadlineCheckMs));
}

/** Starts the termination, in which everything that runs of the pod is stopped. */
export function startTermination(self: PodWorkerSelf): void {
  const { state } = self;
  state.killAt = self.monotonic() + graceSeconds(self) * 1000;
  startWorkersForRunning(self);
  if (state.end !== undefined) refreshStatus(self);
}

function graceSeconds({ state }: PodWorkerSelf): number {
  if (state.graceSeconds !== undefined) return state.graceSeconds;
  const { metadata, spec } = state.pod;
  return Math.max(minGraceSeconds, metadata.deletionGracePeriodSeconds ?? spec.terminationGracePeriodSeconds ?? 30);
}

/** Returns the seconds left of the grace period. Sidecars share it with the main containers. */
function graceLeftSeconds(self: PodWorkerSelf): number {
  const left = Math.ceil((self.state.killAt - self.monotonic()) / 1000);
  return Math.max(left, Math.min(minGraceSeconds, graceSeconds(self)));
}

/**
 * Halts all containers. Their preStop hooks run at the same time, but a sidecar gets SIGTERM only in its turn
 * (`killContainersWithSyncResult`).
 */
export function haltAll(self: PodWorkerSelf): void {
  const { state } = self;
  state.sidecarInTurn = undefined;
  const grace = state.killAt > self.monotonic() ? graceLeftSeconds(self) : graceSeconds(self);
  for (const name of state.workers.keys()) halt(self, name, grace);
  haltSidecar(self);
}

/** Gives its turn to the last sidecar that runs, once all containers are down. Sidecars end in reverse order. */
export function haltSidecar(self: PodWorkerSelf): void {
  const { state } = self;
  if (!areContainersDown(self)) return;
  const next = sidecarsOf(self)
    .reverse()
    .find((name) => isUp(self, name));
  if (next === undefined || next === state.sidecarInTurn) return;
  state.sidecarInTurn = next;
  halt(self, next, state.killAt > self.monotonic() ? graceLeftSeconds(self) : graceSeconds(self), true);
}

/** Handles a later order with a shorter grace period: running containers must stop sooner. */
export function shortenGrace(self: PodWorkerSelf): void {
  const { state } = self;
  const killAt = self.monotonic() + graceSeconds(self) * 1000;
  if (killAt >= state.killAt) return;
  state.killAt = killAt;
  for (const name of state.workers.keys()) if (isUp(self, name)) halt(self, name, graceSeconds(self));
}

function halt(self: PodWorkerSelf, name: string, seconds: number, isTurn = false): void {
  const worker = self.state.workers.get(name);
  if (worker === undefined || !isUp(self, name)) return;
  self.send<ContainerHalt>(worker, 'container.halt', { graceSeconds: seconds, ...(isTurn && { isTurn }) });
}

function sidecarsOf({ state }: PodWorkerSelf): string[] {
  return (state.pod.spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
}

function isUp({ state }: PodWorkerSelf, name: string): boolean {
  const stage = state.reports.get(name)?.stage;
  return state.workers.has(name) && stage !== 'halted' && stage !== 'finished';
}

/** Returns whether all containers except the sidecars are down. */
export function areContainersDown(self: PodWorkerSelf): boolean {
  const sidecars = sidecarsOf(self);
  for (const name of self.state.workers.keys()) if (!sidecars.includes(name) && isUp(self, name)) return false;
  return true;
}

/** Returns whether all containers are down, sidecars included. */
export function areAllDown(self: PodWorkerSelf): boolean {
  for (const name of self.state.workers.keys()) if (isUp(self, name)) return false;
  return true;
}

/** Records an event that the pause container died, so that the sandbox is replaced. */
export function recordSandboxChanged(self: PodWorkerSelf): void {
  recordPodEvent(self, 'Normal', 'SandboxChanged', 'Pod sandbox changed, it will be killed and re-created.');
  self.state.killAt = 0;
}

/** Handles a sandbox's change. A pod cannot stay in a sandbox that is no longer ready. */
export function handleSandboxChange(self: PodWorkerSelf, event: SandboxChanged): void {
  const { state } = self;
  const sandbox = event.body;
  state.sandboxIds.add(sandbox.sandboxId);
  if (sandbox.sandboxId !== state.sandbox?.sandboxId) return;
  const wasReady = state.sandbox.state === 'ready';
  state.sandbox = sandbox;
  if (wasReady && sandbox.state === 'not-ready') noticeLostSandbox(self);
}

/** Handles the runtime's full list of the pod's sandboxes and containers. */
export function handleRuntimeList(self: PodWorkerSelf, event: RuntimeListed): void {
  const { state } = self;
  for (const worker of state.workers.values()) self.send<RuntimeListed>(worker, 'runtime.listed', event.body);
  for (const { sandboxId } of event.body.sandboxes) state.sandboxIds.add(sandboxId);
  const current = state.sandbox;
  if (current === undefined) return;
  const found = event.body.sandboxes.find(({ sandboxId }) => sandboxId === current.sandboxId);
  const wasReady = current.state === 'ready';
  state.sandbox = found ?? { ...current, state: 'not-ready' };
  if (wasReady && state.sandbox.state === 'not-ready') noticeLostSandbox(self);
}

/** Requests that the sandbox is stopped, since the pod gets another one. */
export function stopSandbox(self: PodWorkerSelf): void {
  requestStop(self, false);
}

/** Requests that the sandbox is stopped for good. The pause container is the last one to end. */
export function endSandbox(self: PodWorkerSelf): void {
  requestStop(self, true);
}

function requestStop(self: PodWorkerSelf, isPodOver: boolean): void {
  const { state } = self;
  if (state.sandbox === undefined) return;
  const options = { deadlineMs: 120_000, retries: 11, retryMs: 10_000, note: { about: 'sandbox' } } as const;
  const body = { sandboxId: state.sandbox.sandboxId, isPodOver };
  self.request<SandboxStop>(state.input.place.runtime, 'sandbox.stop', body, options);
}

/** Halts all containers at once, without a grace period, so that they can start anew. */
export function haltForRestart(self: PodWorkerSelf): void {
  const { state } = self;
  state.isRestartingAll = true;
  state.sidecarInTurn = undefined;
  state.killAt = 0;
  refreshStatus(self);
  for (const name of state.workers.keys()) halt(self, name, 0, true);
}

/** Removes all containers, and lets them start anew in the same sandbox. */
export function resetContainers(self: PodWorkerSelf): void {
  const { state } = self;
  state.isRestartingAll = false;
  const { initContainers = [], containers } = state.pod.spec;
  state.anew = new Set([...initContainers, ...containers].map(({ name }) => name));
  for (const name of state.anew) {
    state.begun.delete(name);
    const report = state.reports.get(name);
    if (report !== undefined) state.reports.set(name, { ...report, status: removedStatus(report.status) });
  }
  state.isInitialized = false;
  refreshStatus(self);
}

/** Forgets the sandbox, so that a new one is created. */
export function resetSandbox({ state }: PodWorkerSelf): void {
  state.sandbox = undefined;
  state.begun.clear();
  state.isInitialized = false;
}

/** Returns whether the pod has no sandbox, and gets none. */
export function isCleared({ state }: PodWorkerSelf): boolean {
  return state.sandbox === undefined && !state.isSandboxing;
}

/** Forgets a sandbox that has stopped or does not exist. */
export function forgetSandbox({ state }: PodWorkerSelf, event: SandboxStopped | CriRefused): void {
  const isAnother = event.type === 'sandbox.stopped' && event.body.sandboxId !== state.sandbox?.sandboxId;
  if (!isAnother) state.sandbox = undefined;
}

/** Records that a requested sandbox will not come. */
export function handleSandboxMissing({ state }: PodWorkerSelf): void {
  state.isSandboxing = false;
}

/** Records that nothing of the pod runs any more, and notifies the kubelet. */
export function recordTerminated(self: PodWorkerSelf): void {
  const { state } = self;
  const wasOver = state.pod.status?.phase === 'Succeeded' || state.pod.status?.phase === 'Failed';
  state.isTerminal = true;
  if (state.sandbox !== undefined) state.sandbox = { ...state.sandbox, state: 'not-ready' };
  // A pod that had ended before this kubelet started keeps its status.
  if (!wasOver || state.begun.size > 0) refreshStatus(self);
  self.send<PodStopped>(state.input.place.kubelet, 'pod.stopped', { uid: state.pod.metadata.uid ?? '' });
}

/** The ms between two looks of the kubelet at the volumes (`podAttachAndMountRetryInterval`). */
const unmountCheckMs = 300;
/** The period of the volume manager's two loops: one finds a pod that has ended, the other unmounts its volumes. */
const volumeLoopMs = 100;

/**
 * Returns the ms until a pod that has ended may be deleted: its worker has seen that in the kubelet's next list, and then
 * waits for the volumes (`SyncTerminatedPod`).
 */
export function untilCleanMs(self: PodWorkerSelf): number {
  const { volumes = [] } = self.state.pod.spec;
  const listedMs = untilRelistMs(self.state.input.place, self.monotonic());
  const unmountedMs = volumes.length === 0 ? 0 : volumeLoopMs * (self.random() + self.random());
  return listedMs + unmountCheckMs * Math.ceil(Math.max(0, unmountedMs - listedMs) / unmountCheckMs);
}

/** Returns whether the pod's object may be deleted: its deletion was requested, and its final status is written. */
export function mayDelete(self: PodWorkerSelf): boolean {
  const { apiObject, input } = self.state;
  if (input.source !== 'api' || apiObject?.metadata.deletionTimestamp === undefined) return false;
  return !isStatusOutdated(self);
}

/** Deletes the pod's object for good, without a grace period. */
export function deletePod(self: PodWorkerSelf): void {
  const { state } = self;
  const { uid } = state.pod.metadata;
  const options = { gracePeriodSeconds: 0, preconditions: uid === undefined ? {} : { uid } };
  const body: ObjectDelete['body'] = { ...targetOf('pods', state.pod), options };
  const requestOptions = { retries: 5, note: { about: 'delete' } } as const;
  sendApiRequest<ObjectDelete, PodWorkerNote>(self, state.input.place.apiserver, 'object.delete', body, requestOptions);
}

/** Handles a refused deletion. If the object is gone, or belongs to a new pod by now, the deletion has succeeded. */
export function handleDeletionRefused(self: PodWorkerSelf, event: RequestRefused): void {
  const reason = reasonOf(event);
  if (reason === 'NotFound' || reason === 'Conflict') self.state.isVanished = true;
}

/** Requests the removal of all sandboxes, and with them of all dead containers. */
export function removeSandboxes(self: PodWorkerSelf): void {
  for (const sandboxId of self.state.sandboxIds) removeSandbox(self, sandboxId);
}
