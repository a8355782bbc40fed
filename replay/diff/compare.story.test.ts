/** Tests of comparing two runs: the same run, another seed, another fault, another setting, other code. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { messageOf } from '../../trace/record-filter.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { castWith, recordShortRun } from '../rerun/testing/short-run.ts';
import { compareTraces, type TraceDifference } from './compare.ts';
import { recordShortStory } from './testing/short-story.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-diff-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function compare(a: string, b: string, options?: { toMs?: number }): TraceDifference {
  const readers = [a, b].map((name) => new TraceReader(join(folder, name))) as [TraceReader, TraceReader];
  try {
    return compareTraces(...readers, options);
  } finally {
    for (const reader of readers) reader.close();
  }
}

/** The key of the scheduler's message that binds the first pod. */
const binding = 'master.scheduler.0 > master.apiserver object.create pods/default/web-~1/binding';

test('a run recorded twice has no differences', () => {
  recordShortRun(join(folder, 'one'), 'messages');
  recordShortRun(join(folder, 'again'), 'full');
  const { isSame, first, happened, actors, objects } = compare('one', 'again');
  expect(isSame).toBe(true);
  expect([first, happened, actors, objects]).toEqual([undefined, [], [], []]);
});

describe('a short story', () => {
  beforeAll(() => recordShortStory(join(folder, 'story')));

  test('with another seed first diverges at a scheduling decision, ignoring uids, names and times', () => {
    // With these two, the control plane starts in the same order.
    recordShortStory(join(folder, 'seed 1'), { seed: 1 });
    recordShortStory(join(folder, 'seed 2'), { seed: 2 });
    const { setUp, first, objects } = compare('seed 1', 'seed 2');
    expect(setUp).toEqual([{ what: 'seed', values: [1, 2] }]);
    expect(first?.acts.map((acts) => acts.map(({ key }) => key))).toEqual([[binding], [binding]]);
    expect(first?.fields).toEqual([{ path: 'object.target.name', one: 'node-1', other: 'node-2' }]);
    // Three pods share two nodes: one of them is on the other node now.
    expect(objects.map(({ kind, fields }) => [kind, fields.map(({ path }) => path)])).toEqual([
      ['Pod', ['spec.nodeName']],
    ]);
  });

  test('with one more fault diverges at that fault and shows its effects', () => {
    recordShortStory(join(folder, 'fault'), { steps: '  - at: 30s\n    crash: { node: node-1 }' });
    const { setUp, first, happened, actors } = compare('story', 'fault');
    expect(setUp).toEqual([{ what: 'story.story[]', values: [undefined, { at: '30s', crash: { node: 'node-1' } }] }]);
    expect(first?.atMs).toBe(30_000);
    expect(first?.acts.map((acts) => acts.map(({ key }) => key))).toEqual([[], ['outside powerOff node-1']]);
    expect(happened.map(({ told }) => told[1]?.text)).toContain('power off node-1');
    expect(actors.filter(({ ends }) => ends[1].crashed === 1).map(({ names }) => names[0])).toContain(
      'node.node-1.kubelet',
    );
  });

  test('with another setting diverges at the first effect of the setting', () => {
    recordShortStory(join(folder, 'setting'), { set: ['cluster.settings.kubelet.node-lease-duration-seconds=8'] });
    const { setUp, first } = compare('story', 'setting');
    expect(setUp).toEqual([{ what: 'kubelet.node-lease-duration-seconds', values: ['40', '8'] }]);
    expect(first?.fields).toEqual([{ path: 'object.spec.leaseDurationSeconds', one: 40, other: 8 }]);
  });

  test('is the same up to the requested time', () => {
    recordShortStory(join(folder, 'later'), { steps: '  - at: 30s\n    cut: { node: node-1 }' });
    expect(compare('story', 'later', { toMs: 29_000 }).isSame).toBe(true);
    expect(compare('story', 'later', { toMs: 31_000 }).isSame).toBe(false);
  });
});

test('changed code diverges at its first different action, with all causes since an actor was spawned', () => {
  const cast = castWith('kubelet', 'storeRenewedLease', (self) => self.send('c.client.user', 'lease.told', undefined));
  recordShortRun(join(folder, 'one'), 'messages');
  recordShortRun(join(folder, 'code'), 'messages', { cast });
  const { first } = compare('one', 'code');
  expect(first?.acts.map((acts) => acts.map(({ key }) => key))).toEqual([
    [],
    ['node.node-1.kubelet > client.user lease.told '],
  ]);
  const [, causes] = first?.causes.map((chain) => chain.map((one) => messageOf(one)?.type ?? one.what)) ?? [];
  expect(causes?.[0]).toBe('actor.spawned');
  expect(causes?.at(-1)).toBe('request.succeeded');
  expect(first?.causes[0]).toHaveLength(causes?.length ?? 0);
});
