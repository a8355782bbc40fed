/** An index that its writer has got wrong is refused, so that the blocks are found without it. */

import { expect, test } from 'vitest';
import { decodeIndex, encodeIndex } from './index-block.ts';
import { IndexBuilder } from './trace-index.ts';
import { MalformedError } from './value-reader.ts';

test('an index with a block without a place is refused', () => {
  const { index } = new IndexBuilder();
  const blocks = [{ number: 1, at: Number.NaN, end: 9, records: 1, fromMs: 0, toMs: 0, kinds: 1 }];
  expect(() => decodeIndex(encodeIndex({ ...index, blocks }))).toThrow(MalformedError);
});
