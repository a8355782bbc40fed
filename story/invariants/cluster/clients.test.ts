/** What the invariants of an adapter's clients report, and when they count as tested. */

import { expect, test } from 'vitest';
import { anomalies } from '../clients/contradictions.ts';
import { clientHistory, clientsServed, clientsTested } from './clients.ts';
import type { Invariant } from './invariant.ts';
import { MadeUpRun } from './testing/made-up-run.ts';

/** Returns a run whose clients have started, and a function that makes one whole call. */
function withClients(invariant: Invariant, calls = ['add', 'members']) {
  const run = new MadeUpRun(invariant);
  const setup = { calls, servers: ['db-0'], dirtyReads: false, staleForMs: 0 };
  let order = 0;
  run.tellOfClients({ is: 'started', target: 'db' });
  run.tellOfClients({ is: 'prepared', kind: 'set', ...setup });
  const call = (start: { name: string }, outcome: object = {}) => {
    run.tellOfClients({ is: 'invoked', order, atMs: order++, client: 1, server: 'db-0', key: '', ...start });
    run.tellOfClients({ is: 'completed', order, atMs: order++, client: 1, ...outcome });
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
  run.tellOfClients({ is: 'started', target: 'other' }, 'second');
  expect(run.violations).toEqual([]);
  run.tellOfClients({ is: 'started', target: 'db' }, 'third');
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
  call(add(1));
  call(members, { seen: [1] });
  run.clients.endStory();
  expect(run.hooks.missing?.()).toMatch(/^they have not been served for /);
  call(add(2));
  expect(run.hooks.missing?.()).toBe('no members at db-0 has ended after the story');
  run.clients.handleEnded('clients');
  expect(run.hooks.missing?.()).toBe('their container has ended');
  call(members, { seen: [1, 2] });
  expect(run.hooks.missing?.()).toBeUndefined();
});

test('maintenance has to succeed after the story too', () => {
  const { run, call } = withClients(clientsServed, ['add', 'members', 'maintain']);
  run.clients.endStory();
  call(add(1));
  call(members, { seen: [1] });
  expect(run.hooks.missing?.()).toBe('no maintain at db-0 has ended after the story');
  expect(run.clients.findUntested()).toBe('maintain never succeeded: no such call has ended');
  call({ name: 'maintain' });
  expect(run.hooks.missing?.()).toBeUndefined();
});
