/** Tests of watches, on engines of external actors in virtual time. */

import { expect, test, vi } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { MemoryBroker } from './testing/memory-broker.ts';

async function startHost(nats: MemoryBroker, host: string, options = {}) {
  const engine = new Engine({ seed: 1, definitions: [], fingerprint: host === 'a' });
  const sender = engine.addExternalActor(`c.node.${host}.kubelet`);
  engine.addExternalActor(`c.node.${host}.runtime`).keepsReceived = false;
  const bridge = await nats.addHost(engine, host, options);
  const send = (body: unknown, type = 'sandbox.run') => sender.send(`c.node.${host}.runtime`, type, body);
  return { engine, bridge, send };
}

test('a watcher gets each matching message of each host once, in the form of a trace', async () => {
  const nats = new MemoryBroker();
  const a = await startHost(nats, 'a');
  const b = await startHost(nats, 'b', { hasApiServer: false });
  const all = nats.open('c.watch', 'c.node.*.runtime');
  const some = nats.open('c.watch', { from: 'c.node.b.>', type: 'image.*' });
  const none = ['c.node.b', 'c.*.runtime', 'c.node.b.runtime.>', 'c.node.(a|b).runtime'].map((to) =>
    nats.open('c.watch', to),
  );
  await nats.time.pass(10);
  // Repeating the request starts no second watch.
  nats.publish('c.watch', 'c.node.*.runtime', all.subject);
  await nats.time.pass(10);
  a.send({ map: new Map([['k', 1]]), set: new Set([1]), bytes: Uint8Array.of(7), big: 1n }, 'image.pull');
  b.send(1);
  b.send(2, 'image.pull');
  await nats.time.pass(100);
  expect(all.messages()[0]).toMatchObject({ what: 'watch.started', host: 'a', olderHosts: [], place: 1 });
  const sent = (inbox: typeof all) => inbox.messages().filter(({ what }) => what === 'message.sent');
  expect(sent(all).map(({ host, place, message }) => [host, place, message.body])).toEqual([
    ['a', 3, { map: { k: 1 }, set: [1], bytes: [7], big: '1' }],
    ['b', 3, 1],
    ['b', 4, 2],
  ]);
  expect(none.flatMap(sent)).toEqual([]);
  expect(sent(some)).toMatchObject([{ message: { type: 'image.pull', from: 'c.node.b.kubelet', seq: 2, body: 2 } }]);
});

test('the engine has a recorder only while somebody watches, and the run is the same', async () => {
  const fingerprints: string[] = [];
  for (const isWatched of [false, true]) {
    const nats = new MemoryBroker();
    const { engine, send } = await startHost(nats, 'a');
    const stop = vi.fn();
    const record = engine.record.bind(engine);
    const spy = vi.spyOn(engine, 'record').mockImplementation((recorder) => stop.mockImplementation(record(recorder)));
    const inbox = isWatched ? nats.open('c.watch', '>') : undefined;
    await nats.time.pass(12_000);
    send('x');
    expect([spy.mock.calls.length, stop.mock.calls.length]).toEqual([Number(isWatched), 0]);
    inbox?.unsubscribe();
    await nats.time.pass(5_000);
    expect(stop.mock.calls.length).toBe(Number(isWatched));
    fingerprints.push(engine.fingerprint());
  }
  expect(fingerprints[1]).toBe(fingerprints[0]);
});

test('a watcher that cannot keep up is told exactly how many messages it has missed', async () => {
  const nats = new MemoryBroker();
  const { send } = await startHost(nats, 'a');
  const inbox = nats.open('c.watch', '>');
  await nats.time.pass(10);
  nats.flushMs = 100;
  for (let i = 0; i < 12_000; i++) send(i);
  await nats.time.pass(300);
  expect(inbox.raw.length).toBeLessThan(2_000);
  await nats.time.pass(4_000);
  const [, ...records] = inbox.messages();
  expect(records.length).toBe(10_001);
  expect(records.at(-1)).toMatchObject({ what: 'records.lost', count: 2_000 });
  await nats.time.pass(1_000);
  expect(JSON.parse(String(inbox.raw.at(-1)?.data))).toMatchObject({
    what: 'watch.heartbeat',
    waiting: 0,
    lost: 2_000,
  });
});

test('a body that is too large, or not plain data, is left out', async () => {
  const nats = new MemoryBroker();
  nats.maxPayload = 1_000;
  const { send } = await startHost(nats, 'b');
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const inbox = nats.open('c.watch', '>');
  await nats.time.pass(10);
  for (const body of ['x'.repeat(2_000), 'é'.repeat(600), cycle]) send(body);
  await nats.time.pass(100);
  const [, ...records] = inbox.messages();
  expect(records.map(({ isBodyOmitted, message }) => [isBodyOmitted, message.type, message.body])).toEqual(
    Array(3).fill([true, 'sandbox.run', undefined]),
  );
});

test('a host that starts later takes up the watch, and one that stops says so', async () => {
  const nats = new MemoryBroker();
  await startHost(nats, 'a');
  const inbox = nats.open('c.watch', 'c.node.>');
  await nats.time.pass(10);
  const b = await startHost(nats, 'b', { hasApiServer: false });
  await nats.time.pass(10);
  b.send(1);
  await nats.time.pass(100);
  b.bridge.stop();
  const ofB = inbox.messages().filter(({ host }) => host === 'b');
  expect(ofB.map(({ what }) => what)).toEqual(['watch.started', 'message.sent', 'watch.ended']);
});

test.each([
  ['', 'to', 'must be a NATS subject or pattern that starts with "c."'],
  ['master.apiserver', 'to', 'starts with "c."'],
  ['c.>.kubelet', 'to', 'must be a NATS subject'],
  ['{"form": "c.>"}', 'form', 'did you mean "from"?'],
  ['{"type": 5}', 'type', '"type": "object.*"'],
  ['{"to"', 'payload', 'is not valid JSON'],
])('the watch %j is refused with the field and the fix', async (payload, field, words) => {
  const nats = new MemoryBroker();
  await startHost(nats, 'a');
  const reply = await nats.request('c.watch', payload);
  expect(reply).toMatchObject({ what: 'watch.refused', field, host: 'a' });
  expect(`${reply.problem}: ${reply.fix}`).toContain(words);
});

test('a host takes only so many watches', async () => {
  const nats = new MemoryBroker();
  await startHost(nats, 'a');
  for (let i = 0; i < 16; i++) nats.open('c.watch', '>');
  expect(await nats.request('c.watch', '>')).toMatchObject({ problem: 'exceeds the limit of 16 watches' });
});

test('a host sends nothing to a reply subject that is not an inbox', async () => {
  const nats = new MemoryBroker();
  const { engine } = await startHost(nats, 'a');
  const spy = vi.spyOn(engine, 'record');
  nats.publish('c.watch', '>', 'c.master.etcd.0');
  await nats.time.pass(10);
  expect(spy).not.toHaveBeenCalled();
  expect(nats.warnings).toEqual([expect.stringContaining('c.watch: reply subject must start with _INBOX')]);
});
