/**
 * Encodes plain data as bytes for one block. Strings, shapes of objects and repeated objects are written once.
 *
 * Messages share many objects and have few shapes, which general codecs do not use. This one takes a seventh of the
 * time of msgpackr for them, and a fifth of the size before compression (docs/reference/trace-format.md has the figures).
 */

import { Packr } from 'msgpackr';
import { shapesMax, valueTags } from './layout.ts';
import { WrittenObjects } from './written-objects.ts';

/**
 * The last string at some position, and its number in the block. The next string at that position is often the same.
 */
export interface LastText {
  text: string | undefined;
  id: number;
}

/** A node in the tree of shapes. The keys on the way to it are a shape once an object has ended here. */
interface ShapeNode extends LastText {
  /** The key that followed first, and the node after it. */
  key: string | undefined;
  next: ShapeNode | undefined;
  /** The nodes after all other keys. */
  others: Map<string, ShapeNode> | undefined;
  /** The number of the shape; -1 where no object has ended here. */
  shape: number;
  readonly above: ShapeNode | undefined;
  readonly last: string;
}

/** The most bytes that a tag and its number take. */
const numberBytesMax = 16;
const packr = new Packr({ moreTypes: true });

/** Encodes the values of one block. */
export class ValueWriter {
  #bytes = Buffer.allocUnsafe(64 * 1024);
  /** The length of `bytes`: to ask the buffer for it costs more than to write to it. */
  #size = this.#bytes.length;
  #at = 0;
  readonly #strings = new Map<string, number>();
  #texts: string[] = [];
  /** The length of all strings of the block. */
  textLength = 0;
  readonly #objects = new WrittenObjects();
  #root = node(undefined, '');
  #shapes: ShapeNode[] = [];

  /** Returns how many bytes are written. */
  get length(): number {
    return this.#at;
  }

  /** Returns the approximate memory of the block in bytes, with its strings. */
  get weight(): number {
    return this.#at + this.#texts.length * 24;
  }

  byte(value: number): void {
    if (this.#at === this.#size) this.#grow(1);
    this.#bytes[this.#at++] = value;
  }

  /** Writes a whole number from 0 to 2^53, with 7 bits in each byte, the lowest first. */
  uint(value: number): void {
    if (this.#at + numberBytesMax > this.#size) this.#grow(numberBytesMax);
    let rest = value;
    while (rest > 0x7fffffff) {
      this.#bytes[this.#at++] = (rest % 128) | 0x80;
      rest = Math.floor(rest / 128);
    }
    while (rest > 0x7f) {
      this.#bytes[this.#at++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#bytes[this.#at++] = rest;
  }

  /** Writes a whole number of up to 52 bits that may be negative. */
  int(value: number): void {
    this.uint(value < 0 ? -2 * value - 1 : 2 * value);
  }

  float(value: number): void {
    if (this.#at + 8 > this.#size) this.#grow(8);
    this.#at = this.#bytes.writeDoubleLE(value, this.#at);
  }

  /** Writes a string as its number in the block, and returns the number. */
  text(value: string): number {
    let id = this.#strings.get(value);
    if (id === undefined) {
      id = this.#texts.push(value) - 1;
      this.#strings.set(value, id);
      this.textLength += value.length;
    }
    this.uint(id);
    return id;
  }

  /** Writes a string as `text` does; faster where it equals the last one at its position. */
  textAgain(last: LastText, value: string): number {
    if (last.text === value) this.uint(last.id);
    else {
      last.id = this.text(value);
      last.text = value;
    }
    return last.id;
  }

  /**
   * Writes any plain data. An object that was written in this block before becomes a reference, so it must not have
   * changed.
   */
  value(value: unknown): void {
    if (this.#at + numberBytesMax > this.#size) this.#grow(numberBytesMax);
    switch (typeof value) {
      case 'string':
        this.#bytes[this.#at++] = valueTags.text;
        this.text(value);
        return;
      case 'number':
        this.#number(value);
        return;
      case 'boolean':
        this.#bytes[this.#at++] = value ? valueTags.true : valueTags.false;
        return;
      case 'object':
        if (value === null) this.#bytes[this.#at++] = valueTags.null;
        else this.#object(value);
        return;
      case 'bigint':
        this.#msgpack(value);
        return;
      default:
        this.#bytes[this.#at++] = valueTags.undefined;
    }
  }

  /**
   * Writes a value that may have changed since it was last written, or may change later, so no object in it counts as
   * written before. Within the value each object is written once, and shared objects are shared again when it is read.
   */
  changeable(value: unknown): void {
    this.#objects.forget();
    this.isolated(value);
  }

  /** Writes a value as `changeable` does, where no object that was written before it has changed. Those stay known. */
  isolated(value: unknown): void {
    this.#objects.isWhole = true;
    this.#objects.setAside(() => this.value(value));
    this.#objects.isWhole = false;
  }

  /** Returns the written bytes, valid until the next write, with the strings and shapes that they refer to. */
  finish(): { bytes: Buffer; texts: string[]; shapes: number[][] } {
    const shapes = this.#shapes.map((shape) => this.#keysOf(shape));
    return { bytes: this.#bytes.subarray(0, this.#at), texts: this.#texts, shapes };
  }

  /** Begins the next block. */
  clear(): void {
    this.#at = 0;
    this.#strings.clear();
    this.#texts = [];
    this.textLength = 0;
    this.#objects.clear();
    this.#root = node(undefined, '');
    this.#shapes = [];
  }

  #number(value: number): void {
    if ((value | 0) === value && !Object.is(value, -0)) {
      if (value >= 0 && value < valueTags.smallInt) {
        this.#bytes[this.#at++] = valueTags.smallInt + value;
        return;
      }
      this.#bytes[this.#at++] = value < 0 ? valueTags.negative : valueTags.integer;
      this.uint(value < 0 ? -1 - value : value);
      return;
    }
    this.#bytes[this.#at++] = valueTags.float;
    this.float(value);
  }

  #object(value: object): void {
    const ago = this.#objects.find(value);
    if (ago > 0) {
      this.#bytes[this.#at++] = valueTags.again;
      this.uint(ago);
      return;
    }
    const place = this.#objects.add(value);
    const start = this.#at;
    this.#structure(value);
    this.#objects.recordSize(value, place, this.#at - start);
  }

  #structure(value: object): void {
    if (Array.isArray(value)) {
      this.#bytes[this.#at++] = valueTags.list;
      this.uint(value.length);
      for (let i = 0; i < value.length; i++) this.value(value[i]);
      return;
    }
    const prototype = Object.getPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null) this.#special(value);
    else if (this.#shapes.length < shapesMax) this.#record(value as Record<string, unknown>);
    else this.#dictionary(value as Record<string, unknown>);
  }

  #record(value: Record<string, unknown>): void {
    this.#bytes[this.#at++] = valueTags.object;
    // The shape is known after the last key; then these two bytes are filled in.
    const place = this.#at;
    this.#at += 2;
    let shapeNode = this.#root;
    for (const key in value) {
      shapeNode = shapeNode.key === key ? (shapeNode.next as ShapeNode) : branch(shapeNode, key);
      const field = value[key];
      if (typeof field === 'string') {
        this.byte(valueTags.text);
        this.textAgain(shapeNode, field);
      } else this.value(field);
    }
    if (shapeNode.shape < 0) shapeNode.shape = this.#shapes.push(shapeNode) - 1;
    this.#bytes[place] = shapeNode.shape & 0xff;
    this.#bytes[place + 1] = shapeNode.shape >> 8;
  }

  #dictionary(value: Record<string, unknown>): void {
    this.#bytes[this.#at++] = valueTags.dictionary;
    const keys = Object.keys(value);
    this.uint(keys.length);
    for (const key of keys) {
      this.text(key);
      this.value(value[key]);
    }
  }

  #special(value: object): void {
    if (value instanceof Map) {
      this.#bytes[this.#at++] = valueTags.map;
      this.uint(value.size);
      for (const [key, item] of value) {
        this.value(key);
        this.value(item);
      }
    } else if (value instanceof Set) {
      this.#bytes[this.#at++] = valueTags.set;
      this.uint(value.size);
      for (const item of value) this.value(item);
    } else if (value instanceof Uint8Array) {
      this.#bytes[this.#at++] = valueTags.bytes;
      this.#raw(value);
    } else {
      this.#msgpack(value);
    }
  }

  #msgpack(value: unknown): void {
    this.byte(valueTags.msgpack);
    this.#raw(packr.pack(value));
  }

  #raw(bytes: Uint8Array): void {
    this.uint(bytes.length);
    if (this.#at + bytes.length > this.#size) this.#grow(bytes.length);
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  #keysOf(shape: ShapeNode): number[] {
    const keys: number[] = [];
    for (let at = shape; at.above !== undefined; at = at.above) {
      let id = this.#strings.get(at.last);
      if (id === undefined) {
        id = this.#texts.push(at.last) - 1;
        this.#strings.set(at.last, id);
      }
      keys.push(id);
    }
    return keys.reverse();
  }

  #grow(by: number): void {
    const larger = Buffer.allocUnsafe(this.#bytes.length * 2 + by);
    this.#bytes.copy(larger, 0, 0, this.#at);
    this.#bytes = larger;
    this.#size = larger.length;
  }
}

function node(above: ShapeNode | undefined, last: string): ShapeNode {
  return { key: undefined, next: undefined, others: undefined, shape: -1, above, last, text: undefined, id: 0 };
}

/** Returns the node after a key that is not the first one that followed. */
function branch(from: ShapeNode, key: string): ShapeNode {
  if (from.key === undefined) {
    from.key = key;
    from.next = node(from, key);
    return from.next;
  }
  from.others ??= new Map();
  let next = from.others.get(key);
  if (next === undefined) {
    next = node(from, key);
    from.others.set(key, next);
  }
  return next;
}
