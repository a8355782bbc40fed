/** A program: what runs in a container. The container plays the kernel, and calls the program's handlers. */

import type { FileError, FileStatus } from '../../kernel/files/inodes.ts';
import type { MountStatus } from '../../kernel/files/mounts.ts';
import type { ProcessUser } from '../../kernel/files/users.ts';
import type { CommandAnswer } from '../../protocol/messages/container.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';

/** A request to one of the program's ports. It is plain data: keep it in the state or in a note to answer it later. */
export interface HttpRequest {
  /** Counts the requests of this process. */
  readonly id: number;
  readonly method: string;
  /** With its query. */
  readonly path: string;
  readonly host: string;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly port: number;
  readonly clientIp: string;
  readonly clientPort: number;
  /** Whether the kubelet sends it, as a probe or a lifecycle hook. */
  readonly isProbe: boolean;
}

/** The answer to a request. By default it is 200 with an empty body. */
export interface HttpResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** A request to another server. By default it is a GET that times out after 1,000 ms. */
export interface HttpCall {
  /** `http://HOST[:PORT][/PATH]`. The host is an IP address or a name, which the pod's DNS resolves. */
  readonly url: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs?: number;
}

/** The response to a call. Without a response the status is 0, and `error` says why. */
export interface CallResult extends Required<HttpResponse> {
  readonly error: CommandAnswer['failure'] | undefined;
}

/** What a port is opened for: whole HTTP requests, or bytes. */
export type PortProtocol = 'http' | 'tcp' | 'udp';

/** A TCP connection, or the datagrams between two UDP ports. It is plain data. */
export interface Socket {
  /** Unique in the process. */
  readonly id: string;
  readonly protocol: 'tcp' | 'udp';
  /** The local port. */
  readonly port: number;
  /** Empty until the name is resolved. */
  readonly peerIp: string;
  readonly peerPort: number;
}

/** The server to which a socket connects. By default it uses TCP and any local port, and waits 131 s as Linux does. */
export interface SocketCall {
  readonly host: string;
  readonly port: number;
  readonly protocol?: 'tcp' | 'udp';
  readonly localPort?: number;
  readonly timeoutMs?: number;
}

/** Why a socket could not connect, or has broken. */
export type SocketError = 'unknown-name' | 'refused' | 'unreachable' | 'timeout' | 'reset';

/** A request to the Kubernetes API. */
export interface ApiRequest {
  readonly verb: 'get' | 'list' | 'create' | 'replace' | 'patch' | 'delete';
  /** With its group: `configmaps`, `leases.coordination.k8s.io`. */
  readonly resource: string;
  /** Omit it for a cluster-scoped resource, or to list all namespaces. */
  readonly namespace?: string;
  readonly name?: string;
  readonly subresource?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** The object to create or replace, or the patch. */
  readonly object?: object;
  /** The default is `strategic`. */
  readonly patchType?: 'strategic' | 'merge' | 'json' | 'apply';
}

/** The reply of the API server: an object, which for a list has `items`, or an error. A timeout is an error too. */
export type ApiReply =
  | { readonly object: KubernetesObject & { readonly items?: readonly KubernetesObject[] }; readonly error?: undefined }
  | { readonly object?: undefined; readonly error: Status };

/** A timer that is set. It is plain data. */
export interface Timer {
  /** When it fires, on the monotonic clock. */
  readonly at: number;
}

/**
 * What a program can see and do. No method waits: one that starts something takes a `note`, which is plain data, and
 * the note comes back to a handler with the result.
 */
export interface Process<State = unknown, Note = unknown> {
  /** The program's memory: plain data, also Maps and Sets. Change it in place. It is lost when the container ends. */
  readonly state: State;
  readonly env: Readonly<Record<string, string>>;
  /** The container's `command` without its first word, and its `args`. */
  readonly args: readonly string[];
  /** That first word. An executable has the words of the command that has run it. */
  readonly argv0: string;
  /** False for an executable that runs beside the container's own command or program. */
  readonly isFirstProcess: boolean;
  readonly hostname: string;
  readonly namespace: string;
  readonly ip: string;
  readonly user: ProcessUser;

  /** Returns ms since the Unix epoch on the node's clock, which a fault can set. */
  now(): number;
  /** Returns ms on a clock that never jumps. Use it for durations. */
  monotonic(): number;
  /** Returns a number in [0, 1) that depends only on the seed of the run. */
  random(): number;
  /** Writes a line to the container's log. */
  log(line: string, stream?: 'stdout' | 'stderr'): void;
  /** Writes text as it is, without ending the line. */
  print(text: string, stream?: 'stdout' | 'stderr'): void;
  /** Names something that the real program does and this one does not, among the assumptions of the run. */
  notSimulated(what: string): void;

  /** Opens a port, by default for HTTP and at all addresses. If it is in use, the process exits with 1. */
  listen(port: number, protocol?: PortProtocol, ip?: string): void;
  /** Closes a port that `listen` has opened. Its TCP connections stay open. */
  stopListening(port: number, protocol?: PortProtocol): void;
  /** Opens a socket. `onConnection`, `onData` and `onClose` get the note. */
  connect(call: SocketCall, note: Note): Socket;
  /** Sends bytes, or one datagram. Before the socket is connected they wait, and after it is closed they are dropped. */
  send(socket: Socket, text: string): void;
  /** Tells the peer that nothing more is sent. Its data still arrives. */
  end(socket: Socket): void;
  /** Closes a socket. What was sent still arrives, and no handler hears of the socket again. */
  close(socket: Socket): void;

  /** Answers a request, in `onRequest` or in any later handler. */
  respond(request: HttpRequest, response?: HttpResponse): void;
  /** Gives a port a certificate in PEM, which the API server verifies when it calls a webhook or an aggregated API. */
  useCertificate(port: number, pem: string): void;
  /** Calls another server through the pod's network. `onResponse` gets the result. */
  call(call: HttpCall, note: Note): void;
  /** Calls the Kubernetes API as the pod's service account. `onApiReply` gets the result. */
  callApi(call: ApiRequest, note: Note): void;

  /** Sets a timer. `onTimer` gets the note. */
  setTimer(ms: number, note: Note): Timer;
  clearTimer(timer: Timer): void;
  /** Uses CPU time on one thread, which takes longer under a CPU limit or on a busy node. `onComputed` gets the note. */
  compute(cpuMs: number, note: Note): void;

  /** Returns the text of a file, or undefined if there is none that the user may read. */
  readFile(path: string): string | undefined;
  /** Writes a file with its directories, or removes it if the text is undefined. Returns why that is refused, if it is. */
  writeFile(path: string, text: string | undefined): FileError | undefined;
  /** Returns what is at a path, after following links, or undefined if there is nothing. */
  stat(path: string): FileStatus | undefined;
  /** Changes the mode of a file. Returns why that is refused, if it is. */
  chmod(path: string, mode: number): FileError | undefined;
  /** Returns the mount that has a path. */
  mountOf(path: string): MountStatus;
  /** Returns the paths of all files. */
  listFiles(): readonly string[];
  /** Waits until the volumes have all earlier writes, and fetches what others wrote to them. `onSynced` gets the note. */
  syncFiles(note: Note): void;

  /** Closes the ports, and exits when all open requests are answered. */
  shutDown(): void;
  /** Exits at once. Open connections are reset. */
  exit(code: number): void;
}

/** The handlers of a program. Each returns without waiting, and takes no simulated time. */
export interface Handlers<View, Note, Request = HttpRequest, Result = CallResult> {
  /** The program has started up, and listens on its ports. */
  onStart?(process: View): void;
  /** A request or an HTTP probe has arrived. Without this handler the image's `workload` answers. */
  onRequest?(process: View, request: Request): void;
  onResponse?(process: View, result: Result, note: Note): void;
  /** A socket is connected, or a TCP port has accepted a client. The sockets of a port have no note. */
  onConnection?(process: View, socket: Socket, note: Note | undefined): void;
  /** Bytes or a datagram have arrived. */
  onData?(process: View, socket: Socket, text: string, note: Note | undefined): void;
  /** No more data will come. Without an error the program can still send, and must `close` the socket. */
  onClose?(process: View, socket: Socket, error: SocketError | undefined, note: Note | undefined): void;
  onApiReply?(process: View, reply: ApiReply, note: Note): void;
  onTimer?(process: View, note: Note): void;
  onComputed?(process: View, note: Note): void;
  onSynced?(process: View, note: Note): void;
  /** The container is asked to stop. Without this handler the program calls `shutDown`. SIGKILL cannot be handled. */
  onSignal?(process: View, signal: 'SIGTERM'): void;
  /** Returns the memory that the program uses now, in addition to the `memoryBytes` of the image's `workload`. */
  memoryBytes?(process: View): number;
}

/** A program that an image can name. */
export interface Program<State = unknown, Note = unknown> extends Handlers<Process<State, Note>, Note> {
  /** Returns the state of a new process. */
  initialState(): State;
}

/** The mark by which the loader finds the programs among the exports of a module. */
export const programMark = Symbol.for('troupe.program');

/** Defines a program. An image names the module that exports it: `workload: { program: counter.ts }`. */
export function defineProgram<State, Note = unknown>(program: Program<State, Note>): Program<State, Note> {
  return Object.defineProperty({ ...program }, programMark, { value: true });
}
