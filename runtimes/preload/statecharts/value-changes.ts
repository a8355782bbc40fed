/**
 * How a value travels from a program to the claims of a story, as JSON. It is a graph of numbered objects, each a list of
 * parts, so shared objects and cycles stay what they are. After the first time only changes are sent.
 */

/** What JSON has, the number of an object, or what JSON lacks. A `getter` stands for a value that only code could give. */
export type ValuePart =
  | null
  | boolean
  | number
  | string
  | readonly [id: number]
  | { readonly is: 'undefined' | 'getter' | 'number' | 'bigint' | 'symbol'; readonly text?: string };

/**
 * The parts of each kind of object:
 *
 * - `record` and `prototype`: its prototype, by name if that is built in; then each field's key, whether it is enumerable, and its value.
 * - `array` and `set`: the items. `map`: each key and its value. `date`: its time.
 * - `bytes`: the bytes in Base64. Its label is its class.
 * - `function` and `symbol`: none. The label is its name.
 * - `uncopied`: none. The label says why.
 */
export type ObjectKind =
  'record' | 'prototype' | 'array' | 'set' | 'map' | 'date' | 'bytes' | 'function' | 'symbol' | 'uncopied';

/** The parts of an object become those of the object `like`, which may be itself, with one stretch replaced. */
export type PartsEdit = readonly [id: number, like: number, start: number, removed: number, parts: ValuePart[]];

export interface ValueChanges {
  readonly root: number;
  readonly made: readonly (readonly [id: number, kind: ObjectKind, label: string])[];
  /** In the order in which they apply. */
  readonly edits: readonly PartsEdit[];
  /** The objects that the root no longer leads to. */
  readonly dropped: readonly number[];
}

/** The classes that both sides have. */
export const builtInClasses: Readonly<Record<string, { readonly prototype: object }>> = {
  Object,
  Error,
  AggregateError,
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
};

/** The symbols that both sides have, by their descriptions. */
export const builtInSymbols: ReadonlyMap<string | undefined, symbol> = new Map(
  [Symbol.iterator, Symbol.asyncIterator, Symbol.toPrimitive, Symbol.toStringTag].map((one) => [one.description, one]),
);
