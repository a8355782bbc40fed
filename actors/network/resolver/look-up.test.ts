/** Tests of what a resolver asks, and how often. */

import { describe, expect, test } from 'vitest';
import { answeredQueries, firstQuery, namesToTry, nextQuery } from './look-up.ts';
import { clusterFirstDns, podDns } from './pod-dns.ts';
import { makeResolver, parseResolvConf } from './resolv-conf.ts';

const host = (entries: number) => ({
  clusterDomain: 'cluster.local',
  host: { servers: ['172.18.0.1'], searches: Array.from({ length: entries }, (_, i) => `${i}.corp`), options: [] },
});
const resolverOn = (entries: number) => makeResolver(podDns({}, 'shop', host(entries)).settings);

/** Returns the queries until the n-th name of a look-up is found; by default none is. */
function queriesFor(entries: number, name: string, found?: number): number {
  const query = firstQuery(resolverOn(entries), name, 'shop');
  return answeredQueries(query, found ?? query.names?.length ?? 0).queries;
}

describe('a look-up', () => {
  test.each([0, 1, 3])('of api.example.com takes 8 + 2h queries with %i domains of the node', (entries) => {
    expect(queriesFor(entries, 'api.example.com')).toBe(8 + 2 * entries);
    expect(queriesFor(entries, 'api.example.com.')).toBe(2);
  });

  test('of a Service in its own namespace takes 2 queries', () => {
    expect(namesToTry(resolverOn(0), 'web')[0]).toBe('web.shop.svc.cluster.local');
    expect(queriesFor(0, 'web', 1)).toBe(2);
  });

  test('begins with the name itself if that has enough dots', () => {
    const resolver = makeResolver({ ...clusterFirstDns('shop'), options: ['ndots:2'] });
    expect(namesToTry(resolver, 'api.example.com')[0]).toBe('api.example.com');
    expect(namesToTry(resolver, 'web.shop')[0]).toBe('web.shop.shop.svc.cluster.local');
  });

  test('asks each server as often as the options say', () => {
    const text = 'nameserver 10.96.0.10\nnameserver 1.1.1.1\noptions timeout:1 attempts:2 no-aaaa\n';
    const resolver = makeResolver(parseResolvConf(text));
    const servers: (string | undefined)[] = [];
    for (let query = firstQuery(resolver, 'web', 'shop'); ;) {
      servers.push(query.server);
      const next = nextQuery(resolver, query);
      if (next === undefined) break;
      query = next;
    }
    expect(servers).toEqual([undefined, '1.1.1.1', undefined, '1.1.1.1']);
    expect(resolver).toMatchObject({ timeoutMs: 1000, ndots: 1, types: 1 });
  });
});
