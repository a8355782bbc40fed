/** Plays a script on the kernel, as a runtime does. Each call has a thread of its own, and time passes after it. */

import { decodeBytes } from '../../../protocol/byte-text.ts';
import { fail } from '../../calls/errors.ts';
import { isWait } from '../../calls/waits.ts';
import type { Host } from '../../host.ts';
import type { KernelState } from '../../kernel-state.ts';
import { callLinux } from '../linux-calls.ts';
import { LinuxKernel } from '../linux-kernel.ts';
import type { Memory } from '../memory.ts';
import { x86Abi } from '../x86-64-abi.ts';
import { type CallAnswer, memoryStart, Script, type ScriptCall } from './scripts.ts';

/** Enough for packets, for a sync, and for asking again for a lock. */
const gapMs = 100;
const sleepMs = 1500;

/** As the memory of another process, it only hands out copies, and takes back no more than a call says it has written. */
function memoryOf(bytes: Buffer): Memory {
  const view = (at: number, size: number) => {
    const start = at - memoryStart;
    if (size === 0) return Buffer.alloc(0);
    return start < 0 || size < 0 || start + size > bytes.length
      ? fail('Bad address')
      : bytes.subarray(start, start + size);
  };
  return {
    read: (at, size) => Buffer.from(view(at, size)),
    readText: (at) => decodeBytes(view(at, bytes.indexOf(0, at - memoryStart) - (at - memoryStart))),
    fill(at, size, produce) {
      const target = view(at, size);
      const copy = Buffer.alloc(size);
      return copy.copy(target, 0, 0, produce(copy));
    },
  };
}

class ScriptKernel extends LinuxKernel {
  readonly abi = x86Abi;
  readonly memory: Memory;
  readonly #answers: CallAnswer[];

  constructor(host: Host, state: KernelState, memory: Memory, answers: CallAnswer[]) {
    super(host, state, { print() {} });
    this.memory = memory;
    this.#answers = answers;
  }

  raise(): void {
    Object.assign(this.#answers[this.thread - 1] ?? {}, { hasSigpipe: true });
  }

  exit(): never {
    throw new Error('a script must not exit');
  }
}

export class ScriptPlayer {
  readonly #script: Script;
  readonly #answers: CallAnswer[] = [];
  #nextMs = 0;
  /** Whether the last call repeats, and has not failed at once yet. */
  #isRepeating = false;

  constructor(lines: readonly string[]) {
    this.#script = new Script(lines);
  }

  get transcript(): string[] {
    return this.#script.transcribe(this.#answers, this.#script.memory);
  }

  /** Makes the next call if it is due, and those of woken threads. Returns when the next is due, or undefined at the end. */
  step(host: Host, state: KernelState): number | undefined {
    const { calls, memory } = this.#script;
    const answers = this.#answers;
    const kernel = new ScriptKernel(host, state, memoryOf(memory), answers);
    if (host.monotonic() >= this.#nextMs) {
      if (!this.#isRepeating && answers.length === calls.length) return undefined;
      if (!this.#isRepeating) answers.push({});
      const { number, repeats } = calls[answers.length - 1] as ScriptCall;
      this.#nextMs = host.monotonic() + (number === undefined ? sleepMs : gapMs);
      this.#isRepeating = this.#call(kernel, answers.length) > 0 && repeats;
      while (this.#isRepeating && this.#call(kernel, answers.length) > 0);
    }
    const { woken } = state.waits;
    for (let thread = woken.shift(); thread !== undefined; thread = woken.shift()) this.#call(kernel, thread);
    kernel.finish();
    return this.#nextMs;
  }

  /** Makes the call of a line, counted from 1. */
  #call(kernel: ScriptKernel, thread: number): number {
    const { number, args } = this.#script.calls[thread - 1] as ScriptCall;
    const result = number === undefined ? 0 : callLinux(kernel, thread, number, args);
    if (isWait(result)) return 0;
    Object.assign(this.#answers[thread - 1] ?? {}, { result, delay: this.#answers.length - thread });
    return result;
  }
}
