/**
 * MessagePack that keeps every key of an object. Users choose keys, and msgpackr mistakes three of them:
 *
 *   toJSON      it calls the value, if the object also has a key `constructor`
 *   __keys__    it uses this name in its own table of shapes, and then writes wrong bytes, also for later values
 *   __proto__   it writes this one correctly, and renames it when it reads
 *
 * The first has an option. The other two get a stand-in of the same length while msgpackr works. So the bytes are
 * ordinary ones, which older hosts can read.
 */

import { Packr, RESERVE_START_SPACE } from 'msgpackr';

const unwritableKey = '__keys__';
const unreadableKey = '__proto__';

/** Encodes and decodes plain data. Each value can be decoded alone. Maps, Sets, undefined and big integers are kept. */
export class MessagePack {
  #hasUnwritableKey = false;
  readonly #packr = new Packr({
    moreTypes: true,
    useToJSON: false,
    variableMapSize: true,
    useRecords: (object) => {
      if (!Object.hasOwn(object, unwritableKey)) return true;
      this.#hasUnwritableKey = true;
      return false;
    },
  });

  /** Encodes a value. The first `room` bytes (at most 255) are free for a header. */
  pack(value: unknown, room = 0): Buffer {
    this.#hasUnwritableKey = false;
    const bytes = this.#packr.pack(value, RESERVE_START_SPACE | room);
    if (!this.#hasUnwritableKey) return bytes;
    const standIn = standInFor(unwritableKey, bytes.subarray(room));
    const renamed = this.#packr.pack(replaceIn(value, unwritableKey, standIn), RESERVE_START_SPACE | room);
    overwrite(renamed.subarray(room), standIn, unwritableKey);
    return renamed;
  }

  /** Decodes a value. @throws Error where the bytes are something else */
  unpack(bytes: Uint8Array): unknown {
    if (!mayHaveUnreadableKey(bytes)) return this.#packr.unpack(bytes);
    const standIn = standInFor(unreadableKey, bytes);
    // A copy of the same class. The `slice` of a Buffer would not copy.
    const renamed = Uint8Array.prototype.slice.call(bytes);
    overwrite(renamed, unreadableKey, standIn);
    return replaceIn(this.#packr.unpack(renamed), standIn, unreadableKey);
  }
}

const unreadableCodes = codesOf(unreadableKey);
const lastIndex = unreadableCodes.length - 1;
/** How far the search moves on, by the last byte that it looked at. */
const skips = new Uint8Array(256).fill(unreadableCodes.length);
for (let i = 0; i < lastIndex; i++) skips[unreadableCodes[i] as number] = lastIndex - i;

/** Looks for the letters of the key. This runs for every value, and Horspool's search skips most of the bytes. */
function mayHaveUnreadableKey(bytes: Uint8Array): boolean {
  for (let at = 0; at + lastIndex < bytes.length; at += skips[bytes[at + lastIndex] as number] as number) {
    let i = lastIndex;
    while (i >= 0 && bytes[at + i] === unreadableCodes[i]) i--;
    if (i < 0) return true;
  }
  return false;
}

/** Returns a string of the length of a key that is not among those in the bytes. */
function standInFor(key: string, bytes: Uint8Array): string {
  const taken = new Set(stringsIn(bytes, key.length).map(({ text }) => text));
  for (let count = 0; ; count++) {
    const standIn = String(count).padStart(key.length, '~');
    if (!taken.has(standIn)) return standIn;
  }
}

/** Replaces a string by another of the same length, in place. */
function overwrite(bytes: Uint8Array, from: string, to: string): void {
  for (const { at, text } of stringsIn(bytes, from.length)) if (text === from) bytes.set(codesOf(to), at);
}

/** Copies a value, with one string in place of another, also as a key. */
function replaceIn(value: unknown, from: string, to: string): unknown {
  if (typeof value !== 'object' || value === null) return value === from ? to : value;
  const replace = (part: unknown) => replaceIn(part, from, to);
  if (Array.isArray(value)) return value.map(replace);
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [replace(key), replace(item)]));
  if (value instanceof Set) return new Set([...value].map(replace));
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [replace(key), replace(item)]));
}

/** MessagePack's first byte for an empty string. */
const fixedString = 0xa0;
/** The first of the types that have an entry in the table below. */
const firstListed = 0xc0;
const lastListed = 0xdf;
/** For each of these types, the size of a token without its content, and how many bytes give the content's length. */
const tokenSizes = [1, 1, 1, 1, 2, 3, 5, 3, 4, 6, 5, 9, 2, 3, 5, 9, 2, 3, 5, 9, 3, 4, 6, 10, 18, 2, 3, 5, 3, 5, 3, 5];
const lengthSizes = [0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 0, 0, 0, 0];

/** Returns the strings of a length below 32 bytes, with their places. Lists and maps only count their tokens. */
function stringsIn(bytes: Uint8Array, length: number): { at: number; text: string }[] {
  const found: { at: number; text: string }[] = [];
  for (let at = 0; at < bytes.length; at += tokenSizeAt(bytes, at)) {
    if (bytes[at] !== fixedString + length) continue;
    found.push({ at: at + 1, text: String.fromCharCode(...bytes.subarray(at + 1, at + 1 + length)) });
  }
  return found;
}

function tokenSizeAt(bytes: Uint8Array, at: number): number {
  const type = bytes[at] as number;
  if (type < fixedString || type > lastListed) return 1;
  if (type < firstListed) return 1 + type - fixedString;
  let length = 0;
  for (let i = 1; i <= (lengthSizes[type - firstListed] as number); i++) length = length * 256 + (bytes[at + i] ?? 0);
  return (tokenSizes[type - firstListed] as number) + length;
}

function codesOf(text: string): Uint8Array {
  return Uint8Array.from(text, (letter) => letter.charCodeAt(0));
}
