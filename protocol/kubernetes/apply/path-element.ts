/** The elements of a path to a field, in normalized form: `f:name`, `k:{"port":80}`, `v:"value"`, `i:3`. */

import { compareTexts } from '../../texts.ts';
import { quoted } from '../field-errors.ts';
import { goJson, goPlain } from './go-json.ts';

/** Thrown when a path element is invalid. */
export class PathElementError extends Error {
  override readonly name = 'PathElementError';
}

/** A field that identifies the items of a list, and its value. */
export type KeyField = readonly [name: string, value: unknown];

/** Returns the element of an object's field, or of a map's key. */
export function fieldElement(name: string): string {
  return `f:${name}`;
}

/** Returns the element of an item in a list whose items are identified by some of their fields. */
export function keyElement(fields: readonly KeyField[]): string {
  const sorted = fields.length === 1 ? fields : [...fields].sort(([a], [b]) => compareTexts(a, b));
  return `k:{${sorted.map(([name, value]) => `${goJson(name)}:${goJson(value)}`).join(',')}}`;
}

/** Returns the element of an item in a set. */
export function valueElement(value: unknown): string {
  return `v:${goJson(value)}`;
}

/** Returns the element of an index in a list. */
export function indexElement(index: number): string {
  return `i:${index}`;
}

/** Returns the name in the element of a field, or undefined for other elements. */
export function fieldName(element: string): string | undefined {
  return element.startsWith('f:') ? element.slice(2) : undefined;
}

/** Returns whether an element is that of an item identified by some of its fields. */
export function isKeyElement(element: string): boolean {
  return element.startsWith('k:');
}

/**
 * Parses and normalizes an element from a client. Returns undefined for an unknown type of element.
 *
 * @throws PathElementError if the element is invalid.
 */
export function parseElement(text: string): string | undefined {
  if (text[1] !== ':') throw new PathElementError(`missing colon: ${text}`);
  const rest = text.slice(2);
  switch (text[0]) {
    case 'f':
      return text;
    case 'v':
      return valueElement(readJson(rest));
    case 'k':
      return keyElement(readKey(rest));
    case 'i':
      if (!/^[+-]?\d+$/.test(rest)) throw new PathElementError(`strconv.Atoi: parsing ${quoted(rest)}: invalid syntax`);
      return indexElement(Number(rest));
    default:
      return undefined;
  }
}

function readKey(text: string): KeyField[] {
  const fields = readJson(text);
  if (typeof fields !== 'object' || fields === null) throw new PathElementError(`not a key: ${text}`);
  return Object.entries(fields);
}

function readJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new PathElementError(`not JSON: ${text}`);
  }
}

/** Formats a path as in messages: `.spec.ports[port=80,protocol="TCP"].name`. */
export function formatPath(path: readonly string[]): string {
  return path.map(formatElement).join('');
}

/** Formats one element as in messages. */
export function formatElement(element: string): string {
  const rest = element.slice(2);
  switch (element[0]) {
    case 'f':
      return `.${rest}`;
    case 'k':
      return `[${readKey(rest)
        .map(([name, value]) => `${name}=${showValue(value)}`)
        .join(',')}]`;
    case 'v':
      return `[=${showValue(readJson(rest))}]`;
    default:
      return `[${rest}]`;
  }
}

function showValue(value: unknown): string {
  return typeof value === 'string' ? quoted(value) : goPlain(value);
}

/** An element with what it is sorted by. */
interface SortedElement {
  readonly text: string;
  readonly rank: number;
  /** The name of a field, the key of an item, or the value of an item or index. */
  readonly content: unknown;
}

const ranks = 'fkvi';

/** Sorts elements in Kubernetes's order: fields, items by key, items of sets, indexes. */
export function sortElements(elements: string[]): string[] {
  if (elements.length < 2) return elements;
  // Fields differ in their names alone, and texts are sorted fast.
  if (elements.every((element) => element.startsWith('f:'))) return elements.sort();
  const keys = simpleKeys(elements);
  if (keys !== undefined) return keys.values.sort().map((value) => `${keys.start}${value}"}`);
  const sorted = elements.map((text): SortedElement => {
    const rest = text.slice(2);
    const content = text[0] === 'f' ? rest : text[0] === 'k' ? readKey(rest) : readJson(rest);
    return { text, rank: ranks.indexOf(text[0] ?? ''), content };
  });
  return sorted.sort(compareElements).map(({ text }) => text);
}

/** Matches the key of an item that has one field with a text that needs no escapes. */
const simpleKey = /^(k:\{"[^"\\]*":")[^"\\]*"\}$/;

/** Returns the values of simple keys with the same field, as in most lists; undefined for any other elements. */
function simpleKeys(elements: readonly string[]): { start: string; values: string[] } | undefined {
  const start = simpleKey.exec(elements[0] ?? '')?.[1];
  if (start === undefined || !elements.every((element) => element.startsWith(start) && simpleKey.test(element)))
    return undefined;
  return { start, values: elements.map((element) => element.slice(start.length, -2)) };
}

function compareElements(a: SortedElement, b: SortedElement): number {
  if (a.rank !== b.rank) return a.rank - b.rank;
  return a.rank === 1
    ? compareKeys(a.content as KeyField[], b.content as KeyField[])
    : compareValues(a.content, b.content);
}

function compareKeys(a: readonly KeyField[], b: readonly KeyField[]): number {
  for (let i = 0; i < Math.min(a.length, b.length); i++) {
    const [leftName, left] = a[i] as KeyField;
    const [rightName, right] = b[i] as KeyField;
    const order = compareTexts(leftName, rightName) || compareValues(left, right);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

const valueRanks = ['number', 'string', 'boolean', 'object'];

function compareValues(a: unknown, b: unknown): number {
  const type = typeof a;
  if (type !== typeof b) return valueRanks.indexOf(type) - valueRanks.indexOf(typeof b);
  if (type === 'number' || type === 'boolean') return Number(a) - Number(b);
  return compareTexts(type === 'string' ? (a as string) : goJson(a), type === 'string' ? (b as string) : goJson(b));
}
