/** Lines of changes whose fields have the wrong type are refused with the field. */

import { expect, test } from 'vitest';
import { LineError, readChangeLine } from './change-line.ts';

test.each([
  [{ create: null }, 'create must be an object'],
  [{ create: { apiVersion: {}, kind: 'Pod' } }, 'create.apiVersion must be a text'],
  [{ create: { apiVersion: 'v1', kind: 'Pod', metadata: { name: [] } } }, 'create.metadata.name must be a text'],
  [{ patch: { 'pod/a': 5 } }, 'patch.pod/a must be an object'],
  [{ delete: { toString: 1 } }, 'does not name an object'],
  [{ programs: 5 }, 'programs must be an object'],
])('%j', (change, message) => {
  const read = () => readChangeLine(JSON.stringify({ at: '5s', ...change }));
  expect(read).toThrow(LineError);
  expect(read).toThrow(message);
});
