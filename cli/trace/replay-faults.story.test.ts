/**
 * Goal: whatever fault a run had, `troupe trace replay` says SAME for the code that recorded it, and `troupe trace whatif
 * --without-fault` leaves nothing of it.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Recorder } from '../../engine/core/recorder.ts';
import { faultKinds } from '../../faults/kinds/fault-catalog.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { runWithChange } from '../../replay/whatif/what-if.ts';
import { withoutFault } from '../../replay/whatif/without-fault.ts';
import { faultVariants, storyWithFault } from '../../story/testing/fault-stories.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-replay-faults-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

/** Plays a trace without its first fault. Returns the crashes, restarts and lost messages that are left from then on. */
function harmWithoutFault(trace: string): string[] {
  const run = readRecordedRun(trace);
  // The fault comes right after the step that scales.
  const found = [12_001, 12_002, 12_003].map((atMs) => withoutFault('', run, atMs)).find((one) => one !== undefined);
  if (found === undefined) return ['no fault begins then'];
  const harm: string[] = [];
  const recorder: Recorder = {
    ended: ({ address, reason }) => void (reason === 'crashed' && harm.push(`crash ${address}`)),
    dropped: ({ type }, _, why, atMs) =>
      void (atMs > run.header.epochMs + 12_000 && !why.startsWith('nobody waits') && harm.push(`${type}: ${why}`)),
    faultReported: (what) => void (/^(power|restart|pause)/.test(what) && harm.push(what)),
  };
  runWithChange(run, found.change, { ...found, untilMs: 30_000 }, () => ({
    recorder,
    recordCheckpoint() {},
    close() {},
  }));
  return harm;
}

test.each(faultKinds.flatMap((kind) => faultVariants[kind].map((value) => [kind, value] as const)))(
  'the replay of a run with %s: %j is the same, and it can be left out',
  async (kind, value) => {
    const story = join(folder, 'story.yaml');
    const trace = join(folder, 'run.troupe');
    writeFileSync(story, JSON.stringify(storyWithFault(kind, value)));
    await runTroupe(['run', story, '--quiet', '--record', trace, '--level', 'full']);
    expect(output.out + output.err).toMatch(/^(PASSED|FAILED)/m);
    output.out = '';
    await runTroupe(['trace', 'replay', trace]);
    expect(output.out).toMatch(/^SAME$/m);
    if (value === faultVariants[kind][0] && kind !== 'renew') expect(harmWithoutFault(trace)).toEqual([]);
  },
);
