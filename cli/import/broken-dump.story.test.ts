/** An import keeps what was wrong with each pod, and says where it cannot. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { nodeOf, printedList, runningWorkload } from '../../check/dump/testing/made-up-cluster.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-broken-dump-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();
const trace = join(folder, 'run.troupe');

/** Returns a Deployment whose only pod has the status of a container. */
function broken(
  name: string,
  phase: string,
  status: object,
  container: object = {},
  isInit = false,
): KubernetesObject[] {
  const main = { name: 'main', image: `example.com/${name}:1`, ...container };
  const pod = isInit ? { initContainers: [{ ...main, name: 'setup' }] } : { containers: [main] };
  const statuses = [{ name: isInit ? 'setup' : 'main', ready: false, restartCount: 0, ...status }];
  const conditions = [{ type: 'Ready', status: 'False' }];
  const whole = { phase, conditions, [isInit ? 'initContainerStatuses' : 'containerStatuses']: statuses };
  return runningWorkload(name, ['one'], { pod }).map((one) => (one.kind === 'Pod' ? { ...one, status: whole } : one));
}

const waiting = (reason: string, message = '') => ({ state: { waiting: { reason, message } } });
const crashed = (reason: string, exitCode: number) => ({
  ...waiting('CrashLoopBackOff'),
  lastState: { terminated: { reason, exitCode } },
});
const needing = (name: string) => ({ env: [{ name: 'KEY', valueFrom: { secretKeyRef: { name, key: 'key' } } }] });
const objects = [
  nodeOf('one'),
  ...runningWorkload('well', ['one']),
  ...broken('typo', 'Pending', waiting('ImagePullBackOff', 'example.com/typo:1: not found')),
  ...broken('private', 'Pending', waiting('ErrImagePull', '401 Unauthorized')),
  ...broken('hungry', 'Running', crashed('OOMKilled', 137), { resources: { limits: { memory: '128Mi' } } }),
  ...broken('crash', 'Running', crashed('Error', 42)),
  ...broken('migration', 'Pending', crashed('Error', 3), {}, true),
  ...broken('secret', 'Pending', waiting('CreateContainerConfigError', 'secret "db" not found'), needing('db')),
  ...broken(
    'key',
    'Pending',
    waiting('CreateContainerConfigError', "couldn't find key key in Secret shop/api"),
    needing('api'),
  ),
  ...broken('odd', 'Pending', waiting('CreateContainerError', 'the name is reserved')),
];

let importCode: number | undefined;

async function troupe(...args: string[]): Promise<string> {
  output.out = '';
  const code = await runTroupe(args);
  if (args[0] === 'import') importCode = code;
  return output.out.replace(/\s+/g, ' ');
}

let report = '';
async function importOnce(): Promise<void> {
  if (report !== '') return;
  report = await troupe('import', join(folder, 'dump.json'), '-o', join(folder, 'story.yaml'));
  await troupe('run', join(folder, 'story.yaml'), '--quiet', '--record', trace);
}

beforeAll(() => writeFileSync(join(folder, 'dump.json'), printedList(objects)));

test('the import names just the pod that it cannot reproduce, and quotes the dump', async () => {
  await importOnce();
  expect(importCode).toBe(3);
  expect(report.match(/The dump has .*?\. /g)).toEqual([
    'The dump has shop/odd-5d8f6c9b7d-p0 as CreateContainerError in the container main ("the name is reserved"), and the run as ContainerCreating. ',
  ]);
});

test.each([
  ['typo', /image example.com\/typo:1 does not exist/],
  ['private', /credentials/],
  ['hungry', /OOMKilled .*128Mi.* had to guess how much memory/],
  ['crash', /exited with code 42/],
  ['migration', /container setup .* exited with code 3/],
  ['secret', /secret "db" not found/],
  ['key', /couldn't find key key in Secret shop\/api/],
  ['odd', /only so in this run: .*the name is reserved/],
])('why gives the reason of the pod of %s, and no line of a log', async (name, reason) => {
  await importOnce();
  const answer = await troupe('trace', 'why', trace, `shop/deployment/${name}`, '--no-prove');
  expect(answer).toMatch(reason);
  expect(answer).not.toMatch(/printing|logged/);
});

test("a dump without nodes keeps its owner's Service in kube-system, and a lost container starts again", async () => {
  const dump = join(folder, 'rebooted.json');
  const story = join(folder, 'rebooted.yaml');
  const metadata = { namespace: 'kube-system', name: 'edge' };
  const edge = { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 80 }] } };
  const lost = broken('tools', 'Running', { state: { terminated: { reason: 'Unknown', exitCode: 255 } } });
  writeFileSync(dump, printedList([edge, ...lost]));
  expect(await troupe('import', dump, '-o', story)).not.toMatch(/every cluster has its own|as recorded/);
  await troupe('run', story, '--quiet', '--record', `${story}.troupe`);
  expect(await troupe('trace', 'why', `${story}.troupe`, '--no-prove')).not.toMatch(/readiness gate|exited/);
});
