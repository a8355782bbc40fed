/** Tests that MessagePack keeps every key, and writes the same bytes as msgpackr alone. */

import * as fc from 'fast-check';
import { Packr } from 'msgpackr';
import { expect, test } from 'vitest';
import { MessagePack } from './msgpack.ts';

const words = fc.constantFrom(
  ...['__proto__', '__proto_', '__keys__', 'constructor', 'toJSON', 'hasOwnProperty', 'length', '0', 'a'],
  // The first stand-ins, and texts that contain a key.
  ...['~~~~~~~0', '~~~~~~~~0', 'é__proto__', 'é__keys__'.repeat(40), `_proto__${'x'.repeat(87)}`, 'x'.repeat(70_000)],
);
const leaves = [
  words,
  words.map((word) => Buffer.from(`©${word}`, 'latin1')),
  fc.constantFrom(
    undefined,
    null,
    true,
    0xa9,
    0xa9a9,
    0xa9a9a9a9,
    -200,
    -70_000,
    0.1,
    2n ** 40n,
    2n ** 70n,
    new Date(0),
  ),
];
const values = fc.anything({ key: words, values: leaves, withMap: true, withSet: true, maxDepth: 3 });

/** Shows all own keys in their order, whatever their names. */
function entriesOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  if (Buffer.isBuffer(value)) return ['Buffer', value.toString('latin1')];
  const isList = Array.isArray(value) || value instanceof Map || value instanceof Set;
  return [
    Object.getPrototypeOf(value).constructor.name,
    ...[...(isList ? value : Object.entries(value))].map(entriesOf),
  ];
}

test('each value comes back with all its keys, whatever was encoded before', async () => {
  const writer = new MessagePack();
  const reader = new MessagePack();
  await fc.assert(
    fc.property(values, fc.constantFrom(0, 5), (value, room) => {
      const bytes = writer.pack(value, room).subarray(room);
      const before = Buffer.from(bytes);
      expect(entriesOf(reader.unpack(bytes))).toEqual(entriesOf(value));
      expect(before.equals(bytes)).toBe(true);
    }),
    { numRuns: 300 },
  );
});

test('the bytes of ordinary data are those that earlier releases wrote', async () => {
  const ordinary = fc.anything({
    key: fc.stringMatching(/^[a-e]{1,2}$/),
    withMap: true,
    withSet: true,
    withBigInt: true,
  });
  const now = new MessagePack();
  const earlier = new Packr({ moreTypes: true });
  await fc.assert(fc.property(ordinary, (value) => now.pack(value).equals(earlier.pack(value))));
});

test('odd keys are written as ordinary ones: earlier releases read them, and what they wrote is read whole', () => {
  const earlier = new Packr({ moreTypes: true });
  const odd = { constructor: 'a', toJSON: 'b', __keys__: 'c' };
  expect(entriesOf(earlier.unpack(new MessagePack().pack(odd)))).toEqual(entriesOf(odd));
  const text = '[{"__proto__":"a","__proto_":"b"}]';
  expect(JSON.stringify(new MessagePack().unpack(earlier.pack(JSON.parse(text))))).toBe(text);
});
