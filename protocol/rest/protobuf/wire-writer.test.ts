/** The writer gives the same bytes as that of protobufjs. */

import * as fc from 'fast-check';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { WireWriter } from './wire-writer.ts';

type Value = string | number | readonly Value[];

const leaf = fc.oneof(
  fc.string({ unit: 'grapheme' }),
  fc.constantFrom(126, 127, 128, 16_383, 16_384, 40_000).map((length) => 'a'.repeat(length)),
  fc.maxSafeInteger(),
  fc.integer(),
);
const value: fc.Arbitrary<Value> = fc.oneof(leaf, fc.array(fc.oneof(leaf, fc.array(leaf))));

function writeOurs(writer: WireWriter, one: Value): void {
  if (typeof one === 'string') writer.string(one);
  else if (typeof one === 'number') writer.integer(one);
  else {
    const start = writer.open();
    for (const inner of one) writeOurs(writer, inner);
    writer.close(start);
  }
}

function writeTheirs(writer: protobuf.Writer, one: Value): protobuf.Writer {
  if (typeof one === 'string') return writer.string(one);
  if (typeof one === 'number') return writer.int64(one);
  return one.reduce(writeTheirs, writer.fork()).ldelim();
}

test('texts, integers and embedded messages of any length', async () => {
  const property = fc.property(value, (one) => {
    const writer = new WireWriter();
    writeOurs(writer, one);
    expect(Buffer.compare(writer.written, writeTheirs(protobuf.Writer.create(), one).finish())).toBe(0);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
