/** The state of a container runtime. */

import type { Self, StreamKey } from '../../../protocol/actor.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import type { NamedLock } from '../../../protocol/files/locks.ts';
import type { FlagValues } from '../../../protocol/flags.ts';
import { hexWord } from '../../../protocol/kubernetes/uid.ts';
import type { Message } from '../../../protocol/message.ts';
import type {
  ContainerLog,
  FoldersRead,
  MemoryGrowth,
  NodeMeasure,
  NodeSize,
  VolumeWrite,
  WrittenFiles,
} from '../../../protocol/messages/container.ts';
import type {
  ContainerConfig,
  ContainerUsage,
  DiskThresholds,
  LogRotation,
  ProcessLimits,
  RuntimeContainerStatus,
  SandboxConfig,
  SandboxStatus,
} from '../../../protocol/messages/cri.ts';
import type { ImageLayer } from '../../../protocol/messages/registry.ts';
import type { VolumeFiles } from '../../../protocol/messages/volume-files.ts';
import type { ProcessorUsage } from '../../../protocol/processor.ts';
import { type DeadlineHeap, makeDeadlineHeap } from '../../client-go/deadline-heap.ts';
import type { flags } from './flags.ts';

/** The input with which a runtime is spawned. */
export interface RuntimeInput {
  node: string;
  registry: string;
  /** The egress of its host, for containers that a real process stands behind. */
  egress?: string;
  machine?: NodeSize;
  config: FlagValues<typeof flags>;
}

/** A sandbox's record on disk. */
export interface SandboxRecord {
  readonly config: SandboxConfig;
  readonly status: SandboxStatus;
  /** The address of the cluster's DNS, for the sandbox's containers. */
  readonly dns: string;
}

/**
 * The phases of a sandbox. Creation: pull the image, write the record, get an address, start the pause container. Then
 * it is ready, or not ready after its pause container died. Teardown: kill the containers, end the pause container,
 * release the address.
 */
export type SandboxPhase =
  | 'pulling'
  | 'writing'
  | 'addressing'
  | 'starting'
  | 'ready'
  | 'not-ready'
  | 'stopping'
  | 'ending'
  | 'releasing'
  | 'stopped';

/** A sandbox. */
export interface Sandbox {
  record: SandboxRecord;
  /** The address of its pause container. */
  pause: string;
  phase: SandboxPhase;
  /** Its creation has failed, so it is removed completely after the teardown. */
  isDoomed: boolean;
  /** The pod gets no other sandbox, so its volumes end with this one. */
  isPodOver: boolean;
  /** The ids of its containers, in the order of their creation. */
  containers: Set<string>;
  /** Requests that wait until it runs, is stopped, or is removed. */
  runAskers: Message[];
  stopAskers: Message[];
  removeAskers: Message[];
}

/** A container's record on disk. */
export interface ContainerRecord {
  readonly config: ContainerConfig;
  readonly workload: ContainerProgram;
  readonly status: RuntimeContainerStatus;
}

/** A container. */
export interface RuntimeContainer {
  record: ContainerRecord;
  address: string;
  /** Its end is being written to disk, and is reported afterwards. */
  isEnding: boolean;
  /** Its locks of files in volumes, as of this request. */
  locks?: { readonly request: number; readonly held: readonly NamedLock[] };
  /** Its log, after it has ended. */
  log: ContainerLog | undefined;
  createAskers: Message[];
  startAskers: Message[];
  stopAskers: Message[];
  removeAskers: Message[];
}

/** An image on this node, in memory and on disk. */
export interface LocalImage {
  readonly image: string;
  readonly imageId: string;
  readonly sizeBytes: number;
  /** Its layers, the newest first. */
  readonly layers?: readonly ImageLayer[];
  readonly workload: ContainerProgram;
  /** Those that pulled it, if it is private. */
  readonly credentials?: string;
}

/** A pull that is queued or under way. */
export interface PendingPull {
  image: string;
  credentials?: readonly string[];
  phase: 'queued' | 'resolving' | 'transferring';
  /** Requests that wait for the image, and the ids of sandboxes that need it. */
  askers: Message[];
  sandboxes: string[];
  found: LocalImage | undefined;
}

/** A request for resource usage that waits until all containers have replied. */
export interface UsageQuery {
  question: Message;
  missing: number;
  usages: ContainerUsage[];
  /** The processor time of the node, where all containers are asked for. */
  cpu: ProcessorUsage | undefined;
}

/** Everything that a runtime knows. */
export interface RuntimeState {
  readonly input: RuntimeInput;
  /** The address of the node's network. */
  network: string;
  /** The contents of folders that pods mount as volumes. Undefined until they are first needed. */
  folders: VolumeFiles | undefined;
  sandboxes: Map<string, Sandbox>;
  /** The ids of each pod's sandboxes. */
  byPod: Map<string, string[]>;
  containers: Map<string, RuntimeContainer>;
  /** The id of the sandbox or container whose process has an address. */
  byAddress: Map<string, string>;
  images: Map<string, LocalImage>;
  pulls: Map<string, PendingPull>;
  /** The latest requests that created something. A late copy of one must not create it again after it was removed. */
  made: Set<string>;
  watchers: StreamKey[];
  readings: Map<number, UsageQuery>;
  readingCount: number;
  /** Containers that must be killed, with the times. */
  kills: DeadlineHeap;
  /** The number of inspections after a restart that have no reply yet. */
  unsure: number;
  podCIDR: string;

  memory: NodeMemory;
  processes: NodeProcesses;
  storage: NodeStorage;
}

/** What a request or a disk sync of the runtime is about. One field is set; `usage` comes with `containerId`. */
export interface RequestNote {
  subnet?: boolean;
  inspect?: string;
  address?: string;
  pause?: string;
  ending?: string;
  release?: string;
  start?: string;
  SIGTERM?: string;
  SIGKILL?: string;
  pull?: string;
  usage?: number;
  containerId?: string;
  made?: string;
  created?: string;
  ended?: string;
  written?: VolumeWrite;
}

/** The note of the requests that set these fields. */
export type NoteWith<Field extends keyof RequestNote> = Required<Pick<RequestNote, Field>>;

/** The note of the measurements for `node.measure`. The second has the result of the first. */
export interface MeasurementNote {
  readonly question: NodeMeasure;
  readonly cpu?: ProcessorUsage;
}

/** A read of folders in the cloud has the request that it answers, and a measurement the number of its query. */
type RuntimeNote = RequestNote | FoldersRead | number | MeasurementNote;

/** The runtime's access to the engine. */
export type RuntimeSelf = Self<RuntimeState, RuntimeNote>;

/** Returns the state of a runtime that starts. */
export function initialState(input: RuntimeInput): RuntimeState {
  return {
    input,
    network: '',
    folders: undefined,
    sandboxes: new Map(),
    byPod: new Map(),
    containers: new Map(),
    byAddress: new Map(),
    images: new Map(),
    pulls: new Map(),
    made: new Set(),
    watchers: [],
    readings: new Map(),
    readingCount: 0,
    kills: makeDeadlineHeap(),
    unsure: 0,
    podCIDR: '',
    memory: makeNodeMemory(input.config['memory-capacity']),
    processes: makeNodeProcesses(),
    storage: makeStorage(),
  };
}

/** The number of remembered requests. */
const maxRememberedRequests = 256;

/** Remembers a request that creates something. Returns false for a copy of a remembered one. */
export function isFirstRequest({ state }: RuntimeSelf, message: Message): boolean {
  const key = message.request === 0 ? `${message.from}#${message.seq}` : `${message.from} ${message.request}`;
  if (state.made.has(key)) return false;
  state.made.add(key);
  for (const oldest of state.made) {
    if (state.made.size <= maxRememberedRequests) break;
    state.made.delete(oldest);
  }
  return true;
}

/** Returns a new id in Docker's format: 64 hexadecimal digits. */
export function makeId(self: RuntimeSelf): string {
  let id = '';
  for (let part = 0; part < 8; part++) id += hexWord(Math.floor(self.random() * 2 ** 32));
  return id;
}

/** Returns whether a sandbox is still being created, so that only the runtime knows it. */
export function isBeingMade({ phase }: Sandbox): boolean {
  return phase === 'pulling' || phase === 'writing' || phase === 'addressing' || phase === 'starting';
}

/** Files of a container, with what earlier containers of the same name left in the same place. */
export interface StoredFiles extends WrittenFiles {
  podUid: string;
  container: string;
  containerId: string;
  /** What was there when this container started. */
  earlierBytes: number;
}

/** What is on the disks of a node, and what was reported about them. */
export interface NodeStorage {
  /** 0: not known, so the disk is never full. */
  capacityBytes: number;
  available: DiskThresholds['available'];
  log: LogRotation;
  files: Map<string, StoredFiles>;
  /** The size of all images. Layers that they share count once. */
  imageBytes: number;
  /** When each image was pulled, and when its last container was removed. After a restart the runtime knows neither. */
  imageTimes: Map<string, { pulledMs: number; usedMs?: number }>;
  /** The last report to the kubelet, and the full places that each container knows of. */
  reported: string;
  fullPlaces: Map<string, string>;
}

/** The defaults of the kubelet. */
const defaultLog: LogRotation = { maxBytes: 10 * 1024 * 1024, maxFiles: 5 };

/** Returns the storage of a node whose kubelet has not said yet how large its disk is. */
export function makeStorage(): NodeStorage {
  return {
    capacityBytes: 0,
    available: { nodefs: [], imagefs: [] },
    log: defaultLog,
    files: new Map(),
    imageBytes: 0,
    imageTimes: new Map(),
    reported: '',
    fullPlaces: new Map(),
  };
}

/** What a node has, what its containers use, and the next moment at which that matters. */
export interface NodeMemory {
  /** 0 while it is not known. */
  capacityBytes: number;
  /** What all pods together may use. */
  podsBytes: number;
  /** Less than this is short. */
  thresholdBytes: number;
  /** The memory of running containers as a function of time, by container id. */
  readonly growths: Map<string, MemoryGrowth>;
  isShort: boolean;
  isFull: boolean;
  /** When memory gets short or full if nothing changes, in ms on the monotonic clock. Infinity is never. */
  crossesMs: number;
}

/** The kubelet's default: `--eviction-hard=memory.available<100Mi`. */
const defaultThresholdBytes = 100 * 1024 * 1024;

/** Returns the memory of a node without containers. */
function makeNodeMemory(capacityBytes: number): NodeMemory {
  return {
    capacityBytes,
    podsBytes: capacityBytes,
    thresholdBytes: defaultThresholdBytes,
    growths: new Map(),
    isShort: false,
    isFull: false,
    crossesMs: Number.POSITIVE_INFINITY,
  };
}

/** What limits the processes of a node, and the containers that have an unusual number of them. */
export interface NodeProcesses {
  limits: ProcessLimits;
  readonly growths: Map<string, ProcessGrowth>;
  isShort: boolean;
  /** When process IDs get short if nothing changes, in ms on the monotonic clock. Infinity is never. */
  shortMs: number;
}

/** How many processes a program has, and how many more it starts each second, as a fork bomb does. */
interface ProcessGrowth {
  readonly count: number;
  readonly perSecond: number;
  readonly sinceMs: number;
}

/** Returns the processes of a node without containers. */
function makeNodeProcesses(): NodeProcesses {
  return { limits: {}, growths: new Map(), isShort: false, shortMs: Number.POSITIVE_INFINITY };
}
