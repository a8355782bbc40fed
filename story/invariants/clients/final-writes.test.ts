/** A server that acknowledges writes and drops them fails, however late it begins to. */

import { describe, expect, test } from 'vitest';
import { dataKinds } from '../../../protocol/client-history.ts';
import { type Play, plainPass, playClients, type Store } from './testing/play-clients.ts';

const servers = ['db-0.db', 'db-1.db', 'db-2.db'];
const seeds = [1, 2, 3, 4, 5, 6];
const forMs = 8000;

describe.each(['register', 'set', 'log', 'queue'] as const)('a %s', (kind) => {
  const dropAt =
    (dropping: readonly string[]) =>
    ({ calls }: Store) => {
      const { write } = dataKinds[kind];
      const keep = calls[write];
      calls[write] = (call) => (dropping.includes(call.server) ? [] : keep?.(call));
    };
  const play = (more: Partial<Play>) => playClients({ kind, forMs, waitMs: 120_000, ...more });
  const passingSeeds = (more: Partial<Play>) =>
    seeds.filter((seed) => {
      const { contradiction, unserved } = play({ ...more, seed });
      return contradiction === undefined && unserved === undefined;
    });

  describe.each([
    ['the default clients', { servers }],
    ['one slow client', { servers, count: 1, intervalMs: 2000 }],
  ])('with %s', (_, settings) => {
    test('passes if it keeps its writes', () => {
      for (const seed of seeds) expect(play({ settings, seed })).toMatchObject(plainPass);
    });

    test('fails if all servers drop the writes after the story', () => {
      expect(passingSeeds({ settings, at: { [forMs]: dropAt(servers) } })).toEqual([]);
    });
  });

  test('fails if one server drops the writes after the story', () => {
    expect(passingSeeds({ settings: { servers }, at: { [forMs]: dropAt(['db-2.db']) } })).toEqual([]);
  });
});
