/** The parser of JSON bodies. It looks for errors and duplicate fields only in texts that have some. */

import { keysOf } from '../../large-maps.ts';
import { examineJson, maxDepth } from './json-text.ts';

/** The result of reading a text in JSON or YAML. */
export interface ParsedText {
  readonly value: unknown;
  /** The paths of duplicate fields: `spec.replicas`, `spec.containers[0].image`. */
  readonly duplicates: readonly string[];
  /** The lines of the duplicate fields, if the text was read as YAML. */
  readonly duplicateLines?: readonly number[];
  /** The syntax error; undefined for a valid text. */
  readonly problem: string | undefined;
}

/** Parses a text, with the errors of Go's decoder. */
export function parseJson(text: string): ParsedText {
  const value = parseClean(text);
  if (value !== undefined) return { value, duplicates: [], problem: undefined };
  const { syntaxError, duplicates } = examineJson(text);
  const problem = syntaxError ?? findLongInteger(text);
  return { value: problem === undefined ? JSON.parse(text) : undefined, duplicates, problem };
}

/** Parses a valid text without duplicate fields and long integers; returns undefined for any other. */
function parseClean(text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const { fields, depth } = measureJson(text);
  // Of duplicate fields the value has only the last one.
  return depth <= maxDepth && countFields(value) === fields ? value : undefined;
}

const quote = 0x22;
const backslash = 0x5c;
const colon = 0x3a;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const openBracket = 0x5b;
const closeBracket = 0x5d;

/** Counts the fields of a valid text, and the levels of its objects and lists. */
function measureJson(text: string): { fields: number; depth: number } {
  let fields = 0;
  let depth = 0;
  let level = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === quote) i = endOfString(text, i);
    else if (code === colon) fields++;
    else if (code === openBrace || code === openBracket) depth = Math.max(depth, ++level);
    else if (code === closeBrace || code === closeBracket) level--;
  }
  return { fields, depth };
}

/** Returns where the string that begins at `start` ends. */
function endOfString(text: string, start: number): number {
  let end = start;
  let backslashes = 0;
  do {
    end = text.indexOf('"', end + 1);
    backslashes = 0;
    while (text.charCodeAt(end - 1 - backslashes) === backslash) backslashes++;
  } while (backslashes % 2 === 1);
  return end;
}

/** Counts the fields of a value. The result is no number if it has an integer that may not be exact. */
function countFields(value: unknown): number {
  if (typeof value === 'number') return Number.isInteger(value) && !Number.isSafeInteger(value) ? Number.NaN : 0;
  if (typeof value !== 'object' || value === null) return 0;
  let fields = 0;
  if (Array.isArray(value)) for (const item of value) fields += countFields(item);
  else for (const name of keysOf(value)) fields += 1 + countFields((value as Record<string, unknown>)[name]);
  return fields;
}

const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[-+.\deE]*/g;
const int64Limit = 2n ** 63n;

/**
 * Returns the error for an integer of 64 bits whose digits a JavaScript number cannot keep. Go reads larger ones as
 * floats.
 */
function findLongInteger(text: string): string | undefined {
  for (const [token] of text.matchAll(stringOrNumber)) {
    if (!/^-?\d{16,}$/.test(token) || String(Number(token)) === token) continue;
    const size = BigInt(token);
    if (size >= int64Limit || size < -int64Limit) continue;
    return `${token} is too large to be stored exactly: use at most ${Number.MAX_SAFE_INTEGER}, or a string`;
  }
  return undefined;
}
