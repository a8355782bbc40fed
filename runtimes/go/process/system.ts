/** The world as a Go program sees it during one run: clocks, randomness, arguments, output, files and frames. */

import { usualMachine } from '../../../actors/node/container/app/proc-files.ts';
import { CallFailure, refuse } from '../../../kernel/calls/errors.ts';
import type { TcpSocket } from '../../../kernel/sockets/sockets.ts';
import { write } from '../../../kernel/transfers.ts';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import { ContainerHost } from '../../process/container-host.ts';
import type { Frame } from '../../process/network/frames.ts';
import { StepOutput } from '../../process/output.ts';
import { Exit, type GoInstance, type StepCalls, type System } from '../wasm/instance.ts';
import type { StackTop } from '../wasm/runaway.ts';
import type { AssertionReport } from './assertions.ts';
import { encodeFrame, kindOf, writeWord } from './frame-bytes.ts';
import type { GoProcess } from './state.ts';
import { StepKernel } from './step-kernel.ts';

/** Each reading of the clock takes this long. So a busy wait ends, and no two readings are equal. */
const clockStepNs = 100;
/** The part of its room at which the collector keeps the heap. The rest is for gaps, which are never returned. */
const softLimitPart = 0.8;
/** How long a goroutine is held at a switch without a fault: long enough for a request that was sent at the same time. */
const holdMsMin = 0.01;
const holdMsMax = 2;
const wordValues = 2 ** 32;
const noSoftLimit = 2n ** 63n - 1n;

/** What a run takes from outside the program. */
export interface StepInput {
  readonly wallMs: number;
  readonly monotonicNs: number;
  readonly heapBytesMax: number;
  random(): number;
  /** A stack to describe, in place of running the program. */
  readonly stack?: StackTop;
}

/** What a run has done, apart from its memory and its files. */
export interface Effects {
  readonly output: StepOutput;
  readonly frames: Frame[];
  readonly omissions: Set<string>;
  readonly assertions: AssertionReport[];
}

/** ENOSYS, as WASI numbers it. */
const wasiNotImplemented = 52;

type Call = (...args: readonly (number | bigint)[]) => number | bigint | undefined;

export class GoSystem implements System {
  readonly effects: Effects = {
    output: new StepOutput((what) => this.effects.omissions.add(what)),
    frames: [],
    omissions: new Set(),
    assertions: [],
  };
  readonly kernel: StepKernel;
  readonly heapBytesMax: number;
  readonly #calls: ProcessCalls;

  constructor(process: GoProcess, instance: GoInstance, stepInput: StepInput, inbox: readonly Frame[] = []) {
    this.heapBytesMax = stepInput.heapBytesMax;
    const host = new ContainerHost(process);
    this.kernel = new StepKernel(host, process.state, instance, (stream, bytes) =>
      this.effects.output.add(stream, decodeBytes(bytes)),
    );
    this.#calls = new ProcessCalls(process, host, stepInput, inbox.map(encodeFrame).reverse(), this.effects);
  }

  begin(): void {
    this.kernel.begin();
  }

  call(name: string, memory: Buffer, args: readonly (number | bigint)[]): number | bigint | undefined {
    if (name === 'random_get') this.kernel.mappings.expose(Number(args[0]) >>> 0, Number(args[1]));
    const call = (this.stepCalls(memory) as unknown as Record<string, Call | undefined>)[name];
    return call === undefined ? this.#callWasi(name, args) : call.apply(this.#calls, args as never);
  }

  enter(at: number, goroutine: number): boolean {
    return this.kernel.enter(at, goroutine);
  }

  /** Only the runtime's panics are written through WASI, a buffer at a time. All else is a call of Linux. */
  #callWasi(name: string, args: readonly (number | bigint)[]): number {
    const { kernel } = this;
    const [fd = 0, vectorAt = 0, , countAt = 0] = args.map(Number);
    const outcome = kernel.call(0, () => {
      if (name !== 'fd_write') refuse(kernel.host, `the system call ${name}`);
      const bytes = kernel.memory.read(kernel.int(vectorAt), kernel.int(vectorAt + 4));
      const count = write(kernel, kernel.fileAt(fd), bytes, true);
      // The runtime cannot wait, not even for the sync of a log with O_SYNC.
      kernel.setInts(countAt, [typeof count === 'number' ? count : bytes.length]);
    });
    return outcome instanceof CallFailure ? wasiNotImplemented : 0;
  }

  access(pointer: number, size: number, isWrite: boolean): void {
    this.kernel.mappings.access(pointer, size, isWrite);
  }

  stepCalls(memory: Buffer): StepCalls {
    this.#calls.memory = memory;
    return this.#calls;
  }
}

/** The calls that are not those of Linux. The names are those of WASI and of the package troupe. */
class ProcessCalls {
  memory!: Buffer;
  readonly #process: GoProcess;
  readonly #host: ContainerHost;
  readonly #input: StepInput;
  /** The next frame is the last. */
  readonly #inbox: Uint8Array[];
  readonly #effects: Effects;

  constructor(process: GoProcess, host: ContainerHost, stepInput: StepInput, inbox: Uint8Array[], effects: Effects) {
    this.#process = process;
    this.#host = host;
    this.#input = stepInput;
    this.#inbox = inbox;
    this.#effects = effects;
  }

  clock_time_get(clock: number, _: bigint, at: number) {
    const { state } = this.#process;
    const { monotonicNs, wallMs } = this.#input;
    const ns = Math.max(monotonicNs, state.clockNs + clockStepNs);
    state.clockNs = ns;
    // The nanoseconds of the wall clock do not fit into a number, so its microseconds are split first.
    const wallUs = clock === 0 ? Math.round(wallMs * 1000) : 0;
    const highUs = Math.floor(wallUs / wordValues);
    const rest = (wallUs - highUs * wordValues) * 1000 + (clock === 0 ? ns - monotonicNs : ns);
    writeWord(this.memory, at, rest);
    writeWord(this.memory, at + 4, highUs * 1000 + Math.floor(rest / wordValues));
    return 0;
  }
  random_get(at: number, size: number) {
    for (let i = 0; i < size; i++) this.memory[(at >>> 0) + i] = this.#input.random() * 256;
    return 0;
  }
  args_sizes_get(countAt: number, sizeAt: number) {
    return this.#measure(argumentsOf(this.#process), countAt, sizeAt);
  }
  args_get(pointersAt: number, at: number) {
    return this.#list(argumentsOf(this.#process), pointersAt, at);
  }
  environ_sizes_get(countAt: number, sizeAt: number) {
    return this.#measure(variablesOf(this.#process), countAt, sizeAt);
  }
  environ_get(pointersAt: number, at: number) {
    return this.#list(variablesOf(this.#process), pointersAt, at);
  }
  sched_yield() {
    return 0;
  }
  /** Nothing waits here: the program waits by returning to its host. */
  poll_oneoff(_subscriptions: number, _events: number, _count: number, at: number) {
    this.memory.writeUInt32LE(0, at);
    return 0;
  }
  proc_exit(code: number) {
    throw new Exit(code & 0xff);
  }

  cores() {
    return Math.ceil((this.#process.input.machine ?? usualMachine).cores);
  }
  cpuLimit() {
    return this.#process.input.config.resources.cpuLimitMilli ?? 0;
  }
  /** A `GOMEMLIMIT` within the container's limit prevents an OOM kill on Linux. Here the heap has less room than that. */
  softLimit(bytes: bigint) {
    const { memoryLimitBytes = Number.POSITIVE_INFINITY } = this.#process.input.config.resources;
    if (bytes === noSoftLimit || bytes > memoryLimitBytes) return bytes;
    return BigInt(Math.max(0, Math.floor(Math.min(Number(bytes), this.#input.heapBytesMax * softLimitPart))));
  }
  address() {
    return this.#process.ip.split('.').reduce((all, part) => (all << 8) | Number(part), 0);
  }

  idle(untilNs: bigint) {
    this.#process.state.wakeNs = Number(untilNs);
  }
  woken() {
    return this.#process.state.waits.woken.shift() ?? 0;
  }
  /** Most holds are short. Multiplication rounds alike on every machine, which a power would not. */
  hold(goroutine: number) {
    const { interleaveMs } = this.#process;
    const part = this.#input.random();
    const square = part * part;
    const ms = interleaveMs === undefined ? holdMsMax * square : interleaveMs * square * square;
    this.#process.setTimer(Math.max(holdMsMin, ms), { thread: goroutine });
  }
  isInterleaved() {
    return this.#process.interleaveMs !== undefined;
  }
  timer(seconds: number) {
    const { state } = this.#process;
    state.timersMs = [...state.timersMs, seconds * 1000];
  }
  pending() {
    return this.#inbox.at(-1)?.length ?? 0;
  }
  take(at: number) {
    this.memory.set(this.#inbox.pop() ?? [], at);
  }
  send(number: number, id: number, headAt: number, headSize: number, at: number, size: number) {
    if (!this.#host.maySend(size)) return;
    const head = headSize === 0 ? '' : this.memory.toString('utf8', headAt, headAt + headSize);
    const body = new Uint8Array(this.memory.buffer, at >>> 0, size).slice();
    this.#effects.frames.push({ kind: kindOf(number), id, head, body });
  }
  /** Returns whether the connection from a local port is to a simulated server, which speaks no TLS. The program then ends its own. */
  isPlain(localPort: number, peerPort: number) {
    const process = this.#process;
    const isMeant = ({ local, remote }: TcpSocket) => local?.port === localPort && remote?.port === peerPort;
    const link = process.state.network.connections.values().find(isMeant)?.link;
    if (link === undefined || !process.carriesHttp(link)) return 0;
    process.noteEndedTls(link);
    return 1;
  }
  omit(at: number, size: number) {
    const { omissions } = this.#effects;
    if (omissions.size < 100) omissions.add(this.memory.toString('utf8', at, at + size));
  }
  assertions(at: number, size: number) {
    this.#effects.assertions.push(...JSON.parse(this.memory.toString('utf8', at, at + size)));
  }
  stack(at: number, size: number) {
    const { stack } = this.#input;
    return stack === undefined
      ? 0
      : Buffer.from(stack.buffer, stack.byteOffset, stack.byteLength).copy(this.memory, at, 0, size);
  }

  #measure(texts: readonly string[], countAt: number, sizeAt: number): number {
    this.memory.writeUInt32LE(texts.length, countAt);
    this.memory.writeUInt32LE(Buffer.byteLength(texts.join('')) + texts.length, sizeAt);
    return 0;
  }

  #list(texts: readonly string[], pointersAt: number, textsAt: number): number {
    let at = textsAt;
    for (const [i, text] of texts.entries()) {
      this.memory.writeUInt32LE(at, pointersAt + 4 * i);
      // Node writes nothing if it is offered more than 2 GiB.
      at += this.memory.write(`${text}\0`, at, Buffer.byteLength(text) + 1);
    }
    return 0;
  }
}

export function argumentsOf({ argv0, args }: GoProcess): string[] {
  return [argv0, ...args];
}

/** Go takes its working directory from `PWD`, and `os/user` needs the other two. */
export function variablesOf({ env, input, user }: GoProcess): string[] {
  const [name, home] = user.uid === 0 ? ['root', '/root'] : ['nonroot', '/home/nonroot'];
  const all = { USER: name, HOME: home, PWD: input.config.workingDir ?? '/', ...env };
  return Object.entries(all).map(([key, value]) => `${key}=${value}`);
}
