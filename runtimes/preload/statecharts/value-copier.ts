/** Finds what has changed in a value of a program, also in place. For that it must compare all of it, so its work has limits. */

import { classify, getter, hasFields, partsOf, sizeOf } from './object-parts.ts';
import { builtInSymbols, type ObjectKind, type PartsEdit, type ValueChanges, type ValuePart } from './value-changes.ts';

/** In values: items, keys of a Map, and fields. What does not fit is not copied, the deepest objects first. */
export interface CopyLimits {
  /** Of one comparison. */
  readonly atOnce: number;
  /** Of all comparisons together, beyond what each may always have. So the work grows no faster than their number. */
  readonly reserve: number;
  readonly always: number;
}

export const copyLimits: CopyLimits = { atOnce: 1_000_000, reserve: 250_000_000, always: 2000 };

/** An object as the other side has it. */
class SentObject {
  /** Primitive values, and other sent objects. */
  parts: readonly unknown[] = [];
  /** The last comparison that has reached it. */
  round = 0;
  /** The parts with their real values, as they were last found. */
  found: readonly unknown[] = [];
  /** Whether none of its parts is an object. */
  isLeaf = false;
  /** For a new one: that whose place it has taken. A list that is replaced by a longer one is sent as the difference. */
  like: SentObject | undefined;
  /** For one that was too large: its size. */
  excess = 0;
  readonly id: number;
  readonly kind: ObjectKind;

  constructor(id: number, kind: ObjectKind) {
    this.id = id;
    this.kind = kind;
  }
}

/** To send a value costs as much as to compare so many. */
const sendingCost = 10;

export class ValueCopier {
  readonly #limits: CopyLimits;
  readonly #sent = new Map<object | symbol, SentObject>();
  #reserve: number;
  #lastId = 0;
  #round = 0;
  /** The state of one comparison. */
  #room = 0;
  #reachedCount = 0;
  #queued: SentObject[] = [];
  #made: [number, ObjectKind, string][] = [];
  #dropped: number[] = [];

  constructor(limits = copyLimits) {
    this.#limits = limits;
    this.#reserve = limits.reserve;
  }

  /** Returns the changes since the last call; undefined if there are none. */
  compare(value: object): ValueChanges | undefined {
    const { atOnce, always } = this.#limits;
    const room = Math.min(atOnce, always + Math.max(0, this.#reserve));
    this.#round++;
    this.#room = room;
    this.#reachedCount = 0;
    this.#queued = [];
    this.#made = [];
    this.#dropped = [];
    const root = this.#reach(value, undefined, false).id;
    const edits: PartsEdit[] = [];
    for (const object of this.#queued) edits.push(...this.#compareParts(object));
    this.#dropUnreached();
    const sentCount = edits.reduce((sum, [, , , , parts]) => sum + parts.length, 0);
    const cost = room - this.#room + sentCount * sendingCost;
    this.#reserve -= Math.max(0, cost - always);
    const isSame = edits.length + this.#made.length + this.#dropped.length === 0;
    return isSame ? undefined : { root, made: this.#made, edits, dropped: this.#dropped };
  }

  /** Returns what stands for an object, and queues its parts. `before` was in its place. */
  #reach(value: object | symbol, before: unknown, isPrototype: boolean): SentObject {
    const known = this.#sent.get(value);
    if (known?.round === this.#round) return known;
    if (known !== undefined && known.excess > this.#room) return this.#mark(known);
    if (known?.kind === 'record') {
      const size = sizeOf(known.found, 'record');
      if (size <= this.#room && hasFields(value as object, known.found)) {
        this.#room -= size;
        return known.isLeaf ? this.#mark(known) : this.#queue(known, known.found);
      }
    }
    return this.#read(value, known, before, isPrototype);
  }

  #read(value: object | symbol, known: SentObject | undefined, before: unknown, isPrototype: boolean): SentObject {
    const isKnown = known !== undefined && known.excess === 0;
    const [found, label] = isKnown ? [known.kind, ''] : classify(value);
    const kind = isPrototype && found === 'record' ? 'prototype' : found;
    const parts = partsOf(value as object, kind, this.#room);
    if (typeof parts !== 'number') this.#room = Math.max(0, this.#room - sizeOf(parts, kind));
    if (isKnown && typeof parts !== 'number') return this.#queue(known, parts);
    if (known !== undefined) this.#dropped.push(known.id);
    const made = new SentObject(++this.#lastId, typeof parts === 'number' ? 'uncopied' : kind);
    this.#sent.set(value, made);
    this.#made.push([made.id, made.kind, typeof parts === 'number' ? this.#whyTooLarge() : label]);
    if (typeof parts === 'number') made.excess = parts;
    else if (before instanceof SentObject && before.kind === kind) made.like = before;
    return this.#queue(made, typeof parts === 'number' ? [] : parts);
  }

  #queue(object: SentObject, parts: readonly unknown[]): SentObject {
    object.found = parts;
    this.#queued.push(object);
    return this.#mark(object);
  }

  #mark(object: SentObject): SentObject {
    object.round = this.#round;
    this.#reachedCount++;
    return object;
  }

  #whyTooLarge(): string {
    const { atOnce, reserve, always } = this.#limits;
    const count = (number: number) => number.toLocaleString('en-US');
    return this.#reserve + always >= atOnce
      ? `is beyond the ${count(atOnce)} values that the contexts of a process may have`
      : `is too large for so many steps: a process compares up to ${count(reserve)} values with their copies`;
  }

  #compareParts(object: SentObject): PartsEdit[] {
    const { found, like = object, kind } = object;
    const before = like.parts;
    const hasPrototype = kind === 'record' || kind === 'prototype';
    let parts: unknown[] | undefined;
    let start = 0;
    object.isLeaf = true;
    for (let i = 0; i < found.length; i++) {
      const value = found[i];
      const part = hasIdentity(value) ? this.#reach(value, before[i], hasPrototype && i === 0) : value;
      object.isLeaf &&= !(part instanceof SentObject);
      if (parts === undefined && i < before.length && Object.is(part, before[i])) start++;
      else {
        parts ??= before.slice(0, start);
        parts.push(part);
      }
    }
    object.like = undefined;
    if (parts === undefined && start === before.length && like === object) return [];
    parts ??= before.slice(0, start);
    object.parts = parts;
    // A queue loses items at its front while it gains some at its end.
    const shifted = start === 0 ? before.indexOf(parts[0]) : 0;
    if (shifted <= 0) return [editOf(object.id, like.id, before, parts)];
    return [[object.id, like.id, 0, shifted, []], editOf(object.id, object.id, before.slice(shifted), parts)];
  }

  #dropUnreached(): void {
    if (this.#sent.size === this.#reachedCount) return;
    this.#sent.forEach((object, value) => {
      if (object.round === this.#round) return;
      this.#sent.delete(value);
      this.#dropped.push(object.id);
    });
  }
}

/** Returns the edit that replaces what is between the common beginning and the common end of two lists. */
function editOf(id: number, like: number, before: readonly unknown[], parts: readonly unknown[]): PartsEdit {
  const commonMax = Math.min(parts.length, before.length);
  let start = 0;
  let kept = 0;
  while (start < commonMax && Object.is(parts[start], before[start])) start++;
  while (start + kept < commonMax && Object.is(parts.at(-1 - kept), before.at(-1 - kept))) kept++;
  return [id, like, start, before.length - kept - start, parts.slice(start, parts.length - kept).map(encodePart)];
}

function hasIdentity(value: unknown): value is object | symbol {
  if (typeof value === 'symbol') return value !== getter && builtInSymbols.get(value.description) !== value;
  return typeof value === 'function' || (typeof value === 'object' && value !== null);
}

function encodePart(part: unknown): ValuePart {
  if (part instanceof SentObject) return [part.id];
  if (part === undefined) return { is: 'undefined' };
  if (typeof part === 'symbol')
    return part === getter ? { is: 'getter' } : { is: 'symbol', text: `${part.description}` };
  if (typeof part === 'bigint') return { is: 'bigint', text: `${part}` };
  if (Object.is(part, -0)) return { is: 'number', text: '-0' };
  return typeof part === 'number' && !Number.isFinite(part) ? { is: 'number', text: `${part}` } : (part as ValuePart);
}
