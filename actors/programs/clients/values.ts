/** The text of a value: its number, and letters that depend on it. They fill the server's files, and show damage. */

import type { CallOutcome, DataKind, RegisterChange } from '../../../protocol/client-history.ts';

const filler = lettersWithoutPattern(8191);

/** Returns letters that hardly compress, from Lehmer's generator. */
function lettersWithoutPattern(length: number): string {
  let state = 1;
  const next = () => {
    state = (state * 48_271) % 2_147_483_647;
    return 'abcdefghijklmnopqrstuvwxyz'[state % 26];
  };
  return Array.from({ length }, next).join('');
}

/** Returns the text of a value, with at most `bytesMax` bytes after its number. */
export function formatValue(value: number, bytesMax: number): string {
  const mixed = Math.imul(value, 0x9e37_79b1) >>> 0;
  const length = Math.floor((mixed / 2 ** 32) * bytesMax);
  if (length === 0) return String(value);
  const start = mixed % filler.length;
  const text = filler.repeat(Math.ceil((start + length) / filler.length));
  return `${value}-${text.slice(start, start + length - 1)}`;
}

/** Returns the number of a value; undefined unless the text is exactly that of one. */
export function parseValue(text: string, bytesMax: number): number | undefined {
  const value = Number.parseInt(text.slice(0, 16), 10);
  return value > 0 && text === formatValue(value, bytesMax) ? value : undefined;
}

/** Returns the values in an adapter's answer to a read, or the first text in it that is not a value. */
export function parseAnswer(kind: DataKind, body: string, bytesMax: number): CallOutcome {
  if (body === '') return { seen: [] };
  const whole = body.endsWith('\n') ? body.slice(0, -1) : body;
  const seen: number[] = [];
  for (const text of kind === 'set' || kind === 'log' ? whole.split('\n') : [whole]) {
    const value = parseValue(text, bytesMax);
    if (value === undefined) return foreign(text);
    seen.push(value);
  }
  return { seen };
}

/** Returns the events in an adapter's answer to a watch from some revision on, or its refusal. */
export function parseEvents(body: string, from: number, bytesMax: number): CallOutcome {
  const oldest = Number(/^oldest (\d{1,16})\n?$/.exec(body)?.[1]);
  if (oldest > from) return { oldest };
  if (oldest <= from) return { error: `it refuses revision ${from} as compacted, but names ${oldest} as the oldest` };
  const events: RegisterChange[] = [];
  for (const line of body.split('\n').filter(Boolean)) {
    const [, digits, key, text = ''] = /^(\d{1,16}) (\S{1,24})(?: (.*))?$/.exec(line) ?? [];
    const revision = Number(digits);
    const value = text === '' ? 0 : parseValue(text, bytesMax);
    if (!Number.isSafeInteger(revision) || key === undefined || value === undefined) return foreign(line);
    events.push({ revision, key, value });
  }
  return { events };
}

function foreign(text: string): CallOutcome {
  return { foreign: { start: text.slice(0, 24), length: text.length } };
}
