/** The steps of a sync that the workers of containers carry out, one at a time. */

import { isSidecar } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { restartsAllAfter } from '../../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type {
  ContainerBegin,
  ContainerTerminate,
  ContainerWorkerInput,
} from '../../../../protocol/messages/pod-worker.ts';
import type { PodSpec } from '../../../../protocol/objects.ts';
import { childAddress } from '../../../../protocol/subjects.ts';
import { claimedEdits } from '../claims/claimed-devices.ts';
import { containersOf, type PodWorkerSelf, shownStatus } from '../state.ts';
import { planOf } from './sync-plan.ts';

/** Returns whether a container has exited with a code for which its rules restart all containers. */
export function restartsAll({ state }: PodWorkerSelf): boolean {
  return containersOf(state.pod).some((container) => {
    const report = state.begun.has(container.name) ? state.reports.get(container.name) : undefined;
    return report?.stage === 'finished' && restartsAllAfter(container, report.status.state?.terminated?.exitCode);
  });
}

/** Decides on the steps of this sync. Nothing that happens later changes them. */
export function planSync({ state }: PodWorkerSelf): void {
  state.plan = planOf(state.pod.spec, state);
  state.isInitialized = state.plan.isInitialized;
}

/** Orders the plan's next kill. */
export function killContainer(self: PodWorkerSelf): void {
  const name = self.state.plan?.kills.shift() ?? '';
  self.send<ContainerTerminate>(startContainerWorker(self, name), 'container.terminate', undefined);
}

/** Orders the plan's next start. */
export function startContainer(self: PodWorkerSelf): void {
  const { state } = self;
  const name = state.plan?.starts.shift() ?? '';
  const { pod, sandbox, podIP, volumes } = state;
  const worker = startContainerWorker(self, name);
  state.begun.add(name);
  const body: ContainerBegin['body'] = { pod, sandboxId: sandbox?.sandboxId ?? '', podIP, volumes };
  if (state.anew?.delete(name)) body.isAnew = true;
  const devices = devicesOf(self, name);
  if (devices !== undefined) body.devices = devices;
  self.send<ContainerBegin>(worker, 'container.begin', body);
}

/** Returns what a container sees of its devices: those of plugins, and those of claims. */
function devicesOf({ state }: PodWorkerSelf, name: string): ContainerBegin['body']['devices'] {
  const container = containersOf(state.pod).find((one) => one.name === name);
  const assigned = state.devices?.[name]?.edits;
  const claimed = state.claims && container ? claimedEdits(state.pod, container, state.claims.prepared) : undefined;
  if (assigned === undefined && claimed === undefined) return undefined;
  return { ...(assigned !== undefined && { assigned }), ...(claimed !== undefined && { claimed }) };
}

/** Starts workers for all containers that still run, so that they can be stopped. */
export function startWorkersForRunning(self: PodWorkerSelf): void {
  for (const { name, state } of self.state.input.containers) if (state !== 'exited') startContainerWorker(self, name);
}

/** Starts a container's worker, if it has none, and returns the worker's address. */
function startContainerWorker(self: PodWorkerSelf, name: string): string {
  const { state } = self;
  const existing = state.workers.get(name);
  if (existing !== undefined) return existing;
  const address = childAddress(self.address, 'worker', name);
  state.workers.set(name, address);
  const { pod, input } = state;
  const shown = shownStatus(pod, name);
  const workerInput: ContainerWorkerInput = {
    place: input.place,
    pod,
    name,
    role: roleOf(pod.spec, name),
    found: state.found.filter((container) => container.name === name),
  };
  if (shown !== undefined) workerInput.shown = shown;
  const probedSince = state.probedSince ?? self.monotonic();
  workerInput.probedMs = self.monotonic() - probedSince;
  if (input.kubeletMs !== undefined) workerInput.kubeletMs = input.kubeletMs + probedSince - state.startedMs;
  self.spawn(address, 'container-worker', workerInput);
  return address;
}

function roleOf({ initContainers, ephemeralContainers }: PodSpec, name: string): ContainerWorkerInput['role'] {
  if (ephemeralContainers?.some((one) => one.name === name)) return 'ephemeral';
  const init = initContainers?.find((one) => one.name === name);
  return init === undefined ? 'main' : isSidecar(init) ? 'sidecar' : 'init';
}
