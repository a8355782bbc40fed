/** Tests the output of `troupe trace whatif`, and that the changed run can be played again. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { Cluster } from '../../../cluster/cluster.ts';
import type { Engine } from '../../../engine/engine.ts';
import { messageId } from '../../../protocol/message.ts';
import { recordShortStory } from '../../../replay/diff/testing/short-story.ts';
import { castWith, recordShortRun } from '../../../replay/rerun/testing/short-run.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { captureOutput } from '../../shared/testing/captured-output.ts';
import { runTroupe } from '../../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-whatif-cli-'));
const story = join(folder, 'story');
const other = join(folder, 'other');
const output = captureOutput();

beforeAll(() => recordShortStory(story));
beforeEach(() => rmSync(other, { force: true }));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the printed rows that begin with a text. */
const rows = (start: string) => output.out.split('\n').filter((line) => line.startsWith(start));

function crashSchedulerTwice(engine: Engine): void {
  for (const _ of [1, 2]) {
    engine.crash('c.master.scheduler.0');
    engine.runFor(3_000);
  }
}

describe('troupe trace whatif', () => {
  test('injects a fault at a given time, and records a run that can be played again', async () => {
    const fault = 'crash: { node: { most: app=web } }';
    expect(await runTroupe(['trace', 'whatif', story, '--at', '20s', '--fault', fault, '--record', other])).toBe(0);
    expect(output.out).toMatch(/^at 0:20\.0 {2}crash node node-\d\nDIFFERENT {3}from 0:20\.0 on\n/);
    expect(rows('what if').join('\n')).toContain(`--fault ${fault} at 0:20.0\n`);
    expect(rows('outside').join()).toMatch(/power off node-\d +- +0:20\.0$/);
    output.out = '';
    expect(await runTroupe(['trace', 'rerun', other])).toBe(0);
    expect(output.out).toMatch(/\nSAME /);
  });

  test('ends after the time of --for', async () => {
    const fault = 'cut: { node: node-1 }';
    expect(await runTroupe(['trace', 'whatif', story, '--at', '20s', '--for', '5s', '--fault', fault, '--json'])).toBe(
      0,
    );
    const { first, lastedMs } = JSON.parse(output.out) as { first: { atMs: number }; lastedMs: number[] };
    expect(first.atMs).toBe(20_000);
    expect(lastedMs.every((ms) => ms > 24_000 && ms <= 25_000)).toBe(true);
  });

  // Earlier versions recorded the loss of messages as a function, which cannot be written to a trace.
  test('loses messages at random, and the same ones in a rerun', async () => {
    const fault = 'lose: { component: kube-scheduler, share: 50% }';
    expect(await runTroupe(['trace', 'whatif', story, '--at', '3s', '--fault', fault, '--record', other])).toBe(0);
    expect(await runTroupe(['trace', 'rerun', other])).toBe(0);
    expect(output.out).toMatch(/\nkube-scheduler +placed web-\w{5} on node-\d +0:03\.8 +-\n/);
    expect(output.out).toMatch(/\nSAME {3}fingerprint/);
  });

  test('sets a flag of a component, and restarts it', async () => {
    const flag = 'kubelet.node-lease-duration-seconds=8';
    expect(await runTroupe(['trace', 'whatif', story, '--at', '20s', '--set', flag])).toBe(0);
    expect(output.out).toMatch(/\nkube-node-lease\/lease\/node-1 +spec\.leaseDurationSeconds +40 +8\n/);
  });

  test('loses one message, whose effect comes later when it is sent again', async () => {
    const reader = new TraceReader(story);
    const binding = [...reader.records()].find(
      (one) => one.what === 'message.sent' && /scheduler\.0$/.test(one.message.from) && /create/.test(one.message.type),
    );
    reader.close();
    const id = binding?.what === 'message.sent' ? messageId(binding.message) : '';
    expect(await runTroupe(['trace', 'whatif', story, '--drop-message', id])).toBe(0);
    expect(output.out).toMatch(
      new RegExp(`\\nwhat if .* dropped .* ${id} -> c.master.apiserver\\S* +a fault drops it\\n`),
    );
    expect(output.out).toMatch(/\nkube-scheduler +placed web-\w{5} on node-\d +0:03\.8 +0:08\.8\n/);
  });

  test('repeats outside inputs at their time, even if the trace has only inputs', async () => {
    recordShortRun(join(folder, 'session'), 'inputs');
    const fault = 'registry: unavailable';
    const args = ['trace', 'whatif', join(folder, 'session'), '--at', '7s', '--fault', fault, '--record', other];
    expect(await runTroupe(args)).toBe(0);
    // In the recorded run, a user creates a pod one second later, and then crashes the kubelet.
    expect(rows('kubelet').join('\n')).toMatch(/started web on node-1 +\d:\d\d\.\d +-/);
    const reader = new TraceReader(other);
    const faults = [...reader.records()].flatMap((one) => (one.what === 'fault.told' ? [one.fault] : []));
    reader.close();
    expect(faults).toEqual(['crash c.node.node-1.kubelet', 'restart c.node.node-1.kubelet']);
  });

  // The crashes of the run without the change must not count towards the back-off of the other.
  test.each([['--fault', 'crash: { component: kube-scheduler }'], ['--without-fault']])(
    'plays the beginning of a trace of inputs only once, and gets the run from the start: %s',
    async (...change) => {
      const playedFrom = async (level: 'inputs' | 'messages') => {
        const path = join(folder, `supervised-${level}`);
        recordShortRun(path, level, { isSupervised: true, play: crashSchedulerTwice });
        const starts = vi.spyOn(Cluster.prototype, 'start');
        expect(await runTroupe(['trace', 'whatif', path, '--at', '14s', ...change, '--record', other])).toBe(0);
        expect(starts).toHaveBeenCalledTimes(1);
        starts.mockRestore();
        const reader = new TraceReader(other);
        const records = [...reader.records()].filter(({ what }) => what !== 'actor.saved');
        reader.close();
        return { count: records.length, checkpoints: records.filter(({ what }) => what === 'run.marked') };
      };
      const shared = await playedFrom('inputs');
      const fromStart = await playedFrom('messages');
      expect(shared.checkpoints.length).toBeGreaterThan(1);
      expect(shared).toEqual(fromStart);
    },
  );

  test('refuses a run that already diverges before the change', async () => {
    const path = join(folder, 'old-code');
    const cast = castWith('kubelet', 'storeRenewedLease', (self) =>
      self.send('c.client.user', 'lease.told', undefined),
    );
    recordShortRun(path, 'messages', { cast });
    expect(await runTroupe(['trace', 'whatif', path, '--at', '10s', '--fault', 'registry: silent'])).toBe(1);
    expect(output.err).toContain('cannot be reproduced\n    fix: see where: troupe trace rerun');
  });

  test('checks all options before it plays anything', async () => {
    const refused = async (...words: string[]) => {
      output.err = '';
      const code = await runTroupe(['trace', 'whatif', story, ...words]);
      return [code, output.err.trimEnd().split('\n').at(-1)?.trim()];
    };
    const at = ['--at', '20s'];
    expect(await refused(...at)).toEqual([2, 'fix: write one of --fault, --without-fault, --set and --drop-message']);
    expect(await refused('--fault', 'crash: { node: node-1 }')).toEqual([2, 'fix: write, for example, --at 92.3s']);
    expect(await refused(...at, '--fault', 'crsh: { node: node-1 }')).toEqual([1, 'fix: did you mean "crash"?']);
    expect(await refused(...at, '--fault', 'vaporize: all')).toEqual([
      1,
      expect.stringMatching(/^fix: the actions are apply, /),
    ]);
    expect(await refused(...at, '--fault', 'crash: { node: node-9 }')).toEqual([1, expect.stringContaining('node-1')]);
    expect(await refused(...at, '--set', 'kubelt.x=1')).toEqual([1, 'fix: did you mean "kubelet"?']);
    expect(await refused('--at', '9m', '--fault', 'registry: silent')).toEqual([
      1,
      expect.stringContaining('a time before'),
    ]);
    expect(await refused('--drop-message', 'c.nobody#1')).toEqual([1, expect.stringContaining('copy an id')]);
    expect(output.out).toBe('');
  });
});
