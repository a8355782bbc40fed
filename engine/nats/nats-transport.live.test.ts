/** Tests of live engines on one NATS server: what the NATS transport does beyond the conformance suite. */

import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { WireMessage } from '../../protocol/message.ts';
import type { ExternalActor } from '../external-actor.ts';
import { headerBytes, LOCATE, writeFrameHeader } from './frame.ts';
import { connectNats } from './nats-client.ts';
import { TestHost, until } from './testing/hosts.ts';
import { hasNatsServer, NatsServer } from './testing/server.ts';
import type { NatsTransportOptions } from './transport-options.ts';

describe.skipIf(!hasNatsServer)('the NATS transport', () => {
  let server: NatsServer;
  const hosts: TestHost[] = [];
  const start = async (name: string, wire: Partial<NatsTransportOptions> = {}): Promise<TestHost> => {
    const host = await TestHost.start(name, [server.url], { wire });
    hosts.push(host);
    return host;
  };
  /** Creates two hosts, with an external actor that sends on the first and one that receives on the second. */
  const pair = async (wire: { a?: Partial<NatsTransportOptions>; b?: Partial<NatsTransportOptions> } = {}) => {
    const a = await start('a', wire.a);
    const b = await start('b', wire.b);
    const reader = b.addExternalActor('reader');
    const writer = a.addExternalActor('writer');
    await b.settle();
    return { a, b, reader, writer };
  };
  const say = (writer: ExternalActor, ...words: unknown[]) => {
    for (const word of words) writer.send('c.node.b.reader', 'word.said', word);
  };
  const words = (reader: ExternalActor) => reader.received.map(({ body }) => body);

  beforeAll(async () => {
    server = await NatsServer.start();
  });
  afterEach(async () => {
    await Promise.all(hosts.splice(0).map((host) => host.stop()));
  });
  afterAll(() => server.dispose());

  it('puts messages that are sent together into one frame, and counts the same on both sides', async () => {
    const { a, b, reader, writer } = await pair();
    say(writer, ...Array.from({ length: 200 }, (_, i) => i));
    await until(() => reader.receivedCount === 200, 'all of it');
    expect(a.wire.statistics.sent).toMatchObject({ frames: 1, envelopes: 200 });
    expect(b.wire.statistics.received).toEqual(a.wire.statistics.sent);
    await until(() => a.wire.statistics.openBytes === 0, 'the word of the server');
    expect(a.wire.statistics).toMatchObject({ dropped: {}, reconnects: 0 });
    expect(a.wire.statistics.roundTripMs).toBeGreaterThan(0);
  });

  it('reaches the nodes that have moved to another host, after it has learned their routes', async () => {
    const patternOf = (machine: string) => `c.node.${machine}.>`;
    const arrived = { b: 0, c: 0 };
    const startOwner = (name: 'b' | 'c') =>
      start(name, {
        addMachine: patternOf,
        removeMachine: patternOf,
        otherInboxes: () => ['c.host.a.wire'],
        arrive: (envelopes) => {
          arrived[name] += envelopes.length;
        },
      });
    const a = await start('a');
    const b = await startOwner('b');
    const c = await startOwner('c');
    const writer = a.addExternalActor('writer');
    const machines = Array.from({ length: 10 }, (_, i) => `n${i}`);
    const sendToAll = () => {
      for (const machine of machines) writer.send(`c.node.${machine}.reader`, 'word.said', 'hello');
    };
    for (const machine of machines) b.wire.addMachine(machine);
    await b.settle();
    await a.settle();
    sendToAll();
    await until(() => arrived.b === machines.length, 'the first messages');
    // The questions for the routes reach b, and its answers reach a.
    for (const host of [a, b, b, a]) await host.settle();

    for (const machine of machines) b.wire.removeMachine(machine);
    for (const machine of machines) c.wire.addMachine(machine);
    for (const host of [b, c, a]) await host.settle();
    sendToAll();
    await until(() => arrived.b + arrived.c === 2 * machines.length, 'all messages');
    expect(arrived).toEqual({ b: 10, c: 10 });
  });

  it('lets a heartbeat of a large cluster wait, until a packet takes it along in order', async () => {
    const { a, reader } = await pair();
    const from = 'c.node.a.writer';
    const to = 'c.node.b.reader';
    const ids = { causeFrom: '', causeSeq: 0, sentAt: 0, request: 0, stream: 0, place: 0, role: 0, note: undefined };
    const framesAfter = async (seq: number, type: string, body: object) => {
      a.wire.send({ ...ids, from, to, seq, type, body, options: undefined });
      await Promise.resolve();
      return a.wire.statistics.sent.frames;
    };
    a.wire.lingers = true;
    expect(await framesAfter(1, 'object.changed', { type: 'BOOKMARK' })).toBe(0);
    expect(await framesAfter(2, 'packet.forward', {})).toBe(1);
    expect(await framesAfter(3, 'object.replace', { namespace: 'kube-node-lease' })).toBe(1);
    await until(() => reader.receivedCount === 3, 'the last heartbeat, by its timer');
    expect(reader.received.map(({ seq }) => seq)).toEqual([1, 2, 3]);
  });

  it('uses subjects that any NATS client can subscribe to', async () => {
    const { writer } = await pair();
    const ear = await connectNats({ servers: [server.url], name: 'ear' });
    const heard: string[] = [];
    ear.nats.subscribe('c.node.b.>', { callback: (_, { subject }) => void heard.push(subject) });
    await ear.nats.flush();
    say(writer, 'hello');
    await until(() => heard.length > 0, 'the message');
    expect(heard).toEqual(['c.node.b.reader']);
    await ear.close();
  });

  /** Lets 50 actors of host b open streams to one of host a. Returns a function that sends a body to all of them. */
  const fanOut = async () => {
    const { a, b, writer } = await pair();
    const readers = Array.from({ length: 50 }, (_, i) => b.addExternalActor(`reader-${i}`));
    for (const reader of readers) reader.open('c.node.a.writer', 'words.wanted', undefined);
    await until(() => writer.receivedCount === 50, 'the streams');
    const tell = async (body: object) => {
      const count = (readers[49] as ExternalActor).receivedCount;
      for (const opening of writer.received.slice(0, 50)) writer.push(opening, 'word.said', body);
      await until(() => (readers[49] as ExternalActor).receivedCount > count, 'the event');
      // Both have then read all that the other has sent.
      for (const host of [a, b, b, a]) await host.settle();
    };
    await tell({ text: 'the hosts learn their routes' });
    return { a, readers, tell };
  };

  it('sends an event once to a host, while each of its links can be cut alone', async () => {
    const { a, readers, tell } = await fanOut();
    a.engine.intercept(({ to }) => (to === 'c.node.b.reader-7' ? 'drop' : 'pass'));
    const before = a.wire.statistics.sent.bytes;
    const body = { text: 'x'.repeat(100_000) };
    await tell(body);
    // A busy machine may take more than one turn for 50 messages.
    expect(a.wire.statistics.sent.bytes - before).toBeLessThan(500_000);
    expect(readers.map((reader) => words(reader)[1])).toEqual(readers.map((_, i) => (i === 7 ? undefined : body)));
  });

  it('goes back to the subjects of the actors when their host is replaced', async () => {
    const { a, tell } = await fanOut();
    const heard = a.wire.statistics.sent.frames;
    a.wire.forgetHost('c.host.b.wire');
    await tell({});
    expect(a.wire.statistics.sent.frames - heard).toBeGreaterThanOrEqual(50);
  });

  it('answers only to the inbox of a transport, so that nobody can write elsewhere with its permissions', async () => {
    await pair();
    const other = await connectNats({ servers: [server.url], name: 'other' });
    const { nats } = other;
    const question = writeFrameHeader(new Uint8Array(headerBytes), LOCATE);
    const bucket = nats.subscribe('$KV.keys.pki');
    nats.publish('c.node.b.reader', question, { reply: '$KV.keys.pki' });
    // The host answers in order.
    await nats.request('c.node.b.reader', question, { timeout: 60_000, reply: 'c.host.other.wire.1', noMux: true });
    expect(bucket.getReceived()).toBe(0);
    await other.close();
  });

  it('sends nothing while its fence is closed, and reports the losses once when it opens', async () => {
    const { a, reader, writer } = await pair();
    a.isOpen = false;
    say(writer, 'lost', 'lost too');
    await until(() => a.wire.statistics.dropped['fenced off'] === 2, 'the losses');
    expect(a.losses).toEqual([]);
    a.isOpen = true;
    await until(() => a.losses.length > 0, 'the word of it');
    say(writer, 'heard');
    await until(() => reader.receivedCount > 0, 'what came after');
    expect(words(reader)).toEqual(['heard']);
    expect(a.losses).toEqual([{ reason: 'fenced off', count: 2, example: 'to c.node.b.reader' }]);
    expect(a.wire.statistics.dropped).toEqual({ 'fenced off': 2 });
  });

  it('receives nothing while its fence is closed', async () => {
    const { b, reader, writer } = await pair();
    b.isOpen = false;
    say(writer, 'lost');
    await until(() => b.wire.statistics.dropped['fenced off'] === 1, 'the loss');
    b.isOpen = true;
    say(writer, 'heard');
    await until(() => reader.receivedCount > 0, 'what came after');
    expect(words(reader)).toEqual(['heard']);
    expect(b.wire.statistics.dropped).toEqual({ 'fenced off': 1 });
  });

  it('sends a request to another member of its group if the one that it has picked has left', async () => {
    const startMember = async (name: string) => {
      const host = await start(name);
      const member = host.addExternalActor('member');
      member.self.subscribe('c.group', { queue: true });
      await host.settle();
      return { host, member };
    };
    const leaving = await startMember('b');
    // A member that answers no probe makes the sender pick for itself.
    const dead = await start('dead');
    const subscription = dead.link.nats.subscribe('c.group', { queue: 'members' });
    await dead.settle();
    const a = await start('a', { usualGroups: ['c.group'] });
    await until(() => a.wire.statistics.received.frames > 0, 'an answer to a probe');
    await subscription.drain();
    const staying = await startMember('c');
    leaving.host.wire.close();
    await leaving.host.settle();

    const writer = a.addExternalActor('writer');
    writer.request('c.group', 'word.ask', 1);
    await until(() => staying.member.receivedCount + writer.receivedCount > 0, 'the request, or its refusal');
    expect(words(staying.member)).toEqual([1]);
  });

  it('passes a request on to another member if it arrives while its host shuts down', async () => {
    const leaving = await start('b');
    const former = leaving.addExternalActor('member');
    former.self.subscribe('c.group', { queue: true });
    await leaving.settle();
    // A member that answers no probe makes the sender pick for itself.
    const dead = await start('dead');
    const subscription = dead.link.nats.subscribe('c.group', { queue: 'members' });
    await dead.settle();
    const a = await start('a', { usualGroups: ['c.group'] });
    await until(() => a.wire.statistics.received.frames > 0, 'an answer to a probe');
    await subscription.drain();
    const c = await start('c');
    const staying = c.addExternalActor('member');
    staying.self.subscribe('c.group', { queue: true });
    await c.settle();
    await leaving.wire.leaveGroups();

    a.addExternalActor('writer').request('c.group', 'word.ask', 1);
    await until(() => staying.receivedCount + former.receivedCount > 0, 'the request');
    expect(staying.received).toMatchObject([{ from: 'c.node.a.writer', body: 1 }]);
  });

  it('leaves its groups while its fence is closed, and joins them again', async () => {
    const a = await start('a');
    const b = await start('b');
    const c = await start('c');
    const members = [b, c].map((host) => {
      const member = host.addExternalActor('member', (message, externalActor) =>
        externalActor.reply(message, 'word.given', host.name),
      );
      member.self.subscribe('c.group', { queue: true });
      return member;
    });
    const requester = a.addExternalActor('asker');
    await Promise.all([b.settle(), c.settle()]);
    /** Sends requests to thirty members. Returns the replies that came at once. */
    const answered = async (): Promise<string[]> => {
      requester.takeReceived();
      for (let i = 0; i < 30; i++) {
        requester.request('c.group', 'word.ask', i, { deadlineMs: 1_500 });
        // In a frame of its own: NATS chooses a member for each frame.
        await new Promise((resolve) => setImmediate(resolve));
      }
      await until(() => requester.received.length === 30, 'an end of each');
      return requester.received.filter(({ type }) => type === 'word.given').map(({ body }) => String(body));
    };
    b.isOpen = false;
    while ((await answered()).length < 30);
    expect(new Set(await answered())).toEqual(new Set(['c']));
    b.isOpen = true;
    while (!(await answered()).includes('b'));
    expect(members.every(({ receivedCount }) => receivedCount > 0)).toBe(true);
  });

  it('drops messages while the server is gone, reports it, and continues when it is back', async () => {
    const { a, b, reader, writer } = await pair();
    b.addExternalActor('member').self.subscribe('c.group', { queue: true });
    await server.kill();
    await until(() => !a.link.isConnected && !b.link.isConnected, 'that the loss is known');
    say(writer, 'lost');
    await until(() => a.wire.statistics.dropped.disconnected === 1, 'the loss');
    // The request waits for its deadline, since it is unknown whether the group has a member.
    writer.request('c.group', 'word.ask', 1, { deadlineMs: 100 });
    await until(() => writer.receivedCount > 0, 'the expiry');
    expect(writer.received).toMatchObject([{ body: { reason: 'deadline' } }]);
    await server.start();
    await until(() => a.link.isConnected && b.link.isConnected, 'both connections');
    await b.settle();
    say(writer, 'heard');
    writer.request('c.group', 'word.ask', 2);
    await until(() => reader.receivedCount > 0, 'what came after');
    expect(words(reader)).toEqual(['heard']);
    expect(a.wire.statistics).toMatchObject({ reconnects: 1, dropped: { disconnected: 2 } });
    expect(a.losses).toEqual([]);
    expect(a.events.at(-1)?.text).toMatch(
      /^reconnected to NATS at .*; 2 messages between hosts were lost in the meantime$/,
    );
    await until(() => b.engine.findExternalActor('c.node.b.member')?.receivedCount === 1, 'the question to the group');
  });

  it('reports what may be lost when a connection breaks', async () => {
    const { a, writer } = await pair();
    server.pause();
    say(writer, 'perhaps', 'who knows');
    await until(() => a.wire.statistics.sent.envelopes === 2, 'that it was sent');
    await server.kill();
    await until(() => a.wire.statistics.dropped['connection lost'] === 2, 'the losses');
    await server.start();
    await until(() => a.link.isConnected, 'the connection again');
    await until(
      () => a.events.some(({ text }) => text.endsWith('2 messages between hosts were lost in the meantime')),
      'the word',
    );
  });

  it('makes its engine wait while the server accepts nothing, and drops what exceeds the limit', async () => {
    const limits = { highBytes: 500_000, lowBytes: 100_000, maxBytes: 3_000_000 };
    const { a, reader, writer } = await pair({ a: { limits } });
    server.pause();
    const word = 'x'.repeat(100_000);
    say(writer, ...Array.from({ length: 60 }, () => word));
    await until(() => a.losses.length > 0, 'the word of what was dropped');
    expect(a.pressure).toEqual([true]);
    expect(a.losses).toMatchObject([{ reason: 'too much under way' }]);
    const lost = a.wire.statistics.dropped['too much under way'] ?? 0;
    expect(lost).toBeGreaterThan(20);
    server.resume();
    await until(() => a.pressure.length === 2, 'that it may go on');
    expect(a.pressure).toEqual([true, false]);
    await until(() => reader.receivedCount === 60 - lost, 'the rest');
    await until(() => a.wire.statistics.openBytes === 0, 'that all is taken');
  });

  it('keeps received messages while its engine is behind, up to a limit, and delivers them in order', async () => {
    let isBehind = true;
    const { b, reader, writer } = await pair({ b: { isBehind: () => isBehind, limits: { receiveQueueBytes: 2_000 } } });
    for (let i = 0; i < 60; i++) {
      say(writer, i);
      await b.settle();
    }
    await until(() => b.losses.length > 0, 'the word of what was dropped');
    expect(reader.receivedCount).toBe(0);
    const lost = b.wire.statistics.dropped['engine behind'] ?? 0;
    isBehind = false;
    await until(() => reader.receivedCount === 60 - lost, 'what was kept');
    // A small frame may still have fit after a larger one had not.
    expect(words(reader).slice(0, 20)).toEqual(Array.from({ length: 20 }, (_, i) => i));
    expect(words(reader)).toEqual([...words(reader)].sort((x, y) => Number(x) - Number(y)));
    expect(b.wire.statistics.waitingBytes).toBe(0);
  });

  it('drops damaged and unknown frames, reports them, and accepts the next one', async () => {
    const { a, b, reader, writer } = await pair();
    const stranger = a.link.nats;
    for (const bytes of [new Uint8Array(), Uint8Array.of(1), Uint8Array.of(0x10, 1, 2, 3, 4, 5), Uint8Array.of(0x20)]) {
      stranger.publish('c.node.b.reader', bytes);
    }
    stranger.publish('c.node.b.reader', new TextEncoder().encode('{"hello": "world"}'));
    say(writer, 'heard');
    await until(() => reader.receivedCount > 0, 'what came after');
    expect(words(reader)).toEqual(['heard']);
    expect(b.wire.statistics.dropped).toEqual({ damaged: 5 });
    expect(b.losses).toMatchObject([{ reason: 'damaged', count: 1 }]);
  });

  it('reports what cannot be sent, and sends the rest', async () => {
    const { a, reader, writer } = await pair();
    say(writer, 'one');
    await until(() => reader.receivedCount === 1, 'the first');
    writer.send('c.no such.subject', 'word.said', 1);
    writer.send('c.node.*.reader', 'word.said', 1);
    // The engine refuses such a body itself, unless it computes no fingerprint.
    const [before] = reader.received;
    say(writer, 'two');
    a.wire.send({ ...(before as WireMessage), role: 0, body: { odd: Symbol('odd') } });
    say(writer, 'three');
    await until(() => reader.receivedCount === 3, 'the rest');
    expect(words(reader)).toEqual(['one', 'two', 'three']);
    expect(a.wire.statistics.dropped).toEqual({ 'cannot be sent': 3 });
  });

  it('counts what the server does not permit', async () => {
    const strict = await NatsServer.start({
      config: 'authorization { users: [ { user: me, password: me, permissions: { publish: "c.node.b.>" } } ] }',
    });
    const url = strict.url.replace('//', '//me:me@');
    const a = await TestHost.start('a', [url]);
    hosts.push(a);
    a.addExternalActor('writer').send('c.node.z.reader', 'word.said', 1);
    await until(() => a.wire.statistics.dropped['not permitted'] === 1, 'the loss');
    expect(a.events.at(-1)?.text).toMatch(/does not let this host publish to c.node.z.reader: give/);
    expect(a.losses).toEqual([]);
    await strict.dispose();
  });

  it('unsubscribes from addresses that now belong to another host', async () => {
    const { a, b, reader, writer } = await pair();
    b.wire.removeLocalPattern('c.node.b.>');
    await b.settle();
    say(writer, 'unheard');
    a.wire.flush();
    await a.settle();
    b.wire.addLocalPattern('c.node.b.>');
    await b.settle();
    say(writer, 'heard');
    await until(() => reader.receivedCount > 0, 'what came after');
    expect(words(reader)).toEqual(['heard']);
  });
});
