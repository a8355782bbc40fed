/** The state of an app container. */

import type { WriteAccounts } from '../../../../kernel/files/volume-host.ts';
import type { Self, StreamKey } from '../../../../protocol/actor.ts';
import type { ProgramWrite } from '../../../../protocol/container-program.ts';
import type { FileContent } from '../../../../protocol/files/file-content.ts';
import type {
  CommandAnswer,
  ContainerInput,
  FileGrowth,
  MemoryGrowth,
  NodeMeasured,
  ProcessStart,
  ProcessStatus,
  StoredVolumes,
  UsageDescribe,
  WrittenFiles,
} from '../../../../protocol/messages/container.ts';
import type { NameResolve, Packet, Payload } from '../../../../protocol/messages/network.ts';
import type { LogLine } from '../../../../protocol/messages/streaming.ts';
import type { TokenProjected } from '../../../../protocol/messages/tokens.ts';
import type { RequestAbandon } from '../../../../protocol/messages/traffic.ts';
import type { Bottleneck } from '../../../../protocol/reasons/cause.ts';
import type { HttpClient } from '../../../network/http/http-client.ts';
import type { ConnectionPool, PooledRequest } from '../../../network/http/pool-state.ts';
import type { Resolver } from '../../../network/resolver/resolv-conf.ts';
import type { CallAddress, MessageNote, ServedRequest } from '../../../programs/built-in-program.ts';
import type { RunningExecutable } from '../../../programs/executable.ts';
import type { ProcessPlan } from '../../../programs/process-plan.ts';
import type { Purpose } from './purpose.ts';
import type { RequestLine } from './request-line.ts';
import type { Listener, OpenSocket, SocketTask } from './sockets/socket-state.ts';

/** The purpose of a call. One that is made for a request is cancelled with that request. */
export interface CallPurpose extends Purpose {
  readonly asked: ServedRequest | undefined;
}

/** The end of a call, with its result. */
export interface CallEnd {
  purpose: CallPurpose;
  answer: CommandAnswer;
  /** The whole response, if there is one. */
  response?: Payload;
  isUnsent?: boolean;
  /** The packet that has accepted its connection, if the response `continues`. */
  accepted?: Packet | undefined;
}

/** A call in progress. */
export interface OutgoingCall extends PooledRequest {
  readonly target: CallAddress;
  readonly client: HttpClient;
  readonly purpose: CallPurpose;
  readonly startedAt: number;
  /** The host whose addresses it looks up for `round_robin`. No program waits for such a call. */
  readonly channel?: string | undefined;
  /** How often it was tried. */
  tries: number;
  /** The timeout of this try, or the time of the next one. */
  timer: ScheduledWork;
  /** Whether its connect timeout runs. */
  isConnecting?: boolean;
  /** The number of the current DNS request, 0 if there is none. */
  lookup: number;
}

/** A connection of a client to a server with limits. Times are on the monotonic clock. */
export interface AcceptedConnection {
  /** Its first packet. */
  readonly packet: Packet;
  /** The numbers of its requests without a response. */
  readonly requests: Set<number>;
  idleSinceMs: number;
  /** When it becomes too old; Infinity once its client was told. */
  oldAtMs: number;
  timer: ScheduledWork | undefined;
}

/** The connections of a server with limits, by flow. */
export interface AcceptedConnections {
  readonly open: Map<string, AcceptedConnection>;
  /** Those beyond the limit, with their requests, the oldest first. */
  readonly waiting: Map<string, ServedRequest[]>;
  /** Those that the server has closed and their clients have not. */
  readonly closed: Set<string>;
  isHung: boolean;
}

/** A client that gets new lines of the log. */
export interface LogFollower {
  readonly key: StreamKey;
  /** Whether the client gets text, as with `kubectl attach`, or lines. */
  readonly isAttached: boolean;
}

/** A scheduled task, with its time in ms on the monotonic clock. */
export type ScheduledWork = { at: number } & (
  | { kind: 'timeout'; call: number }
  | { kind: 'volume-full'; volume: FillingVolume }
  | { kind: 'retry'; call: number }
  | { kind: 'call-ended'; end: CallEnd }
  | ({ kind: 'timer' } & Purpose)
  | SocketTask
  | { kind: 'port-refused'; owner: Purpose; message: string }
  | { kind: 'served'; request: ServedRequest }
  | { kind: 'pool' }
  | { kind: 'accepted'; flow: string }
  | { kind: 'save-files' }
  | { kind: 'save-data' }
  | { kind: 'disk-full'; volume: string }
  | { kind: 'tell' }
  | { kind: 'token'; path: string }
);

/** The note of the processor's work: the start of the process, its planned task, or the work of a program. */
export type WorkPurpose = 'startup' | 'task' | Purpose;

/** What comes back with the answer to a look-up. */
export interface LookupNote {
  readonly call: number;
  readonly query: NameResolve['body'];
  /** The only server that is asked, in place of those in `resolv.conf`. */
  readonly server?: string | undefined;
}

/** The note of a request for the contents of the volumes. */
export interface VolumesNote {
  readonly volumes: Purpose;
  readonly sendCount: number | undefined;
}

/** The note of a request for the kernel's counters. */
export interface CountersNote {
  readonly counters: Purpose | undefined;
}

/** The kernel's counters, when they came, and the node's load averages. */
export type KernelCounters = NodeMeasured['body'] & { readonly atMs: number; readonly loads: readonly number[] };

/** The note of a request to the API. */
export interface ApiNote {
  readonly api: Purpose;
}

/** The notes of the container: of work, of its requests, of a write by its number, and of a measurement by its question. */
export type ContainerNote =
  | WorkPurpose
  | LookupNote
  | VolumesNote
  | CountersNote
  | ApiNote
  | TokenNote
  | MessageNote
  | number
  | UsageDescribe
  | RequestAbandon
  | undefined;

/** The note of the request for a token: its path. */
export interface TokenNote {
  readonly token: string;
}

/** A fault: matching probes fail until a time. */
export interface FailingProbe {
  match: string;
  untilMs: number;
}

/** Everything that an app container knows. Tables that few containers need are created only when needed. */
export interface AppContainerState {
  /** The tokens that were needed, by path; undefined for one that has not arrived. */
  tokens?: Map<string, TokenProjected['body'] | undefined>;
  input: ContainerInput;
  /** Undefined until the process starts. */
  plan: ProcessPlan | undefined;
  question: ProcessStart | undefined;
  volumes: StoredVolumes;
  /** The start of the process, in ms since the epoch and on the monotonic clock. */
  startedAt: number;
  startedMs: number;
  ended: Pick<ProcessStatus, 'finishedAt' | 'exitCode' | 'reason' | 'message'> | undefined;

  /** Scheduled tasks, earliest first. */
  due: ScheduledWork[];
  /** Whether it has had SIGTERM, and exits when it has finished its requests. */
  isStopping: boolean;
  /** The number of requests in progress, and the requests that wait for one of them to end (`concurrency`). */
  active: number;
  /** The memory of its work when the runtime last heard of it. */
  reportedWorkBytes: number;
  queue: ServedRequest[];
  requestCount: number;
  /** The ports that programs have opened by themselves, by their keys. */
  listeners?: Map<number, Listener>;
  /** The sockets of its programs, by ID. */
  sockets?: Map<string, OpenSocket>;
  /** By address: up to which time a host has used its allowance of ICMP errors for them. */
  icmpUsedMs?: Map<string, number>;
  /** The executables of the image that run, by name, and how many have been started. */
  executables?: Map<string, RunningExecutable>;
  executableCount?: number;
  /** The requests that a program holds, by their numbers. */
  held?: Map<number, ServedRequest>;
  /** Its calls to others, by the number of their present try. */
  outgoing: Map<number, OutgoingCall> | undefined;
  callCount: number;
  connections: ConnectionPool | undefined;
  /** The connections of its clients, if it has limits for them. */
  accepted?: AcceptedConnections | undefined;
  /** Whether its calls say which calls have led to them, and the host of one that has closed a ring. */
  marksCalls?: boolean;
  ringHost?: string;
  /** What its hosts file and its resolv.conf say, from its first look-up on. */
  known: KnownNames | undefined;

  /** The last measurement of the CPU usage: `usedMs` at `atMs`. */
  usage: { atMs: number; usedMs: number } | undefined;
  /** What its requests have waited for when it was last asked, with the measured pressure; see `explain-wait.ts`. */
  delay: { atMs: number; waitedMs: number; throttledMs: number; waitsFor: string; code?: Bottleneck } | undefined;
  counters?: KernelCounters;
  /** The part of the growth of its memory that faults add, in bytes. */
  leakedPerSecond?: number;
  countersAskedMs?: number;
  /** The files of the node's cgroups, if it mounts them, by their paths in the container. */
  nodeCgroups?: Readonly<Record<string, string>>;
  growth: MemoryGrowth;
  /** The files that the program writes, and whether the disk is too full for them. */
  files: WrittenFiles[] | undefined;
  isDiskFull: boolean;
  /** The sizes of large files that commands have made, by path. */
  largeFiles: Map<string, number> | undefined;
  /** What the described program writes to volumes with a size, by path. */
  dataFiles?: Map<string, FileGrowth>;
  /** The claimed disks among these volumes. */
  disks?: Map<string, ClaimedDisk>;
  failing: FailingProbe[] | undefined;
  /** How far a fault has set the programs' wall clock ahead of the node's. */
  clockOffsetMs?: number;
  /** After how many more file calls a fault kills it. */
  fileCallsLeft?: number;
  /** For how long a fault lets goroutines be held. */
  interleaveMs?: number | undefined;
  /** The faults of its streams. */
  splitsReads?: boolean;
  bufferBytesMax?: number | undefined;
  /** The IDs of the containers that its pause container tells if it is killed. */
  trackedServers?: Set<string>;
  /** The hosts and ports to which an unchanged program has sent HTTP. */
  httpServers?: Set<string>;
  /** The volumes that faults have filled. */
  fullVolumes?: readonly string[] | undefined;
  /** The files that programs have written or removed. Those in volumes stay until `volumes` shows them. */
  written: Map<string, FileContent | undefined> | undefined;
  scriptFiles?: WriteAccounts<Purpose>;
  /** Mounted files that have changed since the start. One without content is gone. */
  fileChanges: { path: string; content?: string }[] | undefined;

  /** Whether the log has only what its program prints. */
  hasOwnLog?: true;
  /** What its own command has printed since the last line end. */
  openLines?: Record<LogLine['stream'], string>;
  /** The latest lines of the log, and their size in bytes. */
  log: (LogLine | RequestLine)[] | undefined;
  logBytes: number;
  /** How many lines the rotation of its log has dropped. */
  droppedLineCount?: number;
  followers: LogFollower[] | undefined;
  /** The program's periodic lines for the followers, and until when they reach, in ms since the start of the process. */
  ahead: { lines: LogLine[]; untilMs: number } | undefined;
  /** The states of the programs that have one, by their names. */
  programs: Record<string, unknown> | undefined;
}

/** The ms by which a timer may come early because of rounding. */
export const timerToleranceMs = 0.001;

/** The container's access to the engine. */
export type AppContainerSelf = Self<AppContainerState, ContainerNote>;

/** Returns the state of a container that has not started. */
export function initialState(input: ContainerInput): AppContainerState {
  return {
    input,
    plan: undefined,
    question: undefined,
    volumes: {},
    startedAt: 0,
    startedMs: 0,
    ended: undefined,
    due: [],
    isStopping: false,
    active: 0,
    reportedWorkBytes: 0,
    queue: [],
    requestCount: 0,
    outgoing: undefined,
    callCount: 0,
    connections: undefined,
    known: undefined,
    usage: undefined,
    delay: undefined,
    growth: { bytes: 0, bytesPerSecond: 0, sinceMs: 0 },
    files: undefined,
    isDiskFull: false,
    largeFiles: undefined,
    failing: undefined,
    written: undefined,
    fileChanges: undefined,
    log: undefined,
    logBytes: 0,
    followers: undefined,
    ahead: undefined,
    programs: undefined,
  };
}

/** Schedules a task. An event is raised if it is the next one. */
export function addTask(self: AppContainerSelf, task: ScheduledWork): void {
  const { due } = self.state;
  let at = due.length;
  while (at > 0 && (due[at - 1] as ScheduledWork).at > task.at) at--;
  due.splice(at, 0, task);
  if (at === 0) self.raise({ type: 'work.hastened' });
}

/** Cancels a task. */
export function dropTask({ state }: AppContainerSelf, task: ScheduledWork): void {
  const at = state.due.indexOf(task);
  if (at >= 0) state.due.splice(at, 1);
}

/** A disk of the cloud that the program writes to. */
export interface ClaimedDisk {
  /** The writes, by the path of their file. */
  readonly writes: Map<string, ProgramWrite>;
  /** Infinity until the kubelet has told it. */
  sizeBytes: number;
  /** From when on it is full, in ms on the monotonic clock, and whether the program has noticed. */
  fullAtMs: number;
  isFull: boolean;
}

/** A volume in memory that will be full, and how much memory the program adds to it until then. */
export interface FillingVolume {
  readonly to: string;
  readonly bytesPerSecond: number;
}

/** What the container's files say about names, and the texts that replaced the kubelet's files. */
export interface KnownNames {
  readonly resolvConf: string | undefined;
  readonly hostsFile: string | undefined;
  readonly resolver: Resolver;
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  /** The local port of all look-ups, if the program keeps one. */
  port?: number;
}
