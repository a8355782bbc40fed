/** A journal that is read in pieces: it reads as it does at once, whole or damaged, and at any size. */

import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { encodeBatch, encodeJournal, readJournal } from './journal.ts';
import { encodeFrame, frameAt, nextFrame } from './journal-frames.ts';
import { readLargeFile } from './large-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-large-file-'));
afterAll(() => rmSync(folder, { recursive: true }));
const path = join(folder, 'journal');

const records = ['first', Buffer.from('bytes that may share the memory of their piece'), 'x'.repeat(300), { last: 4 }];

function journalBytes(): Buffer {
  const { bytes, rest } = encodeJournal('id', []);
  const batches = records.map((record, i) =>
    encodeBatch('id', i + 2, [{ do: 'append', name: 'log', records: [record] }]),
  );
  return Buffer.concat([bytes, ...rest, ...batches]);
}

test.each([1, 7, 64, 500])('pieces of %i bytes give the same records as the whole file', (pieceBytes) => {
  const whole = journalBytes();
  const decayed = journalBytes();
  decayed.write('y', decayed.indexOf('xxx'));
  const torn = whole.subarray(0, -3);
  expect(readJournal(whole)?.files.get('log')?.records).toEqual(records);
  for (const bytes of [whole, decayed, torn]) {
    writeFileSync(path, bytes);
    expect(readLargeFile(path, readJournal, pieceBytes)).toEqual(readJournal(bytes));
  }
});

test('the next frame is found at any distance', () => {
  const frame = encodeFrame(1, 'found');
  for (let at = 4_080; at < 4_110; at++) expect(nextFrame(Buffer.concat([Buffer.alloc(at), frame]), 0)).toBe(at);
});

test('a frame beyond 4 GiB is read', () => {
  const at = 2 ** 32 + 100;
  const frame = encodeFrame(1, 'far');
  // All before the frame is a hole, which takes no room on the disk.
  const file = openSync(path, 'w');
  writeSync(file, frame, 0, frame.length, at);
  closeSync(file);
  const found = readLargeFile(path, (bytes) => frameAt(bytes, nextFrame(bytes, at - 200)));
  expect(found).toEqual({ kind: 1, payload: expect.any(Buffer), end: at + frame.length });
});

test('a large journal is written in pieces too', () => {
  const large = Array.from({ length: 8 }, (_, i) => String(i).repeat(600_000));
  const { bytes, rest, length } = encodeJournal('id', [{ do: 'replace', name: 'log', records: large }]);
  expect(Math.max(...rest.map((piece) => piece.length))).toBeLessThan(2 << 20);
  const read = readJournal(Buffer.concat([bytes, ...rest]));
  expect(read?.end).toBe(length);
  expect(read?.files.get('log')?.records).toEqual(large);
});
