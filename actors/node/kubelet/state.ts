/** The kubelet's state. */

import type { Self } from '../../../protocol/actor.ts';
import type { ResourceAmounts } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { byteCount } from '../../../protocol/kubernetes/quantity.ts';
import type { Message } from '../../../protocol/message.ts';
import type { RuntimeContainerStatus, SandboxStatus } from '../../../protocol/messages/cri.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { PodInput, ServiceVariables, WorkerContext } from '../../../protocol/messages/pod-worker.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import type { Lease, Node, NodeCondition, Pod, PodSpec, Service } from '../../../protocol/objects.ts';
import { clusterOf, nodeAddress, podAddress } from '../../../protocol/subjects.ts';
import { type EventRecorder, makeEventRecorder, recordEvent, referenceTo } from '../../client-go/event-recorder.ts';
import { makeStore, type Store } from '../../client-go/store.ts';
import { defaultClusterDomain } from '../../network/resolver/pod-dns.ts';
import { parseResolvConf } from '../../network/resolver/resolv-conf.ts';
import type { NodeImage } from '../runtime/image-list.ts';
import type { PodResourceUse } from './admission/pod-resource-use.ts';
import type { AssignedDevices, DeviceResource } from './devices/assigned-devices.ts';
import { type EvictionState, makeEvictionState } from './eviction/pressure.ts';
import type { KubeletConfig } from './flags.ts';
import type { ImageRecord } from './image-collection/choose-images.ts';
import { type ImagePulls, makeImagePulls } from './image-pulls.ts';
import { allocatableAmounts, type RuntimeView } from './node-status.ts';

/** The input with which a kubelet is spawned. */
export interface KubeletInput {
  node: NodeConfig;
  apiserver: string;
  config: KubeletConfig;
  /** By default the newest. */
  version?: string;
}

/** Why a resize is not allocated. A deferred one is tried again when the node has more room. */
export interface PendingResize {
  reason: 'Deferred' | 'Infeasible';
  message: string;
  generation: number;
}

/** A pod that has a worker. */
export interface ManagedPod {
  pod: Pod;
  /** The worker's address. */
  worker: string;
  source: PodInput['source'];
  /** The resources it occupies until it has stopped. */
  holds: PodResourceUse | undefined;
  /** The pod was deleted from its source. */
  isVanished: boolean;
  /** The spec whose resources are allocated, and a resize that is not. Only pods of the API can be resized. */
  allocated: PodSpec | undefined;
  pending: PendingResize | undefined;
  /** The uids of the ResourceClaims that were prepared for it. Undefined while there were none. */
  claims?: readonly string[];
}

/** The sandboxes and containers that the runtime had of a pod before the pod got a worker. */
export interface ExistingSandbox {
  sandboxes: SandboxStatus[];
  containers: RuntimeContainerStatus[];
}

/** What the registration and the Lease need. A hollow node has this too. */
export interface HeartbeatState {
  input: KubeletInput;
  /** The node as the API has it. */
  node: Node | undefined;
  lease: Lease | undefined;
  leaseTries: number;
  registrationTries: number;
  /** A random number in [0, 1) that spreads the lease renewals of all nodes. */
  jitter: number;
  /** The other nodes that a hollow node's renewals stand for, separated by commas. */
  alsoRenews?: string | undefined;
}

/** The access to the engine of a kubelet or a hollow node. */
export type HeartbeatSelf = Self<HeartbeatState, { about: 'node' | 'status' | 'lease' }>;

/** Everything that the kubelet knows. */
export interface KubeletState extends HeartbeatState {
  /** The context for workers, computed when it is first needed. */
  place: WorkerContext | undefined;
  /** When the kubelet started, in ms on the monotonic clock. */
  startedMs: number;
  runtime: RuntimeView;
  /** The stream of runtime changes, 0 if there is none, and the time when the last one was lost. */
  watch: number;
  lostAt: number | undefined;
  /** What the runtime has of pods without a worker, by pod uid. */
  found: Map<string, ExistingSandbox>;
  /** Changes of pods that wait until the runtime is known, or until a preemption is over. */
  held: ObjectDelta[];
  /** A critical pod that waits for room, and the pods that still have to stop for it. */
  preemption?: { critical: Pod; source: PodInput['source']; victims: Pod[] } | undefined;
  /** The conditions last computed, whether and when they were posted, and the number of failed posts since. */
  conditions: NodeCondition[];
  isPosted: boolean;
  /** Whether the node's capacity and allocatable resources have to be posted; undefined until they were compared. */
  areResourcesOutdated?: boolean;
  postedAt: number;
  postTries: number;
  /** The kernel's boot id, and the boot for which a reboot event was recorded. */
  bootID: string;
  toldBoot: number;
  wasReady: boolean;
  /** Pods with a worker, by uid. */
  pods: Map<string, ManagedPod>;
  /** The resources that pods can use, and those that the node's pods occupy. */
  allocatable: ResourceAmounts;
  used: Record<string, number>;
  podCount: number;
  /** The CPU requests of all burstable pods together. */
  burstableMilli: number;
  ports: Map<string, number>;
  services: Store<Service>;
  /** Service variables by namespace, until a Service changes. The empty key has those that every container gets. */
  variables: Map<string, Readonly<Record<string, string>>>;
  /** The resources whose informers have synced. */
  synced: Set<string>;
  /** Requests for variables that wait until the Services are known. */
  asked: ServiceVariables[];
  pulls: ImagePulls;
  /** Static pods by manifest file, and static pods that wait until their predecessor of the same name has ended. */
  statics: Map<string, Pod>;
  waitingStatics: Pod[];
  /** Mirror pods in the API by `namespace/name`, and the keys of those being written. */
  mirrors: Map<string, Pod>;
  mirroring: Set<string>;
  eviction: EvictionState;
  /** The images that the node's status lists; undefined until the runtime has listed them. */
  images: readonly NodeImage[] | undefined;
  /** The runtime was asked for its images, and no image was pulled since. */
  areImagesKnown: boolean;
  /** What it remembers of images to decide which to delete. */
  imageRecords: ReadonlyMap<string, ImageRecord>;
  events: EventRecorder;
  /** Requests for usage statistics that wait for a reply. */
  statsAskers: Message[];
  /** The volumes of pods that have to be attached, by the pod's uid. Undefined while there were none. */
  volumes?: Map<string, PodVolumes>;
  /** Its drivers and their devices. Undefined while there were none. */
  devices?: DeviceState;
  /** During a shutdown: the uids of the pods that it waits for. */
  shutdown?: { readonly stopping: readonly string[]; readonly isOver?: true };
  /** Events about the node that wait until the node is registered. */
  untold: readonly NodeEvent[];
}

/** An event about the node. */
export interface NodeEvent {
  type: 'Normal' | 'Warning';
  reason: string;
  message: string;
}

/** The note of a write of a mirror pod. `deleted` is the uid of the mirror that the request deletes. */
export type MirrorNote = { about: 'mirror'; key: string; deleted?: string };

/** The note of an image pull, with its number. */
export type PullNote = { about: 'pull'; pull: number };

/** What a request or a stream of the kubelet is about. */
export type KubeletNote =
  | {
      about:
        | 'node'
        | 'status'
        | 'lease'
        | 'runtime'
        | 'stats'
        | 'images'
        | 'collection'
        | 'reclaim'
        | 'eviction'
        | 'plugin';
    }
  | MirrorNote
  | PullNote;

/** The kubelet's access to the engine. */
export type KubeletSelf = Self<KubeletState, KubeletNote>;

/** Returns the state of a kubelet that starts. */
export function initialState(input: KubeletInput): KubeletState {
  return {
    input,
    place: undefined,
    startedMs: 0,
    runtime: { state: 'unknown', version: '', network: undefined },
    watch: 0,
    lostAt: undefined,
    found: new Map(),
    held: [],
    node: undefined,
    lease: undefined,
    leaseTries: 0,
    registrationTries: 0,
    conditions: [],
    isPosted: false,
    postedAt: 0,
    postTries: 0,
    bootID: '',
    toldBoot: 0,
    wasReady: false,
    pods: new Map(),
    allocatable: allocatableAmounts(input.node, input.config),
    burstableMilli: 0,
    used: {},
    podCount: 0,
    ports: new Map(),
    services: makeStore(),
    variables: new Map(),
    synced: new Set(),
    asked: [],
    pulls: makeImagePulls(input.config['registry-qps'], input.config['registry-burst']),
    statics: new Map(),
    waitingStatics: [],
    mirrors: new Map(),
    mirroring: new Set(),
    eviction: makeEvictionState(),
    images: undefined,
    areImagesKnown: false,
    imageRecords: new Map(),
    jitter: 0,
    events: makeEventRecorder('kubelet', input.node.name),
    statsAskers: [],
    untold: [],
  };
}

/** Returns the address of a pod's worker, whether it exists or not. */
export function workerOf(self: KubeletSelf, uid: string): string {
  return podAddress(clusterOf(self.address), self.state.input.node.name, uid);
}

/** Returns the context that every worker gets. It is always the same object. */
export function workerContextOf(self: KubeletSelf): WorkerContext {
  self.state.place ??= makeWorkerContext(self);
  return self.state.place;
}

function makeWorkerContext(self: KubeletSelf): WorkerContext {
  const { address, state } = self;
  const { input, allocatable } = state;
  const cluster = clusterOf(address);
  return {
    node: input.node.name,
    nodeIP: input.node.address,
    kubelet: address,
    runtime: nodeAddress(cluster, input.node.name, 'runtime'),
    network: nodeAddress(cluster, input.node.name, 'network'),
    apiserver: input.apiserver,
    allocatable: {
      cpuMilli: allocatable.cpu ?? 0,
      memoryBytes: allocatable.memory ?? 0,
      ephemeralStorageBytes: allocatable['ephemeral-storage'] ?? 0,
    },
    memoryCapacityBytes: byteCount(input.node.capacity.memory),
    maxRestartMs: input.config['max-container-restart-period'],
    dns: {
      clusterDomain: input.config['cluster-domain'] || defaultClusterDomain,
      host: parseResolvConf(input.config['resolv-conf']),
    },
    relistOffsetMs: Math.floor(1000 * self.random()),
    ...(input.version !== undefined && { version: input.version }),
  };
}

/** Records an event about the node, with its name as its uid, as kubelets do. Before registration events are kept. */
export function recordNodeEvent(self: KubeletSelf, type: 'Normal' | 'Warning', reason: string, message: string): void {
  const { state } = self;
  const { name } = state.input.node;
  if (state.node === undefined && state.untold.length < maxKeptEvents) {
    state.untold = [...state.untold, { type, reason, message }];
    return;
  }
  const regarding = { kind: 'Node', name, uid: name, apiVersion: 'v1' };
  recordEvent(self, state.events, state.input.apiserver, { regarding, type, reason, message });
}

/** The number of events that client-go's recorder would keep for a server that does not answer. The rest is lost. */
const maxKeptEvents = 25;

/** Records the events that were kept until the node was registered. */
export function recordKeptEvents(self: KubeletSelf): void {
  const { untold } = self.state;
  self.state.untold = [];
  for (const { type, reason, message } of untold) recordNodeEvent(self, type, reason, message);
}

/** Records an event about a pod. */
export function recordPodEvent(
  self: KubeletSelf,
  pod: Pod,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
  annotations?: Record<string, string>,
): void {
  const { state } = self;
  const occurrence = { regarding: referenceTo(pod), type, reason, message };
  const annotated = annotations === undefined ? occurrence : { ...occurrence, annotations };
  recordEvent(self, state.events, state.input.apiserver, annotated);
}

/** What the kubelet knows of devices. It has this only while there were any. */
export interface DeviceState {
  /** The newest last. A driver that is replaced has two for a while. */
  plugins: readonly Plugin[];
  readonly resources: Map<string, DeviceResource>;
  readonly assigned: AssignedDevices;
  /** Drivers of claims that are gone, and when their ResourceSlices are deleted, in ms on the monotonic clock. */
  readonly gone: Map<string, number>;
}

/** A driver that has registered. */
export interface Plugin {
  readonly driver: string;
  readonly address: string;
  readonly stream: number;
  readonly resource: string | undefined;
}

/** The volumes of a pod, by their names in the node's status. */
export interface PodVolumes {
  readonly names: readonly string[];
  /** The pod's worker waits for them. */
  isAwaited: boolean;
}
