/** Tests that traces are read by the names of pods, Services and nodes: listings, walks, diagrams and what-ifs. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const pod = (name: string, node: string, container: string, app = name) =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name}, labels: { app: ${app} } }, spec: { nodeName: ${node}, containers: [${container}] } }`;
const script = (text: string) => `{ name: main, image: busybox, command: [sh, -c, "${text}"] }`;
const story = `
name: names
cluster: { nodes: 3 }
manifests:
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  - ${pod('web-a', 'node-1', '{ name: web, image: nginx }', 'web')}
  - ${pod('web-b', 'node-2', '{ name: web, image: nginx }', 'web')}
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: boxes.example.com }
    spec:
      group: example.com
      scope: Cluster
      names: { plural: boxes, singular: box, kind: Box }
      versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
traffic: [{ name: users, to: "http://web/", rate: 2/s, node: node-3, client: python-requests, timeout: 1s }]
story:
  - { at: 8s, apply: ${pod('job', 'node-3', script('echo first pod; sleep 1000'))} }
  - { at: 9s, apply: ${pod('crasher', 'node-3', script('echo begins; sleep 8; echo gives up; exit 1'))} }
  - { at: 10s, apply: { apiVersion: example.com/v1, kind: Box, metadata: { name: red } } }
  - { at: 15s, delete: pod/job }
  - { at: 30s, crash: node-1 }
  - { at: 55s, apply: ${pod('job', 'node-3', script('echo second pod; sleep 1000'))} }
end: 90s
`;
const folder = mkdtempSync(join(tmpdir(), 'troupe-names-'));
const path = join(folder, 'run.troupe');
const output = captureOutput();
const uid = /pod\.[\da-f]{8}-/;

beforeAll(async () => {
  writeFileSync(join(folder, 'story.yaml'), story);
  await runTroupe(['run', join(folder, 'story.yaml'), '--quiet', '--record', path]);
});
afterAll(() => rmSync(folder, { recursive: true }));

async function trace(command: string, ...args: string[]): Promise<string> {
  output.out = '';
  const words = command === 'grep' ? [args[0] as string, path, ...args.slice(1)] : [path, ...args];
  expect(await runTroupe(['trace', command, ...words]), output.err).toBe(0);
  return output.out;
}

const podsIn = (text: string) => [...new Set([...text.matchAll(/\.pod\.([\w~-]+)/g)].map(([, name]) => name))].sort();

describe('a listing', () => {
  test.each([
    ['pod/web-a', ['web-a']],
    ['pod/default/job', ['job', 'job~2']],
    ['service/web', ['web-a', 'web-b']],
    ['node/node-2', ['web-b']],
    ['node.node-3.pod.job~2', ['job~2']],
  ])('of --subject %s has the pods %j', async (subject, pods) => {
    expect(podsIn(await trace('cat', '--subject', subject, '--type', 'process.*'))).toEqual(pods);
  });

  test('has IDs with names, which other commands take', async () => {
    const [id = ''] = /\S+job~2\S+#\d+/.exec(await trace('cat', '--type', 'process.started')) ?? [];
    expect((await trace('cat', '--why', id)).trimEnd().split('\n').at(-1)).toContain(id);
    expect(await trace('walk', `until ${id}`)).toContain(id);
  });

  test('keeps the UIDs in JSON, and grep finds both', async () => {
    const [recorded = ''] =
      uid.exec(await trace('cat', '--subject', 'pod/web-b', '--type', 'process.started', '--json')) ?? [];
    for (const text of [recorded, 'pod.web-b.'])
      expect(podsIn(await trace('grep', text, '-F', '--type', 'process.started'))).toEqual(['web-b']);
  });

  test.each([
    [['--subject', 'pod/crashr'], 'did you mean "crasher"?'],
    [['--subject', 'service/wep'], 'did you mean "web"?'],
    [['--subject', 'pod/web-a', '--follow'], 'omit --follow'],
  ])('refuses %j', async (args, fix) => {
    expect(await runTroupe(['trace', 'cat', path, ...args])).toBe(2);
    expect(output.err).toContain(fix);
  });
});

describe('a walk', () => {
  const printedAt = async (time: string, command: string) =>
    (await trace('walk', `until ${time}`, command)).slice((await trace('walk', `until ${time}`)).length);

  test('shows the log of the pod that has a name at that time, also after it has ended', async () => {
    expect(await printedAt('54s', 'logs job')).toBe('first pod\n');
    expect(await printedAt('80s', 'logs job')).toBe('second pod\n');
    expect(await printedAt('80s', 'logs web-a --tail 1')).toMatch(/^\S+ GET \/ 200 \S+\n$/);
  });

  test('shows the log up to that time, and that of the previous run', async () => {
    expect(await printedAt('14s', 'logs crasher')).toBe('begins\n');
    expect(await printedAt('23s', 'logs crasher --previous')).toBe('begins\ngives up\n');
  });

  test('shows a container by the name of its pod', async () => {
    expect(await printedAt('20s', 'actor web-a')).toMatch(
      /^c\.node\.node-1\.pod\.web-a\.container\.web {2}container on node-1\n/,
    );
  });

  test('knows custom resources by their definitions', async () => {
    expect(await printedAt('20s', 'get box -o name')).toBe('boxes.example.com/red\n');
  });
});

test('replay takes a pod by its name', async () => {
  expect(await trace('replay', '--actor', 'pod/web-b')).toMatch(/\ncontainer +1 .*\nSAME/s);
});

describe('a diagram', () => {
  const period = ['--format', 'mermaid', '--type', 'packet.forward', '--start', '30s', '--until', '36s'];

  test('has a lane for each pod, and arrows from end to end', async () => {
    const text = await trace('export', ...period);
    const lanes = Object.fromEntries(
      [...text.matchAll(/participant (p\d) as (.*)/g)].map(([, id, name]) => [id, name]),
    );
    const arrows = [...text.matchAll(/(p\d)(-.)(p\d): ([^×\n]*)/g)];
    expect(
      new Set(
        arrows.map(
          ([, from = '', line, to = '', what]) =>
            `${lanes[from]} ${line} ${lanes[to]}: ${what?.trim().replace(/ to [\d.:]+/, '')}`,
        ),
      ),
    ).toEqual(
      new Set([
        'users -) web-b: sends GET web/ [packet.forward]',
        'web-b -) users: answers 200 [packet.forward]',
        'users -x web-a: connects [packet.forward] (its machine is off)',
      ]),
    );
  });

  test('draws a lost packet once, however often it is retransmitted', async () => {
    const [, id = ''] = /dropped +packet.forward +(\S+)/.exec(await trace('cat', '--type', 'packet.forward')) ?? [];
    expect((await trace('export', '--format', 'mermaid', '--why', id)).match(/p\d-.+/g)).toEqual([
      expect.stringMatching(/^p0-xp1: connects to \S+ \[packet.forward\] \(its machine is off\)$/),
    ]);
  });

  test('has the hops if networks are selected', async () => {
    expect(await trace('export', ...period, '--subject', 'node.*.network')).toContain('as node-3 network');
  });
});

test('a what-if says how many requests each run has lost', async () => {
  await runTroupe(['run', join(folder, 'story.yaml')]);
  const [, failed = ''] = /no answer (\d+)/.exec(output.out) ?? [];
  const [, recorded, other] =
    /\nusers +(\d+) of \d+ +(\d+) of \d+\n/.exec(await trace('whatif', '--at', '30s', '--without-fault')) ?? [];
  expect(Number(failed)).toBeGreaterThan(30);
  expect(Number(recorded) - Number(other)).toBe(Number(failed));
});
