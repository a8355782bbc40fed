/** The conformance suite for every bus: it runs for the bus in memory and for NATS. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Message } from '../../../protocol/message.ts';
import type { ExternalActor, ExternalActorHandler } from '../../external-actor.ts';

/** Three machines with external actors, connected by the bus under test. */
export interface BusUnderTest {
  /** Adds an external actor at `c.node.<machine>.<name>`. */
  addExternalActor(machine: Machine, name: string, handler?: ExternalActorHandler): ExternalActor;
  /** Waits until all addresses and subscriptions are known everywhere. */
  settle(): Promise<void>;
  /** Waits until a condition holds. @throws Error that names it when it does not */
  until(condition: () => boolean, what: string): Promise<void>;
  /** Lets a number of ms of the run's time pass. */
  pass(ms: number): Promise<void>;
  /** Crashes an actor; its peers are notified. */
  crash(externalActor: ExternalActor): void;
  /** Drops the next message of a type that is sent from a machine. */
  loseNext(machine: Machine, type: string): void;
  /** Switches off a machine with everything on it, without notifying anyone. */
  powerOff(machine: Machine): Promise<void>;
  close(): Promise<void>;
}

/** The three machines. */
export type Machine = 'm1' | 'm2' | 'm3';

const bodies = (externalActor: ExternalActor): unknown[] => externalActor.received.map(({ body }) => body);
const types = (externalActor: ExternalActor): string[] => externalActor.received.map(({ type }) => type);
const at = (machine: Machine, name: string): string => `c.node.${machine}.${name}`;

/** Replies to every request with its own body. */
const echo: ExternalActorHandler = (message, externalActor) => {
  if (message.request > 0) externalActor.reply(message, 'word.given', message.body);
};

/** Declares the suite for one bus. */
export function testBusConformance(name: string, open: () => Promise<BusUnderTest>): void {
  describe(name, () => {
    let world: BusUnderTest;
    beforeEach(async () => {
      world = await open();
    });
    afterEach(() => world.close());

    describe('messages', () => testMessages(() => world));
    describe('requests', () => testRequests(() => world));
    describe('groups and patterns', () => testGroups(() => world));
    describe('streams', () => testStreams(() => world));
  });
}

function testMessages(the: () => BusUnderTest): void {
  it('arrive as they were sent, with their sender and cause', async () => {
    const reader = the().addExternalActor('m2', 'reader');
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    writer.send(reader.address, 'thing.said', { n: 1 });
    await the().until(() => reader.received.length === 1, 'the message');
    expect(reader.received[0]).toMatchObject({
      type: 'thing.said',
      body: { n: 1 },
      from: writer.address,
      to: reader.address,
      seq: 1,
      causeFrom: '',
      request: 0,
      stream: 0,
      place: 0,
    });
  });

  it('keep their order between two actors, 10,000 in each direction', async () => {
    const count = 10_000;
    const one = the().addExternalActor('m1', 'one');
    const other = the().addExternalActor('m2', 'other');
    await the().settle();
    for (let i = 0; i < count; i += 100) {
      for (let j = i; j < i + 100; j++) {
        one.send(other.address, 'number.said', j);
        other.send(one.address, 'number.said', j);
      }
      await the().pass(1);
    }
    await the().until(() => one.receivedCount === count && other.receivedCount === count, 'all numbers');
    const expected = Array.from({ length: count }, (_, i) => i);
    expect(bodies(other)).toEqual(expected);
    expect(bodies(one)).toEqual(expected);
  });

  it("keep their order whether they go to an actor's address or to its group", async () => {
    const reader = the().addExternalActor('m2', 'reader');
    reader.self.subscribe('c.group', { queue: true });
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    for (let i = 0; i < 900; i++) writer.send(i % 3 === 0 ? 'c.group' : reader.address, 'number.said', i);
    await the().until(() => reader.receivedCount === 900, 'all numbers');
    expect(bodies(reader)).toEqual(Array.from({ length: 900 }, (_, i) => i));
  });

  it('can contain any plain data', async () => {
    const sent = [
      undefined,
      null,
      true,
      0,
      -1.5,
      2 ** 53 - 1,
      1e300,
      '',
      'grüße 🚢 \u0000',
      [],
      {},
      [undefined, [null]],
      { absent: undefined, deep: { list: [1, 'two', { three: 3 }] } },
      new Map<unknown, unknown>([['a', new Map([[1, undefined]])]]),
      new Set(['a', 'b']),
      2n ** 60n,
      new Uint8Array([0, 255]),
      Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`key-${i}`, i])),
    ];
    const reader = the().addExternalActor('m2', 'reader');
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    for (const body of sent) writer.send(reader.address, 'thing.said', body);
    await the().until(() => reader.received.length === sent.length, 'all of them');
    expect(bodies(reader).map(toComparable)).toEqual(sent.map(toComparable));
    expect(Object.keys(reader.received[12]?.body as object)).toEqual(['absent', 'deep']);
  });

  it('can be as large as a long list, and no later message of the sender overtakes them', async () => {
    const list = Array.from({ length: 40_000 }, (_, i) => ({
      metadata: { name: `pod-${i}`, namespace: 'default', labels: { app: 'web', n: `${i}` }, uid: `uid-of-pod-${i}` },
      status: { phase: 'Running', podIP: `10.244.${i % 256}.${i >> 8}`, message: 'x'.repeat(60) },
    }));
    const reader = the().addExternalActor('m2', 'reader');
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    writer.send(reader.address, 'thing.said', 'before');
    writer.send(reader.address, 'list.said', list);
    writer.send(reader.address, 'thing.said', 'after');
    await the().until(() => reader.received.length === 3, 'the list and what is around it');
    expect(types(reader)).toEqual(['thing.said', 'list.said', 'thing.said']);
    expect(JSON.stringify(reader.received[1]?.body)).toBe(JSON.stringify(list));
  });
}

function testRequests(the: () => BusUnderTest): void {
  it('are answered, and the reply has the note that was kept at the sender', async () => {
    const server = the().addExternalActor('m2', 'server', echo);
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    for (let i = 0; i < 100; i++) requester.request(server.address, 'word.ask', i, { note: { i } });
    await the().until(() => requester.received.length === 100, 'all answers');
    expect(requester.received.map(({ body, note }) => ({ body, note }))).toEqual(
      Array.from({ length: 100 }, (_, i) => ({ body: i, note: { i } })),
    );
  });

  it('are answered directly to the original sender after they were forwarded', async () => {
    const worker = the().addExternalActor('m3', 'worker', echo);
    const server = the().addExternalActor('m2', 'server', (message, externalActor) =>
      externalActor.self.forward(message, worker.address),
    );
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    requester.request(server.address, 'word.ask', 'hello');
    await the().until(() => requester.received.length === 1, 'the answer');
    expect(requester.received).toMatchObject([{ type: 'word.given', body: 'hello', from: worker.address }]);
  });

  it('are retried with the same number, and answered once', async () => {
    const server = the().addExternalActor('m2', 'server');
    server.handler = (message) => {
      if (server.receivedCount === 3) server.reply(message, 'word.given', 'at last');
    };
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    requester.request(server.address, 'word.ask', 1, { retries: 5, retryMs: 40, deadlineMs: 10_000 });
    await the().until(() => requester.received.length === 1, 'the answer');
    await the().pass(100);
    expect(requester.received).toMatchObject([{ type: 'word.given', body: 'at last' }]);
    expect(new Set(server.received.map(({ request }) => request)).size).toBe(1);
    expect(server.receivedCount).toBeGreaterThanOrEqual(3);
  });

  it('expire at their deadline without a reply', async () => {
    const server = the().addExternalActor('m2', 'server');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    requester.request(server.address, 'word.ask', 1, { deadlineMs: 100 });
    await the().until(() => requester.received.length === 1, 'the expiry');
    expect(requester.received).toMatchObject([
      { type: 'request.expired', body: { to: server.address, type: 'word.ask', reason: 'deadline' } },
    ]);
  });

  it('to an address without an actor on a running machine are refused at once', async () => {
    the().addExternalActor('m2', 'somebody');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    requester.request(at('m2', 'nobody'), 'word.ask', 1, { deadlineMs: 60_000 });
    requester.open(at('m2', 'nobody'), 'words.watch', 1);
    await the().until(() => requester.received.length === 2, 'both refusals');
    expect(requester.received).toMatchObject([
      { type: 'request.expired', body: { reason: 'refused' } },
      { type: 'stream.broken', body: { reason: 'refused' } },
    ]);
  });

  it('to a machine that is gone expire at their deadline', async () => {
    const server = the().addExternalActor('m3', 'server', echo);
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    await the().powerOff('m3');
    requester.request(server.address, 'word.ask', 1, { deadlineMs: 300 });
    await the().pass(200);
    expect(types(requester)).toEqual([]);
    await the().until(() => requester.received.length === 1, 'the expiry');
    expect(requester.received).toMatchObject([{ type: 'request.expired', body: { reason: 'deadline' } }]);
  });

  it('can be larger than any frame, and so can their replies', async () => {
    const server = the().addExternalActor('m2', 'server', echo);
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    const body = { text: 'y'.repeat(5_000_000) };
    requester.request(server.address, 'word.ask', body, { deadlineMs: 60_000 });
    await the().until(() => requester.received.length === 1, 'the answer');
    expect(requester.received[0]?.body).toEqual(body);
  });
}

function testGroups(the: () => BusUnderTest): void {
  /** Adds a member of the group on each of some machines. */
  const members = (...machines: Machine[]): ExternalActor[] =>
    machines.map((machine) => {
      const member = the().addExternalActor(machine, 'member', echo);
      member.self.subscribe('c.group', { queue: true });
      return member;
    });

  it('deliver each request to exactly one member, and some requests to every member', async () => {
    const group = members('m2', 'm3');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    for (let i = 0; i < 300; i++) requester.request('c.group', 'word.ask', i);
    await the().until(() => requester.received.length === 300, 'all answers');
    expect([...bodies(requester)].sort((a, b) => Number(a) - Number(b))).toEqual(
      Array.from({ length: 300 }, (_, i) => i),
    );
    expect(group.reduce((sum, { receivedCount }) => sum + receivedCount, 0)).toBe(300);
    for (const { receivedCount } of group) expect(receivedCount).toBeGreaterThan(0);
  });

  it('deliver nothing more to a member that leaves, and everything to the others', async () => {
    const [leaving, staying] = members('m2', 'm3');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    leaving?.self.unsubscribe('c.group');
    await the().settle();
    for (let i = 0; i < 50; i++) requester.request('c.group', 'word.ask', i);
    await the().until(() => requester.received.length === 50, 'all answers');
    expect([leaving?.receivedCount, staying?.receivedCount]).toEqual([0, 50]);
  });

  it('lose a member that crashes', async () => {
    const [leaving, staying] = members('m2', 'm3');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    the().crash(leaving as ExternalActor);
    await the().settle();
    for (let i = 0; i < 50; i++) requester.request('c.group', 'word.ask', i);
    await the().until(() => requester.received.length === 50, 'all answers');
    expect(types(requester)).not.toContain('request.expired');
    expect(staying?.receivedCount).toBe(50);
  });

  it('refuse a request at once when there are no members left', async () => {
    const [only] = members('m2');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    only?.self.unsubscribe('c.group');
    await the().settle();
    requester.request('c.group', 'word.ask', 1, { deadlineMs: 60_000 });
    requester.open('c.group', 'words.watch', 1);
    await the().until(() => requester.received.length === 2, 'both refusals');
    expect(requester.takeReceived()).toMatchObject([
      { type: 'request.expired', body: { reason: 'refused' } },
      { type: 'stream.broken', body: { reason: 'refused' } },
    ]);
    requester.request('c.group', 'word.ask', { text: 'z'.repeat(2_000_000) }, { deadlineMs: 60_000 });
    await the().until(() => requester.received.length === 1, 'the refusal of a large one');
    expect(requester.received).toMatchObject([{ type: 'request.expired', body: { reason: 'refused' } }]);
  });

  it('deliver a request as large as a long list to one member', async () => {
    const group = members('m2', 'm3');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    const body = { text: 'z'.repeat(3_000_000) };
    requester.request('c.group', 'word.ask', body, { deadlineMs: 60_000 });
    requester.request('c.group', 'word.ask', 'after', { deadlineMs: 60_000 });
    await the().until(() => requester.received.length === 2, 'both answers');
    expect(bodies(requester)).toContainEqual(body);
    expect(group.reduce((sum, { receivedCount }) => sum + receivedCount, 0)).toBe(2);
  });

  it('never let a later message of the sender overtake a large request', async () => {
    const [member] = members('m2');
    const requester = the().addExternalActor('m1', 'asker');
    await the().settle();
    requester.send(at('m2', 'member'), 'word.said', 'before');
    requester.request('c.group', 'word.ask', { text: 'z'.repeat(3_000_000) });
    requester.send(at('m2', 'member'), 'word.said', 'after');
    await the().pass(1);
    requester.send('c.group', 'word.said', 'later');
    requester.send(at('m2', 'member'), 'word.said', 'last');
    await the().until(() => member?.receivedCount === 5, 'all of it');
    expect(bodies(member as ExternalActor).map((body) => (typeof body === 'string' ? body : 'large'))).toEqual([
      'before',
      'large',
      'after',
      'later',
      'last',
    ]);
  });

  it('deliver a published message once to every subscriber on every machine', async () => {
    const readers = (['m1', 'm2', 'm3'] as const).map((machine) => the().addExternalActor(machine, 'reader'));
    readers[0]?.self.subscribe('c.news.today');
    // Two matching patterns are two subscriptions of the same actor, and it gets a message for each.
    readers[1]?.self.subscribe('c.news.*');
    readers[2]?.self.subscribe('c.>');
    const other = the().addExternalActor('m3', 'other');
    other.self.subscribe('c.news.>');
    const deaf = the().addExternalActor('m2', 'deaf');
    deaf.self.subscribe('c.old.>');
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    for (let i = 0; i < 20; i++) writer.publish('c.news.today', 'news.told', i);
    await the().until(() => [...readers, other].every(({ receivedCount }) => receivedCount >= 20), 'all news');
    await the().pass(50);
    for (const reader of [...readers, other]) expect(bodies(reader)).toEqual(Array.from({ length: 20 }, (_, i) => i));
    expect(deaf.receivedCount).toBe(0);
  });

  it('deliver a message published at an address to its actor and to its subscribers', async () => {
    const owner = the().addExternalActor('m2', 'owner');
    const listeners = (['m1', 'm3'] as const).map((machine) => {
      const listener = the().addExternalActor(machine, 'listener');
      listener.self.subscribe('c.node.m2.>');
      return listener;
    });
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    writer.publish(owner.address, 'news.told', 'rain');
    await the().until(() => [owner, ...listeners].every(({ receivedCount }) => receivedCount > 0), 'the news');
    await the().pass(50);
    for (const one of [owner, ...listeners]) expect(bodies(one)).toEqual(['rain']);
  });

  it('deliver nothing to subscribers of a pattern that was sent to an address', async () => {
    const reader = the().addExternalActor('m2', 'reader');
    const listener = the().addExternalActor('m3', 'listener');
    listener.self.subscribe('c.node.m2.>');
    const writer = the().addExternalActor('m1', 'writer');
    await the().settle();
    writer.send(reader.address, 'thing.said', 1);
    await the().until(() => reader.receivedCount === 1, 'the message');
    await the().pass(50);
    expect(listener.receivedCount).toBe(0);
  });
}

function testStreams(the: () => BusUnderTest): void {
  /** Opens a stream from a server on m2 to a client on m1. */
  const opened = async (): Promise<{
    server: ExternalActor;
    reader: ExternalActor;
    opening: Message;
    stream: number;
  }> => {
    const server = the().addExternalActor('m2', 'server');
    const reader = the().addExternalActor('m1', 'reader');
    await the().settle();
    const stream = reader.open(server.address, 'words.watch', undefined, 'mine');
    await the().until(() => server.received.length === 1, 'the opening');
    const [opening] = server.takeReceived() as [Message];
    return { server, reader, opening, stream };
  };

  it('deliver every message in order, with the note', async () => {
    const { server, reader, opening } = await opened();
    for (let i = 1; i <= 1000; i++) server.push(opening, 'word.said', i);
    await the().until(() => reader.receivedCount === 1000, 'all of it');
    expect(reader.received.map(({ place, body, note }) => [place, body, note])).toEqual(
      Array.from({ length: 1000 }, (_, i) => [i + 1, i + 1, 'mine']),
    );
  });

  it('deliver a long list between small messages', async () => {
    const { server, reader, opening } = await opened();
    const list = { items: Array.from({ length: 30_000 }, (_, i) => `item ${i} ${'-'.repeat(60)}`) };
    server.push(opening, 'word.said', 'first');
    server.push(opening, 'words.said', list);
    server.push(opening, 'word.said', 'last');
    await the().until(() => reader.receivedCount === 3, 'all of it');
    expect(bodies(reader)).toEqual(['first', list, 'last']);
  });

  it('break after a lost message, and a client that opens a new one continues from its last message', async () => {
    const { server, reader, opening } = await opened();
    server.push(opening, 'word.said', 'one');
    the().loseNext('m2', 'word.said');
    server.push(opening, 'word.said', 'lost');
    server.push(opening, 'word.said', 'three');
    await the().until(() => types(reader).includes('stream.broken'), 'the break');
    await the().until(() => types(server).includes('stream.closed'), 'that the server hears of it');
    expect(bodies(reader)[0]).toBe('one');
    expect(reader.received.at(-1)).toMatchObject({ body: { reason: 'gap', lastPlace: 1 } });
    expect(reader.received).toHaveLength(2);
    server.takeReceived();
    reader.open(server.address, 'words.watch', { after: 1 });
    await the().until(() => server.received.length === 1, 'the next opening');
    const [again] = server.takeReceived() as [Message];
    server.push(again, 'word.said', 'lost');
    server.push(again, 'word.said', 'three');
    await the().until(() => reader.receivedCount === 4, 'the rest');
    expect(bodies(reader).slice(2)).toEqual(['lost', 'three']);
  });

  it('can be closed by their client, and the server is notified', async () => {
    const { server, reader, opening, stream } = await opened();
    server.push(opening, 'word.said', 1);
    await the().until(() => reader.receivedCount === 1, 'the first word');
    reader.close(stream);
    await the().until(() => server.received.length === 1, 'the end');
    expect(server.received).toMatchObject([{ type: 'stream.closed', body: { reason: 'closed' } }]);
    server.push(opening, 'word.said', 2);
    await the().pass(50);
    expect(bodies(reader)).toEqual([1]);
  });

  it('can be ended by their server after everything it sent', async () => {
    const { server, reader, opening } = await opened();
    for (let i = 0; i < 10; i++) server.push(opening, 'word.said', i);
    server.end(opening, 'too old');
    await the().until(() => types(reader).includes('stream.broken'), 'the end');
    expect(types(reader)).toEqual([...Array.from({ length: 10 }, () => 'word.said'), 'stream.broken']);
    expect(reader.received.at(-1)).toMatchObject({ body: { reason: 'too old', lastPlace: 10 } });
  });

  it('end on each side when the other one crashes', async () => {
    const one = await opened();
    the().crash(one.server);
    await the().until(() => types(one.reader).includes('stream.broken'), 'the end');
    expect(one.reader.received).toMatchObject([{ body: { reason: 'closed' } }]);
    const other = the().addExternalActor('m3', 'server');
    await the().settle();
    one.reader.open(other.address, 'words.watch', undefined);
    await the().until(() => other.received.length === 1, 'the opening');
    the().crash(one.reader);
    await the().until(() => types(other).includes('stream.closed'), 'the end');
  });

  it('to a group stay with the member that accepted them', async () => {
    const group = (['m2', 'm3'] as const).map((machine) => {
      const member = the().addExternalActor(machine, 'member', (message, externalActor) => {
        if (message.stream > 0) externalActor.push(message, 'word.said', machine);
      });
      member.self.subscribe('c.group', { queue: true });
      return member;
    });
    const reader = the().addExternalActor('m1', 'reader');
    await the().settle();
    for (let i = 0; i < 60; i++) reader.open('c.group', 'words.watch', undefined);
    await the().until(() => reader.receivedCount === 60, 'a word of each');
    const [some, others] = group.map(({ receivedCount }) => receivedCount);
    expect((some ?? 0) + (others ?? 0)).toBe(60);
    expect(Math.min(some ?? 0, others ?? 0)).toBeGreaterThan(0);
  });
}

/** Converts a body so that equal bytes compare as equal. */
function toComparable(body: unknown): unknown {
  return body instanceof Uint8Array ? [...body] : body;
}
