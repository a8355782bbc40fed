/** The manifests that run Troupe on Kubernetes, applied to a cluster of Troupe itself. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { LiveCluster } from './live-cluster.ts';

const manifests = join(import.meta.dirname, '..', '..', 'deploy', 'kubernetes');

interface StatefulSet {
  kind: string;
  metadata: { name: string };
  spec: { replicas: number };
}

let cluster: LiveCluster;
beforeAll(async () => {
  cluster = await LiveCluster.start({ nodes: 3 });
});
afterAll(() => cluster.stop());

const statefulSets = readdirSync(manifests)
  .filter((file) => file.endsWith('.yaml'))
  .flatMap((file) => parseAllDocuments(readFileSync(join(manifests, file), 'utf8')))
  .map((document) => document.toJS() as StatefulSet)
  .filter(({ kind }) => kind === 'StatefulSet');

it('the cluster accepts all manifests, and applying them again changes nothing', async () => {
  await cluster.run(`apply -k ${manifests}`);
  expect(await cluster.run(`diff -k ${manifests}`)).toBe('');
  // The pods wait for it.
  const user = '--from-literal=NATS_USER=troupe --from-literal=NATS_PASSWORD=secret';
  await cluster.run(`create secret generic troupe-nats -n troupe ${user}`);
  await cluster.run('create secret generic troupe-nats-routes -n troupe --from-literal=password=another');
  expect(statefulSets.map(({ metadata, spec }) => [metadata.name, spec.replicas])).toEqual([
    ['nats', 3],
    ['troupe-control', 3],
    ['troupe-workers', 2],
  ]);
});

it('the pods become ready on different nodes, with storage, and the API Service has an address', async () => {
  for (const { metadata } of statefulSets) {
    await cluster.run(`rollout status -n troupe statefulset/${metadata.name} --timeout=90s`);
  }
  const claims = await cluster.run("get pvc -n troupe -o 'jsonpath={.items[*].status.phase}'");
  expect(new Set(claims.split(' '))).toEqual(new Set(['Bound']));
  for (const app of ['nats', 'troupe-control']) {
    const nodes = await cluster.run(
      `get pods -n troupe -l app.kubernetes.io/name=${app} -o 'jsonpath={.items[*].spec.nodeName}'`,
    );
    expect(new Set(nodes.split(' ')).size, app).toBe(3);
  }
  const addresses = await cluster.run(
    "get endpoints troupe-api -n troupe -o 'jsonpath={.subsets[*].addresses[*].targetRef.name}'",
  );
  expect(addresses.split(' ').sort()).toEqual(['troupe-control-0', 'troupe-control-1', 'troupe-control-2']);
});
