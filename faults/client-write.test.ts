/** Goal: a text such as `delete statefulsets/web #2` selects the writes that a reader would expect. */

import { expect, test } from 'vitest';
import { parseWriteSelector } from '../protocol/kubernetes/client-requests.ts';
import { describeWrite } from './client-write.ts';

const ofRabbit = { verb: 'update', resource: 'rabbitmqclusters.rabbitmq.com', name: 'r' };

test.each([
  ['delete statefulsets/web', { verb: 'delete', resource: 'statefulsets.apps', name: 'web' }, true],
  ['delete sts/web-*', { verb: 'delete', resource: 'statefulsets.apps', name: 'web-1' }, true],
  ['* shop/sts/web', { verb: 'patch', resource: 'statefulsets.apps', name: 'web' }, false],
  ['update rabbitmqclusters/r status', ofRabbit, false],
  ['update rabbitmqclusters/r', ofRabbit, true],
])('%s', (text, write, isMeant) => {
  const complete = { namespace: 'default', subresource: '', ...write } as never;
  expect(parseWriteSelector(text)?.matches(complete)).toBe(isMeant);
});

test('a description selects its own write', () => {
  const write = { verb: 'patch', resource: 'pods', namespace: 'shop', name: 'web', subresource: 'status' } as const;
  expect(describeWrite(write)).toBe('patch shop/pods/web status');
  expect(parseWriteSelector(`${describeWrite(write)} #3`)?.matches(write)).toBe(true);
  expect(parseWriteSelector(`${describeWrite(write)} #3`)?.nth).toBe(3);
});

test('what is no write is refused', () => {
  for (const text of ['', 'get pods/web', 'delete web', 'delete pods/web #0'])
    expect(parseWriteSelector(text)).toBeUndefined();
});
