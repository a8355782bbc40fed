/** The exit codes of verdicts. */

import type { Verdict } from '../../story/verdict.ts';

/** The exit code where something was not tested or judged: a CI can tell it from a failure. */
export const incompleteExitCode = 3;

export const exitCodeOf: Readonly<Record<Verdict, number>> = { passed: 0, failed: 1, incomplete: incompleteExitCode };
