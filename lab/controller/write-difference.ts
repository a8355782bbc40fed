/** Finds the first write with which a controller left the course of the undisturbed runs. */

import { compareObjects, describeValue, type FieldMismatch } from './differences.ts';
import { describeCause, type WriteCause } from './heard-events.ts';
import type { JsonValue } from './stable-objects.ts';
import { renameKey, renameWrite, type VaryingName } from './varying-names.ts';

/** One of several equal writes. */
export interface NumberedWrite {
  readonly write: string;
  /** From 1. */
  readonly nth: number;
}

/** Numbers equal writes, in order. */
export function numberWrites(writes: readonly string[]): NumberedWrite[] {
  const counts = new Map<string, number>();
  return writes.map((write) => {
    const nth = (counts.get(write) ?? 0) + 1;
    counts.set(write, nth);
    return { write, nth };
  });
}

/** Formats a write: the first of its kind without a number. */
export function formatNumbered({ write, nth }: NumberedWrite): string {
  return nth === 1 ? write : `${write} #${nth}`;
}

/** A write of a controller, and what it has changed. */
export interface NotedWrite {
  /** `update configmaps/a-disk` */
  readonly write: string;
  /** The stable key of the object: `configmaps default/a-disk`. */
  readonly object: string;
  /** The changed fields by their paths, or the whole new object; null where it was deleted. */
  readonly effect: JsonValue;
  readonly cause: WriteCause;
}

/** The writes of undisturbed runs, and the fields that differ by themselves. */
interface ExpectedWrites {
  readonly noted: readonly (readonly NotedWrite[])[];
  readonly masked: ReadonlySet<string>;
  readonly varyingNames?: readonly VaryingName[];
}

/** Returns notes with `*` for the parts of names that vary. */
export function renameNotes(notes: readonly NotedWrite[], names: readonly VaryingName[]): NotedWrite[] {
  return notes.map((note) => ({
    ...note,
    write: renameWrite(note.write, names),
    object: renameKey(note.object, names),
  }));
}

/** A write that no undisturbed run has, or one that only they have. */
export interface WriteDifference {
  /** With its number: `update configmaps/a-disk #2`. */
  readonly write: string;
  readonly object: string;
  /** What it writes, and what the undisturbed runs write there; none where they have no such write. */
  readonly fields: readonly FieldMismatch[];
  /** Whether it never came. Then `cause` is what led to it in the first undisturbed run. */
  readonly isMissing?: true;
  readonly cause: WriteCause;
}

/**
 * Returns the first write from a place on that no undisturbed run has, or not so often; otherwise the first one that never
 * came. The number of writes of a status depends on how fast everybody is, so these count only if there is no other.
 */
export function findDifference(
  { noted, masked, varyingNames = [] }: ExpectedWrites,
  notes: readonly NotedWrite[],
  from: number,
): WriteDifference | undefined {
  const writes = renameNotes(notes, varyingNames);
  const isSame = (a: NotedWrite, b: NotedWrite) => a.write === b.write && compareEffects(a, b, masked).length === 0;
  const timesIn = (all: readonly NotedWrite[], one: NotedWrite) => all.filter((other) => isSame(one, other)).length;
  const isNew = (one: NotedWrite, i: number) =>
    i >= from && noted.every((run) => timesIn(run, one) < timesIn(writes.slice(0, i + 1), one));
  const isStatus = ({ write }: NotedWrite) => write.endsWith(' status');
  let place = writes.findIndex((one, i) => !isStatus(one) && isNew(one, i));
  if (place < 0) place = writes.findIndex((one, i) => isStatus(one) && isNew(one, i));
  const found = writes[place];
  const numbered = numberWrites(writes.map(({ write }) => write))[place];
  if (found === undefined || numbered === undefined) return findMissing(noted, writes, from);
  const expected = noted[0]?.filter(({ write }) => write === found.write)[numbered.nth - 1];
  return {
    write: formatNumbered(numbered),
    object: found.object,
    fields: expected === undefined ? [] : compareEffects(expected, found, masked),
    cause: found.cause,
  };
}

/** Returns the first write from a place on that all undisturbed runs have, and this one has not. */
function findMissing(
  [first = [], ...others]: readonly (readonly NotedWrite[])[],
  writes: readonly NotedWrite[],
  from: number,
): WriteDifference | undefined {
  const numbersOf = (run: readonly NotedWrite[]) => numberWrites(run.map(({ write }) => write)).map(formatNumbered);
  const written = new Set(numbersOf(writes));
  const known = others.map((run) => new Set(numbersOf(run)));
  const numbered = numbersOf(first);
  const place = numbered.findIndex(
    (write, i) => i >= from && !written.has(write) && known.every((run) => run.has(write)),
  );
  const missing = first[place];
  const write = numbered[place];
  if (missing === undefined || write === undefined) return undefined;
  return { write, object: missing.object, fields: [], isMissing: true, cause: missing.cause };
}

function compareEffects(a: NotedWrite, b: NotedWrite, masked: ReadonlySet<string>): readonly FieldMismatch[] {
  const [mismatch] = compareObjects({ [a.object]: a.effect }, { [a.object]: b.effect }, masked);
  return mismatch?.fields ?? [];
}

/** Describes a difference and what led to it, one thing a line. */
export function describeDifference(difference: WriteDifference): string[] {
  const { write, cause } = difference;
  return [`    differs:  ${write}   ${whatDiffers(difference)}`, `    cause:    ${describeCause(cause)}`];
}

function whatDiffers({ fields: [field], isMissing }: WriteDifference): string {
  if (isMissing === true) return 'never happened';
  if (field === undefined) return 'never happens without a fault';
  const path = field.path === '' ? '' : `${field.path} `;
  return `${path}${describeValue(field.actual)}, not ${describeValue(field.expected)}`;
}
