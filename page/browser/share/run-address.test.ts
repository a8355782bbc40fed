/** Tests of the run in an address. */

import { expect, test } from 'vitest';
import { packValue } from './packed-value.ts';
import { AddressError, formatRun, parseRun } from './run-address.ts';

const inputs = [
  { atMs: 120_000.25, request: { do: 'fault', command: { fault: { kind: 'crash', target: { node: 'node-1' } } } } },
  { atMs: 130_000, line: 'kubectl scale deployment/shop --replicas 3' },
];

test.each([
  { story: 'guestbook', inputs: [] },
  { story: 'guestbook', seed: 'a b&c', inputs, liveMs: 140_000 },
  { story: { name: 'mine.yaml', text: 'name: "äöü ✓ <b>"\n'.repeat(500), files: { 'a/b.yaml': 'kind: Pod' } }, inputs },
])('a run that is written is read again', async (run) => {
  const text = await formatRun(run);
  expect(text).toMatch(/^[\w=&%+.-]+$/);
  expect(await parseRun(`#${text}&at=1500&node=node-1`)).toEqual(run);
});

test('an address without a run names none, also one of a live or an exported page', async () => {
  for (const hash of ['', '#', '#at=1500&node=node-1', '#0f3a&at=1500']) expect(await parseRun(hash)).toBeUndefined();
});

test('a link that was cut off or changed says so', async () => {
  const text = await formatRun({ story: { name: 'a', text: 'name: a', files: {} }, inputs });
  const cut = text.replace(/own=([^&]+)/, (_, packed: string) => `own=${packed.slice(0, -9)}`);
  await expect(parseRun(cut)).rejects.toThrow(/^The story in this link cannot be read\. It was truncated/);
  await expect(parseRun(text.slice(0, -9))).rejects.toThrow(/^The manual actions/);
  for (const wrong of [null, 1, [{ atMs: 'x', line: 'a' }], [{ atMs: 1 }], [{ atMs: 1, request: null }]])
    await expect(parseRun(`story=a&done=${await packValue(wrong)}`)).rejects.toThrow(AddressError);
  for (const wrong of [[], { name: 'a' }, { name: 'a', text: 'b', files: { c: 1 } }])
    await expect(parseRun(`own=${await packValue(wrong)}`)).rejects.toThrow(AddressError);
  await expect(parseRun('own=%%%')).rejects.toThrow(AddressError);
});

test('a short text that unpacks to a very long one is refused', async () => {
  const packed = await packValue({ name: 'a', text: ' '.repeat(20_000_001), files: {} });
  await expect(parseRun(`own=${packed}`)).rejects.toThrow(AddressError);
});
