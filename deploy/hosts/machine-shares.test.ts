/** Tests of how the hosts of one command share its nodes and API servers, from one start to the next. */

import { expect, test } from 'vitest';
import { type JoinRequest, releaseHost, sharesOfChildren } from './claims.ts';
import { type ClusterDocument, nodesOfHost } from './cluster-document.ts';
import { emptyDocument, joinRequest, refusalOf, withJoinedHost } from './testing/example.ts';

/** Starts the command of host b, or only its first hosts. */
function start(before: ClusterDocument, request: JoinRequest, childrenMax?: number): ClusterDocument {
  let document = withJoinedHost(before, 'b', request);
  for (const { host, nodes, hasApiServer } of sharesOfChildren(document, 'b', request).slice(0, childrenMax))
    document = withJoinedHost(document, host, joinRequest(hasApiServer ? 'apiserver' : '', 0, { nodes, parent: 'b' }));
  return document;
}

const ask = (nodes: number, hostCount?: number, roles = '') => joinRequest(roles, nodes, { hostCount });
const countsOf = ({ hosts }: ClusterDocument) => Object.values(hosts).map((entry) => nodesOfHost(entry).length);
const nodesOf = ({ hosts }: ClusterDocument) => Object.values(hosts).flatMap(nodesOfHost);

test.each([2, 3, 4, 7])(
  '%i hosts have the nodes that one would have, also after a start that was cut short',
  (count) => {
    const nodes = [
      { count: 11, zones: ['a', 'b', 'c'] },
      { count: 3, prefix: 'ssd-', labels: { disk: 'ssd' } },
    ];
    const request = joinRequest('', 0, { nodes, hostCount: count });
    const whole = start(emptyDocument, request);
    expect(nodesOf(whole)).toEqual(nodesOf(start(emptyDocument, { ...request, hostCount: 1 })));
    expect(Math.max(...countsOf(whole)) - Math.min(...countsOf(whole))).toBeLessThanOrEqual(1);
    expect(nodesOf(start(start(emptyDocument, request, 1), request))).toEqual(nodesOf(whole));
  },
);

test('a restart keeps hosts and nodes, and new nodes go to the hosts with the fewest', () => {
  const two = start(emptyDocument, ask(10, 2));
  expect(start(two, ask(0)).hosts['b-h2']).toMatchObject({ starts: 2, nodes: [{ count: 5 }] });
  expect(countsOf(start(two, ask(13)))).toEqual([7, 6]);
  expect(countsOf(start(two, ask(13, 3)))).toEqual([5, 5, 3]);
  expect(countsOf(start(two, ask(22, 4)))).toEqual([6, 6, 5, 5]);
});

test.each([
  [ask(10, 1), 'leaves out the host b-h2'],
  [ask(10, 3), 'leaves no node for the host b-h3'],
  [ask(8, 2), 'already have 10 nodes'],
])('what would move or drop nodes is refused until they are released: %#', async (request, what) => {
  const two = start(emptyDocument, ask(10, 2));
  const refusal = await refusalOf(() => withJoinedHost(two, 'b', request));
  expect(refusal.what).toContain(what);
  expect(refusal.fix).toContain('--hosts 2 --release-on-exit');
  const released = ['b', 'b-h2'].reduce((document, host) => releaseHost(document, host, new Set()), two);
  expect(countsOf(start(released, request))).toHaveLength(request.hostCount ?? 0);
});

test('a host that only has the name of a child is left alone', async () => {
  const other = withJoinedHost(emptyDocument, 'b-h2', ask(1));
  expect(countsOf(start(other, ask(4)))).toEqual([1, 4]);
  expect((await refusalOf(() => start(other, ask(4, 2)))).what).toContain('which another host has');
});

test('the control plane gets a host to itself, and children take the API servers that no other machine needs', () => {
  const { frame } = emptyDocument;
  const larger = { ...frame, controlPlane: { ...frame.controlPlane, apiserver: 4, scheduler: 2 } };
  const request = ask(9, 4, 'control-plane');
  const document = start(start({ ...emptyDocument, frame: larger }, request), request);
  expect(countsOf(document)).toEqual([0, 3, 3, 3]);
  expect(Object.values(document.hosts).map(({ roles }) => roles.apiserver)).toEqual([[0], [1], [2], undefined]);
});
