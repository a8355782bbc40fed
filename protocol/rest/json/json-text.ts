/** A JSON checker that reports syntax errors in the words of Go's decoder, and duplicate fields. */

import { quoted } from '../../kubernetes/field-errors.ts';

/** The problems in a JSON text. */
export interface JsonProblems {
  /** The syntax error; undefined for a valid text. */
  readonly syntaxError: string | undefined;
  /** The paths of duplicate fields, at most 100: `spec.replicas`, `spec.containers[0].image`. */
  readonly duplicates: readonly string[];
}

/** Checks a text, which need not be JSON. */
export function examineJson(text: string): JsonProblems {
  const walk = new JsonWalker(text);
  try {
    walk.whole();
    return { syntaxError: undefined, duplicates: [...walk.duplicates] };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return { syntaxError: error.message, duplicates: [] };
  }
}

class JsonSyntaxError extends Error {}

/** Deeper texts are refused, since later code walks objects recursively. Go's decoder has the same check at 10,000. */
export const maxDepth = 1_000;
/** As in Go's decoder. */
const maxDuplicates = 100;
const blank = /[ \t\r\n]*/y;
const digits = /\d*/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON allows none of them in a string.
const plainText = /[^"\\\u0000-\u001f]*/y;

class JsonWalker {
  readonly duplicates = new Set<string>();
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  whole(): void {
    this.#value(undefined, 0);
    this.#skip(blank);
    if (this.#at < this.#text.length) this.#fail('after top-level value');
  }

  #value(path: string | undefined, depth: number): void {
    if (depth > maxDepth) throw new JsonSyntaxError('exceeded max depth');
    this.#skip(blank);
    const first = this.#text.charAt(this.#at);
    if (first === '{') this.#object(path, depth);
    else if (first === '[') this.#array(path, depth);
    else if (first === '"') this.#string();
    else if (first === '-' || (first >= '0' && first <= '9')) this.#number();
    else if (first === 't') this.#literal('true');
    else if (first === 'f') this.#literal('false');
    else if (first === 'n') this.#literal('null');
    else this.#fail('looking for beginning of value');
  }

  #object(path: string | undefined, depth: number): void {
    const names = new Set<string>();
    this.#at++;
    if (this.#consume('}')) return;
    do {
      this.#skip(blank);
      if (this.#text.charAt(this.#at) !== '"') this.#fail('looking for beginning of object key string');
      const key = this.#string();
      const inside = path === undefined ? key : `${path}.${key}`;
      if (names.has(key) && this.duplicates.size < maxDuplicates) this.duplicates.add(inside);
      names.add(key);
      if (!this.#consume(':')) this.#fail('after object key');
      this.#value(inside, depth + 1);
    } while (this.#consume(','));
    if (!this.#consume('}')) this.#fail('after object key:value pair');
  }

  #array(path: string | undefined, depth: number): void {
    this.#at++;
    if (this.#consume(']')) return;
    let index = 0;
    do this.#value(`${path ?? ''}[${index++}]`, depth + 1);
    while (this.#consume(','));
    if (!this.#consume(']')) this.#fail('after array element');
  }

  #string(): string {
    const start = this.#at++;
    for (;;) {
      this.#skip(plainText);
      const next = this.#text.charAt(this.#at);
      if (next === '"') break;
      if (next !== '\\') this.#fail('in string literal');
      this.#at++;
      this.#escape();
    }
    this.#at++;
    return JSON.parse(this.#text.slice(start, this.#at)) as string;
  }

  #escape(): void {
    const letter = this.#text.charAt(this.#at);
    if (letter === '' || !'"\\/bfnrtu'.includes(letter)) this.#failInside('in string escape code');
    this.#at++;
    if (letter !== 'u') return;
    for (let i = 0; i < 4; i++, this.#at++) {
      if (!/[\da-fA-F]/.test(this.#text.charAt(this.#at))) this.#failInside('in \\u hexadecimal character escape');
    }
  }

  #number(): void {
    if (this.#text.charAt(this.#at) === '-') this.#at++;
    if (this.#text.charAt(this.#at) === '0') this.#at++;
    else this.#digits('in numeric literal');
    if (this.#text.charAt(this.#at) === '.') {
      this.#at++;
      this.#digits('after decimal point in numeric literal');
    }
    if (!/[eE]/.test(this.#text.charAt(this.#at))) return;
    this.#at++;
    if (/[-+]/.test(this.#text.charAt(this.#at))) this.#at++;
    this.#digits('in exponent of numeric literal');
  }

  #digits(context: string): void {
    const start = this.#at;
    this.#skip(digits);
    if (this.#at === start) this.#failInside(context);
  }

  #literal(literal: string): void {
    for (const letter of literal) {
      if (this.#text.charAt(this.#at) !== letter) this.#failInside(`in literal ${literal} (expecting '${letter}')`);
      this.#at++;
    }
  }

  /** Skips blanks and consumes a character if it is next. */
  #consume(character: string): boolean {
    this.#skip(blank);
    if (this.#text.charAt(this.#at) !== character) return false;
    this.#at++;
    return true;
  }

  #skip(pattern: RegExp): void {
    pattern.lastIndex = this.#at;
    this.#at += pattern.exec(this.#text)?.[0].length ?? 0;
  }

  #fail(context: string): never {
    const point = this.#text.codePointAt(this.#at);
    if (point === undefined) throw new JsonSyntaxError('unexpected end of JSON input');
    throw new JsonSyntaxError(`invalid character ${quotedByte(String.fromCodePoint(point))} ${context}`);
  }

  /** Fails inside a token. Go reads a blank after the end of the text, and no token may contain one here. */
  #failInside(context: string): never {
    if (this.#at >= this.#text.length) throw new JsonSyntaxError(`invalid character ' ' ${context}`);
    this.#fail(context);
  }
}

/** Quotes the first byte of a character, since Go reads bytes: of `é` it shows `Ã`. */
function quotedByte(character: string): string {
  if (character === "'") return `'\\''`;
  if (character === '"') return `'"'`;
  return `'${quoted(String.fromCharCode(new TextEncoder().encode(character)[0] ?? 0)).slice(1, -1)}'`;
}
