/** Tests how dumps are read, and the stories that are made of them. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { writeTar } from '../../actors/programs/shell/tar-format.ts';
import { filesInMemory } from '../../cluster/files/files.ts';
import { injectIstio } from '../../protocol/istio-injection.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import type { Labels } from '../../protocol/objects.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { leanPod } from './copied-pods.ts';
import { importDump } from './import-dump.ts';
import { readContext } from './read-context.ts';
import { isDumpPath, readDumpFiles } from './read-files.ts';
import { copyOf } from './simulated-copy.ts';
import { dumpOf, nodeOf, objectOf, printedList, runningWorkload } from './testing/made-up-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-dump-'));
afterAll(() => rmSync(folder, { recursive: true }));

const list = printedList([nodeOf('a'), ...runningWorkload('web', ['a'])]);
const bundleOf = (files: Record<string, string>) =>
  gzipSync(writeTar(Object.entries(files).map(([name, text]) => ({ name, content: Buffer.from(text) }))));

test.each([
  [
    'dump.txt',
    `${list}\n==== START logs for container a ====\n{ "cut==== END logs for container a ====\nCluster info dumped to standard output\n`,
  ],
  [
    'bundle.tar.gz',
    bundleOf({
      'b/cluster-resources/pods/shop.json': list,
      'b/cluster-resources/cronjobs/shop.json': '{"kind":"CronJobList","apiVersion":"batch/v1","items":null}',
      'b/cluster-resources/groups.json': '[{"name":""}]',
      'b/collector/pod.json': printedList(runningWorkload('collector', ['a'])),
    }),
  ],
])('reads only the objects of the cluster in %s', async (name, content) => {
  writeFileSync(join(folder, name), content);
  expect(await isDumpPath(join(folder, name))).toBe(true);
  expect((await readDumpFiles([join(folder, name)])).all('Pod')).toHaveLength(1);
});

test.each([
  ['a folder for each kind', true, list],
  ['a folder of manifests beside it', false, 'apiVersion: v1\nkind: Service'],
])('a folder with %s is a dump: %s', async (name, isDump, other) => {
  for (const [kind, text] of Object.entries({ pods: list, services: other })) {
    mkdirSync(join(folder, name, kind), { recursive: true });
    writeFileSync(join(folder, name, kind, 'all.yaml'), text);
  }
  expect(await isDumpPath(join(folder, name))).toBe(isDump);
});

/** Reads a context whose node has some labels. The calls of kubectl fail with the errors in turn. */
async function readWith(labels: object, ...errors: string[]) {
  const calls: string[] = [];
  const output = Buffer.from(printedList([nodeOf('a', { labels }), ...runningWorkload('web', ['a'])]));
  const dump = await readContext('prod', async (words) => {
    calls.push(words.join(' '));
    return { output, error: errors.shift() };
  });
  return { dump, calls };
}

const refusalOf = (resource: string) => `Error from server (Forbidden): ${resource} is forbidden: no\n`;

test('a context is read with one get, and a forbidden kind is named', async () => {
  const { dump, calls } = await readWith({}, refusalOf('poddisruptionbudgets.policy'));
  expect(dump.hasPlacedPods).toBe(true);
  expect(calls).toEqual([expect.stringMatching(/^get pods,nodes,\S+ --all-namespaces --context=prod /)]);
  expect(calls[0]).not.toMatch(/secret|configmap/);
  expect([...dump.recording.forbiddenKinds]).toEqual(['PodDisruptionBudget']);
  expect(dump.has('PodDisruptionBudget')).toBe(false);
});

test.each([
  ['karpenter.sh/nodepool', 'get nodepools.karpenter.sh '],
  ['eks.amazonaws.com/nodegroup', 'get configmaps cluster-autoscaler-status '],
])('nodes with %s need a further call', async (label, call) => {
  expect((await readWith({ [label]: 'general' })).calls.slice(1)).toEqual([expect.stringContaining(call)]);
});

test.each([
  ['connection refused', ['retrying\nconnection refused']],
  ['pods is forbidden', [refusalOf('pods') + refusalOf('nodes')]],
  ['unexpected EOF', [`unexpected EOF\n${refusalOf('nodes')}`, 'unexpected EOF']],
])('a context is not read after "%s"', async (reason, errors) => {
  await expect(readWith({}, ...errors)).rejects.toThrow(reason);
});

test.each([
  [{ 'istio-injection': 'enabled' }, {}],
  [{}, { 'sidecar.istio.io/inject': 'true' }],
])('no sidecar is injected again for the labels %j of a namespace and %j of a pod', (labels, ofPod) => {
  const objects = runningWorkload('web', ['a'], { kind: 'Pod' }).map((one) =>
    withMeta(one, { labels: ofPod as Labels }),
  );
  const { pods } = copyOf(dumpOf([objectOf('v1', 'Namespace', { name: 'shop', labels }), ...objects]), leanPod);
  expect(pods.map((pod) => injectIstio(pod, labels as Labels) === pod)).toEqual([true]);
});

test.each([
  'nodeGroups:\n- name: eks-general-3ac1\n  health:\n    maxSize: 3',
  'NodeGroups:\n  Name:        eks-general-3ac1\n  Health:      Healthy (ready=1 (minSize=1, maxSize=3))',
])('only the pools in the status of the cluster autoscaler grow', (status) => {
  const nodes = ['general', 'fixed'].map((name) => nodeOf(name, { labels: { 'eks.amazonaws.com/nodegroup': name } }));
  const map = objectOf(
    'v1',
    'ConfigMap',
    { name: 'cluster-autoscaler-status', namespace: 'kube-system' },
    { data: { status } },
  );
  expect(copyOf(dumpOf([...nodes, map]), leanPod).cluster.nodeGroups).toMatchObject([
    { name: 'general-added1', max: 2 },
  ]);
});

test('an imported story has each pod ready on its own node, and can drain that by its name', () => {
  const first = 'ip-1.ec2.internal';
  const second = 'ip-2.ec2.internal';
  const containers = [{ name: 'main', image: 'postgres', readinessProbe: { exec: { command: ['false'] } } }];
  const dump = dumpOf([
    ...[nodeOf(first, { spec: { unschedulable: true } }), nodeOf(second), nodeOf('other', { cpu: '100m' })],
    ...runningWorkload('web', [first, first], { pod: { containers } }),
    ...runningWorkload('db', [first], { kind: 'StatefulSet', disks: [['topology.kubernetes.io/zone', 'a']] }),
    ...runningWorkload('broker', [first], { kind: 'Kafka' }),
    ...runningWorkload('still', ['other']),
  ]);
  const { story, lines } = importDump(dump, {
    name: 'a',
    source: 'a',
    changes: 'a.jsonl',
    speed: 1,
    nodes: {},
  });
  const files = filesInMemory({ 'a.jsonl': [...lines].map((line) => JSON.stringify(line)).join('\n') });
  const allOn = (node: string) => ({ pods: { node, ready: true, count: 4 }, ready: 'all' });
  const steps = [
    { at: '15s', cordon: first },
    { at: '20s', play: 'a.jsonl' },
    { at: '1m', when: allOn(first), drain: first },
    { when: allOn(second) },
  ];
  const script = parseStory(story, { file: 'a.yaml', folder: '', files }, { set: [`story=${JSON.stringify(steps)}`] });
  const { stop, passed, warnings = [] } = playStory(script, silentReporter);
  expect({ stop, passed, warnings }).toEqual({ stop: undefined, passed: true, warnings: [] });
});
