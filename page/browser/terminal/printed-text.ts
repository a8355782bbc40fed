/** What commands print: kept up to a number of lines, and drawn in the colours that they ask for. */

/** A part of a text with one look. */
export interface StyledPart {
  readonly text: string;
  /** `red`, `bold green`; empty for plain text. */
  readonly style: string;
}

const colours = ['black', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', 'white'];
/** The sign before a control sequence, such as `ESC [ 0;32 m`. */
const escapeSign = '\x1b';

/** Splits a text at its control sequences. Colours and bold are drawn; other sequences are left out. */
export function styledParts(text: string): StyledPart[] {
  const [first = '', ...others] = text.split(escapeSign);
  const parts: StyledPart[] = [{ text: first, style: '' }];
  let colour = '';
  let weight = '';
  for (const other of others) {
    const [all = '', codes = '', command] = /^\[([\d;]*)([A-Za-z])/.exec(other) ?? [];
    for (const code of command === 'm' ? codes.split(';').map(Number) : []) {
      if (code === 0) {
        colour = '';
        weight = '';
      } else if (code === 1 || code === 22) weight = code === 1 ? 'bold' : '';
      else if (code === 39) colour = '';
      else if ((code >= 30 && code < 38) || (code >= 90 && code < 98)) colour = colours[code % 10]!;
    }
    parts.push({ text: other.slice(all.length), style: `${weight} ${colour}`.trim() });
  }
  return parts.filter((part) => part.text !== '');
}

/** Returns a text without its control sequences. */
export function plainText(text: string): string {
  return styledParts(text)
    .map((part) => part.text)
    .join('');
}

/**
 * Adds what a command prints to what stands there. A lone `\r` begins its line again, as progress bars do, and a request
 * to clear the screen takes away all before it.
 */
export function withPrinted(before: string, printed: string): string {
  const text = (before + printed).replaceAll('\r\n', '\n');
  const cleared = text.slice(Math.max(0, text.lastIndexOf(`${escapeSign}[2J`)));
  if (!cleared.includes('\r')) return cleared;
  return cleared
    .split('\n')
    .map((line) => line.slice(line.replace(/\r$/, '').lastIndexOf('\r') + 1))
    .join('\n');
}

/** Returns the end of a text: at most so many lines. */
export function lastLines(text: string, count: number): string {
  return countLines(text) <= count
    ? text
    : text
        .split('\n')
        .slice(text.endsWith('\n') ? -count - 1 : -count)
        .join('\n');
}

export function countLines(text: string): number {
  return text.split('\n').length - (text.endsWith('\n') || text === '' ? 1 : 0);
}
