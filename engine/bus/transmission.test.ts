/** Tests of messages that pass other addresses on their way, and of those that TCP sends again. */

import { expect, test } from 'vitest';
import type { SendOptions } from '../../protocol/message.ts';
import { Engine } from '../engine.ts';
import type { ExternalActor } from '../external-actor.ts';

const via = ['c.node.n1.network', 'c.node.n2.network'];

/** Creates a client and a server on two nodes, with the networks of these nodes between them. */
function setUp(options: { jitter?: number; seed?: number } = {}) {
  const engine = new Engine({
    seed: options.seed ?? 1,
    definitions: [],
    latency: { sameMachineMs: 0.05, sameZoneMs: 0.25, acrossZonesMs: 1, jitter: options.jitter ?? 0 },
  });
  const [client, near, far, server] = (
    [
      ['c.node.n1.client', 'n1'],
      ['c.node.n1.network', 'n1'],
      ['c.node.n2.network', 'n2'],
      ['c.node.n2.server', 'n2'],
    ] as const
  ).map(([address, machine]) => engine.addExternalActor(address, undefined, { machine })) as [
    ExternalActor,
    ExternalActor,
    ExternalActor,
    ExternalActor,
  ];
  return { engine, client, near, far, server };
}

const bodies = (externalActor: ExternalActor): unknown[] => externalActor.takeReceived().map(({ body }) => body);

test('a message over other addresses is one event, after the latency of all parts of its way', () => {
  const { engine, client, near, far, server } = setUp();
  const begun = engine.now();
  const before = engine.checkpoint().events;
  client.send(server.address, 'n', 1, { via });
  engine.runUntil(() => server.received.length > 0);
  expect(engine.now() - begun).toBeCloseTo(0.05 + 0.25 + 0.05, 3);
  expect(engine.checkpoint().events - before).toBe(1);
  expect([near.received, far.received]).toEqual([[], []]);
});

test('an actor on the way that has ended stops a message, and one that is paused delays it', () => {
  const { engine, client, near, far, server } = setUp();
  engine.pause(near.address, 5_000);
  client.send(server.address, 'n', 1, { via });
  engine.runFor(4_999);
  expect(bodies(server)).toEqual([]);
  engine.runFor(2);
  expect(bodies(server)).toEqual([1]);
  engine.crash(far.address);
  client.send(server.address, 'n', 2, { via });
  client.send(server.address, 'n', 3);
  engine.runFor(10_000);
  expect(bodies(server)).toEqual([3]);
});

test('a way that was used before follows its machines and the lives of its actors', () => {
  const { engine, client, far, server } = setUp();
  const msToServer = () => {
    const begun = engine.now();
    client.send(server.address, 'n', 1, { via });
    engine.runUntil(() => server.received.length > 0);
    server.takeReceived();
    return (engine.now() - begun).toFixed(2);
  };
  expect(msToServer()).toBe('0.35');
  engine.placeMachine('n2', { zone: 'far' });
  expect(msToServer()).toBe('1.10');
  engine.crash(far.address);
  client.send(server.address, 'n', 2, { via });
  engine.runFor(100);
  expect(bodies(server)).toEqual([]);
  engine.addExternalActor(far.address, undefined, { machine: 'n3' });
  expect(msToServer()).toBe('1.30');
});

test('faults judge each part of the way as a message from one address to the next', () => {
  const { engine, client, near, far, server } = setUp();
  const judged: string[] = [];
  engine.intercept(({ type, from }, path) => {
    judged.push(`${type} ${from} ${path.from?.name} ${path.to?.name} ${path.receiver}`);
    return { delayMs: 10 };
  });
  const begun = engine.now();
  client.send(server.address, 'n', 1, { via });
  engine.runUntil(() => server.received.length > 0);
  expect(judged).toEqual([
    `n ${client.address} n1 n1 ${near.address}`,
    `n ${near.address} n1 n2 ${far.address}`,
    `n ${far.address} n2 n2 ${server.address}`,
  ]);
  expect(engine.now() - begun).toBeCloseTo(30.35, 3);
});

test('a cut on the way stops a message, and a fault that holds it lets it go on to the next part', () => {
  const { engine, client, near, far, server } = setUp();
  const hold = engine.hold({ from: near.address });
  client.send(server.address, 'n', 1, { via });
  client.send(server.address, 'n', 2, { via });
  engine.runFor(1_000);
  expect(bodies(server)).toEqual([]);
  engine.addMessageFault({ from: far.address, count: 1 }, 'drop');
  hold.heal();
  engine.runFor(1_000);
  expect(bodies(server)).toEqual([2]);
  engine.cut('n1', 'n2');
  client.send(server.address, 'n', 3, { via });
  engine.runFor(1_000);
  expect(bodies(server)).toEqual([]);
});

const resent: SendOptions = { via, resends: 'data' };

test('with 10 % loss each way, 81 % of the answers are not delayed, 99 % by 0.4 s and 99.9 % by 0.8 s at most', () => {
  const { engine, client, server } = setUp();
  engine.addMessageFault({ between: { a: ['n1'], b: ['n2'] }, probability: 0.1 }, 'drop');
  const begun = engine.now();
  const delays: number[] = [];
  server.handler = ({ from, body }) => server.send(from, 'answer', body, { via: [...via].reverse(), resends: 'data' });
  client.handler = () => delays.push(Math.round(engine.now() - begun));
  for (let i = 0; i < 20_000; i++) client.send(server.address, 'question', i, resent);
  engine.runFor(100_000);
  delays.sort((a, b) => a - b);
  expect(delays.length).toBe(20_000);
  // 16,200 expected, standard deviation 55: the limit is six of them.
  expect(Math.abs(delays.filter((ms) => ms < 100).length - 16_200)).toBeLessThan(330);
  expect([0.99, 0.999].map((share) => Math.round((delays[20_000 * share] ?? 0) / 100) / 10)).toEqual([0.4, 0.8]);
});

test('after a cut of 60 s, a message arrives 102 s after its first sending, and an opening after 67 s', () => {
  const { engine, client, server } = setUp();
  const begun = engine.now();
  const cut = engine.cut('n1', 'n2');
  client.send(server.address, 'data', 1, resent);
  client.send(server.address, 'opening', 2, { via, resends: 'opening' });
  client.send(server.address, 'datagram', 3, { via });
  engine.runFor(60_000);
  cut.heal();
  const arrivals: [string, number][] = [];
  server.handler = ({ type }) => arrivals.push([type, Math.round((engine.now() - begun) / 100) / 10]);
  engine.runFor(1_000_000);
  expect(arrivals).toEqual([
    ['opening', 67],
    ['data', 102.4],
  ]);
});

test('TCP gives up an opening after 131 s and data after 925 s, and tells the sender', () => {
  const { engine, client, server } = setUp();
  const begun = engine.now();
  engine.cut('n1', 'n2');
  client.send(server.address, 'data', { flow: 'a' }, resent);
  client.send(server.address, 'opening', { flow: 'b' }, { via, resends: 'opening' });
  const failures: unknown[] = [];
  client.handler = ({ type, body }) => failures.push([type, Math.round((engine.now() - begun) / 1000), body]);
  engine.runFor(2_000_000);
  const reason = 'timeout';
  expect(failures).toEqual([
    ['send.failed', 131, { to: server.address, type: 'opening', body: { flow: 'b' }, reason }],
    ['send.failed', 925, { to: server.address, type: 'data', body: { flow: 'a' }, reason }],
  ]);
});

test('where a process has ended, its kernel refuses the message at once; a machine that is off says nothing', () => {
  const { engine, client, server, far } = setUp();
  const begun = engine.now();
  engine.crash(server.address);
  client.send(server.address, 'data', 1, resent);
  engine.runFor(10);
  const refused = { to: server.address, type: 'data', body: 1, reason: 'refused' };
  expect(client.takeReceived()).toMatchObject([{ type: 'send.failed', from: server.address, body: refused }]);
  engine.powerOff('n2');
  client.send(server.address, 'data', 2, resent);
  engine.runFor(20_000);
  expect(bodies(client)).toEqual([]);
  engine.powerOn('n2');
  // The network and the server are back: the next sending arrives.
  engine.runUntil(() => server.received.length > 0);
  expect(Math.round((engine.now() - begun) / 100) / 10).toBe(25.6);
  expect(far.received).toEqual([]);
});

test('what a process has sent survives its end and its pause, but not a power loss of its machine', () => {
  const { engine, client, near, server } = setUp();
  const other = engine.addExternalActor('c.node.n1.other', undefined, { machine: 'n1' });
  const cut = engine.cut('n1', 'n2');
  client.send(server.address, 'data', 1, resent);
  other.send(server.address, 'data', 2, resent);
  engine.runFor(500);
  cut.heal();
  engine.crash(client.address);
  engine.pause(other.address, 60_000);
  engine.runFor(400);
  expect(bodies(server).sort()).toEqual([1, 2]);
  engine.cut('n1', 'n2');
  near.send(server.address, 'data', 3, { resends: 'data' });
  engine.powerOff('n1');
  engine.heal();
  engine.powerOn('n1');
  engine.runFor(1_000_000);
  expect(bodies(server)).toEqual([]);
});

test('a message that is late does not hold up later ones, and a duplicate of it is thrown away', () => {
  const { engine, client, server } = setUp();
  engine.addMessageFault({ type: 'slow' }, { delayMs: 1_000 });
  engine.addMessageFault({ type: 'twice' }, { duplicateAfterMs: 10 });
  client.send(server.address, 'slow', 1, { resends: 'data' });
  client.send(server.address, 'twice', 2, { resends: 'data' });
  engine.runFor(500);
  expect(bodies(server)).toEqual([2]);
  engine.runFor(1_000);
  expect(bodies(server)).toEqual([1]);
});

test('the way and the repeats are a part of the fingerprint, and the same in each run', () => {
  const run = (options?: SendOptions): string => {
    const { engine, client, server } = setUp({ jitter: 0.2 });
    engine.addMessageFault({ probability: 0.3 }, 'drop');
    for (let i = 0; i < 100; i++) client.send(server.address, 'n', i, options);
    engine.runFor(10_000);
    return engine.fingerprint();
  };
  expect(run(resent)).toBe(run({ ...resent }));
  expect(new Set([run(), run({ via }), run(resent), run({ resends: 'data' })]).size).toBe(4);
});

test('while a message is lost, the later ones of its connection wait, and the others do not', () => {
  const { engine, client, server } = setUp();
  const begun = engine.now();
  const arrivals: [unknown, number][] = [];
  server.handler = ({ body }) => arrivals.push([body, Math.round((engine.now() - begun) / 100) / 10]);
  const cut = engine.cut('n1', 'n2');
  client.send(server.address, 'n', 'a1', { ...resent, connection: 'a' });
  engine.runFor(10_000);
  client.send(server.address, 'n', 'a2', { ...resent, connection: 'a' });
  client.send(server.address, 'n', 'b1', { ...resent, connection: 'b' });
  engine.runFor(1_500);
  cut.heal();
  engine.runFor(200_000);
  expect(arrivals).toEqual([
    ['b1', 11.6],
    ['a1', 12.8],
    ['a2', 12.8],
  ]);
});

test('a later message of the connection that gets through shows the loss: the lost one comes a round trip later', () => {
  const { engine, client, server } = setUp();
  const begun = engine.now();
  const arrivals: [unknown, number][] = [];
  server.handler = ({ body }) => arrivals.push([body, Math.round((engine.now() - begun) * 100) / 100]);
  engine.addMessageFault({ type: 'lost', count: 1 }, 'drop');
  for (const type of ['lost', 'n', 'lost', 'n'])
    client.send(server.address, type, type, { ...resent, connection: 'a' });
  engine.runFor(1_000);
  // 0.35 ms there, 0.35 ms back with the news, and 0.35 ms there again.
  expect(arrivals).toEqual(['lost', 'n', 'lost', 'n'].map((type) => [type, 1.05]));
});

test('a connection keeps its order when a fault delays, holds or loses some of its messages', () => {
  const { engine, client, server } = setUp({ jitter: 0.2 });
  engine.addMessageFault({ probability: 0.1 }, { delayMs: 30 });
  engine.addMessageFault({ probability: 0.2 }, 'drop');
  const numbers = Array.from({ length: 500 }, (_, i) => i);
  for (const i of numbers) {
    for (const connection of ['a', 'b']) client.send(server.address, connection, i, { ...resent, connection });
    engine.runFor(i % 7);
  }
  engine.runFor(1_000_000);
  const arrived = server.takeReceived();
  for (const connection of ['a', 'b'])
    expect(arrived.filter(({ type }) => type === connection).map(({ body }) => body)).toEqual(numbers);
});
