/** Marks every part of some Secrets, and looks for the marks in all that imports and checks write and print. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Packr } from 'msgpackr';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodesOf } from '../../cluster/cluster-spec.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { LiveRun } from '../../replay/incident/testing/live-run.ts';
import { workload } from '../../story/testing/small-stories.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const output = captureOutput();
const home = process.cwd();
beforeEach(() => process.chdir(mkdtempSync(join(tmpdir(), 'troupe-secrets-'))));
afterEach(() => {
  const folder = process.cwd();
  process.chdir(home);
  if (folder !== home) rmSync(folder, { recursive: true });
});

const login = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: {
    name: 'login',
    labels: { hash: 'CANARY-label' },
    annotations: { 'kapp.k14s.io/original': '{"stringData":{"a":"CANARY-kapp"}}', 'example.com/CANARY-key': 'CANARY' },
  },
  data: { POSTGRES_PASSWORD: btoa('CANARY-data') },
  stringData: { DB_URL: 'postgres://CANARY:CANARY@db:80/CANARY', API_URL: 'https://canary.example.com:8443/CANARY' },
};
const release = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'web.v1', labels: { owner: 'helm' } },
  data: { release: 'CANARY-helm' },
};
const rotation = { stringData: { added: 'CANARY-patch' }, metadata: { annotations: { note: 'CANARY-patch' } } };
const container = {
  envFrom: [{ secretRef: { name: 'login' } }],
  env: [
    { name: 'CACHE_KEY', value: 'in-plain-text' },
    { name: 'API_TOKEN', value: 'CANARY-variable' },
    { name: 'QUEUE', value: 'amqp://app:CANARY@queue.example.com' },
  ],
  args: ['--password', 'CANARY-option'],
};
const objects = ([login, release, ...workload('web', { container })] as KubernetesObject[]).map((one) => ({
  ...one,
  metadata: { ...one.metadata, namespace: 'default' },
}));
const dump = {
  apiVersion: 'v1',
  kind: 'List',
  items: objects.map((one, i) => ({ ...one, metadata: { ...one.metadata, uid: `uid-${i}`, resourceVersion: '1' } })),
};
const time = '2026-05-01T08:00:00Z';
const write = (values: readonly object[], separator = '\n') =>
  writeFileSync('input', values.map((one) => JSON.stringify(one)).join(separator));
const audited = (verb: string, { kind, metadata: { name } }: KubernetesObject, requestObject: object) => ({
  kind: 'Event',
  apiVersion: 'audit.k8s.io/v1',
  stage: 'ResponseComplete',
  stageTimestamp: time,
  verb,
  user: { username: 'jane' },
  objectRef: {
    resource: `${kind.toLowerCase()}s`,
    apiGroup: kind === 'Deployment' ? 'apps' : '',
    namespace: 'default',
    name,
  },
  requestObject,
});

/** Each writes the file `input`. */
const inputs: Readonly<Record<string, () => unknown>> = {
  'a dump': () => write([dump]),
  'an audit log': () =>
    write([...objects.map((one) => audited('create', one, one)), audited('patch', login, rotation)]),
  'a recording of the scheduler simulator': () => write(objects.map((resource) => ({ time, event: 'Add', resource }))),
  'a recording of KWOK': () => {
    const patch = {
      apiVersion: 'action.kwok.x-k8s.io/v1alpha1',
      kind: 'ResourcePatch',
      resource: { version: 'v1', resource: 'secrets' },
      target: { name: 'login', namespace: 'default' },
      durationNanosecond: 1e9,
      method: 'patch',
      template: rotation,
    };
    write([...objects, patch], '\n---\n');
  },
  'a trace of SimKube': () => {
    const events = [{ ts: 1_700_000_000, applied_objs: objects, deleted_objs: [] }];
    const fields = { version: 2, config: {}, events, index: {}, pod_lifecycles: {} };
    writeFileSync('input', new Packr({ useRecords: false }).pack(new Map(Object.entries(fields))));
  },
  'chaos experiments': () => {
    const spec = { action: 'pod-kill', mode: 'one', selector: { labelSelectors: { app: 'web' } } };
    write(
      [{ apiVersion: 'chaos-mesh.org/v1alpha1', kind: 'PodChaos', metadata: { name: 'kill' }, spec }, ...objects],
      '\n---\n',
    );
  },
  'the trace of a story': async () => {
    const story = [
      { patch: { 'secret/login': rotation } },
      { label: { 'secret/login': { a: 'CANARY' } } },
      { steps: [{ apply: login }] },
    ];
    writeFileSync('input.yaml', JSON.stringify({ name: 'a', manifests: objects, story, end: '10s' }));
    expect(await runTroupe(['run', 'input.yaml', '--record', 'input'])).toBe(0);
    output.out = '';
  },
  'the trace of a live cluster': () => {
    const run = new LiveRun({ nodes: nodesOf([{ count: 1 }]) });
    for (const object of objects) run.kubectl.apply(object);
    run.record('input');
    run.kubectl.patch('secret/login', rotation);
    run.finish(10_000);
  },
};

/** Returns the names of the written files. */
function expectNoMarks(marks = new RegExp(`canary|${btoa('CANARY')}|${btoa('postgres:')}`, 'i')): string[] {
  const all = readdirSync('.', { recursive: true, encoding: 'utf8' });
  const files = all.filter((file) => !file.startsWith('input') && statSync(file).isFile());
  expect(files.filter((file) => marks.test(readFileSync(file, 'utf8')))).toEqual([]);
  expect(output.out + output.err).not.toMatch(marks);
  return files;
}

test.each(Object.keys(inputs))(
  'the import of %s has only the keys of Secrets, and names what to review',
  async (name) => {
    await inputs[name]?.();
    expect(await runTroupe(['import', 'input', '-o', 'story.yaml']), output.err).toBe(0);
    expect(
      expectNoMarks()
        .map((file) => readFileSync(file, 'utf8'))
        .join(),
    ).toContain('DB_URL');
    expect(output.out).toContain('Secret values: because they are secret');
    expect(output.out).toMatch(/^review .* may be confidential: (?=.*commands).*environment variables of 1 object/m);
    expect(output.out).toMatch(/^review +named like credentials: CACHE_KEY$/m);
    expect(await runTroupe(['run', 'story.yaml']), output.out + output.err).toBe(0);
  },
);

test('a check of a dump writes neither Secrets nor variables, also not from the copies that tools keep', async () => {
  const items = dump.items.map((one) => ({
    ...one,
    metadata: { annotations: { 'kapp.k14s.io/original': JSON.stringify(one) }, ...one.metadata },
  }));
  writeFileSync('input.json', JSON.stringify({ ...dump, items }));
  const reports = ['--json', '--junit', 'a.xml', '--sarif', 'a.sarif'];
  expect(
    await runTroupe(['check', 'input.json', '--offline', '--jobs=1', '--nodes=2', '--zones=1', ...reports]),
    output.err,
  ).toBe(1);
  expect(expectNoMarks()).toEqual(
    expect.arrayContaining(['troupe-app.yaml', 'a.sarif', expect.stringMatching(/^\.troupe.*yaml$/)]),
  );
  expectNoMarks(/in-plain-text/);
});
