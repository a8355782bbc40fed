/** Splits the bytes of PostgreSQL's protocol into messages, and reads their fields. */

import type {
  CommandCompleteMessage,
  DataRowMessage,
  NoticeMessage,
  NotificationResponseMessage,
  ParameterDescriptionMessage,
} from 'pg-protocol/dist/messages.js';
import { Parser } from 'pg-protocol/dist/parser.js';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import type { ByteStream } from '../byte-stream.ts';
import type { ByteRange } from './decoder.ts';
import { bufferOf } from './stream-buffer.ts';

/** A message: a letter, its length, and its fields. */
export interface PostgresMessage extends ByteRange {
  readonly type: string;
  readonly bytes: Buffer;
}

/** The server's messages whose fields are shown. */
interface ServerFields {
  C: CommandCompleteMessage;
  D: DataRowMessage;
  E: NoticeMessage;
  N: NoticeMessage;
  A: NotificationResponseMessage;
  t: ParameterDescriptionMessage;
}

/** A server's message is followed by the zeros that end its texts. Without them the parser would never stop. */
const finalZeros: Readonly<Record<string, number>> = { C: 1, A: 1, E: 2, N: 2 };
const headerBytes = 5;

/** Returns the messages from an offset on, up to the first that is incomplete or has none of the types. */
export function splitMessages(
  stream: ByteStream,
  offset: number,
  types: string,
  limit?: number,
): readonly PostgresMessage[] {
  const all = bufferOf(stream).subarray(0, limit);
  const messages: PostgresMessage[] = [];
  for (let start = offset; start + headerBytes <= all.length;) {
    const type = String.fromCharCode(all[start] as number);
    const end = start + 1 + all.readUInt32BE(start + 1);
    if (!types.includes(type) || end < start + headerBytes || end > all.length) break;
    messages.push({ type, start, end, bytes: all.subarray(start, end) });
    start = end;
  }
  return messages;
}

/** Reads a message of a server. @throws RangeError if it is malformed */
export function serverFields<Type extends keyof ServerFields>(
  _type: Type,
  message: PostgresMessage,
): ServerFields[Type] {
  const { type, bytes } = message;
  const zeros = bytes.subarray(bytes.length - (finalZeros[type] ?? 0));
  const lacksPayload = type === 'A' && bytes.indexOf(0, headerBytes + 4) >= bytes.length - 1;
  if (zeros.some((byte) => byte !== 0) || lacksPayload || bytes.length < headerBytes + (type === 'A' ? 6 : 1))
    throw new RangeError('a text has no end');
  let fields: unknown;
  new Parser().parse(bytes, (parsed) => {
    fields = parsed;
  });
  return fields as ServerFields[Type];
}

/** Reads the fields of a client's message, for which the library has no parser. Its methods throw a RangeError at the end. */
export class FieldReader {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = headerBytes) {
    this.#bytes = bytes;
    this.#at = at;
  }

  text(): string {
    const end = this.#bytes.indexOf(0, this.#at);
    if (end < 0) throw new RangeError('a text has no end');
    return decodeBytes(this.#take(end + 1 - this.#at).subarray(0, -1));
  }

  int16(): number {
    return this.#take(2).readUInt16BE();
  }

  int32(): number {
    return this.#take(4).readInt32BE();
  }

  /** Reads a length and as many bytes; null stands for SQL's NULL. */
  value(): Buffer | null {
    const length = this.int32();
    return length < 0 ? null : this.#take(length);
  }

  /** Reads a count and as many items. */
  list<Item>(read: () => Item): Item[] {
    return Array.from({ length: this.int16() }, read);
  }

  #take(length: number): Buffer {
    if (this.#at + length > this.#bytes.length) throw new RangeError('a message is shorter than its fields');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }
}
