/**
 * Watches the first code that a process generates, with which a JVM asks what its processor can do. Memory that may be
 * both written and executed allows only one of them for a while, so Troupe sees new code before it runs.
 */

import { type AddressRange, protections } from '../../../kernel/memory/address-space.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { architecture } from '../processors/own-architecture.ts';
import { patchesOf } from './code-patches.ts';
import type { Tracee } from './tracee.ts';

const { read, write, execute } = protections;
const everything = read | write | execute;
/** How often it looks at new code, and how far before and after the instruction that is about to run. */
const looksMax = 8;
const reachBytes = 2 * pageBytes;
/** Such code has no table of functions, so a single find may be a mistake. Questions to a processor come in numbers. */
const findsMin = 3;

export class GeneratedCode {
  readonly #tracee: Tracee;
  #ranges: readonly AddressRange[] = [];
  /** What the real process may do there now. */
  #protection = read | write;
  #looksLeft = looksMax;

  /** A fork goes on where its parent is. */
  constructor(tracee: Tracee, parent?: GeneratedCode) {
    this.#tracee = tracee;
    if (parent === undefined) return;
    this.#ranges = parent.#ranges;
    this.#protection = parent.#protection;
    this.#looksLeft = parent.#looksLeft;
  }

  /** Returns the protection that a new mapping of zeros gets in the real process. */
  admit({ start, end }: AddressRange, protection: number): number {
    if (protection !== everything || this.#looksLeft === 0) return protection;
    this.#ranges = [...this.#ranges, { start, end }];
    return this.#protection;
  }

  /** Ends the watch if it covers some of these addresses, before they are changed. Returns whether it did. */
  giveUp({ start, end }: AddressRange): boolean {
    if (!this.#ranges.some((range) => range.start < end && start < range.end)) return false;
    this.#protect(everything);
    this.#ranges = [];
    this.#looksLeft = 0;
    return true;
  }

  /** Returns whether a fault at an address is due to the watch. The thread can then go on. */
  handleFault(at: number): boolean {
    const range = this.#ranges.find(({ start, end }) => start <= at && at < end);
    if (range === undefined) return false;
    if (this.#looksLeft === 0) return this.giveUp(range);
    const runs = (this.#protection & execute) === 0;
    this.#protect(read | (runs ? execute : write));
    if (runs) this.#look(range, at - (at % 8));
    return true;
  }

  #look(range: AddressRange, at: number): void {
    this.#looksLeft--;
    const start = Math.max(range.start, at - reachBytes);
    const file = Buffer.from(this.#tracee.peek(start, Math.min(range.end, at + reachBytes) - start));
    const changed = architecture.replaceInstructions({ file, start: 0, end: file.length });
    if (changed.length < findsMin) return;
    for (const { offset, word } of patchesOf(file, changed)) this.#tracee.patch(start + offset, word);
  }

  #protect(protection: number): void {
    this.#protection = protection;
    for (const { start, end } of this.#ranges) this.#tracee.queue(['mprotect', start, end - start, protection]);
  }
}
