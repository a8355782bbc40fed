/** The watch and the connection of a simulated client last over its calls, and end when it moves on. */

import { expect, test, vi } from 'vitest';
import { type Adapter, Connections } from './connections.ts';
import { Watches } from './watches.ts';

const call = { client: 1, server: 'a', key: 'w', value: '5', old: '', timeoutMs: 1 };
const { signal } = new AbortController();

function startWatches() {
  const begun: {
    from: number;
    send(...event: unknown[]): void;
    signal: AbortSignal;
    end: PromiseWithResolvers<unknown>;
  }[] = [];
  const watch = (_: unknown, from: number, send: () => void, signal: AbortSignal) => {
    const end = Promise.withResolvers();
    begun.push({ from, send, signal, end });
    return end.promise;
  };
  return { watches: new Watches({ watch } as Adapter), begun };
}

test('events come in their order, a hundred at most, and the end after the last', async () => {
  const { watches, begun } = startWatches();
  const next = () => watches.next('client', call, signal);
  const first = next();
  begun[0]?.send(5, 'k', 'v');
  begun[0]?.send(6, 'k', null);
  expect(await first).toEqual(['5 k v', '6 k ']);
  for (let i = 0; i <= 100; i++) begun[0]?.send(i, 'k', 'v');
  begun[0]?.end.resolve(9);
  expect(await next()).toHaveLength(100);
  expect([await next(), await next()]).toEqual([['100 k v'], ['oldest 9']]);
  expect(begun.map(({ from }) => from)).toEqual([5]);
});

test.each([
  ['resolve', undefined, 'the watch has ended'],
  ['resolve', 0, 'the watch has ended'],
  ['reject', new Error('broken'), 'broken'],
] as const)('a watch that ends by %s with %s fails', async (how, value, message) => {
  const { watches, begun } = startWatches();
  const next = watches.next('client', call, signal);
  begun[0]?.end[how](value);
  await expect(next).rejects.toThrow(message);
});

test('a timeout leaves a watch open, and another name of the same client ends it', async () => {
  const { watches, begun } = startWatches();
  for (const change of [{}, {}, { client: 2 }, { key: 'other' }]) {
    const timeout = new AbortController();
    const next = watches.next('client', { ...call, ...change }, timeout.signal);
    timeout.abort();
    expect(await next).toEqual([]);
  }
  expect(begun.map((one) => one.signal.aborted)).toEqual([true, false, false]);
});

test('a connection is kept until its client has an error, or calls another server', async () => {
  let count = 0;
  const close = vi.fn();
  const connections = new Connections({ open: (server) => `${server}${++count}`, close });
  const use = (change = {}) => connections.use({ ...call, ...change }, (open) => open(signal));
  expect([await use(), await use({ client: 11 }), await use(), await use({ server: 'b' })]).toEqual([
    'a1',
    'a2',
    'a1',
    'b3',
  ]);
  await expect(connections.use({ ...call, server: 'b' }, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect(await use({ server: 'b' })).toBe('b4');
  expect(close.mock.calls).toEqual([['a1'], ['b3']]);
});

test('a connection that could not be opened is tried again, and without open the server is the client', async () => {
  const connections = new Connections({ open: vi.fn().mockRejectedValueOnce(new Error('no')).mockReturnValue('open') });
  await expect(connections.use(call, (open) => open(signal))).rejects.toThrow('no');
  expect(await connections.use(call, (open) => open(signal))).toBe('open');
  expect(await new Connections({}).use(call, (open) => open(signal))).toBe('a');
});
