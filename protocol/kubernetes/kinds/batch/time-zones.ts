/**
 * Time zones of the IANA database. The data is bundled, so it is the same on every machine and in every Node version.
 */

import database from 'tzdata' with { type: 'json' };
import { memoizeByObject } from '../../../memoize.ts';
import { civilFromDays, dayNames, daysFromCivil, monthNames, weekdayOf } from '../../../time.ts';

/** Returns how many ms the clocks of a zone are ahead of UTC at a time. */
export type TimeZone = (ms: number) => number;

/**
 * A line of a zone: minutes behind UTC, the rules for summer time (`-`: none; `1:00`: always), a name, and the end of
 * the line in ms, as the clocks of the zone showed it; null for the last line.
 */
type ZoneLine = readonly [behind: string, rules: string, name: string, until: string | null];
/**
 * A rule: in the years `from` to `to` (`only`, `max`), from a day on (`8`,
 * `Sun>=8`, `lastSun`), clocks are so many minutes ahead.
 */
type RuleLine = readonly [
  from: string,
  to: string,
  type: string,
  month: string,
  day: string,
  at: readonly [hour: string, minute: string, second: string, clock: string | null],
  save: string,
  letter: string,
];

const { zones, rules } = database as unknown as {
  readonly zones: Readonly<Record<string, readonly ZoneLine[] | string>>;
  readonly rules: Readonly<Record<string, readonly RuleLine[]>>;
};

const minuteMs = 60_000;
const dayMs = 86_400_000;
/** The last year for which rules without an end are computed. */
const lastYear = 2200;

/** UTC, which never changes. */
export const utc: TimeZone = () => 0;

/** Returns a zone by its exact name, such as `Europe/Berlin`; undefined for an unknown one. */
export function findZone(name: string): TimeZone | undefined {
  const found = Object.hasOwn(zones, name) ? zones[name] : undefined;
  return typeof found === 'string' ? findZone(found) : found && zoneOf(found);
}

/** The start of a period in which clocks are a fixed time ahead. */
interface ClockChange {
  readonly fromMs: number;
  readonly aheadMs: number;
}

const zoneOf = memoizeByObject((lines: readonly ZoneLine[]): TimeZone => {
  const changes = changesOf(lines);
  return (ms) => changes[indexAt(changes, ms)]?.aheadMs ?? 0;
});

/** Returns the index of the last change at or before a time. */
function indexAt(changes: readonly ClockChange[], ms: number): number {
  let low = 0;
  let high = changes.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((changes[middle]?.fromMs ?? 0) <= ms) low = middle;
    else high = middle - 1;
  }
  return low;
}

function changesOf(lines: readonly ZoneLine[]): ClockChange[] {
  const changes: ClockChange[] = [];
  let fromMs = Number.NEGATIVE_INFINITY;
  for (const [behind, ruleName, , until] of lines) {
    const standardMs = -Number(behind) * minuteMs;
    const saved = savedTimes(ruleName, standardMs);
    const first = saved[indexAt(saved, fromMs)]?.aheadMs ?? 0;
    changes.push({ fromMs, aheadMs: standardMs + first });
    const endMs = until === null ? Number.POSITIVE_INFINITY : endOf(Number(until), standardMs, saved);
    for (const one of saved) {
      if (one.fromMs > fromMs && one.fromMs < endMs) {
        changes.push({ fromMs: one.fromMs, aheadMs: standardMs + one.aheadMs });
      }
    }
    fromMs = endMs;
  }
  return changes;
}

/**
 * Returns the end of a line in UTC. The line has it in local time.
 * For a year alone, the data has its last day instead of the first.
 */
function endOf(untilMs: number, standardMs: number, saved: readonly ClockChange[]): number {
  const { year, month, day } = civilFromDays(untilMs / dayMs);
  const localMs = month === 12 && day === 31 && untilMs % dayMs === 0 ? daysFromCivil(year, 1, 1) * dayMs : untilMs;
  const endMs = localMs - standardMs;
  return endMs - (saved[indexAt(saved, endMs - 1)]?.aheadMs ?? 0);
}

/** Returns the changes of summer time: how much clocks are ahead of standard time, and from when. */
function savedTimes(ruleName: string, standardMs: number): readonly ClockChange[] {
  const none: ClockChange = { fromMs: Number.NEGATIVE_INFINITY, aheadMs: 0 };
  const always = /^(-?)(\d+):(\d+)$/.exec(ruleName);
  if (always !== null) {
    const minutes = Number(always[2]) * 60 + Number(always[3]);
    return [{ ...none, aheadMs: (always[1] === '-' ? -1 : 1) * minutes * minuteMs }];
  }
  const changes = [none];
  for (const { localMs, clock, aheadMs } of occurrences(rules[ruleName] ?? [])) {
    // The rule has local time, or standard time (s) or UTC (u, g, z).
    const wallMs = standardMs + (changes.at(-1)?.aheadMs ?? 0);
    const offsetMs = clock === null || clock === 'w' ? wallMs : clock === 's' ? standardMs : 0;
    changes.push({ fromMs: localMs - offsetMs, aheadMs });
  }
  return changes;
}

function occurrences(lines: readonly RuleLine[]) {
  return lines
    .flatMap(([from, to, , month, day, [hour, minute, second, clock], save]) => {
      const last = to === 'only' ? Number(from) : to === 'max' ? lastYear : Number(to);
      return Array.from({ length: last - Number(from) + 1 }, (_, i) => {
        const days = dayOf(Number(from) + i, monthNames.indexOf(month) + 1, day);
        const timeMs = (Number(hour) * 60 + Number(minute)) * minuteMs + Number(second) * 1000;
        return { localMs: days * dayMs + timeMs, clock, aheadMs: Number(save) * minuteMs };
      });
    })
    .sort((a, b) => a.localMs - b.localMs);
}

/** Returns the day of a rule in a month (`8`, `lastSun`, `Sun>=8` or `Sun<=25`), counted from 1970-01-01. */
function dayOf(year: number, month: number, day: string): number {
  const [, weekday = '', comparison = '', from] = /^(?:last)?([A-Z]..)?(>=|<=)?(\d*)$/.exec(day) ?? [];
  const isLast = day.startsWith('last');
  const base = isLast ? daysFromCivil(year, month + 1, 1) - 1 : daysFromCivil(year, month, Number(from));
  if (weekday === '') return base;
  const off = weekdayOf(base) - dayNames.indexOf(weekday);
  return isLast || comparison === '<=' ? base - ((off + 7) % 7) : base + ((7 - off) % 7);
}
