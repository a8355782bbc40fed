/** The exit code of `troupe check`. */

import { type ComparedReport, conclusionOf, isPartial, needsReview } from '../../check/report/base.ts';
import { interruptedExitCode } from '../live/until-signal.ts';
import { incompleteExitCode } from '../shared/exit-codes.ts';

/** That is the exit code for bad input too: a CI can tell it from a finding. */
export const notJudgedExitCode = incompleteExitCode;
const exitCodes = { passed: 0, failed: 1, 'not-judged': notJudgedExitCode } as const;

/** What has happened besides the report. */
export interface CheckEnding {
  readonly isInterrupted: boolean;
  /** Whether all files that the user asked for were written. */
  readonly isWritten: boolean;
  /** How many of the failing findings were fixed in the user's files. */
  readonly fixed?: { readonly count: number; readonly of: number } | undefined;
}

/** Returns the exit code. A check that has judged everything, and has fixed all that it found, passes. */
export function exitCodeOfCheck(report: ComparedReport, { isInterrupted, isWritten, fixed }: CheckEnding): number {
  if (isInterrupted) return interruptedExitCode;
  if (!isWritten) return notJudgedExitCode;
  const isAllJudged = report.obstacles.length === 0 && report.verdict !== 'not-judged' && !isPartial(report);
  const isAllFixed = fixed !== undefined && fixed.of > 0 && fixed.count === fixed.of;
  if (!isAllJudged || !isAllFixed) return exitCodes[conclusionOf(report)];
  return needsReview(report) ? notJudgedExitCode : 0;
}
