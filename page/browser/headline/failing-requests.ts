/** How many of the last requests fail, and to whom. */

import { ownField } from '../../../protocol/copy-object.ts';
import type { RequestCount } from '../../snapshot/cluster-change.ts';
import { type DescribedCluster, shortReason } from './unready-pods.ts';

/** The requests that count are those of the last seconds, in ms. */
const recentMs = 10_000;
const largestDivisor = 10;
/** The wholes of shares: `1 in 4`. */
const divisors = [2, 3, 4, 5, largestDivisor];

/** Describes the requests that fail now; undefined where all are answered. */
export function describeFailures({ requests, reasons }: DescribedCluster, atMs: number): string | undefined {
  const recent = [...requests].map(([service, counts]) => ({ service, ...sumRecent(counts, atMs) }));
  const asked = recent.filter(({ answered, failed }) => answered + failed > 0);
  const failing = asked.filter(({ failed }) => failed > 0);
  const [worst] = failing.toSorted((a, b) => b.failed - a.failed);
  if (worst === undefined) return undefined;
  if (failing.length > 1) {
    const answered = asked.reduce((sum, one) => sum + one.answered, 0);
    const failed = asked.reduce((sum, one) => sum + one.failed, 0);
    return describeShare(failed, answered + failed, '');
  }
  const to = asked.length === 1 ? '' : ` to ${worst.service.replace(/^default\//, '')}`;
  const reason = reasons.get(`Service ${worst.service}`);
  const why = reason === undefined ? '' : `, because ${shortReason(reason.text)}`;
  return `${describeShare(worst.failed, worst.answered + worst.failed, to)}${why}`;
}

/** Returns whether a node has failed to answer requests lately. */
export function failsOn(node: string, requests: DescribedCluster['requests'], atMs: number): boolean {
  return [...requests.values()]
    .flat()
    .some((count) => isRecent(count, atMs) && (ownField(count.nodes, node)?.[1] ?? 0) > 0);
}

/** Returns whether a second counts for what is so now. It is told when it is over. */
function isRecent(count: RequestCount, atMs: number): boolean {
  return count.atMs >= atMs - recentMs - 1000 && count.atMs <= atMs;
}

/** Sums up counts of requests. */
export function sumOf(counts: readonly RequestCount[]): RequestSum {
  let [answered, failed] = [0, 0];
  for (const count of counts) {
    answered += count.answered;
    failed += count.failed;
  }
  return { answered, failed };
}

/** How many requests were answered, and how many failed. */
export interface RequestSum {
  readonly answered: number;
  readonly failed: number;
}

/** Sums up the requests of now. All shares of the page are made of them, so that they agree. */
export function sumRecent(counts: readonly RequestCount[], atMs: number): RequestSum {
  return sumOf(counts.filter((count) => isRecent(count, atMs)));
}

/** Writes a share in the words that are grasped at once: `1 in 4 requests fails`. */
export function describeShare(failed: number, all: number, to: string): string {
  const share = failed / all;
  if (failed === all) return `every request${to} fails`;
  if (share < 1 / (2 * largestDivisor)) return `${Math.max(1, Math.round(share * 100))}% of the requests${to} fail`;
  if (share > 1 - 1 / (2 * largestDivisor)) return `nearly every request${to} fails`;
  let best: readonly [number, number] = [1, 2];
  for (const whole of divisors) {
    const part = Math.min(whole - 1, Math.max(1, Math.round(share * whole)));
    // A larger divisor has to be clearly better.
    if (Math.abs(part / whole - share) < Math.abs(best[0] / best[1] - share) - 0.03) best = [part, whole];
  }
  const [part, whole] = best;
  return `${part} in ${whole} requests${to} ${part === 1 ? 'fails' : 'fail'}`;
}
