/** When the clients have a member replaced. */

import { expect, test } from 'vitest';
import { withDefaults } from '../../../protocol/client-history.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { beginReplacement, endReplacement, noteClaims } from './replacements.ts';
import { type Client, type ClientsProcess, initialClients } from './state.ts';

function clientsWithClaim() {
  const settings = withDefaults({ servers: ['db-1.db:80', 'db-11.db:80'] });
  const state = initialClients(settings, 'register', ['replaceMember']);
  const see = (uid: string) => {
    const object = { metadata: { name: 'data-db-11', uid } } as KubernetesObject;
    const process = { state, monotonic: () => 0, actor: { log: () => {} } };
    noteClaims(process as unknown as ClientsProcess, [{ type: 'ADDED', object }]);
  };
  const begin = (client: number, nowMs: number) => beginReplacement(state, state.clients[client] as Client, nowMs)?.key;
  see('first');
  return { see, begin, end: (hasFailed: boolean) => endReplacement(state, 'db-11.db:80', hasFailed, 0) };
}

test('only a new claim counts, and one client asks another server', () => {
  const { see, begin } = clientsWithClaim();
  see('first');
  expect(begin(0, 0)).toBeUndefined();
  see('second');
  expect([begin(1, 0), begin(0, 0), begin(0, 5000)]).toEqual([undefined, 'db-11.db:80', undefined]);
});

test('it is repeated after a failure, and after another loss, but not after a success', () => {
  const { see, begin, end } = clientsWithClaim();
  see('second');
  begin(0, 0);
  end(true);
  expect([begin(0, 999), begin(0, 1000)]).toEqual([undefined, 'db-11.db:80']);
  see('third');
  end(false);
  expect(begin(0, 1000)).toBe('db-11.db:80');
  end(false);
  expect(begin(0, 5000)).toBeUndefined();
});
