/** What an outage has cost: how long requests failed, or the measure that its story defines. */

import type { TrafficSecond } from '../../protocol/messages/traffic.ts';
import type { Story } from '../format/story.ts';
import type { CustomMeasure, FlowImpact, OutageImpact } from '../outcome.ts';
import type { RunContext } from './run-context.ts';

/** Failures that are at most so many ms apart belong to one period: with few requests, not every second has one. */
const gapMsMax = 10_000;

/** Returns the impact: the first measure of the story, or else the requests. Undefined where it has neither. */
export function outageImpact(context: RunContext, [measure]: readonly CustomMeasure[]): OutageImpact | undefined {
  if (measure !== undefined) return { measure };
  const { story, meter } = context;
  const flows = judgedFlows(story, meter.names).map((name) => flowImpact(name, meter.secondsOfFlow(name, context)));
  return flows.length === 0 ? undefined : { flows };
}

/** Returns the flows that expectations name, or else all. The others are only load. */
export function judgedFlows({ expect = [] }: Story, names: readonly string[]): readonly string[] {
  const named = expect.flatMap(({ traffic }) => (traffic === undefined ? [] : [traffic.of]));
  return named.length === 0 || named.includes(undefined) ? names : names.filter((name) => named.includes(name));
}

/** Adds up the periods in which requests of a flow have failed. */
export function flowImpact(name: string, all: readonly Pick<TrafficSecond, 'at' | 'ok' | 'failed'>[]): FlowImpact {
  const impact = { name, seconds: 0, requests: 0, failed: 0 };
  let lastFailureAt = Number.NEGATIVE_INFINITY;
  let answeredSince = 0;
  for (const { at, ok, failed } of all.toSorted((a, b) => a.at - b.at)) {
    if (failed === 0) {
      answeredSince += ok;
      continue;
    }
    const goesOn = at - lastFailureAt <= gapMsMax;
    impact.seconds += goesOn ? (at - lastFailureAt) / 1000 : 1;
    impact.requests += (goesOn ? answeredSince : 0) + ok + failed;
    impact.failed += failed;
    lastFailureAt = at;
    answeredSince = 0;
  }
  return impact;
}
