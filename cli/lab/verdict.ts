/** The last line and the exit code of `troupe lab run`. */

import type { TextOutput } from '../../protocol/text/text-output.ts';
import { interruptedExitCode } from '../live/until-signal.ts';

export interface LabResult {
  readonly failed: number;
  readonly played: number;
  readonly missing: number;
  /** What is to be so sometimes, and was not so with any seed. */
  readonly unseen: readonly string[];
  /** What a pass adds about warnings and assumptions. */
  readonly suffix: string;
}

export function describeResult(
  colours: TextOutput['colours'],
  { failed, played, missing, unseen, suffix }: LabResult,
): string {
  const rest = missing === 0 ? '' : `; ${missing} were not run`;
  if (failed > 0) return `${colours.bold(colours.red('FAILED'))}   ${failed} of ${played} seeds${rest}`;
  if (missing > 0) return `${colours.bold(colours.yellow('STOPPED'))}   none of ${played} seeds failed${rest}`;
  if (unseen.length > 0)
    return `${colours.bold(colours.red('FAILED'))}   no seed failed, but these "sometimes" expectations never held: ${unseen.join(', ')}`;
  return `${colours.bold(colours.green('PASSED'))}   ${played === 1 ? 'the seed' : `all ${played} seeds`}${suffix}`;
}

/** Returns the exit code. A lab that was stopped before its last seed never passes. */
export function exitCodeOfLab({ failed, missing, unseen }: LabResult): number {
  if (failed > 0 || unseen.length > 0) return 1;
  return missing > 0 ? interruptedExitCode : 0;
}
