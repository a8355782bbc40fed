/** Texts with `%s`, `%d` and the like, as `printf` of the shell and of awk formats them. */

import { checkCount } from '../../../kernel/files/limits.ts';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import { checkSize } from './script-limits.ts';

const placeholder = /%%|%([-0+ ]*)((?:[1-9]\d*)?)(?:\.(\d+))?([sbdiufgexXco])/g;

/** Returns how many values a format takes. */
export function valueCount(format: string): number {
  let count = 0;
  for (const [all] of format.matchAll(placeholder)) if (all !== '%%') count++;
  return count;
}

/** Formats values by a format. Missing values are empty. @throws LimitError */
export function formatText(format: string, values: readonly string[]): string {
  let next = 0;
  let bytes = 0;
  return format.replace(placeholder, (all, flags, width, precision, kind) => {
    if (all === '%%') return '%';
    const text = formatValue(values[next++] ?? '', kind, precision === undefined ? undefined : Number(precision));
    const size = Number(width || 0);
    bytes += Math.max(size, text.length);
    checkSize(bytes);
    if (flags.includes('-')) return text.padEnd(size);
    return flags.includes('0') && kind !== 's' ? text.padStart(size, '0') : text.padStart(size);
  });
}

function formatValue(value: string, kind: string, precision: number | undefined): string {
  if (kind === 's') return precision === undefined ? value : value.slice(0, precision);
  if (kind === 'b') return unescapeText(value);
  if (kind === 'c') return value.slice(0, 1);
  const number = Number.parseFloat(value) || 0;
  checkCount(precision ?? 0, 100, 'digits');
  if (kind === 'f') return number.toFixed(precision ?? 6);
  if (kind === 'e') return number.toExponential(precision ?? 6);
  if (kind === 'g') return String(Number(number.toPrecision(precision === 0 ? 1 : (precision ?? 6))));
  const whole = Math.trunc(number);
  if (kind === 'o') return whole.toString(8);
  if (kind === 'x' || kind === 'X') return kind === 'x' ? whole.toString(16) : whole.toString(16).toUpperCase();
  return String(whole);
}

/** Replaces escapes such as `\n`, `\033` and `\x1b`. */
export function unescapeText(text: string): string {
  return text.replace(/\\([abefnrtv\\])|(?:\\(?:x[\da-fA-F]{1,2}|0?[0-7]{1,3}))+/g, (all, letter?: string) => {
    if (letter !== undefined) return '\x07\b\x1b\f\n\r\t\v\\'.charAt('abefnrtv\\'.indexOf(letter));
    const codes = all.split('\\').slice(1);
    return decodeBytes(Uint8Array.from(codes, (code) => Number(code.startsWith('x') ? `0${code}` : `0o${code}`)));
  });
}
