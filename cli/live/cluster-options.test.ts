/** Tests of the options that describe a live cluster. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type ClusterOptions, parseClusterOptions, parseConfigAndName } from './cluster-options.ts';

test('an image can be missing, and precedes what the cluster knows of it', () => {
  const stored = { images: [{ image: 'nginx:nope' }, { image: 'web' }] };
  const { spec, requested } = parseClusterOptions({ set: [], missingImages: ['nginx:nope'] }, stored);
  expect(spec.images).toEqual([{ image: 'nginx:nope', failure: 'not-found' }, { image: 'web' }]);
  expect(requested.images).toEqual(spec.images);
});

test.each<[Partial<ClusterOptions>, string]>([
  [{ set: ['nope.x=1'] }, '--set nope.x=1: there is no component "nope"'],
  [{ set: ['cluster.nods=1'] }, '--set cluster.nods=1: cluster.nods: there is no such field'],
  [{ cpu: 'x' }, '--cpu: "x" is not a quantity'],
  [{ nodes: '70000', cpu: '2' }, '--nodes: brings the cluster to 70,000 full nodes'],
  [{ gpus: '8xh1000' }, '--gpus: there is no GPU type "h1000"'],
  [{ zones: 'a,b_' }, '--zones: "b_" is not a valid zone name'],
  [{ etcd: '9' }, '--etcd: 9 is more than 7'],
  [{ controlPlane: '2000' }, '--control-plane: 2000 is more than 1000'],
  [{ nodeGroups: ['name=a,max=1', 'name=b,max=x'] }, '--node-group name=b,max=x: max: "x" is not a whole number'],
  [{ nodeGroups: ['max=1,pirce=1'] }, '--node-group max=1,pirce=1 has the unknown field "pirce"'],
])('a mistake in %j is told once, under the option as it was written', (options, message) => {
  const told = () => {
    try {
      parseClusterOptions({ set: [], ...options }, undefined);
    } catch (error) {
      return (error as Error).message.split('\n').filter((line) => !line.startsWith('    fix: '));
    }
    return [];
  };
  expect(told()).toEqual([message]);
});

test('stored data open with a zone that is refused on the command line', () => {
  const stored = { zones: ['Zone A'] };
  expect(parseClusterOptions({ set: [] }, stored).requested.zones).toEqual(['Zone A']);
  expect(() => parseClusterOptions({ set: [], zones: 'Zone B' }, stored)).toThrow('--zones: "Zone B"');
});

// Regression: --memory alone made three nodes of any number, and --nodes alone forgot their size.
test.each<[Partial<ClusterOptions>, number, string, string]>([
  [{}, 5, '8', '8Gi'],
  [{ memory: '16Gi' }, 5, '8', '16Gi'],
  [{ nodes: '2' }, 2, '8', '8Gi'],
  [{ nodes: '2', cpu: '1' }, 2, '1', '8Gi'],
])('%j changes only what it names of stored nodes', (options, count, cpu, memory) => {
  const stored = { nodes: [{ count: 5, prefix: 'big-', capacity: { cpu: '8' } }] };
  const { nodes } = parseClusterOptions({ set: [], ...options }, stored).spec;
  expect(nodes).toHaveLength(count);
  expect(nodes[0]).toMatchObject({ name: 'big-1', capacity: { cpu, memory } });
});

test('--cpu keeps the number of nodes in a file', ({ onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-cluster-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const config = join(folder, 'cluster.yaml');
  writeFileSync(config, 'cluster: { nodes: 10 }');
  const { nodes } = parseClusterOptions({ set: [], config, cpu: '2' }, undefined).spec;
  expect(nodes.map(({ capacity }) => capacity.cpu)).toEqual(Array(10).fill('2'));
});

test('--cluster is the name of the cluster, and no file', () => {
  const nameOf = (cluster: string) =>
    parseClusterOptions({ set: [], ...parseConfigAndName({ cluster }) }, undefined).spec.name;
  expect(['prod', '123'].map(nameOf)).toEqual(['prod', '123']);
  for (const path of ['cluster.yaml', 'clusters/prod']) expect(() => nameOf(path)).toThrow('name a file with --config');
});

test.each([
  '{ cluster: { nodes: 2 } }',
  '{"cluster": {"nodes": 2}}\n',
  '{ cluster: { nodes: 2 }, } # the end',
  '---\ncluster:\n  nodes: 2 # two\n...\n',
  '  cluster:\n    nodes: 2',
])('the configuration %j needs no name', (text) => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-options-'));
  try {
    writeFileSync(join(folder, 'cluster.yaml'), text);
    expect(parseClusterOptions({ set: [], config: join(folder, 'cluster.yaml') }, undefined).spec.nodes).toHaveLength(
      2,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
});
