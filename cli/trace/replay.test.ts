/** Tests the output and exit codes of `troupe trace replay`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { castWith, recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-replay-cli-'));
const [path, inputs, otherwise] = ['messages', 'inputs', 'otherwise'].map((name) => join(folder, name)) as [
  string,
  string,
  string,
];

beforeAll(() => {
  recordShortRun(path, 'messages');
  recordShortRun(inputs, 'inputs');
  // The recorded kubelet sends one message more than the present one, as if its code had changed since.
  const talkative = castWith('kubelet', 'renewLease', (self) => self.send('c.client.nobody', 'lease.renewed', 1));
  recordShortRun(otherwise, 'messages', { cast: talkative });
});
afterAll(() => rmSync(folder, { recursive: true }));

const output = captureOutput();

describe('troupe trace replay', () => {
  test('prints SAME when all actors do what was recorded', async () => {
    expect(await runTroupe(['trace', 'replay', path])).toBe(0);
    expect(output.out).toMatch(/^kubelet +1 +\d+ +\d+$/m);
    expect(output.out).toMatch(/^SAME$/m);
  });

  test('replays only the actors of --actor', async () => {
    expect(await runTroupe(['trace', 'replay', path, '--actor', 'master.etcd.0'])).toBe(0);
    expect(output.out).toMatch(/^etcd +1 /m);
    expect(output.out).not.toMatch(/^kubelet/m);
  });

  test('stops at the first difference, and prints the recorded output', async () => {
    expect(await runTroupe(['trace', 'replay', otherwise, '--actor', 'node.*.kubelet'])).toBe(1);
    expect(output.out).toContain('c.node.node-1.kubelet behaves differently:');
    expect(output.out).toMatch(/recorded .*lease\.renewed/);
    expect(output.out).toMatch(/^DIFFERENT {3}--continue lists all differences$/m);
  });

  test('counts all differences with --continue', async () => {
    expect(await runTroupe(['trace', 'replay', otherwise, '--continue'])).toBe(1);
    const many = Number(/^DIFFERENT in (\d+) places$/m.exec(output.out)?.[1]);
    expect(many).toBeGreaterThan(1);
    expect(output.out.match(/behaves differently:/g)).toHaveLength(many);
  });

  test('suggests a fix when no actor matches, or when the trace has no messages', async () => {
    expect(await runTroupe(['trace', 'replay', path, '--actor', 'master.ectd.0'])).toBe(1);
    expect(output.err).toContain('fix: did you mean "master.etcd.0"?');
    expect(await runTroupe(['trace', 'replay', inputs])).toBe(1);
    expect(output.err).toContain(`troupe trace rerun ${inputs} --record more.troupe --level messages`);
    expect(await runTroupe(['trace', 'replay'])).toBe(2);
  });
});
