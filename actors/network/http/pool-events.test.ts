/** A pool closes each idle connection to a program at its own time, without a request that would make it look. */

import { expect, test } from 'vitest';
import type { Self } from '../../../protocol/actor.ts';
import { runPool } from './pool-events.ts';
import type { ConnectionPool } from './pool-state.ts';

const connectionOf = (idleSinceMs: number, isRaw = true) => ({
  flow: `${idleSinceMs}`,
  idleSinceMs,
  active: 0,
  ports: '',
  client: { idleTimeoutMs: 1000 },
  accepted: {
    flow: `${idleSinceMs}`,
    payload: { kind: 'accepted', connection: { isRaw, isTracked: true, way: [], server: 'pod' } },
  },
});

test.each<[string, object[], number[]]>([
  ['one connection', [{ idle: [connectionOf(0)] }], [1000]],
  ['three', [{ idle: [0, 10, 20].map((ms) => connectionOf(ms)) }], [1000, 1010, 1020]],
  ['two hosts', [{ idle: [connectionOf(30)] }, { idle: [connectionOf(5)] }], [1005, 1030]],
  ['a shared connection', [{ idle: [], shared: connectionOf(5) }], [1005]],
  ['one that is in use', [{ idle: [], shared: { ...connectionOf(5), active: 1 } }], []],
  ['one to a simulated server', [{ idle: [connectionOf(0, false)] }], []],
])('%s', (_, hosts, closedMs) => {
  const closed: number[] = [];
  let nowMs = 0;
  const self = { monotonic: () => nowMs, raise() {}, send: () => closed.push(nowMs) } as unknown as Self;
  const pool = {
    opening: new Map(),
    dueMs: 500,
    hosts: new Map(hosts.map((one, i) => [`${i}`, one])),
  } as unknown as ConnectionPool;
  while (pool.dueMs !== undefined) {
    nowMs = pool.dueMs;
    runPool(self, pool, { requests: new Map(), resume() {}, fail() {} });
  }
  expect(closed).toEqual(closedMs);
});
