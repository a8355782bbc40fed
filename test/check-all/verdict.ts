/** The decisions of `npm run check:all`: whether a part has passed, what is kept of its run, and the exit code. */

import type { Figures } from '../../bench/shared/measure.ts';
import type { PartResult } from './figures.ts';

/** What was observed of one run of a part. */
export interface PartRun {
  /** Null if a signal ended it. */
  readonly exitCode: number | null;
  /** The lines of JSON that it has written to `TROUPE_FIGURES`. */
  readonly handedOver: string;
  /** The commit at its start, with `+` if the sources had changes. */
  readonly commit: string;
  readonly commitAtEnd: string;
  readonly date: string;
  readonly machine: string;
}

/** Merges the figures of all lines. Returns undefined if there are none, or if a line is not an object of numbers. */
export function parseFigures(handedOver: string): Figures | undefined {
  const lines = handedOver.trim().split('\n').map(parseLine);
  return lines.every(isFigures) ? Object.assign({}, ...lines) : undefined;
}

function parseLine(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function isFigures(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const numbers = Object.values(value);
  return numbers.length > 0 && numbers.every(Number.isFinite);
}

/** Returns the result of a run. It has passed if it exited with 0 and handed over figures; without any it has crashed. */
export function judgeRun(run: PartRun): PartResult {
  const { date, machine } = run;
  const commit = commitOf(run);
  const figures = parseFigures(run.handedOver);
  if (figures === undefined) return { isPassed: false, commit, date, machine, figures: {}, crashedAt: commit };
  return { isPassed: run.exitCode === 0, commit, date, machine, figures };
}

/** A run whose sources changed under it is marked like one with uncommitted changes. */
function commitOf({ commit, commitAtEnd }: PartRun): string {
  return commit === commitAtEnd || commit.endsWith('+') ? commit : `${commit}+`;
}

/** Returns what to keep of a result. After a crash the docs still quote the earlier figures, but the part has failed. */
export function resultToKeep(result: PartResult, before: PartResult | undefined): PartResult | undefined {
  if (result.crashedAt === undefined) return result;
  return before && { ...before, isPassed: false, crashedAt: result.crashedAt };
}

/** Counts the parts that passed and failed, and returns the exit code with them. */
export function judgeAll(results: readonly Pick<PartResult, 'isPassed'>[]) {
  const passed = results.filter(({ isPassed }) => isPassed).length;
  const failed = results.length - passed;
  return { passed, failed, exitCode: failed === 0 ? 0 : 1 };
}
