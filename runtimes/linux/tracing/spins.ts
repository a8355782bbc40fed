/**
 * Finds a thread that spins: it waits for another one in a loop without a call. Its registers and its memory then run
 * through the same states again and again, so it can be stopped at the same one of them in every run, whenever the
 * search has begun.
 */

import { architecture } from '../processors/own-architecture.ts';
import type { Tracee } from './tracee.ts';

/** The longest round that is found, in instructions. */
export const roundMax = 2048;
/** The vector registers that a signal's frame keeps are within these bytes. */
const vectorBytes = 832;

/**
 * Steps through up to so many instructions, and returns whether the thread spins. `registers` are those of the real
 * process, before and afterwards. The program cannot tell these steps from its own.
 */
export function stopsInSpin(tracee: Tracee, registers: Int32Array, stepsMax: number): boolean {
  const vectorsOf = () => tracee.getVectors().toString('latin1', 0, vectorBytes);
  const vectors = vectorsOf();
  const round = [stateOf(registers)];
  /** What was at each place to which it has written. */
  const before: { at: number; bytes: Buffer }[] = [];
  const seen = new Set<string>();
  while (round.length <= stepsMax) {
    const written = architecture.writesOfNext(tracee, registers);
    if (written === undefined) return false;
    for (const [at, size] of written) {
      if (!seen.has(`${at} ${size}`)) before.push({ at, bytes: Buffer.from(tracee.peek(at, size)) });
      seen.add(`${at} ${size}`);
    }
    if (!tracee.step(registers)) return false;
    const isBack = stateOf(registers) === round[0] && isUnchanged(tracee, before) && vectorsOf() === vectors;
    if (isBack) return stepToLeast(tracee, registers, round);
    round.push(stateOf(registers));
  }
  return false;
}

function stateOf(registers: Int32Array): string {
  return architecture.withoutStop(registers).join();
}

/** Where places overlap, the earliest one has what was there at first. */
function isUnchanged(tracee: Tracee, before: readonly { at: number; bytes: Buffer }[]): boolean {
  const first = new Map<number, number>();
  for (const { at, bytes } of before) for (const [i, byte] of bytes.entries()) first.getOrInsert(at + i, byte);
  return before.every(({ at, bytes }) => tracee.peek(at, bytes.length).every((byte, i) => byte === first.get(at + i)));
}

/** Goes on to the least state that a round has only once. */
function stepToLeast(tracee: Tracee, registers: Int32Array, round: readonly string[]): boolean {
  const [least] =
    Map.groupBy(round.toSorted(), (state) => state)
      .values()
      .find(({ length }) => length === 1) ?? [];
  if (least === undefined) return false;
  for (let left = round.indexOf(least); left > 0; left--) tracee.step(registers);
  return true;
}
