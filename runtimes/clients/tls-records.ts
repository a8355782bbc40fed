/** The records of TLS 1.3, and the keys that protect them (RFC 8446 §5 and §7). */

import { type CipherGCMTypes, createCipheriv, createDecipheriv, createHash, createHmac } from 'node:crypto';
import { numberOf, prefixed } from './byte-fields.ts';

export interface Suite {
  readonly cipher: CipherGCMTypes;
  readonly keyBytes: number;
  readonly hash: string;
  readonly hashBytes: number;
}

export const suites: ReadonlyMap<number, Suite> = new Map([
  [0x1301, { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256', hashBytes: 32 }],
  [0x1302, { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384', hashBytes: 48 }],
]);

export const contentTypes = { changeCipherSpec: 20, alert: 21, handshake: 22, data: 23 };

/** The keys of one direction, and how many records they have protected. */
export interface RecordKeys {
  readonly suite: Suite;
  readonly secret: Uint8Array;
  readonly key: Uint8Array;
  readonly iv: Uint8Array;
  count: number;
}

const contentBytesMax = 16_384;
const tagBytes = 16;

function hashOf({ hash }: Suite, messages: readonly Uint8Array[]): Buffer {
  return createHash(hash).update(Buffer.concat(messages)).digest();
}

/** HKDF-Expand-Label. No key is longer than one hash. */
function expand(suite: Suite, secret: Uint8Array, label: string, bytes: number, ...context: Uint8Array[]): Buffer {
  const parts = [numberOf(2, bytes), prefixed(1, Buffer.from(`tls13 ${label}`)), prefixed(1, ...context), Buffer.of(1)];
  return createHmac(suite.hash, secret).update(Buffer.concat(parts)).digest().subarray(0, bytes);
}

/** Returns the secret that follows another in the key schedule, or else the first. */
export function secretOf(suite: Suite, before?: Uint8Array, input: Uint8Array = Buffer.alloc(suite.hashBytes)): Buffer {
  const salt = before === undefined ? '' : expand(suite, before, 'derived', suite.hashBytes, hashOf(suite, []));
  return createHmac(suite.hash, salt).update(input).digest();
}

function keysFrom(suite: Suite, secret: Uint8Array): RecordKeys {
  return {
    suite,
    secret,
    key: expand(suite, secret, 'key', suite.keyBytes),
    iv: expand(suite, secret, 'iv', 12),
    count: 0,
  };
}

/** Returns the keys of one direction, after the messages of the handshake so far. */
export function keysOf(suite: Suite, secret: Uint8Array, label: string, transcript: readonly Uint8Array[]): RecordKeys {
  return keysFrom(suite, expand(suite, secret, label, suite.hashBytes, hashOf(suite, transcript)));
}

/** Returns the keys after a KeyUpdate. */
export function nextKeys({ suite, secret }: RecordKeys): RecordKeys {
  return keysFrom(suite, expand(suite, secret, 'traffic upd', suite.hashBytes));
}

/** Returns the content of the message Finished of one direction. */
export function finishedOf({ suite, secret }: RecordKeys, transcript: readonly Uint8Array[]): Buffer {
  const key = expand(suite, secret, 'finished', suite.hashBytes);
  return createHmac(suite.hash, key).update(hashOf(suite, transcript)).digest();
}

function nextNonce(keys: RecordKeys): Uint8Array {
  const count = Buffer.concat([Buffer.alloc(6), numberOf(6, keys.count++)]);
  return count.map((byte, at) => byte ^ (keys.iv[at] as number));
}

/** Returns the records for some content. Without keys they are not protected. */
export function recordsOf(keys: RecordKeys | undefined, type: number, content: Uint8Array): Buffer {
  const headOf = (shown: number, length: number) => Buffer.concat([Buffer.of(shown, 3, 3), numberOf(2, length)]);
  const records: Uint8Array[] = [];
  for (let at = 0; at < content.length; at += contentBytesMax) {
    const piece = content.subarray(at, at + contentBytesMax);
    if (keys === undefined) records.push(headOf(type, piece.length), piece);
    else {
      const head = headOf(contentTypes.data, piece.length + 1 + tagBytes);
      const cipher = createCipheriv(keys.suite.cipher, keys.key, nextNonce(keys)).setAAD(head);
      records.push(head, cipher.update(piece), cipher.update(Buffer.of(type)), cipher.final(), cipher.getAuthTag());
    }
  }
  return Buffer.concat(records);
}

/** Returns what a whole record has. @throws Error if it was not protected with these keys */
export function openRecord(keys: RecordKeys | undefined, record: Buffer): { type: number; content: Uint8Array } {
  const type = record.readUInt8(0);
  if (keys === undefined || type !== contentTypes.data) return { type, content: record.subarray(5) };
  const cipher = createDecipheriv(keys.suite.cipher, keys.key, nextNonce(keys));
  cipher.setAAD(record.subarray(0, 5)).setAuthTag(record.subarray(-tagBytes));
  const padded = Buffer.concat([cipher.update(record.subarray(5, -tagBytes)), cipher.final()]);
  const end = padded.findLastIndex((byte) => byte !== 0);
  return { type: padded.readUInt8(end), content: padded.subarray(0, end) };
}
