/** Tests of which messages share a frame: the order between each pair of actors comes first. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { WireMessage } from '../../protocol/message.ts';
import { isAddress } from '../../protocol/subjects.ts';
import { PUBLISHED, REQUEST, SEND, STREAM_OPEN } from '../core/envelope.ts';
import { FlushBatch } from './flush-batch.ts';

let seq = 0;
const envelope = (from: string, to: string, role: number = SEND): WireMessage => ({
  type: 'word.said',
  body: undefined,
  from,
  to,
  seq: ++seq,
  causeFrom: '',
  causeSeq: 0,
  sentAt: 0,
  request: 0,
  stream: 0,
  place: 0,
  note: undefined,
  role,
});

const batchOf = (...envelopes: WireMessage[]): string[] => {
  const batch = new FlushBatch((subject) => !isAddress(subject));
  for (const one of envelopes) batch.add(one);
  return batch.take().map(({ subject, envelopes }) => `${subject} ${envelopes.length}`);
};

const one = 'c.node.b.one';
const two = 'c.node.b.two';
const group = 'c.master.apiserver';

describe('a batch', () => {
  it('puts all messages to one address into one frame, whatever else is sent meanwhile', () => {
    expect(batchOf(envelope('a', one), envelope('a', two), envelope('b', one), envelope('a', one))).toEqual([
      `${one} 3`,
      `${two} 1`,
    ]);
  });

  it('starts another frame when a sender has sent something to a group in between', () => {
    expect(batchOf(envelope('a', one), envelope('a', group), envelope('b', one), envelope('a', one))).toEqual([
      `${one} 2`,
      `${group} 1`,
      `${one} 1`,
    ]);
    expect(batchOf(envelope('a', group), envelope('a', one), envelope('b', group), envelope('a', group))).toEqual([
      `${group} 2`,
      `${one} 1`,
      `${group} 1`,
    ]);
  });

  it('distributes requests to a group over several frames, and gives each stream opening its own', () => {
    expect(batchOf(...Array.from({ length: 40 }, (_, i) => envelope(`a${i}`, group, REQUEST)))).toEqual([
      `${group} 16`,
      `${group} 16`,
      `${group} 8`,
    ]);
    expect(batchOf(...Array.from({ length: 3 }, (_, i) => envelope(`a${i}`, group, STREAM_OPEN)))).toHaveLength(3);
  });

  it('keeps published messages apart from sent ones', () => {
    expect(batchOf(envelope('a', group), envelope('a', group, PUBLISHED))).toEqual([`${group} 1`, `${group} 1`]);
  });

  it('never lets a message overtake an earlier one of the same pair, whatever subjects they use', async () => {
    const sends = fc.array(
      fc.record({
        from: fc.constantFrom('a', 'b'),
        to: fc.constantFrom(one, two, group, 'c.news'),
        role: fc.constantFrom(SEND, REQUEST, STREAM_OPEN, PUBLISHED),
      }),
      { maxLength: 60 },
    );
    await fc.assert(
      fc.property(sends, (all) => {
        const batch = new FlushBatch((subject) => !isAddress(subject));
        for (const { from, to, role } of all) batch.add(envelope(from, to, role));
        const sent = batch.take().flatMap(({ envelopes, isShared }) => envelopes.map((held) => ({ held, isShared })));
        expect(sent).toHaveLength(all.length);
        sent.forEach(({ held, isShared }, i) => {
          for (const later of sent.slice(i + 1)) {
            if (later.held.from !== held.from) continue;
            const mayMeet = isShared || later.isShared || later.held.to === held.to;
            if (mayMeet) expect(later.held.seq).toBeGreaterThan(held.seq);
          }
        });
      }),
    );
  });
});
