import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { copyOf, withFields, withItems } from './copy-object.ts';

it('a copy has the given fields, lacks those given as undefined, and leaves the original unchanged', async () => {
  const fields = fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd'), fc.integer());
  const changes = fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd'), fc.option(fc.integer(), { nil: undefined }));
  await fc.assert(
    fc.property(fields, changes, (object, change) => {
      const copy = withFields(Object.freeze(object), change);
      const expected = Object.entries({ ...object, ...change }).filter(([, value]) => value !== undefined);
      expect(copy).toStrictEqual(Object.fromEntries(expected));
      expect(copy).not.toBe(object);
    }),
  );
});

it('a field called __proto__ is an ordinary field', () => {
  const object = JSON.parse('{"__proto__": {"a": 1}, "b": 2}');
  expect(JSON.stringify(copyOf(object))).toBe('{"__proto__":{"a":1},"b":2}');
  expect(JSON.stringify(withFields({ b: 2 }, JSON.parse('{"__proto__": {"b": 3}}')))).toBe(
    '{"b":2,"__proto__":{"b":3}}',
  );
  expect(JSON.stringify(withFields(object, { b: undefined }))).toBe('{"__proto__":{"a":1}}');
});

it('a list with changed items is what map returns, and is the list itself if no item changes', async () => {
  const change = (item: number) => Math.abs(item);
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: -1, max: 9 })), (list) => {
      const changed = withItems(Object.freeze(list), change);
      expect(changed).toEqual(list.map(change));
      expect(changed === list).toBe(!list.includes(-1));
    }),
    { seed: 1 },
  );
});
