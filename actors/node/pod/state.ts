/** The state of a pod's worker. */

import type { Self } from '../../../protocol/actor.ts';
import type { VolumeMeasure } from '../../../protocol/messages/container.ts';
import type { RuntimeCondition, RuntimeContainerStatus, SandboxStatus } from '../../../protocol/messages/cri.ts';
import type { PreparedDevice } from '../../../protocol/messages/device-plugin.ts';
import type {
  EventOccurred,
  PodDevices,
  PodInput,
  TerminationStatus,
  VolumeContent,
} from '../../../protocol/messages/pod-worker.ts';
import type {
  Container,
  ContainerStatus,
  KubernetesObject,
  Pod,
  PodCondition,
  PodStatus,
} from '../../../protocol/objects.ts';
import type { Backoff } from '../../client-go/backoff.ts';
import { referenceTo } from '../../client-go/event-recorder.ts';
import type { PodClaim, ResourceClaim } from './claims/claimed-devices.ts';
import type { ContainerReport, SyncPlan } from './sync/sync-plan.ts';
import type { SourceRef } from './volumes/sources.ts';

/** The conditions of a pod that is resized. */
export interface ResizeConditions {
  pending?: PodCondition;
  inProgress?: PodCondition;
}

/** The reason for which the kubelet fails a pod. */
export interface PodFailure extends TerminationStatus {
  /** As after an eviction: the pod stays ready until it has stopped, and succeeds if all containers exit with 0. */
  keepsSuccess?: boolean;
}

/** Everything that a pod's worker knows. Maps and sets that few pods need are made at their first use. */
export interface PodWorkerState {
  input: PodInput;
  /** The current version of the pod from its source. */
  pod: Pod;
  /** The API object that has the status: the pod, or the mirror of a static pod. Undefined while there is none. */
  apiObject: Pod | undefined;
  /** The current sandbox, and the attempt number of the next one. */
  sandbox: SandboxStatus | undefined;
  attempt: number;
  /** All sandboxes of the pod that the runtime still has. */
  sandboxIds: Set<string>;
  network: RuntimeCondition;
  /** The pod's last address. */
  podIP: string;
  /** The sources of the volumes: open requests, and objects read. */
  open: Set<string>;
  sources: Map<string, KubernetesObject | null>;
  volumes: Record<string, VolumeContent>;
  mountTries: number;
  /** When the worker started, and when its containers began to be probed, in ms on the monotonic clock. */
  startedMs: number;
  probedSince: number | undefined;
  /** The newest known versions of the objects that the volumes are made from, and the ms until the next mount. */
  mounted?: Map<string, KubernetesObject | null>;
  remountMs: number;
  /** For each object that is watched: the request for its list, and then the stream of its changes. */
  watches?: Map<string, { request?: number; stream?: number }>;
  watchBackoff: Backoff;
  watchDelayMs: number;
  /** The addresses of the containers' workers by container name, and the containers started in this sandbox. */
  workers: Map<string, string>;
  begun: Set<string>;
  /** Containers that start anew because all containers of the pod are restarted. */
  anew?: Set<string>;
  isRestartingAll: boolean;
  /** The sidecar whose turn it is to get SIGTERM. */
  sidecarInTurn: string | undefined;
  /** The containers that the runtime had when this worker started. */
  found: readonly RuntimeContainerStatus[];
  /** How the containers are now, and how the last sync saw them. The pod's status shows the latter. */
  reports: Map<string, ContainerReport>;
  observed: Map<string, ContainerStatus>;
  /** The ids of the containers that are probed, by name. */
  probed?: Map<string, string | undefined>;
  /** Something has happened since the last sync began. */
  isSyncDue: boolean;
  /** The steps that are left of the sync. */
  plan: SyncPlan | undefined;
  isInitialized: boolean;
  /** Why the kubelet has asked to end the pod. */
  eviction?: TerminationStatus;
  /** Why the pod fails, once its termination has begun. */
  end: PodFailure | undefined;
  /** The final phase that a client had written when the pod was synced. */
  keptPhase?: 'Succeeded' | 'Failed';
  /** The grace period set by the kubelet, if it differs from the pod's own. */
  graceSeconds: number | undefined;
  resize: ResizeConditions;
  /** The generation of the last resize that the kubelet has decided on. */
  decidedGeneration?: number;
  /** The pod-level resources that it still has during a resize. */
  actuated?: Pod['spec']['resources'];
  isVanished: boolean;
  isTerminal: boolean;
  startTime: string;
  status: PodStatus | undefined;
  /** The status that was sent last. */
  sentStatus: PodStatus | undefined;
  /** The last comparison of the wanted status with the one in the API, and the resulting patch. */
  compared: { shown: PodStatus | undefined; wanted: PodStatus; patch: Record<string, unknown> | undefined } | undefined;
  jitter: number;
  failure: string | undefined;
  /** The ResourceClaims of the pod, and the devices that it has from plugins. Undefined while there were none. */
  claims?: ClaimState;
  devices?: PodDevices['body'];
}

/** What a request or a stream of a pod worker is about. */
export type PodWorkerNote =
  | { about: 'run' | 'sandbox' | 'status' | 'delete' }
  | { about: 'source'; source: SourceRef }
  | { about: 'remount'; source: SourceRef }
  | { about: 'size'; question: VolumeMeasure }
  | { about: 'removal'; sandboxId: string }
  | { about: 'claim'; claim: PodClaim }
  | { about: 'prepare'; driver: string }
  | { about: 'release'; claim: string; driver: string };

/** The note of the requests about one topic. */
export type NoteAbout<Topic> = Extract<PodWorkerNote, { about: Topic }>;

/** The worker's access to the engine. */
export type PodWorkerSelf = Self<PodWorkerState, PodWorkerNote>;

/** Returns all containers of a pod, init containers first and ephemeral ones last. */
export function containersOf({ spec }: Pod): readonly Container[] {
  const { initContainers = [], containers, ephemeralContainers = [] } = spec;
  if (initContainers.length + ephemeralContainers.length === 0) return containers;
  return [...initContainers, ...containers, ...ephemeralContainers];
}

/** Returns a container's status in the API. */
export function shownStatus(pod: Pod, name: string): ContainerStatus | undefined {
  return findStatus(pod.status, name);
}

/** Returns a container's status, of whatever kind the container is. */
export function findStatus(status: PodStatus | undefined, name: string): ContainerStatus | undefined {
  const isIt = (one: ContainerStatus) => one.name === name;
  const { containerStatuses, initContainerStatuses, ephemeralContainerStatuses } = status ?? {};
  return containerStatuses?.find(isIt) ?? initContainerStatuses?.find(isIt) ?? ephemeralContainerStatuses?.find(isIt);
}

/** Records an event about the pod. For a static pod the event is about its mirror, which has the same name. */
export function recordPodEvent(self: PodWorkerSelf, type: 'Normal' | 'Warning', reason: string, message: string): void {
  const { state } = self;
  if (state.input.source === 'orphan') return;
  const body = { regarding: referenceTo(state.pod), type, reason, message };
  self.send<EventOccurred>(state.input.place.kubelet, 'event.occurred', body);
}

/** What a pod's worker knows of its claims. */
export interface ClaimState {
  /** The ResourceClaims by name, and how many replies are still to come. */
  readonly objects: Map<string, ResourceClaim>;
  unanswered: number;
  /** The devices by the name of their claim. */
  readonly prepared: Map<string, readonly PreparedDevice[]>;
  /** What drivers have to give back: the uid of a claim, and the driver. */
  held: readonly { readonly claim: string; readonly driver: string }[];
}
