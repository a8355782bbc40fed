/** Reads the values that `ValueWriter` has written into one block. */

import { Unpackr } from 'msgpackr';
import { setField } from '../../protocol/copy-object.ts';
import { valueTags } from './layout.ts';

const unpackr = new Unpackr({ moreTypes: true });
/** Twice the depth of the deepest JSON that the API server accepts. */
const depthMax = 2_000;

/** Thrown for bytes that do not follow the format. */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

/**
 * Reads the values of one block. Objects that were shared when they were written are shared again, so do not change
 * them.
 */
export class ValueReader {
  readonly #bytes: Buffer;
  readonly #texts: readonly string[];
  readonly #shapes: readonly (readonly string[])[];
  protected readonly seen: object[] = [];
  protected at = 0;
  #depth = 0;

  constructor(bytes: Buffer, texts: readonly string[], shapes: readonly (readonly number[])[]) {
    this.#bytes = bytes;
    this.#texts = texts;
    this.#shapes = shapes.map((keys) => keys.map((id) => textAt(texts, id)));
  }

  get isAtEnd(): boolean {
    return this.at >= this.#bytes.length;
  }

  byte(): number {
    const value = this.#bytes[this.at++];
    if (value === undefined) throw new MalformedError('a record runs past the end of its block');
    return value;
  }

  uint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  }

  int(): number {
    const value = this.uint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  float(): number {
    if (this.at + 8 > this.#bytes.length) throw new MalformedError('a number runs past the end of its block');
    const value = this.#bytes.readDoubleLE(this.at);
    this.at += 8;
    return value;
  }

  text(): string {
    return textAt(this.#texts, this.uint());
  }

  value(): unknown {
    const kind = this.byte();
    if (kind >= valueTags.smallInt) return kind - valueTags.smallInt;
    switch (kind) {
      case valueTags.undefined:
        return undefined;
      case valueTags.null:
        return null;
      case valueTags.false:
        return false;
      case valueTags.true:
        return true;
      case valueTags.integer:
        return this.uint();
      case valueTags.negative:
        return -1 - this.uint();
      case valueTags.float:
        return this.float();
      case valueTags.text:
        return this.text();
      case valueTags.bytes:
        return this.#remember(Uint8Array.from(this.#raw()));
      case valueTags.msgpack:
        return this.#msgpack();
      default: {
        if (++this.#depth > depthMax) throw new MalformedError('a value is nested too deeply');
        const value = this.structure(kind);
        this.#depth--;
        return value;
      }
    }
  }

  protected structure(kind: number): unknown {
    switch (kind) {
      case valueTags.object:
        return this.#object();
      case valueTags.list:
        return this.#list();
      case valueTags.again:
        return this.#again();
      case valueTags.dictionary:
        return this.#dictionary();
      case valueTags.map:
        return this.#map();
      case valueTags.set:
        return this.#set();
      default:
        throw new MalformedError(`unknown value tag ${kind}`);
    }
  }

  #object(): object {
    const shape = this.#shapes[this.byte() | (this.byte() << 8)];
    if (shape === undefined) throw new MalformedError('an object has a shape that is not defined in its block');
    const value = this.#remember({} as Record<string, unknown>);
    for (const key of shape) setField(value, key, this.value());
    return value;
  }

  #dictionary(): object {
    const value = this.#remember({} as Record<string, unknown>);
    for (let left = this.uint(); left > 0; left--) setField(value, this.text(), this.value());
    return value;
  }

  #list(): unknown[] {
    const value: unknown[] = this.#remember([]);
    for (let left = this.uint(); left > 0; left--) value.push(this.value());
    return value;
  }

  #map(): Map<unknown, unknown> {
    const value = this.#remember(new Map<unknown, unknown>());
    for (let left = this.uint(); left > 0; left--) value.set(this.value(), this.value());
    return value;
  }

  #set(): Set<unknown> {
    const value = this.#remember(new Set<unknown>());
    for (let left = this.uint(); left > 0; left--) value.add(this.value());
    return value;
  }

  #again(): object {
    const value = this.seen[this.seen.length - this.distance()];
    if (value === undefined) throw new MalformedError('an object refers to one that is not in its block');
    return value;
  }

  /** Reads how many objects ago the one began that comes again. */
  protected distance(): number {
    return this.uint();
  }

  #msgpack(): unknown {
    const bytes = this.#raw();
    let value: unknown;
    try {
      value = unpackr.unpack(bytes);
    } catch {
      throw new MalformedError('a value is not valid MessagePack');
    }
    if (typeof value === 'object' && value !== null) this.#remember(value);
    return value;
  }

  #raw(): Buffer {
    const length = this.uint();
    if (this.at + length > this.#bytes.length) throw new MalformedError('bytes run past the end of their block');
    this.at += length;
    return this.#bytes.subarray(this.at - length, this.at);
  }

  #remember<T extends object>(value: T): T {
    this.seen.push(value);
    return value;
  }
}

function textAt(texts: readonly string[], id: number): string {
  const text = texts[id];
  if (text === undefined) throw new MalformedError('a string index is not defined in its block');
  return text;
}
