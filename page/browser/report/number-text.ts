/** Numbers of a report with their units. */

import type { Distribution } from '../../../lab/runs/trial/summary.ts';

/** Writes a share from 0 to 1, rounded down, so that only a full success is 100%. */
export function formatPercent(share: number): string {
  const hundredths = Math.floor(share * 1e4 + 1e-6) / 100;
  return `${hundredths.toLocaleString('en')}%`;
}

/** Writes a duration: `450 ms`, `12.3 s`, `5 min 49 s`, `1 h 2 min`. JSON has null for one that never ended. */
export function formatLength(ms: number | null): string {
  if (ms === null || !Number.isFinite(ms)) return 'never';
  if (ms === 0) return '0 s';
  if (ms < 1000) return `${ms.toLocaleString('en', { maximumFractionDigits: ms < 100 ? 1 : 0 })} ms`;
  if (ms < 60_000) return `${(ms / 1000).toLocaleString('en', { maximumFractionDigits: 1 })} s`;
  const seconds = Math.round(ms / 1000);
  const hours = Math.floor(seconds / 3600);
  const minutes = Math.floor(seconds / 60) % 60;
  return hours > 0 ? `${hours} h ${minutes} min` : `${minutes} min ${seconds % 60} s`;
}

/** Writes a value of a measurement. */
export function formatValue(unit: Distribution['unit'], value: number | null): string {
  if (unit === 'number') return (value ?? 0).toLocaleString('en', { maximumSignificantDigits: 4 });
  return unit === 'share' ? formatPercent(value ?? 0) : formatLength(value);
}

/** Writes a number of things: `1 seed`, `3 seeds`. */
export function countOf(count: number, one: string, many = `${one}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? one : many}`;
}
