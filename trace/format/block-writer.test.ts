/** Tests that a block keeps the times of its records, on each host's own clock and on the common one. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readRecords } from './block-reader.ts';
import { type BlockContent, BlockWriter } from './block-writer.ts';

const clocks = fc.record({
  host: fc.constantFrom('a', 'b'),
  baseMs: fc.constantFrom(0, 1_000_000),
  offsetMs: fc.constantFrom(0, 250, -4000),
});
/** Moments on the common clock, some of which are between two µs. */
const moments = fc.integer({ min: 0, max: 2 ** 31 }).map((ticks) => 1_000_000 + ticks / 1024);
const blocks = fc.array(fc.array(fc.record({ clock: clocks, clockMs: moments }), { minLength: 1 }), { maxLength: 2 });

test('hosts whose clocks are ahead or behind agree on the time of each record, and on the period of its block', async () => {
  const keepsTimes = fc.property(blocks, (all) => {
    const writer = new BlockWriter({ host: '', baseMs: 0, offsetMs: 0 });
    for (const steps of all) {
      const written = steps.map(({ clock, clockMs }) => ({
        host: clock.host,
        atMs: clockMs + clock.offsetMs,
        clockMs,
      }));
      for (const { clock, clockMs } of steps) {
        writer.setClock(clock);
        writer.stepped('c.client.user', 'tick', true, 'idle', clockMs + clock.offsetMs);
      }
      const { bytes, fromMs, toMs } = writer.finishBlock() as BlockContent;
      const commonMs = steps.map(({ clockMs }) => clockMs);
      expect([fromMs, toMs]).toEqual([Math.min(...commonMs), Math.max(...commonMs)]);
      expect([...readRecords(Buffer.from(bytes))]).toMatchObject(written);
    }
  });
  await fc.assert(keepsTimes, { numRuns: 50 });
});
