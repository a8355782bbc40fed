/** Tests `troupe init`. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runTrial } from '../lab/runs/trial/run-trial.ts';
import { loadStory } from '../story/load-story.ts';
import { workload } from '../story/testing/small-stories.ts';
import { askForFacts } from './init/outage-questions.ts';
import { triggerNames } from './init/outage-triggers.ts';
import { captureOutput } from './shared/testing/captured-output.ts';
import { runTroupe } from './troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-init-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

test('troupe init writes a story that passes, and prints the command that plays it', async () => {
  const shop = join(folder, 'new', 'shop');
  expect(await runTroupe(['init', shop])).toBe(0);
  const [, ...command] = /^run it: (.*)$/m.exec(output.out)?.[1]?.split(' ') ?? [];
  expect(command).toEqual(['run', join(shop, 'story.yaml')]);
  output.out = '';
  expect(await runTroupe([...command, '--quiet']), output.out).toBe(0);
  expect(output.out).toContain('PASSED');
  expect(output.err).toBe('');
});

test('troupe init overwrites no file, and then writes nothing at all', async () => {
  const story = join(folder, 'story.yaml');
  writeFileSync(story, 'name: ours\n');
  expect(await runTroupe(['init', folder])).toBe(2);
  expect(output.err).toMatch(/story\.yaml already exists\n {4}fix: name an empty folder/);
  expect(readFileSync(story, 'utf8')).toBe('name: ours\n');
  expect(() => readFileSync(join(folder, 'manifests', 'web.yaml'))).toThrow('ENOENT');
});

const web = `{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 8080, targetPort: 80}]}}
`;

test('troupe init writes a story about manifests that are there', async () => {
  const manifests = join(folder, 'web.yaml');
  writeFileSync(manifests, web);
  expect(await runTroupe(['init', join(folder, 'mine'), '--manifests', manifests]), output.err).toBe(0);
  const story = join(folder, 'mine', 'story.yaml');
  output.out = '';
  expect(await runTroupe(['run', story, '--set', 'traffic[0].rate=5/s']), output.err).toBeLessThan(2);
  expect(output.out).toMatch(/crash node node-\d/);
  expect(output.out).toMatch(/99 % of the requests to web are answered: [\d.]+% of \d+ requests answered/);
  expect(output.out).toMatch(
    /web +before the rollout .*\nweb +during the rollout .*\nweb +until healed .*\nweb +after /,
  );
});

test.each(['Deployment', 'StatefulSet', 'DaemonSet'] as const)(
  'the story about a %s goes on until the cluster has recovered from the return of the node',
  async (kind) => {
    const manifests = join(folder, `${kind}.json`);
    const own = join(folder, kind);
    writeFileSync(
      manifests,
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items: workload('web', { kind, replicas: 2 }) }),
    );
    expect(await runTroupe(['init', own, '--manifests', manifests]), output.err).toBe(0);
    await runTroupe(['run', join(own, 'story.yaml'), '--json', '--set', 'traffic[0].rate=1/s']);
    const { recoveryMs, traffic } = JSON.parse(output.out.trim().split('\n').at(-1) ?? '');
    expect(recoveryMs).toBeGreaterThan(0);
    expect(recoveryMs).toBeLessThan(20_000);
    expect(traffic.at(-1)).toMatchObject({ phase: 'after', measured: { failed: 0 } });
  },
);

test('troupe init refuses manifests without a Service to visit', async () => {
  const manifests = join(folder, 'settings.yaml');
  writeFileSync(manifests, '{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}');
  expect(await runTroupe(['init', join(folder, 'none'), '--manifests', manifests])).toBe(1);
  expect(output.err).toContain('settings.yaml: has no Service that selects a Deployment, StatefulSet or DaemonSet');
  expect(() => readFileSync(join(folder, 'none', 'story.yaml'))).toThrow('ENOENT');
});

test('troupe init names a mistake in the manifests, without a stack', async () => {
  const manifests = join(folder, 'budget.yaml');
  writeFileSync(manifests, '{apiVersion: policy/v1beta1, kind: PodDisruptionBudget, metadata: {name: a}}');
  expect(await runTroupe(['init', join(folder, 'none'), '--manifests', manifests])).toBe(1);
  expect(output.err).toMatch(/fix: write "apiVersion: policy\/v1"\n$/);
});

test.each([
  ["require('node:http').createServer((_, response) => response.end()).listen(4000)", 0, 'run it: '],
  ["require('left-pad')", 1, "Cannot find module 'left-pad'"],
  ["require('node:net').connect(5432, 'db')", 1, 'getaddrinfo ENOTFOUND db'],
])('troupe init for a package with %s ends with %i', async (source, code, text) => {
  const own = mkdtempSync(join(folder, 'package-'));
  writeFileSync(join(own, 'package.json'), '{ "name": "@example/shop", "scripts": { "start": "node app.js" } }');
  writeFileSync(join(own, 'app.js'), source);
  expect(await runTroupe(['init', own]), output.err).toBe(code);
  expect(output.out + output.err).toContain(text);
});

const times = ['--began', '2026-03-14 23:58', '--resolved', '0:01'];

test('troupe init outage writes a story that fails at the times of the outage', async () => {
  const manifests = join(folder, 'before.yaml');
  const own = join(folder, 'march');
  writeFileSync(manifests, web);
  const options = ['--trigger', 'deletion', '--manifests', manifests, ...times];
  expect(await runTroupe(['init', 'outage', own, ...options]), output.err).toBe(0);
  const story = join(own, 'story.yaml');
  expect(await runTroupe(['run', story, '--set', 'end=9m', '--set', 'traffic.0.rate=1/s']), output.err).toBe(1);
  expect(output.out).toMatch(/5:00\.0 +story +“At 23:58 a workload is deleted\.”/);
  expect(output.out).toMatch(/8:00\.0 +story +“At 00:01 the cause is gone\.”/);
  expect(output.out).toContain('Impact in this run: all requests failed for 3 minutes.');
});

test.each(triggerNames)(
  'the story for the trigger %s has no mistake, nor has the fix that it suggests',
  async (name) => {
    const own = join(folder, name);
    const change = join(folder, 'change.yaml');
    writeFileSync(change, '{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}');
    const options = ['--trigger', name, ...times, ...(name === 'change' ? ['--change', change] : [])];
    expect(await runTroupe(['init', 'outage', own, ...options]), output.err).toBe(0);
    const story = join(own, 'story.yaml');
    writeFileSync(story, readFileSync(story, 'utf8').replace(/^# (variants:| {2,4}(fixed|about|set):)/gm, '$1'));
    expect(await runTroupe(['run', story, '--check', '--variant', 'fixed']), output.err).toBe(0);
    expect(output.err).toBe('');
  },
);

test('a wrong answer is asked for again, with what is right', async () => {
  const answers = ['power', 'node', '', 'many', '12', '2026-02-30 10:00', '2026-02-28 10:00', '10:00', '10:30'];
  const facts = await askForFacts({}, async () => answers.shift());
  expect(facts).toMatchObject({ trigger: 'node', manifests: undefined, nodes: 12 });
  expect(facts.resolvedAt - facts.beganAt).toBe(30 * 60_000);
  expect(output.err.match(/^Please write/gm)).toHaveLength(4);
});

test('without a terminal, a missing answer names its option, and nothing is written', async () => {
  const own = join(folder, 'unanswered');
  expect(await runTroupe(['init', 'outage', own, '--trigger', 'dns'])).toBe(2);
  expect(output.err).toMatch(/needs --began\n {4}fix: write a date and a time/);
  expect(existsSync(own)).toBe(false);
});

test('troupe init gives each replica of a server its number and its peers, and promises to tolerate a minority', async () => {
  const raft = mkdtempSync(join(folder, 'raft-'));
  const program = join(raft, 'server.ts');
  const source = `import { defineProgram } from 'troupe/actors';
    export default defineProgram({ initialState: () => ({}), onStart: (process) => process.log(['ID', 'ADDRESS', 'PEERS'].map((name) => process.env[name]).join(' ')) });`;
  writeFileSync(program, source);
  const options = ['--replicas', '3', '--first-id', '1', '--peer-port', '7000'];
  expect(await runTroupe(['init', raft, '--adapter', program, '--server', program, ...options])).toBe(0);
  const story = loadStory([join(raft, 'story.yaml')], { set: ['end=10s', 'expect=[]'] });
  expect(story.story.cluster?.images?.[1]?.workload?.clients).toEqual({
    servers: ['db-1.db:8080', 'db-2.db:8080', 'db-3.db:8080'],
    tolerates: 'minority',
  });
  const { histories = [] } = runTrial(story, { isWatched: false, hasCrashLogs: true });
  const lines = histories.find(({ pod }) => pod === 'db-3')?.lines.map(({ text }) => text);
  expect(lines).toContain('3 db-3.db:7000 db-1.db:7000,db-2.db:7000,db-3.db:7000');
});
