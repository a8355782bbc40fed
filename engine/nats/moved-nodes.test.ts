/** When a host tells the others of a machine that has started or ended on it. */

import { expect, test } from 'vitest';
import { MovedNodes } from './moved-nodes.ts';

test('messages for a machine that has ended repeat the announcement, once a second, until it returns', () => {
  const announced: string[] = [];
  const nodes = new MovedNodes((address) => announced.push(address));
  const arrivals = [{ to: 'c.node.n1.kubelet' }, { to: 'c.node.n1.network' }, { to: 'c.node.n2.kubelet' }];
  nodes.remove('n1', 'c.node.n1.>', 0);
  for (const nowMs of [500, 1_000, 1_500]) nodes.checkArrivals(arrivals, nowMs);
  expect(announced.splice(0)).toEqual(['c.node.n1.>', 'c.node.n1.kubelet']);
  nodes.add('n1', 'c.node.n1.>');
  nodes.checkArrivals(arrivals, 5_000);
  expect(announced).toEqual(['c.node.n1.>']);
});
