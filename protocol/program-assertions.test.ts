import { expect, test } from 'vitest';
import { mergeAssertions } from './program-assertions.ts';

const listed = { kind: 'Sometimes', message: 'it votes', place: 'raft.go:7', isReached: false } as const;
const reached = { ...listed, isReached: true };

test('an assertion stays reached when a restarted program lists it again', () => {
  expect(mergeAssertions([listed, reached, listed])).toEqual([reached]);
});

test('one with a computed message is counted once, under the message that a run has seen', () => {
  const unnamed = { ...listed, message: '' };
  const elsewhere = { ...unnamed, place: 'raft.go:9' };
  expect(mergeAssertions([unnamed, elsewhere, reached])).toEqual([elsewhere, reached]);
});
