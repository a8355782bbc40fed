/**
 * Troupe's own programs: the interface of `program.ts` with more system calls and handlers. They need these for what
 * is not HTTP (DNS, the streams of `kubectl exec`, watches), and to share one process.
 */

import type { FileSystem } from '../../kernel/files/file-system.ts';
import type { DnsQuery } from '../../kernel/sockets/dns.ts';
import type { RequestOptions, Self, StreamKey } from '../../protocol/actor.ts';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import type { FileChange } from '../../protocol/files/changes.ts';
import type {
  ObjectChanged,
  ObjectConnected,
  ObjectList,
  RequestRouted,
  WatchOpened,
  WriteOptions,
} from '../../protocol/messages/api.ts';
import type { CommandAnswer, ContainerInput } from '../../protocol/messages/container.ts';
import type { ContainerExec } from '../../protocol/messages/cri.ts';
import type { DnsQuestion } from '../../protocol/messages/dns-records.ts';
import type { TlsExpectation } from '../../protocol/messages/egress.ts';
import type { InformerChanged, InformerInput } from '../../protocol/messages/informer.ts';
import type { Lookup, Packet, Payload } from '../../protocol/messages/network.ts';
import type {
  AttachRun,
  CommandEnded,
  ContainerFound,
  ContainerUnfound,
  LogWritten,
  OutputWritten,
} from '../../protocol/messages/streaming.ts';
import type { HttpClient } from '../network/http/http-client.ts';
import type { Invocation, ProgramStart, RunningExecutable } from './executable.ts';
import type { ProcessPlan } from './process-plan.ts';
import type {
  ApiRequest,
  CallResult,
  Handlers,
  HttpRequest,
  PortProtocol,
  Process,
  Socket,
  SocketCall,
  Timer,
} from './program.ts';

/** With `both`, simulated clients send whole requests to the port, and sockets send bytes. */
export type ListenProtocol = PortProtocol | 'both';

export type RequestPayload = Extract<Payload, { kind: 'request' }>;

/** What a simulated client speaks below HTTP/1 or in its place. Its fields are plain data, and all bytes are text. */
export interface ClientLayer {
  /** Returns the bytes that carry those of the client. */
  wrap(text: string): string;
  /** Takes the bytes of the server. */
  unwrap(written: string): LayerInput;
  /** Returns the last bytes before the client closes. */
  close(): string;
}

/** What the bytes of a server have brought. */
export interface LayerInput {
  /** The bytes for the client, and those that go back to the server. */
  readonly text: string;
  readonly reply?: string;
  /** Set if that ends the request. */
  readonly answer?: Payload;
  /** What is not simulated, if that may be why it has failed. */
  readonly omission?: string | undefined;
}

/** A request in progress, with its start in ms on the monotonic clock. */
export interface ServedRequest extends HttpRequest {
  readonly packet: Packet;
  /** That of the packet. A search of a long queue is much faster if it need not look into each packet. */
  readonly exchange: number | undefined;
  readonly since: number;
}

/**
 * The target of a call. `CONNECT` only opens a connection, and `HOST` only resolves the name. So does `NAME`, which asks
 * the DNS server even if the hosts file has the name, as `nslookup` does.
 */
export interface CallAddress {
  host: string;
  port: number;
  method: 'GET' | 'CONNECT' | 'HOST' | 'NAME';
  path: string;
  timeoutMs: number;
  /** The timeout for a new connection. If it is finite, `timeoutMs` begins when the connection is open. */
  connectTimeoutMs?: number;
  /** The time on the monotonic clock at which the call times out at the latest. */
  deadlineMs?: number;
  /** The pause before it begins. */
  delayMs?: number;
  /** Whether the timeout begins only when the name is resolved, as that of `wget` and `nc` does. */
  waitsForResolver?: boolean;
  /** The DNS server that is asked, in place of those in `resolv.conf`. */
  dnsServer?: string;
  question?: DnsQuestion;
  /** The Host header, if it is not `host`. */
  hostHeader?: string;
  /** The whole request, if it is more than a GET of the path. */
  request?: RequestPayload;
  tls?: TlsExpectation | undefined;
}

/** The result of a call with all that the kernel knows of it. */
export interface WholeCallResult extends CallResult {
  readonly answer: CommandAnswer;
  readonly response: Payload | undefined;
  /** Whether a call with a connect timeout has ended before it had a connection. */
  readonly isUnsent: boolean;
  /** If the response `continues`: the packet with which its connection was accepted. */
  readonly accepted: Packet | undefined;
}

/** A request to the API with the options that only Troupe's programs set. By default `user` is the pod's. */
export type WholeApiRequest = ApiRequest & Partial<ObjectList['body']> & WriteOptions & { readonly force?: boolean };

/** The notes of the streams and requests that programs open through `actor`. */
export type MessageNote =
  | { readonly live: number }
  | { readonly session: number; readonly pid: number }
  | { readonly reader: StreamKey }
  | { readonly lookup: Lookup }
  | { readonly forwarded: ServedRequest }
  | { readonly socket: string }
  | { readonly exchange: number }
  | { readonly locker: number }
  | { readonly ping: string }
  | { readonly watch: number }
  | { readonly dns: DnsQuery };

/** The replies and streams of a program that is a client of the API itself, besides those of `callApi`. */
export type ApiClientMessage =
  | RequestRouted
  | WatchOpened
  | ObjectChanged
  | ObjectConnected
  | ContainerFound
  | ContainerUnfound
  | LogWritten
  | OutputWritten
  | CommandEnded;

/** The calls for streams: TCP sockets with the buffers and timers of Linux. */
export interface StreamCalls {
  /** Makes the sockets of an open port streams. */
  serve(port: number): void;
  /** Gives an open port of the program another address. */
  move(port: number, protocol: ListenProtocol, ip: string): void;
  /** Takes room in the send buffer for a `write`, and returns how much. After 0, `onWritable` says when there is some. */
  reserve(socket: Socket, bytes: number): number;
  write(socket: Socket, text: string, bytes: number): void;
  /** Says that the program has accepted a socket, and has read so many more bytes from it. */
  consume(socket: Socket, bytes: number): void;
  setOption(socket: Socket, name: string, value: number): void;
}

/** A call for a socket, which may be for a stream. */
export type WholeSocketCall = SocketCall & { readonly isStream?: boolean };

/** The process as a built-in program sees it. */
export interface BuiltInProcess<State = unknown, Note = unknown> extends Omit<Process<State, Note>, 'useCertificate'> {
  /** It is made by `initialState` when it is first read. Without a state the program gets no more events. */
  get state(): State;
  set state(state: State | undefined);
  /** The container's actor, for streams and messages that the kernel does not know. */
  readonly actor: Self<unknown, MessageNote>;
  readonly input: ContainerInput;
  readonly plan: ProcessPlan;
  /** What the image and the pod say about the process. */
  readonly workload: ContainerProgram;
  /** When it started, in ms since the epoch. */
  readonly startedAt: number;
  readonly isDiskFull: boolean;
  /** During the fault `interleave`: for how long a goroutine can be held. */
  readonly interleaveMs: number | undefined;

  readonly streams: StreamCalls;
  connect(call: WholeSocketCall, note: Note): Socket;
  /** The sockets of the port get the note. */
  listen(port: number, protocol?: ListenProtocol, ip?: string, note?: Note): void;
  /** With `isMinor`, it is no reason to doubt a run that passes. */
  notSimulated(what: string, isMinor?: boolean): void;
  /** Returns whether the other end of a socket is simulated, and speaks only HTTP without TLS. */
  carriesHttp(socket: Socket): boolean;
  /** Notes that the runtime ends the program's TLS on such a socket. A mesh proxy passes its requests on with TLS. */
  noteEndedTls(socket: Socket): void;
  /** Closes a socket with a reset. */
  reset(socket: Socket): void;
  /** Returns the address of the actor that has accepted a socket. */
  serverOf(socket: Socket): string | undefined;
  /** From now on the log has only what the program prints, and no lines about its requests or its end. */
  takeOverLog(): void;
  /** Closes ports and sockets of the program. */
  closeSockets(isMeant: (note: Note | undefined) => boolean): void;
  /** Hands a request to the other programs of the process. Returns false if none of them serves requests. */
  passOn(request: ServedRequest): boolean;
  /** Answers a request with any payload, such as a reset or the response of another server. */
  sendResponse(request: ServedRequest, status: number, payload: Payload): void;
  /** Writes a request to the program's own socket of its connection, and answers it with what the program writes there. */
  relay(request: ServedRequest, makeLayer?: () => ClientLayer): void;
  /** Makes sockets of the connections of a request and of a call for it, whose response `continues`. */
  takeOverConnections(request: ServedRequest, accepted: Packet, note: Note): [client: Socket, server: Socket];
  /** Returns whether the kubelet has opened a connection, for a probe or a hook. */
  isFromKubelet(socket: Socket): boolean;
  /** Keeps a request open when the process hangs. Others start again from the beginning when it resumes. */
  hold(request: ServedRequest): void;
  /** Returns the request with this number, if it is held and not answered yet. */
  heldRequest(id: number): ServedRequest | undefined;
  /** Returns whether a probe with this path or command fails now, by plan or by a fault. */
  failsProbe(subject: string): boolean;

  /** Starts a call, for a request if one is given. Returns the result if it is known at once: `onResponse` then gets none. */
  startCall(target: CallAddress, note: Note, client?: HttpClient, asked?: ServedRequest): WholeCallResult | undefined;
  cancelCalls(isMeant: (note: Note) => boolean): void;
  callApi(call: WholeApiRequest, note: Note | undefined, options?: RequestOptions): void;
  /** Starts an informer, unless it runs. `onObjects` and `onListed` get what it reports. */
  watch(selection: Omit<InformerInput, 'apiserver'>): void;
  stopWatching(resources: readonly string[]): void;

  setTimerAt(at: number, note: Note): Timer;
  /** Returns the program's timers, the earliest first. */
  timers(): readonly (Timer & { readonly note: Note })[];
  /** `thenMs` is a wait between the end of the work and `onComputed`. */
  compute(cpuMs: number, note: Note, thenMs?: number): void;
  /** Cancels work. Returns whether there was any. */
  cancelWork(isMeant: (note: Note) => boolean): boolean;
  /** Tell the kernel that the result of `busyCores`, of `memoryBytes` or of `isBusy` has changed. */
  updateLoad(): void;
  updateMemory(): void;
  updateEnd(): void;
  /** Returns the memory of the whole process. */
  usedMemoryBytes(): number;
  /** Ends the process if it is over its memory limit. Returns whether it is. */
  enforceMemoryLimit(): boolean;

  /** Returns the container's files with all system calls, for this step. A write may throw a LimitError. */
  fileSystem(isBatched?: boolean): FileSystem;
  /** Sends what was changed with `isBatched`. If that syncs a volume, `onSynced` gets one of the notes afterwards. */
  sendChanges(changes: readonly FileChange[], notes?: readonly [synced: Note, failed: Note]): void;
  /** Counts a call that has changed a file. If it returns true, a fault has killed the container: do nothing more. */
  countFileCall(call: string, path: string): boolean;
  /** Returns whether a file is a token that is still on its way. The first call requests it. */
  awaitsFile(path: string): boolean;
  /** Sends written files to their volumes. A large one that was just sent waits, unless `isFinal`. */
  saveFiles(isFinal?: boolean): void;
  /** Fetches the contents of the volumes. `onSynced` gets the note, also after the deadline. */
  fetchVolumes(note: Note, deadlineMs?: number): void;
  /** Fetches the counters of `/proc` and `/sys`, unless they are new. If it returns true, `onSynced` gets the note. */
  fetchCounters(note: Note): boolean;
  /** Returns whether a program that polls a volume may fetch its contents again. */
  mayFetchVolumes(): boolean;

  /** Returns whether a program of this name can run. */
  isLoaded(program: string): boolean;
  /** Starts an executable beside this program. `onTimer` gets the note when it has printed or ended. */
  spawn(invocation: Invocation, note: Note): RunningExecutable;
  kill(running: RunningExecutable): void;
  /** Sends it SIGTERM. Returns false if it has no handler for that. */
  terminate(running: RunningExecutable): boolean;
  /** Ends the container's command: the process becomes an executable or the image's program, as with `exec`. */
  becomeProgram(invocation?: Invocation, start?: ProgramStart): void;
  /** Ends the container's command, and with it the process. */
  endCommand(exitCode: number): void;
  exit(code: number, reason?: 'OOMKilled' | 'StartError', message?: string): void;
}

/**
 * A program of Troupe. A process can have several, such as a proxy and a shell. `onLaunch`, `onExec` and `on` are called
 * in every process, `onStart` in those that the program runs in, and the other handlers while it has a state.
 */
export interface BuiltInProgram<State = unknown, Note = unknown, View = BuiltInProcess<State, Note>>
  extends Handlers<View, Note, ServedRequest, WholeCallResult> {
  /** Saved states have this name. */
  readonly name: string;
  /** Whether it comes from a user's module, which `workload.program` names. */
  readonly isLoaded?: boolean;
  runsIn?(process: View): boolean;
  initialState?(process: View): State;

  /** The process is created with a command. */
  onLaunch?(process: View, argv: readonly string[]): void;
  /** The kubelet runs a command in the container. */
  onExec?(process: View, question: ContainerExec, isHung: boolean): void;
  /** Somebody attaches to the container. Returns false if the program has no terminal for that. */
  onAttach?(process: View, event: AttachRun): boolean;
  /** The port of a `listen` is in use. */
  onPortRefused?(process: View, note: Note | undefined): void;
  /** The send buffer of a stream has room again. */
  onWritable?(process: View, socket: Socket, note: Note | undefined): void;
  /** A client has closed its connection. Only in a cluster with users' programs do clients say so. */
  onClientGone?(process: View, flow: string): void;
  onLookup?(process: View, lookup: Lookup): void;
  onObjects?(process: View, changed: InformerChanged['body']): void;
  /** An informer knows all objects of its resource. */
  onListed?(process: View, resource: string): void;
  /** The kubelet has changed a mounted file. */
  onFileChanged?(process: View, path: string): void;
  onHang?(process: View): void;
  onResume?(process: View): void;
  /** The process ends: before the kernel closes its connections, and after. */
  onExit?(process: View): void;
  afterExit?(process: View, exitCode: number): void;
  /** The handlers of the messages that answer what the program has sent through `actor`, or that ask for it. */
  readonly on?: Readonly<Record<string, (process: View, event: never) => void>>;

  /** Returns the cores that each of its endless loops keeps busy. */
  busyCores?(process: View): readonly number[];
  /** Returns whether the process must not end by its plan yet. */
  isBusy?(process: View): boolean;
  /** Returns how long it goes on to accept requests after SIGTERM. */
  lameDuckMs?(process: View): number | undefined;
}

/** Defines a built-in program. */
export function defineBuiltIn<State = undefined, Note = undefined>(
  program: BuiltInProgram<State, Note>,
): BuiltInProgram {
  return program as unknown as BuiltInProgram;
}
