/** The process that programs see: each of its methods is a system call of the container. */

import type { FileStatus } from '../../../../kernel/files/inodes.ts';
import { isKernelFile } from '../../../../kernel/files/mounts.ts';
import { containerUser } from '../../../../kernel/files/users.ts';
import type { RequestOptions } from '../../../../protocol/actor.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import type { ContainerProgram } from '../../../../protocol/container-program.ts';
import type { FileChange } from '../../../../protocol/files/changes.ts';
import type { InformerInput } from '../../../../protocol/messages/informer.ts';
import type { Packet, Payload } from '../../../../protocol/messages/network.ts';
import type { LogLine } from '../../../../protocol/messages/streaming.ts';
import { childAddress } from '../../../../protocol/subjects.ts';
import type { HttpClient } from '../../../network/http/http-client.ts';
import type {
  BuiltInProcess,
  BuiltInProgram,
  CallAddress,
  ClientLayer,
  ListenProtocol,
  ServedRequest,
  WholeApiRequest,
  WholeSocketCall,
} from '../../../programs/built-in-program.ts';
import type { Invocation, ProgramStart, RunningExecutable } from '../../../programs/executable.ts';
import { apiserverOf } from '../../../programs/pod-access.ts';
import { type ProcessPlan, scriptPlan } from '../../../programs/process-plan.ts';
import type { HttpCall, HttpRequest, HttpResponse, PortProtocol, Socket, Timer } from '../../../programs/program.ts';
import { portKey } from '../../network/host-ports.ts';
import { beginWork, setIdleLoad } from './cpu.ts';
import * as executables from './executables.ts';
import { countFileCall } from './faults.ts';
import { fileSystemOf, readText } from './file-store.ts';
import * as writes from './file-writes.ts';
import type { Kernel, ProgramTable } from './kernel.ts';
import { fetchCounters } from './kernel-counters.ts';
import { logOutput, writeLogLine } from './log.ts';
import { enforceMemoryLimit, memoryBytes, reportWorkMemory } from './memory.ts';
import { dropCall, startCall } from './outgoing-calls.ts';
import { failsProbe } from './probes.ts';
import { becomeProgram, endCommand } from './process.ts';
import { callApi, callUrl, resultOf } from './program-calls.ts';
import type { Purpose } from './purpose.ts';
import { isFromKubelet, passOn, sendResponse } from './serve-requests.ts';
import { writeToProgram } from './sockets/client-requests.ts';
import { listen, stopListening } from './sockets/listeners.ts';
import * as sockets from './sockets/socket-calls.ts';
import { ContainerStreams } from './sockets/stream-calls.ts';
import { takeOverConnections } from './sockets/tunnels.ts';
import { type AppContainerSelf, addTask, dropTask, type ScheduledWork } from './state.ts';
import { awaitsToken } from './tokens.ts';

/** One program's view of its container. It lasts for one step, and has no state of its own. */
export class ContainerProcess implements BuiltInProcess, Kernel {
  readonly self: AppContainerSelf;
  readonly programs: ProgramTable;
  readonly program: BuiltInProgram;

  constructor(self: AppContainerSelf, programs: ProgramTable, program = programs.front) {
    this.self = self;
    this.programs = programs;
    this.program = program;
  }

  processOf(program: BuiltInProgram): BuiltInProcess {
    return program === this.program ? this : new ContainerProcess(this.self, this.programs, program);
  }

  get state(): unknown {
    const known = this.self.state.programs?.[this.program.name];
    if (known !== undefined) return known;
    const first = this.program.initialState?.(this);
    if (first !== undefined) this.state = first;
    return first;
  }
  set state(state: unknown) {
    this.self.state.programs ??= {};
    this.self.state.programs[this.program.name] = state;
  }
  get actor() {
    return this.self;
  }
  get input() {
    return this.self.state.input;
  }
  get plan(): ProcessPlan {
    return this.self.state.plan ?? scriptPlan;
  }
  get workload(): ContainerProgram {
    return this.plan.workload;
  }
  /** The runtime sets `HOSTNAME`, unless the pod does. */
  get env() {
    return this.#invocation?.env ?? { HOSTNAME: this.hostname, ...this.input.config.env };
  }
  get args() {
    const { command = [], args = [] } = this.input.config;
    return this.#invocation?.argv.slice(1) ?? [...command.slice(1), ...args];
  }
  get argv0() {
    return (this.#invocation?.argv ?? this.input.config.command)?.[0] ?? this.program.name;
  }
  get isFirstProcess() {
    return this.#child === undefined;
  }
  get #invocation() {
    return this.#running ?? (this.program.isLoaded ? this.plan.invocation : undefined);
  }
  get #running() {
    return this.self.state.executables?.get(this.program.name);
  }
  /** The executable that this program is, if another has started it. */
  get #child() {
    return this.#running?.parent && this.#running;
  }
  get hostname() {
    return this.input.hostname;
  }
  get namespace() {
    return this.input.namespace;
  }
  get ip() {
    return this.input.ip;
  }
  get startedAt() {
    return this.self.state.startedAt;
  }
  get isDiskFull() {
    return this.self.state.isDiskFull;
  }
  get interleaveMs() {
    return this.self.state.interleaveMs;
  }

  now() {
    return this.self.now() + (this.self.state.clockOffsetMs ?? 0);
  }
  monotonic() {
    return this.self.monotonic();
  }
  random() {
    return this.self.random();
  }
  log(line: string, stream?: LogLine['stream']) {
    if (this.#running === undefined) writeLogLine(this.self, line, stream);
    else this.print(`${line}\n`, stream);
  }
  print(text: string, stream: LogLine['stream'] = 'stdout') {
    if (this.#child === undefined) logOutput(this.self, stream, text);
    else executables.printForParent(this.self, this.#child, stream, text);
  }
  takeOverLog() {
    if (this.#child === undefined) this.self.state.hasOwnLog = true;
  }
  notSimulated(what: string, isMinor = false) {
    const text = `${what} is not simulated in the container ${this.input.config.name}`;
    reportOmission(this.self, { name: 'commands', subject: what, text, ...(isMinor && { isMinor }) });
  }

  respond(request: HttpRequest, { status = 200, headers = {}, body = '' }: HttpResponse = {}) {
    const payload: Payload = {
      kind: 'response',
      status,
      bytes: body.length,
      body: this.input.pod,
      headers,
      content: body,
    };
    if (headers.connection === 'close') payload.closes = true;
    sendResponse(this, request as ServedRequest, status, payload);
    if (this.#child?.held?.delete(request.id) && this.#child.isClosing) this.shutDown();
  }
  sendResponse(request: ServedRequest, status: number, payload: Payload) {
    sendResponse(this, request, status, payload);
  }
  listen(port: number, protocol: ListenProtocol = 'http', ip = '0.0.0.0', note?: unknown) {
    listen(this.self, port, protocol, ip, this.purposeOf(note));
  }
  stopListening(port: number, protocol?: PortProtocol) {
    const key = portKey(port, protocol === 'udp');
    stopListening(this.self, ({ program }, one) => program === this.program.name && one === key);
  }
  get streams() {
    return new ContainerStreams(this.self);
  }
  connect(call: WholeSocketCall, note: unknown) {
    return sockets.connect(this.self, call, this.purposeOf(note));
  }
  send({ id }: Socket, text: string) {
    sockets.send(this.self, id, text);
  }
  end({ id }: Socket) {
    sockets.send(this.self, id, '', true);
  }
  close({ id }: Socket) {
    sockets.close(this.self, this.self.state.sockets?.get(id));
  }
  reset({ id }: Socket) {
    sockets.reset(this.self, this.self.state.sockets?.get(id));
  }
  serverOf({ id }: Socket) {
    return this.self.state.sockets?.get(id)?.packet?.connection?.server;
  }
  carriesHttp({ id }: Socket) {
    return this.self.state.sockets?.get(id)?.http !== undefined;
  }
  noteEndedTls({ id }: Socket) {
    const http = this.self.state.sockets?.get(id)?.http;
    if (http !== undefined) http.usesTls = true;
    this.notSimulated('the check of the certificate of a simulated server', true);
  }
  closeSockets(isMeant: (note: unknown) => boolean) {
    sockets.closeSockets(this.self, ({ program, note }) => program === this.program.name && isMeant(note));
  }
  passOn(request: ServedRequest) {
    return passOn(this, request);
  }
  hold(request: ServedRequest) {
    this.self.state.held ??= new Map();
    this.self.state.held.set(request.id, request);
    if (this.#child !== undefined) this.#child.held = (this.#child.held ?? new Set<number>()).add(request.id);
  }
  relay(request: ServedRequest, makeLayer?: () => ClientLayer) {
    this.hold(request);
    writeToProgram(this.self, request.packet, request, makeLayer);
  }
  takeOverConnections({ packet }: ServedRequest, accepted: Packet, note: unknown) {
    return takeOverConnections(this.self, packet, accepted, this.purposeOf(note));
  }
  isFromKubelet({ id }: Socket) {
    const packet = this.self.state.sockets?.get(id)?.packet;
    return packet !== undefined && isFromKubelet(this.input.pause, packet);
  }
  heldRequest(id: number) {
    return this.self.state.held?.get(id);
  }
  failsProbe(subject: string) {
    return failsProbe(this.self, subject);
  }

  call(call: HttpCall, note: unknown) {
    callUrl(this.self, call, this.purposeOf(note));
  }
  startCall(target: CallAddress, note: unknown, client?: HttpClient, asked?: ServedRequest) {
    const end = startCall(this.self, target, { program: this.program.name, note, asked }, client);
    return end && resultOf(end);
  }
  cancelCalls(isMeant: (note: unknown) => boolean) {
    for (const call of this.self.state.outgoing?.values() ?? [])
      if (call.purpose.program === this.program.name && isMeant(call.purpose.note)) dropCall(this.self, call);
  }
  callApi(call: WholeApiRequest, note: unknown, options?: RequestOptions) {
    callApi(this, call, this.purposeOf(note), options);
  }
  watch(selection: Omit<InformerInput, 'apiserver'>) {
    const address = childAddress(this.self.address, 'informer', selection.resource);
    if (!this.self.isAlive(address))
      this.self.spawn(address, 'informer', { apiserver: apiserverOf(this), ...selection });
  }
  stopWatching(resources: readonly string[]) {
    for (const resource of resources) {
      const address = childAddress(this.self.address, 'informer', resource);
      if (this.self.isAlive(address)) this.self.stop(address);
    }
  }

  setTimer(ms: number, note: unknown) {
    return this.setTimerAt(this.monotonic() + ms, note);
  }
  setTimerAt(at: number, note: unknown): Timer {
    const timer = { at, kind: 'timer', program: this.program.name, note } as const;
    addTask(this.self, timer);
    return timer;
  }
  clearTimer(timer: Timer) {
    dropTask(this.self, timer as ScheduledWork);
  }
  timers() {
    return this.self.state.due.flatMap((task) =>
      task.kind === 'timer' && task.program === this.program.name ? task : [],
    );
  }

  compute(cpuMs: number, note: unknown, thenMs = 0) {
    beginWork(this.self, cpuMs, thenMs, this.purposeOf(note));
  }
  cancelWork(isMeant: (note: unknown) => boolean) {
    const isOwn = (work: unknown): work is Purpose => (work as Purpose | undefined)?.program === this.program.name;
    return this.self.processor.cancelAll((work) => isOwn(work) && isMeant(work.note)).length > 0;
  }
  updateLoad() {
    setIdleLoad(this);
  }
  updateMemory() {
    reportWorkMemory(this);
  }
  updateEnd() {
    this.self.raise({ type: 'memory.reckoned' });
  }
  usedMemoryBytes() {
    return memoryBytes(this);
  }
  enforceMemoryLimit() {
    return enforceMemoryLimit(this);
  }

  fileSystem(isBatched?: boolean) {
    return fileSystemOf(this, isBatched);
  }
  sendChanges(changes: readonly FileChange[], notes?: readonly [unknown, unknown]) {
    writes.sendChanges(
      this.self,
      changes,
      notes && { purpose: this.purposeOf(notes[0]), onFailure: this.purposeOf(notes[1]) },
    );
  }
  countFileCall(call: string, path: string) {
    return countFileCall(this.self, call, path);
  }
  get user() {
    return containerUser(this.input.config, this.input.workload);
  }
  readFile(path: string) {
    const text = readText(this, path);
    if (text === undefined && isKernelFile(path)) this.notSimulated(`the file ${path}`, true);
    return text;
  }
  awaitsFile(path: string) {
    return awaitsToken(this.self, path);
  }
  writeFile(path: string, text: string | undefined) {
    return this.fileSystem().put(path, text);
  }
  stat(path: string) {
    return this.fileSystem().find(path).inode as FileStatus | undefined;
  }
  chmod(path: string, mode: number) {
    return this.fileSystem().change(path, { mode });
  }
  mountOf(path: string) {
    return this.fileSystem().mountOf(path);
  }
  listFiles() {
    return this.fileSystem().paths();
  }
  saveFiles(isFinal?: boolean) {
    writes.saveFiles(this.self, isFinal);
  }
  syncFiles(note: unknown) {
    writes.syncFiles(this.self, this.purposeOf(note));
  }
  fetchVolumes(note: unknown, deadlineMs = 10_000) {
    writes.requestVolumes(this.self, this.purposeOf(note), { deadlineMs });
  }
  fetchCounters(note: unknown) {
    return fetchCounters(this.self, this.purposeOf(note));
  }
  mayFetchVolumes() {
    return writes.mayRefreshVolumes(this.self);
  }

  isLoaded(program: string) {
    return this.programs.load(program) !== undefined;
  }
  spawn(invocation: Invocation, note: unknown) {
    const running = executables.addExecutable(this.self, invocation, this.purposeOf(note));
    executables.startExecutable(this, running.name);
    return running;
  }
  kill(running: RunningExecutable) {
    executables.removeExecutable(this, running);
  }
  terminate(running: RunningExecutable) {
    return executables.terminateExecutable(this, running);
  }
  becomeProgram(invocation?: Invocation, start?: ProgramStart) {
    becomeProgram(this, invocation, start);
  }
  endCommand(exitCode: number) {
    endCommand(this.self, exitCode);
  }
  shutDown() {
    if (this.#child === undefined) this.self.raise({ type: 'shutdown.begun' });
    else if (this.#child.held?.size) this.#child.isClosing = true;
    else this.exit(0);
  }
  exit(exitCode: number, reason?: 'OOMKilled' | 'StartError', message?: string) {
    if (this.#child !== undefined && reason === undefined) executables.exitForParent(this.self, this.#child, exitCode);
    else this.self.raise({ type: 'process.exit', body: { exitCode, reason, ...(message && { message }) } });
  }

  purposeOf(note: unknown): Purpose {
    return { program: this.program.name, note };
  }
}
