/** A parser for the POSIX shell, and for the few additions of bash that manifests use. */

import { checkNesting } from './script-limits.ts';
import { type Token, tokenize } from './tokens.ts';

/** A part of a script. */
export type ShellScript =
  | { kind: 'run'; words: readonly string[] }
  | { kind: 'list'; items: readonly ListItem[] }
  | { kind: 'pipeline'; stages: readonly ShellScript[] }
  | { kind: 'subshell' | 'background' | 'not'; body: ShellScript }
  | { kind: 'redirected'; body: ShellScript; redirections: readonly Redirection[] }
  | { kind: 'while'; until: boolean; test: ShellScript; body: ShellScript }
  | { kind: 'for'; name: string; words: readonly string[]; body: ShellScript }
  | { kind: 'if'; test: ShellScript; then: ShellScript; otherwise?: ShellScript }
  | { kind: 'case'; word: string; branches: readonly { patterns: readonly string[]; body: ShellScript }[] }
  | { kind: 'function'; name: string; body: ShellScript }
  | { kind: 'condition'; words: readonly string[] }
  | { kind: 'invalid'; message: string };

/** A command of a list, and the operator before it. */
export interface ListItem {
  readonly link: ';' | '&&' | '||';
  readonly script: ShellScript;
}

/** An operator such as `2>` or `>&`, and the word after it. */
export interface Redirection {
  readonly operator: string;
  readonly word: string;
}

interface Reader {
  readonly tokens: readonly Token[];
  at: number;
  depth: number;
  readonly unknownSyntax: string[];
}

class ScriptSyntaxError extends Error {}

const closers: ReadonlySet<string> = new Set('do done then else elif fi esac ;; } )'.split(' '));
const nothing: ShellScript = { kind: 'run', words: [] };

/**
 * Parses a script, and names the syntax in it that is not understood. As in a real shell, the lines before a syntax
 * error still run.
 *
 * @throws LimitError
 */
export function parseScript(text: string): { script: ShellScript; unknownSyntax: string[]; error?: string } {
  const reader: Reader = { tokens: tokenize(text), at: 0, depth: 0, unknownSyntax: [] };
  const { unknownSyntax } = reader;
  const items: ListItem[] = [];
  try {
    while (peek(reader) !== undefined) {
      for (const item of readItems(reader, true)) items.push(item);
      if (peek(reader) !== undefined) expect(reader, '\n', false);
    }
  } catch (error) {
    if (!(error instanceof ScriptSyntaxError)) throw error;
    items.push({ link: ';', script: { kind: 'invalid', message: error.message } });
    return { script: listOf(items), unknownSyntax, error: error.message };
  }
  return { script: listOf(items), unknownSyntax };
}

/** Returns whether a script is complete, or continues on its next line, as in a quote, a loop or after an operator. */
export function isWholeScript(text: string): boolean {
  if (text.endsWith('\\') || tokenize(text).some(({ isOpen }) => isOpen)) return false;
  try {
    return !parseScript(text).error?.includes('end of file');
  } catch {
    return true;
  }
}

/** Takes a token with this text. The messages are those of BusyBox. @throws ScriptSyntaxError */
function expect(reader: Reader, text: string, isNamed = true): void {
  if (skipToken(reader, text)) return;
  const found = peek(reader)?.text;
  const name = found === undefined ? 'end of file' : found === '\n' ? 'newline' : `"${found}"`;
  throw new ScriptSyntaxError(`unexpected ${name}${isNamed ? ` (expecting "${text}")` : ''}`);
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

/** Skips an operator after which a command may continue on the next line. */
function skipLink(reader: Reader, text: string): boolean {
  if (!skipToken(reader, text)) return false;
  while (skipToken(reader, '\n'));
  return true;
}

function listOf(items: readonly ListItem[]): ShellScript {
  return items.length === 1 && items[0] !== undefined ? items[0].script : { kind: 'list', items };
}

function readList(reader: Reader): ShellScript {
  return listOf(readItems(reader, false));
}

function readItems(reader: Reader, isOneLine: boolean): ListItem[] {
  const items: ListItem[] = [];
  checkNesting(++reader.depth);
  for (let token = peek(reader); token !== undefined && !closers.has(token.text); token = peek(reader)) {
    if (isOneLine && token.text === '\n') break;
    if (skipToken(reader, '\n')) continue;
    const body = readAndOr(reader);
    const isJob = skipToken(reader, '&');
    items.push({ link: ';', script: isJob ? { kind: 'background', body } : body });
    if (!isJob && !skipToken(reader, ';') && peek(reader)?.text !== '\n') break;
  }
  reader.depth--;
  return items;
}

function readAndOr(reader: Reader): ShellScript {
  const items: ListItem[] = [{ link: ';', script: readPipeline(reader) }];
  for (;;) {
    const link = skipLink(reader, '&&') ? '&&' : skipLink(reader, '||') ? '||' : undefined;
    if (link === undefined) return listOf(items);
    items.push({ link, script: readPipeline(reader) });
  }
}

function readPipeline(reader: Reader): ShellScript {
  const isNegated = skipToken(reader, '!');
  const first = readRedirected(reader);
  const stages = [first];
  while (skipLink(reader, '|')) stages.push(readRedirected(reader));
  const body: ShellScript = stages.length === 1 ? first : { kind: 'pipeline', stages };
  return isNegated ? { kind: 'not', body } : body;
}

/** Reads a command with its redirections. Those of a simple command may stand anywhere among its words. */
function readRedirected(reader: Reader): ShellScript {
  const from = reader.at;
  if (closers.has(peek(reader)?.text ?? '')) expect(reader, '', false);
  const compound = readCompound(reader);
  let words = compound === undefined ? readWords(reader) : [];
  const redirections: Redirection[] = [];
  for (let token = peek(reader); token?.isOperator && /[<>]/.test(token.text); token = peek(reader)) {
    reader.at += 1;
    if (/^[3-9]/.test(token.text)) reader.unknownSyntax.push(`the redirection ${token.text}`);
    redirections.push({ operator: token.text, word: readWord(reader, /<<-?$/.test(token.text)) });
    if (compound === undefined && peek(reader)?.isOperator === false) words = words.concat(readWords(reader));
  }
  if (reader.at === from) expect(reader, '', false);
  const body = compound ?? { kind: 'run', words };
  return redirections.length === 0 ? body : { kind: 'redirected', body, redirections };
}

function readCompound(reader: Reader): ShellScript | undefined {
  const { text = '', isOperator } = peek(reader) ?? {};
  if (skipToken(reader, 'while')) return readLoop(reader, false);
  if (skipToken(reader, 'until')) return readLoop(reader, true);
  if (skipToken(reader, 'for')) return readFor(reader);
  if (skipToken(reader, 'if')) return readIf(reader);
  if (skipToken(reader, 'case')) return readCase(reader);
  if (skipToken(reader, '[[')) return readCondition(reader);
  if (text.startsWith('((') && skipToken(reader, text)) return { kind: 'run', words: ['let', `"${text}"`] };
  if (
    skipToken(reader, 'function') ||
    (!isOperator && reader.tokens[reader.at + 1]?.text === '(' && text !== '{' && text !== '!')
  )
    return readFunction(reader);
  const close = skipToken(reader, '(') ? ')' : skipToken(reader, '{') ? '}' : '';
  if (close === '') return undefined;
  const body = readList(reader);
  expect(reader, close);
  return close === ')' ? { kind: 'subshell', body } : body;
}

function readFunction(reader: Reader): ShellScript {
  const name = readWord(reader);
  if (skipToken(reader, '(')) expect(reader, ')');
  while (skipToken(reader, '\n'));
  checkNesting(++reader.depth);
  const body = readRedirected(reader);
  reader.depth--;
  return { kind: 'function', name, body };
}

function readLoop(reader: Reader, until: boolean): ShellScript {
  const test = readList(reader);
  return { kind: 'while', until, test, body: readBody(reader) };
}

function readBody(reader: Reader): ShellScript {
  expect(reader, 'do');
  const body = readList(reader);
  expect(reader, 'done');
  return body;
}

function readFor(reader: Reader): ShellScript {
  const name = readWord(reader);
  const words = skipToken(reader, 'in') ? readWords(reader) : ['"$@"'];
  while (skipToken(reader, ';') || skipToken(reader, '\n'));
  const body = readBody(reader);
  if (!name.startsWith('((')) return { kind: 'for', name, words, body };
  reader.unknownSyntax.push(`the loop for ${name}`);
  return nothing;
}

function readIf(reader: Reader): ShellScript {
  checkNesting(++reader.depth);
  const test = readList(reader);
  expect(reader, 'then');
  const then = readList(reader);
  const isChain = skipToken(reader, 'elif');
  const otherwise = isChain ? readIf(reader) : skipToken(reader, 'else') ? readList(reader) : undefined;
  if (!isChain) expect(reader, 'fi');
  reader.depth--;
  return otherwise === undefined ? { kind: 'if', test, then } : { kind: 'if', test, then, otherwise };
}

function readCase(reader: Reader): ShellScript {
  const word = readWord(reader);
  const branches = [];
  while (skipToken(reader, '\n'));
  if (!skipLink(reader, 'in')) expect(reader, 'in');
  while (!skipToken(reader, 'esac')) {
    skipToken(reader, '(');
    const patterns = [readWord(reader)];
    while (skipToken(reader, '|')) patterns.push(readWord(reader));
    expect(reader, ')');
    branches.push({ patterns, body: readList(reader) });
    if (peek(reader)?.text !== 'esac' && !skipLink(reader, ';;')) expect(reader, ';;');
  }
  return { kind: 'case', word, branches };
}

/** Reads the rest of `[[ … ]]`, in which operators are words. */
function readCondition(reader: Reader): ShellScript {
  const words: string[] = [];
  for (let token = peek(reader); token !== undefined && !/^(;|\]\])$/.test(token.text); token = peek(reader)) {
    if (token.text !== '\n') words.push(token.text);
    reader.at += 1;
  }
  expect(reader, ']]');
  return { kind: 'condition', words };
}

function readWord(reader: Reader, mayBeOpen = false): string {
  const { text = '', isOperator = true, isOpen } = peek(reader) ?? {};
  if (isOperator) expect(reader, '', false);
  if (isOpen && !mayBeOpen) throw new ScriptSyntaxError('unterminated quoted string');
  reader.at += 1;
  if (!/^([<>]|\w+\+?=)\(/.test(text)) return text;
  reader.unknownSyntax.push(text);
  return text.includes('=(') ? text.slice(0, text.indexOf('(')) : '/dev/null';
}

function readWords(reader: Reader): string[] {
  const words: string[] = [];
  while (peek(reader)?.isOperator === false) words.push(readWord(reader));
  return words;
}
