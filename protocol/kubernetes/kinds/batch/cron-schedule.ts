/** Cron schedules, with the syntax and the next times of robfig/cron's standard parser. */

import { ownField } from '../../../copy-object.ts';
import { parseDuration } from '../../../flags.ts';
import { civilFromDays, dayNames, monthNames, weekdayOf } from '../../../time.ts';
import { quoted } from '../../field-errors.ts';
import type { TimeZone } from './time-zones.ts';

/** A schedule: a fixed interval, or the minutes that match all fields. */
export type CronSchedule = { readonly everyMs: number } | Fields;

interface Fields {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly days: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  readonly weekdays: ReadonlySet<number>;
  /** Whether the day of the month or that of the week is enough, because both are set. */
  readonly isEitherDay: boolean;
}

interface Field {
  readonly least: number;
  readonly most: number;
  readonly names: readonly string[];
}

/** Minute, hour, day of the month, month, day of the week. */
const fields: readonly Field[] = [
  { least: 0, most: 59, names: [] },
  { least: 0, most: 23, names: [] },
  { least: 1, most: 31, names: [] },
  { least: 1, most: 12, names: monthNames },
  { least: 0, most: 6, names: dayNames },
];
const descriptors: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

/** Parses a schedule. @throws RangeError with the parser's message */
export function parseSchedule(text: string): CronSchedule {
  if (text.startsWith('@')) {
    const descriptor = ownField(descriptors, text);
    return descriptor === undefined ? readInterval(text) : parseSchedule(descriptor);
  }
  const parts = text.split(/\p{White_Space}+/u).filter((part) => part !== '');
  if (parts.length !== fields.length) {
    throw new RangeError(`expected exactly ${fields.length} fields, found ${parts.length}: [${parts.join(' ')}]`);
  }
  const [minutes, hours, days, months, weekdays] = parts.map((part, i) => readField(part, fields[i] as Field)) as [
    Set<number>,
    Set<number>,
    Set<number>,
    Set<number>,
    Set<number>,
  ];
  const isEitherDay = !isAny(parts[2] ?? '') && !isAny(parts[4] ?? '');
  return { minutes, hours, days, months, weekdays, isEitherDay };
}

function readInterval(text: string): CronSchedule {
  const every = /^@every (.*)$/s.exec(text);
  if (every === null) throw new RangeError(`unrecognized descriptor: ${text}`);
  const duration = String(every[1]);
  const ms = parseDuration(duration);
  // Go counts nanoseconds in 64 bits.
  if (ms === undefined || Math.abs(ms) * 1e6 >= 2 ** 63)
    throw new RangeError(`failed to parse duration ${text}: time: ${durationProblem(duration)}`);
  return { everyMs: Math.max(1000, Math.floor(ms / 1000) * 1000) };
}

/** Returns what is wrong with a duration, in the words of Go's `time.ParseDuration`. */
function durationProblem(text: string): string {
  const [valid = ''] = /^[-+]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h)(?=[\d.]|$))*/.exec(text) ?? [];
  const unit = /^(?:\d+(?:\.\d*)?|\.\d+)([^\d.]*)/.exec(text.slice(valid.length))?.[1];
  if (unit === undefined) return `invalid duration ${quoted(text)}`;
  const problem = unit === '' ? 'missing unit' : `unknown unit ${quoted(unit)}`;
  return `${problem} in duration ${quoted(text)}`;
}

/** Returns whether a field matches everything: a range begins with a star and has no step. */
function isAny(part: string): boolean {
  return part.split(',').some((range) => /^[*?](-[^/]*)?(\/\+?0*1)?$/.test(range));
}

function readField(part: string, field: Field): Set<number> {
  const values = new Set<number>();
  for (const range of part.split(',')) {
    if (range === '') continue;
    const [first, last, step] = readRange(range, field);
    for (let value = first; value <= last; value += step) values.add(value);
  }
  return values;
}

function readRange(range: string, field: Field): [first: number, last: number, step: number] {
  const [span = '', step, ...more] = range.split('/');
  const [low = '', high, ...further] = span.split('-');
  const isStar = low === '*' || low === '?';
  const first = isStar ? field.least : readNumber(low, field);
  if (!isStar && further.length > 0) throw new RangeError(`too many hyphens: ${range}`);
  const end = isStar ? field.most : high === undefined ? first : readNumber(high, field);
  if (more.length > 0) throw new RangeError(`too many slashes: ${range}`);
  const by = step === undefined ? 1 : readNumber(step, { ...field, names: [] });
  const last = step !== undefined && high === undefined ? field.most : end;
  if (first < field.least)
    throw new RangeError(`beginning of range (${first}) below minimum (${field.least}): ${range}`);
  if (last > field.most) throw new RangeError(`end of range (${last}) above maximum (${field.most}): ${range}`);
  if (first > last) throw new RangeError(`beginning of range (${first}) beyond end of range (${last}): ${range}`);
  if (by === 0) throw new RangeError(`step of range should be a positive number: ${range}`);
  return [first, last, by];
}

function readNumber(text: string, field: Field): number {
  const named = field.names.findIndex((name) => name.toLowerCase() === text.toLowerCase());
  if (named >= 0) return named + field.least;
  const value = /^[-+]?\d+$/.test(text) ? BigInt(text.replace('+', '')) : undefined;
  if (value === undefined || BigInt.asIntN(64, value) !== value) {
    const problem = value === undefined ? 'invalid syntax' : 'value out of range';
    throw new RangeError(`failed to parse int from ${text}: strconv.Atoi: parsing ${quoted(text)}: ${problem}`);
  }
  if (value < 0n) throw new RangeError(`negative number (${value}) not allowed: ${text}`);
  return Number(value);
}

const minuteMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 86_400_000;
/** A time that does not come within five years, such as 31 February, never does. */
const maxYears = 5;

/**
 * Returns the next time of a schedule in ms; undefined if there is none.
 *
 * When clocks go forward, the skipped times do not come. When they go back, the repeated times come twice.
 */
export function nextTime(schedule: CronSchedule, afterMs: number, zone: TimeZone): number | undefined {
  if ('everyMs' in schedule) return Math.floor(afterMs / 1000) * 1000 + schedule.everyMs;
  // A field of commas alone matches nothing.
  if (schedule.minutes.size === 0 || schedule.hours.size === 0) return undefined;
  let ms = (Math.floor(afterMs / minuteMs) + 1) * minuteMs;
  const lastYear = dateAt(ms, zone).year + maxYears;
  // Only the first step begins at a full hour of the clock. It matters where clocks change by half an hour.
  let isStepped = false;
  for (;;) {
    const localMs = ms + zone(ms);
    const date = dateAt(ms, zone);
    if (date.year > lastYear) return undefined;
    if (!matchesDay(schedule, date)) ms = nextDay(ms, zone) + (isStepped ? localMs % hourMs : 0);
    else if (!schedule.hours.has(Math.floor(localMs / hourMs) % 24)) ms += hourMs - (isStepped ? 0 : localMs % hourMs);
    else if (!schedule.minutes.has(Math.floor(localMs / minuteMs) % 60)) ms += minuteMs;
    else return ms;
    isStepped = true;
  }
}

interface LocalDate {
  readonly year: number;
  readonly month: number;
  readonly day: number;
  /** Sunday is 0. */
  readonly weekday: number;
}

function dateAt(ms: number, zone: TimeZone): LocalDate {
  const days = Math.floor((ms + zone(ms)) / dayMs);
  return { ...civilFromDays(days), weekday: weekdayOf(days) };
}

function matchesDay({ months, days, weekdays, isEitherDay }: Fields, { month, day, weekday }: LocalDate): boolean {
  if (!months.has(month)) return false;
  return isEitherDay ? days.has(day) || weekdays.has(weekday) : days.has(day) && weekdays.has(weekday);
}

/** Returns the start of the next day, which is not always at midnight, nor after 24 hours. */
function nextDay(ms: number, zone: TimeZone): number {
  const timeOfDay = (at: number) => (at + zone(at)) % dayMs;
  const next = ms + dayMs - timeOfDay(ms);
  const off = timeOfDay(next);
  if (off > dayMs / 2) return next + dayMs - off;
  return off > 0 && timeOfDay(next - off) === 0 ? next - off : next;
}
