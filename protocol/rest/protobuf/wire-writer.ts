/** A writer of protobuf's wire format into one buffer. That of protobufjs makes an object for each value. */

/** Writes one message after the other. Its buffer is used again, and grows with the largest. */
export class WireWriter {
  #bytes = Buffer.allocUnsafe(initialBytes);
  #at = 0;

  /** Begins a message. */
  reset(): void {
    if (this.#bytes.length > keptBytes) this.#bytes = Buffer.allocUnsafe(initialBytes);
    this.#at = 0;
  }

  /** The message so far. It is valid until the next `reset`. */
  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  uint32(value: number): this {
    this.#reserve(5);
    const bytes = this.#bytes;
    let rest = value >>> 0;
    for (; rest > 127; rest >>>= 7) bytes[this.#at++] = (rest & 127) | 128;
    bytes[this.#at++] = rest;
    return this;
  }

  /** Writes an `int32` or an `int64`. A negative one takes ten bytes. */
  integer(value: number): this {
    if (value >>> 0 === value) return this.uint32(value);
    this.#reserve(10);
    const whole = BigInt(Math.trunc(Number(value) || 0));
    let rest = BigInt.asUintN(64, whole > largestInteger ? largestInteger : whole);
    for (; rest > 127n; rest >>= 7n) this.#bytes[this.#at++] = Number(rest & 127n) | 128;
    this.#bytes[this.#at++] = Number(rest);
    return this;
  }

  double(value: number): this {
    this.#reserve(8);
    this.#at = this.#bytes.writeDoubleLE(value, this.#at);
    return this;
  }

  string(text: string): this {
    const { length } = text;
    if (length < 128 && this.#writeShortAscii(text, length)) return this;
    const size = Buffer.byteLength(text);
    this.uint32(size).#reserve(size);
    this.#at += this.#bytes.write(text, this.#at);
    return this;
  }

  /** Most texts are such, and a call into Node costs more than this loop. */
  #writeShortAscii(text: string, length: number): boolean {
    this.#reserve(length + 1);
    const bytes = this.#bytes;
    let at = this.#at;
    bytes[at++] = length;
    for (let i = 0; i < length; i++) {
      const code = text.charCodeAt(i);
      if (code > 127) return false;
      bytes[at++] = code;
    }
    this.#at = at;
    return true;
  }

  bytes(content: Uint8Array): this {
    this.uint32(content.length).#reserve(content.length);
    this.#bytes.set(content, this.#at);
    this.#at += content.length;
    return this;
  }

  /** Begins an embedded message, with one byte for its length. Returns what `close` needs. */
  open(): number {
    return this.uint32(0).#at;
  }

  close(start: number): void {
    const length = this.#at - start;
    if (length < 128) {
      this.#bytes[start - 1] = length;
      return;
    }
    const more = Math.ceil((32 - Math.clz32(length)) / 7) - 1;
    this.#reserve(more + 5);
    this.#bytes.copyWithin(start + more, start, this.#at);
    this.#at = start - 1;
    this.uint32(length).#at += length;
  }

  #reserve(size: number): void {
    if (this.#at + size <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(2 * (this.#at + size));
    larger.set(this.written);
    this.#bytes = larger;
  }
}

const initialBytes = 16 * 1024;
const keptBytes = 1024 * 1024;
const largestInteger = 2n ** 63n - 1n;
