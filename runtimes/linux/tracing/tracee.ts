/**
 * A real process under ptrace. It has one real thread, whose registers are those of whichever thread of the program runs.
 * None of the program's system calls reaches the real kernel. Only the stub makes any, from a list that Troupe writes.
 */

import { readFileSync } from 'node:fs';
import { signals } from '../../../kernel/signal-queues.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { architecture } from '../processors/own-architecture.ts';
import { sharedAt } from '../processors/stub-layout.ts';
import { getWord, setWord } from '../processors/words.ts';
import { type Copies, directCopies, type RealCall, transfer } from './copies.ts';
import { FixedMemory, lastError, numberOf, ownCall } from './own-calls.ts';
import { callsAt } from './stub.ts';

const { places, usesSysemu, vectorSets } = architecture;

/** Why it has stopped, if not for another signal. The filter sends SIGSYS, and the tick is SIGVTALRM. */
export const stops = { call: usesSysemu ? 0x85 : 31, filtered: 31, trap: 5, tick: 26 } as const;
/** The CPU time between two ticks. */
export const tickMs = 25;

const requests = {
  pokeText: 4,
  pokeUser: 6,
  resume: 7,
  step: 9,
  emulate: 31,
  setOptions: 0x4200,
  getSignal: 0x4202,
  getSet: 0x4204,
  setSet: 0x4205,
} as const;
/** Marks the stops at calls, traces forks, and kills the process if Troupe dies. */
const options = 0x1 | 0x2 | 0x10_0000;
/** NT_PRSTATUS */
const generalSet = 1;
/** __WALL */
const anyChild = 0x4000_0000;
const [ptrace, wait4] = ['ptrace', 'wait4'].map(numberOf) as [number, number];

const stubRegisters = architecture.initialRegisters();
const registers = new FixedMemory(stubRegisters.byteLength);
/** A status, two `iovec`, and `struct rusage`, by their words. */
const small = new FixedMemory(256);
const smallWords = { status: 0, local: 1, registers: 3, usage: 5, faults: 13 } as const;
const smallAt = (word: keyof typeof smallWords) => small.address + 8 * smallWords[word];

/** Where the list of calls and their texts are in the shared memory. */
const listAt = pageBytes;
const textsAt = 3 * pageBytes;
const queuedMax = 48;

setWord(stubRegisters, places.instruction, callsAt);
setWord(stubRegisters, places.list, sharedAt + listAt);
setVector('registers', registers.address, registers.bytes.length);

export class Tracee {
  readonly pid: number;
  /** Whose registers it has. Undefined once the stub has used them. */
  holder: object | undefined;
  /** How many page faults it has had, and how many pages Troupe has written to. */
  touchedPages = 0;
  core = -1;
  copies: Copies = directCopies;
  readonly #shared: FixedMemory;
  #faults = 0;
  #lastStop: number | undefined;
  /** The calls and the changes of code that wait until it runs, or until its memory is used. */
  #queued: RealCall[] = [];
  #patches: (readonly [at: number, word: Buffer])[] = [];

  constructor(pid: number, shared: FixedMemory) {
    this.pid = pid;
    this.#shared = shared;
  }

  /** Takes control of the stub, which has just started. Returns false if it was not allowed to be traced. */
  adopt(): boolean {
    return this.#wait() === stops.trap && ownCall(ptrace, requests.setOptions, this.pid, 0, options) === 0;
  }

  /** Lets it make some calls before anything else happens to it. None of them may fail. */
  queue(...calls: readonly RealCall[]): void {
    if (this.#patches.length > 0 || this.#queued.length >= queuedMax) this.flush();
    this.#queued.push(...calls);
  }

  /** Changes eight bytes of its code, after the calls so far. */
  patch(at: number, word: Buffer): void {
    this.#patches.push([at, word]);
  }

  flush(): void {
    if (this.#queued.length > 0) this.#makeQueuedCalls();
    if (this.#patches.length > 0) for (const [at, word] of this.#patches.splice(0)) pokeText(this.pid, at, word);
  }

  #makeQueuedCalls(): void {
    const calls = this.#queued;
    this.#queued = [];
    const results = this.call(calls);
    const failed = results.findIndex((result) => result < 0);
    if (failed >= 0)
      throw new Error(
        `this machine refuses ${calls[failed]?.join(' ')} to a Linux program (error ${-(results[failed] ?? 0)})`,
      );
  }

  /** Makes calls in it, and returns their results. With `isFirst`, it does not have the shared memory yet. */
  call(calls: readonly RealCall[], isFirst = false): number[] {
    const { ints, bytes } = this.#shared;
    let textEnd = textsAt;
    const pass = (arg: number | string | Buffer = 0) => {
      if (typeof arg === 'number') return arg;
      const at = textEnd;
      textEnd += typeof arg === 'string' ? bytes.write(`${arg}\0`, at) : arg.copy(bytes, at);
      return sharedAt + at;
    };
    const wordOf = (call: number) => listAt / 8 + 8 * call;
    for (const [i, [name, ...args]] of calls.entries()) {
      setWord(ints, wordOf(i), numberOf(name));
      for (let arg = 0; arg < 6; arg++) setWord(ints, wordOf(i) + 1 + arg, pass(args[arg]));
    }
    setWord(ints, wordOf(calls.length), -1);
    // This result stays if the stub does not get that far.
    setWord(ints, wordOf(calls.length - 1) + 7, -1);
    if (isFirst)
      for (let at = 0; at < bytes.length; at += 8)
        if (getWord(ints, at / 8) !== 0) pokeText(this.pid, sharedAt + at, bytes.subarray(at));
    this.setRegisters(stubRegisters);
    this.holder = undefined;
    for (let stop = 0; stop !== stops.trap; stop = this.#go(requests.resume))
      if (stop === signals.segv) throw new Error('the stub of a Linux program has crashed');
    return calls.map((_, i) => getWord(ints, wordOf(i) + 7));
  }

  /** Returns a copy of it. That is Troupe's child too, so the real processes have no family. */
  fork(): Tracee {
    this.flush();
    // CLONE_PARENT with SIGCHLD
    const [pid = 0] = this.call([['clone', 0x8011]]);
    if (pid < 0) throw new Error(`this machine refuses another process (error ${-pid})`);
    const child = new Tracee(pid, this.#shared);
    child.#wait();
    child.core = this.core;
    child.copies = this.copies;
    const tick = Buffer.from(BigInt64Array.of(0n, BigInt(1000 * tickMs), 0n, BigInt(1000 * tickMs)).buffer);
    // ITIMER_VIRTUAL
    child.queue(['setitimer', 1, tick]);
    return child;
  }

  kill(): void {
    ownCall(numberOf('kill'), this.pid, 9);
    while (this.#wait() !== undefined);
  }

  /** Lets the program run to its next system call or signal, which is not delivered. */
  run(): number {
    return this.#go(usesSysemu ? requests.emulate : requests.resume);
  }

  /** Gets it out of the call at which it has stopped, which a step would only end. It loses its general registers. */
  leaveCall(): void {
    if (this.#lastStop === stops.call) this.call([['getpid']]);
  }

  /** Lets it execute one instruction, which must be no system call, and updates its registers. Returns false if that faults. */
  step(into: Int32Array): boolean {
    if (this.holder === undefined) this.setRegisters(into);
    let stop = this.#go(requests.step);
    while (stop === stops.tick) stop = this.#go(requests.step);
    this.getRegisters(into);
    return stop === stops.trap;
  }

  #go(request: number): number {
    ownCall(ptrace, request, this.pid);
    const stop = this.#wait();
    this.#lastStop = stop;
    if (stop === undefined)
      throw new Error('the real process of a Linux program was killed from outside, perhaps for lack of memory');
    return stop;
  }

  /** Returns why it has stopped, or undefined if it is gone. */
  #wait(): number | undefined {
    // 4 is EINTR.
    while (ownCall(wait4, this.pid, smallAt('status'), anyChild, smallAt('usage')) < 0)
      if (lastError() !== 4) return undefined;
    const faults = getWord(small.ints, smallWords.faults) + getWord(small.ints, smallWords.faults + 1);
    this.touchedPages += faults - this.#faults;
    this.#faults = faults;
    const status = small.ints[0] as number;
    return (status & 0xff) === 0x7f ? status >> 8 : undefined;
  }

  getRegisters(into: Int32Array): void {
    ownCall(ptrace, requests.getSet, this.pid, generalSet, smallAt('registers'));
    into.set(registers.ints);
  }

  setRegisters(values: Int32Array): void {
    registers.ints.set(values);
    architecture.beforeLoading(registers.ints);
    ownCall(ptrace, requests.setSet, this.pid, generalSet, smallAt('registers'));
  }

  /** As `setRegisters`, if it lacks only the result of its call. Only x86-64, which has both requests, can set one alone. */
  setResult(values: Int32Array): void {
    if (usesSysemu) ownCall(ptrace, requests.pokeUser, this.pid, 8 * places.result, getWord(values, places.result));
    else this.setRegisters(values);
  }

  getVectors(): Buffer {
    return Buffer.from(transfer.bytes.subarray(0, this.#moveVectors(requests.getSet)));
  }

  setVectors(bytes: Buffer): void {
    bytes.copy(transfer.bytes);
    this.#moveVectors(requests.setSet);
  }

  /** Returns the size of all sets, each of which the real kernel cuts to its own. */
  #moveVectors(request: number): number {
    let size = 0;
    for (const [kind, bytesMax] of vectorSets) {
      setVector('local', transfer.address + size, bytesMax);
      ownCall(ptrace, request, this.pid, kind, smallAt('local'));
      size += getWord(small.ints, smallWords.local + 1);
    }
    return size;
  }

  /** Returns the code and the halves of the address of the signal for which it has stopped. */
  getSignal(): { code: number; from: [number, number] } {
    ownCall(ptrace, requests.getSignal, this.pid, 0, transfer.address);
    const [, , code = 0, , low = 0, high = 0] = transfer.ints;
    return { code, from: [low, high] };
  }

  /** Returns fewer bytes if the memory ends. The next transfer overwrites them. */
  peek(at: number, size: number): Buffer {
    this.flush();
    const count = this.copies.read(this, at, Math.min(size, transfer.bytes.length));
    return transfer.bytes.subarray(0, Math.max(0, count));
  }

  write(at: number, bytes: Uint8Array): boolean {
    const { length } = transfer.bytes;
    this.flush();
    this.touchedPages += 1 + Math.ceil(bytes.length / pageBytes);
    for (let done = 0; done < bytes.length; done += length) {
      const part = bytes.length <= length ? bytes : bytes.subarray(done, done + length);
      transfer.bytes.set(part);
      if (this.copies.write(this, at + done, part.length) < part.length) return false;
    }
    return true;
  }

  /** Returns how much private memory it has touched. The counters of `/proc/PID/status` are quicker, but not exact. */
  measure(): number {
    this.flush();
    const sizes = readFileSync(`/proc/${this.pid}/smaps_rollup`, 'latin1').matchAll(/^(?:Anonymous|Swap): +(\d+)/gm);
    return sizes.reduce((sum, [, kilobytes]) => sum + 1024 * Number(kilobytes), 0);
  }
}

function setVector(name: 'local' | 'registers', at: number, size: number): void {
  setWord(small.ints, smallWords[name], at);
  setWord(small.ints, smallWords[name] + 1, size);
}

/** A double cannot hold all 64 bits, and koffi takes a bigint too. */
function pokeText(pid: number, at: number, word: Buffer): void {
  ownCall(ptrace, requests.pokeText, pid, at, word.readBigInt64LE() as unknown as number);
}
