/** The token of a program that reads it only at its start ends, and the API server refuses the program from then on. */

import { expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { fault } from './fault-words.ts';

const minutes = 60_000;

/** Starts two agents that list pods, of which one keeps its token. */
function startAgents(extendsTokens: boolean): TestCluster {
  const lists = [{ resource: 'pods', everyMs: minutes }];
  const images = [
    { image: 'keeping', workload: { lists, keepsToken: true } },
    { image: 'reading', workload: { lists } },
  ];
  const settings = { 'kube-apiserver': { 'service-account-extend-token-expiration': extendsTokens } };
  const cluster = startTestCluster({ nodes: 1, images, settings });
  const binding = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'agents' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  };
  cluster.create(binding);
  for (const { image } of images) {
    const spec = { containers: [{ name: 'agent', image }] };
    cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: image }, spec });
  }
  cluster.until('both run', () => cluster.readyPods().length === 2);
  return cluster;
}

/** Lets time pass, and returns the pods that were refused meanwhile, as the addresses of their containers name them. */
function refusedWithin(cluster: TestCluster, ms: number): string[] {
  const refused = new Set<string>();
  cluster.engine.record({
    delivered({ type, body }, receiver) {
      const isRefusal = type === 'request.refused' && (body as { status: { code: number } }).status.code === 401;
      if (isRefusal) refused.add(receiver);
    },
  });
  cluster.advance(ms);
  const isRefused = ({ metadata }: Pod) => [...refused].some((address) => address.includes(metadata.uid ?? ''));
  return cluster.pods().flatMap((pod) => (isRefused(pod) ? pod.metadata.name : []));
}

test('without the extension, a kept token ends after an hour, and a restart brings a new one', () => {
  const cluster = startAgents(false);
  expect(refusedWithin(cluster, 60 * minutes)).toEqual([]);
  expect(refusedWithin(cluster, 3 * minutes)).toEqual(['keeping']);
  const { engine } = cluster;
  for (const address of engine.actors())
    if (engine.summarizeActor(address)?.kind === 'container') engine.crash(address);
  cluster.advance(minutes);
  expect(refusedWithin(cluster, 3 * minutes)).toEqual([]);
});

test('by default it lasts for a year', () => {
  const cluster = startAgents(true);
  fault(cluster, 'skew', 'master-0', '--ahead', '2h');
  expect(refusedWithin(cluster, 3 * minutes)).toEqual([]);
});

test('programs are refused once their service account is gone', () => {
  const cluster = startAgents(true);
  cluster.create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'robot' } });
  const spec = { serviceAccountName: 'robot', containers: [{ name: 'agent', image: 'reading' }] };
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'robot' }, spec });
  cluster.until('it runs', () => cluster.readyPods().length === 3);
  cluster.delete('serviceaccounts', 'robot');
  expect(refusedWithin(cluster, 2 * minutes)).toEqual(['robot']);
});
