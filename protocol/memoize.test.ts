import { expect, test } from 'vitest';
import { memoizeItems } from './memoize.ts';

test('a list is mapped anew only where it has changed, and for another owner', () => {
  const computed: string[] = [];
  const namesOf = memoizeItems((owner: { prefix: string }, item: { name: string }) => {
    computed.push(item.name);
    return owner.prefix + item.name;
  });
  const owner = { prefix: '' };
  const a = { name: 'a' };
  const b = { name: 'b' };
  const c = { name: 'c' };
  const d = { name: 'd' };
  const step = (...items: (typeof a)[]) => [namesOf(owner, items).join(''), computed.splice(0).join('')];
  expect(step(a, b, c)).toEqual(['abc', 'abc']);
  expect(step(a, d, c)).toEqual(['adc', 'd']);
  expect(step(d, c, b)).toEqual(['dcb', 'b']);
  expect(step(b, c, d)[0]).toBe('bcd');
  expect(namesOf({ prefix: '-' }, [b, c, d])).toEqual(['-b', '-c', '-d']);
});
