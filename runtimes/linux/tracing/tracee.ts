/**
 * A real process under ptrace. It has one real thread, whose registers are those of whichever thread of the program runs.
 * None of the program's system calls reaches the real kernel. Only the stub makes any, from a list that Troupe writes.
 */

import { readFileSync } from 'node:fs';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { FixedMemory, getWord, lastError, numberOf, ownCall, setWord } from './own-calls.ts';
import { callsAt, sharedAt } from './stub.ts';

/** The places in `user_regs_struct`. */
export const places = {
  r15: 0,
  r14: 1,
  r13: 2,
  r12: 3,
  rbp: 4,
  rbx: 5,
  r11: 6,
  r10: 7,
  r9: 8,
  r8: 9,
  rax: 10,
  rcx: 11,
  rdx: 12,
  rsi: 13,
  rdi: 14,
  call: 15,
  rip: 16,
  cs: 17,
  flags: 18,
  rsp: 19,
  ss: 20,
  fs: 21,
} as const;
export const registerCount = 27;

/** Why it has stopped, if not for another signal. The tick is SIGVTALRM, which the program never sees. */
export const stops = { call: 0x85, trap: 5, tick: 26 } as const;
/** The CPU time between two ticks. */
export const tickMs = 25;

/** A real system call: its name, and its arguments. A text is passed by its address. */
export type RealCall = readonly [name: string, ...args: (number | string | Buffer)[]];

const requests = {
  pokeText: 4,
  pokeUser: 6,
  resume: 7,
  step: 9,
  getRegisters: 12,
  setRegisters: 13,
  emulate: 31,
  setOptions: 0x4200,
  getSignal: 0x4202,
  getSet: 0x4204,
  setSet: 0x4205,
} as const;
/** Marks the stops at calls, traces forks, and kills the process if Troupe dies. */
const options = 0x1 | 0x2 | 0x10_0000;
/** NT_X86_XSTATE */
const vectorSet = 0x202;
/** __WALL */
const anyChild = 0x4000_0000;
const [ptrace, wait4, readMemory, writeMemory] = ['ptrace', 'wait4', 'process_vm_readv', 'process_vm_writev'].map(
  numberOf,
) as [number, number, number, number];

const registers = new FixedMemory(8 * registerCount);
/** A status, two `iovec`, and `struct rusage`, by their words. */
const small = new FixedMemory(256);
const smallWords = { status: 0, local: 1, remote: 3, usage: 5, faults: 13 } as const;
const smallAt = (word: keyof typeof smallWords) => small.address + 8 * smallWords[word];
const transfer = new FixedMemory(2 ** 20);

/** Where the list of calls and their texts are in the shared memory. */
const listAt = pageBytes;
const textsAt = 3 * pageBytes;
const queuedMax = 48;

export class Tracee {
  readonly pid: number;
  /** Whose registers it has. Undefined once the stub has used them. */
  holder: object | undefined;
  /** How many page faults it has had, and how many pages Troupe has written to. */
  touchedPages = 0;
  core = -1;
  readonly #shared: FixedMemory;
  #faults = 0;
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
    if (this.#queued.length === 0) return;
    const calls = this.#queued;
    this.#queued = [];
    const results = this.call(calls);
    const failed = results.findIndex((result) => result < 0);
    if (failed >= 0)
      throw new Error(
        `this machine refuses ${calls[failed]?.join(' ')} to a Linux program (error ${-(results[failed] ?? 0)})`,
      );
    for (const [at, word] of this.#patches.splice(0)) pokeText(this.pid, at, word);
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
    if (isFirst) this.write(sharedAt, bytes);
    stubRegisters(registers.ints);
    ownCall(ptrace, requests.setRegisters, this.pid, 0, registers.address);
    this.holder = undefined;
    while (this.#go(requests.resume) !== stops.trap);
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
    return this.#go(requests.emulate);
  }

  /** Lets it execute one instruction, which must be no system call, and gets its registers. Returns false if that faults. */
  step(into: Int32Array): boolean {
    let stop = this.#go(requests.step);
    while (stop === stops.tick) stop = this.#go(requests.step);
    this.getRegisters(into);
    return stop === stops.trap;
  }

  #go(request: number): number {
    ownCall(ptrace, request, this.pid);
    const stop = this.#wait();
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
    ownCall(ptrace, requests.getRegisters, this.pid, 0, registers.address);
    into.set(registers.ints);
  }

  setRegisters(values: Int32Array): void {
    registers.ints.set(values);
    // Otherwise the real kernel might take a result for the request to restart a call.
    setWord(registers.ints, places.call, -1);
    ownCall(ptrace, requests.setRegisters, this.pid, 0, registers.address);
  }

  setResult(value: number): void {
    ownCall(ptrace, requests.pokeUser, this.pid, 8 * places.rax, value);
  }

  /** The registers of `xsave`, in its standard layout. */
  getVectors(): Buffer {
    this.#setVector('local', transfer.address, transfer.bytes.length);
    if (ownCall(ptrace, requests.getSet, this.pid, vectorSet, smallAt('local')) < 0)
      throw new Error('this processor has no xsave');
    return Buffer.from(transfer.bytes.subarray(0, getWord(small.ints, smallWords.local + 1)));
  }

  setVectors(bytes: Buffer): void {
    this.#setVector('local', transfer.address, bytes.copy(transfer.bytes));
    ownCall(ptrace, requests.setSet, this.pid, vectorSet, smallAt('local'));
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
    return transfer.bytes.subarray(0, Math.max(0, this.#move(readMemory, at, Math.min(size, transfer.bytes.length))));
  }

  write(at: number, bytes: Uint8Array): boolean {
    const { length } = transfer.bytes;
    this.flush();
    this.touchedPages += 1 + Math.ceil(bytes.length / pageBytes);
    for (let done = 0; done < bytes.length; done += length) {
      const part = bytes.length <= length ? bytes : bytes.subarray(done, done + length);
      transfer.bytes.set(part);
      if (this.#move(writeMemory, at + done, part.length) < part.length) return false;
    }
    return true;
  }

  #move(call: number, at: number, size: number): number {
    this.#setVector('local', transfer.address, size);
    this.#setVector('remote', at, size);
    return ownCall(call, this.pid, smallAt('local'), 1, smallAt('remote'), 1);
  }

  #setVector(name: 'local' | 'remote', at: number, size: number): void {
    setWord(small.ints, smallWords[name], at);
    setWord(small.ints, smallWords[name] + 1, size);
  }

  /** Returns how much private memory it has touched. The counters of `/proc/PID/status` are quicker, but not exact. */
  measure(): number {
    this.flush();
    const sizes = readFileSync(`/proc/${this.pid}/smaps_rollup`, 'latin1').matchAll(/^(?:Anonymous|Swap): +(\d+)/gm);
    return sizes.reduce((sum, [, kilobytes]) => sum + 1024 * Number(kilobytes), 0);
  }
}

/** Returns the registers with which any program begins. */
export function initialRegisters(): Int32Array {
  const values = new Int32Array(2 * registerCount);
  setWord(values, places.cs, 0x33);
  setWord(values, places.ss, 0x2b);
  setWord(values, places.flags, 0x202);
  return values;
}

const firstRegisters = initialRegisters();

function stubRegisters(into: Int32Array): void {
  into.set(firstRegisters);
  setWord(into, places.rip, callsAt);
  setWord(into, places.rbx, sharedAt + listAt);
  setWord(into, places.call, -1);
}

/** A double cannot hold all 64 bits, and koffi takes a bigint too. */
function pokeText(pid: number, at: number, word: Buffer): void {
  ownCall(ptrace, requests.pokeText, pid, at, word.readBigInt64LE() as unknown as number);
}
