/** The clients pass a server only on evidence: each kind of call has succeeded, and each server is asked at the end. */

import { describe, expect, test } from 'vitest';
import { type ClientSetup, clientLogs, dataKinds, targetOf } from '../../../protocol/client-history.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { Story } from '../../format/story.ts';
import { StoredObjects } from '../cluster/stored-objects.ts';
import { ClientRuns } from './client-runs.ts';
import { anomalies } from './contradictions.ts';
import { type Play, plainPass, playClients, type Store } from './testing/play-clients.ts';

const servers = ['db-0.db', 'db-1.db', 'db-2.db'];
const faultMs = 10_000;

describe.each(['register', 'set', 'log', 'queue'] as const)('three servers of a %s', (kind) => {
  const { read } = dataKinds[kind];
  const isWrite = (name: string) => name !== read;
  const leaderAt = (nowMs: number) => servers[nowMs < faultMs ? 0 : 1];
  const playWith = (isRefused: NonNullable<Play['isRefused']>, more: Partial<Play> = {}) =>
    playClients({ kind, settings: { servers }, forMs: 15_000, waitMs: 12_000, faultMs, isRefused, ...more });
  const isWedged = (_: string, server: string, nowMs: number) => server !== servers[0] && nowMs > faultMs;

  test('pass if all serve', () => {
    const evidence = { unknown: 0, excused: 0, servers: 3, finalServers: 3 };
    expect(playWith(() => false)).toMatchObject({ ...plainPass, evidence });
  });

  test('fail if two never serve again', () => {
    expect(playWith(isWedged).unserved).toMatch(
      /^db-1.db and db-2.db served earlier, but not at the end: \w+ at db-1.db fails: not now$/,
    );
  });

  test('fail if one takes no more writes, or answers no more reads', () => {
    for (const refused of [isWrite, (name: string) => name === read]) {
      const { unserved } = playWith((name, server, nowMs) => refused(name) && server === servers[2] && nowMs > faultMs);
      expect(unserved).toMatch(/^db-2.db served earlier/);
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

  test('get a warning for one that never serves while the others do, or that was never seen without faults', () => {
    const warning = /^db-2.db did not serve at the end, and was not seen to serve without faults: .* fails: not now$/;
    expect(playWith((_, server) => server === servers[2]).warnings).toEqual([expect.stringMatching(warning)]);
    expect(playWith(isWedged, { faultMs: 0 }).warnings).toHaveLength(2);
  });

  test('pass if the story has removed those that do not serve', () => {
    const objects = new StoredObjects();
    const pod = (name: string, exists: boolean) => {
      const now = exists ? ({ metadata: { name } } as KubernetesObject) : undefined;
      objects.applyWrite({ resource: 'pods', key: name, revision: 1, now, before: undefined });
    };
    for (const name of ['db-0', 'db-1', 'db-2']) pod(name, true);
    const at = { [faultMs]: () => pod('db-2', false) };
    expect(playWith(isWedged, { objects, at }).unserved).toMatch(/^db-1.db served earlier/);
  });

  test('fail if no write, or no read, ever succeeds', () => {
    expect(playWith(isWrite).unserved).toMatch(/^they were never served: \w+ at db-..db fails: not now$/);
    const unread = playWith((name) => name === read);
    expect(unread.untested).toMatch(new RegExp(`${read}.* never succeeded: ${read} at`));
    expect(unread.unserved).toMatch(/^they (cannot read everything|were never served): /);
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
  expect(played).toMatchObject({ unserved: undefined, untested: 'maintain never succeeded: maintain fails: not now' });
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

  test('it is no pass that they have not started, or have found no adapter', () => {
    const runs = new ClientRuns(story, new StoredObjects());
    expect(runs.findUntested()).toBe('no call was made, since no container of callers has started');
    expect(runs.evidence).toMatchObject({ succeeded: 0 });
    runs.handleLog('a', clientLogs.started, { target: targetOf({}) });
    runs.handleLog('a', clientLogs.unserved, { problem: 'no adapter' });
    expect([runs.findUntested(), runs.findUnserved()]).toEqual([
      'no call was made: no adapter',
      'they were never served: no adapter',
    ]);
  });

  test('clients that start only after its end are served by their first calls', () => {
    const runs = new ClientRuns(undefined, new StoredObjects());
    const call = { atMs: 0, client: 1, server: '', key: '' };
    runs.endStory();
    runs.handleLog('a', clientLogs.prepared, { kind: 'set', calls: [], servers: [''], staleForMs: 0 });
    runs.handleLog('a', clientLogs.invoked, { ...call, order: 0, name: 'add', value: 1 });
    runs.handleLog('a', clientLogs.completed, { ...call, order: 1 });
    runs.handleLog('a', clientLogs.invoked, { ...call, order: 2, name: 'members' });
    runs.handleLog('a', clientLogs.completed, { ...call, order: 3, seen: [1] });
    expect(runs.findUnserved()).toBeUndefined();
  });

  test('a history with a gap is not judged any further, and says so', () => {
    const runs = new ClientRuns(undefined, new StoredObjects());
    const setup: ClientSetup = { kind: 'set', calls: [], servers: [''], dirtyReads: false, staleForMs: 0 };
    const call = { atMs: 0, client: 1, server: '', key: '' };
    runs.handleLog('a', clientLogs.prepared, { ...setup });
    runs.handleLog('a', clientLogs.invoked, { ...call, order: 2, name: 'members' });
    runs.handleLog('a', clientLogs.completed, { ...call, order: 3, seen: [1] });
    expect(runs.runs.get('a')?.history.contradiction).toBeUndefined();
    expect(runs.findWarnings()).toMatchObject([{ text: expect.stringContaining('history was lost with a host') }]);
  });
});
