/** Tests of when a served NATS is restarted. */

import { expect, test } from 'vitest';
import { StoreWatch } from './store-watch.ts';

function watchedServer() {
  const lines = [] as string[];
  const restarts = [] as number[];
  const rebuilds = [] as number[];
  let now: { check: number; server?: string; disk?: string } = { check: 0 };
  const watch = new StoreWatch({
    findProblem: async () => now.server,
    findDiskProblem: async () => now.disk,
    isAlone: () => true,
    restart: async () => void restarts.push(now.check),
    rebuild: async () => void rebuilds.push(now.check),
    warn: (line) => lines.push(line),
  });
  const check = async (times: number, problems: { server?: string; disk?: string } = {}) => {
    for (let i = 0; i < times; i++) {
      now = { check: now.check + 1, ...problems };
      await watch.check();
    }
  };
  return { lines, restarts, rebuilds, check };
}

test('a server is restarted only when its disk has room, and is said to work only when it does', async () => {
  const { lines, restarts, check } = watchedServer();
  await check(100, { server: 'write error', disk: 'full' });
  await check(1, { server: 'write error' });
  expect(restarts).toEqual([101]);
  expect(lines).toEqual([expect.stringMatching(/cannot store.*full/), 'restarting nats-server: write error']);
  await check(5);
  expect(lines.slice(2)).toEqual(['nats-server is storing data again']);
});

test('a problem that passes by itself is ignored', async () => {
  const { lines, restarts, check } = watchedServer();
  for (let i = 0; i < 5; i++) await check(2, { server: 'not recovered' }).then(() => check(1));
  expect([lines, restarts]).toEqual([[], []]);
});

test('a store that a restart does not repair is rebuilt ever more rarely, but never after a full disk', async () => {
  const { restarts, rebuilds, check } = watchedServer();
  await check(200, { server: 'damaged' });
  await check(1, { server: 'damaged', disk: 'full' });
  await check(1, { server: 'damaged' });
  expect({ restarts, rebuilds }).toEqual({ restarts: [3, 202], rebuilds: [34, 95] });
});
