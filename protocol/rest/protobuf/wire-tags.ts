/** Tags of protobuf's wire format: field number and wire type, before each value. */

import { wireType } from './wire-reader.ts';

/** Returns the tag for bytes, strings and messages. */
export function lengthDelimited(number: number): number {
  return tag(number, wireType.bytes);
}

/** Returns the tag for integers and booleans. */
export function varint(number: number): number {
  return tag(number, wireType.varint);
}

/** Returns the tag for 64-bit floating point numbers. */
export function fixed64(number: number): number {
  return tag(number, wireType.fixed64);
}

function tag(number: number, wire: number): number {
  return (number << 3) | wire;
}
