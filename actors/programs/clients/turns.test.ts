/** Which call a client makes next, when, and at which server. */

import { describe, expect, test } from 'vitest';
import { type ClientsProgram, type DataKind, withDefaults } from '../../../protocol/client-history.ts';
import { continueAudit } from './audits.ts';
import { noteAcknowledged, noteRead, valuesReplacedBy } from './stale-registers.ts';
import { type Audit, type Client, type ClientsState, initialClients } from './state.ts';
import { beginMaintenance, beginTurn, nextServer, nextTurnMs, readAfterWrite, writeAfterRead } from './turns.ts';

const servers = ['a', 'b', 'c'];
const always = (draw: number) => () => draw;

/** Returns clients for which no audit is due. */
function clientsOf(kind: DataKind, fields: Partial<ClientsState> = {}, settings: ClientsProgram = { servers }) {
  return { ...initialClients(withDefaults(settings), kind, []), auditDueMs: 1e9, ...fields };
}

const clientWith = (fields: Partial<Client>): Client => ({
  number: 2,
  server: 2,
  call: undefined,
  failingSinceMs: undefined,
  ...fields,
});

test('each client begins with a server of its own, and each server has a reader and an inspector', () => {
  const { clients } = clientsOf('set', {}, { servers, count: 4 });
  expect(clients.map(({ number, server }) => `${number} ${server}`)).toEqual([
    '1 0',
    '2 1',
    '3 2',
    '4 0',
    '5 1',
    '6 2',
    '7 0',
    '8 0',
    '9 1',
    '10 2',
  ]);
});

test.each<[DataKind, Partial<ClientsState>, number, object | undefined]>([
  ['set', {}, 0.1, { is: 'read', key: '' }],
  ['log', {}, 0.3, { is: 'write', key: '' }],
  ['register', { acknowledged: 16 }, 0.1, { is: 'read', key: 'k2' }],
  ['register', { acknowledged: 16 }, 0.6, { is: 'read', key: 'k3' }],
  ['register', { acknowledged: 8 * 25 }, 0.1, { is: 'read', key: 'k1' }],
  ['queue', {}, 0.1, { is: 'write', key: '' }],
  ['queue', { auditSinceMs: 4500 }, 0.1, { is: 'write', key: '' }],
  ['queue', { auditSinceMs: 3500 }, 0.1, undefined],
  ['set', { auditDueMs: 0 }, 0.3, { is: 'write', key: '' }],
  ['set', { auditDueMs: 0, acknowledged: 1, auditSinceMs: 1 }, 0.3, { is: 'write', key: '' }],
  ['set', { options: ['maintain'] }, 0.3, { is: 'write', key: '' }],
  ['set', { options: ['maintain'], acknowledged: 1, maintenanceDueMs: 2000 }, 0.3, { is: 'write', key: '' }],
  ['set', { options: ['maintain'], acknowledged: 1 }, 0.3, { is: 'maintain', key: '' }],
])('at 5 s, the turn in a %s with %j and the draw %d begins with %j', (kind, fields, draw, task) => {
  expect(beginTurn(clientsOf(kind, fields), 5000, always(draw))).toEqual(task);
});

test('maintenance comes about every 4 s', () => {
  const state = clientsOf('set', { options: ['maintain'] });
  const isDue = (nowMs: number) => beginMaintenance(state, nowMs, always(0.75)) !== undefined;
  expect([1000, 5999, 6000].map(isDue)).toEqual([true, false, true]);
});

test('a slow client reads back all its appends, and half of its writes to a register', () => {
  const readsBack = (kind: DataKind, draw: number) =>
    readAfterWrite(clientsOf(kind, {}, { count: 1, intervalMs: 2000 }), '', always(draw)) !== undefined;
  expect([readsBack('log', 0.99), readsBack('register', 0.49), readsBack('register', 0.5)]).toEqual([
    true,
    true,
    false,
  ]);
});

test('some writes are read back, except in a queue, and half are swaps if the adapter has those', () => {
  const reads = [readAfterWrite(clientsOf('set'), '', always(0.05)), readAfterWrite(clientsOf('set'), '', always(0.2))];
  expect([...reads, readAfterWrite(clientsOf('queue'), '', always(0))]).toEqual([
    { is: 'read', key: '' },
    undefined,
    undefined,
  ]);
  const write = (options: string[], draw: number) =>
    writeAfterRead(clientsOf('register', { options }), 'k', 7, always(draw));
  expect([write(['compareAndSwap'], 0.4), write(['compareAndSwap'], 0.6), write([], 0.4)]).toMatchObject([
    { old: 7 },
    { old: undefined },
    { old: undefined },
  ]);
});

test.each([
  [{}, {}, 0.25, 1200.05],
  [{}, {}, 0.75, 1500],
  [{ acknowledged: 2000 }, {}, 0.75, 2200],
  [{}, { failingSinceMs: 500 }, 0.25, 1112.5],
  [{}, { failingSinceMs: -100_000 }, 0.5, 6000],
])('at 1 s with %j, a client with %j and the draw %d has its next turn at %d ms', (fields, client, draw, atMs) => {
  expect(nextTurnMs(clientsOf('set', fields), clientWith(client), 1000, always(draw))).toBeCloseTo(atMs, 5);
});

test.each([
  ['stays', 3, {}, 0.5, 2],
  ['returns to its own', 3, {}, 0.1, 1],
  ['goes to any if there are few clients', 2, {}, 0.1, 0],
  ['leaves a server that fails', 3, { failingSinceMs: 0 }, 0.1, 0],
  ['leaves it for any other', 3, { failingSinceMs: 0 }, 0.9, 1],
])('a client %s', (_, count, client, draw, server) => {
  expect(nextServer(clientsOf('set', {}, { servers, count }), clientWith(client), always(draw))).toBe(server);
});

describe('an audit', () => {
  /** Plays one with some outcomes. Returns its server, its calls, and the pause after it. */
  function audit(state: ClientsState, ...outcomes: Parameters<typeof continueAudit>[2][]) {
    const nowMs = state.auditDueMs;
    const first = beginTurn(state, nowMs, always(0.5));
    const tasks = [first, ...outcomes.map((outcome) => continueAudit(state, first?.audit as Audit, outcome, nowMs))];
    return [first?.audit?.server, tasks.map((task) => task && `${task.is} ${task.key}`), state.auditDueMs - nowMs];
  }

  test('reads each register at one server after the other, and moves on soon if a read fails', () => {
    const state = clientsOf('register', { acknowledged: 2000, keys: new Set(['k1', 'k2']) });
    expect(audit(state, { seen: [1] }, { seen: [2] })).toEqual([0, ['read k1', 'read k2', undefined], 6000]);
    expect(audit(state, { error: 'down' })).toEqual([1, ['read k1', undefined], 300]);
  });

  test('empties a queue only where it could add an item', () => {
    const state = clientsOf('queue', { acknowledged: 1, keys: new Set(['']) });
    expect(audit(state, {}, { seen: [1] }, { seen: [] })).toEqual([0, ['write ', 'read ', 'read ', undefined], 1000]);
    expect(audit(state, { error: 'down' })).toEqual([1, ['write ', undefined], 300]);
  });
});

test.each([
  [1000, [true, true, true, false, false]],
  [0, [false, false, false, false, false]],
])(
  'with staleForMs %i, a value is stale once a write that began after it was known is acknowledged',
  (staleForMs, stale) => {
    const state = clientsOf('register', {}, { staleForMs });
    const begin = (value: number) => {
      const task = { is: 'write', key: 'k' } as const;
      return { ...task, server: '', value, replaces: valuesReplacedBy(state, task) };
    };
    noteAcknowledged(state, begin(1));
    noteRead(state, 'k', 2);
    for (const overlapping of [begin(3), begin(4)]) noteAcknowledged(state, overlapping);
    expect([undefined, 1, 2, 3, 4].map((value) => noteRead(state, 'k', value))).toEqual(stale);
  },
);
