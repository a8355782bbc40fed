/** Messages between kubelet and container runtime: the Container Runtime Interface. */

import type { ContainerProgram } from '../container-program.ts';
import type { Message } from '../message.ts';
import type { ContainerPort } from '../objects.ts';
import type { ProcessorUsage } from '../processor.ts';

/** The DNS settings of a pod, which the runtime writes into its `/etc/resolv.conf`. */
export interface DnsSettings {
  servers: readonly string[];
  searches: readonly string[];
  options: readonly string[];
}

/** What the kubelet writes into a pod's `/etc/resolv.conf` and `/etc/hosts`, where it is not the default. */
export interface PodNames {
  /** The default is that of the policy ClusterFirst in a cluster named `cluster.local`. */
  dns?: DnsSettings;
  /** The domain of the pod's hostname, if its spec has a subdomain. */
  domain?: string;
  hostAliases?: readonly { readonly ip?: string; readonly hostnames?: readonly string[] }[];
  /** The hosts file is that of the node. */
  isOfHost?: boolean;
}

/** The configuration of a pod's sandbox. */
export interface SandboxConfig {
  podUid: string;
  name: string;
  namespace: string;
  /** Counts the sandboxes of this pod on this node, from 0. */
  attempt: number;
  /** Whether the pod uses the node's network namespace and address. */
  hostNetwork: boolean;
  hostname: string;
  names?: PodNames;
  /** The names of the pod's volumes in memory. */
  memoryVolumes?: readonly string[];
}

/** CPU in millicores and memory in bytes; absent for no limit or no request. */
export interface ContainerResources {
  cpuRequestMilli?: number;
  cpuLimitMilli?: number;
  memoryRequestBytes?: number;
  memoryLimitBytes?: number;
}

/** An image that is mounted as a volume, or a folder of it. */
export interface ImageMount {
  image: string;
  subPath?: string;
}

/** How many bytes a container, its pod and the volumes of its pod may have on disk. Nothing stops the writes. */
export interface StorageLimits {
  containerBytes?: number;
  podBytes?: number;
  volumes?: Readonly<Record<string, number>>;
  /** The sizes of volumes that are in memory. They cannot be exceeded: writes fail instead. */
  memoryVolumes?: Readonly<Record<string, number>>;
}

/** What the security contexts of a container and its pod say, where it is not the default. */
export interface ContainerSecurity {
  runAsUser?: number;
  runAsGroup?: number;
  /** `fsGroup` and `supplementalGroups`. With `isStrict`, the user's groups in the image are not added. */
  groups?: readonly number[];
  isStrict?: boolean;
  isNonRoot?: boolean;
  isRootReadOnly?: boolean;
  isPrivileged?: boolean;
  noNewPrivileges?: boolean;
  capabilities?: { readonly add?: readonly string[]; readonly drop?: readonly string[] };
  /** The type of its seccomp profile. */
  seccomp?: string;
}

/** Where a container has the token of its service account. */
export const tokenFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** How a volume is mounted. By default it is a directory to which everybody may write, as an `emptyDir` is. */
export interface Mount {
  /**
   * `config`: the kubelet writes its files, and `secret`: it does so in memory. `disk`: a file system that belongs to
   * root. `shared`: it has files and permissions that are not known, as a directory of the node has.
   */
  kind?: 'config' | 'secret' | 'disk' | 'shared';
  /** A disk with ext4, whose root has the directory `lost+found`. */
  hasLostFound?: boolean;
  isReadOnly?: boolean;
  subPath?: string;
  /** The group that owns its files. */
  fsGroup?: number;
  /** The mode of the kubelet's files, and those that differ, by their path in the volume. */
  defaultMode?: number;
  items?: Readonly<Record<string, { readonly mode: number; readonly uid?: number }>>;
  /** It is a file, which has this content until somebody writes it. */
  file?: string;
}

/** The configuration of a container. */
export interface ContainerConfig {
  name: string;
  /** Counts the containers of this name in this pod, from 0. */
  attempt: number;
  image: string;
  command?: readonly string[];
  args?: readonly string[];
  /** All environment variables, resolved: those of the pod and those for Services. */
  env: Readonly<Record<string, string>>;
  ports: readonly ContainerPort[];
  resources: ContainerResources;
  /** Beyond them the runtime tells the kubelet, which evicts the pod. */
  storage?: StorageLimits;
  /** How soon the kernel kills it when the node has no memory left, from -1000 to 1000. */
  oomScoreAdj?: number;
  /** The file of its termination message, if it is not `/dev/termination-log`. */
  terminationMessagePath?: string;
  /** The policy FallbackToLogsOnError. */
  fallsBackToLogs?: boolean;
  /** The values of the pod's sysctls, by their files. */
  sysctls?: Readonly<Record<string, string>>;
  /** The program from the pod's annotation. It has precedence over the command and the image. */
  workload?: ContainerProgram;
  /** An init container. Without a known program it exits when another container would be ready. */
  isInit?: boolean;
  /** A container whose program ends by itself, as in a Job. Without a known program it exits after a while. */
  isTask?: boolean;
  /**
   * Files by absolute path (ConfigMaps, Secrets, service account tokens), and names of writable volumes by mount path.
   */
  files?: Readonly<Record<string, string>>;
  volumes?: Readonly<Record<string, string>>;
  /** The options of mounts, by mount path. A token's mount has none, unless it has a mode or an owner. */
  mounts?: Readonly<Record<string, Mount>>;
  security?: ContainerSecurity;
  /** Its pod has a user namespace (`hostUsers: false`). */
  hasOwnUsers?: boolean;
  workingDir?: string;
  /** Volumes that are images, by mount path. */
  imageVolumes?: Readonly<Record<string, ImageMount>>;
  /** The process reads the input of attached clients. With `stdinOnce`, only until the first client disconnects. */
  stdin?: boolean;
  stdinOnce?: boolean;
  tty?: boolean;
}

export type SandboxState = 'ready' | 'not-ready';
export interface SandboxStatus {
  sandboxId: string;
  podUid: string;
  name: string;
  namespace: string;
  attempt: number;
  state: SandboxState;
  ip: string;
  /** ms since the epoch. */
  createdAt: number;
}

export type RuntimeContainerState = 'created' | 'running' | 'exited';
export interface RuntimeContainerStatus {
  containerId: string;
  sandboxId: string;
  podUid: string;
  name: string;
  attempt: number;
  image: string;
  imageId: string;
  state: RuntimeContainerState;
  /** ms since the epoch; 0 for not yet. */
  createdAt: number;
  startedAt: number;
  finishedAt: number;
  exitCode: number;
  /** `Completed`, `Error`, `OOMKilled`, `ContainerCannotRun`...; empty while it has not exited. */
  reason: string;
  message: string;
  /** Who it runs as, unless that is root without any other group. */
  user?: { uid: number; gid: number; supplementalGroups: number[] };
}

/**
 * A call has failed. `code` is the kubelet's reason (`ErrImagePull`, `CreateContainerError`, `NotFound`...), and
 * `message` the runtime's error.
 */
export type CriRefused = Message<'cri.refused', { code: string; message: string }>;

/**
 * Creates a pod's sandbox and starts its pause container (RunPodSandbox). Reply: `sandbox.started` or `cri.refused`.
 */
export type SandboxRun = Message<'sandbox.run', SandboxConfig>;
export type SandboxStarted = Message<'sandbox.started', SandboxStatus>;
/**
 * Kills all containers of the sandbox, stops its pause container and releases its address. `isPodOver`: the pod gets no
 * other sandbox, so its own volumes are deleted. Reply: `sandbox.stopped` or `cri.refused`.
 */
export type SandboxStop = Message<'sandbox.stop', { sandboxId: string; isPodOver?: boolean }>;
export type SandboxStopped = Message<'sandbox.stopped', { sandboxId: string }>;
/** Removes a sandbox with its containers (RemovePodSandbox). Reply: `sandbox.removed` or `cri.refused`. */
export type SandboxRemove = Message<'sandbox.remove', { sandboxId: string }>;
export type SandboxRemoved = Message<'sandbox.removed', { sandboxId: string }>;

/** Asks whether an image is on the node (ImageStatus). Reply: `image.described` or `cri.refused`. */
export type ImageDescribe = Message<'image.describe', { image: string }>;
/** `imageId` is empty if the image is not on this node. A private image has the `credentials` that pulled it. */
export type ImageDescribed = Message<
  'image.described',
  { image: string; imageId: string; sizeBytes: number; credentials?: string }
>;
/** Pulls an image from the registry (PullImage). Reply: `image.pulled` or `cri.refused`. */
export type ImagePull = Message<'image.pull', { image: string; credentials?: readonly string[] }>;
export type ImagePulled = Message<'image.pulled', { image: string; imageId: string; sizeBytes: number }>;

/** Creates a container in a sandbox (CreateContainer). Reply: `container.created` or `cri.refused`. */
export type ContainerCreate = Message<'container.create', { sandboxId: string; container: ContainerConfig }>;
export type ContainerCreated = Message<
  'container.created',
  Pick<RuntimeContainerStatus, 'containerId' | 'user'> & Pick<ContainerProgram, 'launchMs'>
>;
/** Starts a created container (StartContainer). Reply: `container.started` or `cri.refused`. */
export type ContainerStart = Message<'container.start', { containerId: string }>;
export type ContainerStarted = Message<'container.started', { containerId: string; startedAt: number }>;
/**
 * Changes the limits of a running container. Refused if it uses more memory than the new limit. Reply:
 * `container.updated` or `cri.refused`.
 */
export type ContainerUpdate = Message<'container.update', { containerId: string; resources: ContainerResources }>;
export type ContainerUpdated = Message<'container.updated', { containerId: string }>;
/**
 * Sends SIGTERM, then SIGKILL after `timeoutSeconds`, and replies when the container has exited. Reply:
 * `container.stopped` or `cri.refused`.
 */
export type ContainerStop = Message<'container.stop', { containerId: string; timeoutSeconds: number }>;
export type ContainerStopped = Message<'container.stopped', RuntimeContainerStatus>;
/** Removes a container (RemoveContainer). Reply: `container.removed` or `cri.refused`. */
export type ContainerRemove = Message<'container.remove', { containerId: string }>;
export type ContainerRemoved = Message<'container.removed', { containerId: string }>;
/**
 * Runs a command in a running container (ExecSync): probes, lifecycle hooks. Reply: `container.execed` or
 * `cri.refused`.
 */
export type ContainerExec = Message<
  'container.exec',
  { containerId: string; command: readonly string[]; timeoutSeconds: number; isHook?: true }
>;
export type ContainerExeced = Message<'container.execed', { exitCode: number; output: string }>;

/** Lists the sandboxes and containers of the node, or of one pod. Reply: `runtime.listed` or `cri.refused`. */
export type RuntimeList = Message<'runtime.list', { podUid?: string }>;
export type RuntimeListed = Message<
  'runtime.listed',
  { sandboxes: readonly SandboxStatus[]; containers: readonly RuntimeContainerStatus[] }
>;
/**
 * Opens a stream of changes (GetContainerEvents, the evented PLEG). Stream: `runtime.changed`, `sandbox.changed`,
 * `container.changed`, `memory.pressured`, `memory.exhausted`, `processes.pressured`, `disk.pressured`.
 */
export type RuntimeWatch = Message<'runtime.watch', MemoryThreshold | undefined>;
/**
 * The node's memory, and when to push `memory.pressured`.
 * Without it, the runtime's `memory-capacity` flag decides.
 */
export interface MemoryThreshold {
  capacityBytes: number;
  /** 100Mi by default, as `--eviction-hard`. */
  thresholdBytes?: number;
  /** What all pods together may use. The default is the capacity. */
  podsBytes?: number;
  disk?: DiskThresholds;
  processes?: ProcessLimits;
}
/** What limits the processes of the node, apart from its kernel. */
export interface ProcessLimits {
  /** The most processes of a pod. */
  perPod?: number;
  /** The processes that pods cannot have, since they are reserved for the system. */
  reserved?: number;
  /** When fewer are left, `processes.pressured` is pushed. */
  threshold?: number;
}
/** The size of the node's disk, and when to push `disk.pressured`. */
export interface DiskThresholds {
  capacityBytes: number;
  /**
   * Shares or quantities for each file system, such as `10%`. The kubelet is told when less is available, and when enough
   * is again.
   */
  available: Readonly<Record<FileSystem, readonly string[]>>;
  logs: LogRotation;
}
/** The kubelet rotates a container's log at this size, and keeps so many files. */
export interface LogRotation {
  maxBytes: number;
  maxFiles: number;
}
/** The state of a sandbox has changed. */
export type SandboxChanged = Message<'sandbox.changed', SandboxStatus>;
/** The state of a container has changed. */
export type ContainerChanged = Message<'container.changed', RuntimeContainerStatus>;
/**
 * Asks for the current usage of running containers (cAdvisor's role), in millicores and bytes. Reply: `runtime.usage`
 * or `cri.refused`.
 */
export type RuntimeStats = Message<'runtime.stats', { podUid?: string }>;
export interface ContainerUsage {
  containerId: string;
  podUid: string;
  name: string;
  cpuMilli: number;
  memoryBytes: number;
  /** ms since the epoch, and core-milliseconds used since then. */
  startedAt: number;
  usedCpuMs: number;
  /** The same with how long it waited for a core and how often its limit stopped it. */
  cpu?: ProcessorUsage;
  /** The number of its processes. The default is 1. */
  processes?: number;
  /** What it has on disk. Most containers write too little to count. */
  files?: readonly FileUsage[];
}
export type RuntimeUsage = Message<
  'runtime.usage',
  {
    containers: readonly ContainerUsage[];
    observations?: SignalObservations;
    /** Images are not on the node's own disk. */
    hasImageDisk?: boolean;
    /** The processor time of the whole node, and how long somebody waited for a core. Not if one pod was asked for. */
    cpu?: ProcessorUsage;
  }
>;

/** What the kubelet observes in order to evict pods in time, as named in `--eviction-hard`. */
export type EvictionSignal =
  | 'memory.available'
  | 'allocatableMemory.available'
  | 'nodefs.available'
  | 'nodefs.inodesFree'
  | 'imagefs.available'
  | 'imagefs.inodesFree'
  | 'containerfs.available'
  | 'containerfs.inodesFree'
  | 'pid.available';
/** How much of something the node has, and how much of it is left: bytes, or a count. */
export interface SignalObservation {
  available: number;
  capacity: number;
}
/** What the runtime observes. Signals that it does not know are absent. */
export type SignalObservations = Readonly<Partial<Record<EvictionSignal, SignalObservation>>>;

/** What a container has written to a place (`WrittenFiles`), and the file systems that this fills: both, if they are one disk. */
export interface FileUsage {
  place: string;
  bytes: number;
  fileSystems: readonly FileSystem[];
}
/** Volumes and logs are on `nodefs`, images and the containers' own files on `imagefs`. */
export type FileSystem = 'nodefs' | 'imagefs';

/** A condition of the runtime (CRI's RuntimeStatus), as the kubelet's Ready condition quotes it. */
export interface RuntimeCondition {
  status: boolean;
  /** `NetworkPluginNotReady`... Empty where the status is true. */
  reason: string;
  message: string;
}
/**
 * Pushed on the `runtime.watch` stream when it opens and when a condition changes.
 * `network`: whether pods can get addresses.
 */
export type RuntimeChanged = Message<'runtime.changed', { version: string; network: RuntimeCondition }>;
/**
 * Pushed on the `runtime.watch` stream when less memory is available than the threshold. The default threshold is 100Mi,
 * as `--eviction-hard`.
 */
export type MemoryPressured = Message<'memory.pressured', { availableBytes: number }>;
/** Pushed on the `runtime.watch` stream when fewer process IDs are available than the threshold. */
export type ProcessesPressured = Message<'processes.pressured', { availableCount: number }>;
/** Pushed when the kernel kills a process because the node has no memory left. */
export type MemoryExhausted = Message<'memory.exhausted', { process: string; pid: number }>;
/**
 * Pushed on the `runtime.watch` stream when what is available on a file system crosses a threshold, and when a pod exceeds
 * one of its `StorageLimits`.
 */
export type DiskPressured = Message<
  'disk.pressured',
  { observations: SignalObservations; exceeding: readonly ExceededLimit[] }
>;
/** A pod that has more on disk than it may. */
export interface ExceededLimit {
  podUid: string;
  /** The limit is that of a volume, which the kubelet measures seldom. */
  isVolume: boolean;
}
