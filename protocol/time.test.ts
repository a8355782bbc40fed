import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  canonicalRfc3339,
  fromRfc3339,
  isEarlier,
  isRfc3339,
  toLocalRfc3339,
  toRfc3339,
  toRfc3339Micro,
} from './time.ts';

/** Times with a year of four digits. */
const times = fc.integer({ min: Date.UTC(1600, 0, 1), max: Date.UTC(9999, 11, 31) });

describe('a time in RFC 3339', () => {
  it('is formatted as Date does it, in whole seconds', async () => {
    await fc.assert(
      fc.property(times, (ms) => {
        expect(toRfc3339(ms)).toBe(new Date(Math.floor(ms / 1000) * 1000).toISOString().replace('.000Z', 'Z'));
      }),
    );
  });

  it('is parsed as Date does it', async () => {
    await fc.assert(
      fc.property(times, (ms) => {
        expect(fromRfc3339(new Date(ms).toISOString())).toBe(ms);
      }),
    );
  });

  it.each([2023, 2024, 2100])('is only on a day that the year %i has', (year) => {
    for (let month = 1; month <= 12; month++) {
      for (let day = 28; day <= 32; day++) {
        const text = `${year}-${String(month).padStart(2, '0')}-${day}T12:00:00Z`;
        expect(isRfc3339(text), text).toBe(new Date(Date.UTC(year, month - 1, day)).getUTCDate() === day);
      }
    }
  });

  it('can have microseconds', () => {
    expect(toRfc3339Micro(1_714_564_800_250)).toBe('2024-05-01T12:00:00.250000Z');
    expect(toRfc3339Micro(1_714_564_800_000.5)).toBe('2024-05-01T12:00:00.000500Z');
    expect(toRfc3339Micro(-1)).toBe('1969-12-31T23:59:59.999000Z');
    expect(fromRfc3339('2024-05-01T12:00:00.000500Z')).toBe(1_714_564_800_000.5);
  });

  it('can have any offset from UTC', () => {
    expect(fromRfc3339('2024-05-01T14:00:00+02:00')).toBe(fromRfc3339('2024-05-01T12:00:00Z'));
    expect(fromRfc3339('2024-05-01T06:30:00-05:30')).toBe(fromRfc3339('2024-05-01T12:00:00Z'));
  });

  it.each([
    ['2024-05-01T12:00:00Z', '2024-05-01T12:00:00Z', '2024-05-01T12:00:00.000000Z'],
    ['2024-05-01T12:00:00.000Z', '2024-05-01T12:00:00Z', '2024-05-01T12:00:00.000000Z'],
    ['2024-05-01T12:00:00+00:00', '2024-05-01T12:00:00Z', '2024-05-01T12:00:00.000000Z'],
    ['2024-04-30T23:30:00.123456789-12:30', '2024-05-01T12:00:00Z', '2024-05-01T12:00:00.123456Z'],
    ['2024-05-31T12:00:00.999999Z', '2024-05-31T12:00:00Z', '2024-05-31T12:00:00.999999Z'],
  ])('is written in one way, whoever has written %s', (text, seconds, microseconds) => {
    expect(canonicalRfc3339(text, 'seconds')).toBe(seconds);
    expect(canonicalRfc3339(text, 'microseconds')).toBe(microseconds);
  });

  it('supports leap days', () => {
    expect(toRfc3339(fromRfc3339('2000-02-29T00:00:00Z'))).toBe('2000-02-29T00:00:00Z');
    expect(isRfc3339('1900-02-29T00:00:00Z')).toBe(false);
    expect(isRfc3339('2023-02-29T00:00:00Z')).toBe(false);
  });

  it.each(['', 'now', '2024-05-01', '2024-05-01 12:00:00Z', '2024-13-01T12:00:00Z', '2024-05-01T24:00:00Z'])(
    'refuses %j',
    (text) => {
      expect(() => fromRfc3339(text)).toThrow(RangeError);
    },
  );
});

it('times are in the same order whether their texts or their values are compared', async () => {
  const forms = [
    toRfc3339,
    toRfc3339Micro,
    (ms: number) => toLocalRfc3339(ms, 7_200_000),
    (ms: number) => toLocalRfc3339(ms, -3_600_000),
  ];
  const form = fc.constantFrom(...forms);
  const stepMs = fc.constantFrom(0, 0.002, -0.002, 999, -1_000, 3_600_000, -86_400_000);
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: Date.UTC(2100, 0, 1) }), stepMs, form, form, (ms, step, first, second) => {
      const time = first(ms);
      const other = second(ms + step);
      expect(isEarlier(time, other)).toBe(fromRfc3339(time) < fromRfc3339(other));
    }),
    { seed: 1, numRuns: 2_000 },
  );
});
