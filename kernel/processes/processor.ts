/** What the kernel needs of the machine on which programs really run: registers and memory. Threads are named by their ids. */

import type { Abi } from '../linux/abi.ts';
import type { AddressRange } from '../memory/address-space.ts';
import type { SharedPages } from '../memory/shared-memory.ts';
import type { SignalInfo } from '../signal-queues.ts';

/** The time that a running thread reads without a call. Each reading adds `readingNs`. */
export interface ThreadClock {
  /** The monotonic time of the node. */
  nowNs: number;
  readingNs: number;
  /** By how much the wall clock is ahead of that. */
  wallOffsetUs: number;
}

/** Where the instructions for random numbers get theirs. */
export interface Chance {
  random(): number;
}

export type RegisterName = 'stack' | 'threadPointer' | 'instruction' | 'result';

export interface PendingCall {
  readonly number: number;
  readonly args: readonly number[];
}

/** Why a thread has stopped. */
export type ThreadStop =
  | ({ readonly is: 'call' } & PendingCall)
  | { readonly is: 'fault'; readonly info: SignalInfo }
  /** It has read the clock for as long as it may. */
  | { readonly is: 'late' }
  /** It is in a loop that only another thread or a signal can end. */
  | { readonly is: 'spinning' }
  /** Its process has used so much real CPU time since the last such stop. They come at other places in every run. */
  | { readonly is: 'busy'; readonly cpuMs: number };

/** `stack_t`. */
export interface SignalStack {
  readonly start: number;
  readonly flags: number;
  readonly size: number;
}

/** What a signal's frame keeps beside the registers. */
export interface SignalContext {
  readonly mask: bigint;
  readonly stack: SignalStack;
}

export interface SignalFrame extends SignalContext {
  readonly info: SignalInfo;
  readonly handler: number;
  /** Where it returns to, or 0 if the program has left that to Linux. */
  readonly restorer: number;
  /** The top of another stack for the handler. */
  readonly stackTop: number | undefined;
}

/** What a mapping shows: a real file, or a piece of `SharedPages`. Without one it has zeros. */
export interface Backing {
  readonly from: string | number;
  readonly offset: number;
  readonly isShared: boolean;
}

export interface Processor {
  readonly abi: Abi;
  /** `e_machine` of its programs, and what they get of it in their auxiliary vector. */
  readonly elfMachine: number;
  readonly auxiliaryVector: readonly (readonly [type: number, value: number])[];
  readonly shared: SharedPages;

  /** Makes a thread with empty memory. */
  start(thread: number): void;
  /** Makes a thread with the registers of another, and its memory or a copy of that. */
  clone(parent: number, child: number, sharesMemory: boolean): void;
  /** Memory ends with its last thread. */
  end(thread: number): void;
  run(thread: number, clock: ThreadClock, chance: Chance): ThreadStop;

  getRegister(thread: number, name: RegisterName): number;
  setRegister(thread: number, name: RegisterName, value: number): void;
  /** Lets a thread make its last call again. */
  repeatCall(thread: number): void;
  /** Both return nothing true if the stack has no room, or no frame. */
  enterHandler(thread: number, frame: SignalFrame): boolean;
  leaveHandler(thread: number): SignalContext | undefined;

  /** Returns fewer bytes if the memory ends. The next use of the processor overwrites them. */
  peek(thread: number, at: number, size: number): Buffer;
  /** Returns whether all bytes could be written. */
  write(thread: number, at: number, bytes: Uint8Array): boolean;
  map(thread: number, range: AddressRange, protection: number, backing?: Backing): void;
  unmap(thread: number, range: AddressRange): void;
  protect(thread: number, range: AddressRange, protection: number): void;
  /** Forgets what was written to private pages. */
  discard(thread: number, range: AddressRange): void;
  move(thread: number, range: AddressRange, to: number): void;

  /** Returns the private memory that has been touched: that of a thread, or with `usedBytes` that of all, and the shared. */
  bytesOf(thread: number): number;
  usedBytes(): number;
  /** As `usedBytes() > bytes`, but quick while much room is left. */
  usesMoreThan(bytes: number): boolean;
}
