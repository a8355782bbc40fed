/** The measurements of a traffic generator, by second. */

import { ownField } from '../../../protocol/copy-object.ts';
import { latencyBucket } from '../../../protocol/latency-buckets.ts';
import type { FailureKind, TrafficSecond } from '../../../protocol/messages/traffic.ts';

/** What a generator has counted. */
export interface Measurements {
  /** In order. A second without requests has no entry. */
  seconds: TrafficSecond[];
  /** The requests of `seconds` that ended in a later second than they were sent in, in the order of their ends. */
  late?: LateResults[];
  byServer: Record<string, number>;
}

/** The requests that were sent in the second `at`, and ended in the second `endedAt`. */
export interface LateResults extends TrafficSecond {
  endedAt: number;
}

/** Counts a successful response, in the second when its request was sent. */
export function countAnswer(measurements: Measurements, sentAt: number, latencyMs: number, server: string): void {
  const bucket = latencyBucket(latencyMs);
  addAnswer(secondOf(measurements, sentAt), bucket);
  const late = lateResultsOf(measurements, sentAt, sentAt + latencyMs);
  if (late !== undefined) addAnswer(late, bucket);
  measurements.byServer[server] = (ownField(measurements.byServer, server) ?? 0) + 1;
}

function addAnswer(results: TrafficSecond, bucket: number): void {
  results.ok += 1;
  results.latency[bucket] = (results.latency[bucket] ?? 0) + 1;
}

/** Counts a failure, in the second when its request was sent. Returns how many of the kind were in that second. */
export function countFailure(measurements: Measurements, sentAt: number, endedAt: number, kind: FailureKind): number {
  const late = lateResultsOf(measurements, sentAt, endedAt);
  if (late !== undefined) addFailure(late, kind);
  return addFailure(secondOf(measurements, sentAt), kind);
}

function addFailure(results: TrafficSecond, kind: FailureKind): number {
  const count = (results.failures[kind] ?? 0) + 1;
  results.failed += 1;
  results.failures[kind] = count;
  return count;
}

/** Counts what a failed request has waited for, in the second when it was sent. */
export function countWait(measurements: Measurements, sentAt: number, waitsFor: string): void {
  const second = secondOf(measurements, sentAt);
  second.waits ??= {};
  second.waits[waitsFor] = (second.waits[waitsFor] ?? 0) + 1;
}

/** Counts a retry, in the second when it was sent. */
export function countRetry(measurements: Measurements, sentAt: number): void {
  const second = secondOf(measurements, sentAt);
  second.retries = (second.retries ?? 0) + 1;
}

/** Returns the entry of a second. The search starts at the end, since few requests take long. */
function secondOf({ seconds }: Measurements, sentAt: number): TrafficSecond {
  const at = wholeSecond(sentAt);
  let i = seconds.length;
  while (i > 0 && (seconds[i - 1] as TrafficSecond).at > at) i -= 1;
  const found = seconds[i - 1];
  if (found?.at === at) return found;
  const second: TrafficSecond = { at, ok: 0, failed: 0, failures: {}, latency: {} };
  seconds.splice(i, 0, second);
  return second;
}

/** Returns the entry for a request that ends now; undefined if it was sent in this second. */
function lateResultsOf(measurements: Measurements, sentAt: number, now: number): LateResults | undefined {
  const at = wholeSecond(sentAt);
  if (now < at + 1000) return undefined;
  const endedAt = wholeSecond(now);
  measurements.late ??= [];
  const last = measurements.late.findLast((one) => one.endedAt < endedAt || one.at === at);
  if (last?.endedAt === endedAt) return last;
  const results: LateResults = { at, endedAt, ok: 0, failed: 0, failures: {}, latency: {} };
  measurements.late.push(results);
  return results;
}

/** Returns the start of the second that contains a time. */
export function wholeSecond(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}
