/** What the invariants of an adapter's clients report, and when they count as tested. */

import { expect, test } from 'vitest';
import { clientLogs } from '../../../protocol/client-history.ts';
import { anomalies } from '../clients/contradictions.ts';
import { clientHistory, clientsServed, clientsTested } from './clients.ts';
import type { Invariant } from './invariant.ts';
import { podOf } from './testing/made-up-objects.ts';
import { MadeUpRun } from './testing/made-up-run.ts';

/** Returns a run whose clients have started, and a function that makes one whole call. */
function withClients(invariant: Invariant, servers = ['db-0']) {
  const run = new MadeUpRun(invariant);
  const setup = { kind: 'set', calls: ['add', 'members', 'maintain'], servers, dirtyReads: false, staleForMs: 0 };
  let order = 0;
  run.logOfClients(clientLogs.started, { target: 'db' });
  run.logOfClients(clientLogs.prepared, setup);
  const call = (start: object, outcome: object = {}) => {
    run.logOfClients(clientLogs.invoked, { order, atMs: order++, client: 1, server: 'db-0', key: '', ...start });
    run.logOfClients(clientLogs.completed, { order, atMs: order++, client: 1, ...outcome });
  };
  return { run, call };
}

const add = (value: number) => ({ name: 'add', value });
const members = { name: 'members' };

test('each read tests the history, and a wrong one violates it', () => {
  const { run, call } = withClients(clientHistory);
  call(add(1));
  expect(run).toMatchObject({ violations: [], checks: 0 });
  call(members, { seen: [1] });
  expect(run).toMatchObject({ violations: [], checks: 1 });
  call(members, { seen: [] });
  expect(run.violations).toEqual([anomalies.lost]);
});

test('clients that start twice are one violation, at once, and their calls are not judged', () => {
  const { run, call } = withClients(clientHistory);
  run.logOfClients(clientLogs.started, { target: 'other' }, 'second');
  expect(run.violations).toEqual([]);
  run.logOfClients(clientLogs.started, { target: 'db' }, 'third');
  expect(run.violations).toEqual([expect.stringContaining('the clients have started twice')]);
  call(members, { seen: [7] });
  expect(run.violations).toHaveLength(1);
});

test.each([clientsServed, clientsTested])('"$name" is tested only in a run with clients', (invariant) => {
  const runs = [new MadeUpRun(invariant), withClients(invariant).run];
  for (const { hooks } of runs) hooks.missing?.();
  expect(runs.map(({ checks }) => checks)).toEqual([0, 1]);
});

test('only a write and a read that begin after the story show that the clients are served', () => {
  const { run, call } = withClients(clientsServed);
  expect(run.hooks.missing?.()).toBe('they were never served: no call has ended');
  call(add(1));
  call(members, { seen: [1] });
  run.clients.endStory();
  expect(run.hooks.missing?.()).toMatch(/^they have not been served for /);
  call(add(2));
  run.clients.handleEnded('clients');
  expect(run.hooks.missing?.()).toBe('they cannot read everything: their container has ended');
  call(members, { seen: [1, 2] });
  expect(run.hooks.missing?.()).toBeUndefined();
});

test('a server is excused only if it was a pod, and that is gone', () => {
  const { run, call } = withClients(clientsServed, ['db-0', 'http://db-1.db:80', 'db-2', 'db-3']);
  for (const name of ['db-1', 'db-2']) run.write('pods', podOf(name));
  run.delete('pods', podOf('db-1'));
  run.write('configmaps', podOf('db-3'));
  run.faultFreePeriods.recordFault(run.nowMs);
  run.clients.endStory();
  call(add(1));
  call(members, { seen: [1] });
  expect(run.hooks.missing?.()).toBe('they cannot read everything: no call has ended');
  // That they fail long after the fault does not show that only a leader serves.
  run.pass(100_000);
  for (const server of ['http://db-1.db:80', 'db-2', 'db-3']) call({ ...members, server }, { error: 'down' });
  expect(run.hooks.missing?.()).toBeUndefined();
  expect(run.clients.findWarnings().map(({ text }) => text.split(' ')[0])).toEqual(['db-2', 'db-3']);
});

test('a call that never succeeded is reported once the clients are served', () => {
  const { run, call } = withClients(clientsTested);
  expect(run.hooks.missing?.()).toBeUndefined();
  run.clients.endStory();
  call(add(1));
  call(members, { seen: [1] });
  expect(run.hooks.missing?.()).toBe('maintain never succeeded: no such call has ended');
  call({ name: 'maintain' });
  expect(run.hooks.missing?.()).toBeUndefined();
});
