/** Recordings of kwokctl that are damaged are refused with the line. */

import { expect, test } from 'vitest';
import { InputError } from '../../../protocol/text/input-error.ts';
import { readKwok } from './kwok.ts';

test.each([
  ['an alias without its anchor', 'apiVersion: v1\nkind: *gone\n'],
  ['lists that are nested too deeply', `apiVersion: v1\nkind: ${'['.repeat(20_000)}\n`],
  ['a version that is a number', 'apiVersion: 1\nkind: Pod\n'],
])('%s', async (_, text) => {
  const head = Buffer.from(text);
  async function* chunks() {
    yield head;
  }
  await expect(readKwok({ path: 'a.yaml', head, chunks: chunks() })).rejects.toThrow(InputError);
});
