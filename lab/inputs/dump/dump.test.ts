/** Tests how dumps are read, and the stories that are made of them. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { writeTar } from '../../../actors/programs/shell/tar-format.ts';
import { filesInMemory } from '../../../cluster/files/files.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { importDump } from './import-dump.ts';
import { dumpOf, nodeOf, objectOf, printedList, runningWorkload } from './made-up-cluster.ts';
import { readContext } from './read-context.ts';
import { isDumpPath, readDumpFiles } from './read-files.ts';
import { twinOf } from './twin.ts';
import { leanPod } from './twin-pods.ts';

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

test('a context is read with get alone, and a forbidden kind is named', async () => {
  const calls: string[] = [];
  const { recording, hasPlacedPods } = await readContext('prod', async (words) => {
    calls.push(words.join(' '));
    const error = words[1] === 'poddisruptionbudgets.policy' ? 'Error from server (Forbidden): no' : undefined;
    return { output: Buffer.from(words[1] === 'pods' ? list : ''), error };
  });
  expect(hasPlacedPods).toBe(true);
  expect(calls.filter((call) => !/^get .* --context=prod /.test(call) || /secret|configmaps --all/.test(call))).toEqual(
    [],
  );
  expect([...recording.forbiddenKinds]).toEqual(['PodDisruptionBudget']);
  const failing = readContext('prod', async () => ({ output: Buffer.alloc(0), error: 'retrying\nconnection refused' }));
  await expect(failing).rejects.toThrow('kubectl could not read pods: connection refused');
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
  expect(twinOf(dumpOf([...nodes, map]), leanPod).cluster.nodeGroups).toMatchObject([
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
