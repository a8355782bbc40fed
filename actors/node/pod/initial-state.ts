/** The state in which a pod's worker starts. It takes over what the runtime already has of the pod. */

import type { RuntimeContainerStatus } from '../../../protocol/messages/cri.ts';
import type { PodInput } from '../../../protocol/messages/pod-worker.ts';
import type { Container } from '../../../protocol/objects.ts';
import { isBefore } from '../../../protocol/versions.ts';
import { makeBackoff } from '../../client-go/backoff.ts';
import { resizeConditionsOf } from './resize.ts';
import { containersOf, type PodWorkerState, shownStatus } from './state.ts';
import { containerStatus } from './status/container-status.ts';
import type { ContainerReport } from './sync/sync-plan.ts';

/** Returns the state of a new worker, which takes over what the runtime has of the pod. */
export function initialState(input: PodInput): PodWorkerState {
  const newest = [...input.sandboxes].sort((a, b) => b.attempt - a.attempt)[0];
  const state: PodWorkerState = {
    input,
    pod: input.pod,
    apiObject: input.source === 'api' ? input.pod : input.mirror,
    sandbox: newest,
    attempt: newest === undefined ? 0 : newest.attempt + 1,
    network: input.network,
    sandboxIds: new Set(input.sandboxes.map(({ sandboxId }) => sandboxId)),
    podIP: newest?.ip || input.pod.status?.podIP || '',
    open: new Set(),
    sources: new Map(),
    volumes: {},
    mountTries: 0,
    startedMs: 0,
    probedSince: undefined,
    remountMs: 0,
    watchBackoff: makeBackoff(),
    watchDelayMs: 0,
    workers: new Map(),
    begun: new Set(),
    isRestartingAll: false,
    sidecarInTurn: undefined,
    found: input.containers,
    reports: new Map(),
    observed: new Map(),
    isSyncDue: false,
    plan: undefined,
    isInitialized: false,
    end: input.rejection,
    graceSeconds: undefined,
    resize: resizeConditionsOf(input.pod),
    isVanished: input.source === 'orphan',
    isTerminal: false,
    startTime: '',
    status: input.source === 'api' ? input.pod.status : input.mirror?.status,
    sentStatus: undefined,
    compared: undefined,
    jitter: 0,
    failure: undefined,
  };
  state.sentStatus = state.status;
  if (input.devices !== undefined) state.devices = input.devices;
  adoptContainers(state);
  return state;
}

/** Adds reports for containers that existed before this worker, so that the pod's status includes them. */
function adoptContainers(state: PodWorkerState): void {
  const { containers, pod } = state.input;
  if (containers.length === 0) return;
  for (const spec of containersOf(pod)) {
    const found = containers.filter(({ name }) => name === spec.name).sort((a, b) => b.attempt - a.attempt);
    if (found.length === 0) continue;
    state.reports.set(spec.name, reportOf(state.input, spec, found));
  }
  const current = state.sandbox?.sandboxId;
  const isMain = (name: string) => pod.spec.containers.some((spec) => spec.name === name);
  // If a main container was ever created, the init containers had succeeded.
  if (!containers.some(({ name, sandboxId }) => sandboxId === current && isMain(name))) return;
  state.isInitialized = true;
}

function reportOf(
  { pod, place }: PodInput,
  spec: Container,
  found: readonly RuntimeContainerStatus[],
): ContainerReport {
  const [latest, previous] = found;
  const shown = shownStatus(pod, spec.name);
  const isKnown = shown?.containerID === `containerd://${latest?.containerId}`;
  // Until 1.34, the first status is made before the probes exist, and so counts each running container as ready.
  const isUnprobed =
    isBefore(place.version, '1.35') && latest?.state === 'running' && pod.spec.containers.includes(spec);
  const status = containerStatus({
    pod: pod.spec,
    container: spec,
    latest,
    previous,
    waiting: undefined,
    ready: isUnprobed || (isKnown && shown?.ready === true && (latest?.state === 'running' || latest?.exitCode === 0)),
    started: isUnprobed || (isKnown && shown?.started === true && latest?.state === 'running'),
    shown,
    hasInit: false,
    resources: shown?.resources ?? spec.resources,
    allocated: spec.resources,
  });
  return { stage: latest?.state === 'exited' ? 'halted' : 'running', status };
}
