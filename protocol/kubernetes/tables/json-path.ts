/** A parser for JSONPath as in client-go, for printer columns and kubectl: `.conditions[?(@.type=="Ready")].status`. */

/** An invalid path, or one that does not match an object. */
export class JsonPathError extends Error {
  override readonly name = 'JsonPathError';
}

/** A step of a path, which maps values to other values. */
export type PathStep =
  | { readonly kind: 'field'; readonly name: string }
  | { readonly kind: 'wildcard' }
  | { readonly kind: 'recursive' }
  | { readonly kind: 'slice'; readonly slice: Slice }
  | { readonly kind: 'union'; readonly paths: readonly JsonPath[] }
  | { readonly kind: 'filter'; readonly left: JsonPath; readonly operator: string; readonly right: JsonPath }
  | { readonly kind: 'literal'; readonly value: string | number | boolean }
  | { readonly kind: 'identifier'; readonly name: string };

/** Items of a list: from a start, up to an end that is excluded, in steps. */
export interface Slice {
  readonly from: number | undefined;
  readonly to: number | undefined;
  /** Whether a single item was requested, not a range. */
  readonly isSingle: boolean;
  readonly step: number | undefined;
}

/** A parsed path. */
export type JsonPath = readonly PathStep[];

/** Parses a path. @throws JsonPathError if client-go refuses it too */
export function parseJsonPath(text: string): JsonPath {
  return new Reader(text, 0).read().path;
}

/** Parses the path that starts at a position of a template. `end` is the position of its closing brace, if it has one. */
export function parseAction(template: string, start: number): { path: JsonPath; end: number } {
  return new Reader(template, start).read();
}

/** Matches the end of a field's name. */
const terminator = /[ \t\r\n.,[\]$@{}]/;
const comparison = /^([^!<>=]+)([!<>=]+)(.+)/s;
const sliceGrammar = /^(-?\d*)(?::(-?\d*))?(?::(-?\d*))?$/;
const isWordStart = /[\p{L}\p{Nd}_]/u;

class Reader {
  readonly #text: string;
  readonly #steps: PathStep[] = [];
  #at: number;

  constructor(text: string, start: number) {
    this.#text = text;
    this.#at = start;
  }

  read(): { path: JsonPath; end: number } {
    while (this.#at < this.#text.length && this.#text[this.#at] !== '}') this.#step();
    return { path: this.#steps, end: this.#at };
  }

  #step(): void {
    const rest = this.#text.slice(this.#at, this.#at + 3);
    const first = rest.charAt(0);
    if (rest === '[?(') this.#filter();
    else if (rest.startsWith('..')) this.#recursive();
    else if (first === ' ' || first === '@' || first === '$') this.#at++;
    else if (first === '[') this.#array();
    else if (first === '.') this.#field();
    else if (first === '"' || first === "'") this.#quote(first);
    else if (/[-+\d]/.test(first)) this.#number();
    else if (isWordStart.test(first)) this.#word();
    else if (first === '\n' || first === '\r') throw new JsonPathError('unclosed action');
    else throw new JsonPathError(`unrecognized character in action: ${nameCharacter(first)}`);
  }

  #field(): void {
    this.#at++;
    this.#pushField();
  }

  #pushField(): void {
    let name = '';
    while (this.#at < this.#text.length && !terminator.test(this.#text.charAt(this.#at))) {
      // An escaped character is always part of the name.
      if (this.#text[this.#at] === '\\') this.#at++;
      if (this.#at === this.#text.length) throw new JsonPathError('unclosed action');
      name += this.#text.charAt(this.#at++);
    }
    this.#steps.push(name === '*' ? { kind: 'wildcard' } : { kind: 'field', name });
  }

  #recursive(): void {
    if (this.#steps.at(-1)?.kind === 'recursive') throw new JsonPathError('invalid multiple recursive descent');
    this.#at += 2;
    this.#steps.push({ kind: 'recursive' });
    if (isWordStart.test(this.#text.charAt(this.#at))) this.#pushField();
  }

  #array(): void {
    const end = this.#text.indexOf(']', this.#at);
    if (end < 0) throw new JsonPathError('unterminated array');
    const inside = this.#text.slice(this.#at + 1, end);
    this.#at = end + 1;
    const parts = inside.split(',');
    if (parts.length > 1) {
      this.#steps.push({ kind: 'union', paths: parts.map((part) => parseJsonPath(`[${part.trim()}]`)) });
      return;
    }
    const key = /^'([^']*)'$/.exec(inside)?.[1];
    if (key !== undefined) this.#steps.push(...parseJsonPath(`.${key}`));
    else this.#steps.push({ kind: 'slice', slice: readSlice(inside === '*' ? ':' : inside) });
  }

  #filter(): void {
    const end = this.#endOfFilter(this.#at + 3);
    const inside = this.#text.slice(this.#at + 3, end);
    if (this.#text[end + 1] !== ']') throw new JsonPathError('unclosed array expect ]');
    this.#at = end + 2;
    const [, left = inside, operator = 'exists', right = ''] = comparison.exec(inside) ?? [];
    this.#steps.push({ kind: 'filter', left: parseJsonPath(left), operator, right: parseJsonPath(right) });
  }

  /** Returns the position of the bracket that closes a filter. Brackets in its first quotes are skipped, as in Go. */
  #endOfFilter(start: number): number {
    let quote = '';
    let isQuoted = false;
    for (let at = start; at < this.#text.length; at++) {
      const character = this.#text.charAt(at);
      if (quote === '' && (character === '"' || character === "'")) {
        quote = character;
        isQuoted = true;
      } else if (character === quote && this.#text[at - 1] !== '\\') isQuoted = false;
      else if (character === ')' && !isQuoted) return at;
    }
    throw new JsonPathError('unterminated filter');
  }

  #quote(quote: string): void {
    let end = this.#at + 1;
    while (end < this.#text.length && !(this.#text[end] === quote && this.#text[end - 1] !== '\\')) end++;
    if (end >= this.#text.length) throw new JsonPathError('unterminated quoted string');
    this.#steps.push({ kind: 'literal', value: withoutEscapes(this.#text.slice(this.#at + 1, end), quote) });
    this.#at = end + 1;
  }

  #number(): void {
    const [text = ''] = /^[-+]?[\d.]*/.exec(this.#text.slice(this.#at)) ?? [];
    const value = /\d/.test(text) ? Number(text) : Number.NaN;
    if (Number.isNaN(value)) throw new JsonPathError(`cannot parse number ${text}`);
    this.#steps.push({ kind: 'literal', value });
    this.#at += text.length;
  }

  /** Parses `true`, `false` and identifiers, which are valid and fail when they are evaluated. */
  #word(): void {
    const start = this.#at;
    while (this.#at < this.#text.length && !terminator.test(this.#text.charAt(this.#at))) this.#at++;
    const name = this.#text.slice(start, this.#at);
    const isBoolean = name === 'true' || name === 'false';
    this.#steps.push(isBoolean ? { kind: 'literal', value: name === 'true' } : { kind: 'identifier', name });
  }
}

function readSlice(text: string): Slice {
  const parts = sliceGrammar.exec(text);
  if (parts === null) throw new JsonPathError(`invalid array index ${text}`);
  const [from, to, step] = parts.slice(1, 4).map((part) => (part ? readIndex(part) : undefined));
  const isSingle = parts[2] === undefined;
  return { from, to: isSingle ? (from ?? 0) + 1 : to, isSingle, step };
}

function readIndex(text: string): number {
  const index = text === '-' ? undefined : BigInt(text);
  if (index === undefined || BigInt.asIntN(64, index) !== index)
    throw new JsonPathError(`array index ${text} is not a number`);
  return Number(index);
}

const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
};

/** Resolves escapes in a text as Go does. Only the quote that encloses the text can be escaped. */
function withoutEscapes(text: string, quote: string): string {
  return text.replaceAll(/\\(?:u([\da-fA-F]{4})|x([\da-fA-F]{2})|(.))/gs, (_, unicode, byte, letter) => {
    const code = unicode ?? byte;
    if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16));
    const meant = letter === quote ? quote : escapes[letter];
    if (meant === undefined) throw new JsonPathError('unquote string invalid syntax');
    return meant;
  });
}

/** Names a character as Go's `%#U`: `U+0028 '('`. */
function nameCharacter(character: string): string {
  return `U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')} '${character}'`;
}
