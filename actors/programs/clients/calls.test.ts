/** Which kind of data an adapter's calls are for. */

import { expect, test } from 'vitest';
import { findDataKind } from './calls.ts';

test('an adapter needs exactly one pair of calls', () => {
  expect(findDataKind(['entries', 'append', 'maintain'])).toEqual({ kind: 'log' });
  expect(findDataKind(['write'])).toEqual({ problem: expect.stringContaining('has write, but needs write and read') });
  expect(findDataKind(['write', 'read', 'add', 'members'])).toEqual({
    problem: expect.stringContaining('keep one pair'),
  });
});
