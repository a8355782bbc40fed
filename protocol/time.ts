/** Formatting and parsing of times as Kubernetes writes them: RFC 3339 in UTC. */

const msPerDay = 86_400_000;

/** Formats whole seconds, as `metav1.Time`: `2024-05-01T12:00:00Z`. Fractions are cut off. */
export function toRfc3339(ms: number): string {
  return formatSecond(Math.floor(ms / 1000)).text;
}

/** The last formatted second, cached because many timestamps fall into one. */
let last = { seconds: Number.NaN, start: '', text: '' };

function formatSecond(seconds: number): typeof last {
  if (seconds === last.seconds) return last;
  const start = dateAndTime(seconds);
  last = { seconds, start, text: `${start}Z` };
  return last;
}

/** Formats microseconds, as `metav1.MicroTime`: `2024-05-01T12:00:00.250000Z`. */
export function toRfc3339Micro(ms: number): string {
  const micros = Math.floor(ms * 1000);
  const seconds = Math.floor(micros / 1_000_000);
  return `${formatSecond(seconds).start}.${digits(micros - seconds * 1_000_000, 6)}Z`;
}

/** Formats whole seconds on clocks that are `aheadMs` ahead of UTC: `2024-05-01T14:00:00+02:00`. */
export function toLocalRfc3339(ms: number, aheadMs: number): string {
  if (aheadMs === 0) return toRfc3339(ms);
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  const offset = `${aheadMs < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}:${two(minutes % 60)}`;
  return toRfc3339(ms + aheadMs).replace('Z', offset);
}

/** The short English names of the days, from Sunday, and of the months. */
export const dayNames = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
export const monthNames = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Formats a time as in emails (RFC 1123): `Wed, 01 May 2024 12:00:00 +0000`. */
export function toRfc1123(ms: number): string {
  const days = Math.floor(ms / msPerDay);
  const { year, month, day } = civilFromDays(days);
  const time = toRfc3339(ms).slice(11, 19);
  return `${dayNames[weekdayOf(days)]}, ${two(day)} ${monthNames[month - 1]} ${digits(year, 4)} ${time} +0000`;
}

/** Returns the weekday of a day counted from 1970-01-01. Sunday is 0. */
export function weekdayOf(days: number): number {
  // 1970-01-01 was a Thursday.
  return (((days + 4) % 7) + 7) % 7;
}

const grammar = /^\d{4}-\d{2}-\d{2}[Tt]\d{2}:\d{2}:\d{2}(\.\d+)?(?:[Zz]|([+-]\d{2}:\d{2}))$/;

/**
 * Parses a time with any offset from UTC, and returns ms since the Unix epoch. @throws RangeError for an invalid text
 */
export function fromRfc3339(text: string): number {
  const parts = grammar.exec(text);
  if (parts === null) throw new RangeError(`"${text}" is not a time; write it as 2006-01-02T15:04:05Z`);
  const year = twoDigitsAt(text, 0) * 100 + twoDigitsAt(text, 2);
  const month = twoDigitsAt(text, 5);
  const day = twoDigitsAt(text, 8);
  const hour = twoDigitsAt(text, 11);
  const minute = twoDigitsAt(text, 14);
  const second = twoDigitsAt(text, 17);
  if (month < 1 || month > 12 || day < 1 || day > daysIn(year, month) || hour > 23 || minute > 59 || second > 59) {
    throw new RangeError(`"${text}" is not a time: a part of it is out of range`);
  }
  const offset = parts[2] ?? '+00:00';
  const offsetMinutes = (offset[0] === '-' ? -1 : 1) * (twoDigitsAt(offset, 1) * 60 + twoDigitsAt(offset, 4));
  const seconds = hour * 3600 + (minute - offsetMinutes) * 60 + second;
  // Kubernetes writes microseconds at most, so the rest is cut off.
  const micros = parts[1] === undefined ? 0 : Number(parts[1].slice(1, 7).padEnd(6, '0'));
  return daysFromCivil(year, month, day) * msPerDay + seconds * 1000 + micros / 1000;
}

function twoDigitsAt(text: string, at: number): number {
  return (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48;
}

/** Matches a time in UTC on a day that every year has. Nearly all are such times, and need no calendar. */
const plainTime =
  /^\d{4}-(?:(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31)T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?Z$/;
const secondsLength = '2006-01-02T15:04:05Z'.length;
const microLength = '2006-01-02T15:04:05.000000Z'.length;

/** Returns true only for a time that is written as Kubernetes stores it. One on 29 February needs a closer look. */
export function isPlainTime(text: string, unit: 'seconds' | 'microseconds'): boolean {
  return text.length === (unit === 'seconds' ? secondsLength : microLength) && plainTime.test(text);
}

/**
 * Returns a time as Kubernetes stores it, whatever its offset and fraction: in UTC, with whole seconds or with
 * microseconds. @throws RangeError for an invalid text
 */
export function canonicalRfc3339(text: string, unit: 'seconds' | 'microseconds'): string {
  if (isPlainTime(text, unit)) return text;
  const seconds = toRfc3339(fromRfc3339(text));
  if (unit === 'seconds') return seconds;
  // The digits are copied, because a number of ms is not exact to the microsecond.
  const fraction = /\.(\d{1,6})/.exec(text)?.[1] ?? '';
  return seconds.replace('Z', `.${fraction.padEnd(6, '0')}Z`);
}

/** Returns whether one time is earlier than another. Those of one plain form are in the order of their texts. */
export function isEarlier(time: string, other: string): boolean {
  const isAlike =
    time.length === other.length && time.length <= microLength && plainTime.test(time) && plainTime.test(other);
  return isAlike ? time < other : fromRfc3339(time) < fromRfc3339(other);
}

/** Returns whether a text is a time in RFC 3339. */
export function isRfc3339(text: string): boolean {
  if (plainTime.test(text)) return true;
  try {
    fromRfc3339(text);
    return true;
  } catch {
    return false;
  }
}

function dateAndTime(seconds: number): string {
  const days = Math.floor(seconds / 86_400);
  const rest = seconds - days * 86_400;
  const { year, month, day } = civilFromDays(days);
  const hour = Math.floor(rest / 3600);
  const minute = Math.floor(rest / 60) % 60;
  const second = rest % 60;
  return `${digits(year, 4)}-${two(month)}-${two(day)}T${two(hour)}:${two(minute)}:${two(second)}`;
}

function two(value: number): string {
  return value < 10 ? `0${value}` : String(value);
}

function digits(value: number, count: number): string {
  return String(value).padStart(count, '0');
}

/** Returns the number of days in a month. January is 1. */
export function daysIn(year: number, month: number): number {
  if (month === 2) return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
  return [4, 6, 9, 11].includes(month) ? 30 : 31;
}

/** Returns the days from 1970-01-01 to a date in the Gregorian calendar. Months and days begin with 1. */
export function daysFromCivil(year: number, month: number, day: number): number {
  // The year begins in March here, so that the leap day is its last day.
  const marchYear = month <= 2 ? year - 1 : year;
  const era = Math.floor(marchYear / 400);
  const yearOfEra = marchYear - era * 400;
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const dayOfEra = yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + dayOfYear;
  return era * 146_097 + dayOfEra - 719_468;
}

/** Returns the date of a day counted from 1970-01-01. */
export function civilFromDays(days: number): { year: number; month: number; day: number } {
  const shifted = days + 719_468;
  const era = Math.floor(shifted / 146_097);
  const dayOfEra = shifted - era * 146_097;
  const yearOfEra = Math.floor(
    (dayOfEra - Math.floor(dayOfEra / 1460) + Math.floor(dayOfEra / 36_524) - Math.floor(dayOfEra / 146_096)) / 365,
  );
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const marchMonth = Math.floor((5 * dayOfYear + 2) / 153);
  const day = dayOfYear - Math.floor((153 * marchMonth + 2) / 5) + 1;
  const month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9;
  return { year: yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, day };
}
