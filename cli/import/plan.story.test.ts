/** Tests the import of plans and dumps: nodes, and what is to run on them. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Story } from '../../story/format/story.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-plan-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

/** Imports a file with objects. Returns the path of the story. */
async function importPlan(name: string, ...objects: object[]): Promise<string> {
  const path = join(folder, name);
  const story = join(folder, `${name}.story.yaml`);
  writeFileSync(path, objects.map((object) => JSON.stringify(object, undefined, 1)).join('\n---\n'));
  output.out = '';
  expect(await runTroupe(['import', path, '-o', story]), output.err).toBe(0);
  return story;
}

const workload = (kind: string, name: string, more: object = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'main', image: 'nginx' }] } },
    ...more,
  },
});
const web = (replicas: number) => workload('Deployment', 'web', { replicas });

const node = (name: string, { spec = {}, status = {}, labels = {} }) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels } },
  spec,
  status: { capacity: { cpu: '4', memory: '8Gi', pods: '5' }, ...status },
});
const masterKey = 'node-role.kubernetes.io/control-plane';
const master = node('master', {
  labels: { [masterKey]: '' },
  spec: { taints: [{ key: masterKey, effect: 'NoSchedule' }] },
});

test('fails where pods find no room, and names the nodes that take no part', async () => {
  // Regression: it passed, as nothing looked at the pods.
  const down = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
  const nodes = [master, node('a', {}), node('b', { status: down })];
  const story = await importPlan('plan.yaml', ...nodes, web(6), workload('DaemonSet', 'agent'));
  expect(output.out).toContain('left out  1 Node master: because the control plane runs on separate machines here');
  expect(output.out).toContain('left out  1 Node b: because it was not ready');
  output.out = '';
  expect(await runTroupe(['run', story])).toBe(1);
  expect(output.out).toMatch(/✗ .*every pod finds a node: 2 such pods/);
});

test('has the room that pods could use, and no new pods on a cordoned node', async () => {
  const usable = {
    allocatable: { cpu: '3920m', memory: '7Gi', pods: '5' },
    capacity: { cpu: '4', memory: '8Gi', pods: '5' },
  };
  const cordonedNode = node('b', { spec: { unschedulable: true } });
  const story = await importPlan('room.yaml', node('a', { status: usable }), cordonedNode, web(3));
  const imported = parse(readFileSync(story, 'utf8')) as Story;
  expect(imported.cluster?.nodes).toContainEqual({
    count: 1,
    capacity: { cpu: '3920m', memory: '7442432Ki', pods: '5' },
  });
  const cordoned = imported.story?.[0]?.cordon;
  output.out = '';
  expect(await runTroupe(['run', story]), output.out).toBe(0);
  expect(output.out).toMatch(/placed web-/);
  expect(output.out).not.toMatch(new RegExp(`placed web-.* on ${cordoned}`));
});

test('keeps a control-plane node that takes pods of users', async () => {
  await importPlan('small.yaml', node('only', { labels: { [masterKey]: '' } }), web(1));
  expect(output.out).toContain('nodes     1 with 4 CPUs and 8Gi: as recorded');
});

test('reads what kubectl cluster-info dump prints: lists without the kinds of their objects, and logs', async () => {
  const listOf = (kind: string, apiVersion: string, ...items: { apiVersion: string; kind: string }[]) => {
    const untyped = items.map(({ apiVersion, kind, ...item }) => item);
    return JSON.stringify({ kind: `${kind}List`, apiVersion, metadata: {}, items: untyped }, undefined, 4);
  };
  const logs = ['START', 'END'].map((word) => `==== ${word} logs for container main of pod default/web-1 ====`);
  const dump = [
    listOf('Node', 'v1', node('a', {})),
    ...[logs[0], '{ "not": an object', '---', logs[1]],
    ...[logs[0], logs[1]],
    listOf('Deployment', 'apps/v1', web(3)),
    JSON.stringify({ kind: 'EventList', apiVersion: 'v1', metadata: {}, items: null }, undefined, 4),
  ];
  const path = join(folder, 'dump.json');
  writeFileSync(path, dump.join('\n'));
  output.out = '';
  expect(await runTroupe(['import', path, '-o', join(folder, 'dump.yaml')]), output.err).toBe(0);
  expect(output.out).toContain('objects   1 Deployment');
  expect(output.out).toContain('nodes     1 with 4 CPUs and 8Gi: as recorded');
});

describe('a real cluster, from what kubectl get prints', () => {
  const gi = 2 ** 20;
  /** A machine of a pool. Its memory differs by a few KiB from that of the others, and its ID from all. */
  const machine = (pool: string, i: number, more: { spec?: object; labels?: object } = {}) => {
    const zone = `zone-${'abc'[i % 3]}`;
    const labels = {
      'eks.amazonaws.com/nodegroup': pool,
      'alpha.eksctl.io/instance-id': `i-${pool}-${i}`,
      'topology.kubernetes.io/zone': zone,
      'topology.ebs.csi.aws.com/zone': zone,
    };
    const capacity = { cpu: '4', memory: `${8 * gi + i * 4}Ki`, pods: '20' };
    const status = { capacity, allocatable: { ...capacity, cpu: '3900m' } };
    return node(`${pool}-${i}.internal`, { ...more, status, labels: { ...labels, ...more.labels } });
  };
  const asking = (name: string, replicas: number, cpu: string, more: object = {}) => {
    const containers = [{ name: 'main', image: 'nginx', resources: { requests: { cpu } } }];
    const object = workload('Deployment', name, { replicas });
    return {
      ...object,
      spec: { ...object.spec, template: { metadata: { labels: { app: name } }, spec: { containers, ...more } } },
    };
  };
  const storyOf = (path: string) => parse(readFileSync(path, 'utf8')) as Story;

  test('has a group for each node pool, and says how to play it with half of the nodes', async () => {
    const general = [0, 1, 2, 3, 4, 5].map((i) => machine('General_1', i));
    const cordoned = machine('General_1', 6, { spec: { unschedulable: true } });
    const taints = [{ key: 'dedicated', value: 'batch', effect: 'NoSchedule' }];
    const batch = [0, 1].map((i) => machine('batch', i, { spec: { taints } }));
    // Six nodes have room for eighteen such pods, three have room for nine.
    const story = await importPlan('pools.yaml', ...batch, ...general, cordoned, asking('web', 12, '1200m'));
    expect(storyOf(story).cluster?.nodes).toEqual([
      {
        count: 2,
        prefix: 'batch-',
        capacity: { cpu: '3900m', memory: '8388608Ki', pods: '20' },
        taints,
        labels: { 'eks.amazonaws.com/nodegroup': 'batch' },
        zones: ['zone-a', 'zone-b'],
      },
      {
        count: 6,
        prefix: 'general-1-',
        capacity: { cpu: '3900m', memory: '8388608Ki', pods: '20' },
        labels: { 'eks.amazonaws.com/nodegroup': 'General_1' },
        zones: ['zone-a', 'zone-b', 'zone-c'],
      },
      expect.objectContaining({ count: 1, prefix: 'general-1-cordoned-', zones: ['zone-a'] }),
    ]);
    expect(output.out).toContain('9 labels alpha.eksctl.io/instance-id');
    expect(readFileSync(story, 'utf8')).toMatch(/^# Left out: .*9 labels alpha.eksctl.io\/instance-id/m);
    const [, setting = ''] = /general-1 had 3 nodes instead of 6: .* --set '([^']+)'/.exec(output.out) ?? [];
    output.out = '';
    expect(await runTroupe(['run', story]), output.out).toBe(0);
    expect(await runTroupe(['run', story, '--set', setting])).toBe(1);
    expect(output.out).toMatch(/✗ .*every pod finds a node: 3 such pods/);
  });

  test('keeps apart the nodes whose labels pods ask for', async () => {
    const nodes = ['ssd', 'hdd', 'ssd'].map((disk, i) => machine('data', i, { labels: { disk } }));
    const story = await importPlan('labels.yaml', ...nodes, asking('db', 1, '1', { nodeSelector: { disk: 'hdd' } }));
    const groups = storyOf(story).cluster?.nodes as { count: number; labels: object }[];
    expect(groups.map(({ count, labels }) => [count, labels])).toEqual([
      [2, expect.objectContaining({ disk: 'ssd' })],
      [1, expect.objectContaining({ disk: 'hdd' })],
    ]);
  });

  test('has the load of kube-system, nothing that had ended, and no secrets', async () => {
    const metadata = { name: 'token', namespace: 'shop' };
    const agent = { ...workload('DaemonSet', 'agent'), metadata: { name: 'agent', namespace: 'kube-system' } };
    const done = {
      ...workload('Job', 'done'),
      apiVersion: 'batch/v1',
      status: { conditions: [{ type: 'Complete', status: 'True' }] },
    };
    const objects = [
      // kubectl prints the kinds in the order in which they were asked for.
      { ...web(1), metadata: { name: 'web', namespace: 'shop' } },
      { apiVersion: 'v1', kind: 'Secret', metadata, data: { key: 'aHVudGVyMg==' } },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
    ];
    const claim = { metadata: { name: 'data' }, spec: { storageClassName: 'gp3', accessModes: ['ReadWriteOnce'] } };
    const storage = { ...claim, spec: { ...claim.spec, resources: { requests: { storage: '1Gi' } } } };
    const disk = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', provisioner: 'ebs.csi.aws.com' };
    const classes = ['gp3', 'standard'].map((name) => ({ ...disk, metadata: { name } }));
    const db = workload('StatefulSet', 'db', { serviceName: 'db', volumeClaimTemplates: [storage] });
    const story = await importPlan('load.yaml', node('a', {}), ...objects, agent, done, db, ...classes);
    expect(output.out).toContain('left out  1 Job: because they had terminated');
    expect(output.out).toContain('left out  1 Secret values: because they are secret');
    const changes = readFileSync(story.replace(/yaml$/, 'changes.jsonl'), 'utf8');
    expect(changes).not.toContain('aHVudGVyMg');
    output.out = '';
    expect(await runTroupe(['run', story]), output.out).toBe(0);
    expect(output.out).toMatch(/placed agent-\w+ on node-1, db-0 on node-1, web-/);
  });

  test('may be in several files', async () => {
    const nodes = join(folder, 'nodes.json');
    const load = join(folder, 'load.json');
    const list = (...items: object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    writeFileSync(nodes, list(node('a', {}), node('b', {})));
    writeFileSync(load, list(web(3)));
    output.out = '';
    expect(await runTroupe(['import', nodes, load, '-o', join(folder, 'both.yaml')]), output.err).toBe(0);
    expect(output.out).toContain('objects   1 Deployment');
    expect(output.out).toContain('nodes     2 with 4 CPUs and 8Gi: as recorded');
  });

  test('may be a list in YAML, whose mistakes have their lines', async () => {
    const items = [node('a', {}), node('b', {}), web(2)].map((one) => stringify([one], { indentSeq: false }));
    const path = join(folder, 'printed.yaml');
    const story = join(folder, 'printed.story.yaml');
    const write = (last: string) =>
      writeFileSync(
        path,
        `apiVersion: v1\nitems:\n${items.join('')}${last}kind: List\nmetadata:\n  resourceVersion: ""\n`,
      );
    write('');
    output.out = '';
    expect(await runTroupe(['import', path, '-o', story]), output.err).toBe(0);
    expect(output.out).toContain('objects   1 Deployment');
    expect(output.out).toContain('nodes     2 with');
    write('- apiVersion: v1\n  kind: Pod\n  metadata: {}\n');
    const line = readFileSync(path, 'utf8').split('\n').indexOf('  metadata: {}') - 1;
    output.err = '';
    expect(await runTroupe(['import', path, '-o', story])).toBe(1);
    expect(output.err).toContain(`printed.yaml:${line}: metadata.name: is missing`);
  });

  test('keeps pods on the nodes that their affinity names by other labels than the platform', async () => {
    // Regression: with kubernetes.io/os in it, all of the affinity was lost, and the pod ran anywhere.
    const matchExpressions = [
      { key: 'kubernetes.io/os', operator: 'In', values: ['linux'] },
      { key: 'disk', operator: 'In', values: ['ssd'] },
    ];
    const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] } };
    const picky = asking('db', 1, '1', { affinity: { nodeAffinity: required } });
    const story = await importPlan('affinity.yaml', machine('data', 0, { labels: { disk: 'hdd' } }), picky);
    output.out = '';
    expect(await runTroupe(['run', story])).toBe(1);
    expect(output.out).toMatch(/✗ .*every pod finds a node: 1 such pod/);
  });

  test('has less room on nodes with static pods', async () => {
    const proxy = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'kube-proxy-a', namespace: 'kube-system', annotations: { 'kubernetes.io/config.mirror': 'x' } },
      spec: { nodeName: 'a', containers: [{ name: 'p', image: 'p', resources: { requests: { cpu: '100m' } } }] },
    };
    const story = await importPlan('static.yaml', node('a', {}), proxy, web(1));
    expect(output.out).toContain('left out  1 Pod: because they are static pods');
    expect(storyOf(story).cluster?.nodes).toEqual([{ count: 1, capacity: { cpu: '3900m', memory: '8Gi', pods: '4' } }]);
  });

  test('uses as much CPU and memory as was measured', async () => {
    const owner = (kind: string, name: string) => [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }];
    const of = (name: string, ownerReferences: object[]) => ({ name, namespace: 'default', ownerReferences });
    const pods = ['web-1-a', 'web-1-b'].map((name) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: of(name, owner('ReplicaSet', 'web-1')),
      spec: { containers: [{ name: 'main', image: 'nginx' }] },
      status: { phase: 'Running' },
    }));
    const replicaSet = { ...workload('ReplicaSet', 'web-1'), metadata: of('web-1', owner('Deployment', 'web')) };
    const objects = join(folder, 'objects.json');
    const top = join(folder, 'top.txt');
    const items = [node('a', {}), web(2), replicaSet, ...pods];
    writeFileSync(objects, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const lines = ['NAMESPACE   NAME      CPU(cores)   MEMORY(bytes)'];
    writeFileSync(
      top,
      [...lines, 'default     web-1-a   100m         64Mi', 'default     web-1-b   300m         192Mi', ''].join('\n'),
    );
    const story = join(folder, 'used.yaml');
    output.out = '';
    expect(await runTroupe(['import', objects, top, '-o', story]), output.err).toBe(0);
    expect(output.out).toContain('use       CPU and memory as measured for 2 pods');
    const changes = readFileSync(join(folder, 'used.changes.jsonl'), 'utf8');
    expect(changes).toContain(JSON.stringify(JSON.stringify({ idleCpuMilli: 200, memoryBytes: 128 * 2 ** 20 })));
  });
});

describe('an incomplete dump', () => {
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const listOf = (...items: object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

  /** Imports files. Returns the text of the story, and the CPU that the first pod template uses. */
  async function importFiles(...paths: string[]): Promise<{ story: string; cpuMilli: number }> {
    output.out = '';
    expect(await runTroupe(['import', ...paths, '-o', join(folder, 'part.yaml')]), output.err).toBe(0);
    const changes = readFileSync(join(folder, 'part.changes.jsonl'), 'utf8');
    const story = readFileSync(join(folder, 'part.yaml'), 'utf8');
    return { story, cpuMilli: Number(/idleCpuMilli\\":(\d+)/.exec(changes)?.[1] ?? 0) };
  }

  test.each([
    ['all namespaces', 'NAMESPACE NAME CPU(cores) MEMORY(bytes)\ndefault web-56db8f6d74-2x8r2 250m 30Mi'],
    ['one namespace', 'NAME CPU(cores) MEMORY(bytes)\nweb-56db8f6d74-2x8r2 250m 30Mi'],
    [
      'containers',
      'POD NAME CPU(cores) MEMORY(bytes)\nweb-56db8f6d74-2x8r2 a 200m 1Mi\nweb-56db8f6d74-2x8r2 b 50m 1Mi',
    ],
  ])('without pods takes measurements of %s by the names of the pods', async (_, top) => {
    const { cpuMilli } = await importFiles(write('no-pods.json', listOf(web(2))), write('top.txt', top));
    expect(cpuMilli).toBe(250);
    expect(output.out).toContain('use       CPU and memory as measured for 1 pod\n');
  });

  test('names the measurements and the files that it does not use', async () => {
    const twins = listOf(web(1), { ...web(1), metadata: { name: 'web', namespace: 'test' } });
    const top = 'NAME CPU(cores) MEMORY(bytes)\nweb-56db8f6d74-2x8r2 250m 30Mi\nother-0 1m 1Mi';
    const nodes = write('nodes.txt', 'NAME CPU(cores) CPU(%) MEMORY(bytes) MEMORY(%)\na 1m 0% 1Mi 0%');
    const { story, cpuMilli } = await importFiles(
      write('twins.json', twins),
      write('top.txt', top),
      nodes,
      write('empty', ''),
    );
    expect(cpuMilli).toBe(0);
    expect(output.out).toContain('no measurement matches a workload');
    for (const text of [output.out, story]) {
      expect(text).toContain('1 pod measurements: because they match no imported workload');
      expect(text).toContain('1 pod measurements: because they match workloads in several namespaces');
      expect(text).toContain(`${nodes}: because it is neither an API object nor the output of kubectl top pods`);
      expect(text).toContain('empty: because it is empty');
    }
  });

  test('without ReplicaSets does not run the pods of a Deployment twice', async () => {
    const ownerReferences = [
      { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-56db8f6d74', uid: 'u', controller: true },
    ];
    const metadata = { name: 'web-56db8f6d74-2x8r2', ownerReferences };
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: web(1).spec.template.spec,
      status: { phase: 'Running' },
    };
    await importFiles(write('no-sets.json', listOf(web(1), pod)));
    expect(output.out).toContain('objects   1 Deployment\n');
    expect(output.out).toContain('pods      1\n');
  });

  test('without claims gets them, says so, and passes', async () => {
    const { template } = web(1).spec;
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'pages' } }];
    const wiki = workload('Deployment', 'web', { template: { ...template, spec: { ...template.spec, volumes } } });
    const { story } = await importFiles(write('no-claims.json', listOf(node('a', {}), wiki)));
    expect(output.out).toContain('different missing claims (default/pages) get 1Gi');
    expect(story).toContain('# Different: missing claims (default/pages) get 1Gi');
    expect(await runTroupe(['run', join(folder, 'part.yaml')]), output.out).toBe(0);
  });

  test('in a folder is read with its subfolders, except the logs of pods', async () => {
    mkdirSync(join(folder, 'dump/default/web-1'), { recursive: true });
    expect(await runTroupe(['import', join(folder, 'dump'), '-o', join(folder, 'part.yaml')])).toBe(1);
    expect(output.err).toContain('dump: is a folder without YAML or JSON files');
    write('dump/nodes.json', listOf(node('a', {})));
    write('dump/default/deployments.json', listOf(web(1)));
    write('dump/default/web-1/logs.txt', 'started');
    const notes = write('dump/notes.md', 'to do');
    await importFiles(join(folder, 'dump'));
    expect(output.out).toMatch(/objects +1 Deployment\n.*nodes +1 with 4 CPUs and 8Gi: as recorded/s);
    expect(output.out.match(/left out.*/g)).toEqual([
      expect.stringContaining(`1 file ${notes}: as only YAML and JSON`),
    ]);
  });
});
