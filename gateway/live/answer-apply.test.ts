/** Tests of what the live page may ask to be applied. */

import { expect, test } from 'vitest';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { answerApply, isApplyRequest } from './answer-apply.ts';

test('only a list of objects is a request to apply', () => {
  expect([null, 'apply', { do: 'apply' }, { do: 'fault', manifests: [] }].filter(isApplyRequest)).toEqual([]);
  expect(isApplyRequest({ do: 'apply', manifests: [] })).toBe(true);
});

test.each([
  [
    { apiVersion: 'v1', kind: 'Pot', metadata: { name: 'a' } },
    'Pot "a" cannot be applied: it needs a known kind and a name',
  ],
  [{ apiVersion: 'v1', kind: 'Pod' }, 'Pod "" cannot be applied: it needs a known kind and a name'],
  [null, 'an object "" cannot be applied: it needs a known kind and a name'],
])('%j is refused with what is wrong', async (object, message) => {
  const request = { do: 'apply', manifests: [object as never] } as const;
  await expect(answerApply({} as ClusterClient, '', request)).rejects.toThrow(message);
});
