/** Tests of when a connection changes its server. */

import { expect, test } from 'vitest';
import { Failover } from './failover.ts';

/** A connection to `a`, of the servers `a`, `b` and `own`. Each greets with the number of servers that it announces. */
function connection(greetings: Record<string, number | undefined>) {
  const state = { current: 'a', answers: true, received: 0, moves: [] as string[] };
  let choose = async (): Promise<string | undefined> => undefined;
  const failover = new Failover({
    pool: {
      all: () => ['a', 'b', 'own'],
      current: () => state.current,
      announced: () => ['a', 'b', 'own'],
      disconnect: () => void choose().then((current) => Object.assign(state, { current, answers: true })),
      chooseBy: (by) => {
        choose = by;
      },
    },
    received: () => state.received,
    ping: () => (state.answers ? Promise.resolve() : new Promise(() => {})),
    findOwn: async () => ['own'],
    reach: async (servers) =>
      servers.flatMap((server) => {
        const announced = greetings[server];
        return announced ? { server, greeting: { announced, isSilent: false, requiresCertificate: false } } : [];
      }),
    onMove: (reason) => state.moves.push(reason),
  });
  const check = async (times: number) => {
    for (let i = 0; i < times; i++) await failover.check();
  };
  return { state, check, failover };
}

test('leaves a silent server at the fourth check, and never an idle one', async () => {
  const { state, check } = connection({ b: 3 });
  await check(100);
  state.answers = false;
  await check(3);
  expect(state.moves).toEqual([]);
  await check(1);
  expect(state).toMatchObject({ moves: ['silent'], current: 'b' });
});

test.each([
  ['is slow, but greets', { a: 3, b: 3 }],
  ['is as silent as all others', {}],
])('stays with a server that %s', async (_, greetings) => {
  const { state, check } = connection(greetings);
  state.answers = false;
  await check(100);
  expect(state.moves).toEqual([]);
});

test('stays while messages arrive, behind which its pong waits', async () => {
  const { state, check } = connection({ b: 3 });
  state.answers = false;
  for (; state.received < 30; state.received++) await check(3);
  expect(state.moves).toEqual([]);
});

test('returns to its own server once that has all its routes, and later each time that it was of no use', async () => {
  const greetings = { a: 3, own: 2 };
  const { state, check, failover } = connection(greetings);
  await check(100);
  expect(state.current).toBe('a');
  greetings.own = 3;
  await check(4);
  for (const checks of [40, 80]) {
    expect(state.current).toBe('own');
    await failover.leave();
    await check(checks - 1);
    expect(state.current).toBe('a');
    await check(1);
  }
});
