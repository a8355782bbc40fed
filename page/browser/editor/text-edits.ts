/** What the keys of the editor do to a text: indentation, comments, and words that were chosen. */

import type { SuggestedWord } from '../../editing/manifest-words.ts';

/** What is selected; both ends are equal for a cursor. */
export interface TextRange {
  readonly from: number;
  readonly to: number;
}

/** A change of a text: a range with what comes in its place, and what is selected then. */
export interface TextEdit extends TextRange {
  readonly insert: string;
  readonly selected: TextRange;
}

const step = '  ';

/** Inserts a text in the place of what is selected. */
export function insertText({ from, to }: TextRange, insert: string): TextEdit {
  return { from, to, insert, selected: { from: from + insert.length, to: from + insert.length } };
}

/** Begins a new line, indented as this one; further after a field without a value, and with a dash after an item. */
export function breakLine(text: string, range: TextRange): TextEdit {
  const before = text.slice(text.lastIndexOf('\n', range.from - 1) + 1, range.from);
  const [lead = ''] = /^\s*(?:-\s+)*/.exec(before) ?? [];
  const content = before.slice(lead.length).replace(/\s#.*/, '').trimEnd();
  const blanks = ' '.repeat(lead.length);
  if (/^[^#].*(:|[\s:-][|>][+-]?)$/.test(content)) return insertText(range, `\n${blanks}${step}`);
  // An item without content ends its list.
  if (content === '' && lead.includes('-')) {
    const start = range.from - before.length;
    return insertText({ from: start, to: range.to }, before.slice(0, before.search(/\S/)));
  }
  return insertText(range, `\n${blanks}`);
}

/** Indents the selected lines, or the text behind the cursor. */
export function indentLines(text: string, range: TextRange): TextEdit {
  if (range.from !== range.to) return changeLines(text, range, (line) => (line === '' ? line : step + line));
  const column = range.from - (text.lastIndexOf('\n', range.from - 1) + 1);
  return insertText(range, ' '.repeat(step.length - (column % step.length)));
}

export function outdentLines(text: string, range: TextRange): TextEdit {
  return changeLines(text, range, (line) => line.replace(/^ {1,2}/, ''));
}

/** Makes comments of the selected lines, or lines of comments. */
export function toggleComment(text: string, range: TextRange): TextEdit {
  const lines = text
    .slice(...linesOf(text, range))
    .split('\n')
    .filter((line) => line.trim() !== '');
  if (lines.every((line) => /^\s*#/.test(line)))
    return changeLines(text, range, (line) => line.replace(/^(\s*)# ?/, '$1'));
  const indent = Math.min(...lines.map((line) => line.search(/\S/)));
  return changeLines(text, range, (line) =>
    line.trim() === '' ? line : `${line.slice(0, indent)}# ${line.slice(indent)}`,
  );
}

/** Puts a chosen word in the place of the one before the cursor, with what follows it. */
export function takeWord(range: TextRange, indent: number, { text, opens }: SuggestedWord): TextEdit {
  const below = `\n${' '.repeat(indent + step.length)}`;
  const follows = { value: ': ', map: `:${below}`, list: `:${below}- ` };
  return insertText(range, text + (opens === undefined ? '' : follows[opens]));
}

function linesOf(text: string, { from, to }: TextRange): [number, number] {
  // A selection that ends at the beginning of a line does not have that line.
  const last = to > from && text[to - 1] === '\n' ? to - 1 : to;
  const end = text.indexOf('\n', last);
  return [text.lastIndexOf('\n', from - 1) + 1, end < 0 ? text.length : end];
}

function changeLines(text: string, range: TextRange, change: (line: string) => string): TextEdit {
  const [from, to] = linesOf(text, range);
  const lines = text.slice(from, to).split('\n');
  const changed = lines.map(change);
  const insert = changed.join('\n');
  const added = changed[0]!.length - lines[0]!.length;
  const start = Math.max(from, range.from + added);
  const grown = insert.length - (to - from);
  const selected = range.from === range.to ? { from: start, to: start } : { from: start, to: range.to + grown };
  return { from, to, insert, selected };
}
