/** The state of a container's worker. */

import type { Self } from '../../../../protocol/actor.ts';
import type { StoredVolumes } from '../../../../protocol/messages/container.ts';
import type { ImageDescribed, RuntimeContainerStatus } from '../../../../protocol/messages/cri.ts';
import type {
  ContainerBegin,
  ContainerReported,
  ContainerWorkerInput,
  EventOccurred,
  VolumeContent,
} from '../../../../protocol/messages/pod-worker.ts';
import type { Container, KubernetesObject, Pod, Secret } from '../../../../protocol/objects.ts';
import { referenceTo } from '../../../client-go/event-recorder.ts';
import type { WaitingReason } from '../status/container-status.ts';
import type { SourceRef } from '../volumes/sources.ts';
import type { BackOffEntry } from './backoff.ts';
import type { ProbeCall } from './probe-handlers.ts';
import type { ProbeKind, ProbeOutcome, ProbeResult, ProbeRun } from './probes.ts';

/** A probe that is running. */
export interface ProbeState {
  run?: ProbeRun | undefined;
  verdict: ProbeResult;
  triedAt: number;
  /** The call under way, the flow of its reply, and the request number if it is a command. */
  call?: ProbeCall | undefined;
  flow: string;
  request?: number | undefined;
  outcome?: ProbeOutcome;
}

/** An image that a container needs. */
export interface WantedImage {
  image: string;
  imagePullPolicy: string | undefined;
}

/** The reason for killing a container, and its grace period. */
export interface PendingKill {
  /** The container stays down, as the pod's worker demanded. Otherwise it is restarted by policy. */
  isHalt: boolean;
  /** The sync that kills it also starts its successor, whatever its exit code is. */
  isRestart?: boolean | undefined;
  message: string;
  graceSeconds: number;
}

/** Everything that a container's worker knows. */
export interface ContainerWorkerState {
  input: ContainerWorkerInput;
  pod: Pod;
  sandboxId: string;
  podIP: string;
  volumes: Readonly<Record<string, VolumeContent>>;
  /** What it sees of its devices. */
  devices?: ContainerBegin['body']['devices'];
  /** The newest container of this name in the runtime, and the one before. */
  latest: RuntimeContainerStatus | undefined;
  previous: RuntimeContainerStatus | undefined;
  /** When the probed container started, and when the last one ended, in ms on the monotonic clock. */
  startedMs: number;
  ended: { containerId: string; atMs: number } | undefined;
  crash: BackOffEntry | undefined;
  /** An image that could not be pulled, its back-off, and why. */
  pull: { image: string; entry: BackOffEntry; error?: string } | undefined;
  waiting: WaitingReason | undefined;
  /** The images that are still to be checked or pulled, and the id of the container's own. */
  images: readonly WantedImage[];
  imageId: string;
  pullingSince: number;
  /** That of its program, if it has one. */
  launchMs?: number;
  /** The pod's pull secrets that exist, by name. */
  pullSecrets?: Map<string, Secret>;
  /** The sources of the environment: open requests, objects read, and the Services' variables. Then the result. */
  open: Set<string>;
  sources: Map<string, KubernetesObject | null>;
  files: StoredVolumes;
  services: Readonly<Record<string, string>>;
  variables: Readonly<Record<string, string>>;
  /** The pod's sync waits for this worker's next stage. */
  hasStep: boolean;
  /** The container that is probed, and what its startup and readiness probes say. */
  probed: RuntimeContainerStatus | undefined;
  started: boolean;
  ready: boolean;
  probes: Partial<Record<ProbeKind, ProbeState>>;
  /** When the kubelet began to probe the pod, and when the ticks of each probe began, in ms on the monotonic clock. */
  probedSince: number;
  ticks: Partial<Record<ProbeKind, number>>;
  /** When the start of the container triggered its readiness probe, if the next sync will do so again. */
  triggeredMs?: number;
  /** While a hook sleeps, the kubelet does not notice the end of the container. */
  hook: { flow: string; call?: ProbeCall; request?: number; untilMs: number; isAsleep?: boolean } | undefined;
  /** The resources that the container still has during a resize, and the request that changes them. */
  actuated: Container['resources'];
  updating: number | undefined;
  /** Whether it still has to get new resources, its own or its pod's. */
  isResizing?: boolean;
  kill: PendingKill | undefined;
  /** The sync that has killed the last container also starts the next one. */
  isReplacing?: boolean | undefined;
  /** When SIGKILL is due, in ms on the monotonic clock. */
  killAt: number;
  /** For a sidecar that stops: all containers that need it have ended. */
  isInTurn: boolean;
  /** All containers of the pod are restarted, so this one starts whatever its end was. */
  isAnew: boolean;
  flows: number;
  /** A random number in [0, 1), drawn after a failed start, that spreads the next attempts. */
  jitter: number;
  told: ContainerReported['body'] | undefined;
}

/** kubelet's --runtime-request-timeout of 2 min. Within it requests are repeated, in case a message was lost. */
export const runtimeCall = { deadlineMs: 120_000, retries: 11, retryMs: 10_000 };

/** What a request is about: the files of the volumes, a ConfigMap or Secret, a probe or hook, new resources, or a pull secret. */
export type ContainerWorkerNote =
  | 'files'
  | { source: SourceRef }
  | { flow: string }
  | { about: 'resources' }
  | { pullSecret: string; body: ImageDescribed['body'] };

/** The worker's access to the engine. */
export type ContainerWorkerSelf = Self<ContainerWorkerState, ContainerWorkerNote>;

/** Returns the state of a new worker. */
export function initialState(input: ContainerWorkerInput): ContainerWorkerState {
  const { found } = input;
  const [latest, previous] = found.length < 2 ? found : [...found].sort((a, b) => b.attempt - a.attempt);
  return {
    input,
    pod: input.pod,
    sandboxId: '',
    podIP: '',
    volumes: {},
    latest,
    previous,
    startedMs: 0,
    ended: undefined,
    crash: undefined,
    pull: undefined,
    waiting: undefined,
    images: [],
    imageId: '',
    pullingSince: 0,
    open: new Set(),
    sources: new Map(),
    files: {},
    services: {},
    variables: {},
    hasStep: false,
    probed: undefined,
    started: false,
    ready: false,
    probes: {},
    probedSince: 0,
    ticks: {},
    hook: undefined,
    actuated: undefined,
    updating: undefined,
    kill: undefined,
    killAt: 0,
    isInTurn: false,
    isAnew: false,
    flows: 0,
    jitter: 0,
    told: undefined,
  };
}

/** Returns the container's spec in the current version of the pod. */
export function specOf(state: ContainerWorkerState): Container {
  const { name } = state.input;
  const { spec } = state.pod;
  for (const one of spec.containers) if (one.name === name) return one;
  const isIt = (one: Container) => one.name === name;
  return spec.initContainers?.find(isIt) ?? spec.ephemeralContainers?.find(isIt) ?? { name };
}

/** Formats a pod as kubelet's messages do: `name_namespace(uid)`. */
export function podTitle({ metadata }: Pod): string {
  return `${metadata.name}_${metadata.namespace ?? ''}(${metadata.uid ?? ''})`;
}

const listOfRole = {
  main: 'containers',
  ephemeral: 'ephemeralContainers',
  init: 'initContainers',
  sidecar: 'initContainers',
};

/** Returns how an event names a container of its pod. */
export function fieldPathOf(role: ContainerWorkerInput['role'], name: string): string {
  return `spec.${listOfRole[role]}{${name}}`;
}

/** Records an event about the container. */
export function recordContainerEvent(
  self: ContainerWorkerSelf,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
): void {
  const { state } = self;
  const { place, name, role } = state.input;
  const body = { regarding: referenceTo(state.pod, fieldPathOf(role, name)), type, reason, message };
  self.send<EventOccurred>(place.kubelet, 'event.occurred', body);
}

/** Returns the pod's grace period in seconds, by default 30. */
export function podGraceSeconds(pod: Pod): number {
  return pod.spec.terminationGracePeriodSeconds ?? 30;
}
