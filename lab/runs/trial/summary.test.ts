import { expect, test } from 'vitest';
import { compareLabs } from '../compare/comparison.ts';
import { invariantsClaim, reasonOfText } from './reasons.ts';
import type { Trial } from './run-trial.ts';
import { summarize } from './summary.ts';

/** Returns a trial that passed, with some fields replaced. */
function trial(seed: number, told: Partial<Trial> = {}): Trial {
  const reasons = told.reasons ?? [];
  return {
    seed,
    passed: reasons.length === 0,
    reasons,
    violations: [],
    fingerprint: '0123456789abcdef',
    virtualMs: 1000,
    messages: 10,
    faults: [],
    measures: { traffic: [] },
    claims: [],
    ...told,
  };
}

test('seeds with the same failure are one group, whatever their numbers and generated names', () => {
  const failed = (seed: number, what: string) => trial(seed, { reasons: [reasonOfText(what)] });
  const summary = summarize([
    failed(9, 'pod web-7c5ddbdf54-x2x5k ran 12 times at 10.244.1.3'),
    failed(4, 'kubelet k.node.node-3.kubelet failed: TypeError: no lease'),
    trial(5),
    failed(2, 'pod web-6f8b9c-zzk4q ran 2 times at 10.244.0.7'),
    failed(7, 'pod web-7c5ddbdf54-9kqpl ran 3 times at 10.244.0.7'),
  ]);
  expect(summary.failed).toBe(4);
  expect(summary.failures).toEqual([
    { what: 'pod web-6f8b9c-zzk4q ran 2 times at 10.244.0.7', seeds: [2, 7, 9] },
    { what: 'kubelet k.node.node-3.kubelet failed: TypeError: no lease', seeds: [4] },
  ]);
});

test('faults are grouped by their effect, and have their full description if the targets are always the same', () => {
  const cut = { what: 'cut off node node-1', atMs: 0, touched: 30, unit: 'messages' } as const;
  const slow = { what: 'slow by 3s: etcd', atMs: 9, touched: 7, unit: 'messages' } as const;
  const { faults } = summarize([
    trial(1, { faults: [cut, slow] }),
    trial(2, { faults: [{ ...cut, what: 'cut off node node-2', touched: 0 }, cut] }),
  ]);
  expect(faults).toEqual([
    { what: 'cut off node node-*', times: 3, trials: 2, touched: 60, unit: 'messages', idle: 1 },
    { what: 'slow by 3s: etcd', times: 1, trials: 1, touched: 7, unit: 'messages', idle: 0 },
  ]);
});

test('the values of a measure are sorted from good to bad, and a missing recovery is the worst', () => {
  const trials = Array.from({ length: 100 }, (_, i) =>
    trial(i + 1, {
      measures: {
        recoveryMs: i === 20 ? null : 100 * i,
        traffic: [{ name: 'visitors', requests: 10, success: i === 30 ? 0.5 : 1 - i / 1000 }],
      },
    }),
  );
  expect(summarize(trials).measures).toMatchObject([
    {
      name: 'recovery',
      unit: 'duration',
      trials: 100,
      median: 5050,
      p90: 9000,
      p99: 9900,
      worst: Number.POSITIVE_INFINITY,
      worstSeed: 21,
    },
    {
      name: 'visitors: answered',
      unit: 'share',
      trials: 100,
      median: expect.closeTo(0.9495, 6),
      p90: 0.91,
      p99: 0.901,
      worst: 0.5,
      worstSeed: 31,
    },
  ]);
});

test("the worst value of a story's own measure is its lowest or highest, depending on the aggregation", () => {
  const own = (value: number, worst: 'least' | 'most') => ({
    name: `the ${worst}`,
    value,
    unit: 'number' as const,
    worst,
  });
  const trials = [4, 9, 2].map((value, i) =>
    trial(i + 1, { measures: { traffic: [], own: [own(value, 'least'), own(value, 'most')] } }),
  );
  expect(summarize(trials).measures).toMatchObject([
    { name: 'the least', median: 4, worst: 2, worstSeed: 3 },
    { name: 'the most', median: 4, worst: 9, worstSeed: 2 },
  ]);
});

test('`sometimes` claims are counted by seed', () => {
  const seen = (...wasSo: boolean[]) => wasSo.map((one, i) => ({ what: `claim ${i}`, wasSo: one }));
  const { sometimes } = summarize([
    trial(1, { sometimes: seen(true, false) }),
    trial(2, { sometimes: seen(true, false) }),
  ]);
  expect(sometimes).toEqual([
    { what: 'claim 0', trials: 2 },
    { what: 'claim 1', trials: 0 },
  ]);
});

test('the score is the mean share of claims that held, by weight; a story that stopped early counts as 0', () => {
  const claims = (first: boolean, second: boolean) => [
    { what: 'all is ready', weight: 3, holds: first },
    { what: 'visitors hardly notice', weight: 1, holds: second },
  ];
  const { score } = summarize([
    trial(1, { claims: claims(true, true) }),
    trial(2, { claims: claims(true, false), reasons: [reasonOfText('visitors hardly notice')] }),
    trial(3, { claims: claims(false, true), reasons: [reasonOfText('all is ready')] }),
    trial(4, { reasons: [reasonOfText('step 2 waited 10m in vain')] }),
  ]);
  expect(score).toEqual({
    share: (1 + 0.75 + 0.25 + 0) / 4,
    claims: [
      { what: 'all is ready', weight: 3, held: 2 },
      { what: 'visitors hardly notice', weight: 1, held: 2 },
    ],
  });
});

test('invariants earn no points, and a violated one loses all', () => {
  const shareOf = (isMet: boolean, holds: boolean) => {
    const claims = [
      { what: 'all is ready', weight: 1, holds: isMet },
      { what: invariantsClaim, weight: 1, holds },
    ];
    return summarize([trial(1, { claims, passed: isMet && holds })]).score.share;
  };
  expect([shareOf(true, true), shareOf(false, true), shareOf(true, false)]).toEqual([1, 0, 0]);
});

test('what failed requests have waited for is summed over all seeds, by flow', () => {
  const flow = (requests: number, waits: Record<string, number>) => ({
    measures: { traffic: [{ name: 'visitors', requests, success: 0.5, waits }] },
  });
  const { waits } = summarize([
    trial(1, flow(100, { 'the CPU of node-2': 40, 'a free thread of web': 2 })),
    trial(2, flow(100, { 'the CPU of node-2': 20, 'the CPU limit of web': 10 })),
    trial(3, { measures: { traffic: [{ name: 'others', requests: 10, success: 0.5 }] } }),
  ]);
  expect(waits).toEqual([
    'visitors: of the failed requests, 60% waited for the CPU of node-2, 10% waited for the CPU limit of web',
  ]);
});

test('causes that differ only in the node that each seed has lost are added up', () => {
  const trials = Array.from({ length: 30 }, (_, i) => {
    const waits = { [`db (the connection leads to node-${i}, which is down)`]: 4 };
    const flow = { name: 'visitors', requests: 10, success: 0.5, waits, errors: { 'db refused the connection': 1 } };
    return trial(i, { measures: { traffic: [flow] } });
  });
  expect(summarize(trials).waits).toEqual([
    'visitors: of the failed requests, 80% waited for db (the connection leads to node-*, which is down), 20% failed because db refused the connection',
  ]);
});

test.each([
  [[1000, 3000, 2000], 2000],
  [[4000, 1000, 2000, null], 3000],
  [[null, 1000, 2000, null], Number.POSITIVE_INFINITY],
])('a summary and a comparison have the same median of %j', (values, median) => {
  const trials = values.map((recoveryMs, i) => trial(i, { measures: { recoveryMs, traffic: [] } }));
  expect(summarize(trials).measures[0]?.median).toBe(median);
  expect(compareLabs([{ name: 'a', trials }]).measures[0]?.results[0]?.centre).toBe(median);
});

test('a summary says how little time the seeds had that never recovered', () => {
  const faults = [{ what: 'crash node node-1', atMs: 1000, untilMs: 9000, touched: 1, unit: 'actors' as const }];
  const ended = (virtualMs: number, recoveryMs: number | null) =>
    trial(virtualMs, { virtualMs, faults, measures: { recoveryMs, traffic: [] } });
  expect(summarize([ended(9100, 0), ended(9500, null), ended(60_000, null)]).unrecoveredAfterMs).toBe(500);
  expect(summarize([ended(9100, 0)]).unrecoveredAfterMs).toBeUndefined();
});
