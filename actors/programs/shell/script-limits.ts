/**
 * What a script costs its container, and how much of one Troupe simulates. `docs/reference/images.md` states these figures.
 *
 * Work is the effort of the simulation, counted in builtin commands such as `i=$((i+1))`.
 */

import { checkCount, LimitError } from '../../../kernel/files/limits.ts';

/** CPU times of BusyBox 1.35 on a Xeon with 2.6 GHz: a builtin, a subshell, a program's start, and a byte through a pipe. */
export const builtinCpuMs = 0.0015;
export const forkCpuMs = 0.4;
export const programCpuMs = 0.6;
export const byteCpuMs = 0.000_005;

/** The work after which a script lets others run, and the most that one call of a program may do. */
export const stepWork = 2000;
export const callWorkMax = 500_000;

/** The work that a script may do at its real speed, and what it may do in each ms after that. */
export const fullSpeedWork = 4_000_000;
export const workPerMs = 5;

const mebibyte = 1024 * 1024;
/** The longest word, variable or line, and the most input of a program that needs all of it at once. */
export const textBytesMax = 16 * mebibyte;
export const wordsMax = 1_000_000;
export const processesMax = 2000;
const nestingMax = 200;

/** @throws LimitError if a text of this size is too long */
export function checkSize(bytes: number, bytesMax = textBytesMax): void {
  if (bytes > bytesMax) throw new LimitError(`a text of more than ${bytesMax / mebibyte} MiB`);
}

/** @throws LimitError if commands or expressions are nested too deeply */
export function checkNesting(depth: number): void {
  checkCount(depth, nestingMax, 'levels of nesting');
}
