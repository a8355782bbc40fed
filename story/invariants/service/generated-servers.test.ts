/**
 * One sound store behind three servers, broken in every combination of which calls fail, where, for which keys, and when.
 * None of those passes. Sound ones with other roles and slow starts never fail.
 */

import { describe, expect, test } from 'vitest';
import { optionalCalls } from '../../../actors/programs/clients/calls.ts';
import { type ClientsProgram, dataKinds, keysOf } from '../../../protocol/client-history.ts';
import { randomFrom } from '../clients/testing/drawn-histories.ts';
import type { MadeUpFault } from '../clients/testing/made-up-servers.ts';
import { type Play, plainPass, playClients } from '../clients/testing/play-clients.ts';
import { WatchedStore } from '../clients/testing/watched-store.ts';
import { isDataCall } from './call-table.ts';
import { covers, type Period } from './periods.ts';

const seeds = Array.from({ length: Number(process.env.TROUPE_TEST_SEEDS ?? 1) }, (_, i) => i + 1);
const servers = ['db-0', 'db-1', 'db-2'] as const;
const forever = Number.POSITIVE_INFINITY;
const settings = { servers, valueBytes: 0, intervalMs: 1000 };

const faultOf = (is: MadeUpFault['is'], server: string, from: number, until: number): MadeUpFault => ({
  is,
  server,
  fromMs: 1000 * from,
  untilMs: 1000 * until,
});
const periodOf = (from: number, until = forever): Period => ({ fromMs: 1000 * from, untilMs: 1000 * until });
const restartAll = (at: number) => servers.map((server) => faultOf('kill', server, at, at + 1));

/** When the calls fail, and the story around that. */
const times: Record<string, { period: Period; faults?: MadeUpFault[]; forMs: number }> = {
  'for good, without a fault': { period: periodOf(8), forMs: 10_000 },
  'for good, after an early restart': { period: periodOf(0.2), faults: restartAll(0.2), forMs: 5000 },
  'for good, after a restart in the last moment': { period: periodOf(10), faults: restartAll(10), forMs: 10_000 },
  'while another member is paused': {
    period: periodOf(5, 50),
    faults: [faultOf('pause', 'db-2', 5, 50)],
    forMs: 50_000,
  },
};
const places: Record<string, readonly string[]> = {
  'one server': ['db-1'],
  'two servers': ['db-0', 'db-1'],
  'all servers': [...servers],
};

/** Returns the keys that fail. */
function keySetsOf(keys: readonly string[], random: () => number): Record<string, readonly string[]> {
  if (keys.length === 1) return { 'all keys': keys };
  const third = keys.filter((_, i) => i % 3 === 0);
  return {
    'one key': [keys[Math.floor(random() * keys.length)] as string],
    'a third of the keys': third,
    'all keys': keys,
  };
}

const stores = [
  ...(['set', 'log', 'queue'] as const).map((kind) => ({ kind, calls: Object.values(dataKinds[kind]) as string[] })),
  { kind: 'register', calls: ['write', 'read', 'compareAndSwap', 'delete', 'watch', 'maintain'] } as const,
];

/** Returns a store that has only some of the optional calls, since each of them makes a run longer. */
function storeOf(kind: Play['kind'], names: readonly string[]) {
  const store = new WatchedStore();
  for (const name of optionalCalls) if (!names.includes(name)) delete store.calls[name];
  return kind === 'register' ? { store } : {};
}

describe.each(stores)('a broken $kind', ({ kind, calls }) => {
  test.each(Object.entries(times))('never passes if calls fail %s', (_, { period, faults = [], forMs }) => {
    // Maintenance only has to work in the end.
    const owed = calls.filter((name) => name !== 'maintain' || !Number.isFinite(period.untilMs));
    const passed = seeds.flatMap((seed) => {
      const random = randomFrom(seed + forMs);
      const defects = [...owed.map((name) => [name]), calls].flatMap((names) =>
        Object.values(places).flatMap((at) =>
          Object.values(keySetsOf(names.some(isDataCall) ? keysOf(kind) : [''], random)).map((keys) => ({
            seed,
            names,
            at,
            keys,
          })),
        ),
      );
      return defects.filter(({ names, at, keys }) => {
        const isRefused: Play['isRefused'] = (name, server, nowMs, key) =>
          covers(period, nowMs) && (names as string[]).includes(name) && at.includes(server) && keys.includes(key);
        const isRefusedWithoutFaults = faults.length > 0 ? () => false : isRefused;
        const play = { kind, seed, settings, faults, forMs, waitMs: 25_000, isRefused, isRefusedWithoutFaults };
        const { unserved, outage } = playClients({ ...play, ...storeOf(kind, names) });
        // A defect that ends with its fault has to show as an outage, and any other as a call that fails to the end.
        return Number.isFinite(period.untilMs) ? outage === undefined : !unserved?.includes('not now');
      });
    });
    expect(passed.map((one) => JSON.stringify(one))).toEqual([]);
  });
});

/** The first of the servers that have been up for 3 s leads. With `turn`, another one is the first. */
function leaderAt(nowMs: number, faults: readonly MadeUpFault[], turn = 0): string | undefined {
  const isOut = (server: string, lateMs: number) =>
    faults.some((one) => one.server === server && one.fromMs + lateMs <= nowMs && nowMs < one.untilMs + 3000);
  const leader = servers.map((_, i) => servers[(i + turn) % servers.length] as string).find((one) => !isOut(one, 3000));
  return leader === undefined || isOut(leader, 0) ? undefined : leader;
}

type Refusal = (
  target: { name: string; server: string; key: string },
  nowMs: number,
  faults: readonly MadeUpFault[],
) => boolean;

const isRead = (name: string) => ['read', 'members', 'entries', 'watch'].includes(name);
const numberOf = (key: string) => Number(key.slice(1));
const isStarting: Refusal = ({ server }, nowMs, faults) =>
  faults.some(
    (one) => one.is === 'kill' && one.server === server && nowMs >= one.untilMs && nowMs < one.untilMs + 15_000,
  );

/** What sound servers refuse. */
const designs: Record<string, Refusal> = {
  'all serve': () => false,
  'only the leader serves': ({ server }, nowMs, faults) => server !== leaderAt(nowMs, faults),
  'only the leader takes writes': ({ name, server }, nowMs, faults) =>
    !isRead(name) && server !== leaderAt(nowMs, faults),
  'the leader changes every 7 s': ({ server }, nowMs, faults) =>
    server !== leaderAt(nowMs, faults, Math.floor(nowMs / 7000)),
  'each key has its own leader': ({ server, key }, nowMs, faults) => server !== leaderAt(nowMs, faults, numberOf(key)),
  'only the leader maintains': ({ name, server }, nowMs, faults) =>
    name === 'maintain' && server !== leaderAt(nowMs, faults),
  'nothing is maintained during a fault': ({ name }, nowMs, faults) =>
    name === 'maintain' && faults.some((one) => one.is !== 'removal' && covers(one, nowMs)),
  'each restart takes 15 s': isStarting,
  'the first start takes 45 s': (_, nowMs) => nowMs < 45_000,
  'one server joins after 40 s': ({ server }, nowMs) => server === 'db-2' && nowMs < 40_000,
  'the leader alone serves, after a slow start': (target, nowMs, faults) =>
    nowMs < 30_000 || isStarting(target, nowMs, faults) || target.server !== leaderAt(nowMs, faults),
  'a third of all calls fail': ({ name }, nowMs) => name !== 'dequeue' && Math.floor(nowMs * 1e4) % 3 === 0,
};

const stories: Record<string, MadeUpFault[]> = {
  'no fault': [],
  'a long pause of the leader': [faultOf('pause', 'db-0', 12, 55)],
  'an early kill of all': restartAll(0.2),
  'kills in turn, the last at the end': servers.map((server, i) => faultOf('kill', server, 10 + 25 * i, 12 + 25 * i)),
  'the removal of a member': [faultOf('removal', 'db-0', 50, forever)],
};

const clients: ClientsProgram[] = [settings, { ...settings, count: 1 }, { ...settings, staleForMs: 5000 }];

test.each(Object.entries(designs))('sound servers pass if %s', (_, refuses) => {
  for (const seed of seeds)
    for (const [i, [story, faults]] of Object.entries(stories).entries())
      for (const kind of ['register', (['set', 'log', 'queue'] as const)[(seed + i) % 3] ?? 'set'] as const) {
        const refusalWith =
          (some: readonly MadeUpFault[]): Play['isRefused'] =>
          (name, server, nowMs, key) =>
            refuses({ name, server, key }, nowMs, some);
        const play = {
          kind,
          seed,
          faults,
          settings: clients[(seed + i) % clients.length] ?? settings,
          forMs: 60_000,
          waitMs: 600_000,
        };
        const verdict = playClients({
          ...play,
          ...storeOf(kind, (seed + i) % 5 === 2 ? optionalCalls : []),
          isRefused: refusalWith(faults) as never,
          isRefusedWithoutFaults: refusalWith([]),
        });
        expect(verdict, `${kind}, ${story}, seed ${seed}`).toMatchObject(plainPass);
      }
});
