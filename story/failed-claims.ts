/** The claims that have failed in a run, in one form for all that show them. */

import type { CauseChain, FailedClaim } from '../protocol/reasons/cause.ts';
import type { Violation } from './invariants/cluster/violation.ts';
import type { CrashLog, EarlyStop, RunOutcome } from './outcome.ts';

/** A failed claim, with the one part of the outcome that it comes from. */
export interface ClaimSource {
  readonly claim: FailedClaim;
  readonly violation?: Violation;
  /** The place of an expectation among the verdicts. */
  readonly index?: number;
  readonly stop?: EarlyStop;
}

/** Returns the first violation of each invariant, then the expectations by their times, and last the step that has failed. */
export function failedClaimsOf({ verdicts, stop, invariants }: RunOutcome): ClaimSource[] {
  const violations = Map.groupBy(invariants?.violations ?? [], ({ invariant }) => invariant);
  const ofInvariants = [...violations.values()].map(([violation]) => ({
    claim: claimOfViolation(violation!),
    violation: violation!,
  }));
  const ofVerdicts = verdicts.flatMap(({ holds, expected, seen, atMs }, index) =>
    holds ? [] : { claim: { text: expected, seen, atMs }, index },
  );
  ofVerdicts.sort((a, b) => a.claim.atMs - b.claim.atMs);
  return [...ofInvariants, ...ofVerdicts, ...(stop ? [{ claim: claimOfStop(stop), stop }] : [])];
}

export function claimOfViolation({ invariant, what, atMs }: Violation): FailedClaim {
  return { text: invariant, seen: what, atMs };
}

export function claimOfStop({ what, atMs }: EarlyStop): FailedClaim {
  return { text: 'the story could not continue', seen: what, atMs };
}

/** Returns the logs of the crashed containers whose exception no account quotes. */
export function unquotedCrashes(logs: readonly CrashLog[] = [], accounts: readonly CauseChain[] = []): CrashLog[] {
  const quoted = new Set(accounts.map(({ exception }) => exception?.[0]?.witnesses?.[0]?.object));
  return logs.filter(({ pod }) => !quoted.has(`pod/${pod}`));
}
