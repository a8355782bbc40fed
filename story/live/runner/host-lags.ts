/** Finds the failures of a story that may be due to the lag between real hosts, and not to its cluster. */

import type { TrafficSecond } from '../../../protocol/messages/traffic.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { RunOutcome } from '../../outcome.ts';

/** A moment at which a message between two hosts was late. Times are ms of the cluster's time, since the start. */
export interface HostLag {
  readonly atMs: number;
  readonly delayMs: number;
  readonly hosts: readonly [string, string];
}

/** The results of a flow, by seconds since the start. */
export interface LaggedFlow {
  readonly name: string;
  readonly timeoutMs: number;
  readonly seconds: readonly Pick<TrafficSecond, 'at' | 'failures'>[];
}

/** A request crosses between hosts about this often, with its connection. */
const crossings = 4;
/** The timeouts of servers and proxies are not known. A lag from this many ms on may reach one. */
const serverLagMs = 50;

/** Returns a sentence for each flow whose failures, and for each failed latency whose requests, fell into a stall. */
export function describeStalls(
  lags: readonly HostLag[],
  flows: readonly LaggedFlow[],
  verdicts: RunOutcome['verdicts'],
): string[] {
  const latencies = verdicts.flatMap(({ asks = [] }) =>
    asks.flatMap((question) => {
      const own = question.about === 'latency' ? lagsIn(lags, question.fromMs, question.toMs, 0) : [];
      return own.length === 0 ? [] : `the latencies include ${describeLags(own)}`;
    }),
  );
  const sentences = [...flows.flatMap((flow) => describeFailures(lags, flow) ?? []), ...new Set(latencies)];
  return sentences.map(
    (text) => `the verdict may be wrong: ${text}; use less busy machines, or run it in virtual time`,
  );
}

function describeFailures(lags: readonly HostLag[], { name, timeoutMs, seconds }: LaggedFlow): string | undefined {
  const hit = seconds.flatMap(({ at, failures }) => {
    const during = (leastMs: number) => lagsIn(lags, at, at + 1000 + timeoutMs, leastMs);
    return [
      { at, count: failures.timeout ?? 0, lags: failures.timeout ? during(timeoutMs / crossings) : [] },
      { at, count: failures['http-error'] ?? 0, lags: failures['http-error'] ? during(serverLagMs) : [] },
    ].filter((one) => one.lags.length > 0);
  });
  if (hit.length === 0) return undefined;
  const count = hit.reduce((sum, one) => sum + one.count, 0);
  const total = seconds.flatMap(({ failures }) => Object.values(failures)).reduce((sum, one) => sum + one, 0);
  const times = listWords([...new Set(hit.map(({ at }) => formatElapsed(Math.max(0, at))))], 5);
  const stalls = describeLags(hit.flatMap((one) => one.lags));
  return `${count} of ${plural(total, 'failed request', 'failed requests')} of ${name}, in the seconds from ${times}, fell into ${stalls}`;
}

/** A lag is noticed at its end. */
function lagsIn(lags: readonly HostLag[], fromMs: number, toMs: number, leastMs: number): HostLag[] {
  return lags.filter(({ atMs, delayMs }) => delayMs >= leastMs && atMs >= fromMs && atMs - delayMs <= toMs);
}

function describeLags(lags: readonly HostLag[]): string {
  const hosts = [...new Set(lags.flatMap((one) => one.hosts))].sort();
  const longestMs = lags.reduce((most, { delayMs }) => Math.max(most, delayMs), 0);
  return `stalls of up to ${Math.round(longestMs)} ms between the hosts ${listWords(hosts)}`;
}
