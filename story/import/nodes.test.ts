/** Tests of the nodes of an imported cluster. */

import { expect, test } from 'vitest';
import { nodeGroupsFor } from './nodes.ts';

test('there are nodes for all pods, but never more than Kubernetes supports', () => {
  const spec = { containers: [{ name: 'c', image: 'nginx', resources: { requests: { cpu: '1' } } }] };
  const countFor = (change: number) => nodeGroupsFor([{ atMs: 0, change, template: { spec } } as never], {})[0]?.count;
  expect(countFor(10)).toBe(4);
  expect(countFor(2_000_000_000)).toBe(5_000);
});
