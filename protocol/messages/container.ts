/**
 * Messages between the runtime, containers and pause containers (the roles
 * of runc and its shim), and faults for containers.
 */

import type { CallTarget } from '../client-events.ts';
import type { ContainerProgram } from '../container-program.ts';
import type { FileChange } from '../files/changes.ts';
import type { FileContent } from '../files/file-content.ts';
import type { NamedLock } from '../files/locks.ts';
import type { Message } from '../message.ts';
import type { ProcessorUsage } from '../processor.ts';
import type { ContainerConfig, PodNames, RuntimeContainerState } from './cri.ts';
import type { DnsResponse } from './dns-records.ts';
import type { LogLine } from './streaming.ts';

/** The input of a pause container. */
export interface PauseInput {
  runtime: string;
  network: string;
  sandboxId: string;
  /** The pod's address. With host networking it is the node's. */
  ip: string;
  hostNetwork: boolean;
  /** The names of the pod's volumes in memory. */
  memoryVolumes?: readonly string[];
  /** ms until the pod's namespaces are ready, and until they are torn down. */
  setupMs: number;
  teardownMs?: number;
}

/** The input of a container. */
export interface ContainerInput {
  runtime: string;
  pause: string;
  /** The cluster's DNS. */
  dns: string;
  containerId: string;
  namespace: string;
  /** The pod's name, which its HTTP responses contain. */
  pod: string;
  /** The host name that its programs see, also in `HOSTNAME`. */
  hostname: string;
  ip: string;
  names?: PodNames;
  config: ContainerConfig;
  /** The program of its image, from the registry. */
  workload: ContainerProgram;
  /** The maximum size of its log. */
  logMaxBytes: number;
  /** The egress of its host. By default the cluster has only one. */
  egress?: string;
  machine?: NodeSize;
}

/** The size of a node's machine. */
export interface NodeSize {
  readonly cores: number;
  readonly memoryBytes: number;
}

/** Asks the runtime for the counters that a container reads in `/proc` and `/sys/fs/cgroup`. Reply: `node.measured`. */
export type NodeMeasure = Message<'node.measure', { containerId: string }>;
/** Asks the kubelet for the cgroups of its pods, for a container that mounts them. Reply: `cgroups.listed`. */
export type CgroupsList = Message<'cgroups.list', undefined>;
/** The files with the limits of each pod, by their paths below `/sys/fs/cgroup`. */
export type CgroupsListed = Message<'cgroups.listed', { files: Readonly<Record<string, string>> }>;
/** What the container and its node use. */
export type NodeMeasured = Message<
  'node.measured',
  { cpu: ProcessorUsage; processes: number; nodeCpu: ProcessorUsage; nodeProcesses: number; nodeMemoryBytes: number }
>;

/**
 * Starts the process of a container; with a sandbox ID, that of the pause container. A duplicate has no effect. Reply:
 * `process.started`.
 */
export type ProcessStart = Message<'process.start', { containerId: string }>;
export type ProcessStarted = Message<
  'process.started',
  { containerId: string; startedAt: number; memory?: MemoryGrowth; files?: readonly WrittenFiles[] }
>;

/** The state of a process. `containerId` identifies it, since addresses are used again. */
export interface ProcessStatus {
  containerId: string;
  state: RuntimeContainerState;
  /** ms since the epoch; 0 for not yet. */
  startedAt: number;
  finishedAt: number;
  exitCode: number;
  /** `Completed`, `Error`, `OOMKilled`; empty while it has not exited. */
  reason: string;
  message: string;
  /** The log of an exited process, if it has any. */
  log?: ContainerLog;
}

/** The parts of a container's log that cannot be computed again. */
export interface ContainerLog {
  readonly lines: readonly LogLine[];
  /** Always empty. It is part of the fingerprints of recorded runs. */
  readonly answers: readonly CommandAnswer[];
  /** The ms after which its command became the image's program, if that logs lines periodically. */
  readonly servesFromMs?: number;
}

/** The reply that a command got from the cluster. */
export interface CommandAnswer {
  isGood: boolean;
  tookMs: number;
  /** The whole name that was found, its addresses, the status and text of a page, or the error; of DNS with its code. */
  name?: string;
  addresses?: readonly string[];
  /** The response to a DNS question. */
  dns?: DnsResponse;
  status?: number;
  text?: string;
  failure?: 'unknown-name' | 'refused' | 'unreachable' | 'timeout' | 'no-port';
}
/** Asks for the state of a container's process. Reply: `process.inspected`. */
export type ProcessInspect = Message<'process.inspect', undefined>;
export type ProcessInspected = Message<'process.inspected', ProcessStatus>;

/** Sends a signal to a container's process. Reply: `signal.delivered`. */
export type SignalSend = Message<
  'signal.send',
  {
    containerId: string;
    signal: 'SIGTERM' | 'SIGKILL';
    /** The kernel kills the process because the node has no memory left. */
    reason?: 'OOMKilled';
  }
>;
export type SignalDelivered = Message<'signal.delivered', { containerId: string }>;

/** A process has exited. It is repeated until the runtime reaps the process. */
export type ProcessExited = Message<'process.exited', ProcessStatus>;

/** A fault kills the process of a pause container. The pod's network stays until its sandbox is stopped. */
export type PauseKill = Message<'pause.kill', undefined>;
/** A fault kills the containers of a pod on a hollow node, or one of them. */
export type HollowKill = Message<'containers.kill', { uid: string; container?: string }>;

/** Asks for the current resource usage of a container. Reply: `usage.described`. */
export type UsageDescribe = Message<'usage.describe', undefined>;
export type UsageDescribed = Message<
  'usage.described',
  {
    cpuMilli: number;
    memoryBytes: number;
    /** Core-milliseconds since the process started. */
    usedCpuMs: number;
    /** The same with how long it waited for a core and how often its limit stopped it. */
    cpu?: ProcessorUsage;
  }
>;

/** Memory that grows at a constant rate. */
export interface MemoryGrowth {
  /** Bytes at `sinceMs`. */
  bytes: number;
  bytesPerSecond: number;
  /** ms on the monotonic clock of its machine, which the runtime shares. */
  sinceMs: number;
}
/** Tells the runtime how much memory a process uses, and how fast that grows. */
export type MemoryGrew = Message<'memory.grew', { containerId: string; memory: MemoryGrowth }>;

/** Files that grow at a constant rate. At `maxBytes` they stop, as a cache or a rotated log does. */
export interface FileGrowth extends MemoryGrowth {
  maxBytes?: number;
}
/**
 * Files that a container writes. The place `layer` is its own file system, `log` its output, `volume/NAME` a volume of its
 * pod, and `folder` a folder of the node.
 */
export interface WrittenFiles extends FileGrowth {
  place: string;
}
/** Tells the runtime how all files of a container grow from now on. */
export type FilesGrew = Message<'files.grew', { containerId: string; files: readonly WrittenFiles[] }>;
/** Tells a container that writes in some of its places fail, because the disk is full. Without places all succeed. */
export type DiskFilled = Message<'disk.filled', { places: readonly string[] }>;
/** A fault: fills the node's disk until `leftShare` of it is free, from 0 to 1. Without `leftShare` the fault ends. */
export type DiskFill = Message<'disk.fill', { leftShare?: number }>;

/** Asks the worker of a pod for the size of a claimed volume's file system. Reply: `volume.measured`. */
export type VolumeMeasure = Message<'volume.measure', { volume: string }>;
/** The size of a volume. A shared file system has none. */
export type VolumeMeasured = Message<'volume.measured', { volume: string; bytes?: number }>;

/** The contents of a pod's volumes: by volume name, files by their path in it. */
export type StoredVolumes = Readonly<Record<string, Readonly<Record<string, FileContent>>>>;
/**
 * Asks a pause container for the files in its pod's volumes, including folders of the node. Reply: `volumes.listed`.
 */
export type VolumesRead = Message<'volumes.read', { folders: readonly string[] } | undefined>;
/** Asks the runtime for the files in folders of the node. Reply: `volumes.listed`. */
export type FoldersRead = Message<
  'folders.read',
  {
    folders: readonly string[];
    /** Without it, the cloud of a host of 0.8 replies with texts. */
    readsPages?: true;
  }
>;
/** Makes the runtime save all unsynced writes to the node's folders, as a shutdown does. */
export type FoldersSync = Message<'folders.sync', undefined>;
export type VolumesListed = Message<'volumes.listed', StoredVolumes>;
/** Writes a file in a volume; without `content` it removes the file. Reply: `volume.written`. */
export type VolumeWrite = Message<
  'volume.write',
  {
    volume: string;
    path: string;
    content?: string;
    /** Its type, mode and owner. A directory or a link has these, and no content. */
    attributes?: string;
    /** A folder of the node confirms the write only when its disk has it, as `fsync` does. */
    isSynced?: true;
    /** A folder of the node keeps the write in its page cache, which a power cut loses, until the next sync. */
    isCached?: true;
    /** `path` is not written. */
    isOnlySync?: true;
    /** Changes of several files. They take effect after the batch of their writer that has the number `after`, if not 0. */
    batch?: ChangeBatch;
  }
>;
export type VolumeWritten = Message<'volume.written', { volume: string; path: string; hasFailed?: boolean }>;
interface ChangeBatch {
  writer: string;
  number: number;
  after: number;
  changes: readonly FileChange[];
}
/** Tells the runtime which locks a container has in volumes, and asks for one more, or only what is in the way of a `tested` one. Reply: `locks.checked`. */
export type LocksSet = Message<
  'locks.set',
  { containerId: string; held: readonly NamedLock[]; wanted?: NamedLock; tested?: NamedLock }
>;
/** Whether the container has got the lock, since no other one on the node excludes it. */
export type LocksChecked = Message<'locks.checked', { isGranted: boolean; obstacle?: NamedLock }>;

/** A fault: the program keeps running but does not respond, until `container.resume`. */
export type ContainerHang = Message<'container.hang', undefined>;
/** Ends the fault `container.hang`. */
export type ContainerResume = Message<'container.resume', undefined>;
/** A fault: the program exits. With the `reason` `OOMKilled` it looks as if the kernel had killed it. */
export type ProcessExit = Message<
  'process.exit',
  { exitCode: number; reason?: 'Error' | 'OOMKilled' | 'StartError'; message?: string }
>;
/** A fault: memory grows faster by this rate; 0 ends all such faults. */
export type MemoryLeak = Message<'memory.leak', { bytesPerSecond: number }>;
/** A fault: the programs' wall clock is this far ahead of the node's from now on; 0 ends the fault. */
export type ClockSkew = Message<'clock.skew', { offsetMs: number }>;
/** A fault: probes whose path or command contains `match` fail, for some time or until `probe.recover`. */
export type ProbeFail = Message<'probe.fail', { match: string; forMs?: number }>;
/** Ends the fault `probe.fail`. */
export type ProbeRecover = Message<'probe.recover', undefined>;
/** A run asks the clients of an adapter to make these calls, and to retry them until they succeed. */
export type CallsRequest = Message<'calls.request', { targets: readonly CallTarget[] }>;
/** A fault: the container is killed right after so many more calls that change a file of a volume. */
export type KillArm = Message<'kill.arm', { afterFileCalls: number }>;
/** A fault: these volumes have no free block for a container. Without `volumes` all such faults end. */
export type VolumesFill = Message<'volumes.fill', { volumes?: readonly string[] }>;
/** A fault: Go's goroutines or Node.js's thread pool jobs are held for up to `byMs`. Without that the fault ends. */
export type GoroutinesInterleave = Message<'goroutines.interleave', { byMs?: number }>;
/** A fault begins or ends: what arrives at a Go or Node.js program's TCP sockets is joined and split at any byte. */
export type ReadsSplit = Message<'reads.split', { isOn: boolean }>;
/** A fault: a Go or Node.js program's TCP buffers hold at most `toBytes`. Without that the fault ends. */
export type BuffersShrink = Message<'buffers.shrink', { toBytes?: number }>;
/** A fault: the keeper of a volume changes a file there, also on its disk. */
export type VolumeDamage = Message<'volume.damage', { volume: string; change: FileChange }>;

/**
 * Redirects the new TCP connections to and from a pod to the listener on a port, as the rules of a mesh do. Those of
 * `container` and those within the pod go their own way. The rule lasts as long as the sandbox.
 */
export type PortRedirect = Message<'port.redirect', { port: number; container: string }>;
