/** Tests `troupe trace logs`, and that `troupe trace grep` finds its lines, on a run with shells and described workloads. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const script = `printf 'red \\\\033[31malert\\\\033[0m \\\\033]0;title\\\\n' >&2; while true; do echo key $KEY; curl -s -o /dev/null -d \\"$(printf %0195d 0)$KEY end\\" web/orders; sleep 5; done`;
const story = `
name: logs
cluster:
  nodes: 2
  images: [{ image: example.com/web, workload: { says: [{ line: tick, afterMs: 1000, everyMs: 10000 }] } }]
manifests:
  - { apiVersion: v1, kind: Secret, metadata: { name: key }, stringData: { KEY: correct-horse } }
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec:
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { nodeName: node-1, containers: [{ name: web, image: example.com/web, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Pod
    metadata: { name: caller }
    spec:
      nodeName: node-2
      containers: [{ name: main, image: curlimages/curl, envFrom: [{ secretRef: { name: key } }], command: [sh, -c, "${script}"] }]
story:
  - { at: 15s, patch: { secret/key: { stringData: { OTHER: battery-staple } } } }
  - { at: 22s, crash: node-1 }
end: 40s
`;
const folder = mkdtempSync(join(tmpdir(), 'troupe-logs-'));
const path = join(folder, 'run.troupe');
const output = captureOutput();

beforeAll(async () => {
  writeFileSync(join(folder, 'story.yaml'), story);
  await runTroupe(['run', join(folder, 'story.yaml'), '--quiet', '--record', path]);
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the printed lines, with `shop` for the generated name of that pod. */
async function trace(...words: string[]): Promise<string[]> {
  Object.assign(output, { out: '', err: '' });
  expect(await runTroupe(['trace', ...words]), output.err).toBe(0);
  return output.out
    .replace(/shop-\w+-\w+/g, 'shop')
    .trimEnd()
    .split('\n');
}

const withoutTime = (line: string) => line.replace(/^ *[\d.]+s {2}/, '');

test('all containers, their calls, the steps and the faults are in one order', async () => {
  const lines = await trace('logs', path);
  expect(output.err).toBe('');
  const times = lines.map((line) => Number.parseFloat(line));
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(lines.map(withoutTime)).toEqual(
    expect.arrayContaining([
      '== caller starts on node-2',
      'caller  | red alert ^[]0;title',
      'shop  | listening on :80',
      'shop  | tick',
      'caller connected to shop',
      expect.stringMatching(/^caller → shop {2}POST \/orders 0{195}\(mask… \(212 bytes\) → 200/),
      '== step: patch secrets/key',
      '== fault: power off node-1',
      '== shop was killed',
      expect.stringMatching(/^caller could not connect to web:80: /),
    ]),
  );
  expect(lines.filter((line) => line.includes('red alert'))).toHaveLength(1);
  expect(lines.filter((line) => line.includes('tick'))).toHaveLength(2);
});

test('Secrets are masked unless they are asked for', async () => {
  for (const options of [[], ['--json'], ['--uncut']])
    expect((await trace('logs', path, ...options)).join('\n')).not.toContain('corre');
  expect((await trace('logs', path, '--show-secrets')).map(withoutTime)).toContain('caller  | key correct-horse');
});

test('names, times and --no-calls select lines, and keep the faults', async () => {
  const options = ['--start', '21.9s', '--until', '30s', '--no-calls'];
  for (const name of ['shop', 'deploy/shop', 'svc/web'])
    expect((await trace('logs', path, name, ...options)).map(withoutTime)).toEqual([
      '== fault: power off node-1',
      '== shop was killed',
    ]);
  expect(await runTroupe(['trace', 'logs', path, 'shoq'])).toBe(2);
  expect(output.err).toContain('did you mean "shop"?');
});

test('--json has the fields of each entry', async () => {
  const entries = (await trace('logs', path, 'caller', '--json')).map((line) => JSON.parse(line));
  expect(entries).toContainEqual(expect.objectContaining({ kind: 'line', stream: 'stderr' }));
  expect(entries.find(({ answer }) => answer)).toMatchObject({ protocol: 'http', port: 80, answer: { status: 200 } });
});

test('grep finds lines, and what a line has cut off', async () => {
  expect((await trace('grep', 'red alert', path)).map(withoutTime)).toEqual(['caller  | red alert ^[]0;title']);
  expect((await trace('grep', 'end → 200', path, '--logs', '-m', '1')).map(withoutTime)).toEqual([
    expect.stringMatching(/^caller → shop {2}POST .*\(masked\) end → 200/),
  ]);
});

test('a trace of inputs is refused with the way to a fuller one', async () => {
  const inputs = join(folder, 'inputs.troupe');
  await trace('rerun', path, '--record', inputs, '--level', 'inputs');
  expect(await runTroupe(['trace', 'logs', inputs])).toBe(1);
  expect(output.err).toMatch(/has only the inputs.*\n.*troupe trace rerun/);
});
