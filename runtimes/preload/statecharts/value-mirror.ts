/** The copy of a program's value, kept up to date by its changes. A use of a part that it lacks is noted, and throws. */

import { type SavedObject, SavesItself } from '../../../engine/saves-itself.ts';
import { builtInClasses, builtInSymbols, type ObjectKind, type ValueChanges, type ValuePart } from './value-changes.ts';

/** The use of something that could not be copied. */
export interface UncopiedRead {
  /** The keys that lead to it from the root. */
  readonly path: readonly unknown[];
  /** Completes its path: `is a function`. */
  readonly why: string;
}

class MirroredObject {
  /** Primitive values, and other mirrored objects. */
  parts: unknown[] = [];
  /** What is filled with the parts, and what readers get. */
  target: object = {};
  value: unknown;
  readonly kind: ObjectKind;
  readonly label: string;

  constructor(kind: ObjectKind, label: string) {
    this.kind = kind;
    this.label = label;
  }
}

const partless: readonly ObjectKind[] = ['function', 'symbol', 'uncopied'];
const getter = Symbol('getter');
const emptyObjects: Partial<Record<ObjectKind, () => object>> = {
  array: () => [],
  set: () => new Set(),
  map: () => new Map(),
  date: () => new Date(0),
};

export class ValueMirror extends SavesItself {
  readonly #objects = new Map<number, MirroredObject>();
  /** Those whose values lack their latest parts. Nothing is built until somebody reads. */
  readonly #outdated = new Set<MirroredObject>();
  #root: MirroredObject | undefined;
  #read: UncopiedRead | undefined;
  #isEdited = false;

  apply({ root, made, edits, dropped }: ValueChanges): void {
    const fresh = new Set(made.map(([id]) => id));
    for (const [id, kind, label] of made) this.#objects.set(id, this.#make(kind, label));
    for (const [id, like, start, removed, added] of edits) {
      const object = this.#at(id);
      const { parts } = this.#at(like);
      const decoded = added.map((part) => this.#decode(part));
      this.#setParts(object, parts.slice(0, start).concat(decoded, parts.slice(start + removed)));
      this.#isEdited ||= id !== root && !fresh.has(id);
    }
    for (const id of dropped) {
      this.#outdated.delete(this.#at(id));
      this.#objects.delete(id);
    }
    this.#root = this.#at(root);
  }

  save(): SavedObject {
    const saved = [...this.#objects].map(([id, object]) => ({ id, object, parts: object.parts }));
    const root = this.#root;
    const isEdited = this.#isEdited;
    const restore = () => {
      this.#objects.clear();
      this.#outdated.clear();
      for (const { id, object, parts } of saved) {
        this.#objects.set(id, object);
        this.#setParts(object, parts);
      }
      this.#root = root;
      this.#isEdited = isEdited;
    };
    return { restore };
  }

  #setParts(object: MirroredObject, parts: unknown[]): void {
    object.parts = parts;
    if (object.kind === 'bytes') this.#fillBytes(object);
    else if (!partless.includes(object.kind)) this.#outdated.add(object);
  }

  /** The copy as it is now. */
  get value(): unknown {
    for (const object of this.#outdated) this.#fill(object);
    this.#outdated.clear();
    return this.#root?.value;
  }

  /** Returns whether anything below the root has changed in place since the last call. */
  takeIsEdited(): boolean {
    const isEdited = this.#isEdited;
    this.#isEdited = false;
    return isEdited;
  }

  get hasUncopiedRead(): boolean {
    return this.#read !== undefined;
  }

  /** Returns the first use of something uncopied since the last call. */
  takeUncopiedRead(): UncopiedRead | undefined {
    const read = this.#read;
    this.#read = undefined;
    return read;
  }

  #at(id: number): MirroredObject {
    return this.#objects.get(id) as MirroredObject;
  }

  #decode(part: ValuePart): unknown {
    if (typeof part !== 'object' || part === null) return part;
    if (!('is' in part)) return this.#at(part[0]);
    if (part.is === 'getter') return getter;
    if (part.is === 'symbol') return builtInSymbols.get(part.text);
    if (part.is === 'bigint') return BigInt(part.text ?? '');
    return part.is === 'number' ? Number(part.text) : undefined;
  }

  #make(kind: ObjectKind, label: string): MirroredObject {
    const object = new MirroredObject(kind, label);
    object.target = emptyObjects[kind]?.() ?? {};
    object.value = object.target;
    if (kind === 'symbol') object.value = Symbol(label);
    else if (kind === 'uncopied') object.value = this.#standIn(object, {}, label);
    else if (kind === 'function') object.value = this.#standIn(object, () => {}, 'is a function');
    else if (kind === 'prototype') {
      // A claim's own class is never that of the copy, so `instanceof` would be false in silence.
      const why = 'has a class that "instanceof" and "for…in" cannot see (compare its constructor.name)';
      object.value = new Proxy(object.target, { getPrototypeOf: () => this.#refuse(object, [], why) });
    }
    return object;
  }

  /** Returns something that has an identity and a type, and nothing else. */
  #standIn(object: MirroredObject, target: object, why: string): unknown {
    const refuse = () => this.#refuse(object, [], why);
    const get = (_: object, key: unknown) => (key === 'name' && object.kind === 'function' ? object.label : refuse());
    return new Proxy(target, new Proxy({}, { get: (_, trap) => (trap === 'get' ? get : refuse) }));
  }

  #fill(object: MirroredObject): void {
    const { kind, target, parts } = object;
    if (target instanceof Date) target.setTime(parts[0] as number);
    else if (Array.isArray(target)) {
      target.length = parts.length;
      for (let i = 0; i < parts.length; i++) target[i] = contentOf(parts[i]);
    } else if (kind === 'set' || kind === 'map') {
      const collection = target as Set<unknown> & Map<unknown, unknown>;
      collection.clear();
      if (kind === 'set') for (const part of parts) collection.add(contentOf(part));
      else for (let i = 0; i < parts.length; i += 2) collection.set(contentOf(parts[i]), contentOf(parts[i + 1]));
    } else this.#fillFields(object);
  }

  #fillFields(object: MirroredObject): void {
    const { target, parts } = object;
    const prototype = typeof parts[0] === 'string' ? builtInClasses[parts[0]]?.prototype : contentOf(parts[0]);
    if (Object.getPrototypeOf(target) !== prototype) Object.setPrototypeOf(target, prototype as object | null);
    for (const key of Reflect.ownKeys(target)) Reflect.deleteProperty(target, key);
    for (let i = 1; i < parts.length; i += 3) {
      const key = parts[i] as PropertyKey;
      const content =
        parts[i + 2] === getter
          ? { get: () => this.#refuse(object, [key], 'is a getter') }
          : { value: contentOf(parts[i + 2]), writable: true };
      Object.defineProperty(target, key, { ...content, enumerable: parts[i + 1] as boolean, configurable: true });
    }
  }

  /** Typed arrays cannot change their length, so one that has done so is replaced, in all that hold it. */
  #fillBytes(object: MirroredObject): void {
    const { buffer } = Uint8Array.fromBase64(object.parts[0] as string);
    const { label, value } = object;
    if (ArrayBuffer.isView(value) && value.byteLength === buffer.byteLength) {
      new Uint8Array(value.buffer).set(new Uint8Array(buffer));
      return;
    }
    if (ArrayBuffer.isView(value))
      for (const other of this.#objects.values()) if (other.parts.includes(object)) this.#outdated.add(other);
    const typed = /^(Big)?(Int|Uint|Float)\d+(Clamped)?Array$/.test(label) ? Reflect.get(globalThis, label) : undefined;
    if (label === 'Buffer') object.value = Buffer.from(buffer);
    else
      object.value = typed ? new typed(buffer) : this.#standIn(object, {}, 'is of a class that extends a typed array');
  }

  #refuse(object: MirroredObject, keys: readonly unknown[], why: string): never {
    this.#read ??= { path: [...this.#pathTo(object), ...keys], why };
    throw new Error(`it has read what ${why}`);
  }

  /** Returns a shortest path. What a prototype has is named by the first object of its class. */
  #pathTo(wanted: MirroredObject): readonly unknown[] {
    const paths = new Map([[this.#root, [] as readonly unknown[]]]);
    for (const [object, path] of paths) {
      if (object === wanted) return path;
      object?.parts.forEach((part, i) => {
        if (part instanceof MirroredObject && !paths.has(part)) paths.set(part, [...path, ...keysAt(object, i)]);
      });
    }
    return [];
  }
}

function contentOf(part: unknown): unknown {
  return part instanceof MirroredObject ? part.value : part;
}

/** Returns the key of a part, or none for a prototype. */
function keysAt({ kind, parts }: MirroredObject, i: number): unknown[] {
  if (kind === 'array' || kind === 'set') return [i];
  if (kind === 'map') return [i % 2 === 0 || parts[i - 1] instanceof MirroredObject ? Math.floor(i / 2) : parts[i - 1]];
  return i === 0 ? [] : [parts[i - 2]];
}
