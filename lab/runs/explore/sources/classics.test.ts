/** The first runs of a search in three replicas, and how findings read. The run without faults is made up. */

import { expect, test } from 'vitest';
import { searchedFaults } from '../../../../story/format/story.ts';
import { parseStory } from '../../../../story/parse-story.ts';
import { parseMs } from '../../../../story/value-formats.ts';
import type { Moment } from '../../coverage/activity.ts';
import type { FileCall } from '../../coverage/file-calls.ts';
import type { UserProcess } from '../../coverage/user-process.ts';
import { describeFaults, linesAround } from '../evidence.ts';
import { damagedPods } from '../faults/disk-faults.ts';
import { kindOf } from '../faults/fault-kinds.ts';
import { RandomChoice } from '../faults/random-choice.ts';
import type { PlannedRun } from './planned-runs.ts';
import { WorkloadSchedules } from './workload-schedules.ts';

const processes = [0, 1, 2].map(
  (i): UserProcess => ({
    target: { pod: `db-${i}` },
    workload: 'default/statefulset/db',
    node: `n${i}`,
    pod: { labels: {}, isRestarted: true },
    runs: 'unchanged',
    fromMs: 0,
    untilMs: Number.POSITIVE_INFINITY,
    counts: { answer: 1, call: 1, api: 0, write: 1 },
    timersMs: [1000, 60_000],
  }),
);
const historyOf = (i: number) => ({
  pod: `db-${i}`,
  node: `n${i}`,
  fromMs: 0,
  isUnready: false,
  lines: [],
  losses: [],
});

const calm = { schedule: [], seed: 1 };

function startSearch(explore = {}, events = ['OK'], receivers = processes) {
  const world = parseStory(JSON.stringify({ name: 'db', explore }), { file: 'db.yaml', folder: '' });
  const search = new WorkloadSchedules(world, new RandomChoice(1), true);
  const moments = events.map((event): Moment => {
    const behaviours = { event: [event], state: [], order: [] };
    return { atMs: 9000, process: processes[1] as UserProcess, kinds: ['answer'], behaviours, receivers };
  });
  const fileCalls = [1, 2].map((number): FileCall => {
    const place = { atMs: 9000, number, isLast: number === 2, times: 1 };
    return { process: processes[1] as UserProcess, what: `call ${number}`, file: '*.wal', phase: 'work', ...place };
  });
  search.learn({ candidate: calm, activity: { processes, moments, fileCalls }, hasPassed: true });
  return search;
}

test('it begins with the classics, just after a reply', () => {
  const search = startSearch();
  const drawn = Array.from({ length: 48 }, () => search.next()).filter(({ source }) => source === 'classics');
  expect(drawn).toMatchObject(search.classics.runs.map(({ candidate }) => candidate));
  const runs = drawn.map(({ schedule }) => describeFaults(schedule, [0, 1, 2].map(historyOf)));
  expect(new Set(runs.map(([first]) => first?.atMs))).toEqual(new Set([9000.001]));
  expect(runs.map((lines) => lines.map(({ text }) => text.replace(/ for \S+$/, '')).join('; '))).toMatchInlineSnapshot(`
    [
      "cut the power of n1 (db-1); cut the power of n0 (db-0), n2 (db-2)",
      "kill db-1, db-0, db-2",
      "cut the power of n1 (db-1); cut the power of n0 (db-0); cut the power of n2 (db-2)",
      "slow each sync to 500ms on n1 (db-1), n0 (db-0), n2 (db-2); cut the power of n1 (db-1); cut the power of n0 (db-0), n2 (db-2)",
      "fail each sync on n1 (db-1), n0 (db-0), n2 (db-2); cut the power of n1 (db-1); cut the power of n0 (db-0), n2 (db-2)",
      "kill db-1, db-0, db-2; cut the power of n1 (db-1); cut the power of n0 (db-0), n2 (db-2)",
      "cut the network between db-1 and db-0, db-2; cut the network between db-0 and db-1, db-2; cut the network between db-2 and db-0, db-1",
      "pause db-1; pause db-0; pause db-2",
      "split the reads of db-1, db-0, db-2",
      "shrink the socket buffers of db-1, db-0, db-2; pause db-1; shrink the socket buffers of db-0, db-1, db-2; pause db-0; shrink the socket buffers of db-2, db-0, db-1; pause db-2",
      "kill db-1; kill db-0; kill db-2 right after 1 more file call; cut the network of db-0; cut the power of n2 (db-2); cut the network of db-1",
      "cut the power of n1 (db-1); cut the power of n0 (db-0); cut the power of n2 (db-2); cut the network of db-0; cut the power of n2 (db-2); cut the network of db-1",
      "cut the network of db-0; cut the power of n1 (db-1); cut the network of db-2",
      "fill the volumes of db-1, db-0, db-2; cut the power of n1 (db-1); cut the power of n0 (db-0), n2 (db-2)",
      "fail each sync on n1 (db-1), n0 (db-0), n2 (db-2); cut the power of n1 (db-1); cut the power of n0 (db-0), n2 (db-2)",
    ]
  `);
});

test('a classic that the story forbids is not run, and one counts only after its run', () => {
  const search = startSearch({ atOnce: 1 });
  expect(new Set(search.classics.left.map(({ faults }) => faults[0]?.of))).toEqual(new Set(['one']));
  const first = search.next();
  search.next();
  search.learn({ candidate: first, activity: { processes, moments: [] }, hasPassed: true });
  const tried = search.classics.runs.filter(({ state }) => state === 'tried');
  expect(tried).toMatchObject([{ faults: [{ fault: 'quick restart' }] }]);
});

const changesMajority = ({ faults }: PlannedRun) => faults[0]?.fault.includes('majority');

test('a replica restarts in the instant in which the majority changes, also where only one may fail at a time', () => {
  const changeOf = (explore: object) => {
    const { candidate } = startSearch(explore).classics.runs.find(changesMajority) ?? {};
    return describeFaults(candidate?.schedule ?? [], []).map(({ atMs, text }) => `${Math.round(atMs)} ${text}`);
  };
  const lag = '9000 cut the network of db-0 for 12s';
  expect(changeOf({ faults: ['partition'] })).toEqual([
    lag,
    '21000 kill db-1',
    '21000 cut the network of db-2 for 12s',
  ]);
  expect(changeOf({ atOnce: 1 })).toEqual([lag, '21000 cut the power of n1 for 100ms']);
});

test('replicas that never talk to each other have no majority to change', () => {
  expect(startSearch({}, ['OK'], []).classics.runs.filter(changesMajority)).toEqual([]);
});

test('some faults outlast the longest timer', () => {
  const search = startSearch();
  const acts = Array.from({ length: 40 }, () => search.next().schedule).flat();
  expect(Math.max(...acts.map(({ act }) => parseMs(act.for ?? '0')))).toBe(68_000);
});

test('random names are one behaviour, and verbs are not', () => {
  const events = [...'abcdefghijklmnop'].flatMap((letter) => [`GET id${letter}`, `PUT id${letter}`]);
  expect(startSearch({}, events).aimed.corpus.reachOf('default/statefulset/db')).toBe(2);
});

test('a finding has the line before the fault, and the unusual ones after it', () => {
  const texts = ['start', 'term 1', 'start', 'term 2', 'a', 'b', 'c', 'd', '[WRN] short log'];
  const lines = linesAround({ ...historyOf(0), lines: texts.map((text, atMs) => ({ text, atMs })) }, 2);
  expect(lines.map(({ text }) => text)).toEqual(['term 1', 'a', 'b', 'c', '[WRN] short log']);
});

const drawMany = (search: WorkloadSchedules) => Array.from({ length: 300 }, () => search.next().schedule);

test('a story chooses the kinds of faults, and files are damaged only if it asks for that', () => {
  const kindsOf = (explore: object) =>
    new Set(drawMany(startSearch(explore)).flatMap((all) => all.map(({ act }) => kindOf(act))));
  expect(kindsOf({ faults: ['pause', 'kill-between-calls'] })).toEqual(new Set(['pause', 'kill-between-calls']));
  const unusual = [
    'api',
    'duplicate',
    'reorder',
    'bit-flip',
    'truncation',
    'empty-disk',
    'fail-pod',
    'reset',
    'idle-close',
  ];
  expect(kindsOf({})).toEqual(new Set(searchedFaults.filter((kind) => !unusual.includes(kind))));
});

test('a nemesis keeps to the kinds that a story asks for, and to its limit', () => {
  const strikesOf = (explore: object) => {
    const search = startSearch(explore);
    return Array.from({ length: 40 }, () => search.next().nemesis?.strikes ?? []).flat();
  };
  const acts = strikesOf({ faults: ['pause', 'clock'] }).flatMap(({ acts }) => acts.flat());
  expect(new Set(acts.map(kindOf))).toEqual(new Set(['pause', 'clock']));
  const overlaps = (explore: object) =>
    strikesOf(explore).some(({ acts, restMs = -1 }) => restMs < (acts.flat().some(({ crash }) => crash) ? 10_000 : 0));
  expect([overlaps({}), overlaps({ atOnce: 1 })]).toEqual([true, false]);
});

test('a system that recovers sooner gets shorter runs with a nemesis', () => {
  const lengthAfter = (recoveryMs: number) => {
    const search = startSearch();
    search.nemeses.plans.learn({ schedule: [], strikesMs: [], recoveriesMs: [1, recoveryMs, 60_000] });
    const [plan] = Array.from({ length: 3 }, () => search.next().nemesis ?? []).flat();
    return plan && plan.untilMs - plan.fromMs;
  };
  expect([600, 2000].map(lengthAfter)).toEqual([18_000, 60_000]);
});

test('a story that asks for one kind gets all classics of that kind', () => {
  const classics = searchedFaults.flatMap((kind) => startSearch({ faults: [kind] }).classics.runs);
  expect(classics.filter(({ candidate }) => candidate === undefined)).toEqual([]);
});

test('a full volume brings no power cut to a story that has left those out', () => {
  const acts = startSearch({ faults: ['full-volume'] }).next().schedule;
  expect(new Set(acts.map(({ act }) => kindOf(act)))).toEqual(new Set(['full-volume', 'kill']));
});

test('only a minority of the replicas has damaged files, of those that they write', () => {
  const schedules = drawMany(startSearch({ faults: ['default', 'bit-flip', 'truncation'] }));
  expect(new Set(schedules.map((schedule) => damagedPods(schedule).length))).toEqual(new Set([0, 1]));
  expect(new Set(schedules.flat().flatMap(({ act }) => act.decay?.file ?? []))).toEqual(new Set(['*.wal']));
});

test('each file soon gets each damage that is asked for', () => {
  const search = startSearch({ faults: ['default', 'bit-flip', 'truncation'] });
  const fileCalls = [...'abcdefg'].map((file): FileCall => {
    const place = { atMs: 9000, number: 1, isLast: true, times: 1 };
    return { process: processes[0] as UserProcess, what: file, file, phase: 'work', ...place };
  });
  search.learn({ candidate: calm, activity: { processes, moments: [], fileCalls }, hasPassed: true });
  const runs = Array.from({ length: 130 }, () => search.next()).filter(({ nemesis }) => nemesis === undefined);
  const damages = runs.slice(0, 65).map(({ schedule }) => schedule.flatMap(({ act }) => act.decay ?? []));
  expect(new Set(damages.flat().map(({ file, damage }) => `${damage} ${file}`)).size).toBe(16);
});

test('each file call gets one kill, which is armed just before its step', () => {
  const search = startSearch({ faults: ['kill-between-calls'] });
  const kills = drawMany(search).flatMap((schedule) =>
    schedule.map(({ atMs, act }) => [atMs, act.crash?.afterFileCalls]),
  );
  expect(kills.sort()).toEqual([1, 2].map((number) => [8999.999, number]));
  expect(search.sweep.count(({ fault }) => fault === 'kill')).toEqual({ all: 2, untried: 0 });
});

test('progress counts as checked only if something needs the clients to be served', () => {
  const client = { ...(processes[0] as UserProcess), workload: 'default/pod/client', runs: 'unchanged' as const };
  const checks = (change: Partial<UserProcess>, story = {}) => {
    const world = parseStory(JSON.stringify({ name: 'db', ...story }), { file: 'db.yaml', folder: '' });
    const search = new WorkloadSchedules(world, new RandomChoice(1), true);
    const all = [...processes, { ...client, counts: { answer: 0, call: 1, api: 0, write: 0 }, ...change }];
    search.learn({ candidate: calm, activity: { processes: all, moments: [] }, hasPassed: true });
    return search.reach.checksProgress;
  };
  expect(checks({})).toBe(false);
  expect(checks({}, { expect: [{ pods: { status: 'Error', count: 0 } }] })).toBe(false);
  expect(checks({}, { expect: [{ pods: { status: 'Completed', count: 1 } }] })).toBe(true);
  expect(checks({ pod: { labels: {}, isRestarted: false, hasReadinessProbe: true } })).toBe(true);
  expect(checks({ runs: 'clients' })).toBe(true);
});
