/** Tests of subscriptions: groups, patterns, and the receivers of sent and published messages. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Message } from '../../protocol/message.ts';
import { matchesSubject } from '../../protocol/subjects.ts';
import { Engine } from '../engine.ts';
import type { ExternalActor } from '../external-actor.ts';

function makeExternalActors(engine: Engine, ...names: string[]): ExternalActor[] {
  return names.map((name) => engine.addExternalActor(name, undefined, { machine: `m-${name}` }));
}

test('a message to a group reaches one member, and many messages reach all of them', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const [requester, ...members] = makeExternalActors(engine, 'c.asker', 'c.api.0', 'c.api.1', 'c.api.2') as [
    ExternalActor,
    ...ExternalActor[],
  ];
  for (const member of members) member.self.subscribe('c.api', { queue: true });
  for (let i = 0; i < 300; i++) requester.send('c.api', 'n', i);
  engine.runFor(100);
  const counts = members.map((member) => member.received.length);
  expect(counts.reduce((a, b) => a + b)).toBe(300);
  for (const count of counts) expect(count).toBeGreaterThan(70);
  expect(members[0]?.received[0]).toMatchObject({ to: 'c.api', from: 'c.asker' });
});

test('a member that has crashed or left its group gets no more messages', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const [requester, a, b, c] = makeExternalActors(engine, 'c.asker', 'c.api.0', 'c.api.1', 'c.api.2') as [
    ExternalActor,
    ExternalActor,
    ExternalActor,
    ExternalActor,
  ];
  for (const member of [a, b, c]) member.self.subscribe('c.api', { queue: true });
  engine.crash('c.api.0');
  b.self.unsubscribe('c.api');
  for (let i = 0; i < 20; i++) requester.send('c.api', 'n', i);
  engine.runFor(100);
  expect([a, b, c].map((member) => member.received.length)).toEqual([0, 0, 20]);
});

test('a request to a group without members is refused, or lost when its last member lost power', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const [requester, a] = makeExternalActors(engine, 'c.asker', 'c.api.0') as [ExternalActor, ExternalActor];
  a.self.subscribe('c.api', { queue: true });
  engine.crash('c.api.0');
  requester.request('c.api', 'n', 1);
  engine.runFor(10);
  expect(requester.takeReceived()).toMatchObject([
    { type: 'request.expired', body: { to: 'c.api', reason: 'refused' } },
  ]);
  engine.powerOff('m-c.api.0');
  requester.request('c.api', 'n', 1);
  engine.runFor(10);
  expect(requester.takeReceived()).toEqual([]);
});

test('a process avoids a group member that did not answer it for a minute', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const answer = (message: Message, member: ExternalActor) => member.reply(message, 'said', member.address);
  const silent = engine.addExternalActor('c.api.0', undefined, { machine: 'm1' });
  const good = engine.addExternalActor('c.api.1', answer, { machine: 'm2' });
  const [requester, other] = makeExternalActors(engine, 'c.asker', 'c.other') as [ExternalActor, ExternalActor];
  for (const member of [silent, good]) member.self.subscribe('c.api', { queue: true });
  const ask = (who: ExternalActor): number => {
    silent.takeReceived();
    for (let i = 0; i < 20; i++) who.request('c.api', 'n', i, { deadlineMs: 1000 });
    engine.runFor(1000);
    return silent.takeReceived().length;
  };
  expect(ask(requester)).toBeGreaterThan(0);
  expect(ask(requester)).toBe(0);
  expect(ask(other)).toBeGreaterThan(0);
  engine.runFor(60_000);
  expect(ask(requester)).toBeGreaterThan(0);
  good.handler = undefined;
  ask(requester);
  // When no member answers, all are tried.
  expect(ask(requester)).toBeGreaterThan(0);
});

test('a message to a subject with a queue group goes to the group', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const [requester, plain, queue, wild] = makeExternalActors(engine, 'c.asker', 'c.a', 'c.b', 'c.c') as [
    ExternalActor,
    ExternalActor,
    ExternalActor,
    ExternalActor,
  ];
  plain.self.subscribe('c.api');
  wild.self.subscribe('c.*');
  queue.self.subscribe('c.api', { queue: true });
  for (let i = 0; i < 20; i++) requester.send('c.api', 'n', i);
  engine.runFor(10);
  expect([plain, queue, wild].map((one) => one.received.length)).toEqual([0, 20, 0]);
  engine.crash('c.b');
  requester.send('c.api', 'n', 20);
  engine.crash('c.a');
  requester.send('c.api', 'n', 21);
  engine.runFor(10);
  // The first went to the ordinary subscriber, which ended before it arrived.
  expect(wild.takeReceived()).toMatchObject([{ body: 21 }]);
});

test('a published message reaches every subscriber and one member of each queue group', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const names = ['c.exact', 'c.wild', 'c.rest', 'c.q1', 'c.q2', 'c.other'];
  const [exact, wild, rest, q1, q2, other] = makeExternalActors(engine, ...names) as ExternalActor[];
  exact?.self.subscribe('news.sport.ball');
  wild?.self.subscribe('news.*.ball');
  rest?.self.subscribe('news.>');
  q1?.self.subscribe('news.sport.>', { queue: true });
  q2?.self.subscribe('news.sport.>', { queue: true });
  other?.self.subscribe('news.*');
  other?.publish('news.sport.ball', 'goal.shot', 1);
  engine.runFor(10);
  const counts = [exact, wild, rest, other].map((externalActor) => externalActor?.received.length);
  expect(counts).toEqual([1, 1, 1, 0]);
  expect((q1?.received.length ?? 0) + (q2?.received.length ?? 0)).toBe(1);
});

test('the index of patterns finds the same subscribers as matching each pattern', async () => {
  const token = fc.constantFrom('a', 'b', 'c');
  const subject = fc.array(token, { minLength: 1, maxLength: 4 }).map((tokens) => tokens.join('.'));
  const pattern = fc
    .tuple(fc.array(fc.oneof(token, fc.constant('*')), { minLength: 1, maxLength: 4 }), fc.boolean())
    .map(([tokens, isOpen]) => [...tokens, ...(isOpen ? ['>'] : [])].join('.'));
  await fc.assert(
    fc.property(fc.uniqueArray(pattern, { maxLength: 8 }), subject, (patterns, published) => {
      const engine = new Engine({ seed: 1, definitions: [] });
      const readers = patterns.map((one, i) => {
        const reader = engine.addExternalActor(`reader.${i}`);
        reader.self.subscribe(one);
        return reader;
      });
      engine.addExternalActor('publisher').publish(published, 'news', undefined);
      engine.runFor(10);
      const reached = readers.map((reader) => reader.received.length === 1);
      expect(reached).toEqual(patterns.map((one) => matchesSubject(one, published)));
    }),
    { numRuns: 200 },
  );
});
