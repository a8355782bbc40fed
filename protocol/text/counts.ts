/** Formats counts with their nouns, and shares. */

/** Formats a count with its noun: `no pod`, `1 pod`, `3 pods`. */
export function plural(count: number, one: string, many: string): string {
  return count === 0 ? `no ${one}` : `${count} ${count === 1 ? one : many}`;
}

/** Formats a share as a percentage. Anything below 1 stays below 100 %. */
export function formatPercent(share: number): string {
  if (Number.isNaN(share)) return '-';
  const text = (share * 100).toFixed(2);
  return `${text === '100.00' && share < 1 ? '99.99' : Number(text)}%`;
}

/** Formats how often something has happened: `once`, `3 times`. */
export function formatTimes(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}
