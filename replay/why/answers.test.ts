/** An answer names a few events of one kind, counts the rest, and quotes nothing twice. */

import { expect, test } from 'vitest';
import { answerOf, joinAlike, keepLines } from './answers.ts';
import { type Explanation, say } from './explain/explanation.ts';
import type { OutsideEvent } from './facts/outside-events.ts';
import { fromOutside } from './facts/sightings.ts';

function evictionOf(pod: string): Explanation {
  const event = { kind: 'change', atMs: 0, momentMs: 0, what: pod } as OutsideEvent;
  return {
    links: say(['deleted', pod], `${pod} was evicted.`, fromOutside(0)).links.map((link) => ({ ...link, event })),
  };
}

test.each([
  ['abc', 'c was evicted.'],
  ['abcdeda', 'c was evicted. And 2 more.'],
])('the evictions of the pods %s end with "%s"', (pods, last) => {
  const { trigger } = answerOf('', [...pods].map(evictionOf));
  expect(trigger.map(({ text }) => text)).toEqual(['a was evicted.', 'b was evicted.', last]);
});

const quoted = (text: string) => ({ code: 'log', text }) as const;
const more = { code: 'log', topic: 'more', text: 'And 9 more kinds of lines.' } as const;

test('a later answer quotes only what is new', () => {
  const answerWith = (...log: string[]) => ({
    ...answerOf(log.join(), []),
    request: [quoted('GET /')],
    log: [...log.map(quoted), more],
  });
  const all = joinAlike([answerWith('a  (2 like it until 0:01.0)'), answerWith('a'), answerWith('a', 'b')]);
  expect(all.map(({ request, log }) => [request.length, log.length])).toEqual([
    [1, 2],
    [0, 0],
    [0, 2],
  ]);
});

test('the count of further lines never stands alone', () => {
  expect(keepLines([quoted('a'), more], ({ text }) => text !== 'a')).toEqual([]);
});
