/** How many of the last requests fail, and to whom. */

import { ownField } from '../../../protocol/copy-object.ts';
import type { RequestCount } from '../../snapshot/cluster-change.ts';
import { ofVisitors } from '../../snapshot/service-calls.ts';
import { formatRate, formatShare } from '../words.ts';
import { type DescribedCluster, shortReason } from './unready-pods.ts';

/** The requests that count are those of the last seconds, in ms. */
const recentMs = 10_000;
/** The wholes of shares: `1 in 4`. */
const divisors = [2, 3, 4, 5, 6, 7, 8, 9, 10];

/** Describes the requests that fail now; undefined where all are answered. */
export function describeFailures({ requests, reasons }: DescribedCluster, atMs: number): string | undefined {
  const recent = [...requests].map(([service, counts]) => ({ service, ...sumRecent(counts, atMs) }));
  const asked = recent.filter(({ answered, failed }) => answered + failed > 0);
  const failing = asked.filter(({ failed }) => failed > 0);
  const [worst] = failing.toSorted((a, b) => b.failed - a.failed);
  if (worst === undefined) return undefined;
  if (failing.length > 1) {
    const { answered, failed } = sumForVisitors(requests, atMs);
    const empty = failing.filter(({ service }) => reasons.has(`Service ${service}`));
    const name = empty.length === 1 ? empty[0]!.service.replace(/^default\//, '') : undefined;
    if (failed > 0)
      return `${describeShare(failed, answered + failed, '')}${name === undefined ? '' : `, and ${name} has no ready pod`}`;
    return `requests to ${failing.length} Services fail, but clients are not affected`;
  }
  const to = asked.length === 1 ? '' : ` to ${worst.service.replace(/^default\//, '')}`;
  const reason = reasons.get(`Service ${worst.service}`);
  const why = reason === undefined ? '' : `, because ${shortReason(reason.text)}`;
  return `${describeShare(worst.failed, worst.answered + worst.failed, to)}${why}`;
}

/** Sums up the requests of now that visitors have sent; without visitors, all of them. */
export function sumForVisitors(requests: DescribedCluster['requests'], atMs: number): RequestSum {
  const recent = [...requests.values()].flat().filter((count) => isRecent(count, atMs));
  const own = ofVisitors(recent);
  return sumOf(own.length > 0 ? own : recent);
}

/** Returns the requests a second of now. Traffic that has just begun is measured from its beginning. */
export function rateOf(counts: readonly RequestCount[], atMs: number): number {
  const { answered, failed } = sumRecent(counts, atMs);
  const sinceMs = Math.floor(atMs / 1000) * 1000 - Math.min(...counts.map((count) => count.atMs));
  return (answered + failed) / (Math.max(1000, Math.min(recentMs, sinceMs)) / 1000);
}

/** Describes the requests of now: `4.3 requests/s, 75.0% answered`. */
export function describeTraffic(counts: readonly RequestCount[], atMs: number): string {
  const { answered, failed } = sumRecent(counts, atMs);
  if (answered + failed === 0) return 'no requests';
  return `${formatRate(rateOf(counts, atMs))} requests/s, ${formatShare(answered, answered + failed)} answered`;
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
  let answered = 0;
  let failed = 0;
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

/** Writes a share in the words that are grasped at once, `1 in 4 requests fails`, if they agree with its percentage. */
export function describeShare(failed: number, all: number, to: string): string {
  const share = failed / all;
  if (failed === all) return `every request${to} fails`;
  if (share > 0.95) return `nearly every request${to} fails`;
  const whole = divisors.find(
    (one) => Math.round(share * one) > 0 && Math.abs(Math.round(share * one) / one - share) < 0.005,
  );
  if (whole === undefined) return `${Math.max(1, Math.round(share * 100))}% of the requests${to} fail`;
  const part = Math.round(share * whole);
  return `${part} in ${whole} requests${to} ${part === 1 ? 'fails' : 'fail'}`;
}
