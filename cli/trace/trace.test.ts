/** Tests the output and exit codes of `troupe trace` and `troupe trace record`. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { TraceFile } from '../../trace/trace-file.ts';
import { TraceRecorder } from '../../trace/trace-recorder.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-trace-cli-'));
const path = join(folder, 'run.troupe');

beforeAll(() => {
  const engine = new Engine({ seed: 7, definitions: [] });
  const epochMs = engine.now();
  const file = new TraceFile(path, {
    level: 'messages',
    version: '0.1.0',
    code: '',
    source: 'run',
    epochMs,
    seed: 7,
    cluster: undefined,
    boots: 0,
    isSupervised: true,
    disks: new Map(),
  });
  const limits = { bytesMax: 1 << 20, recordsMax: 10 };
  const recorder = new TraceRecorder(
    'messages',
    { host: '', baseMs: epochMs, offsetMs: 0 },
    (block) => file.add(block),
    limits,
  );
  engine.record(recorder);
  const b = engine.addExternalActor('c.node.n2.b', (message, externalActor) =>
    externalActor.reply(message, 'sum.given', { n: 2 }),
  );
  const a = engine.addExternalActor('c.node.n1.a');
  for (let n = 0; n < 5; n++) {
    a.request(b.address, 'sum.ask', { n });
    engine.runFor(1000);
  }
  recorder.flush();
  file.close();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const output = captureOutput();

describe('troupe trace', () => {
  test('info prints seed, duration, and the number of messages of each type', async () => {
    expect(await runTroupe(['trace', 'info', path])).toBe(0);
    expect(output.out).toMatch(/^what {6}one run$/m);
    expect(output.out).toMatch(/^seed {6}7$/m);
    expect(output.out).toMatch(/^lasts {5}4\.\d{3} s$/m);
    expect(output.out).toMatch(/^sum\.ask +5$/m);
    expect(output.out).toMatch(/^message\.delivered +10$/m);
  });

  test('info --json prints the same as JSON', async () => {
    expect(await runTroupe(['trace', 'info', path, '--json'])).toBe(0);
    const info = JSON.parse(output.out);
    expect(info).toMatchObject({ isWhole: true, seed: 7, messages: { 'sum.ask': 5, 'sum.given': 5 }, damage: [] });
  });

  test('cat prints a line for each selected message, by time, type and subject', async () => {
    const count = async (...more: string[]) => {
      output.out = '';
      expect(await runTroupe(['trace', 'cat', path, ...more])).toBe(0);
      return output.out.trimEnd().split('\n').length;
    };
    expect(await count('--type', 'sum.*')).toBe(10);
    expect(await count('--type', 'sum.given')).toBe(5);
    expect(await count('--type', 'sum.given', '--start', '1.5s', '--until', '3500ms')).toBe(2);
    expect(await count('--subject', 'c.node.n2', '--type', '*.ask')).toBe(5);
    expect(output.out.split('\n')[0]).toMatch(
      /^ +0\.\d{6}s {2}\+\S+ +sum\.ask {2}c\.node\.n1\.a#\d+ -> c\.node\.n2\.b {2}\{n: 0\}$/,
    );
    expect(await count('--type', 'sum.ask', '--all')).toBe(10);
    expect(await count('--type', 'sum.ask', '--json')).toBe(5);
    expect(JSON.parse(output.out.split('\n')[0] ?? '')).toMatchObject({
      what: 'message.delivered',
      message: { body: { n: 0 } },
    });
  });

  test('names a damaged block, and prints the rest', async () => {
    const bytes = readFileSync(path);
    const broken = join(folder, 'broken.troupe');
    // The second block of records. The first two headers belong to the trace header and the first block of records.
    const second = bytes.indexOf('TRPB', bytes.indexOf('TRPB', bytes.indexOf('TRPB') + 1) + 1);
    bytes[second + 60] = (bytes[second + 60] as number) ^ 1;
    writeFileSync(broken, bytes);
    expect(await runTroupe(['trace', 'info', broken])).toBe(1);
    expect(output.out).toContain('damaged: block 2: its checksum does not match; 10 records are lost');
    expect(await runTroupe(['trace', 'cat', broken])).toBe(1);
    expect(output.err).toContain('damaged: block 2');
  });

  test.each(['info', 'cat', 'logs'])('%s exits with 1 for a trace that only lacks its end', async (name) => {
    const bytes = readFileSync(path);
    const cut = join(folder, 'cut.troupe');
    writeFileSync(cut, bytes.subarray(0, bytes.lastIndexOf('TRPB')));
    expect(await runTroupe(['trace', name, path])).toBe(0);
    expect(await runTroupe(['trace', name, cut])).toBe(1);
    expect(output.out + output.err).toContain('has no end');
  });

  test('refuses a file that is no trace with a fix', async () => {
    const other = join(folder, 'pod.yaml');
    writeFileSync(other, 'kind: Pod\n'.repeat(20));
    expect(await runTroupe(['trace', 'info', other])).toBe(1);
    expect(output.err).toMatch(/pod\.yaml: is not a trace.*\n {4}fix: /);
    expect(await runTroupe(['trace', 'look', path])).toBe(2);
    expect(await runTroupe(['trace', 'cat'])).toBe(2);
    expect(await runTroupe(['trace', 'cat', path, '--start', 'soon'])).toBe(2);
    expect(output.err).toContain('--start must be a duration, not "soon"');
  });
});

describe('troupe trace record', () => {
  test('requires a file, a valid level and a NATS server', async () => {
    vi.stubEnv('NATS_URL', '');
    expect(await runTroupe(['trace', 'record', '--nats', 'nats://127.0.0.1:1'])).toBe(2);
    expect(await runTroupe(['trace', 'record', '-o', path, '--level', 'some', '--nats', 'nats://127.0.0.1:1'])).toBe(2);
    // A host that runs on this machine would be named in the error.
    vi.stubEnv('XDG_STATE_HOME', '/nonexistent');
    expect(await runTroupe(['trace', 'record', '-o', path])).toBe(2);
    expect(await runTroupe(['trace', 'record', '-x', path])).toBe(2);
    expect(output.err).toContain('troupe trace record needs a file');
    expect(output.err).toContain('the levels are messages, full');
    expect(output.err).toContain('no NATS server is given');
    expect(output.err).toContain('has no option "-x"');
    vi.unstubAllEnvs();
  });
});
