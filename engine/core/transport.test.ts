/** Tests of the transport between the engines of two hosts. */

import { expect, test } from 'vitest';
import type { Message, WireMessage } from '../../protocol/message.ts';
import { Engine } from '../engine.ts';
import type { ExternalActor, ExternalActorHandler } from '../external-actor.ts';
import type { RecordedInput } from './engine-input.ts';
import { replayTransport, type Transport } from './transport.ts';

/** Assigns addresses to hosts: `c.a.*` to a, `c.b.*` to b, groups (`c.group`) to none. */
const locationsFor = (host: string) => ({
  isLocal: (address: string) => address.split('.')[1] === host,
  machineOf: (address: string) => address.split('.')[1],
});

/** One of two hosts, with what it has sent and the subscriptions of its actors. */
class TestHost {
  readonly sent: WireMessage[] = [];
  readonly subjects = new Set<string>();
  readonly inputs: RecordedInput[] = [];
  readonly name: string;
  readonly engine: Engine;

  constructor(name: string, numbersFrom = 0) {
    this.name = name;
    const uplink: Transport = {
      ...locationsFor(name),
      send: (envelope) => this.sent.push(envelope),
      subscribe: (subject) => this.subjects.add(subject),
      unsubscribe: (subject) => this.subjects.delete(subject),
    };
    this.engine = new Engine({ seed: name, definitions: [], freezeMessages: true, transport: uplink, numbersFrom });
    this.engine.record({ input: (input) => this.inputs.push(input) });
  }

  addExternalActor(name: string, handler?: ExternalActorHandler): ExternalActor {
    return this.engine.addExternalActor(`c.${this.name}.${name}`, handler, { machine: this.name });
  }
}

/** Runs both hosts for a number of ms, and delivers to each what the other one has sent. */
function runHosts(sides: readonly [TestHost, TestHost], ms: number): void {
  for (let i = 0; i < ms; i += 5) {
    for (const { engine } of sides) engine.runFor(5);
    for (const [from, to] of [sides, [...sides].reverse()] as [TestHost, TestHost][]) {
      const sent = from.sent.splice(0);
      if (sent.length > 0) to.engine.receiveFromHosts(structuredClone(sent.map((one) => ({ ...one }))));
    }
  }
}

function makeHosts(): [TestHost, TestHost] {
  return [new TestHost('a'), new TestHost('b')];
}

const bodies = (externalActor: ExternalActor) => externalActor.received.map(({ body }) => body);
const types = (externalActor: ExternalActor) => externalActor.received.map(({ type }) => type);

test('a message to another host is sent at once and arrives unchanged', () => {
  const [a, b] = makeHosts();
  const reader = b.addExternalActor('reader');
  const writer = a.addExternalActor('writer');
  for (let i = 1; i <= 100; i++) writer.send('c.b.reader', 'thing.said', { i });
  expect(a.sent).toHaveLength(100);
  runHosts([a, b], 10);
  expect(bodies(reader)).toEqual(Array.from({ length: 100 }, (_, i) => ({ i: i + 1 })));
  expect(reader.received[0]).toMatchObject({ from: 'c.a.writer', seq: 1, to: 'c.b.reader' });
});

test('a request to another host is answered, with its note', () => {
  const [a, b] = makeHosts();
  b.addExternalActor('server', (message, server) => server.reply(message, 'sum.given', 3));
  const requester = a.addExternalActor('asker');
  requester.request('c.b.server', 'sum.ask', [1, 2], { note: 'mine' });
  runHosts([a, b], 20);
  expect(requester.received).toMatchObject([{ type: 'sum.given', body: 3, note: 'mine' }]);
});

test('a host refuses requests to its own addresses, while a host that is gone does not answer', () => {
  const [a, b] = makeHosts();
  const requester = a.addExternalActor('asker');
  b.addExternalActor('somebody');
  requester.request('c.b.nobody', 'sum.ask', 1, { deadlineMs: 1000 });
  requester.request('c.z.nobody', 'sum.ask', 1, { deadlineMs: 1000 });
  runHosts([a, b], 100);
  expect(requester.takeReceived()).toMatchObject([{ body: { to: 'c.b.nobody', reason: 'refused' } }]);
  runHosts([a, b], 1000);
  expect(requester.takeReceived()).toMatchObject([{ body: { to: 'c.z.nobody', reason: 'deadline' } }]);
});

test('a group is served on this host while it has a member here, and otherwise on another one', () => {
  const [a, b] = makeHosts();
  const answer = (word: string) => (message: Message, server: ExternalActor) => {
    if (message.request > 0) server.reply(message, 'word.given', word);
  };
  const requester = a.addExternalActor('asker');
  const here = a.addExternalActor('member', answer('here'));
  b.addExternalActor('member', answer('there')).self.subscribe('c.group', { queue: true });
  expect([...b.subjects]).toEqual(['c.group']);
  requester.request('c.group', 'word.ask', 1);
  runHosts([a, b], 20);
  here.self.subscribe('c.group', { queue: true });
  requester.request('c.group', 'word.ask', 2);
  runHosts([a, b], 20);
  here.self.unsubscribe('c.group');
  expect([...a.subjects]).toEqual([]);
  requester.request('c.group', 'word.ask', 3);
  runHosts([a, b], 20);
  expect(bodies(requester)).toEqual(['there', 'here', 'there']);
});

test('a request to a group without members on any host is refused', () => {
  const [a] = makeHosts();
  const requester = a.addExternalActor('asker');
  requester.request('c.group', 'word.ask', 1);
  requester.self.openStream('c.group', 'words.watch', 1);
  for (const envelope of a.sent.splice(0)) a.engine.bounceRequest(envelope);
  a.engine.runFor(10);
  expect(requester.received).toMatchObject([
    { type: 'request.expired', body: { reason: 'refused' } },
    { type: 'stream.broken', body: { reason: 'refused' } },
  ]);
});

test('a stream between two hosts is delivered in order, notices gaps, and can be closed by its client', () => {
  const [a, b] = makeHosts();
  const server = b.addExternalActor('server');
  const reader = a.addExternalActor('reader');
  reader.self.openStream('c.b.server', 'words.watch', undefined);
  runHosts([a, b], 10);
  const [opening] = server.takeReceived();
  for (const word of ['one', 'two']) server.push(opening as Message, 'word.said', word);
  runHosts([a, b], 10);
  expect(bodies(reader)).toEqual(['one', 'two']);
  server.push(opening as Message, 'word.said', 'lost');
  b.sent.splice(0);
  server.push(opening as Message, 'word.said', 'four');
  runHosts([a, b], 20);
  expect(reader.received.at(-1)).toMatchObject({ type: 'stream.broken', body: { reason: 'gap', lastPlace: 2 } });
  expect(types(server)).toEqual(['stream.closed']);
});

test('a published message reaches all subscribers on every host', () => {
  const [a, b] = makeHosts();
  const readers = [a.addExternalActor('reader'), b.addExternalActor('reader'), b.addExternalActor('other')];
  for (const reader of readers) reader.self.subscribe('c.news.>');
  a.addExternalActor('writer').self.publish('c.news.today', 'news.told', 'rain');
  runHosts([a, b], 10);
  expect(readers.map(bodies)).toEqual([['rain'], ['rain'], ['rain']]);
});

test('so does one that is published below the address of its sender', () => {
  const [a, b] = makeHosts();
  const readers = [a, b].map((host) => host.addExternalActor('reader'));
  for (const reader of readers) reader.self.subscribe('c.*.writer.news');
  a.addExternalActor('writer').self.publish('c.a.writer.news', 'news.told', 'rain');
  runHosts([a, b], 10);
  expect(readers.map(bodies)).toEqual([['rain'], ['rain']]);
});

test('the sending host applies cuts, delays and heals to links between hosts', () => {
  const [a, b] = makeHosts();
  const reader = b.addExternalActor('reader');
  const writer = a.addExternalActor('writer');
  const cut = a.engine.cut('a', 'b');
  writer.send('c.b.reader', 'thing.said', 'dropped');
  runHosts([a, b], 10);
  cut.heal();
  const delay = a.engine.addMessageFault({ type: 'thing.said' }, { delayMs: 50 });
  writer.send('c.b.reader', 'thing.said', 'late');
  runHosts([a, b], 30);
  delay.heal();
  // No earlier than the previous message on its link.
  writer.send('c.b.reader', 'thing.said', 'later');
  runHosts([a, b], 10);
  expect(bodies(reader)).toEqual([]);
  runHosts([a, b], 50);
  expect(bodies(reader)).toEqual(['late', 'later']);
});

test("the receiving host applies faults to messages for a group, because only it knows the member's machine", () => {
  const [a, b] = makeHosts();
  const member = b.addExternalActor('member');
  member.self.subscribe('c.group', { queue: true });
  const requester = a.addExternalActor('asker');
  for (const { engine } of [a, b]) engine.addMessageFault({ between: { a: ['a'], b: ['b'] } }, 'drop');
  requester.send('c.group', 'word.said', 'cut');
  runHosts([a, b], 10);
  expect(bodies(member)).toEqual([]);
  for (const { engine } of [a, b]) engine.healAll();
  // A fault that the sending host has applied is not applied again: the message is delayed once.
  for (const { engine } of [a, b]) engine.addMessageFault({ to: 'c.group' }, { delayMs: 40 });
  requester.send('c.group', 'word.said', 'late');
  runHosts([a, b], 55);
  expect(bodies(member)).toEqual(['late']);
});

test('a received message for an address of another host is dropped, not forwarded', () => {
  const [a, b] = makeHosts();
  a.addExternalActor('writer').send('c.b.reader', 'thing.said', 1);
  a.engine.receiveFromHosts(a.sent.splice(0));
  runHosts([a, b], 10);
  expect([a.engine.statistics.dropped, a.sent.length]).toEqual([1, 0]);
});

test('a reset ends the streams and requests between local actors and a host that has ended', () => {
  const [a, b] = makeHosts();
  const server = b.addExternalActor('server');
  const reader = a.addExternalActor('reader');
  const requester = a.addExternalActor('asker');
  reader.self.openStream('c.b.server', 'words.watch', undefined);
  requester.request('c.b.server', 'word.ask', 1);
  runHosts([a, b], 10);
  const [opening] = server.takeReceived('words.watch');
  server.push(opening as Message, 'word.said', 'one');
  server.self.openStream('c.a.asker', 'asks.watch', undefined);
  runHosts([a, b], 10);
  requester.takeReceived('asks.watch');
  reader.takeReceived();
  a.engine.resetConnections(['c.node.other', 'c.b.server']);
  a.engine.runFor(1);
  expect(reader.takeReceived()).toMatchObject([{ type: 'stream.broken', body: { reason: 'closed', lastPlace: 1 } }]);
  expect(requester.takeReceived().map(({ type, body }) => [type, body])).toEqual(
    expect.arrayContaining([
      ['request.expired', expect.objectContaining({ reason: 'refused' })],
      ['stream.closed', { reason: 'closed' }],
    ]),
  );
});

test('a reply to an earlier process of a host is dropped', () => {
  const [before, b] = makeHosts();
  const held: Message[] = [];
  const server = b.addExternalActor('server', (message) => held.push(message));
  before.addExternalActor('asker').request('c.b.server', 'sum.ask', 1);
  runHosts([before, b], 10);
  const after = new TestHost('a', 1000);
  const requester = after.addExternalActor('asker');
  requester.request('c.b.server', 'sum.ask', 2);
  runHosts([after, b], 10);
  for (const question of held) server.reply(question, 'sum.given', question.body);
  runHosts([after, b], 10);
  expect(bodies(requester)).toEqual([2]);
});

test('one host can be replayed alone from the messages it received', () => {
  const [a, b] = makeHosts();
  b.addExternalActor('server', (message, server) => server.reply(message, 'sum.given', message.body));
  const requester = a.addExternalActor('asker');
  for (let i = 0; i < 20; i++) {
    requester.request('c.b.server', 'sum.ask', i);
    runHosts([a, b], 5);
  }
  const again = new Engine({ seed: 'a', definitions: [], transport: replayTransport(locationsFor('a')) });
  const played = again.replay([...a.inputs, a.engine.checkpoint()]).play();
  expect(played).toMatchObject({ checkpointCount: 1 });
  expect(again.fingerprint()).toBe(a.engine.fingerprint());
});

test('TCP sends again over hosts: what this host knows to be cut off, and what finds a machine without power', () => {
  const [a, b] = makeHosts();
  const writer = a.addExternalActor('writer');
  const reader = b.addExternalActor('reader');
  const options = { via: ['c.a.network', 'c.b.network'], resends: 'data' } as const;
  for (const host of [a, b]) host.addExternalActor('network');
  const cut = a.engine.cut('a', 'b');
  writer.send(reader.address, 'thing.said', 1, options);
  runHosts([a, b], 500);
  cut.heal();
  expect(bodies(reader)).toEqual([]);
  runHosts([a, b], 350);
  expect(bodies(reader)).toEqual([1]);
  b.engine.powerOff('b');
  writer.send(reader.address, 'thing.said', 2, options);
  runHosts([a, b], 300);
  b.engine.powerOn('b');
  runHosts([a, b], 150);
  expect(bodies(reader)).toEqual([1, 2]);
  writer.send('c.b.nobody', 'thing.said', 3, options);
  runHosts([a, b], 20);
  const refused = { to: 'c.b.nobody', type: 'thing.said', body: 3, reason: 'refused' };
  expect(writer.received).toMatchObject([{ type: 'send.failed', body: refused }]);
});
