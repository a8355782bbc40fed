/** The pods of a fault are found on all hosts. */

import { expect, test } from 'vitest';
import { type FaultClient, prepareCommand, withComponentAddresses, withFoundPods } from './fault-client.ts';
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

test('several hosts get the address pattern of a component, unless a place has its name', async () => {
  const hosts: FaultClient = {
    ...clientOf('east', 'etcd'),
    request: async (host, request) =>
      request.do === 'find' && request.pods[0] === 'host/etcd'
        ? { host, did: 'find', found: {} }
        : { host, did: 'refused', field: '', what: '', fix: '' },
  };
  const crash: FaultSpec = { kind: 'crash', whom: 'kube-scheduler' };
  expect(await withComponentAddresses(hosts, crash)).toEqual({ kind: 'crash', whom: 'master.scheduler.*' });
  expect(await withComponentAddresses(hosts, { kind: 'lose', between: ['etcd', ['dns', 'node-1']] })).toEqual({
    kind: 'lose',
    between: ['etcd', ['master.dns.*', 'node-1']],
  });
});

test('a fault of a client in a pod is refused if one host cannot read it', async () => {
  const refusal = { did: 'refused', field: 'fault.whom', what: 'is not a field', fix: '' } as const;
  const hosts: FaultClient = {
    cluster: 'c',
    hostNames: async () => ['new', 'old'],
    request: async (host, request) =>
      request.do === 'find'
        ? { host, did: 'find', found: {} }
        : { host, ...(host === 'old' ? refusal : { did: 'prepare' }) },
  };
  const fault = { kind: 'freeze', whom: 'pod/web', resource: 'pods' } as const;
  await expect(prepareCommand(hosts, { fault })).rejects.toThrow('host old runs an earlier release');
});

test('only a client in a pod has a container', () => {
  const fields = { kind: 'freeze', resource: 'pods', container: 'main' };
  expect(parseFault({ ...fields, client: 'pod/web' })).toEqual({ ...fields, whom: 'pod/web' });
  expect(() => parseFault({ ...fields, client: 'kubectl' })).toThrow('kubectl is outside the cluster');
});
