/** Tests that every actor of a cluster can be chosen, with its name and its statechart. */

import { expect, test } from 'vitest';
import { actorDefinitions } from '../../../cluster/components.ts';
import { selectedAddress } from '../../snapshot/selected-address.ts';
import type { Selection } from '../address-state.ts';
import { describeActor, isMainActor, nameOfPeer, selectionOf, withPart } from './actor-names.ts';

const kinds = new Set(actorDefinitions.map(({ kind }) => kind));

test.each([
  ['c.master.controller-manager.1', 'kube-controller-manager', 'kube-controller-manager-1'],
  ['c.master.scheduler.0.leader-election', 'leader-election', 'leader election'],
  ['c.node.n1.kubelet', 'kubelet', 'kubelet'],
  ['c.node.n1.runtime', 'container-runtime', 'container runtime'],
  ['c.node.n1.network', 'network', 'node network'],
  ['c.node.n1.kube-proxy', 'kube-proxy', 'kube-proxy'],
  ['c.node.n1.kube-proxy.informer.endpointslices%2Ediscovery', 'informer', 'informer of endpointslices.discovery'],
  ['c.node.n1.pod.a-b', 'pod', 'pod worker'],
  ['c.node.n1.pod.a-b.pause', 'pause', 'pause container'],
  ['c.node.n1.pod.a-b.container.web', 'container', 'container web'],
  ['c.node.n1.pod.a-b.worker.web', 'container-worker', 'worker of web'],
  ['c.registry', 'registry', 'image registry'],
  ['c.client.user-0', 'user', 'user-0'],
  ['c.client.visitors', 'traffic', 'visitors'],
])('%s has the statechart of %s', (address, kind, name) => {
  expect(describeActor(address)).toMatchObject({ kind, name });
  expect(kinds).toContain(kind);
});

test('all controllers share one statechart', () => {
  expect(describeActor('c.master.controller-manager.0.job-controller').kind).toBe('controller');
});

test('programs are chosen by buttons, and what runs inside of them from a list', () => {
  const addresses = [
    'c.node.n1.runtime',
    'c.node.n1.pod.a',
    'c.node.n1.pod.a.pause',
    'c.node.n1.kubelet.informer.pods',
  ];
  expect(addresses.filter(isMainActor)).toEqual(addresses.slice(0, 3));
});

test('a selection with a part leads to the address of its actor', () => {
  const node: Selection = { is: 'node', name: 'n1' };
  expect(withPart(node, 'c.node.n1.network')).toEqual({ is: 'node', name: 'n1', part: 'network' });
  expect(withPart({ ...node, part: 'network' }, 'c.node.n1.kubelet')).toEqual(node);
  expect(selectionOf('c.node.n1.network')).toEqual({ is: 'node', name: 'n1', part: 'network' });
  expect(selectionOf('c.master.etcd.2')).toEqual({ is: 'replica', address: 'c.master.etcd.2' });
  expect(selectionOf('c.node.n1.pod.a.pause', ['c.node.n1.pod.a'])).toEqual({ is: 'pod', id: 1, part: 'pause' });
  expect(['c.master.apiserver', 'c.host.local.story'].map((one) => selectionOf(one))).toEqual([undefined, undefined]);
  const pods = { podActor: (id: number) => (id === 3 ? 'c.node.n1.pod.a' : undefined) };
  const addressOf = (selected: string) => selectedAddress(selected, 'c', pods);
  expect(['node/n1', 'node/n1 network', 'pod/3', 'pod/3 container.web', 'pod/4', 'c.registry'].map(addressOf)).toEqual([
    'c.node.n1.kubelet',
    'c.node.n1.network',
    'c.node.n1.pod.a',
    'c.node.n1.pod.a.container.web',
    '',
    'c.registry',
  ]);
});

test('the other end of a message is never a UID', () => {
  const peers = ['c.node.n1.pod.u1.container.app', 'c.node.n2.pod.u2.pause', 'c.node.n2.network'];
  expect(peers.map((peer) => nameOfPeer(peer, 'c.node.n1.pod.u1.pause'))).toEqual([
    'container app of this pod',
    'pause container of a pod on n2',
    'node.n2.network',
  ]);
});
