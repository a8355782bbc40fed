/** Tests of the event queue against a simple model: a list sorted by (time, key, address, count). */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type EventOrigin, EventQueue } from './event-queue.ts';

interface Entry {
  time: number;
  sender: EventOrigin;
  count: number;
  handle: number;
}

/** Two senders have the same key, as two addresses with the same hash would. */
const senders: EventOrigin[] = [
  { key: 7, address: 'b' },
  { key: 7, address: 'a' },
  { key: 3, address: 'c' },
  { key: 2 ** 52 + 1, address: 'd' },
];

function isBefore(a: Entry, b: Entry): number {
  if (a.time !== b.time) return a.time - b.time;
  if (a.sender.key !== b.sender.key) return a.sender.key - b.sender.key;
  if (a.sender.address !== b.sender.address) return a.sender.address < b.sender.address ? -1 : 1;
  return a.count - b.count;
}

/** Near and far, dense and sparse: within the latency of a message, within a bucket, minutes away. */
const delay = fc.oneof(
  fc.constantFrom(0, 1, 250),
  // Many in one distant bucket.
  fc.integer({ min: 10_000_000, max: 10_000_003 }),
  fc.integer({ min: 0, max: 70_000 }),
  fc.integer({ min: 0, max: 400_000_000 }),
);
const operation = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ do: fc.constant('push' as const), delay, sender: fc.integer({ min: 0, max: 3 }) }),
  },
  { weight: 3, arbitrary: fc.record({ do: fc.constant('pop' as const) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('cancel' as const), at: fc.nat(1000) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('postpone' as const), delay }) },
);

test('events come in order of time, sender and count, whatever is pushed, taken, cancelled and postponed', async () => {
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 300, size: 'max' }), (operations) => {
      const queue = new EventQueue<Entry, string>();
      const model: Entry[] = [];
      let now = 0;
      let count = 0;
      const pop = (): void => {
        const expected = model.sort(isBefore).shift();
        expect(queue.nextTime()).toBe(expected?.time ?? Number.POSITIVE_INFINITY);
        expect(queue.pop()).toBe(expected !== undefined);
        if (expected === undefined) return;
        expect(queue.event).toBe(expected);
        expect(queue.receiver).toBe(`for ${expected.count}`);
        expect(queue.time).toBe(expected.time);
        now = expected.time;
      };
      for (const one of operations) {
        if (one.do === 'pop') pop();
        else if (one.do === 'push') {
          const entry = {
            time: now + one.delay,
            sender: senders[one.sender] as EventOrigin,
            count: ++count,
            handle: -1,
          };
          entry.handle = queue.push(entry.time, entry.sender, entry.count, entry, `for ${entry.count}`);
          model.push(entry);
        } else if (one.do === 'postpone') {
          queue.postpone(one.delay);
          now += one.delay;
          for (const entry of model) entry.time += one.delay;
          const visited: number[] = [];
          queue.visit((time, entry) => visited.push(time - entry.time, queue.timeOf(entry.handle) - entry.time));
          expect(visited).toEqual(model.flatMap(() => [0, 0]));
        } else if (model.length > 0) {
          const [cancelled] = model.splice(one.at % model.length, 1);
          queue.cancel((cancelled as Entry).handle);
        }
        expect(queue.size).toBe(model.length);
      }
      while (model.length > 0) pop();
      pop();
    }),
    { numRuns: 100 },
  );
});

test('the order does not depend on the order of insertion', async () => {
  const entries = fc.uniqueArray(
    fc.record({
      time: fc.integer({ min: 0, max: 200_000 }),
      sender: fc.integer({ min: 0, max: 3 }),
      count: fc.nat(50),
    }),
    { selector: ({ time, sender, count }) => `${time} ${sender} ${count}`, maxLength: 60, size: 'max' },
  );
  await fc.assert(
    fc.property(
      entries,
      fc.iterator(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: Number.POSITIVE_INFINITY }),
      (list, draw) => {
        const run = (order: typeof list): object[] => {
          const queue = new EventQueue<(typeof list)[number], undefined>();
          for (const one of order) queue.push(one.time, senders[one.sender] as EventOrigin, one.count, one, undefined);
          const seen: object[] = [];
          while (queue.pop()) seen.push(queue.event as object);
          return seen;
        };
        const shuffled = list.map((one) => ({ one, at: draw.next().value as number }));
        shuffled.sort((a, b) => a.at - b.at);
        expect(run(shuffled.map(({ one }) => one))).toEqual(run(list));
      },
    ),
  );
});
