/** Finds the assertions of the Antithesis SDK in a program's source, so that a run knows those that it never reaches. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertionKinds } from '../../../protocol/program-assertions.ts';
import type { AssertionReport } from '../process/assertions.ts';
import { assertionModule } from './module-edits.ts';
import { filesOf, type GoPackage } from './packages.ts';

/** A word, a literal or a sign of Go. */
interface Token {
  readonly text: string;
  readonly line: number;
}

const importPath = `"${assertionModule}/assert"`;

/** Returns a file for package main that reports all assertions when the program starts; undefined if it has none. */
export function assertionListOf(packages: readonly GoPackage[]): string | undefined {
  const reports = packages
    .filter(({ Standard, ImportPath }) => !Standard && !ImportPath.startsWith(assertionModule))
    .flatMap(assertionsOf);
  if (reports.length === 0) return undefined;
  const host = '//go:wasmimport troupe assertions\nfunc zzzAssertions(reports string)';
  return `package main\n\n${host}\n\nfunc init() { zzzAssertions(${JSON.stringify(JSON.stringify(reports))}) }\n`;
}

function assertionsOf(one: GoPackage): AssertionReport[] {
  const { Dir = '', ImportPath, IgnoredGoFiles = [], wasiFiles = [] } = one;
  const built = filesOf(one);
  return [...new Set([...built, ...wasiFiles, ...IgnoredGoFiles])]
    .filter((file) => !file.endsWith('_test.go'))
    .flatMap((file) => {
      const found = findAssertions(readFileSync(join(Dir, file), 'utf8'), `${ImportPath}/${file}`);
      return built.includes(file) ? found : found.map((report) => ({ ...report, is: 'left out' as const }));
    });
}

/** Returns the assertions in the source of a file. */
export function findAssertions(source: string, file: string): AssertionReport[] {
  if (!source.includes(importPath)) return [];
  const tokens = tokensOf(source);
  const textAt = (at: number) => tokens[at]?.text ?? '';
  const before = textAt(tokens.findIndex(({ text }) => text === importPath) - 1);
  const name = before !== 'import' && /^[\w.]+$/.test(before) ? before : 'assert';
  return tokens.flatMap(({ text, line }, at) => {
    const isOfSdk = name === '.' ? textAt(at - 1) !== '.' : textAt(at - 1) === '.' && textAt(at - 2) === name;
    // Comparisons such as `AlwaysLessThan` count as what they begin with.
    const kind = assertionKinds.findLast((one) => text.startsWith(one));
    if (!isOfSdk || kind === undefined || !['(', '['].includes(textAt(at + 1))) return [];
    const message = stringOf(argumentsFrom(tokens, at + 1).at(-2));
    return { is: 'listed', kind, message, place: `${file}:${line}` };
  });
}

/** Returns the arguments of the next call, each with its tokens outside of brackets. */
function argumentsFrom(tokens: readonly Token[], start: number): string[][] {
  const all: string[][] = [[]];
  let depth = 0;
  for (const { text } of tokens.slice(tokens.findIndex((token, at) => at >= start && token.text === '('))) {
    if (')]}'.includes(text) && --depth === 0) break;
    if (depth === 1 && text === ',') all.push([]);
    else if (depth === 1) all.at(-1)?.push(text);
    if ('([{'.includes(text)) depth++;
  }
  return all.filter((argument) => argument.length > 0);
}

/** Returns the text of an argument that is one literal, and else the empty text. */
function stringOf([literal = '', ...rest]: readonly string[] = []): string {
  if (rest.length > 0 || !/^["`]/.test(literal)) return '';
  if (literal.startsWith('`')) return literal.slice(1, -1);
  try {
    return JSON.parse(literal);
  } catch {
    return '';
  }
}

/** Returns the tokens of a source, without its comments. */
function tokensOf(source: string): Token[] {
  const pattern = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|\w+|[\s\S]/gy;
  const tokens: Token[] = [];
  let line = 1;
  for (const [text] of source.matchAll(pattern)) {
    if (!/^(\s|\/[/*])/.test(text)) tokens.push({ text, line });
    line += text.split('\n').length - 1;
  }
  return tokens;
}
