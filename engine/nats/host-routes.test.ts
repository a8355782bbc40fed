/** Which answers give a node a route, and when it is asked for again. */

import { expect, test } from 'vitest';
import { HostRoutes, subjectOf } from './host-routes.ts';

const kubelet = 'c.node.n1.kubelet';
const bundles = 'c.host.b.wire.bundles';

test.each([
  ['c.node.n2.pod.b.container.app', 'c.node.n1.pod.a.container.db', 'c.node.n1.network'],
  ['c.node.n2.network', 'c.node.n1.pod.a.pause', 'c.node.n1.network'],
  ['c.master.apiserver.0', 'c.node.n1.pod.a.container.db', 'c.node.n1.pod.a.container.db'],
  ['c.node.n2.agent', 'c.node.n1.agent', 'c.node.n1.agent'],
])('a message from %s to %s is published to %s', (from, to, subject) => {
  expect(subjectOf({ from, to })).toBe(subject);
});

function answered(subject: string, wrongBy = 0): HostRoutes {
  const routes = new HostRoutes('c.host.a.wire');
  routes.handleAnswer(Number(routes.ask(kubelet, 0)?.split('.').at(-1)) + wrongBy, subject);
  return routes;
}

test('an answer counts for all actors of its node, until that host is forgotten', () => {
  const routes = answered(bundles);
  routes.forget('c.host.other.wire');
  expect(['c.node.n1.network', 'c.node.n10.network'].map((one) => routes.find(one))).toEqual([bundles, undefined]);
  routes.forget('c.host.b.wire');
  expect(routes.find(kubelet)).toBeUndefined();
});

test.each([
  ['another subject of a transport', 'c.host.b.wire.pieces', 0],
  ['a subject of no transport', '$KV.keys.bundles', 0],
  ['a host that was not asked', bundles, 1],
])('%s gives no route', (_, subject, wrongBy) => {
  expect(answered(subject, wrongBy).find(kubelet)).toBeUndefined();
});

test('only a question without an answer is repeated, after a while', () => {
  const all = [answered(bundles, 1), answered('c.host.b.wire.pieces')];
  const asks = (nowMs: number) =>
    all.map((routes) => {
      routes.sweep(nowMs);
      return routes.ask(kubelet, nowMs) !== undefined;
    });
  expect([asks(1_000), asks(11_000)]).toEqual([
    [false, false],
    [true, false],
  ]);
});
