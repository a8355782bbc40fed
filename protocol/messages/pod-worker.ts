/** Messages inside a kubelet's process: between the kubelet, the workers of pods, and the workers of containers. */

import type { Message } from '../message.ts';
import type { ContainerStatus, KubernetesEvent, Pod, PodCondition, PodSpec } from '../objects.ts';
import type { DnsSettings, Mount, RuntimeCondition, RuntimeContainerStatus, SandboxStatus } from './cri.ts';
import type { DeviceEdits } from './device-plugin.ts';

/** The node of a worker, and the addresses of the components it uses. */
export interface WorkerContext {
  node: string;
  nodeIP: string;
  kubelet: string;
  runtime: string;
  network: string;
  apiserver: string;
  /** The node's allocatable resources. The downward API shows them as limits of containers without any. */
  allocatable: { cpuMilli: number; memoryBytes: number; ephemeralStorageBytes: number };
  /** The memory of the node. */
  memoryCapacityBytes?: number;
  /** The longest back-off of a crashing container. The default is 5 min. */
  maxRestartMs?: number;
  /** The domain of the cluster, and the node's own DNS settings. By default it is `cluster.local`. */
  dns?: { clusterDomain: string; host: DnsSettings };
  /** When the kubelet lists what the runtime runs, in ms after each full second of the monotonic clock. */
  relistOffsetMs?: number;
  /** The kubelet's version of Kubernetes, if that is not the newest. */
  version?: string;
}

/** The status of a pod that was rejected or terminated. */
export interface TerminationStatus {
  reason: string;
  message: string;
  /** The condition to add: `DisruptionTarget`. */
  condition?: PodCondition;
}

/** The input of a pod's worker. */
export interface PodInput {
  place: WorkerContext;
  /** The pod from its source. For an orphan, from the runtime. */
  pod: Pod;
  /** `static`: from the manifest folder. `orphan`: only the runtime knows it, so it must end. */
  source: 'api' | 'static' | 'orphan';
  /** The mirror pod of a static pod, if it exists. */
  mirror?: Pod;
  /** The pod's sandboxes in the runtime. A restarted kubelet continues with them. */
  sandboxes: readonly SandboxStatus[];
  containers: readonly RuntimeContainerStatus[];
  /** Whether pods on the node can get addresses. */
  network: RuntimeCondition;
  /** Set if the kubelet did not admit the pod: it never starts, and its phase is Failed. */
  rejection?: TerminationStatus;
  /** The devices of plugins that its containers have, by the container's name. */
  devices?: PodDevices['body'];
  /** For how long the kubelet has run. By default it counts as an old one. */
  kubeletMs?: number;
}

/** The input of a container's worker. */
export interface ContainerWorkerInput {
  place: WorkerContext;
  pod: Pod;
  name: string;
  /** A sidecar is an init container with restartPolicy Always. Somebody adds an ephemeral one to a running pod. */
  role: 'init' | 'sidecar' | 'main' | 'ephemeral';
  /** The runtime's containers for it, the oldest first. */
  found: readonly RuntimeContainerStatus[];
  /** Its status in the API, from which a restarted kubelet learns what the runtime does not know. */
  shown?: ContainerStatus;
  /** For how long the kubelet has probed the pod, and for how long it had run when it began to. */
  probedMs?: number;
  kubeletMs?: number;
}

/** A new version of a pod from its source. */
export type PodSync = Message<'pod.sync', { pod: Pod }>;
/** The current mirror pod of a static pod; absent if there is none. */
export type MirrorSync = Message<'mirror.sync', { mirror?: Pod }>;
/** The runtime's network condition has changed: whether pods on the node can get addresses. */
export type NetworkChanged = Message<'network.changed', RuntimeCondition>;
/** Terminates a pod: eviction, preemption, or a shutdown. It fails, unless all its containers exit with 0. */
export type PodTerminate = Message<'pod.terminate', { status: TerminationStatus; graceSeconds?: number }>;
/** The pod was deleted from its source. `graceSeconds` is set if it is shorter than the pod's own. */
export type PodVanish = Message<'pod.vanish', { graceSeconds?: number }>;
/**
 * The kubelet's decision on an in-place resize: the new resources are allocated (`spec`) or have to wait (`pending`).
 * With neither, nothing changes.
 */
export type PodResize = Message<
  'pod.resize',
  { generation: number; spec?: PodSpec; pending?: { reason: string; message: string } }
>;
/** All containers of the pod have the resources that were allocated. */
export type PodResized = Message<'pod.resized', { uid: string }>;
/** No container of the pod runs any more, so its resources are free. */
export type PodStopped = Message<'pod.stopped', { uid: string }>;

/** The worker of a pod waits until these volumes are attached to the node. They are named as in the Node's status. */
export type VolumesAwait = Message<'volumes.await', { uid: string; volumes: readonly string[] }>;
/** All volumes that the worker of a pod awaits are attached. */
export type VolumesAttached = Message<'volumes.attached', undefined>;

/** The devices of a container: what it sees of them, and what its status says. */
export interface ContainerDevices {
  readonly edits: DeviceEdits;
  readonly status: readonly DeviceStatus[];
}
/** The health of a container's devices, by resource or claim. */
export interface DeviceStatus {
  readonly name: string;
  readonly resources: readonly { readonly resourceID: string; readonly health: string }[];
}
/** The devices that plugins have for a pod's containers. It is sent again when their health changes. */
export type PodDevices = Message<'pod.devices', Readonly<Record<string, ContainerDevices>>>;

/** Reports an Event of a pod or container to the kubelet, which has one recorder for all of them. */
export type EventOccurred = Message<
  'event.occurred',
  { regarding: KubernetesEvent['involvedObject']; type: 'Normal' | 'Warning'; reason: string; message: string }
>;

/**
 * Asks the kubelet for the Service environment variables of a namespace. A static pod gets those that are known, since
 * it must start without an API server. Any other pod waits until the Services are listed. Reply: `variables.given`.
 */
export type ServiceVariables = Message<
  'variables.ask',
  { namespace: string; enableServiceLinks: boolean; isStatic: boolean }
>;
export type ServiceVariablesGiven = Message<'variables.given', { variables: Readonly<Record<string, string>> }>;

/** The content of a volume: files by relative path, the name of writable storage, or an image. */
export type VolumeContent = ({ files: Readonly<Record<string, string>> } | { writable: string } | { image: string }) & {
  mount?: Mount;
};

/** A step of a sync: starts a container in this sandbox, or takes over one that runs. */
export type ContainerBegin = Message<
  'container.begin',
  {
    pod: Pod;
    sandboxId: string;
    podIP: string;
    volumes: Readonly<Record<string, VolumeContent>>;
    /** All containers of the pod start anew, whatever their end was. */
    isAnew?: boolean;
    /** What the container sees of the devices of plugins, and of those that were prepared for claims. */
    devices?: { readonly assigned?: DeviceEdits; readonly claimed?: DeviceEdits };
  }
>;
/** A step of a sync: kills a container whose probe has failed, or whose definition has changed. */
export type ContainerTerminate = Message<'container.terminate', undefined>;
/** Starts the probes of the container that the pod's status shows as running, or ends them if it shows none. */
export type ContainerProbe = Message<'container.probe', { isRunning: boolean }>;
/** The files in the pod's volumes have changed. */
export type ContainerRemount = Message<'container.remount', { volumes: Readonly<Record<string, VolumeContent>> }>;
/**
 * Stops a container until the next `container.begin`: preStop hook, SIGTERM, then SIGKILL after the grace period. A
 * sidecar gets it a second time, with `isTurn`, when all containers that need it have exited.
 */
export type ContainerHalt = Message<'container.halt', { graceSeconds: number; isTurn?: boolean }>;

/**
 * The stage of a container. `due` waits for a sync to start it, and `delayed` for its program's `launchMs`. `blocked`
 * waits for a back-off after a crash or a failed start. `finished` will not be restarted.
 * `halted` has stopped after `container.halt`.
 */
export type ContainerStage = 'due' | 'delayed' | 'blocked' | 'running' | 'finished' | 'halted';
/** The worker of a container reports its stage and status to the worker of the pod. `isDone` ends a step of a sync. */
export type ContainerReported = Message<
  'container.reported',
  {
    name: string;
    stage: ContainerStage;
    status: ContainerStatus;
    /** What the probes say of the container that the pod's status shows, which may have exited since. */
    probed?: { started: boolean; ready: boolean };
    /** The next sync has to kill it, and with `restart` to start it again. */
    kill?: 'restart' | 'stop';
    isDone?: true;
    isResizing?: true;
    resizeError?: string;
  }
>;

/**
 * Asks the kubelet to pull an image if needed. It pulls one at a time (`--serialize-image-pulls`). Reply:
 * `image.obtained` or `cri.refused`.
 */
export type ImageObtain = Message<'image.obtain', { image: string; credentials?: readonly string[] }>;
/** `pullMs` does not include the time in the queue. */
export type ImageObtained = Message<'image.obtained', { imageId: string; sizeBytes: number; pullMs: number }>;
