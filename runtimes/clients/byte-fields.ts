/** The fields of TLS messages and HTTP/2 frames: numbers, and parts that begin with their length. */

/** Returns a number in so many bytes. */
export function numberOf(size: number, value: number): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.writeUIntBE(value, 0, size);
  return bytes;
}

/** Joins some parts, after their length in so many bytes. */
export function prefixed(size: number, ...parts: Uint8Array[]): Buffer {
  const all = Buffer.concat(parts);
  return Buffer.concat([numberOf(size, all.length), all]);
}

/** Reads one field after the other. */
export class FieldReader {
  rest: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.rest = bytes;
  }

  get isEmpty(): boolean {
    return this.rest.length === 0;
  }

  take(count: number): Uint8Array {
    const taken = this.rest.subarray(0, count);
    this.rest = this.rest.subarray(count);
    return taken;
  }

  number(size: number): number {
    return this.take(size).reduce((value, byte) => 256 * value + byte, 0);
  }

  /** Reads a part whose length has so many bytes. */
  part(size: number): FieldReader {
    return new FieldReader(this.take(this.number(size)));
  }
}
