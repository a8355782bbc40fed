/** The clients pass a server only on evidence: each kind of call has succeeded, and each server is asked at the end. */

import { describe, expect, test } from 'vitest';
import { type ClientSetup, dataKinds, keysOf, targetOf } from '../../../protocol/client-history.ts';
import type { Story } from '../../format/story.ts';
import { StoredObjects } from '../cluster/stored-objects.ts';
import { ClientRuns } from './client-runs.ts';
import { anomalies } from './contradictions.ts';
import { type Play, plainPass, playClients, type Store } from './testing/play-clients.ts';

const servers = ['db-0.db', 'db-1.db', 'db-2.db'];
const faultMs = 10_000;

describe.each(['register', 'set', 'log', 'queue'] as const)('three servers of a %s', (kind) => {
  const { read, write } = dataKinds[kind];
  const isWrite = (name: string) => name !== read;
  const leaderAt = (nowMs: number) => servers[nowMs < faultMs ? 0 : 1];
  const playWith = (isRefused: NonNullable<Play['isRefused']>, more: Partial<Play> = {}) =>
    playClients({ kind, settings: { servers }, forMs: 15_000, waitMs: 30_000, faultMs, isRefused, ...more });
  const isWedged = (_: string, server: string, nowMs: number) => server !== servers[0] && nowMs > faultMs;

  test('pass if all serve', () => {
    const evidence = { unknown: 0, excused: 0, servers: 3, finalServers: 3 };
    expect(playWith(() => false)).toMatchObject({ ...plainPass, evidence });
  });

  test('fail if two never serve again', () => {
    expect(playWith(isWedged).unserved).toMatch(
      /^db-1.db and db-2.db served without faults, but no \w+ succeeds there at the end: \w+ at db-1.db fails: not now$/,
    );
  });

  test('fail if one takes no more writes, or answers no more reads', () => {
    for (const refused of [isWrite, (name: string) => name === read]) {
      const { unserved } = playWith((name, server, nowMs) => refused(name) && server === servers[2] && nowMs > faultMs);
      expect(unserved).toMatch(/^db-2.db served without faults/);
    }
  });

  test('pass if only the leader serves, and a fault changes it', () => {
    const played = playWith((_, server, nowMs) => server !== leaderAt(nowMs));
    expect(played).toMatchObject({ ...plainPass, evidence: { finalServers: 1 } });
  });

  test('pass if only the leader takes writes', () => {
    const played = playWith((name, server, nowMs) => isWrite(name) && server !== leaderAt(nowMs));
    expect(played).toMatchObject({ ...plainPass, evidence: { finalServers: kind === 'queue' ? 1 : 3 } });
  });

  test('pass if a former leader goes on answering reads during a fault', () => {
    const isFormer = (name: string, server: string, nowMs: number) =>
      name === read && server === servers[0] && nowMs < 14_000;
    const played = playWith((name, server, nowMs) => server !== leaderAt(nowMs) && !isFormer(name, server, nowMs));
    expect([played.unserved, played.contradiction]).toEqual([undefined, undefined]);
  });

  test('get a warning for one that never serves while the others do', () => {
    const warning = /^db-2.db serves no \w+, unlike the others. .* fails: not now$/;
    expect(playWith((_, server) => server === servers[2])).toMatchObject({
      ...plainPass,
      warnings: [expect.stringMatching(warning)],
    });
  });

  test('fail if two never serve after a fault that comes before their first call', () => {
    expect(playWith(isWedged, { faultMs: 0 }).unserved).toMatch(/^db-1.db and db-2.db served without faults/);
  });

  test('pass if the story has removed those that do not serve', () => {
    const faults = [{ is: 'removal', server: 'db-2.db', fromMs: faultMs, untilMs: Number.POSITIVE_INFINITY } as const];
    expect(playWith(isWedged, { faults }).unserved).toMatch(/^db-1.db served without faults/);
    expect(playWith(() => false, { faults })).toMatchObject(plainPass);
  });

  test('fail if a follower refuses calls during its restart, and then drops the writes that it takes', () => {
    const dropAtFollower = ({ calls }: Store) => {
      const keep = calls[write];
      calls[write] = (call) => (call.server === servers[1] ? [] : keep?.(call));
    };
    const faults = [{ is: 'kill', server: 'db-1.db', fromMs: 15_000, untilMs: 16_000 } as const];
    const isRefused: Play['isRefused'] = (_, server, nowMs) =>
      server === servers[2] || (server === servers[1] && nowMs < 28_000);
    const { contradiction, unserved } = playWith(isRefused, { faults, at: { 0: dropAtFollower }, waitMs: 100_000 });
    expect(contradiction?.anomaly ?? unserved).toMatch(
      /^an acknowledged write is missing|^the queue has delivered nothing/,
    );
  });

  test('fail if no write, or no read, ever succeeds', () => {
    expect(playWith(isWrite).unserved).toMatch(/^none of their writes has succeeded: \w+ at db-..db fails: not now$/);
    const unread = playWith((name) => name === read);
    expect(unread.untested).toMatch(new RegExp(`${read}.* never succeeded: ${read} at`));
    expect(unread.unserved).toMatch(/^(no \w+ succeeds at the end|none of their writes has succeeded): /);
  });
});

test('the final reads of each server count', () => {
  const forget = ({ calls }: Store) => {
    const { read } = calls;
    calls.read = (call) => (call.server === servers[2] && call.key === 'k2' ? [] : read?.(call));
  };
  const play = { kind: 'register', settings: { servers }, forMs: 12_000, at: { 12000: forget } } as const;
  expect(playClients(play).contradiction).toMatchObject({
    anomaly: anomalies.lost,
    calls: [{}, { server: servers[2] }],
  });
});

test.each(['register', 'set'] as const)(
  'one client of a %s that pauses for longer than the audits do still writes',
  (kind) => {
    expect(
      playClients({ kind, settings: { count: 1, intervalMs: 10_000 }, forMs: 200_000, waitMs: 100_000 }),
    ).toMatchObject(plainPass);
  },
);

test('servers of which only one serves pass also if they may take longer to recover than the run waits', () => {
  const play = { kind: 'set', settings: { servers, recoveryMs: 900_000, intervalMs: 5000 }, waitMs: 600_000 } as const;
  expect(playClients({ ...play, isRefused: (_, server) => server !== servers[0] })).toMatchObject(plainPass);
});

test('with one client, no two calls overlap, not even those of the inspectors', () => {
  const startsMs: number[] = [];
  const isUnanswered = (_: string, nowMs: number) => startsMs.push(nowMs) > 0 && nowMs > 3000;
  playClients({ kind: 'register', settings: { servers, count: 1 }, forMs: 30_000, waitMs: 0, isUnanswered });
  const late = startsMs.filter((ms) => ms > 3000);
  expect(late.length).toBeGreaterThan(10);
  expect(Math.min(...late.slice(1).map((ms, i) => ms - (late[i] as number)))).toBeGreaterThanOrEqual(2000);
});

test('a server that drops the writes of one key after the story is found', () => {
  const passing = keysOf('register').filter((key) => {
    const drop = ({ calls }: Store) => {
      const { write } = calls;
      calls.write = (call) => (call.server === servers[1] && call.key === key ? [] : write?.(call));
    };
    return !playClients({ kind: 'register', settings: { servers }, forMs: 2000, at: { 2000: drop } }).contradiction;
  });
  expect(passing).toEqual([]);
});

test('a run that ends without final reads says so', () => {
  expect(playClients({ kind: 'set', forMs: 5000, waitMs: 0 }).warnings).toEqual([
    'The run ended before the final reads of the clients, so a lost write may not have shown.',
  ]);
});

test('maintenance that always fails is no pass, and the log of the clients has its error', () => {
  const offer = ({ calls }: Store) => {
    calls.maintain = () => [];
  };
  const played = playClients({ kind: 'log', forMs: 5000, at: { 0: offer }, isRefused: (name) => name === 'maintain' });
  expect(played).toMatchObject({
    unserved: 'no maintain succeeds at the end: maintain fails: not now',
    untested: 'maintain never succeeded: maintain fails: not now',
  });
  expect(played.printed.slice(1)).toEqual(['maintain fails: not now']);
});

test.each([
  ['set', 'add', { failed: 0, unknown: 2 }],
  ['set', 'members', { failed: 2, unknown: 0 }],
  ['queue', 'dequeue', { failed: 0, unknown: 2 }],
] as const)('in a %s, two errors of %s count as %j', (kind, refused, counts) => {
  let calls = 0;
  let errors = 0;
  const isRefused = (name: string) => ++calls > 0 && name === refused && errors++ < 2;
  const { evidence, printed } = playClients({ kind, forMs: 5000, settings: { count: 1 }, isRefused });
  expect(evidence).toMatchObject(counts);
  expect(printed.slice(1)).toEqual([`${refused} fails: not now`, 'served again']);
  // The last call may still be open.
  expect(calls - 2 - (evidence?.succeeded ?? 0)).toBeOneOf([0, 1]);
});

describe('a queue that loses two items', () => {
  const loseTwo = ({ calls }: Store) => {
    const { enqueue } = calls;
    let count = 0;
    calls.enqueue = (call) => (count++ < 2 ? [] : enqueue?.(call));
  };
  const playWith = (isRefused: NonNullable<Play['isRefused']>) =>
    playClients({ kind: 'queue', forMs: 10_000, waitMs: 200_000, at: { 3000: loseTwo }, isRefused });
  const refusing = (refused: string, times: number) => {
    let count = 0;
    return (name: string) => name === refused && count++ < times;
  };

  test('passes with a warning if two dequeues have failed', () => {
    expect(playWith(refusing('dequeue', 2))).toMatchObject({
      ...plainPass,
      evidence: { excused: 2 },
      warnings: [expect.stringMatching(/^2 acknowledged items never came out/)],
    });
    expect(playWith(refusing('dequeue', 5)).evidence?.excused).toBe(2);
  });

  test.each([
    ['only one dequeue has failed', refusing('dequeue', 1)],
    ['only enqueues have failed', refusing('enqueue', 5)],
    [
      'dequeues fail only after it was emptied',
      (name: string, _: string, nowMs: number) => name === 'dequeue' && nowMs > 13_000 && nowMs < 20_000,
    ],
  ])('is found if %s', (_, isRefused) => {
    expect(playWith(isRefused).contradiction?.anomaly).toBe(anomalies.undelivered);
  });
});

describe('in a story with clients', () => {
  const story = {
    cluster: { images: [{ image: 'db' }, { image: 'callers', workload: { clients: {} } }] },
  } as unknown as Story;
  const setup: ClientSetup = {
    kind: 'set',
    calls: ['add', 'members'],
    servers: [''],
    dirtyReads: false,
    staleForMs: 0,
  };
  const runsOf = (one?: Story) =>
    new ClientRuns(one, new StoredObjects(), () => ({ nowMs: 0, lastFaultMs: 0, isFaultFree: true }));

  test('it is no pass that they have not started, or have found no adapter', () => {
    const runs = runsOf(story);
    expect(runs.findUntested()).toBe('no call was made, since no container of callers has started');
    expect(runs.evidence).toMatchObject({ succeeded: 0 });
    runs.handleEvent('a', { is: 'started', target: targetOf({}) });
    runs.handleEvent('a', { is: 'unserved', problem: 'no adapter' });
    expect([runs.findUntested(), runs.findUnserved()]).toEqual([
      'no call was made: no adapter',
      'none of their writes has succeeded: no adapter',
    ]);
  });

  test('clients that start only after its end are served by their first calls', () => {
    const runs = runsOf();
    const call = { atMs: 0, client: 1, server: '', key: '' };
    runs.endStory();
    runs.handleEvent('a', { is: 'prepared', ...setup });
    runs.handleEvent('a', { is: 'invoked', ...call, order: 0, name: 'add', value: 1 });
    runs.handleEvent('a', { is: 'completed', ...call, order: 1 });
    runs.handleEvent('a', { is: 'invoked', ...call, order: 2, name: 'members' });
    runs.handleEvent('a', { is: 'completed', ...call, order: 3, seen: [1] });
    expect(runs.findUnserved()).toBeUndefined();
  });

  test('a history with a gap is not judged any further, and says so', () => {
    const runs = runsOf();
    const call = { atMs: 0, client: 1, server: '', key: '' };
    runs.handleEvent('a', { is: 'prepared', ...setup });
    runs.handleEvent('a', { is: 'invoked', ...call, order: 2, name: 'members' });
    runs.handleEvent('a', { is: 'completed', ...call, order: 3, seen: [1] });
    expect(runs.runs.get('a')?.history.contradiction).toBeUndefined();
    expect(runs.findWarnings()).toMatchObject([{ text: expect.stringContaining('history was lost with a host') }]);
  });
});
