/** The values that a rerun tries instead of a switch or an amount. */

import { formatDuration, parseDuration } from '../../../protocol/flags.ts';
import { formatQuantity, isQuantity, parseQuantity } from '../../../protocol/kubernetes/quantity.ts';

export type SettingValue = string | number | boolean;

export interface OtherValue {
  readonly value: SettingValue;
  /** The lower, the sooner it is tried. */
  readonly rank: number;
}

/** A large step shows most effects. A small one is for amounts that the large one makes too large or too small. */
const factors = [
  { factor: 4, rank: 0.5 },
  { factor: 1 / 4, rank: 1 },
  { factor: 2, rank: 2.5 },
  { factor: 1 / 2, rank: 3 },
];

/** Returns the opposite of a switch, or higher and lower amounts in the same form. `500m` is a duration unless it is said to be a quantity. */
export function otherValuesOf(value: unknown, isOfQuantity = false): OtherValue[] {
  if (typeof value === 'boolean') return [{ value: !value, rank: 0 }];
  if (value === 'true' || value === 'false') return [{ value: String(value === 'false'), rank: 0 }];
  const found = new Map<SettingValue, OtherValue>();
  for (const { factor, rank } of factors) {
    const other = isOfQuantity ? scaleQuantity(value, factor) : scale(value, factor);
    if (other !== undefined && String(other) !== String(value) && !found.has(other))
      found.set(other, { value: other, rank });
  }
  return [...found.values()];
}

/** Returns whether a value is a number, a quantity or a duration. */
export function isAmount(value: SettingValue | null): boolean {
  return /^-?\d/.test(String(value));
}

function scale(value: unknown, factor: number): SettingValue | undefined {
  if (typeof value === 'number') return scaleNumber(value, factor);
  if (typeof value !== 'string') return undefined;
  if (/^\d{1,9}$/.test(value)) return String(scaleNumber(Number(value), factor));
  if (/^\d{1,3}%$/.test(value)) return `${Math.min(100, scaleNumber(Number.parseInt(value, 10), factor))}%`;
  const ms = parseDuration(value);
  return ms ? formatDuration(ms * factor) : undefined;
}

function scaleNumber(value: number, factor: number): number {
  if (value === 0) return factor > 1 ? 1 : 0;
  return Number.isInteger(value) ? Math.trunc(value * factor) : value * factor;
}

function scaleQuantity(value: unknown, factor: number): string | undefined {
  if (!isQuantity(value)) return undefined;
  const { nano, format } = parseQuantity(value);
  const milli = Math.ceil(Number(nano / 1_000_000n) * factor);
  return formatQuantity({ nano: BigInt(milli) * 1_000_000n, format });
}
