/**
 * Goal: a sync or a request that waited for an answer when release 0.1.0 saved it goes on, and ends.
 *
 * Method: the trace has a saved state for each stage in which a controller or the API server waited. Each is continued
 * with what the actor received next.
 */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ActorSaved, TraceRecord } from '../../protocol/trace/records.ts';
import type { OutputDifference } from '../../replay/actor/actor-replayer.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { TraceReader } from '../../trace/trace-reader.ts';

const reader = new TraceReader(join(import.meta.dirname, 'traces/saved-states.troupe'));
const header = reader.header as TraceHeader;
const records: readonly TraceRecord[] = [...reader.records({})];

/** Continues a saved actor until the end of the trace. Returns what never ended of the work that was in progress. */
function continueFrom(saved: ActorSaved, at: number): readonly string[] {
  const isWanted = (address: string) => address === saved.address;
  const onDifference = (difference: OutputDifference) => {
    // The release decided otherwise here and there, but no request ends because nobody knows its stage.
    expect(JSON.stringify(difference.replayed ?? '')).not.toContain('InternalError');
  };
  const replay = new TraceReplay(header, isWanted, { onDifference });
  replay.resume(saved);
  const actor = replay.replayers.get(saved.address)?.actor;
  const worksOn = () => (actor?.definition.activities?.(actor.state) ?? []).map(({ about }) => about);
  let left = worksOn();
  expect(left).not.toEqual([]);
  for (const record of records.slice(at + 1)) {
    if (record.what === 'actor.saved') continue;
    replay.handleRecord(record);
    if (left.length > 0) left = left.filter((about) => worksOn().includes(about));
  }
  return left;
}

test('all that was in progress goes on', () => {
  const saved = records.flatMap((record, at) => (record.what === 'actor.saved' ? [{ record, at }] : []));
  const left = saved.flatMap(({ record, at }) => continueFrom(record, at).map((one) => `${record.address} ${one}`));
  expect(saved.length).toBeGreaterThan(30);
  expect(left).toEqual([]);
});
