/**
 * Go's regular expressions, translated to those of the browser. There this module takes the place of `patterns.ts`, whose
 * library is a twentieth of all that is loaded (`browser` in `package.json`). A pattern that takes too long holds up only
 * the tab of its author.
 */

import { classOf, membersOf, perlClasses, posixClasses } from './pattern-classes.ts';

/** A pattern that Go refuses. */
class PatternError extends Error {
  constructor(problem: string, part: string) {
    super(`error parsing regexp: ${problem}: \`${part}\``);
  }
}

/** A regular expression with Go's syntax. */
export class GoRegExp {
  /** About the number of instructions that Go has for it. */
  readonly size: number;
  readonly #expression: RegExp;

  /** @throws PatternError if the pattern is invalid */
  constructor(pattern: string) {
    this.size = pattern.length + 2;
    this.#expression = new RegExp(new Translator(pattern).translate(), 'gv');
  }

  /** Returns whether the expression matches anywhere in a text. */
  test(text: string): boolean {
    return this.find(text) !== undefined;
  }

  /** Returns the first match in a text, as Go's `FindString`. Returns undefined if there is none. */
  find(text: string): string | undefined {
    return this.findAll(text, 1)[0];
  }

  /** Returns the first match from an index on: where it begins, and its text and that of each group. */
  findGroups(text: string, from: number): { index: number; groups: string[] } | undefined {
    this.#expression.lastIndex = from;
    const found = this.#expression.exec(text);
    this.#expression.lastIndex = 0;
    return found === null ? undefined : { index: found.index, groups: Array.from(found, (group) => group ?? '') };
  }

  /** Returns all matches in a text that do not overlap, as Go's `FindAllString`. `look` is called before each search. */
  findAll(text: string, most: number, look?: (signs: number) => void): string[] {
    const found: string[] = [];
    let last = -1;
    look?.(text.length);
    for (const result of most > 0 ? text.matchAll(this.#expression) : []) {
      const { index } = result;
      const match = result[0];
      const end = index + match.length;
      // Go leaves out an empty match right after another match.
      if (match !== '' || index !== last) found.push(match);
      last = end;
      if (found.length >= most) break;
      look?.(text.length - end);
    }
    return found;
  }
}

/** The flags that a part of a pattern has: letters of any case, lines, dots for line ends, and short matches. */
type Flags = Readonly<Record<'i' | 'm' | 's' | 'U', boolean>>;

/** Places, each in a group, since Go lets them be repeated. */
const [textStart, textEnd] = ['(?:^)', '(?:$)'];
const [lineStart, lineEnd] = ['(?:^|(?<=\\n))', '(?:$|(?=\\n))'];

/** Translates a pattern to the syntax of JavaScript, with the flag `v`. */
class Translator {
  readonly #pattern: string;
  #at = 0;
  #flags: Flags = { i: false, m: false, s: false, U: false };
  /** The flags outside of each open group. */
  readonly #groups: { readonly flags: Flags; readonly at: number }[] = [];

  constructor(pattern: string) {
    this.#pattern = pattern;
  }

  translate(): string {
    const pattern = this.#pattern;
    let written = '';
    let canRepeat = false;
    while (this.#at < pattern.length) {
      const from = this.#at;
      const repetition = this.#take(/[*+?]\??|\{(\d+)(,(\d*))?\}\??/y);
      if (repetition === undefined) {
        const part = this.#part();
        written += part;
        // Flags alone change nothing.
        if (part !== '') canRepeat = part !== '|' && part !== '(?:' && part !== '(';
        continue;
      }
      if (!canRepeat) throw new PatternError('missing argument to repetition operator', repetition[0]);
      const [text, least, , most] = repetition;
      if (Math.max(Number(least ?? 0), Number(most ?? 0)) > 1000 || (most && Number(most) < Number(least)))
        throw new PatternError('invalid repeat count', text);
      written += this.#greedy(text);
      const next = this.#take(/[*+?]|\{\d+(?:,\d*)?\}/y);
      if (next !== undefined)
        throw new PatternError('invalid nested repetition operator', pattern.slice(from, this.#at));
    }
    if (this.#groups.length > 0) throw new PatternError('missing closing )', pattern);
    return written;
  }

  /** With the flag `U`, a question mark asks for a long match. */
  #greedy(repetition: string): string {
    if (!this.#flags.U) return repetition;
    return /.\?$/.test(repetition) ? repetition.slice(0, -1) : `${repetition}?`;
  }

  #take(form: RegExp): RegExpExecArray | undefined {
    form.lastIndex = this.#at;
    const found = form.exec(this.#pattern) ?? undefined;
    if (found !== undefined) this.#at += found[0].length;
    return found;
  }

  /** Translates what stands next: a letter, a class, an escape, or the begin or end of a group. */
  #part(): string {
    const { m, s } = this.#flags;
    const letter = String.fromCodePoint(this.#pattern.codePointAt(this.#at) ?? 0);
    if (letter === '\\') return this.#escape();
    if (letter === '[') return this.#class();
    if (letter === '(') return this.#group();
    this.#at += letter.length;
    if (letter === '|') return '|';
    if (letter === '.') return s ? '[^]' : '[^\\n]';
    if (letter === '^') return m ? lineStart : textStart;
    if (letter === '$') return m ? lineEnd : textEnd;
    if (letter !== ')') return this.#letter(letter);
    const group = this.#groups.pop();
    if (group === undefined) throw new PatternError('unexpected )', this.#pattern);
    this.#flags = group.flags;
    return ')';
  }

  #group(): string {
    const at = this.#at;
    const outside = { flags: this.#flags, at };
    const flags = this.#take(/\(\?([imsU]*)(?:-([imsU]+))?([:)])/y);
    if (flags !== undefined) {
      const [, on = '', off = '', end] = flags;
      const changed = Object.entries(this.#flags).map(([flag, is]) => [
        flag,
        !off.includes(flag) && (is || on.includes(flag)),
      ]);
      this.#flags = Object.fromEntries(changed) as Flags;
      if (end === ')') return '';
      this.#groups.push(outside);
      return '(?:';
    }
    const named = this.#take(/\(\?P?<\w+>/y);
    if (named === undefined && this.#pattern.startsWith('(?', at)) {
      if (/^\(\?P?</.test(this.#pattern.slice(at)))
        throw new PatternError('invalid named capture', /^[^)]*\)?/.exec(this.#pattern.slice(at))?.[0] ?? '');
      throw new PatternError('invalid or unsupported Perl syntax', this.#pattern.slice(at, at + 3));
    }
    if (named === undefined) this.#at++;
    this.#groups.push(outside);
    return '(';
  }

  #letter(letter: string): string {
    return classOf(membersOf(letter, letter, this.#flags.i));
  }

  #escape(): string {
    const quoted = this.#take(/\\Q([\s\S]*?)(?:\\E|$)/y);
    if (quoted !== undefined) return [...(quoted[1] ?? '')].map((one) => this.#letter(one)).join('');
    const place = this.#take(/\\[AzbB]/y)?.[0];
    if (place === '\\A') return textStart;
    if (place === '\\z') return textEnd;
    return place === undefined ? (this.#escapedClass() ?? this.#letter(this.#escapedLetter())) : `(?:${place})`;
  }

  /** Translates a class such as `\d` or `\pL`. */
  #escapedClass(): string | undefined {
    const perl = this.#take(/\\[dswDSW]/y)?.[0].slice(1);
    if (perl !== undefined) return classOf(perlClasses[perl.toLowerCase()] ?? '', perl !== perl.toLowerCase());
    const unicode = this.#take(/\\([pP])(?:\{(\^?)(\w+)\}|(\w))/y);
    if (unicode === undefined) return undefined;
    const [text, letter, not, name = unicode[4] ?? ''] = unicode;
    const isNegated = (letter === 'P') !== (not === '^');
    for (const property of [name, `Script=${name}`]) {
      const written = `\\${isNegated ? 'P' : 'p'}{${property}}`;
      try {
        new RegExp(written, 'v');
        return written;
      } catch {}
    }
    throw new PatternError('invalid character class range', text);
  }

  #escapedLetter(): string {
    const code = this.#take(/\\(?:x([0-9A-Fa-f]{2})|x\{([0-9A-Fa-f]+)\}|(0[0-7]{0,2}|[1-7][0-7]{1,2}))/y);
    if (code !== undefined) {
      const [, short, long, octal] = code;
      const point = octal === undefined ? Number.parseInt(short ?? long ?? '', 16) : Number.parseInt(octal, 8);
      if (point <= 0x10ffff) return String.fromCodePoint(point);
      throw new PatternError('invalid escape sequence', code[0]);
    }
    const letter = this.#take(/\\([^\w\u0080-\u{10ffff}]|[afnrtv_])/uy)?.[1];
    if (letter !== undefined) return { a: '\x07', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }[letter] ?? letter;
    const rest = this.#pattern.slice(this.#at, this.#at + 2);
    if (rest.length < 2) throw new Error('error parsing regexp: trailing backslash at end of expression');
    throw new PatternError('invalid escape sequence', rest);
  }

  #class(): string {
    const from = this.#at;
    const isNegated = this.#take(/\[(\^?)/y)?.[1] === '^';
    let written = '';
    for (let isFirst = true; isFirst || this.#pattern[this.#at] !== ']'; isFirst = false) {
      if (this.#at >= this.#pattern.length) throw new PatternError('missing closing ]', this.#pattern.slice(from));
      const posix = this.#take(/\[:(\^?)(\w+):\]/y);
      if (posix !== undefined && !((posix[2] as string) in posixClasses))
        throw new PatternError('invalid character class range', posix[0]);
      if (posix !== undefined) written += classOf(posixClasses[posix[2] ?? ''] ?? '', posix[1] === '^');
      else written += this.#escapedClass() ?? this.#range();
    }
    this.#at++;
    return classOf(written, isNegated);
  }

  /** Translates a letter in a class, or a range of letters. */
  #range(): string {
    const from = this.#at;
    const letterHere = () =>
      this.#pattern[this.#at] === '\\' ? this.#escapedLetter() : (this.#take(/[\s\S]/uy)?.[0] ?? '');
    const first = letterHere();
    const isRange = this.#take(/-(?!\]|$)/y) !== undefined;
    const last = isRange ? letterHere() : first;
    if ((first.codePointAt(0) ?? 0) > (last.codePointAt(0) ?? 0))
      throw new PatternError('invalid character class range', this.#pattern.slice(from, this.#at));
    return membersOf(first, last, this.#flags.i);
  }
}

const expressions = new Map<string, GoRegExp | string>();

/** Returns the compiled expression, or Go's error message as a string. */
export function compileGoRegExp(pattern: string): GoRegExp | string {
  const known = expressions.get(pattern);
  if (known !== undefined) return known;
  let made: GoRegExp | string;
  try {
    made = new GoRegExp(pattern);
  } catch (error) {
    made = (error as Error).message;
  }
  expressions.set(pattern, made);
  return made;
}
