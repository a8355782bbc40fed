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
import { reasonOf, targetOf } from '../../client-go/api-calls.ts';
import { sendApiRequest } from '../../client-go/rest.ts';
import { applyDeadline } from './deadline.ts';
import { removeSandbox } from './pod-start.ts';
import { untilRelistMs } from './relist.ts';
import { type PodWorkerNote, type PodWorkerSelf, recordPodEvent } from './state.ts';
import { removedStatus } from './status/container-status.ts';
import { isStatusOutdated, refreshStatus } from './status/status-writer.ts';
import { startWorkersForRunning } from './sync/container-steps.ts';
import { observePod } from './sync/observation.ts';

/** Notes the kubelet's order to end the pod. It changes nothing for a pod that is already terminating. */
export function handleTerminate({ state }: PodWorkerSelf, event: PodTerminate): void {
  state.eviction = event.body.status;
  if (event.body.graceSeconds !== undefined) state.graceSeconds = event.body.graceSeconds;
}

/** Returns whether the pod was deleted, evicted, or marked as ended by a client. */
export function isEndRequested({ state }: PodWorkerSelf): boolean {
  const { isVanished, eviction, keptPhase, pod } = state;
  return isVanished || (eviction ?? keptPhase ?? pod.metadata.deletionTimestamp) !== undefined;
}

/** Handles the deletion of the pod from its source. */
export function handlePodDeleted(self: PodWorkerSelf, event: PodVanish): void {
  const { state } = self;
  state.isVanished = true;
  state.apiObject = undefined;
  if (event.body.graceSeconds !== undefined) state.graceSeconds = event.body.graceSeconds;
}

/** Starts the termination. The status is written now if there is news, and then only when all has stopped. */
export function startTermination(self: PodWorkerSelf): void {
  const { state } = self;
  if (state.eviction !== undefined) state.end ??= { ...state.eviction, keepsSuccess: true };
  applyDeadline(self);
  const isBlocked = [...state.reports.values()].some(({ stage }) => stage === 'blocked');
  const hasNews = state.isSyncDue || isBlocked || state.end !== undefined;
  if (hasNews) observePod(self);
  self.raise({ type: 'pod.ending' });
}

/** As `calculateEffectiveGracePeriod`: the shortest of those that were asked for, or else the pod's own. */
function graceSeconds({ state }: PodWorkerSelf): number {
  const { metadata, spec } = state.pod;
  const asked = [metadata.deletionGracePeriodSeconds, state.graceSeconds].filter((seconds) => seconds !== undefined);
  return Math.max(1, asked.length > 0 ? Math.min(...asked) : (spec.terminationGracePeriodSeconds ?? 30));
}

/**
 * Halts all containers. Their preStop hooks run at the same time, but a sidecar gets SIGTERM only in its turn
 * (`killContainersWithSyncResult`).
 */
export function haltAll(self: PodWorkerSelf): void {
  const { state } = self;
  state.sidecarInTurn = undefined;
  startWorkersForRunning(self);
  const grace = graceSeconds(self);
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
  halt(self, next, graceSeconds(self), true);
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

/** Returns whether the main containers are down. Sidecars wait for no others. */
export function areContainersDown(self: PodWorkerSelf): boolean {
  return !self.state.pod.spec.containers.some(({ name }) => isUp(self, name));
}

/** Returns whether all containers are down, sidecars included. */
export function areAllDown(self: PodWorkerSelf): boolean {
  for (const name of self.state.workers.keys()) if (isUp(self, name)) return false;
  return true;
}

/** Records an event that the pause container died, so that the sandbox is replaced. */
export function recordSandboxChanged(self: PodWorkerSelf): void {
  recordPodEvent(self, 'Normal', 'SandboxChanged', 'Pod sandbox changed, it will be killed and re-created.');
}

/** Handles a sandbox's change. A pod cannot stay in a sandbox that is no longer ready. */
export function handleSandboxChange(self: PodWorkerSelf, event: SandboxChanged): void {
  const { state } = self;
  const sandbox = event.body;
  state.sandboxIds.add(sandbox.sandboxId);
  if (sandbox.sandboxId !== state.sandbox?.sandboxId) return;
  const wasReady = state.sandbox.state === 'ready';
  state.sandbox = sandbox;
  if (wasReady && sandbox.state === 'not-ready') state.isSyncDue = true;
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
  if (wasReady && state.sandbox.state === 'not-ready') state.isSyncDue = true;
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
  state.isSyncDue = true;
}

/** Forgets the sandbox, so that a new one is created. */
export function resetSandbox({ state }: PodWorkerSelf): void {
  state.sandbox = undefined;
  state.begun.clear();
  state.isInitialized = false;
}

/** Returns whether the pod has no sandbox. */
export function isCleared({ state }: PodWorkerSelf): boolean {
  return state.sandbox === undefined;
}

/** Forgets a sandbox that has stopped or does not exist. */
export function forgetSandbox({ state }: PodWorkerSelf, event: SandboxStopped | CriRefused): void {
  const isAnother = event.type === 'sandbox.stopped' && event.body.sandboxId !== state.sandbox?.sandboxId;
  if (!isAnother) state.sandbox = undefined;
}

/** Records that nothing of the pod runs any more, and notifies the kubelet. */
export function recordTerminated(self: PodWorkerSelf): void {
  const { state } = self;
  const wasOver = state.pod.status?.phase === 'Succeeded' || state.pod.status?.phase === 'Failed';
  applyDeadline(self);
  state.isTerminal = true;
  if (state.sandbox !== undefined) state.sandbox = { ...state.sandbox, state: 'not-ready' };
  // A pod that had ended before this kubelet started keeps its status.
  if (!wasOver || state.begun.size > 0) observePod(self);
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
