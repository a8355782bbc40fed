/** A container whose threads run under the real scheduler, and make the calls of a script in place of any code. */

import { callLinux } from '../../linux/linux-calls.ts';
import { type CallAnswer, memoryStart, Script } from '../../linux/testing/scripts.ts';
import { TestHost } from '../../linux/testing/test-host.ts';
import { x86Abi } from '../../linux/x86-64-abi.ts';
import type { SharedPages } from '../../memory/shared-memory.ts';
import { ContainerKernel } from '../container-kernel.ts';
import { initialCredentials } from '../credentials.ts';
import { addProcess, addThread, initialTable } from '../process-table.ts';
import type { Processor, SignalFrame, ThreadStop } from '../processor.ts';
import { runThreads, type Supervisor } from '../scheduler.ts';
import { addTimer, nextTimerNs, removeTimer } from '../timers.ts';

const pageBytes = 4096;
const scriptBytes = 0x1_0000;
/** Where a script has no arguments. */
export const scratchAt = memoryStart + 0x8000;
const otherErrors: Record<string, string> = {
  3: 'ESRCH',
  4: 'EINTR',
  10: 'ECHILD',
  12: 'ENOMEM',
  27: 'EFBIG',
  34: 'ERANGE',
  110: 'ETIMEDOUT',
};

/** Its first process is root's, on two cores. All processes have the same bytes at each address. */
export class ScriptedContainer {
  readonly host = new TestHost();
  readonly k: ContainerKernel;
  /** The pieces of shared memory that exist. */
  readonly pieces = new Map<number, Buffer>();
  /** By the thread and the name: `1 stack`. */
  readonly registers = new Map<string, number>();
  /** What each thread does next, in place of its code. */
  readonly stops = new Map<number, (ThreadStop & { readonly line?: number })[]>();
  /** What has happened beside the calls, since this was emptied. */
  readonly notes: string[] = [];
  addedArgument: string | undefined;
  readonly #pages = new Map<number, Buffer>();
  readonly #frames = new Map<number, (SignalFrame & { readonly stackAt: number })[]>();
  /** The line whose call each thread is in, and how those have ended that have no result. */
  readonly #lines = new Map<number, number>();
  readonly #endings = new Map<number, string>();
  #answers: CallAnswer[] = [];
  #hasStop = false;

  constructor() {
    const table = initialTable();
    const host = Object.assign(this.host, {
      monotonic: () => table.clock.nowNs / 1e6,
      wakeAt: (at: number, thread: number) => addTimer(table, { at, thread }),
      clearTimer: (timer: object) => removeTimer(table, timer),
    });
    const capabilities = ['KILL', 'SETGID', 'SETUID', 'SETPCAP'];
    const first = addProcess(table, initialCredentials({ ...host.user, capabilities }, capabilities));
    first.directory = '/data';
    first.space.mappings.push({
      start: memoryStart,
      end: memoryStart + scriptBytes,
      protection: 3,
      name: '',
      offset: 0,
    });
    const watcher = { addedArgument: () => this.addedArgument, onReport: (text: string) => this.notes.push(text) };
    this.k = new ContainerKernel(host, { ...host.state, table }, this.#makeProcessor(), watcher, 2);
    this.k.select(addThread(table, first, 1, 'main', 0n));
  }

  read(at: number, size: number): Buffer {
    const bytes = Buffer.alloc(size);
    for (let done = 0; done < size;) done += this.#restOfPage(at + done).copy(bytes, done);
    return bytes;
  }

  write(at: number, content: Uint8Array): void {
    const bytes = Buffer.from(content);
    for (let done = 0; done < bytes.length;) done += bytes.copy(this.#restOfPage(at + done), 0, done);
  }

  /** Writes a file as the present thread, through openat, write and close. */
  addFile(path: string, content: string | Uint8Array, mode = 0o755): void {
    const call = (number: number, ...args: number[]) => Number(callLinux(this.k, this.k.thread, number, args));
    this.write(scratchAt, Buffer.from(`${path}\0`));
    const fd = call(257, -100, scratchAt, 0x41, mode);
    this.write(scratchAt, Buffer.from(content));
    call(1, fd, scratchAt, content.length);
    call(3, fd);
  }

  /**
   * Plays a script as in `kernel/linux/testing/`, and returns its transcript. A number before a call is its thread; the
   * others are made by the first. The lines with `!` tell what else has happened.
   */
  play(transcript: readonly string[]): string[] {
    const lines = transcript.filter((line) => !line.startsWith('! '));
    const prefixes = lines.map((line) => /^\d: /.exec(line)?.[0] ?? '');
    const script = new Script(lines.map((line, i) => line.slice(prefixes[i]?.length)));
    const { clock } = this.k.table;
    this.write(memoryStart, script.memory);
    this.#answers = [];
    this.#lines.clear();
    this.#endings.clear();
    const notes = script.calls.map(({ number, args }, line) => {
      const endNs = clock.nowNs + (number === undefined ? 1.5e9 : 0);
      this.#answers.push({});
      if (number !== undefined)
        this.give(Number.parseInt(prefixes[line] || '1', 10), { is: 'call', number, args, line });
      this.runUntil(endNs);
      // So the times in a script need not count its calls.
      clock.nowNs = endNs;
      return this.notes.splice(0).map((note) => `! ${note}`);
    });
    return script.transcribe(this.#answers, this.read(memoryStart, scriptBytes)).flatMap((line, i) => {
      const named = line.replace(/(?<=→ |more: )-(\d+)$/, (all, errno) => otherErrors[errno] ?? all);
      return [prefixes[i] + named.replace(/waits$/, this.#endings.get(i) ?? 'waits'), ...(notes[i] ?? [])];
    });
  }

  /** Lets a thread come to some stops. */
  give(thread: number, ...stops: (ThreadStop & { readonly line?: number })[]): void {
    this.stops.getOrInsert(thread, []).push(...stops);
    this.k.state.waits.woken.push(thread);
  }

  /** Runs the threads until none has anything to do before a time. */
  runUntil(endNs: number): void {
    const { table, state } = this.k;
    const { woken } = state.waits;
    const supervisor: Supervisor = {
      interleaveMs: undefined,
      // A thread without a stop ends the step, and rests until it is given one.
      onStop: () => this.#hasStop,
      onCall: () => true,
      onBusy: () => true,
      onEndless: (_, what) => this.notes.push(what),
      onFatal: ({ pid }, { signal }) => this.notes.push(`${pid} dies of ${signal}`),
    };
    do {
      if (woken.length === 0 && nextTimerNs(table) <= endNs)
        table.clock.nowNs = Math.max(table.clock.nowNs, nextTimerNs(table));
      runThreads(this.k, supervisor, table.clock.nowNs);
      for (const { id, call, isSignalled, process } of table.threads.values())
        if (isSignalled && call === undefined && process.stopped === undefined && !woken.includes(id)) woken.push(id);
    } while (woken.length > 0 || table.doomed.size > 0 || nextTimerNs(table) <= endNs);
  }

  #restOfPage(at: number): Buffer {
    const page = this.#pages.getOrInsertComputed(Math.floor(at / pageBytes), () => Buffer.alloc(pageBytes));
    return page.subarray(at % pageBytes);
  }

  #endLine(thread: number, ending: string | number): void {
    const line = this.#lines.get(thread);
    if (line === undefined) return;
    this.#lines.delete(thread);
    if (typeof ending === 'string') this.#endings.set(line, ending);
    else this.#answers[line] = { result: ending, delay: this.#answers.length - 1 - line };
  }

  #makeProcessor(): Processor {
    const nothing = () => {};
    return {
      abi: x86Abi,
      elfMachine: 62,
      auxiliaryVector: [[16, 0xf00]],
      shared: sharedPagesIn(this.pieces),
      start: nothing,
      clone: nothing,
      map: nothing,
      unmap: nothing,
      protect: nothing,
      move: nothing,
      discard: (thread, { start, end }) =>
        this.notes.push(`${thread} loses ${end - start} bytes at 0x${start.toString(16)}`),
      end: (thread) => this.#endLine(thread, 'ends'),
      repeatCall: (thread) => this.#endLine(thread, 'is repeated'),
      run: (thread) => {
        const stop = this.stops.get(thread)?.shift();
        this.#hasStop = stop !== undefined;
        if (stop?.line !== undefined) this.#lines.set(thread, stop.line);
        return stop ?? { is: 'late' };
      },
      getRegister: (thread, name) => this.registers.get(`${thread} ${name}`) ?? 0,
      setRegister: (thread, name, value) => {
        if (name === 'result') this.#endLine(thread, value);
        else this.registers.set(`${thread} ${name}`, value);
      },
      enterHandler: (thread, frame) => {
        const { info, stackTop } = frame;
        this.#frames.getOrInsert(thread, []).push({ ...frame, stackAt: this.registers.get(`${thread} stack`) ?? 0 });
        if (stackTop !== undefined) this.registers.set(`${thread} stack`, stackTop - 8);
        this.notes.push(
          `${thread} handles ${info.signal}${stackTop === undefined ? '' : ` below 0x${stackTop.toString(16)}`}`,
        );
        return true;
      },
      leaveHandler: (thread) => {
        const frame = this.#frames.get(thread)?.pop();
        this.registers.set(`${thread} stack`, frame?.stackAt ?? 0);
        this.#endLine(thread, 'returns');
        return frame;
      },
      peek: (_, at, size) => this.read(at, size),
      write: (_, at, bytes) => {
        this.write(at, bytes);
        return true;
      },
      bytesOf: () => 0,
      usedBytes: () => 0,
      usesMoreThan: () => false,
    };
  }
}

function sharedPagesIn(pieces: Map<number, Buffer>): SharedPages {
  let count = 0;
  const bytesOf = (piece: number) => pieces.get(piece) as Buffer;
  return {
    make() {
      pieces.set(++count, Buffer.alloc(0));
      return count;
    },
    resize: (piece, size) => pieces.set(piece, Buffer.concat([bytesOf(piece)], size)),
    write: (piece, at, bytes) => bytesOf(piece).write(bytes, at, 'latin1'),
    read: (piece, { start, end }) => bytesOf(piece).toString('latin1', start, end),
    touchedRanges: (piece) => [{ start: 0, end: bytesOf(piece).length }],
    erase: (piece, { start, end }) => bytesOf(piece).fill(0, start, end),
    free: (piece) => pieces.delete(piece),
  };
}
