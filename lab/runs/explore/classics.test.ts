/** The first runs of a search in three replicas, and how findings read. The run without faults is made up. */

import { expect, test } from 'vitest';
import { parseStory } from '../../story/parse-story.ts';
import { parseMs } from '../../story/value-formats.ts';
import type { Moment, UserProcess } from '../coverage/activity.ts';
import { describeFaults, linesAround } from './evidence.ts';
import { RandomChoice } from './random-choice.ts';
import { WorkloadSchedules } from './workload-schedules.ts';

const processes = [0, 1, 2].map(
  (i): UserProcess => ({
    target: { pod: `db-${i}` },
    workload: 'default/statefulset/db',
    node: `n${i}`,
    pod: { labels: {}, isRestarted: true },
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

function startSearch(explore = {}, events = ['OK']) {
  const world = parseStory(JSON.stringify({ name: 'db', explore }), { file: 'db.yaml', folder: '' });
  const search = new WorkloadSchedules(world, new RandomChoice(1), true);
  const moments = events.map((event): Moment => {
    const behaviours = { event: [event], state: [], order: [] };
    return { atMs: 9000, process: processes[1] as UserProcess, kinds: ['answer'], behaviours, receivers: processes };
  });
  search.learn({ schedule: [], seed: 1 }, { processes, moments }, true);
  return search;
}

test('it begins with the classics, just after a reply', () => {
  const search = startSearch();
  const runs = search.classics.map(() => describeFaults(search.next().schedule, [0, 1, 2].map(historyOf)));
  expect(new Set(runs.map(([first]) => first?.atMs))).toEqual(new Set([9000.001]));
  expect(runs.map((lines) => lines.map(({ text }) => text.replace(/ for \S+$/, '')).join('; '))).toMatchInlineSnapshot(`
    [
      "cut the power of n1 (db-1), n0 (db-0), n2 (db-2)",
      "kill db-1, db-0, db-2",
      "cut the power of n1 (db-1)",
      "slow each sync to 500ms on n1 (db-1), n0 (db-0), n2 (db-2); cut the power of n1 (db-1), n0 (db-0), n2 (db-2)",
      "cut the network between db-1 and db-0, db-2",
      "pause db-1",
      "kill db-1",
      "cut the power of n1 (db-1)",
      "cut the network of db-1, of db-0",
      "pause db-1, db-0",
      "kill db-1, db-0",
      "cut the power of n1 (db-1), n0 (db-0)",
      "cut the network between db-1 and db-0, db-2, between db-0 and db-1, db-2, between db-2 and db-0, db-1",
      "pause db-1, db-0, db-2",
    ]
  `);
});

test('a classic that the story forbids is not run, and one counts only after its run', () => {
  const search = startSearch({ atOnce: 1 });
  expect(new Set(search.classics.flatMap(({ candidate, of }) => (candidate ? of : [])))).toEqual(new Set(['one']));
  const first = search.next();
  search.next();
  search.learn(first, { processes, moments: [] }, true);
  expect(search.classics.filter(({ state }) => state === 'tried')).toMatchObject([{ fault: 'quick restart' }]);
});

test('some faults outlast the longest timer', () => {
  const search = startSearch();
  const acts = Array.from({ length: 40 }, () => search.next().schedule).flat();
  expect(Math.max(...acts.map(({ act }) => parseMs(act.for ?? '0')))).toBe(68_000);
});

test('random names are one behaviour, and verbs are not', () => {
  const events = [...'abcdefghijklmnop'].flatMap((letter) => [`GET id${letter}`, `PUT id${letter}`]);
  expect(startSearch({}, events).corpus.reachOf('default/statefulset/db')).toBe(2);
});

test('a finding has the line before the fault, and the unusual ones after it', () => {
  const texts = ['start', 'term 1', 'start', 'term 2', 'a', 'b', 'c', 'd', '[WRN] short log'];
  const lines = linesAround({ ...historyOf(0), lines: texts.map((text, atMs) => ({ text, atMs })) }, 2);
  expect(lines.map(({ text }) => text)).toEqual(['term 1', 'a', 'b', 'c', '[WRN] short log']);
});
