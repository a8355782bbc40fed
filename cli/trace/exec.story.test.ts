/** Tests that `troupe trace exec` shows a container as it was at a moment, and only if the rerun is the recorded run. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RecordedMoment } from '../../replay/exec/recorded-moment.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const story = `
name: exec
cluster: { nodes: 2 }
manifests:
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  - { apiVersion: v1, kind: Pod, metadata: { name: web, labels: { app: web } }, spec: { nodeName: node-2, containers: [{ name: web, image: nginx }] } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: counter }
    spec:
      nodeName: node-1
      containers:
        - { name: main, image: busybox, command: [sh, -c, "while true; do date +%S > /tmp/second; sleep 1; done"] }
        - { name: side, image: busybox, command: [sh, -c, "echo side > /tmp/second; sleep 1000"] }
traffic: [{ name: users, to: "http://web/", rate: 5/s }]
story:
  - { at: 20s, crash: node-1 }
end: 30s
`;
const folder = mkdtempSync(join(tmpdir(), 'troupe-exec-'));
const path = join(folder, 'messages.troupe');
const output = captureOutput();

beforeAll(async () => {
  const file = join(folder, 'story.yaml');
  writeFileSync(file, story);
  for (const level of ['messages', 'inputs', 'full'])
    await runTroupe(['run', file, '--quiet', '--record', join(folder, `${level}.troupe`), '--level', level]);
});
afterAll(() => rmSync(folder, { recursive: true }));

async function exec(at: string, words: readonly string[], trace = path) {
  let out = '';
  output.err = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((bytes) => {
    out += Buffer.from(bytes).toString();
    return true;
  });
  const code = await runTroupe(['trace', 'exec', trace, '--at', at, ...words]);
  return { code, out, err: output.err };
}

test.each(['messages', 'inputs', 'full'])('a file is read as it was at that moment, at the level %s', async (level) => {
  const trace = join(folder, `${level}.troupe`);
  const before = readFileSync(trace);
  for (const second of [12, 17])
    expect(await exec(`${second}.9s`, ['counter', '--', 'cat', '/tmp/second'], trace)).toMatchObject({
      code: 0,
      out: `${second}\n`,
    });
  expect(readFileSync(trace).equals(before)).toBe(true);
});

test('the command has its own options, input and exit code', async () => {
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([Buffer.from('typed\n')]) as typeof process.stdin);
  const words = ['counter', '-c', 'side', '-i', '--', 'sh', '-c', 'cat /tmp/second -; echo $0; exit 3', '-h'];
  expect(await exec('15s', words)).toMatchObject({ code: 3, out: 'side\ntyped\n-h\n' });
});

test('a later fault does not happen while the command runs', async () => {
  const { code, out, err } = await exec('19s', ['counter', '--', 'sh', '-c', 'sleep 5; echo alive']);
  expect({ code, out }).toEqual({ code: 0, out: 'alive\n' });
  expect(err).toContain('the programs have run on from 19.000s to 24.0');
});

test('traffic sends nothing more', () => {
  using moment = new RecordedMoment(readRecordedRun(path), 15_000, () => {});
  const senders = new Set<string>();
  moment.engine.record({ sent: ({ from }) => senders.add(from) });
  moment.engine.runFor(5000);
  expect(senders).toContain('c.master.apiserver.0');
  expect(senders).not.toContain('c.client.users');
});

test.each([
  ['25s', ['counter', '--', 'true'], 1, 'no container of "counter" runs at 25s'],
  ['15s', ['counter', '-c', 'other', '--', 'true'], 1, 'choose one that does with -c: main, side'],
  ['15s', ['counter', '--timeout', '3s', '--', 'sleep', '5'], 124, 'raise --timeout'],
  ['99s', ['counter', '--', 'true'], 2, 'outside the run'],
  ['15s', ['counter', 'true'], 2, 'the command after it'],
])('at %s, %j fails with its reason', async (at, words, code, reason) => {
  expect(await exec(at, words)).toMatchObject({ code, err: expect.stringContaining(reason) });
});

test.each([
  ['messages', 20_001],
  ['inputs', 21_000],
])('a rerun that differs just before the moment is refused, at the level %s', (level, atMs) => {
  const run = readRecordedRun(join(folder, `${level}.troupe`));
  const entries = run.entries.map((entry) => {
    const isCrash = 'deed' in entry && 'do' in entry.deed && entry.deed.do === 'powerOff';
    return isCrash ? { ...entry, deed: { do: 'powerOff', args: ['node-2'] } as typeof entry.deed } : entry;
  });
  expect(() => new RecordedMoment({ ...run, entries }, atMs, () => {})).toThrow('cannot be reproduced');
});
