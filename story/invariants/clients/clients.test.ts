/** The clients find nothing in a correct store, whatever happens to their calls, and name each kind of mistake. */

import { describe, expect, test } from 'vitest';
import { type DataKind, dataKinds } from '../../../protocol/client-history.ts';
import { anomalies } from './contradictions.ts';
import { type Play, plainPass, playClients, type Store } from './testing/play-clients.ts';

const kinds: readonly DataKind[] = ['register', 'set', 'log', 'queue'];
const seeds = [11, 222, 3333, 44_444];

/** Returns the anomaly, and the calls without their numbers. */
function findingOf(play: Play): string[] {
  const { anomaly = 'nothing', calls = [] } = playClients(play).contradiction ?? {};
  return [anomaly, ...calls.map(({ what, outcome }) => `${what}: ${outcome}`.replace(/\d+/g, 'N'))];
}

describe.each(kinds)('a correct %s', (kind) => {
  test.each([
    ['quick answers', {}],
    ['slow calls that overlap', { delayMs: 900, settings: { count: 8, intervalMs: 100 } }],
    ['calls that time out, and take effect later', { delayMs: 100, lossShare: 0.1 }],
    ['dirty reads allowed', { delayMs: 100, lossShare: 0.1, settings: { dirtyReads: true } }],
    ['stale reads allowed', { delayMs: 100, lossShare: 0.1, settings: { staleForMs: 1 } }],
  ])('passes with %s', (_, play) => {
    for (const seed of seeds) {
      const { contradiction, unserved, untested } = playClients({ kind, seed, waitMs: 600_000, ...play });
      expect([contradiction, unserved, untested]).toEqual([undefined, undefined, undefined]);
    }
  });
});

test('a register that forgets an old key is found, although later writes go to other keys', () => {
  const at = { 20000: (store: Store) => store.registers.delete('k2') };
  for (const seed of seeds)
    expect(findingOf({ kind: 'register', seed, at })).toEqual([
      anomalies.lost,
      expect.stringMatching(/^(write kN = N|swap kN from N to N): acknowledged$/),
      'read kN: returned nothing',
    ]);
});

test('a register that loses only its latest write is found before another write hides that', () => {
  for (const seed of seeds) {
    let before = new Map<string, string>();
    const remember = (store: Store) => {
      const { write } = store.calls;
      store.calls.compareAndSwap = () => ['false'];
      store.calls.write = (call) => {
        before = new Map(store.registers);
        return write?.(call);
      };
    };
    const undo = (store: Store) => {
      store.registers = before;
    };
    const finding = findingOf({ kind: 'register', seed, settings: { count: 1 }, at: { 0: remember, 10100: undo } });
    expect(finding[0]).toBe(anomalies.lost);
    expect(finding.length).toBeLessThanOrEqual(4);
  }
});

test.each(['register', 'set', 'log'] as const)(
  'a %s that shows a write a moment after its acknowledgement is found',
  (kind) => {
    // The next call of a single client begins at the very time of the acknowledgement, or a whole turn later.
    let shownMs = 0;
    let pending: (() => unknown) | undefined;
    const delay = ({ calls }: Store) => {
      const write = calls[dataKinds[kind].write];
      calls.compareAndSwap = () => ['false'];
      calls[dataKinds[kind].write] = (call) => {
        pending = () => write?.(call);
        return [];
      };
    };
    const isUnanswered = (name: string, nowMs: number) => {
      if (name === dataKinds[kind].read && nowMs < shownMs) return false;
      pending?.();
      pending = undefined;
      shownMs = nowMs + 5;
      return false;
    };
    const { anomaly, calls = [] } =
      playClients({ kind, settings: { count: 1 }, at: { 0: delay }, isUnanswered }).contradiction ?? {};
    expect([anomaly, calls.at(-1)?.startMs]).toEqual([anomalies.lost, calls.at(-2)?.endMs]);
  },
);

test('a swap that ignores the old value is found', () => {
  const at = {
    0: (store: Store) => {
      store.calls.compareAndSwap = ({ key, value }) => {
        store.registers.set(key, value);
        return ['true'];
      };
    },
  };
  const [anomaly, ...calls] = findingOf({ kind: 'register', delayMs: 200, settings: { count: 6 }, at });
  expect(anomaly).toBe(anomalies.order);
  expect(calls.filter((call) => call.startsWith('swap'))).not.toEqual([]);
  expect(calls.length).toBeLessThanOrEqual(5);
});

test.each<[string, DataKind, (store: Store) => unknown, ...string[]]>([
  [
    'loses a value',
    'set',
    (store) => store.values.splice(5, 1),
    anomalies.lost,
    'add N: acknowledged',
    'members: returned N values, without N',
  ],
  [
    'loses its end',
    'log',
    (store) => store.values.splice(40),
    anomalies.lost,
    'append N: acknowledged',
    'entries: returned N values, without N',
  ],
  [
    'repeats an entry',
    'log',
    ({ values }) => values.push(values[3] as string),
    anomalies.repeated,
    'append N: acknowledged',
    'entries: returned N twice',
  ],
  ['invents a value', 'set', ({ values }) => values.push('x'), anomalies.invented, 'members: returned "x" (N byte)'],
  [
    'damages a value',
    'log',
    ({ values }) => values.splice(0, 1, '1-'),
    anomalies.invented,
    'append N: acknowledged',
    'entries: returned "N-" (N bytes)',
  ],
  [
    'changes its order',
    'log',
    ({ values }) => values.unshift(...values.splice(30, 1)),
    anomalies.order,
    'append N: acknowledged',
    'append N: acknowledged',
    'entries: returned N values, with N before N',
  ],
  [
    'drops its items',
    'queue',
    (store) => store.values.splice(0),
    anomalies.undelivered,
    'enqueue N: acknowledged',
    'dequeue: found the queue empty, N times by now',
  ],
])('a store that %s is found, as a %s', (_, kind, change, ...finding) => {
  expect(findingOf({ kind, forMs: 200_000, at: { 11500: change } })).toEqual(finding);
});

test('a write without an answer may be lost, but not after a read has returned it', () => {
  const play = {
    kind: 'log',
    isUnanswered: (name: string, nowMs: number) => name === 'append' && nowMs > 5000 && nowMs < 5500,
    at: {} as Record<number, (store: Store) => void>,
  } as const;
  let unanswered: string[] = [];
  let count = 0;
  play.at[5000] = ({ values }) => (count = values.length);
  play.at[5499] = ({ values }) => (unanswered = values.slice(count));
  play.at[15_000] = (store) => (store.values = store.values.filter((value) => !unanswered.includes(value)));
  expect(findingOf(play)).toEqual([
    anomalies.dirty,
    'append N: unknown outcome (timeout)',
    'entries: returned N values, with N',
    'entries: returned N values, without N',
  ]);
  expect(findingOf({ ...play, settings: { dirtyReads: true } })).toEqual(['nothing']);
});

test.each(['register', 'set'] as const)('with staleForMs, a %s may lag behind, but not for longer', (kind) => {
  const freeze = (store: Store) => {
    const registers = new Map(store.registers);
    const values = [...store.values];
    const { read, members } = store.calls;
    store.calls.read = ({ key }) => [registers.get(key) ?? []].flat();
    store.calls.members = () => values;
    thaw = () => Object.assign(store.calls, { read, members });
  };
  let thaw = () => ({});
  const settings = { staleForMs: 5000 };
  const briefly = { 10000: freeze, 13000: () => thaw() };
  expect(findingOf({ kind, at: briefly })[0]).toBe(anomalies.lost);
  expect(playClients({ kind, settings, at: briefly })).toMatchObject(plainPass);
  expect(findingOf({ kind, settings, at: { 10000: freeze } })[0]).toBe(anomalies.lost);
});

test.each(['register', 'set', 'log'] as const)(
  'with staleForMs, the end of the run waits for what a %s has lost',
  (kind) => {
    const lose = (store: Store) => {
      store.registers.delete('k2');
      store.values.splice(-1);
    };
    const play = { kind, settings: { staleForMs: 60_000 }, forMs: 10_000, at: { 9000: lose } };
    const { contradiction, endMs } = playClients({ ...play, waitMs: 600_000 });
    expect(contradiction).toBeDefined();
    if (kind === 'log') return;
    expect(contradiction?.calls.at(-1)?.outcome).toMatch(/, later than staleForMs allows$/);
    expect(endMs).toBeGreaterThan(60_000);
    expect(playClients(play).unserved).toMatch(/^no .* succeeds at the end: reads miss the write of \d+$/);
  },
);

test.each([{}, { dirtyReads: true }, { staleForMs: 5000 }, { dirtyReads: true, staleForMs: 5000 }])(
  'a failed write that hides all later ones is found with %j',
  (settings) => {
    const stick = ({ calls }: Store) => {
      const stuck = new Map<string, string>();
      calls.read = ({ key }) => [stuck.get(key) ?? []].flat();
      calls.write = ({ key, value }) => void (stuck.has(key) || stuck.set(key, value));
      calls.compareAndSwap = () => ['false'];
    };
    const isUnanswered = (name: string, nowMs: number) => name === 'write' && nowMs < 3000;
    const { anomaly, calls = [] } =
      playClients({ kind: 'register', settings, at: { 0: stick }, isUnanswered }).contradiction ?? {};
    expect([anomaly, calls.length]).toEqual([anomalies.lost, 4]);
  },
);

test('a text that is too long for a finding is cut, and one from another key is invented', () => {
  const answer = (read: (store: Store) => string[]) => ({
    10000: (store: Store) => {
      store.calls.read = () => read(store);
    },
  });
  expect(findingOf({ kind: 'register', at: answer(() => ['x'.repeat(30)]) })).toEqual([
    anomalies.invented,
    `read kN: returned "${'x'.repeat(24)}…" (N bytes)`,
  ]);
  expect(findingOf({ kind: 'register', at: answer(({ registers }) => [registers.get('k2') as string]) })).toEqual([
    anomalies.invented,
    expect.stringMatching(/^(write|swap) kN .*: acknowledged$/),
    'read kN: returned N',
  ]);
});

test('one client asks all servers', () => {
  const damage = (store: Store) => {
    store.calls.members = ({ server }) => (server === 'c' ? [] : store.values);
  };
  const settings = { count: 1, servers: ['a', 'b', 'c'] };
  expect(findingOf({ kind: 'set', settings, at: { 0: damage }, forMs: 60_000 })[0]).toBe(anomalies.lost);
});

test('a swap counts only if its adapter says true', () => {
  const refuse = (store: Store) => {
    store.calls.compareAndSwap = () => ['False'];
  };
  expect(playClients({ kind: 'register', at: { 0: refuse } })).toMatchObject({
    contradiction: undefined,
    untested: 'compareAndSwap never succeeded: compareAndSwap fails: it returns false',
  });
});

test('a queue may hold an item back for a minute, and is not served meanwhile', () => {
  let held: string[] = [];
  const at = {
    11500: (store: Store) => (held = store.values.splice(0, 1)),
    72000: (store: Store) => store.values.push(...held),
  };
  expect(playClients({ kind: 'queue', at, forMs: 60_000, waitMs: 10_000 }).unserved).toMatch(
    /^the queue is empty, but has not delivered/,
  );
  expect(playClients({ kind: 'queue', at, forMs: 200_000 })).toMatchObject(plainPass);
});

test('a queue may send an item ahead to each connection', () => {
  const sendAhead = (store: Store) => {
    const ahead = new Map<number, string[]>();
    store.calls.dequeue = ({ client }) => {
      for (const one of [1, 2, 3]) if (!ahead.get(one)?.length) ahead.set(one, store.values.splice(0, 1));
      return ahead.get(client)?.splice(0);
    };
  };
  expect(playClients({ kind: 'queue', at: { 0: sendAhead }, forMs: 200_000 })).toMatchObject(plainPass);
});

test('clients whose writes fail are not served, although they can read', () => {
  const isUnanswered = (name: string, nowMs: number) => name !== 'read' && nowMs > 10_000;
  expect(playClients({ kind: 'register', isUnanswered, forMs: 60_000 }).unserved).toMatch(
    /^they have not been served for 1:\d\d\.\d: (write|compareAndSwap) fails: timeout$/,
  );
});

test('maintenance follows a write at once, and still comes while all writes fail', () => {
  const calls: { name: string; atMs: number }[] = [];
  const offerMaintenance = (store: Store) => {
    store.calls.maintain = () => [];
  };
  const isUnanswered = (name: string, atMs: number) => {
    calls.push({ name, atMs });
    return name === 'add' && atMs > 20_000;
  };
  playClients({ kind: 'set', settings: { count: 1 }, forMs: 40_000, at: { 0: offerMaintenance }, isUnanswered });
  const times = calls.filter(({ name }) => name === 'maintain').map(({ atMs }) => atMs);
  const followsWrite = (ms: number) => calls.some(({ name, atMs }) => name === 'add' && atMs < ms && ms < atMs + 5);
  expect(new Set(times.filter((ms) => ms > 4000 && ms < 20_000).map(followsWrite))).toEqual(new Set([true]));
  expect(times.at(-1)).toBeGreaterThan(21_000);
});
