/** A stream that is fetched in pieces is whole, or fails. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { OpenStreams, streamKeptMs } from './open-streams.ts';

const piecesOf = (...texts: string[]) => texts.map((text) => Buffer.from(text)).values();

test('a read can be repeated, but none can be left out', () => {
  const streams = new OpenStreams();
  const id = streams.open(piecesOf('abc', '', 'de'));
  const read = (at: number) => Buffer.from(streams.read(id, at, 2)).toString();
  expect([0, 2, 3, 3, 5, 5].map(read)).toEqual(['ab', 'c', 'de', 'de', '', '']);
  expect(() => read(6)).toThrow('interrupted');
});

test('a source that has failed never looks whole', () => {
  const streams = new OpenStreams();
  const id = streams.open(
    (function* () {
      yield Buffer.from('a');
      throw new Error('the disk is gone');
    })(),
  );
  expect(streams.read(id, 0, 9)).toHaveLength(1);
  expect(() => streams.read(id, 1, 9)).toThrow('the disk is gone');
  expect(() => streams.read(id, 1, 9)).toThrow('interrupted');
});

test('one that is neither read nor kept is given up', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const streams = new OpenStreams();
  const id = streams.open(piecesOf('a'));
  for (let i = 0; i < 3; i++) {
    vi.advanceTimersByTime(streamKeptMs - 1);
    streams.keep(id);
  }
  vi.advanceTimersByTime(streamKeptMs);
  expect(() => streams.keep(id)).toThrow('interrupted');
});
