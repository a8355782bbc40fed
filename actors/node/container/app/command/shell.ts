/** A parser for the small part of the POSIX shell that manifests use: lists, loops, conditions and redirections. */

/** A part of a script. */
export type ShellScript =
  | ({ kind: 'run'; words: readonly string[] } & Redirections)
  | { kind: 'list'; items: readonly { script: ShellScript; link: ListOperator }[] }
  | { kind: 'while'; until: boolean; test: ShellScript; body: ShellScript }
  | { kind: 'for'; name: string; words: readonly string[]; body: ShellScript }
  | { kind: 'if'; test: ShellScript; then: ShellScript; otherwise?: ShellScript };

/** The targets of a command's output and errors, and the source of its input. */
export interface Redirections {
  into?: { path: string; append: boolean };
  /** `&1` is the target of the output. */
  errors?: string;
  from?: string;
}

/** The operators between two commands. */
export type ListOperator = ';' | '&&' | '||' | '|' | '&';

/** A word as written, with its quotes, or an operator. */
interface Token {
  text: string;
  isOperator: boolean;
}

interface Reader {
  readonly tokens: readonly Token[];
  at: number;
}

const operators = ['&&', '||', '>>', '2>&1', '1>&2', '>&2', '2>', '&>', ';', '|', '&', '>', '<', '(', ')', '\n'];
const closers: ReadonlySet<string> = new Set(['do', 'done', 'then', 'else', 'elif', 'fi', '}', ')']);

/** Parses a script. What it does not understand becomes words of a command. */
export function parseScript(text: string): ShellScript {
  return readList({ tokens: tokenize(text), at: 0 });
}

/** Returns the syntax in a script that the parser does not understand. */
export function findUnknownSyntax(text: string): string[] {
  const tokens = tokenize(text);
  return tokens.flatMap((token, i) => {
    const word = token.text;
    const next = tokens[i + 1]?.text;
    if (word === '<' && next === '<') return ['a here-document'];
    if (word === '(' && next === ')') return ['a function of the shell'];
    if (word === 'esac') return ['case'];
    if (closers.has(word) && /^[<>2]/.test(next ?? '')) return [`a redirection after "${word}"`];
    const unquoted = token.isOperator ? '' : word.replace(/'[^']*'/g, '');
    if (unquoted.includes('`')) return ['a command in backquotes'];
    return /\$\{(?!\w+(:-|\}))/.test(unquoted) ? [word] : [];
  });
}

function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  while (at < text.length) {
    const blank = /^(?:[ \t\r]|\\\n|#[^\n]*)+/.exec(text.slice(at));
    if (blank !== null) {
      at += blank[0].length;
      continue;
    }
    const operator = operators.find((one) => text.startsWith(one, at));
    const end = operator === undefined ? endOfWord(text, at) : at + operator.length;
    tokens.push({ text: text.slice(at, end), isOperator: operator !== undefined });
    at = end;
  }
  return tokens;
}

/** Returns where a word ends: at a blank or an operator that is neither quoted nor inside `$(...)`. */
function endOfWord(text: string, from: number): number {
  let quote = '';
  let depth = 0;
  for (let i = from; i < text.length; i++) {
    const c = text[i] ?? '';
    if (c === '\\' && quote !== "'") i++;
    else if (quote !== '') quote = c === quote ? '' : quote;
    else if (c === "'" || c === '"') quote = c;
    else if (depth > 0) depth += c === '(' ? 1 : c === ')' ? -1 : 0;
    else if (text.startsWith('$(', i)) {
      depth = 1;
      i++;
    } else if (/[\s;&|<>()]/.test(c)) return i;
  }
  return text.length;
}

function peek(reader: Reader): Token | undefined {
  return reader.tokens[reader.at];
}

/** Skips the next token if it has this text. */
function skipToken(reader: Reader, text: string): boolean {
  if (peek(reader)?.text !== text) return false;
  reader.at += 1;
  return true;
}

function readList(reader: Reader): ShellScript {
  const items: { script: ShellScript; link: ListOperator }[] = [];
  for (let token = peek(reader); token !== undefined && !closers.has(token.text); token = peek(reader)) {
    if (token.text === ';' || token.text === '\n') reader.at += 1;
    else {
      const script = readCommand(reader);
      items.push({ script, link: readLink(reader) });
    }
  }
  return items.length === 1 && items[0] !== undefined ? items[0].script : { kind: 'list', items };
}

function readLink(reader: Reader): ListOperator {
  const token = peek(reader);
  if (token?.isOperator !== true || token.text === ')') return ';';
  reader.at += 1;
  return token.text === '\n' ? ';' : (token.text as ListOperator);
}

function readCommand(reader: Reader): ShellScript {
  if (skipToken(reader, 'while')) return readLoop(reader, false);
  if (skipToken(reader, 'until')) return readLoop(reader, true);
  if (skipToken(reader, 'for')) return readFor(reader);
  if (skipToken(reader, 'if')) return readIf(reader);
  const close = skipToken(reader, '(') ? ')' : skipToken(reader, '{') ? '}' : '';
  if (close === '') return readRun(reader);
  const list = readList(reader);
  skipToken(reader, close);
  return list;
}

function readLoop(reader: Reader, until: boolean): ShellScript {
  const test = readList(reader);
  return { kind: 'while', until, test, body: readBody(reader) };
}

function readBody(reader: Reader): ShellScript {
  skipToken(reader, 'do');
  const body = readList(reader);
  skipToken(reader, 'done');
  return body;
}

function readFor(reader: Reader): ShellScript {
  const name = peek(reader)?.text ?? '';
  reader.at += 1;
  const words = skipToken(reader, 'in') ? readWords(reader) : [];
  while (skipToken(reader, ';') || skipToken(reader, '\n'));
  return { kind: 'for', name, words, body: readBody(reader) };
}

function readIf(reader: Reader): ShellScript {
  const test = readList(reader);
  skipToken(reader, 'then');
  const then = readList(reader);
  if (skipToken(reader, 'elif')) return { kind: 'if', test, then, otherwise: readIf(reader) };
  const otherwise = skipToken(reader, 'else') ? readList(reader) : undefined;
  skipToken(reader, 'fi');
  return otherwise === undefined ? { kind: 'if', test, then } : { kind: 'if', test, then, otherwise };
}

function readWords(reader: Reader): string[] {
  const words: string[] = [];
  for (let token = peek(reader); token !== undefined && !token.isOperator; token = peek(reader)) {
    words.push(token.text);
    reader.at += 1;
  }
  return words;
}

function readRun(reader: Reader): ShellScript {
  const words = readWords(reader);
  const redirections: Redirections = {};
  for (let token = peek(reader); token !== undefined && isRedirection(token); token = peek(reader)) {
    reader.at += 1;
    if (token.text === '2>&1') redirections.errors = '&1';
    else if (token.text.endsWith('>&2')) redirections.into = { path: '/dev/stderr', append: true };
    else words.push(...redirect(redirections, token.text, readWords(reader)));
  }
  // An operator that is not expected here is skipped, since the parser would stand still otherwise.
  if (words.length === 0 && redirections.into === undefined) reader.at += 1;
  return { kind: 'run', words, ...redirections };
}

/** Stores the target of a redirection, and returns the words after it. */
function redirect(
  redirections: Redirections,
  operator: string,
  [path = '', ...more]: readonly string[],
): readonly string[] {
  if (operator === '<') redirections.from = path;
  else if (operator === '2>') redirections.errors = path;
  else redirections.into = { path, append: operator === '>>' };
  if (operator === '&>') redirections.errors = '&1';
  return more;
}

function isRedirection(token: Token): boolean {
  return token.isOperator && /[<>]/.test(token.text);
}

/** Returns whether a script is complete, or continues on its next line, as in a quote, a loop or after an operator. */
export function isWholeScript(text: string): boolean {
  if (/(\\|&&|\|\|?)\s*$/.test(text)) return false;
  let quote = '';
  for (let i = 0; i < text.length; i++) {
    const c = text[i] ?? '';
    if (c === '\\' && quote !== "'") i++;
    else if (quote !== '') quote = c === quote ? '' : quote;
    else if (c === "'" || c === '"') quote = c;
  }
  if (quote !== '') return false;
  let depth = 0;
  let isFirst = true;
  for (const token of tokenize(text)) {
    if (isFirst && ['while', 'until', 'for', 'if', '{', '('].includes(token.text)) depth++;
    if (isFirst && ['done', 'fi', '}', ')'].includes(token.text)) depth--;
    isFirst = token.isOperator || ['do', 'then', 'else', 'while', 'until', 'if', '{'].includes(token.text);
  }
  return depth <= 0;
}
