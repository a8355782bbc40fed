/** The pods of a fault are found on all hosts. */

import { expect, test } from 'vitest';
import { type FaultClient, withFoundPods } from './fault-client.ts';
import type { FaultSpec } from './fault-command.ts';
import { parseFault } from './parse-command.ts';

const fault: FaultSpec = { kind: 'cut', a: 'pods/app=shop', b: ['pod/db', 'pod/gone'] };
const containers: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  east: { 'pods/app=shop': ['c.node.n1.pod.u1.container.shop'], 'pod/db': [], 'pod/gone': [] },
  west: { 'pods/app=shop': ['c.node.n2.pod.u2.container.shop'], 'pod/db': ['c.node.n2.pod.u3.container.db'] },
};

const clientOf = (...names: string[]): FaultClient => ({
  cluster: 'c',
  hostNames: async () => names,
  request: async (host) => ({ host, did: 'find', found: containers[host] ?? {} }),
});

test('the ends of a link are the containers that any host has', async () => {
  expect(await withFoundPods(clientOf('east', 'west'), fault)).toEqual({
    ...fault,
    pods: {
      'pods/app=shop': ['c.node.n1.pod.u1.container.shop', 'c.node.n2.pod.u2.container.shop'],
      'pod/db': ['c.node.n2.pod.u3.container.db'],
    },
  });
});

test('a single host finds its pods by itself, and places need no search', async () => {
  expect(await withFoundPods(clientOf('east'), fault)).toBe(fault);
  const places: FaultSpec = { kind: 'cut', a: 'node-1', b: '*' };
  expect(await withFoundPods(clientOf('east', 'west'), places)).toBe(places);
});

test('only a client in a pod has a container', () => {
  const fields = { kind: 'freeze', resource: 'pods', container: 'main' };
  expect(parseFault({ ...fields, client: 'pod/web' })).toEqual({ ...fields, whom: 'pod/web' });
  expect(() => parseFault({ ...fields, client: 'kubectl' })).toThrow('kubectl is outside the cluster');
});
