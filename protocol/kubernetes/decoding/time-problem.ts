/** Why a text is no time, in the words of Go's `time.Parse`. */

import { daysIn } from '../../time.ts';
import { quoted } from '../field-errors.ts';

/** A part of the layout, what it matches, and the largest and smallest number that it may have. */
type LayoutPart = readonly [text: string, pattern: RegExp, name?: string, least?: number, most?: number];

const dateAndTime: readonly LayoutPart[] = [
  ['2006', /^\d{4}/],
  ['-', /^-/],
  ['01', /^\d{2}/, 'month', 1, 12],
  ['-', /^-/],
  ['02', /^\d{2}/],
  ['T', /^T/],
  ['15', /^\d{1,2}/, 'hour', 0, 23],
  [':', /^:/],
  ['04', /^\d{2}/, 'minute', 0, 59],
  [':', /^:/],
  ['05', /^\d{2}/, 'second', 0, 59],
];
const zone: LayoutPart = ['Z07:00', /^(?:Z|[+-]\d{2}:\d{2})/];
/** `metav1.Time` takes any fraction, `metav1.MicroTime` exactly six digits. */
const ofTime: readonly LayoutPart[] = [...dateAndTime, ['', /^(?:[.,]\d+)?/], zone];
const ofMicroTime: readonly LayoutPart[] = [...dateAndTime, ['.000000', /^[.,]\d{6}/], zone];

/** Returns why a text is no time; undefined if it is one. */
export function timeProblem(text: string, isMicro: boolean): string | undefined {
  const parts = isMicro ? ofMicroTime : ofTime;
  let rest = text;
  for (const [part, pattern, name, least = 0, most = 0] of parts) {
    const [found] = pattern.exec(rest) ?? [];
    if (found === undefined) {
      const layout = parts.map(([one]) => one).join('');
      return `parsing time ${quoted(text)} as ${quoted(layout)}: cannot parse ${quoted(rest)} as ${quoted(part)}`;
    }
    if (name !== undefined && (Number(found) < least || Number(found) > most))
      return `parsing time ${quoted(text)}: ${name} out of range`;
    rest = rest.slice(found.length);
  }
  if (rest !== '') return `parsing time ${quoted(text)}: extra text: ${quoted(rest)}`;
  return Number(text.slice(8, 10)) >= 1 && isDay(text) ? undefined : `parsing time ${quoted(text)}: day out of range`;
}

function isDay(text: string): boolean {
  const [year = 0, month = 0, day = 0] = text.slice(0, 10).split('-').map(Number);
  return day <= daysIn(year, month);
}
