/** Timestamps and durations with nanoseconds, as Go parses and formats them. */

import { withoutTrailing } from '../../cut-text.ts';
import { civilFromDays, daysFromCivil, fromRfc3339, toRfc3339, weekdayOf } from '../../time.ts';
import { EvaluationError } from './evaluation-error.ts';
import { Duration, Timestamp } from './value.ts';

const second = 1_000_000_000n;
const units: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1_000n,
  µs: 1_000n,
  μs: 1_000n,
  ms: 1_000_000n,
  s: second,
  m: 60n * second,
  h: 3600n * second,
};
const maxInt64 = 2n ** 63n;

/** Parses a duration as Go's `time.ParseDuration`. Returns undefined if it is invalid. */
export function parseDuration(text: string): Duration | undefined {
  const [, sign, body = ''] = /^([-+]?)(.*)$/s.exec(text) ?? [];
  if (body === '0') return new Duration(0n);
  if (!/^(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+$/.test(body)) return undefined;
  let nanos = 0n;
  for (const [, whole = '', fraction = '', unit = ''] of body.matchAll(/(\d*)(?:\.(\d*))?(ns|us|µs|μs|ms|s|m|h)/gy)) {
    const scale = units[unit] ?? 1n;
    // More than 18 digits make a difference of less than a nanosecond, even in hours.
    const digits = fraction.slice(0, 18);
    nanos += BigInt(whole || '0') * scale + (BigInt(digits || '0') * scale) / 10n ** BigInt(digits.length);
  }
  const signed = sign === '-' ? -nanos : nanos;
  return signed >= maxInt64 || signed < -maxInt64 ? undefined : new Duration(signed);
}

/** Formats a duration in seconds, as CEL does. */
export function formatDuration({ nanos }: Duration): string {
  const size = nanos < 0n ? -nanos : nanos;
  return `${nanos < 0n ? '-' : ''}${size / second}${fractionOf(size % second)}s`;
}

/** Parses a timestamp in RFC 3339. Returns undefined if it is invalid. */
export function parseTimestamp(text: string): Timestamp | undefined {
  const withoutFraction = text.replace(/\.\d+/, '');
  try {
    const fraction = /\.(\d+)/.exec(text)?.[1] ?? '';
    const nanos = BigInt(fraction.slice(0, 9).padEnd(9, '0'));
    return new Timestamp(BigInt(fromRfc3339(withoutFraction)) * 1_000_000n + nanos);
  } catch {
    return undefined;
  }
}

/** Formats a timestamp in UTC. */
export function formatTimestamp({ nanos }: Timestamp): string {
  const { seconds, rest } = divideFloor(nanos);
  return toRfc3339(Number(seconds) * 1000).replace('Z', `${fractionOf(rest)}Z`);
}

function fractionOf(nanos: bigint): string {
  return nanos === 0n ? '' : `.${withoutTrailing(String(nanos).padStart(9, '0'), '0')}`;
}

function divideFloor(nanos: bigint): { seconds: bigint; rest: bigint } {
  const rest = ((nanos % second) + second) % second;
  return { seconds: (nanos - rest) / second, rest };
}

// The years 1 to 9999, in ns since the Unix epoch.
const firstMoment = -62_135_596_800n * second;
const lastMoment = 253_402_300_800n * second;

/** Returns a timestamp. @throws EvaluationError if it is outside of the years 1 to 9999. */
export function timestampAt(nanos: bigint): Timestamp {
  if (nanos < firstMoment || nanos >= lastMoment) throw new EvaluationError('timestamp overflow');
  return new Timestamp(nanos);
}

/** Returns a duration. @throws EvaluationError if it does not fit in 64 bits. */
export function durationOf(nanos: bigint): Duration {
  if (nanos >= maxInt64 || nanos < -maxInt64) throw new EvaluationError('duration overflow');
  return new Duration(nanos);
}

/** The calendar fields of a timestamp in a time zone. */
export interface CalendarParts {
  readonly year: number;
  /** From 0 to 11. */
  readonly month: number;
  /** The day of the month, from 1. */
  readonly day: number;
  readonly dayOfWeek: number;
  /** The day of the year, from 0. */
  readonly dayOfYear: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  readonly milli: number;
}

/**
 * Returns the calendar fields of a timestamp. `zone` is UTC or an offset such as `+02:00`. @throws EvaluationError for
 * any other zone.
 */
export function calendarParts({ nanos }: Timestamp, zone: string): CalendarParts {
  const { seconds, rest } = divideFloor(nanos + BigInt(offsetMinutes(zone)) * 60n * second);
  const secondOfDay = Number(((seconds % 86_400n) + 86_400n) % 86_400n);
  const days = (Number(seconds) - secondOfDay) / 86_400;
  const { year, month, day } = civilFromDays(days);
  return {
    year,
    month: month - 1,
    day,
    dayOfWeek: weekdayOf(days),
    dayOfYear: days - daysFromCivil(year, 1, 1),
    hour: Math.floor(secondOfDay / 3600),
    minute: Math.floor(secondOfDay / 60) % 60,
    second: secondOfDay % 60,
    milli: Number(rest / 1_000_000n),
  };
}

/** Returns the offset of a time zone, in minutes. */
function offsetMinutes(zone: string): number {
  if (zone === '' || zone === 'UTC' || zone === 'Z') return 0;
  const parts = /^([-+]?)(\d{2}):(\d{2})$/.exec(zone);
  if (parts === null) throw new EvaluationError(`unknown time zone ${zone}`);
  return (parts[1] === '-' ? -1 : 1) * (Number(parts[2]) * 60 + Number(parts[3]));
}
