/** Blocks with a valid checksum whose writer has got their tables or values wrong are refused as malformed. */

import { expect, test } from 'vitest';
import { readRecords, readTables } from './block-reader.ts';
import { decodeIndex } from './index-block.ts';
import { pack } from './plain-msgpack.ts';
import { MalformedError, ValueReader } from './value-reader.ts';

const tables = {
  hosts: [{ host: '', baseMs: 0, offsetMs: 0 }],
  actors: ['a'],
  saved: [],
  types: [['t', 1]],
  kinds: [],
};

function blockOf(texts: unknown, shapes: unknown, tables: unknown): Buffer {
  return Buffer.concat([Buffer.alloc(4), pack([texts, shapes, tables])]);
}

test.each([
  ['no tables', blockOf(['a'], [], undefined)],
  ['strings that are numbers', blockOf([5], [], tables)],
  ['a shape that is a number', blockOf(['a'], [5], tables)],
  ['hosts that are no list', blockOf([], [], { ...tables, hosts: {} })],
  // Regression: every search for an actor failed at such an address.
  ['an actor without an address', blockOf([], [], { ...tables, actors: [null] })],
  ['bytes that are no MessagePack', Buffer.alloc(9, 0xc1)],
])('a block with %s', (_, content) => {
  expect(() => readTables(content)).toThrow(MalformedError);
  expect(() => [...readRecords(content)]).toThrow(MalformedError);
});

test.each([
  ['an input that is nothing', 0],
  ['a host that is nothing', 12],
])('a record of %s', (_, kind) => {
  // Regression: troupe trace cat ended with a stack. The record has its kind, its time, and null.
  const content = Buffer.concat([Buffer.from([3, 0, 0, 0, kind, 0, 1]), pack([[], [], tables])]);
  expect(() => [...readRecords(content)]).toThrow(MalformedError);
});

const place = { number: 1, at: 24, end: 99, records: 1, fromMs: 0, toMs: 0, kinds: 1 };

test.each([
  ['that is nothing', null],
  ['with a block before the file', [[{ ...place, at: -5 }], [], [], [], [], []]],
  ['with an actor that has no blocks', [[place], [['a']], [], [], [], []]],
  ['with an unknown kind of records', [[place], [], [], [], [['x', 1]], []]],
])('an index %s', (_, index) => {
  expect(() => decodeIndex(pack(index))).toThrow(MalformedError);
});

test.each([
  ['lists in lists without an end', Buffer.alloc(20_000, Buffer.from([8, 1]))],
  ['MessagePack that is cut off', Buffer.from([15, 1, 0xdf])],
])('a value of %s', (_, bytes) => {
  expect(() => new ValueReader(bytes, [], []).value()).toThrow(MalformedError);
});
