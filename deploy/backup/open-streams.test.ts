/** A stream that is fetched in pieces is whole, or fails. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { OpenStreams, streamKeptMs } from './open-streams.ts';

const textOf = async (reading: Promise<Uint8Array>) => Buffer.from(await reading).toString();
const piecesOf = (...texts: string[]) => texts.map((text) => Buffer.from(text)).values();

test('a read can be repeated, but none can be left out', async () => {
  const streams = new OpenStreams();
  const id = streams.open(piecesOf('abc', '', 'de'));
  const read = (at: number) => textOf(streams.read(id, at, 2));
  expect(await Promise.all([0, 2, 3, 3, 5, 5].map(read))).toEqual(['ab', 'c', 'de', 'de', '', '']);
  await expect(read(6)).rejects.toThrow('interrupted');
});

test('a source that has failed never looks whole', async () => {
  const streams = new OpenStreams();
  const id = streams.open(
    (function* () {
      yield Buffer.from('a');
      throw new Error('the disk is gone');
    })(),
  );
  const [first, ...others] = await Promise.allSettled([0, 1, 1].map((at) => streams.read(id, at, 9)));
  expect([first?.status, ...others.map(({ status }) => status)]).toEqual(['fulfilled', 'rejected', 'rejected']);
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
