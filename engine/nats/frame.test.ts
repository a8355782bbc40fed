/** Tests of frames: any damage is detected, and large ones are reassembled from their fragments, or dropped. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FragmentReassembly } from './fragment-reassembly.ts';
import {
  COMPLETE,
  FRAGMENT,
  FrameError,
  type FrameFragment,
  headerBytes,
  readFragment,
  readFrameHeader,
  splitIntoFragments,
  writeFrameHeader,
} from './frame.ts';

const frameOf = (content: Uint8Array): Uint8Array => {
  const frame = new Uint8Array(headerBytes + content.length);
  frame.set(content, headerBytes);
  return writeFrameHeader(frame, COMPLETE);
};

describe('a frame', () => {
  it('is read as it was written', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (content) => {
        expect(readFrameHeader(frameOf(content))).toEqual({ kind: COMPLETE, content });
      }),
    );
  });

  it('is refused with any bit flipped, cut short or extended', () => {
    const content = Uint8Array.from({ length: 40 }, (_, i) => i * 7);
    const frame = frameOf(content);
    for (let bit = 0; bit < frame.length * 8; bit++) {
      const damaged = frame.slice();
      damaged[bit >> 3] = (damaged[bit >> 3] as number) ^ (1 << (bit & 7));
      expect(() => readFrameHeader(damaged)).toThrow(FrameError);
    }
    for (let length = 0; length < frame.length; length++)
      expect(() => readFrameHeader(frame.subarray(0, length))).toThrow(FrameError);
    expect(() => readFrameHeader(Uint8Array.of(...frame, 0))).toThrow(FrameError);
  });
});

describe('a large frame', () => {
  const content = Uint8Array.from({ length: 10_000 }, (_, i) => i % 251);
  const fragments = (number: number, source = 7n): FrameFragment[] =>
    splitIntoFragments(content, { source, number }, FRAGMENT, 1_000).map((frame) => {
      expect(frame.length).toBeLessThanOrEqual(1_000);
      return readFragment(readFrameHeader(frame).content);
    });
  const joinAll = (joining: FragmentReassembly, all: readonly FrameFragment[], nowMs = 0) => {
    const results = all.map((fragment) => joining.add(fragment, nowMs));
    return {
      wholes: results.flatMap(({ frame }) => (frame === undefined ? [] : [frame])),
      lost: results.reduce((sum, { lost }) => sum + lost, 0),
    };
  };

  it('is reassembled from its fragments, even with several sources at once', () => {
    const joining = new FragmentReassembly(100_000);
    const here = fragments(1, 7n);
    const there = fragments(1, 8n);
    const mixed = here.flatMap((fragment, i) => [fragment, there[i] as FrameFragment]);
    expect(joinAll(joining, mixed)).toEqual({ wholes: [content, content], lost: 0 });
    expect(joining.bytes).toBe(0);
  });

  it('counts as lost once when any fragment is lost, and the next frame is not affected', () => {
    for (let missing = 0; missing < fragments(1).length; missing++) {
      const joining = new FragmentReassembly(100_000);
      const some = fragments(1).filter((_, i) => i !== missing);
      const { wholes, lost } = joinAll(joining, [...some, ...fragments(2)]);
      expect(wholes).toEqual([content]);
      // A frame whose beginning is lost leaves nothing to count.
      expect(lost).toBe(missing === 0 ? 0 : 1);
      expect(joining.bytes).toBe(0);
    }
  });

  it('is dropped after a while if it stays incomplete', () => {
    const joining = new FragmentReassembly(100_000);
    joinAll(joining, fragments(1).slice(0, 3), 1_000);
    expect(joining.sweep(5_000)).toBe(0);
    expect(joining.sweep(12_000)).toBe(1);
    expect(joining.bytes).toBe(0);
  });

  it('is refused when it needs more memory than allowed', () => {
    const joining = new FragmentReassembly(15_000);
    joinAll(joining, fragments(1, 1n).slice(0, 3), 0);
    expect(joinAll(joining, fragments(1, 2n), 100)).toEqual({ wholes: [], lost: 1 });
    // Dropping the frame that waited too long makes room.
    expect(joinAll(joining, fragments(2, 2n), 20_000)).toEqual({ wholes: [content], lost: 1 });
  });
});
