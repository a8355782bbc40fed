/** The randomized etcd check: correct members pass, mutants are found, and runs are repeatable. */

import { describe, expect, test } from 'vitest';
import { type ClientHistories, checkHistories } from './checks/check-histories.ts';
import type { RecordedCall, WatchHistory, WatchObservation } from './clients/history.ts';
import { type FaultName, faultNames, planFaults } from './fault-plan.ts';
import { checkSeed, playSeed } from './run.ts';
import { etcdMutants } from './wrong-etcd.ts';

const small = { members: 1, clients: 4, seconds: 15 };

test('20 seeds of one member under all faults have no violation, and many calls succeed', () => {
  const total = { calls: 0, unknown: 0, faults: 0 };
  for (let seed = 1; seed <= 20; seed++) {
    const { violations, calls, unknown, plan } = checkSeed({ ...small, seed });
    expect(violations, `npm run check:etcd -- --seeds 1 --from ${seed} --clients 4 --seconds 15`).toEqual([]);
    total.calls += calls;
    total.unknown += unknown;
    total.faults += plan.length;
  }
  expect(total.calls).toBeGreaterThan(4_000);
  expect(total.unknown).toBeGreaterThan(200);
  expect(total.faults).toBeGreaterThan(80);
});

test('20 seeds of three members and 5 of five have no violation, and their stores are compared', () => {
  let compared = 0;
  for (let seed = 1; seed <= 25; seed++) {
    const members = seed <= 20 ? 3 : 5;
    const outcome = checkSeed({ ...small, members, seed });
    expect(
      outcome.violations,
      `npm run check:etcd -- --seeds 1 --from ${seed} --members ${members} --clients 4`,
    ).toEqual([]);
    compared += outcome.compared;
  }
  expect(compared).toBeGreaterThan(400);
});

test('the same seed gives the same run, another seed a different one', () => {
  const [one, again, other] = [3, 3, 4].map((seed) => checkSeed({ ...small, members: 3, seed }));
  expect(again).toEqual(one);
  expect(other?.fingerprint).not.toBe(one?.fingerprint);
});

test('every kind of fault is planned, none outlasts the fault phase, and a crashed process stays down for half a second', () => {
  const drawn = new Set<FaultName>();
  for (const name of faultNames) {
    const plan = planFaults({ seed: 1, members: 3, clients: 3, seconds: 60 }, [name]);
    if (plan.length > 0) drawn.add(name);
    for (const { atMs, untilMs, fault } of plan) {
      expect(untilMs).toBeLessThanOrEqual(60_000);
      if (fault.kind === 'crash') expect(untilMs - atMs).toBeGreaterThanOrEqual(500);
    }
  }
  expect([...drawn]).toEqual([...faultNames]);
});

/** The first seed to try for bugs that rarely show; it is 1 for the others. */
const firstSeeds: Readonly<Record<string, number>> = {
  'answers a lease as renewed and does not renew it': 6,
  'of three: votes twice in a term': 24,
  'of three: acknowledges before its disk has synced': 10,
  'of three: reads as leader without looking how old its lease is': 124,
  'of three: takes half a record for a whole one when it recovers': 20,
  'of three: commits what an earlier leader left by counting who has it': 53,
};

describe('the checks find a member that', () => {
  test.each(etcdMutants.map(({ wrong, ...rest }) => [wrong, rest] as const))('%s', (name, mutant) => {
    const { definition, says, ...options } = mutant;
    const from = firstSeeds[name] ?? 1;
    let found: readonly string[] = [];
    for (let seed = from; seed < from + 100 && found.length === 0; seed++) {
      found = checkSeed({ ...small, ...options, seed, etcd: definition }).violations;
    }
    expect(found.join('\n')).not.toMatch(/^undecided/m);
    expect(found.join('\n')).toMatch(says);
  });
});

describe('the checks find a violation in a changed history when', () => {
  const { records } = playSeed({ ...small, seconds: 30, seed: 1, faults: ['split', 'flap', 'cut'] });
  const verdict = (changed: Partial<ClientHistories>) => checkHistories({ ...records, ...changed }).join('\n');
  const isWrite = ({ answered }: RecordedCall) =>
    answered?.type === 'kv.committed' && answered.body.results[0]?.op === 'put';

  /** Changes the events of one watch, by replacing the first one that `pick` selects. */
  const retold = (
    pick: (fact: WatchObservation, i: number, facts: WatchObservation[]) => boolean,
    by: (fact: WatchObservation) => WatchObservation[],
  ) => {
    const watches = records.watches.filter(({ rangeEnd }) => rangeEnd === '/k0');
    const whose = watches.find(({ facts }) => facts.some(pick))!;
    const at = whose.facts.findIndex(pick);
    const facts = whose.facts.flatMap((fact, i) => (i === at ? by(fact) : [fact]));
    return { watches: records.watches.map((watch) => (watch === whose ? { ...whose, facts } : watch)) };
  };
  /** Returns the n-th event that directly follows another. */
  const amid = (fact: WatchObservation, i: number, facts: WatchObservation[]) =>
    i > 40 && fact.fact === 'changed' && facts[i - 1]?.fact === 'changed';

  test('but none when nothing is changed', () => expect(verdict({})).toBe(''));

  test('an acknowledged write is lost without any event, and another one has its revision', () => {
    const at = records.calls.findIndex((call, i) => i > 50 && isWrite(call));
    const calls = records.calls.map((call, i) => {
      if (i !== at || call.answered?.type !== 'kv.committed') return call;
      const body = { ...call.answered.body, revision: call.answered.body.revision + 1 };
      return { ...call, answered: { ...call.answered, body } };
    });
    expect(verdict({ calls })).toMatch(/not linearizable|was told/);
  });

  test('a read is stale', () => {
    const reads = records.calls.filter(
      ({ asked, answered }) =>
        asked.type === 'kv.range' && asked.body.limit === undefined && answered?.type === 'kv.ranged',
    );
    const lists = reads.filter(({ asked }) => {
      const { serializable, revision, rangeEnd } = asked.body as {
        serializable?: boolean;
        revision?: number;
        rangeEnd?: string;
      };
      return rangeEnd !== undefined && serializable !== true && revision === undefined;
    });
    const byEnd = [...lists].sort((a, b) => a.endMs - b.endMs);
    const early = byEnd[5]!;
    const late = byEnd.at(-5)!;
    const calls = records.calls.map((call) => (call === late ? { ...late, answered: early.answered } : call));
    expect(verdict({ calls })).toContain('stale');
  });

  test('an event is delivered twice', () => {
    expect(verdict(retold(amid, (fact) => [fact, fact]))).toContain('not unique');
  });

  test('an event is missing', () => {
    expect(verdict(retold(amid, () => []))).toContain('not reliable');
  });

  test('an event is missing after a watch was resumed', () => {
    const first = (fact: WatchObservation, i: number, facts: WatchObservation[]) =>
      i > 10 && facts[i - 1]?.fact === 'created' && fact.fact === 'changed' && facts[i + 1]?.fact === 'changed';
    expect(verdict(retold(first, () => []))).toContain('not resumable');
  });

  test('progress is reported before an event', () => {
    const early = (fact: WatchObservation): WatchObservation[] =>
      fact.fact === 'changed' ? [{ fact: 'progressed', atMs: fact.atMs, revision: fact.revision }, fact] : [fact];
    expect(verdict(retold(amid, early))).toContain('not bookmarkable');
  });

  test('two events are in the wrong order', () => {
    const [first, ...others] = records.watches as WatchHistory[];
    const at = first!.facts.findIndex(amid);
    const facts = [...first!.facts];
    [facts[at - 1], facts[at]] = [facts[at]!, facts[at - 1]!];
    expect(verdict({ watches: [{ ...first!, facts }, ...others] })).toMatch(/not (reliable|ordered)/);
  });
});
