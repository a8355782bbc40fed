/** Goal: a finding names the first write that a fault has changed, and what led to it, or that this cannot be known. */

import { expect, test } from 'vitest';
import type { ClientWrite } from '../../faults/client-write.ts';
import type { Message } from '../../protocol/message.ts';
import { describeCause, HeardEvents, type WriteCause } from './heard-events.ts';
import type { JsonValue } from './stable-objects.ts';
import { describeDifference, findDifference, type NotedWrite } from './write-difference.ts';

const cause: WriteCause = { objects: ['boxes.example.com default/a'], isStart: false };
const noted = (write: string, effect: JsonValue = null): NotedWrite => {
  const [, place = ''] = write.split(' ');
  return { write, object: place.replace('/', ' default/'), effect, cause };
};
const usual = [noted('create configmaps/a', { size: 1 }), noted('update configmaps/a', { size: 3, seen: 1 })];
const other = [noted('create configmaps/a', { size: 1 }), noted('update configmaps/a', { size: 3, seen: 2 })];
const expected = { noted: [usual, other], masked: new Set(['configmaps default/a seen']) };

test('writes in another order, and fields that differ by themselves, are no difference', () => {
  const writes = [noted('update configmaps/a', { size: 3, seen: 7 }), noted('create configmaps/a', { size: 1 })];
  expect(findDifference(expected, writes, 0)).toBeUndefined();
});

test('a write with another value is named with both', () => {
  const writes = [noted('create configmaps/a', { size: 1 }), noted('update configmaps/a', { size: 2, seen: 1 })];
  const found = findDifference(expected, writes, 0);
  expect(found === undefined ? [] : describeDifference(found)).toEqual([
    '    differs:  update configmaps/a   size 2, not 3',
    '    cause:    a change to boxes.example.com default/a',
  ]);
});

test('a write that comes too often is one, and a status counts only if nothing else differs', () => {
  const writes = [...usual, noted('update boxes/a status', { phase: 'x' }), noted('delete configmaps/a')];
  expect(findDifference(expected, writes, 0)).toMatchObject({ write: 'delete configmaps/a', fields: [] });
  expect(findDifference(expected, writes.slice(0, 3), 0)).toMatchObject({ write: 'update boxes/a status' });
  expect(findDifference(expected, [...usual, ...usual], 0)).toMatchObject({ write: 'create configmaps/a #2' });
});

test('without another write, it is the first one that never came', () => {
  const found = findDifference(expected, usual.slice(0, 1), 0);
  expect(found === undefined ? [] : describeDifference(found)).toEqual([
    '    differs:  update configmaps/a   never happened',
    '    cause:    a change to boxes.example.com default/a',
  ]);
});

test('what was written before the fault is none', () => {
  const writes = [noted('delete configmaps/a'), ...usual];
  expect(findDifference(expected, writes, 1)).toBeUndefined();
});

/** A controller whose clock stands still until the test moves it. */
function listener() {
  const clock = { ms: 0 };
  const heard = new HeardEvents(() => clock.ms);
  const objectOf = (name: string, revision: number) => ({
    metadata: { name, namespace: 'default', resourceVersion: String(revision) },
  });
  return {
    clock,
    heard,
    hear: (name: string, revision: number, type = 'MODIFIED') =>
      heard.noteEvents('configmaps', [
        { type: 'object.changed', body: { type, object: objectOf(name, revision) } } as unknown as Message,
      ]),
    write: (verb: ClientWrite['verb'], name: string, revision: number) => {
      const write = { verb, resource: 'configmaps', namespace: 'default', name, subresource: '' };
      const reply = { type: 'request.succeeded', body: { object: objectOf(name, revision) } } as unknown as Message;
      return describeCause(heard.noteWrite(write, reply));
    },
  };
}

test('the only object that others have changed led to a write', () => {
  const { hear, write } = listener();
  hear('a', 1);
  // Its own writes are heard, too: of a deletion the event can come first.
  expect(write('create', 'b', 2)).toBe('a change to configmaps default/a');
  hear('b', 2);
  hear('b', 3, 'DELETED');
  expect(write('delete', 'b', 2)).toBe('a change to configmaps default/a');
});

test('where several objects have changed, nobody can know which one it was', () => {
  const { hear, write } = listener();
  hear('a', 1);
  hear('b', 2);
  expect(write('create', 'c', 3)).toBe(
    'unknown, because several objects had just changed: configmaps default/a, configmaps default/b',
  );
});

test('without an event it was the start, or a timer', () => {
  const { heard, hear, write, clock } = listener();
  heard.noteStart();
  clock.ms = 5_000;
  heard.noteActivity();
  expect(write('create', 'a', 1)).toBe('no event: it had just relisted all objects, as at startup');
  hear('a', 1);
  clock.ms = 10_000;
  heard.noteActivity();
  expect(write('create', 'b', 2)).toBe('no event: a timer, a retry or a long wait');
  // A watch that has expired begins with a list, too.
  clock.ms = 20_000;
  heard.noteList();
  expect(write('create', 'c', 3)).toBe('no event: it had just relisted all objects, as at startup');
});
