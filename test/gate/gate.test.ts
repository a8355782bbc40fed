/** The gate runs the long tests that are nearest to a change, keeps to its time, and names all that it leaves out. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type FileRun, parseFileLog } from '../file-log.ts';
import { sample } from '../sample.ts';
import { root } from '../tidy/sources.ts';
import { describeLeftOut, findUnfinished } from './left-out.ts';
import { readLongTests, readSeconds, tierOf } from './long-tests.ts';
import { orderByNearness } from './nearness.ts';
import { mayStart, type PlannedFile, planTier, type TierPlan } from './plan.ts';
import { alwaysRun, subjects } from './subjects.ts';

const tests = readLongTests();
const secondsLeft = 720;

function plan(changed: readonly string[], seed = 'a', seconds = secondsLeft): [stories: TierPlan, live: TierPlan] {
  const input = { tests, changed, seed, cores: 2, nowMs: 0, deadlineMs: seconds * 1000 };
  return [planTier('stories', input), planTier('live', input)];
}

/** Plays a plan on two workers, where each file takes its usual time. Returns the files that start, with their ends. */
function play({ files, deadlineMs }: TierPlan): Map<string, number> {
  const freeAt = [0, 0];
  const ends = new Map<string, number>();
  for (const planned of files) {
    const now = Math.min(...freeAt);
    if (!mayStart(planned, deadlineMs / 1000 - now)) continue;
    freeAt[freeAt.indexOf(now)] = now + planned.seconds;
    ends.set(planned.file, now + planned.seconds);
  }
  return ends;
}

const filesRunAfter = (changed: readonly string[], seed?: string) =>
  plan(changed, seed).flatMap((tier) => [...play(tier).keys()]);

/** One file of each layer. */
const everyLayer = {
  'protocol/kubernetes/kinds/registry.ts': 'protocol/kubernetes/kinds/registry.story.test.ts',
  'engine/nats/send-queue.ts': 'engine/nats/nats-transport.live.test.ts',
  'actors/control-plane/controller-manager/job/reconciler.ts': 'test/scenarios/jobs.story.test.ts',
  'cluster/kubectl/kubectl.ts': 'test/scenarios/kubectl.story.test.ts',
  'trace/causality.ts': 'test/reruns/causality.story.test.ts',
  'deploy/hosts/saved-document.ts': 'deploy/hosts/interleavings.story.test.ts',
  'gateway/authentication/token-key.ts': 'gateway/authentication/authentication.story.test.ts',
  'story/actions/drain.ts': 'story/actions/drain.story.test.ts',
  'lab/runs/shrink/shrink.ts': 'lab/runs/shrink/shrink.story.test.ts',
  'check/update/waves.ts': 'check/update/check-update.story.test.ts',
  'page/tab/tab-worker.ts': 'page/tab/tab-worker.story.test.ts',
  'cli/init.ts': 'cli/init.story.test.ts',
};

describe('the plan', () => {
  test.each([
    ['check/update/waves.ts', 'check/update/check-update.story.test.ts'],
    ['check/update/waves.ts', 'check/check-application.story.test.ts'],
    ['check/update/waves.ts', 'test/check/check-command.story.test.ts'],
    ['kernel/files/disk-files.ts', 'test/go/files.live.test.ts'],
    ['cli/up.ts', 'test/live.live.test.ts'],
    ['test/site.live.test.ts', 'test/site.live.test.ts'],
    ['test/writing-client.ts', 'test/rolling-upgrade.live.test.ts'],
  ])('after a change to %s, runs %s with every seed', (changed, file) => {
    for (const seed of ['a', 'b', 'c']) expect(filesRunAfter([changed], seed)).toContain(file);
  });

  test('has the nearest test of each layer, also beside a change to hundreds of files of one', () => {
    const many = [...new Set(tests.flatMap(({ imports }) => imports))].filter((file) => file.startsWith('actors/'));
    const changed = [...many, ...Object.keys(everyLayer)];
    expect(filesRunAfter(changed)).toEqual(expect.arrayContaining(Object.values(everyLayer)));
  });

  test('has every test once, in its order of reasons, and ends in time, whatever the change', async () => {
    const files = [...new Set(tests.flatMap(({ file, imports }) => [file, ...imports]))];
    const changes = fc.subarray(files, { maxLength: 300 });
    const check = (changed: string[], seed: string, seconds: number) => {
      const tiers = plan(changed, seed, seconds);
      const planned = tiers.flatMap((tier) => tier.files.map(({ file }) => file));
      expect(planned.sort()).toEqual(tests.map(({ file }) => file));
      for (const tier of tiers) {
        const reasons = tier.files.map(({ reason }) => reason);
        expect(reasons).toEqual(reasons.toSorted());
        expect(Math.max(...play(tier).values())).toBeLessThanOrEqual(seconds);
      }
      expect([...play(tiers[0]).keys()]).toEqual(expect.arrayContaining([...alwaysRun]));
    };
    await fc.assert(fc.property(changes, fc.string(), fc.integer({ min: 240, max: 1200 }), check), { numRuns: 10 });
  });

  test('is the same for a seed, and reaches every file over many commits', () => {
    expect(plan([], 'a')).toEqual(plan([], 'a'));
    const unseen = new Set(tests.map(({ file }) => file));
    for (let commit = 0; commit < 300 && unseen.size > 0; commit++)
      for (const file of filesRunAfter([], String(commit))) unseen.delete(file);
    expect([...unseen]).toEqual([]);
  });

  test('gives a list of cases more time if it is near', () => {
    const shareAfter = (changed: string) =>
      plan([changed])[0].files.find(({ file }) => file === 'test/outages/outages.story.test.ts')?.share ?? 0;
    expect(shareAfter('experiments/outages/a.yaml')).toBeGreaterThan(2 * shareAfter('action.yml'));
  });

  test.each(['check/README.md', 'check/report/base.test.ts', 'checkout/a.ts', 'test/tidy/rules.ts'])(
    'has no test that is near to %s',
    (changed) => {
      expect(orderByNearness(tests, [changed], ({ seconds }) => seconds)).toEqual([]);
    },
  );
});

test('a seed always draws the same cases, in their order, and every case is drawn by some seed', () => {
  const items = Array.from({ length: 24 }, (_, i) => i);
  const drawn = sample(items, 0.25, 'a');
  expect(drawn).toHaveLength(6);
  expect(sample(items, 0.25, 'a')).toEqual(drawn.toSorted((a, b) => a - b));
  expect([sample(items, 0, 'a').length, sample(items, 1, 'a')]).toEqual([1, items]);
  expect(new Set(Array.from({ length: 100 }, (_, i) => sample(items, 0.1, `commit-${i}`)).flat()).size).toBe(24);
});

describe('the report', () => {
  const planned = (name: string, reason: PlannedFile['reason'], share = 1): PlannedFile => ({
    file: `a/${name}.story.test.ts`,
    reason,
    share,
    seconds: 10,
    isQueued: true,
  });
  const planOf = (...files: PlannedFile[]): TierPlan => ({ files, deadlineMs: 700_000 });
  const runsOf = (...events: [name: string, is: string, atMs?: number][]): FileRun[] => {
    const lines = events.map(([name, is, atMs = 0]) => JSON.stringify({ file: `a/${name}.story.test.ts`, is, atMs }));
    return parseFileLog(`${lines.join('\n')}\n{"file":"a/cut`);
  };

  test('names every file that has not run whole', () => {
    const plan = planOf(
      planned('whole', 'near'),
      planned('list', 'near', 0.5),
      planned('slow', 'near'),
      planned('long', 'near'),
      planned('late', 'sample'),
      planned('never', 'sample'),
    );
    const runs = runsOf(
      ['whole', 'passed'],
      ['whole', 'end'],
      ['list', 'passed'],
      ['list', 'end'],
      ['slow', 'passed'],
      ['long', 'end'],
      ['late', 'end'],
    );
    expect(describeLeftOut(plan, runs)).toMatchInlineSnapshot(`
      "2 of 6 files ran, with 2 of the 4 that are near to the change.
      Only some cases ran (1):
        a/  list
      Stopped at the deadline (1):
        a/  slow
      Left out, although near to the change (1):
        a/  long
      Left out of the sample (2):
        a/  late never"
    `);
  });

  test.each([
    ['near', runsOf(['x', 'start', 600_000]), []],
    ['near', [], []],
    ['near', runsOf(['x', 'start']), ['a/x.story.test.ts hangs: it usually takes 10 s, and has not ended in 700 s']],
    ['always', [], ['a/x.story.test.ts must run in every gate, and has not run to its end']],
    ['always', runsOf(['x', 'end']), ['a/x.story.test.ts must run in every gate, and has not run to its end']],
    ['always', runsOf(['x', 'passed'], ['x', 'end']), []],
  ] as const)('fails a file that hangs, or that must run and has not (%#)', (reason, runs, failures) => {
    expect(findUnfinished(planOf(planned('x', reason)), runs)).toEqual(failures);
  });
});

test('the tables of the gate name only what exists', () => {
  const paths = [...Object.entries(subjects).flat(2), ...alwaysRun, ...Object.keys(readSeconds())];
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  expect(alwaysRun.map(tierOf)).toEqual(alwaysRun.map(() => 'stories'));
});

test('each long file in test/ says what it is about, unless it tests its own folder', () => {
  const unknown = tests.filter((one) => /^test\/(?!gate\/)/.test(one.file) && one.subjects.length === 0);
  expect(unknown.map(({ file }) => file)).toEqual([]);
});
