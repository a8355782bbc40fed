/** How many requests the traffic of a recorded run has lost, read from the states of its generators. */

import type { Measurements } from '../../actors/outside/traffic/measurements.ts';
import { unescapeToken } from '../../protocol/subjects.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { lifeOf } from '../walk/actor-life.ts';
import { TraceCursor } from '../walk/trace-cursor.ts';

/** The requests that have ended. */
export interface RequestCounts {
  readonly served: number;
  readonly failed: number;
}

/** The counts of one flow in both runs; undefined for a run that lacks the flow, or whose trace does not tell. */
export interface TrafficDifference {
  readonly name: string;
  readonly counts: readonly [RequestCounts | undefined, RequestCounts | undefined];
}

/** Returns the counts of the generators at these addresses, up to `toMs` after the beginning of each run. */
export function trafficOfBoth(
  a: TraceReader,
  b: TraceReader,
  addresses: Iterable<string>,
  toMs: number,
): TrafficDifference[] {
  return [...addresses].sort().map((address) => ({
    name: unescapeToken(address.split('.').at(-1) ?? ''),
    counts: [requestCounts(a, address, toMs), requestCounts(b, address, toMs)],
  }));
}

function requestCounts(reader: TraceReader, address: string, toMs: number): RequestCounts | undefined {
  if (reader.header === undefined) return undefined;
  const cursor = new TraceCursor(reader, reader.header);
  cursor.goTo(reader.beginMs + toMs);
  const life = lifeOf(cursor, address);
  if (life?.actor === undefined || !life.isExact) return undefined;
  const { seconds } = (life.actor.state as { measurements: Measurements }).measurements;
  const sum = (field: 'ok' | 'failed') => seconds.reduce((total, second) => total + second[field], 0);
  return { served: sum('ok'), failed: sum('failed') };
}
