/** An instance of a Go binary. It runs from one idle moment to the next, and sees only what its `System` gives it. */

import { accessCodes } from './access-checks.ts';
import { RunawayWatch, type StackTop, stackBytesMax } from './runaway.ts';
import { type WasmImports, type WasmMemory, type WasmModule, wasm } from './web-assembly.ts';

/** The calls that a program makes in every step. To find them by name would take longer than to carry them out. */
export interface StepCalls {
  clock_time_get(clock: number, precision: bigint, at: number): number;
  idle(untilNs: bigint): void;
  pending(): number;
  isInterleaved(): boolean;
}

/** The world during one run. */
export interface System {
  begin(): void;
  /** Makes a system call of WASI, or calls the host for the package troupe. */
  call(name: string, memory: Buffer, args: readonly (number | bigint)[]): number | bigint | undefined;
  stepCalls(memory: Buffer): StepCalls;
  /** Makes a system call of Linux. Returns false if the goroutine has to wait. */
  enter(at: number, goroutine: number): boolean;
  /** Handles a report of the checks in `access-checks.ts`. */
  access(pointer: number, size: number, isWrite: boolean): void;
  /** The most bytes that the heap may have. */
  readonly heapBytesMax: number;
}

/** Thrown by a system call that ends the program. */
export class Exit extends Error {
  readonly code: number;

  constructor(code: number) {
    super('exit');
    this.code = code;
  }
}

/** Thrown by a system call after which the program cannot be simulated any further. */
export class Stop extends Error {}

/** A stop where Linux ends the program too. */
export class FatalSignal extends Stop {}

// The addresses of mappings. They are above the largest heap, and cost nothing until they are written.
export const mappedFrom = 2 ** 31;
export const mappedUntil = 2 ** 32 - 2 ** 26;
/** The unit in which an instance remembers the used parts of mappings. */
export const chunkBytes = 65_536;

/** How a run has ended, unless the program is idle. */
export type ProgramEnd =
  | { readonly is: 'exit'; readonly code: number; readonly isOutOfMemory: boolean }
  | { readonly is: 'loop' | 'recursion'; readonly stack: StackTop }
  | { readonly is: 'trap' | 'signal'; readonly message: string };

/** The part of the linear memory that can change, at one moment. It is the whole state of a program that is idle. */
export interface Image {
  readonly from: number;
  readonly bytes: Uint8Array;
  /** The used chunks of mappings by their addresses, and where the last mapping ends. */
  readonly chunks?: readonly (readonly [address: number, bytes: Uint8Array])[];
  readonly mappedEnd?: number;
}

/** What a binary exports. `metering.ts` adds the registers, and `access-checks.ts` the pointer. */
interface Exports {
  _start(): void;
  readonly memory: WasmMemory;
  readonly sp: { readonly value: number };
  readonly g: { readonly value: bigint };
  readonly rounds: { value: number };
  readonly pointer?: { readonly value: number };
}

const pageBytes = 65_536;
/** Growing is slow, and pages that nobody has written cost nothing. */
const growthBytes = 32 * 1024 * 1024;
const roundsPerTick = 1_000_000;
const roundsPerSample = 10_007;

export class GoInstance {
  readonly #exports: Exports;
  readonly #memory: WasmMemory;
  /** The size of the memory before the first run. The heap begins near its end. */
  readonly #heapStart: number;
  #heapEnd: number;
  #writableFrom = 0;
  /** The addresses of the chunks of mappings that may be other than zeros. */
  readonly #chunks = new Set<number>();
  #mappedEnd = 0;
  #buffer: Buffer = Buffer.alloc(0);
  #system!: System;
  #watch = new RunawayWatch();
  #isOutOfMemory = false;

  constructor(module: WasmModule) {
    const imports: WasmImports = { wasi_snapshot_preview1: {}, troupe: {} };
    for (const imported of wasm.Module.imports(module)) {
      const { name } = imported;
      (imports[imported.module] ?? {})[name] = (...args: (number | bigint)[]) => {
        this.#watch.countCall(name === 'random_get' ? Number(args[1]) : 0);
        return this.#system.call(name, this.bytes, args);
      };
    }
    Object.assign(imports.wasi_snapshot_preview1 ?? {}, {
      clock_time_get: (clock: number, precision: bigint, at: number) =>
        this.#stepCalls().clock_time_get(clock, precision, at),
    });
    Object.assign(imports.troupe ?? {}, {
      idle: (untilNs: bigint) => this.#stepCalls().idle(untilNs),
      syscall: (at: number, goroutine: number) => {
        this.#watch.countCall(0);
        return this.#system.enter(at, goroutine);
      },
      pending: () => this.#stepCalls().pending(),
      isInterleaved: () => this.#stepCalls().isInterleaved(),
      tick: (block: number, number: number) => this.#tick(block, number),
      mayGrow: (end: bigint) => this.#grow(Number(end)),
      writable: (from: number) => {
        this.#writableFrom = from;
      },
    });
    this.#exports = new wasm.Instance(module, imports).exports as Exports;
    this.#memory = this.#exports.memory;
    this.#heapStart = this.bytes.length;
    this.#heapEnd = this.#heapStart;
  }

  /** The largest size that the heap has had. WebAssembly never returns memory. */
  get heapBytes(): number {
    return this.#heapEnd - this.#heapStart;
  }

  get hasChecks(): boolean {
    return this.#exports.pointer !== undefined;
  }

  get bytes(): Buffer {
    // Growing detaches the old buffer.
    if (this.#buffer.length === 0) this.#buffer = Buffer.from(this.#memory.buffer);
    return this.#buffer;
  }

  /** Runs the program until no goroutine can continue. */
  run(system: System): ProgramEnd | undefined {
    this.#system = system;
    this.#watch = new RunawayWatch();
    this.#isOutOfMemory = false;
    this.#exports.rounds.value = roundsPerTick;
    try {
      system.begin();
      this.#exports._start();
      return undefined;
    } catch (error) {
      if (error instanceof Exit) return { is: 'exit', code: error.code, isOutOfMemory: this.#isOutOfMemory };
      if (error === this.#watch) return { is: 'loop', stack: this.#watch.loopingStack() };
      if (error instanceof RangeError && /call stack/.test(error.message))
        return { is: 'recursion', stack: this.#stackTop(4 * stackBytesMax) };
      if (error instanceof wasm.RuntimeError)
        return { is: 'trap', message: `WebAssembly has trapped: ${error.message}` };
      if (error instanceof Stop)
        return { is: error instanceof FatalSignal ? 'signal' : 'trap', message: error.message };
      throw error;
    }
  }

  /** Makes room for a mapping that ends at an address. */
  reserve(end: number): void {
    this.#mappedEnd = Math.max(this.#mappedEnd, end);
    this.#extend(end);
  }

  /** Makes a part of a mapping belong to the program's state. */
  use(address: number, size: number): void {
    for (let at = address - (address % chunkBytes); at < address + size; at += chunkBytes) this.#chunks.add(at);
  }

  /** Fills the mappings in a range with zeros. */
  clear(address: number, size: number): void {
    for (const at of this.#chunks)
      if (at >= address && at < address + size && this.#chunks.delete(at)) this.bytes.fill(0, at, at + chunkBytes);
  }

  copyImage(): Image {
    const copy = (from: number, to: number) => new Uint8Array(this.bytes.subarray(from, to));
    const chunks = [...this.#chunks].map((at) => [at, copy(at, at + chunkBytes)] as const);
    const bytes = copy(this.#writableFrom, this.#heapEnd);
    return { from: this.#writableFrom, bytes, chunks, mappedEnd: this.#mappedEnd };
  }

  /** Takes the state of a program, which may have run in another instance. */
  loadImage({ from, bytes, chunks = [], mappedEnd = 0 }: Image): void {
    this.clear(mappedFrom, mappedUntil - mappedFrom);
    this.#mappedEnd = 0;
    this.reserve(mappedEnd);
    for (const [address, chunk] of chunks) {
      this.use(address, chunkBytes);
      this.bytes.set(chunk, address);
    }
    const end = from + bytes.length;
    this.#extend(end);
    this.bytes.set(bytes, from);
    if (this.#heapEnd > end) this.bytes.fill(0, end, this.#heapEnd);
    this.#writableFrom = from;
    this.#heapEnd = end;
  }

  /** Returns to the state before the first run. `unused` is an instance of the same binary that never runs. */
  reset(unused: GoInstance): void {
    this.loadImage({ from: this.#writableFrom, bytes: unused.bytes.subarray(this.#writableFrom) });
  }

  #stepCalls(): StepCalls {
    this.#watch.countCall(0);
    return this.#system.stepCalls(this.bytes);
  }

  #extend(end: number): void {
    const lacking = end - this.bytes.length;
    if (lacking > 0) this.#memory.grow(Math.ceil((lacking + growthBytes) / pageBytes));
  }

  #grow(end: number): boolean {
    if (end <= this.#heapEnd) return true;
    if (end - this.#heapStart > this.#system.heapBytesMax) {
      this.#isOutOfMemory = true;
      return false;
    }
    this.#extend(end);
    this.#heapEnd = end;
    return true;
  }

  #tick(block: number, number: number): number {
    const watch = this.#watch;
    if (number === accessCodes.read || number === accessCodes.write) {
      this.#system.access(this.#exports.pointer?.value ?? 0, block >>> 0, number === accessCodes.write);
      return 0;
    }
    if (number === 0 || !watch.countRounds(roundsPerTick)) return roundsPerTick;
    const { sp, g } = this.#exports;
    const stack = BigUint64Array.of(BigInt(number * 65_536 + block), ...this.#stackTop(stackBytesMax - 8));
    watch.sample({ goroutine: Number(g.value), sp: sp.value, stack });
    if (watch.isDone) throw watch;
    return roundsPerSample;
  }

  #stackTop(size: number): StackTop {
    const from = this.#exports.sp.value - (this.#exports.sp.value % 8);
    return new BigUint64Array(this.#memory.buffer.slice(from, Math.min(from + size, this.#heapEnd)));
  }
}
