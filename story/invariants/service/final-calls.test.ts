import { expect, test } from 'vitest';
import type { ClientSetup } from '../../../protocol/client-history.ts';
import { CallTable } from './call-table.ts';
import { FinalCalls, type FinalContext } from './final-calls.ts';
import { Duties } from './roles.ts';

test('a server that has restarted since its final calls has to answer them again', () => {
  const server = 'db-0.db';
  const setup: ClientSetup = {
    kind: 'set',
    calls: ['add', 'members'],
    servers: [server],
    dirtyReads: false,
    staleForMs: 0,
  };
  const table = new CallTable();
  const call = { key: '', server, problem: undefined };
  table.add({ ...call, name: 'add', isWrite: true, start: 1, end: 2, fromMs: 1000, untilMs: 1010 }, true);
  table.add({ ...call, name: 'members', start: 3, end: 4, fromMs: 1020, untilMs: 1030 }, true);
  const final = new FinalCalls(table, setup, 0, 0);
  const startedAt = (startMs: number): FinalContext => ({
    duties: new Duties(table.roles, () => undefined),
    nowMs: 3000,
    recoveryMs: 20_000,
    lastFaultMs: 0,
    startOf: () => startMs,
    isDamaged: () => false,
  });
  expect(final.describeMissing(startedAt(500))).toBeUndefined();
  expect(final.describeMissing(startedAt(2000))).toBe('no add at db-0.db has ended after the story');
  expect(final.nextRequests(startedAt(2000)).map(({ name }) => name)).toContain('members');
});
