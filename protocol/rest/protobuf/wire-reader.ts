/** A reader for protobuf's wire format, with the error messages of Kubernetes's decoders. */

/** Thrown for bytes that are not valid protobuf. */
export class WireFormatError extends Error {}

/** The wire types of protobuf. */
export const wireType = { varint: 0, fixed64: 1, bytes: 2, groupStart: 3, groupEnd: 4, fixed32: 5 } as const;

const unexpectedEnd = 'unexpected EOF';
const overflow = 'proto: integer overflow';
const wrongLength = 'proto: negative length found during unmarshaling';

/** Reads values from bytes, in order. Every method throws a WireFormatError for invalid bytes. */
export class WireReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** Reads the tag of the next field. `message` is the name of its message, for errors. */
  tag(message: string): { number: number; wire: number } {
    const tag = this.#varint();
    const wire = wireOf(tag);
    // Go keeps only 32 bits of the number.
    const number = typeof tag === 'number' ? Math.floor(tag / 8) | 0 : Number(BigInt.asIntN(32, tag >> 3n));
    if (wire === wireType.groupEnd) throw new WireFormatError(`proto: ${message}: wiretype end group for non-group`);
    if (number <= 0) throw new WireFormatError(`proto: ${message}: illegal tag ${number} (wire type ${tag})`);
    return { number, wire };
  }

  /** Reads a 64-bit integer. Beyond 2^53 it returns the nearest JavaScript number. */
  int64(): number {
    const value = this.#varint();
    return typeof value === 'number' ? value : Number(BigInt.asIntN(64, value));
  }

  /** Reads a 64-bit integer. One whose digits a JavaScript number cannot keep is refused, as in JSON. */
  exactInt64(): number {
    const start = this.#at;
    const value = this.int64();
    if (Number.isSafeInteger(value)) return value;
    this.#at = start;
    const exact = BigInt.asIntN(64, BigInt(this.#varint()));
    if (String(value) === String(exact)) return value;
    throw new WireFormatError(`${exact} is too large to be stored exactly: use at most ${Number.MAX_SAFE_INTEGER}`);
  }

  int32(): number {
    const value = this.#varint();
    return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));
  }

  boolean(): boolean {
    return Number(this.#varint()) !== 0;
  }

  double(): number {
    const from = this.#at;
    this.#advance(8);
    return this.#bytes.readDoubleLE(from);
  }

  string(): string {
    const length = this.#length();
    const from = this.#at;
    this.#advance(length);
    return this.#bytes.toString('utf8', from, this.#at);
  }

  /** Returns a view of the bytes, not a copy. */
  bytes(): Buffer {
    const length = this.#length();
    const from = this.#at;
    this.#advance(length);
    return this.#bytes.subarray(from, this.#at);
  }

  /** Skips the value of an unknown field. */
  skip(wire: number): void {
    let depth = 0;
    let next = wire;
    for (;;) {
      if (next === wireType.varint) this.#varint();
      else if (next === wireType.fixed64) this.#advance(8);
      else if (next === wireType.bytes) this.#advance(this.#length());
      else if (next === wireType.groupStart) depth++;
      else if (next === wireType.groupEnd) depth--;
      else if (next === wireType.fixed32) this.#advance(4);
      else throw new WireFormatError(`proto: illegal wireType ${next}`);
      if (depth === 0) return;
      next = wireOf(this.#varint());
    }
  }

  /** Reads a varint of up to 64 bits. It returns a bigint only for more than 49 bits. */
  #varint(): number | bigint {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 7; i++) {
      const byte = this.#byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 128;
    }
    let large = BigInt(value);
    for (let shift = 49n; shift < 64n; shift += 7n) {
      const byte = this.#byte();
      large |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, large);
    }
    throw new WireFormatError(overflow);
  }

  #length(): number {
    const length = this.#varint();
    if (typeof length === 'bigint' && BigInt.asIntN(64, length) < 0n) throw new WireFormatError(wrongLength);
    return Number(length);
  }

  #byte(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw new WireFormatError(unexpectedEnd);
    this.#at++;
    return byte;
  }

  #advance(count: number): void {
    if (count > this.#bytes.length - this.#at) throw new WireFormatError(unexpectedEnd);
    this.#at += count;
  }
}

/** Returns the wire type of a tag, which is in its lowest three bits. */
function wireOf(tag: number | bigint): number {
  return typeof tag === 'number' ? tag % 8 : Number(tag & 7n);
}

/** The fields to read from a message: Go's name and the wire type, by number. */
export type SimpleFields = Readonly<Record<number, readonly [name: string, wire: 0 | 2]>>;

/** The value of such a field. */
export interface PlainValue {
  readonly bytes?: Buffer;
  readonly number?: number;
}

/**
 * Reads a small message of bytes and integers. If a field is repeated, the last value counts. @throws WireFormatError
 */
export function readPlain(
  message: string,
  bytes: Uint8Array,
  fields: SimpleFields,
): readonly (PlainValue | undefined)[] {
  const found: PlainValue[] = [];
  const from = new WireReader(bytes);
  while (!from.isAtEnd) {
    const { number, wire } = from.tag(message);
    const field = fields[number];
    if (field === undefined) from.skip(wire);
    else if (wire !== field[1]) throw new WireFormatError(`proto: wrong wireType = ${wire} for field ${field[0]}`);
    else found[number] = wire === wireType.bytes ? { bytes: from.bytes() } : { number: from.int64() };
  }
  return found;
}
