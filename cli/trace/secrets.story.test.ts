/**
 * Goal: no command prints the value of a Secret in a trace, unless it is asked to.
 *
 * Method: a pod prints a value, and so does its probe. With `--show-secrets`, the same search finds it.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ObjectCreate } from '../../protocol/messages/api.ts';
import { castWith, recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-trace-secrets-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();
const at = (name: string) => join(folder, name);
const start = 'plumteapot12';
const leak = new RegExp(`.{0,80}(${start}|${btoa(start)})`);

const secretOf = (end: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'app', namespace: 'default' },
  stringData: { token: start + end },
});

async function record(name: string, level: string, end: string): Promise<void> {
  const container = { name: 'app', image: 'busybox', envFrom: [{ secretRef: { name: 'app' } }] };
  const printing = ['sh', '-c', 'echo "using $token"; sleep 2; exit 1'];
  const probed = { command: ['sleep', '99'], readinessProbe: { exec: { command: printing }, timeoutSeconds: 5 } };
  const pods = Object.entries({ app: { command: printing }, probed }).map(([pod, more]) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: pod },
    spec: { restartPolicy: 'Never', containers: [{ ...container, ...more }] },
  }));
  const story = { name: 'a', cluster: { nodes: 1 }, manifests: [secretOf(end), ...pods], end: '20s' };
  writeFileSync(at('story.yaml'), JSON.stringify(story));
  await runTroupe(['run', at('story.yaml'), '--quiet', '--level', level, '--record', at(name)]);
}

beforeAll(async () => {
  await record('a.troupe', 'full', 'a');
  await record('b.troupe', 'full', 'b');
  await record('inputs.troupe', 'inputs', 'a');
  // Its kubelet sends the value, which the present one does not.
  const cast = castWith('kubelet', 'renewLease', (self) => self.send('c.client.nobody', 'told', { text: `${start}a` }));
  recordShortRun(at('changed.troupe'), 'messages', {
    cast,
    play(engine, { apiserver }, user) {
      const body = { resource: 'secrets', namespace: 'default', object: secretOf('a') };
      user.request<ObjectCreate>(apiserver, 'object.create', body);
      engine.runFor(1_000);
    },
  });
});

async function leakOf(line: string): Promise<string | undefined> {
  Object.assign(output, { out: '', err: '' });
  const words = line.split(' ').map((word) => (word.endsWith('.troupe') ? at(word) : word.replaceAll('+', ' ')));
  await runTroupe(['trace', ...words]);
  expect(output.err).not.toContain('fix:');
  return leak.exec(output.out + output.err)?.[0];
}

test.each([
  'cat a.troupe',
  'cat a.troupe --all --body',
  'cat a.troupe --json --start 5s',
  'cat a.troupe --json --follow',
  'cat inputs.troupe --json',
  'grep using a.troupe',
  'grep using a.troupe --logs',
  'grep token a.troupe --json',
  'diff a.troupe b.troupe',
  'diff a.troupe b.troupe --json',
  'walk a.troupe until+19s get+secrets+-o+yaml',
  'walk a.troupe until+19s logs+app',
  'walk a.troupe list+9000',
  'walk a.troupe until+19s actor+pod.probed.container.app+input',
  'rerun changed.troupe',
  'replay changed.troupe',
])('troupe trace %s has the value only with --show-secrets', async (line) => {
  expect(await leakOf(line)).toBeUndefined();
  expect(await leakOf(`${line} --show-secrets`)).toBeDefined();
});

test.each(['pod/app', 'pod/app --json', 'pod/probed', 'pod/probed --json'])('why masks it for %s', async (words) => {
  expect(await leakOf(`why a.troupe ${words}`)).toBeUndefined();
  expect(output.out).toMatch(/using\s+\(masked\)/);
});
