/** The reasons of failed runs, with the rule that decides whether two runs failed for the same one. */

import { findCrashReason } from '../../../protocol/crash-reason.ts';
import type { Violation } from '../../../story/invariants/cluster/violation.ts';
import type { CrashLog, RunOutcome, TimedOutWait } from '../../../story/outcome.ts';
import { InvariantViolated, type RunResult } from './run-once.ts';

/** A reason of a failure. */
export interface FailureReason {
  /** In words, as it was in this run. */
  readonly what: string;
  /** The same in all runs that failed for this reason: without numbers and names that differ between runs. */
  readonly group: string;
  /** Whether the story could not continue: a target did not exist, or a condition was not reached in time. */
  readonly isOfStory?: true;
  readonly timedOut?: TimedOutWait;
  /** What lies behind it: why the requests of its expectation have failed, or the last line of a container that has crashed. */
  readonly cause?: string;
}

/** Returns the reasons of a failed run, the earliest first; empty where it has not failed. */
export function reasonsOf({ outcome, error }: RunResult): FailureReason[] {
  return outcome === undefined ? [reasonOfError(error)] : reasonsOfOutcome(outcome);
}

/** Returns a reason from a text in which anything may differ between runs. */
export function reasonOfText(what: string): FailureReason {
  return { what, group: patternOf(what) };
}

/** Sorted by time, since later failures are often consequences of the first. */
function reasonsOfOutcome({ verdicts, stop, invariants, crashLogs = [] }: RunOutcome): FailureReason[] {
  const crash = crashLogs.at(-1);
  const crashed = crash && describeCrash(crash);
  const stopped =
    stop === undefined
      ? []
      : [{ ...stop, group: stop.timedOut?.what ?? patternOf(stop.what), isOfStory: true } as const];
  const violated = (invariants?.violations ?? []).map((one) => ({ atMs: one.atMs, ...reasonOfViolation(one) }));
  // Expectations are grouped by their full text: two may differ only in a number.
  const broken = verdicts
    .filter(({ holds }) => !holds)
    .map(({ expected, seen, atMs, lost }) => {
      const cause = lost === undefined ? crashed : `most failed requests ${lost.cause}`;
      return { atMs, what: `${expected}: ${seen}`, group: expected, ...(cause !== undefined && { cause }) };
    });
  return [...violated, ...stopped, ...broken].sort((a, b) => a.atMs - b.atMs).map(({ atMs, ...reason }) => reason);
}

/** Describes a crash by the line in which its program says why it ends. Go and Node.js print that above their stacks. */
export function describeCrash({ pod, exitCode, lines }: CrashLog): string {
  const sentence = lines.at(findCrashReason(lines.map((text) => ({ text })))) ?? '';
  return `pod/${pod} exited with ${exitCode}: ${sentence}`;
}

function reasonOfViolation({ invariant, what }: Violation): FailureReason {
  return { what: `${invariant}: ${what}`, group: invariant };
}

/** Only the first line is used: it names the actor and the error. The others help to find the cause. */
function reasonOfError(error: unknown): FailureReason {
  if (error instanceof InvariantViolated) return reasonOfViolation(error.violation);
  const said = error instanceof Error ? error.message : String(error);
  return reasonOfText(said.split('\n', 1)[0] ?? '');
}

/** Replaces what differs between runs: uids, generated names and numbers. */
export function patternOf(text: string): string {
  const uid = /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g;
  return withoutNames(text.replace(uid, '*')).replace(/\d+([.,:]\d+)*/g, '*');
}

/** Replaces the numbered or generated ends of names: `node-3` becomes `node-*`. */
export function withoutNames(text: string): string {
  return text.replace(/-(\d+|[bcdfghjklmnpqrstvwxz2456789]{5,10})\b/g, '-*');
}

/** The text of the claim that stands for all invariants. */
export const invariantsClaim = 'no cluster invariant was violated';
