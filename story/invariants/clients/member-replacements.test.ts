/** What a run says about members that have lost their volumes. */

import { expect, test } from 'vitest';
import { clientLogs } from '../../../protocol/client-history.ts';
import { StoredObjects } from '../cluster/stored-objects.ts';
import { ClientRuns } from './client-runs.ts';

function startClients() {
  const runs = new ClientRuns(undefined, new StoredObjects());
  runs.handleLog('a', clientLogs.prepared, { kind: 'set', calls: [], servers: ['db-0', 'db-1', 'db-2'] });
  let order = 0;
  const log = (message: string, fields: object) =>
    runs.handleLog('a', message, { order: order++, atMs: 0, client: 1, ...fields });
  const begin = (member: string) => log(clientLogs.invoked, { name: 'replaceMember', server: 'db-0', key: member });
  return {
    runs,
    begin,
    replace(member: string, error?: string) {
      begin(member);
      log(clientLogs.completed, { error });
    },
    seeClaim: (member?: string) => runs.handleLog('a', clientLogs.newClaim, { claim: 'data-db-1', member }),
    loseEvent: () => order++,
    warnings: () => runs.findUncalledReplacements().map(({ text }) => text),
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

test('a new claim is a warning until the adapter is called for its member', () => {
  const { seeClaim, replace, warnings } = startClients();
  seeClaim('db-1');
  replace('db-2');
  expect(warnings()).toEqual([expect.stringContaining('no client at another server than db-1')]);
  replace('db-1');
  expect(warnings()).toEqual([]);
  seeClaim();
  expect(warnings()).toEqual([expect.stringContaining('no entry of servers begins with the name of its pod')]);
});

test('after a gap in the history, nothing is said about replacements', () => {
  const { runs, seeClaim, replace, loseEvent, warnings } = startClients();
  replace('db-1', 'no quorum');
  seeClaim('db-2');
  loseEvent();
  replace('db-1');
  expect([runs.findUntested(), warnings()]).toEqual([undefined, []]);
});
