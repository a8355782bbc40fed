/** Tests of the pages in which a host lists its actors. */

import { expect, test } from 'vitest';
import { type ActorPage, listActors } from './actor-list.ts';

test('thousands of actors are listed in pages that fit into a message, each actor once', () => {
  const addresses = Array.from({ length: 12_345 }, (_, i) => `c.node.node-${i}.kubelet`).sort();
  const source = {
    actors: () => addresses,
    summarizeActor: (address: string) => ({
      address,
      kind: 'kubelet',
      incarnation: 1,
      machine: 'm',
      stateValue: 'running',
      activities: [],
    }),
  };
  const found: string[] = [];
  for (let after: string | undefined = ''; after !== undefined;) {
    const page: ActorPage = listActors(source, { after });
    expect(JSON.stringify(page).length).toBeLessThan(600_000);
    found.push(...page.actors.map(({ address }) => address));
    after = page.next;
  }
  expect(found).toEqual(addresses);
});

test('an API server is listed with its oldest requests', () => {
  const activities = Array.from({ length: 300 }, (_, i) => {
    return { about: `get pods default/web-${i}`, table: 'get', stage: 'reading', source: {} };
  });
  const summary = { kind: 'kube-apiserver', incarnation: 1, machine: 'm', stateValue: 'serving', activities };
  const source = {
    actors: () => ['c.master.apiserver.0'],
    summarizeActor: (address: string) => ({ address, ...summary }),
  };
  const [server] = listActors(source, {}).actors;
  expect(server?.activities).toHaveLength(100);
  expect(server?.activities?.[0]).toEqual({ about: 'get pods default/web-0', stage: 'reading' });
});
