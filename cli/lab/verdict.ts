/** The last line and the exit code of `troupe lab run` and `troupe lab explore`. */

import { plural } from '../../protocol/text/counts.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { interruptedExitCode } from '../live/until-signal.ts';
import { incompleteExitCode } from '../shared/exit-codes.ts';

export interface LabResult {
  readonly failed: number;
  readonly played: number;
  readonly missing: number;
  /** How many seeds are incomplete, and how the story can accept that. */
  readonly incomplete?: { readonly trials: number; readonly acceptance: string } | undefined;
  /** What is to be so sometimes, and was not so with any seed. */
  readonly unseen: readonly string[];
  /** What a pass adds about warnings and assumptions. */
  readonly suffix: string;
}

export function describeResult(
  colours: TextOutput['colours'],
  { failed, played, missing, incomplete, unseen, suffix }: LabResult,
): string {
  const rest = missing === 0 ? '' : `; ${missing} were not run`;
  if (failed > 0) return `${colours.bold(colours.red('FAILED'))}   ${failed} of ${played} seeds${rest}`;
  if (missing > 0) return `${colours.bold(colours.yellow('STOPPED'))}   none of ${played} seeds failed${rest}`;
  if (unseen.length > 0)
    return `${colours.bold(colours.red('FAILED'))}   no seed failed, but these "sometimes" expectations never held: ${unseen.join(', ')}`;
  if (incomplete !== undefined)
    return `${colours.bold(colours.yellow('INCOMPLETE'))}   ${incomplete.trials} of ${plural(played, 'seed', 'seeds')}; ${incomplete.acceptance}`;
  return `${colours.bold(colours.green('PASSED'))}   ${played === 1 ? 'the seed' : `all ${played} seeds`}${suffix}`;
}

/** Returns the exit code. A lab that was stopped before its last seed never passes. */
export function exitCodeOfLab({ failed, missing, incomplete, unseen }: LabResult): number {
  if (failed > 0 || unseen.length > 0) return 1;
  if (missing > 0) return interruptedExitCode;
  return incomplete === undefined ? 0 : incompleteExitCode;
}

export interface SearchResult {
  /** How many runs have finished. The first one has no faults. */
  readonly runs: number;
  /** For how many reasons they have failed. */
  readonly reasons: number;
  /** Whether a signal has ended it before its runs or its time were over. */
  readonly isInterrupted: boolean;
  /** Whether anything runs that may have a fault. */
  readonly hasTargets: boolean;
  /** If it is incomplete: how the story can accept that. */
  readonly acceptance?: string | undefined;
  /** What a pass adds about what it could not check, and about warnings and assumptions. */
  readonly suffix: string;
}

export function describeSearch(
  colours: TextOutput['colours'],
  { runs, reasons, isInterrupted, hasTargets, acceptance, suffix }: SearchResult,
): string {
  const stopped = colours.bold(colours.yellow('STOPPED'));
  if (reasons > 0)
    return `${colours.bold(colours.red('FAILED'))}   for ${reasons === 1 ? 'one reason' : `${reasons} reasons`}`;
  if (runs === 0) return `${stopped}   no run finished in that time`;
  if (isInterrupted) return `${stopped}   nothing had failed after ${plural(runs, 'run', 'runs')}${suffix}`;
  if (!hasTargets) return `${stopped}   no fault was injected: nothing that runs may have one`;
  if (acceptance !== undefined) return `${colours.bold(colours.yellow('INCOMPLETE'))}   nothing failed; ${acceptance}`;
  const caveat = runs === 1 ? ' in the only run, which had no faults' : '';
  return `${colours.bold(colours.green('PASSED'))}   nothing failed${caveat}${suffix}`;
}

/** Returns the exit code. A search never passes if it was interrupted, has finished no run, or could inject no fault. */
export function exitCodeOfSearch({ runs, reasons, isInterrupted, hasTargets, acceptance }: SearchResult): number {
  if (reasons > 0) return 1;
  if (runs === 0 || isInterrupted) return interruptedExitCode;
  if (!hasTargets) return 1;
  return acceptance === undefined ? 0 : incompleteExitCode;
}
