/** Writes objects as `kubectl get -o yaml` does: sorted keys, Go's quotes, and long texts folded after 80 characters. */

import { type Filled, isFilled } from '../../write-yaml.ts';

const widthMax = 80;
/** A longer key is written after a question mark. */
const keyLengthMax = 128;

/** Texts that YAML 1.1 reads as something else. */
const reserved =
  /^(?:~|null|Null|NULL|[yYnN]|yes|Yes|YES|no|No|NO|on|On|ON|off|Off|OFF|true|True|TRUE|false|False|FALSE|<<|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))?$/;
const integer = /^[-+]?(?:0|[1-9][0-9]*|0[xX][0-9a-fA-F]+|0[oO]?[0-7]+|0[bB][01]+)$/;
const decimal = /^[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?$/;
const base60 = /^[-+]?[0-9][0-9_]*(?::[0-5]?[0-9])+(?:\.[0-9_]*)?$/;
const timestamp =
  /^[0-9]{4}-(?:0?[1-9]|1[0-2])-(?:0?[1-9]|[12][0-9]|3[01])(?:(?:[Tt][0-9]{1,2}:[0-9]{1,2}:[0-9]{1,2}(?:\.[0-9]+)?(?:Z|[-+][0-9]{2}:[0-9]{2}))|(?: [0-9]{1,2}:[0-9]{1,2}:[0-9]{1,2}(?:\.[0-9]+)?))?$/;

/** Anything else needs escapes. */
const printable = /^[\n\x20-\x7e\u00a0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd]*$/;

/** Writes a value as a document. */
export function writeYaml(value: unknown): string {
  return isFilled(value) ? writeBlock(value, '') : `${writeScalar(value, '', 0)}\n`;
}

/** Writes a list or map, each line with its indentation. */
function writeBlock(value: Filled, indent: string): string {
  if (Array.isArray(value)) {
    const inner = `${indent}  `;
    return value
      .map((item) => {
        if (isFilled(item)) return `${indent}- ${writeBlock(item, inner).slice(inner.length)}`;
        return `${indent}- ${writeScalar(item, inner, inner.length)}\n`;
      })
      .join('');
  }
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return fields
    .sort(([a], [b]) => compareKeys(a, b))
    .map(([name, field]) => writeField(name, field, indent))
    .join('');
}

function writeField(name: string, value: unknown, indent: string): string {
  const key = writeKey(name);
  const head = name.length > keyLengthMax ? `${indent}? ${key}\n${indent}:` : `${indent}${key}:`;
  if (isFilled(value)) return `${head}\n${writeBlock(value, Array.isArray(value) ? indent : `${indent}  `)}`;
  const column = head.length - head.lastIndexOf('\n');
  return `${head} ${writeScalar(value, `${indent}  `, column)}\n`;
}

function writeKey(name: string): string {
  if (resolvesToOther(name) || name.includes('\n') || !printable.test(name)) return doubleQuote(name);
  return isPlain(name) ? name : `'${name.replaceAll("'", "''")}'`;
}

/** Writes a value that is no filled list or map. Its further lines are indented; `column` is where it begins. */
function writeScalar(value: unknown, indent: string, column: number): string {
  if (typeof value === 'string') return writeText(value, indent, column);
  if (Array.isArray(value)) return '[]';
  return typeof value === 'object' && value !== null ? '{}' : String(value ?? null);
}

function writeText(text: string, indent: string, column: number): string {
  const isClean = printable.test(text);
  if (text.includes('\n'))
    return isClean && !/ (?:\n|$)/.test(text)
      ? writeLiteral(text, indent)
      : fold(doubleQuote(text), indent, column, true);
  if (resolvesToOther(text) || !isClean) return fold(doubleQuote(text), indent, column, true);
  if (isPlain(text)) return fold(text, indent, column);
  return fold(`'${text.replaceAll("'", "''")}'`, indent, column);
}

/** Returns whether a plain text would be read as a number, a time, a boolean or nothing. */
function resolvesToOther(text: string): boolean {
  if (reserved.test(text)) return true;
  if (!/^[-+.0-9]/.test(text)) return false;
  const digits = text.replaceAll('_', '');
  const isNumber = text.startsWith('.') ? decimal.test(text) : integer.test(digits) || decimal.test(digits);
  return isNumber || base60.test(text) || timestamp.test(text);
}

/** Returns whether a text of one line can stand without quotes. */
function isPlain(text: string): boolean {
  return !/^(?:[#,[\]{}&*!|>'"%@`]|---|\.\.\.|[-?:](?: |$))|^ | $|:(?: |$)| #/.test(text);
}

function writeLiteral(text: string, indent: string): string {
  const hint = /^[ \n]/.test(text) ? '2' : '';
  const ending = !text.endsWith('\n') ? '-' : text === '\n' || text.endsWith('\n\n') ? '+' : '';
  const lines = text.endsWith('\n') ? text.slice(0, -1) : text;
  const body = lines.replaceAll(/^(?=[^\n])/gm, indent);
  return `|${hint}${ending}\n${body}`;
}

/** Breaks a text at single blanks, once a line has more than 80 characters. */
function fold(text: string, indent: string, start: number, isDouble = false): string {
  if (start + text.length <= widthMax) return text;
  const first = /^['"]/.test(text) ? 1 : 0;
  const last = text.length - 1 - first;
  let folded = '';
  let column = start;
  let isAfterBlank = false;
  for (let i = 0; i < text.length; i++) {
    const character = text[i]!;
    const canBreak = character === ' ' && !isAfterBlank && column > widthMax && i > first && i < last + first;
    const isDoubled = text[i + 1] === ' ';
    if (canBreak && (isDouble || !isDoubled)) {
      folded += `\n${indent}${isDoubled ? '\\' : ''}`;
      column = indent.length + Number(isDoubled);
    } else {
      folded += character;
      column += 1;
    }
    isAfterBlank = character === ' ';
  }
  return folded;
}

const escapes: Partial<Record<string, string>> = {
  '\0': '0',
  '\x07': 'a',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\v': 'v',
  '\f': 'f',
  '\r': 'r',
  '\x1b': 'e',
  '"': '"',
  '\\': '\\',
  '\x85': 'N',
  '\u2028': 'L',
  '\u2029': 'P',
};

function doubleQuote(text: string): string {
  let quoted = '';
  for (const character of text) {
    const known = escapes[character];
    if (known !== undefined) quoted += `\\${known}`;
    else quoted += printable.test(character) ? character : escapeCode(character.codePointAt(0)!);
  }
  return `"${quoted}"`;
}

function escapeCode(code: number): string {
  const hex = code.toString(16).toUpperCase();
  if (code <= 0xff) return `\\x${hex.padStart(2, '0')}`;
  return code <= 0xffff ? `\\u${hex.padStart(4, '0')}` : `\\U${hex.padStart(8, '0')}`;
}

/** Orders keys as Go's YAML package: letters after other characters, and numbers by their size. */
function compareKeys(a: string, b: string): number {
  let i = 0;
  while (i < a.length && i < b.length && a[i] === b[i]) i++;
  if (i === a.length || i === b.length) return a.length - b.length;
  const left = a[i]!;
  const right = b[i]!;
  const isLetter = /\p{L}/u.test(left);
  const isOtherLetter = /\p{L}/u.test(right);
  if (isLetter && isOtherLetter) return left < right ? -1 : 1;
  if (isLetter || isOtherLetter) return isOtherLetter ? -1 : 1;
  const numbers = [a, b].map((key) => /^\d*/.exec(key.slice(i))![0]);
  const difference = Number(numbers[0]) - Number(numbers[1]);
  if (difference !== 0) return difference;
  return numbers[0]!.length - numbers[1]!.length || (left < right ? -1 : 1);
}
