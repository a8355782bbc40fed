/** A host whose recorder has made an error does not end the recording of all hosts. */

import { expect, test } from 'vitest';
import { encodeBlock } from '../format/frame.ts';
import { ReceivedBlocks } from './received-blocks.ts';

test('the records of a malformed block count as lost', () => {
  const head = { kind: 'records', number: 0, records: 3, recordsBefore: 0, fromMs: 0, toMs: 0 } as const;
  const bytes = encodeBlock(head, Buffer.from('no tables'));
  const block = { host: 'a', recording: 'r', reachedMs: 5, epochMs: 0, blocks: 1, records: 3, dropped: 0, bytes };
  const received = new ReceivedBlocks();
  expect(received.decodeBlock(block, 0)).toMatchObject([
    { what: 'records.lost', count: 3, why: 'a block arrived corrupted' },
  ]);
});
