/** The memory of a Go program as the kernel sees it: that of its instance, with the mappings above the heap. */

import { fail } from '../../../kernel/calls/errors.ts';
import type { Memory } from '../../../kernel/linux/memory.ts';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import { type GoInstance, mappedFrom } from '../wasm/instance.ts';
import type { Mappings } from './mappings.ts';

/** PATH_MAX */
const textBytesMax = 4096;

export class LinearMemory implements Memory {
  readonly #instance: GoInstance;
  readonly #mappings: Mappings;

  constructor(instance: GoInstance, mappings: Mappings) {
    this.#instance = instance;
    this.#mappings = mappings;
  }

  read(pointer: number, size: number): Buffer {
    const memory = this.#instance.bytes;
    const at = pointer < mappedFrom ? pointer : this.#mappings.expose(pointer, size);
    if (size < 0 || (size > 0 && (at <= 0 || at + size > memory.length))) fail('Bad address');
    return memory.subarray(at, at + size);
  }

  readText(pointer: number): string {
    const at = pointer % 2 ** 32;
    const start = this.#instance.bytes.subarray(at, at + textBytesMax);
    return decodeBytes(start.subarray(0, start.includes(0) ? start.indexOf(0) : undefined));
  }

  fill(pointer: number, size: number, produce: (into: Buffer) => number): number {
    return produce(this.read(pointer, size));
  }
}
