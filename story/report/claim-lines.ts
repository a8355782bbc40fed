/** Prints the claims of a run. One that has failed stands above its account, if it has one. */

import { answerLines, claimLines, newClaimsOf } from '../../protocol/reasons/answer-lines.ts';
import type { FailedClaim } from '../../protocol/reasons/cause.ts';
import { formatElapsed, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import { claimOfStop, claimOfViolation } from '../failed-claims.ts';
import type { RunOutcome } from '../outcome.ts';
import { printCalls } from './warning-lines.ts';

/** Prints all claims that have no account, and the faults that have had no effect. Returns whether there was such a claim. */
export function printClaims(output: TextOutput, outcome: RunOutcome): boolean {
  const { print, width, colours } = output;
  const { verdicts, sometimes, faults, stop, invariants, causes = [] } = outcome;
  const explained = causes.flatMap(({ claims = [] }) => claims);
  const isOpen = (text: string) => !explained.some((claim) => claim.text === text);
  const printHeld = (claim: FailedClaim) => {
    for (const line of claimLines(claim, width, '✓')) print(line.replace(/^✓/, colours.green));
  };
  const listed = verdicts.filter(({ holds, expected }) => holds || isOpen(expected));
  for (const { expected: text, holds, seen, atMs } of listed)
    if (holds) printHeld({ text, seen, atMs });
    else printFailed(output, { text, seen, atMs });
  for (const { expected, seen, atMs } of sometimes) {
    if (atMs !== undefined) printHeld({ text: `${expected} (sometimes)`, seen, atMs });
    else print(colours.yellow(`! never true in this run: ${expected}: ${seen}`));
  }
  for (const { what, atMs, touched } of faults)
    if (touched === 0) print(colours.yellow(`! ${formatElapsed(atMs)}  had no effect: ${what}`));
  const stops = stop === undefined ? [] : [claimOfStop(stop)].filter(({ text }) => isOpen(text));
  for (const claim of stops) printFailed(output, claim);
  const violations = (invariants?.violations ?? []).filter(({ invariant }) => isOpen(invariant));
  printViolations(output, violations);
  return listed.length + stops.length + violations.length > 0;
}

/** Prints each account below the claims that it explains. */
export function printAccounts(output: TextOutput, { causes = [], invariants, why, whyHint }: RunOutcome): void {
  const { print, width } = output;
  const claimsOfEach = newClaimsOf(causes);
  for (const [i, answer] of causes.entries()) {
    for (const claim of claimsOfEach[i] ?? []) {
      const violations = (invariants?.violations ?? []).filter(({ invariant }) => invariant === claim.text);
      if (violations.length > 0) printViolations(output, violations);
      else printFailed(output, claim);
    }
    // With a hint, the search for the trigger is still to come.
    for (const line of [...answerLines({ ...answer, history: [] }, width, whyHint === undefined), '']) print(line);
  }
  const notes = [causes.length === 0 ? why?.join(' ') : undefined, whyHint].filter((note) => note !== undefined);
  for (const note of notes) for (const line of [...wrap(note, width), '']) print(line);
}

function printViolations(output: TextOutput, violations: NonNullable<RunOutcome['invariants']>['violations']): void {
  for (const violation of violations) {
    printFailed(output, claimOfViolation(violation));
    printCalls(output, violation.calls);
  }
}

function printFailed({ print, width, colours }: TextOutput, claim: FailedClaim): void {
  for (const line of claimLines(claim, width)) print(colours.red(line));
}
