/** The formats of fields in records from outside, and the check that refuses a wrong one by name. */

import { parseDuration } from '../protocol/flags.ts';
import { byteCount, isQuantity, parseQuantity } from '../protocol/kubernetes/quantity.ts';
import { closestWord } from '../protocol/spelling.ts';
import { FaultError } from './fault-error.ts';

/** The format of a field: a check of its value, and a description of a valid one. */
export interface FieldFormat {
  readonly isValid: (value: unknown) => boolean;
  readonly description: string;
  readonly isNeeded?: boolean;
}

const isText = (value: unknown) => typeof value === 'string' && value !== '';
const isNumber = (value: unknown) => typeof value === 'number' && Number.isFinite(value);

const isPlaces = (value: unknown) => isText(value) || (Array.isArray(value) && value.length > 0 && value.every(isText));

const isPositiveQuantity = (text: string) => isQuantity(text) && parseQuantity(text).nano > 0n;

/** A clock must not stand still, and its timers cost work in proportion to its speed. */
const isDrift = (ppm: number) => ppm > -1e6 && ppm <= 1e8;

const matches = (pattern: RegExp) => (value: unknown) => typeof value === 'string' && pattern.test(value);

/** The common formats. */
export const fieldFormats = {
  text: { isValid: isText, description: 'a string' },
  flag: { isValid: (value) => typeof value === 'boolean', description: 'true or false' },
  ms: { isValid: (value) => isNumber(value) && (value as number) >= 0, description: 'a number of ms, 0 or more' },
  lastingMs: {
    isValid: (value) => isNumber(value) && (value as number) > 0,
    description: 'a number of ms, more than 0',
  },
  count: {
    isValid: (value) => Number.isSafeInteger(value) && (value as number) >= 0,
    description: 'a whole number, 0 or more',
  },
  span: {
    isValid: (value) => typeof value === 'string' && (parseDuration(value) ?? -1) >= 0,
    description: 'a duration such as 40s, 500ms or 1m30s',
  },
  share: { isValid: matches(/^(?:100|\d{1,2}(?:\.\d+)?)%$/), description: 'a percentage such as 5%' },
  byteRate: {
    isValid: (value) => matches(/^[^/]+\/s$/)(value) && isPositiveQuantity((value as string).slice(0, -'/s'.length)),
    description: 'an amount per second such as 100Ki/s',
  },
  drift: {
    isValid: (value) => matches(/^-?\d+(?:\.\d+)?ppm$/)(value) && isDrift(Number.parseFloat(value as string)),
    description: 'parts per million such as 200ppm or -200ppm, more than -1000000ppm and at most 100000000ppm',
  },
  places: { isValid: isPlaces, description: 'a machine, a zone, a host, an address, or a list of them' },
  assignments: {
    isValid: (value) => matches(/^[\w-]+=/)(value) || (value instanceof Object && !Array.isArray(value)),
    description: 'names with values, such as by=5s,times=3',
  },
  foundPods: {
    isValid: (value) => typeof value === 'object' && value !== null && Object.values(value).every(isPlaces),
    description: 'the addresses of containers, by the name of their pods',
  },
  pair: {
    isValid: (value) => Array.isArray(value) && value.length === 2 && value.every(isPlaces),
    description: 'a list with the two ends of a link',
  },
} as const satisfies Record<string, FieldFormat>;

/** Returns a format for a field that must be present. */
export function makeRequired(format: FieldFormat): FieldFormat {
  return { ...format, isNeeded: true };
}

/** Checks the fields of a record; `path` is the record's own place in error messages. @throws FaultError */
export function checkFields(path: string, record: unknown, fields: Readonly<Record<string, FieldFormat>>): void {
  if (typeof record !== 'object' || record === null || Array.isArray(record)) {
    throw new FaultError(path, 'is not an object', `give one with ${listNames(fields)}`);
  }
  for (const [name, value] of Object.entries(record)) {
    const format = Object.hasOwn(fields, name) ? fields[name] : undefined;
    const field = `${path}.${name}`;
    if (format === undefined) throw unknownField(field, name, fields);
    if (!format.isValid(value))
      throw new FaultError(field, `is ${JSON.stringify(value)}`, `give ${format.description}`);
  }
  for (const [name, { isNeeded, description }] of Object.entries(fields)) {
    if (isNeeded === true && !Object.hasOwn(record, name)) {
      throw new FaultError(`${path}.${name}`, 'is missing', `give ${description}`);
    }
  }
}

function unknownField(field: string, name: string, fields: Readonly<Record<string, FieldFormat>>): FaultError {
  const close = closestWord(name, Object.keys(fields));
  const fix = close === undefined ? `the fields are ${listNames(fields)}` : `did you mean "${close}"?`;
  return new FaultError(field, 'there is no such field', fix);
}

function listNames(fields: Readonly<Record<string, FieldFormat>>): string {
  return Object.keys(fields).join(', ');
}

/** Values by name, or the same as on a command line: `by=5s,times=3`. */
export type Assignments = string | Readonly<Record<string, unknown>>;

/** Parses valid assignments. A value can have commas. */
export function readAssignments(written: Assignments = {}): Readonly<Record<string, unknown>> {
  if (typeof written !== 'string') return written;
  return Object.fromEntries(written.split(/,(?=[\w-]+=)/).map((one) => one.split(/=(.*)/s, 2)));
}

/** Parses a valid duration, in ms. */
export function msOf(duration: string): number {
  return parseDuration(duration) ?? 0;
}

/** Parses a valid rate such as `100Ki/s`, in bytes per second. */
export function bytesPerSecondOf(rate: string): number {
  return byteCount(rate.slice(0, rate.indexOf('/')));
}
