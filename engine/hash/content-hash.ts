/**
 * Hashes of message contents: equal contents have equal hashes, whatever the object's identity or the order of its
 * keys.
 */

import { knownKeys } from '../../protocol/large-maps.ts';
import { finalizeHash, mixHash } from './hash.ts';

/**
 * The API objects that were hashed last, with their specs and statuses. They are large, the same one is sent to many
 * actors, and the versions of an object share what did not change.
 *
 * An object is usually passed on soon: this small ring finds nineteen of twenty that a WeakMap would find. A WeakMap
 * would cost the garbage collector more than hashing them again.
 */
const recentObjects: (object | undefined)[] = new Array(64).fill(undefined);
const recentHashes = new Int32Array(recentObjects.length);
let nextRecent = 0;

/** The keys that have such objects. */
const recurringKeys = ['spec', 'status', 'object', 'old', 'value'];

/** The hashes of open connections. Each request on one has it, and it lives long. */
const connectionHashes = new WeakMap<object, number>();

/** A place in objects, and two keys that came next there. The next object mostly has one, so it is found faster. */
interface Place {
  next: KeyCache | undefined;
  otherNext: KeyCache | undefined;
}

/** The place before the first key of a message. */
const start: Place = { next: undefined, otherNext: undefined };

/** A key of objects with its last values: successive messages have mostly the same contents. */
class KeyCache implements Place {
  readonly key: string;
  readonly keyHash: number;
  /** Hashes an object under this key. */
  readonly hashPart: (part: object, place: Place) => number;
  /** The last object and the last text, each with the hash of its field. Kept apart, they are compared faster. */
  part: object | undefined = undefined;
  partHash = 0;
  text = '';
  textHash: number;
  next: KeyCache | undefined = undefined;
  otherNext: KeyCache | undefined = undefined;
  /** The place before the first key of the objects under this key. */
  readonly inner: Place = { next: undefined, otherNext: undefined };

  constructor(key: string) {
    this.key = key;
    this.keyHash = textHash(key);
    this.hashPart = key === 'connection' ? hashConnection : recurringKeys.includes(key) ? hashCached : hashObject;
    this.textHash = fieldHash(this, textHash(''));
  }
}

/** The caches by key; there are few, and the same ones in every message. */
const keyCaches = new Map<string, KeyCache>();
/** Labels are keys too, so there may be any number of them. */
const keyCachesMax = 4096;

const textSalt = 0x7e87;

const floatBuffer = new Float64Array(1);
const floatWords = new Int32Array(floatBuffer.buffer);

const typeTags = {
  undefined: 11,
  null: 12,
  true: 13,
  false: 14,
  number: 15,
  list: 16,
  object: 17,
  map: 18,
  set: 19,
  bytes: 20,
};

/** Hashes a string to 32 bits, two characters at a time. */
export function textHash(text: string): number {
  const { length } = text;
  let hash = textSalt ^ length;
  for (let i = 1; i < length; i += 2) {
    hash = Math.imul(hash ^ text.charCodeAt(i - 1) ^ (text.charCodeAt(i) << 16), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return finalizeHash((length & 1) === 0 ? hash : hash ^ text.charCodeAt(length - 1));
}

/**
 * Hashes plain data to 32 bits. A key with the value undefined counts as absent, and -0 as 0, as in JSON.
 *
 * It relies on the fact that a value that was hashed never changes.
 */
export function contentHash(value: unknown): number {
  return hashValue(value, start);
}

function hashValue(value: unknown, place: Place): number {
  switch (typeof value) {
    case 'string':
      return textHash(value);
    case 'number':
      return hashNumber(value);
    case 'boolean':
      return value ? typeTags.true : typeTags.false;
    case 'object':
      return value === null ? typeTags.null : hashObject(value, place);
    case 'undefined':
      return typeTags.undefined;
    case 'bigint':
      return textHash(`${value}n`);
    default:
      throw new TypeError(`a message holds a ${typeof value}: say it as plain data`);
  }
}

function hashNumber(value: number): number {
  if ((value | 0) === value) return mixHash(typeTags.number, value);
  floatBuffer[0] = value;
  return mixHash(mixHash(typeTags.number, floatWords[0] as number), floatWords[1] as number);
}

function hashObject(value: object, place: Place): number {
  if (Array.isArray(value)) {
    let hash = typeTags.list;
    for (let i = 0; i < value.length; i++) hash = mixHash(hash, hashValue(value[i], place));
    return finalizeHash(hash);
  }
  return ArrayBuffer.isView(value) ? hashBytes(value) : hashFields(value, place);
}

/** Hashes an object without fields. Maps and Sets are rare: to ask each object first costs as much as a small one's hash. */
function hashFieldless(value: object): number {
  if (value instanceof Map) return hashEntries(typeTags.map, value);
  if (value instanceof Set) {
    let sum = typeTags.set;
    for (const part of value) sum = (sum + finalizeHash(contentHash(part))) | 0;
    return finalizeHash(sum);
  }
  return finalizeHash(typeTags.object);
}

/** Sums the hashes of the fields, so that their order does not matter. */
function hashFields(value: object, place: Place): number {
  const keys = knownKeys(value);
  if (keys !== undefined) return hashLargeMap(value as Readonly<Record<string, unknown>>, keys);
  let sum = typeTags.object;
  let before = place;
  for (const key in value) {
    const part = (value as Record<string, unknown>)[key];
    if (part === undefined) continue;
    const cache = cacheAfter(before, key);
    before = cache;
    sum = (sum + hashField(cache, part)) | 0;
  }
  return before === place ? hashFieldless(value) : finalizeHash(sum);
}

/** Does the same for a large map. Its keys are data, which the caches would only keep other keys out of. */
function hashLargeMap(map: Readonly<Record<string, unknown>>, keys: readonly string[]): number {
  let sum = typeTags.object;
  let last: unknown;
  let lastHash = 0;
  for (const key of keys) {
    const part = map[key];
    if (part === undefined) continue;
    if (part !== last) {
      lastHash = contentHash(part);
      last = part;
    }
    sum = (sum + finalizeHash(mixHash(textHash(key), lastHash))) | 0;
  }
  return finalizeHash(sum);
}

function hashField(cache: KeyCache, part: unknown): number {
  if (typeof part === 'string') return hashTextField(cache, part);
  // Hashing a number is faster than the cache.
  if (typeof part === 'number') return fieldHash(cache, hashNumber(part));
  if (typeof part !== 'object' || part === null) return fieldHash(cache, hashValue(part, start));
  if (part === cache.part) return cache.partHash;
  const hash = fieldHash(cache, cache.hashPart(part, cache.inner));
  // Set only now, because the part may contain the same key.
  cache.part = part;
  cache.partHash = hash;
  return hash;
}

function hashTextField(cache: KeyCache, text: string): number {
  if (text === cache.text) return cache.textHash;
  cache.text = text;
  cache.textHash = fieldHash(cache, textHash(text));
  return cache.textHash;
}

function fieldHash({ keyHash }: KeyCache, partHash: number): number {
  return finalizeHash(mixHash(keyHash, partHash));
}

function cacheAfter(place: Place, key: string): KeyCache {
  const { next, otherNext } = place;
  if (next !== undefined && next.key === key) return next;
  if (otherNext !== undefined && otherNext.key === key) return otherNext;
  place.otherNext = next;
  place.next = cacheOf(key);
  return place.next;
}

function cacheOf(key: string): KeyCache {
  const existing = keyCaches.get(key);
  if (existing !== undefined) return existing;
  const cache = new KeyCache(key);
  if (keyCaches.size < keyCachesMax) keyCaches.set(key, cache);
  return cache;
}

function hashConnection(connection: object, place: Place): number {
  const known = connectionHashes.get(connection);
  if (known !== undefined) return known;
  const hash = hashObject(connection, place);
  connectionHashes.set(connection, hash);
  return hash;
}

function hashCached(value: object, place: Place): number {
  const index = recentObjects.indexOf(value);
  if (index >= 0) return recentHashes[index] as number;
  const hash = hashObject(value, place);
  recentObjects[nextRecent] = value;
  recentHashes[nextRecent] = hash;
  nextRecent = (nextRecent + 1) % recentObjects.length;
  return hash;
}

function hashEntries(typeTag: number, entries: Map<unknown, unknown>): number {
  let sum = typeTag;
  for (const [key, part] of entries) sum = (sum + finalizeHash(mixHash(contentHash(key), contentHash(part)))) | 0;
  return finalizeHash(sum);
}

function hashBytes(view: ArrayBufferView): number {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  let hash = typeTags.bytes;
  for (const byte of bytes) hash = mixHash(hash, byte);
  return finalizeHash(hash);
}
