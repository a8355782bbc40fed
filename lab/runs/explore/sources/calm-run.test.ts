/** What a search learns from its run without faults, and the faults that it then draws at random times and in files. */

import { expect, test } from 'vitest';
import { smallStory } from '../../../../story/testing/small-stories.ts';
import type { FileCall } from '../../coverage/file-calls.ts';
import type { UserProcess } from '../../coverage/user-process.ts';
import { RandomChoice } from '../faults/random-choice.ts';
import type { PlayedRun } from './fault-source.ts';
import { damagePoints, fileCallPoints } from './file-points.ts';
import { KnownSystem } from './known-system.ts';
import { RandomFaults } from './random-faults.ts';

const db: UserProcess = {
  target: { pod: 'db-0' },
  workload: 'default/statefulset/db',
  node: 'node-1',
  pod: { labels: {}, isRestarted: true },
  runs: 'unchanged',
  fromMs: 2000,
  untilMs: Number.POSITIVE_INFINITY,
  counts: { answer: 1, call: 0, api: 0, write: 1 },
};

function learn(change: Partial<UserProcess> = {}, fields = {}, fileCalls: FileCall[] = []) {
  const system = new KnownSystem(smallStory({ cluster: { nodes: 1 }, ...fields }), new RandomChoice(1));
  const activity = { processes: [{ ...db, ...change }], moments: [], fileCalls };
  const run: PlayedRun = { candidate: { schedule: [], seed: 3 }, activity, hasPassed: true };
  system.learn(run);
  return { system, run };
}

const client = { counts: { ...db.counts, answer: 0 } };
const endless = Number.POSITIVE_INFINITY;
const trafficFrom = (...times: string[]) => ({
  traffic: times.map((from, i) => ({ name: `t${i}`, to: 'http://db/', rate: '1/s', from })),
});

test.each<[Partial<UserProcess>, object, object]>([
  [{}, {}, { seed: 3, startedMs: 2100, busyUntilMs: endless, hasLateCheck: false, hasLostRequests: false }],
  [{ listensFromMs: 29_998.5 }, {}, { startedMs: 30_099 }],
  [{ listensFromMs: 30_000 }, {}, { startedMs: 2100 }],
  [{}, trafficFrom('9s', '7s'), { startedMs: 7100 }],
  [{ answeredMs: 2100 }, {}, { busyUntilMs: endless }],
  [{ answeredMs: 54_999 }, {}, { busyUntilMs: 54_999 }],
  [{ answeredMs: 55_000 }, {}, { busyUntilMs: endless }],
  [{ ...client, untilMs: 17_100 }, {}, { hasLateCheck: false }],
  [{ ...client, untilMs: 17_101 }, {}, { hasLateCheck: true }],
  [{ untilMs: 17_101 }, {}, { hasLateCheck: false }],
])('a process with %j, in a story with %j', (change, fields, calm) => {
  expect(learn(change, fields).system.calm).toMatchObject(calm);
});

test.each([
  [{}, 4100, 12_100, 47_000],
  [{ answeredMs: 3000 }, 2101, 3000, 3000],
])(
  'with %j, random faults begin from %i ms until %i, or in a whole run until %i',
  (change, fromMs, shortMs, wholeMs) => {
    const faults = new RandomFaults(learn(change).system);
    const runs = Array.from({ length: 200 }, () => faults.drawRun() ?? []).flat();
    const startsOf = (isWhole: true | undefined) =>
      runs.filter((one) => one.isWhole === isWhole).flatMap(({ schedule }) => schedule[0]?.atMs ?? []);
    const between = (low: number, high: number) => expect.toSatisfy((value: number) => value >= low && value < high);
    const margin = (shortMs - fromMs) / 10;
    expect(new Set(runs.map(({ seed, sharedMs }) => `${seed} ${sharedMs}`))).toEqual(new Set(['3 2100']));
    expect([
      Math.min(...startsOf(undefined)),
      Math.max(...startsOf(undefined)),
      Math.max(...startsOf(true)),
      startsOf(true).length,
    ]).toEqual([
      between(fromMs, fromMs + margin),
      between(shortMs - margin, shortMs),
      between(0.8 * wholeMs, wholeMs),
      between(15, 45),
    ]);
  },
);

const write: FileCall = {
  process: db,
  what: 'start > write log',
  file: '*log',
  phase: 'work',
  atMs: 9000,
  number: 2,
  isLast: false,
  times: 16,
};

test.each<[Partial<FileCall>, string[]]>([
  [{}, ['kill at 9000, weight 0.5']],
  [{ what: 'write log > rename log', isLast: true }, ['kill at 9000, weight 1', 'power cut at 9000, weight 1']],
  [{ trigger: { atMs: 8990, number: 1 } }, ['kill at 9000, weight 0.5', 'kill at the trigger at 8990, weight 10']],
  [{ tearable: { process: db, atMs: 7000, times: 1 } }, ['kill at 9000, weight 0.5', 'torn write at 7000, weight 10']],
  [{ atMs: 120_000 }, []],
])('the points of file call %#', (change, points) => {
  const { run, system } = learn({}, {}, [{ ...write, ...change }]);
  expect(fileCallPoints(run, system).map(({ fault, atMs, weight }) => `${fault} at ${atMs}, weight ${weight}`)).toEqual(
    points,
  );
  expect(fileCallPoints({ ...run, hasPassed: false }, system)).toEqual([]);
});

test('a kill is set before its step, a power cut comes after it, and one that tears a write before it', () => {
  const { run, system } = learn({}, {}, [{ ...write, isLast: true, tearable: { process: db, atMs: 9000, times: 1 } }]);
  const [kill, cut, tear] = fileCallPoints(run, system).map(({ aim }) => aim(system.targetsOf([db]), 0)?.[0]);
  expect(kill?.act).toEqual({ crash: { pod: 'db-0', afterFileCalls: 2 } });
  expect([kill, cut, tear].map((one) => Math.sign((one?.atMs ?? 9000) - 9000))).toEqual([-1, 1, -1]);
});

test('files are damaged only if the story asks for it, those with the most writes first', () => {
  const calls = [{ ...write, file: '*meta', times: 1 }, { ...write, file: undefined }, write];
  const pointsOf = (fields: object) => {
    const { run, system } = learn({}, fields, calls);
    return damagePoints(run, system).map(({ key, atMs }) => `${key.replace(db.workload, 'db')} ${atMs}`);
  };
  expect(pointsOf({})).toEqual([]);
  expect(pointsOf({ explore: { faults: ['bit-flip'] } })).toEqual(
    ['flip *log', 'truncate *log', 'flip *meta', 'truncate *meta'].map((what) => `db ${what} 17101`),
  );
});
