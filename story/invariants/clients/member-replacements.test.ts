/** What a run says about members that have lost their volumes. */

import { expect, test } from 'vitest';
import { StoredObjects } from '../cluster/stored-objects.ts';
import { ClientRuns } from './client-runs.ts';
import { MadeUpServers } from './testing/made-up-servers.ts';

const members = ['db-0', 'db-1', 'db-2'];

function startClients(servers = members) {
  const objects = new StoredObjects();
  const runs = new ClientRuns(undefined, objects, () => ({ nowMs: 0, lastFaultMs: 0, isFaultFree: true }));
  const setup = { kind: 'set', calls: [], servers, dirtyReads: false, staleForMs: 0, replacesMembers: true } as const;
  new MadeUpServers(runs.pods, objects, members);
  runs.handleEvent('a', { is: 'started', target: '' });
  runs.handleEvent('a', { is: 'prepared', ...setup });
  let order = 0;
  const next = () => ({ order: order++, atMs: 0, client: 1 });
  const begin = (key: string) =>
    runs.handleEvent('a', { is: 'invoked', ...next(), name: 'replaceMember', server: 'db-0', key });
  return {
    runs,
    begin,
    replace(member: string, error?: string) {
      begin(member);
      runs.handleEvent('a', { is: 'completed', ...next(), ...(error && { error }) });
    },
    seeClaim: (claim: string) => runs.handleEvent('a', { is: 'newClaim', claim }),
    loseEvent: next,
  };
}

test('the success for one member does not hide the failure for another', () => {
  const { runs, replace, begin } = startClients();
  replace('db-1', 'no quorum');
  replace('db-2');
  expect(runs.findUntested()).toBe('db-1 was not replaced: replaceMember at db-0 fails: no quorum');
  replace('db-1');
  expect(runs.findUntested()).toBeUndefined();
  begin('db-1');
  expect(runs.findUntested()).toBe('db-1 was not replaced: no such call has ended');
});

test('the new claim of a member fails the run until it is replaced, and that of another pod does not', () => {
  const { runs, seeClaim, replace } = startClients();
  seeClaim('data-cache-1');
  expect(runs.findUntested()).toBeUndefined();
  seeClaim('data-db-1');
  replace('db-2');
  expect(runs.findUntested()).toBe('db-1 was not replaced: no such call has ended');
  replace('db-1');
  expect(runs.findUntested()).toBeUndefined();
});

test.each([
  [members, undefined],
  [['db-0', 'db-2'], 'no entry of clients.servers begins with db-1'],
  [['db-0'], 'clients.servers has no other server than db-0'],
])('with the servers %j, the evidence says why a member cannot be replaced', (servers, why) => {
  expect(startClients(servers).runs.evidence?.whyIrreplaceable).toBe(why);
});

test('after a gap in the history, nothing is said about replacements', () => {
  const { runs, seeClaim, replace, loseEvent } = startClients();
  replace('db-1', 'no quorum');
  seeClaim('data-db-2');
  loseEvent();
  replace('db-1');
  expect(runs.findUntested()).toBeUndefined();
});
