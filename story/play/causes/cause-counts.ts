/** The causes of failed requests: their words, and how they are counted. */

import type { FailureKind } from '../../../protocol/messages/traffic.ts';
import type { Cause, CauseCode } from '../../../protocol/reasons/cause.ts';
import { clauseOf, describeFailureKind } from '../../../protocol/reasons/cause-words.ts';

/** Why a request has failed, and under what that is counted. */
export interface FailureCause extends Cause {
  readonly kind: keyof CauseCounts;
}

/** How many failed requests have each cause. */
export interface CauseCounts {
  /** By what they have waited for: `the CPU of node-2`. */
  waits?: Record<string, number>;
  /** By the error at the end of their chain of calls: `db refused the connection`. */
  errors?: Record<string, number>;
}

/** Returns a cause whose text completes "waited for". */
export function waitsFor(code: CauseCode, text: string): FailureCause {
  return { kind: 'waits', code, text };
}

/** Returns a wait for something that a cause holds up. */
export function heldUp(awaited: string, cause: Cause): FailureCause {
  return waitsFor(cause.code, `${awaited} (${clauseOf(cause)})`);
}

/** Returns a cause whose text completes "failed because". */
export function because(cause: Cause): FailureCause {
  return { kind: 'errors', code: cause.code, text: clauseOf(cause) };
}

/** Returns each cause with its count, in words that complete "requests". */
function wordsOf({ waits = {}, errors = {} }: CauseCounts): (readonly [text: string, count: number])[] {
  return [
    ...Object.entries(waits).map(([text, count]) => [`waited for ${text}`, count] as const),
    ...Object.entries(errors).map(([text, count]) => [`failed because ${text}`, count] as const),
  ];
}

/** Adds counts of causes to a sum. */
export function addCauses(sum: CauseCounts, more: Readonly<CauseCounts> | undefined): void {
  for (const kind of ['waits', 'errors'] as const) {
    for (const [text, count] of Object.entries(more?.[kind] ?? {})) {
      const counts = sum[kind] ?? {};
      counts[text] = (Object.hasOwn(counts, text) ? (counts[text] as number) : 0) + count;
      sum[kind] = counts;
    }
  }
}

/** Returns the sum of counts of causes. */
export function sumCauses(all: readonly Readonly<CauseCounts>[]): CauseCounts {
  const sum: CauseCounts = {};
  for (const one of all) addCauses(sum, one);
  return sum;
}

/** The share of failed requests from which on a cause is named. */
const leastNamedShare = 0.05;

/** Says in a sentence why the requests of a flow have failed; returns none where no cause stands out. */
export function describeCauses(name: string, failed: number, counts: CauseCounts): string[] {
  const parts = wordsOf(counts)
    .map(([text, count]) => [text, count / failed] as const)
    .filter(([, share]) => share >= leastNamedShare)
    .sort(([, a], [, b]) => b - a)
    .map(([text, share]) => `${Math.round(share * 100)}% ${text}`);
  return parts.length === 0 ? [] : [`${name}: of the failed requests, ${parts.join(', ')}`];
}

/** Returns the most common cause of failed requests, or else their most common kind, in words that complete "requests". */
export function mainCauseOf({
  waits = {},
  errors = {},
  failures,
}: CauseCounts & { failures: Partial<Record<FailureKind, number>> }): string {
  const explained = (counts: object) => Object.values(counts).reduce((sum, count) => sum + count, 0);
  // A call that has timed out reaches the client as a server error.
  const timeout = Math.min(explained(waits), failures.timeout ?? 0);
  const named: Partial<Record<string, number>> = {
    timeout,
    'http-error': explained(errors) + explained(waits) - timeout,
  };
  const all = [
    ...wordsOf({ waits, errors }),
    ...Object.entries(failures).map(
      ([kind, count]) => [describeFailureKind(kind as FailureKind, true), count - (named[kind] ?? 0)] as const,
    ),
  ];
  return all.sort(([, a], [, b]) => b - a)[0]?.[0] ?? '';
}
