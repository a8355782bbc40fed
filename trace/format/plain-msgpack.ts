/** Plain MessagePack, which libraries of all languages can read. It encodes the tables beside the records. */

import { Packr, Unpackr } from 'msgpackr';

const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false });

/** Encodes numbers, strings, lists and objects. */
export function pack(value: unknown): Buffer {
  return packr.pack(value);
}

/** Decodes the result of `pack`. @throws Error where the bytes are something else */
export function unpack(bytes: Uint8Array): unknown {
  return unpackr.unpack(bytes);
}
