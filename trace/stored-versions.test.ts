import { expect, test } from 'vitest';
import { storedVersionsIn } from './stored-versions.ts';

const kv = { key: '/registry/pods/default/web' };

test.each([
  ['key.changed', { events: [{ kv }] }],
  ['kv.ranged', { kvs: [kv] }],
  ['kv.committed', { results: [{ op: 'put', kv }, { op: 'delete' }] }],
])('%s shows its versions, and none once its body has been cut down', (type, body) => {
  expect(storedVersionsIn({ type, body })).toMatchObject([{ kv }]);
  expect(storedVersionsIn({ type, body: {} })).toEqual([]);
});
