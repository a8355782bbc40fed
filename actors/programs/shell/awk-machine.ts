/** Runs the statements of an `awk` program, and counts their work and memory. */

import { type AwkExpression, type AwkRule, type AwkStatement, unescapeAwk } from './awk-parser.ts';
import { type CommandRun, checkMemory, spend } from './command-run.ts';
import { formatText } from './printf.ts';
import { compilePattern, isMatch, type LinePattern, replaceMatches } from './regular-expressions.ts';
import { builtinCpuMs, checkSize } from './script-limits.ts';

type Value = string | number;
/** What a statement does to the loop or line around it. */
type Jump = 'next' | 'exit' | 'break' | 'continue' | undefined;

/** What a program keeps from one piece of its input to the next. */
export interface AwkMemory {
  fields: string[];
  readonly variables: Map<string, Value>;
  readonly arrays: Map<string, Map<string, Value>>;
  /** The indexes of the rules whose range of lines has begun. */
  readonly ranges: Set<number>;
}

/** The memory of a variable, an element or a field, besides its text. */
const entryBytes = 48;

/** Returns the memory of a program that has not begun. */
export function makeAwkMemory(env: ReadonlyMap<string, string>, assignments: readonly [string, string][]): AwkMemory {
  const variables = new Map<string, Value>(Object.entries({ FS: ' ', OFS: ' ', ORS: '\n', NR: 0, SUBSEP: '\x1c' }));
  for (const [name, value] of assignments) variables.set(name, numeric(unescapeAwk(value)));
  return { fields: [''], variables, arrays: new Map([['ENVIRON', new Map(env)]]), ranges: new Set() };
}

/** The machine for one call of `awk`. */
export class AwkMachine {
  output = '';
  readonly #run: CommandRun;
  readonly #memory: AwkMemory;
  readonly #variables: AwkMemory['variables'];
  readonly #patterns = new Map<string, LinePattern>();

  constructor(run: CommandRun, memory: AwkMemory) {
    this.#run = run;
    this.#memory = memory;
    this.#variables = memory.variables;
  }

  /** Runs the blocks `BEGIN` or `END`. Returns false after `exit`. */
  runBlocks(rules: readonly AwkRule[], which: 'BEGIN' | 'END'): boolean {
    return !rules.some(({ when, action }) => when === which && action && this.#do(action) === 'exit');
  }

  /** Runs the other rules on lines. Returns false after `exit`. */
  runLines(rules: readonly AwkRule[], lines: readonly string[]): boolean {
    for (const line of lines) {
      this.#variables.set('NR', Number(this.#variables.get('NR')) + 1);
      this.#readLine(line);
      for (const [index, { when, action }] of rules.entries()) {
        if (when === 'BEGIN' || when === 'END' || !this.#matches(index, when)) continue;
        const jump = this.#do(action ?? { kind: 'print', args: [], isFormatted: false });
        if (jump === 'exit') return false;
        if (jump === 'next') break;
      }
    }
    return true;
  }

  #matches(index: number, [from, to]: readonly AwkExpression[]): boolean {
    const { ranges } = this.#memory;
    if (from === undefined) return true;
    if (to === undefined) return this.#isTrue(from);
    if (!ranges.has(index) && !this.#isTrue(from)) return false;
    if (this.#isTrue(to)) ranges.delete(index);
    else ranges.add(index);
    return true;
  }

  #readLine(line: string): void {
    this.#memory.fields = [line].concat(this.#split(line, String(this.#variables.get('FS'))));
  }

  #pattern(source: string): LinePattern {
    return this.#patterns.getOrInsertComputed(source, () => compilePattern(this.#run, source, 'E'));
  }

  /** Sets a variable or an element, or removes it. */
  #set(table: Map<string, Value>, key: string, value: Value | undefined): void {
    const bytesOf = (one: Value | undefined) =>
      one === undefined ? 0 : entryBytes + key.length + (typeof one === 'string' ? one.length : 0);
    const { call } = this.#run;
    call.bytes = Math.max(0, call.bytes + bytesOf(value) - bytesOf(table.get(key)));
    checkMemory(this.#run, call.bytes);
    if (value === undefined) table.delete(key);
    else table.set(key, value);
  }

  #clear(name: string): Map<string, Value> {
    const array = this.#array(name);
    for (const key of array.keys()) this.#set(array, key, undefined);
    return array;
  }

  #split(text: string, separator: string): string[] {
    spend(this.#run, 0.2 + text.length / 20);
    if (text === '') return [];
    if (separator === ' ') return text.trim() === '' ? [] : text.trim().split(/\s+/);
    if (separator.length <= 1) return text.split(separator);
    return replaceMatches(this.#run, this.#pattern(separator), text, ([all]) => (all === '' ? '' : '\0')).split('\0');
  }

  #do(statement: AwkStatement): Jump {
    spend(this.#run, 0.05, 0);
    switch (statement.kind) {
      case 'block':
        for (const one of statement.body) {
          const jump = this.#do(one);
          if (jump !== undefined) return jump;
        }
        return undefined;
      case 'print':
        this.#print(statement.args, statement.isFormatted);
        return undefined;
      case 'if':
        if (this.#isTrue(statement.test)) return this.#do(statement.then);
        return statement.otherwise && this.#do(statement.otherwise);
      case 'while':
        while (this.#isTrue(statement.test)) {
          const jump = this.#turn(statement.body);
          if (jump !== undefined) return jump === 'break' ? undefined : jump;
          if (statement.after) this.#value(statement.after);
        }
        return undefined;
      case 'each':
        spend(this.#run, this.#array(statement.list).size / 100);
        for (const key of [...this.#array(statement.list).keys()]) {
          this.#variables.set(statement.name, numeric(key));
          const jump = this.#turn(statement.body);
          if (jump !== undefined) return jump === 'break' ? undefined : jump;
        }
        return undefined;
      case 'jump':
        if (statement.value) this.#run.status = Number(this.#value(statement.value)) & 255;
        return statement.to;
      case 'delete':
        if (statement.key === undefined) this.#clear(statement.name);
        else this.#set(this.#array(statement.name), this.#text(statement.key), undefined);
        return undefined;
      case 'do':
        this.#value(statement.expression);
        return undefined;
    }
  }

  /** Does one turn of a loop. */
  #turn(body: AwkStatement): Jump {
    const jump = this.#do(body);
    return jump === 'continue' ? undefined : jump;
  }

  #print(args: readonly AwkExpression[], isFormatted: boolean): void {
    const texts = args.length === 0 ? [this.#memory.fields[0] ?? ''] : args.map((one) => this.#text(one));
    this.output += isFormatted ? this.#format(texts) : this.#join(texts) + this.#variables.get('ORS');
    spend(this.#run, 0.3);
    checkSize(this.output.length);
  }

  #format([format = '', ...values]: readonly string[]): string {
    spend(this.#run, 0.5 + format.length / 20);
    return formatText(format, values);
  }

  #join(texts: readonly string[]): string {
    const separator = String(this.#variables.get('OFS'));
    const bytes = texts.reduce((sum, text) => sum + text.length + separator.length, 0);
    checkSize(bytes);
    spend(this.#run, texts.length / 20 + bytes / 1000);
    return texts.join(separator);
  }

  #array(name: string): Map<string, Value> {
    return this.#memory.arrays.getOrInsertComputed(name, () => new Map<string, Value>());
  }

  #isTrue(expression: AwkExpression): boolean {
    const value = this.#value(expression);
    return typeof value === 'number' ? value !== 0 : value !== '';
  }

  #text(expression: AwkExpression): string {
    const value = this.#value(expression);
    return typeof value === 'number' ? formatNumber(value) : value;
  }

  #number(expression: AwkExpression): number {
    const value = this.#value(expression);
    return typeof value === 'number' ? value : Number.parseFloat(value) || 0;
  }

  #value(expression: AwkExpression): Value {
    const value = this.#evaluate(expression);
    const bytes = typeof value === 'string' ? value.length : 0;
    checkMemory(this.#run, bytes);
    spend(this.#run, 0.12 + bytes / 2000, (0.04 + bytes / 2000) * builtinCpuMs);
    return value;
  }

  #evaluate(expression: AwkExpression): Value {
    switch (expression.kind) {
      case 'number':
      case 'text':
        return expression.value;
      case 'pattern':
        return isMatch(this.#run, this.#pattern(expression.source), this.#memory.fields[0] ?? '') ? 1 : 0;
      case 'variable':
        if (expression.name === 'NF') return this.#memory.fields.length - 1;
        return this.#variables.get(expression.name) ?? '';
      case 'field':
        return numeric(this.#memory.fields[this.#number(expression.of)] ?? '');
      case 'element':
        return this.#array(expression.name).get(this.#text(expression.key)) ?? '';
      case 'choice':
        return this.#value(this.#isTrue(expression.test) ? expression.then : expression.otherwise);
      case 'unary':
        if (expression.operator === '!') return this.#isTrue(expression.of) ? 0 : 1;
        return expression.operator === '-' ? -this.#number(expression.of) : this.#number(expression.of);
      case 'step': {
        const before = this.#number(expression.of);
        this.#store(expression.of, before + expression.by);
        return expression.isAfter ? before : before + expression.by;
      }
      case 'assign': {
        const { operator, to, value } = expression;
        const result =
          operator === '' ? this.#value(value) : calculate(operator, this.#number(to), this.#number(value));
        this.#store(to, result);
        return result;
      }
      case 'binary':
        return this.#binary(expression.operator, expression.left, expression.right);
      case 'call':
        return this.#call(expression.name, expression.args);
    }
  }

  #store(to: AwkExpression, value: Value): void {
    if (to.kind === 'variable') this.#set(this.#variables, to.name, value);
    else if (to.kind === 'element') this.#set(this.#array(to.name), this.#text(to.key), value);
    else if (to.kind === 'field') {
      const index = this.#number(to.of);
      if (index === 0) this.#readLine(String(value));
      else {
        const { fields } = this.#memory;
        checkMemory(this.#run, index * entryBytes);
        while (fields.length <= index) fields.push('');
        fields[index] = String(value);
        fields[0] = this.#join(fields.slice(1));
      }
    } else throw new Error('cannot assign to this');
  }

  #binary(operator: string, left: AwkExpression, right: AwkExpression): Value {
    if (operator === '&&') return this.#isTrue(left) && this.#isTrue(right) ? 1 : 0;
    if (operator === '||') return this.#isTrue(left) || this.#isTrue(right) ? 1 : 0;
    if (operator === ' ') return this.#text(left) + this.#text(right);
    if (operator === 'in') return right.kind === 'variable' && this.#array(right.name).has(this.#text(left)) ? 1 : 0;
    if (operator === '~' || operator === '!~') {
      return isMatch(this.#run, this.#pattern(this.#source(right)), this.#text(left)) === (operator === '~') ? 1 : 0;
    }
    if (!/^[<>=!]/.test(operator)) return calculate(operator, this.#number(left), this.#number(right));
    const a = this.#value(left);
    const b = this.#value(right);
    // A field that looks like a number is compared as one, but not with a text of the program.
    const areNumbers = left.kind !== 'text' && right.kind !== 'text' && isNumeric(a) && isNumeric(b);
    return compare(operator, areNumbers ? Number(a) : String(a), areNumbers ? Number(b) : String(b)) ? 1 : 0;
  }

  #call(name: string, args: readonly AwkExpression[]): Value {
    const [first, second, third] = args;
    const text =
      first === undefined ? (this.#memory.fields[0] ?? '') : first.kind === 'pattern' ? '' : this.#text(first);
    if (name === 'length') {
      const array = first?.kind === 'variable' ? this.#memory.arrays.get(first.name) : undefined;
      return array === undefined ? text.length : array.size;
    }
    if (name === 'tolower') return text.toLowerCase();
    if (name === 'toupper') return text.toUpperCase();
    if (name === 'int') return Math.trunc(Number.parseFloat(text) || 0);
    if (name === 'sqrt') return Math.sqrt(Number.parseFloat(text) || 0);
    if (name === 'index') return text.indexOf(second ? this.#text(second) : '') + 1;
    if (name === 'sprintf') return this.#format([text, ...args.slice(1).map((one) => this.#text(one))]);
    if (name === 'substr') {
      const from = second ? this.#number(second) : 1;
      const end = third ? from + this.#number(third) : Number.POSITIVE_INFINITY;
      return text.slice(Math.max(0, from - 1), Math.max(0, end - 1));
    }
    if (name === 'split' && second?.kind === 'variable') {
      const parts = this.#split(text, third === undefined ? String(this.#variables.get('FS')) : this.#source(third));
      const array = this.#clear(second.name);
      spend(this.#run, parts.length / 2);
      for (const [i, part] of parts.entries()) this.#set(array, String(i + 1), numeric(part));
      return parts.length;
    }
    if (name === 'match' && second) {
      const pattern = this.#pattern(this.#source(second));
      return isMatch(this.#run, pattern, text) ? (pattern.expression.findGroups(text, 0)?.index ?? -1) + 1 : 0;
    }
    if ((name === 'sub' || name === 'gsub') && first && second) return this.#replace(name, first, second, third);
    throw new Error(`the function ${name} is not simulated`);
  }

  #source(expression: AwkExpression): string {
    return expression.kind === 'pattern' ? expression.source : this.#text(expression);
  }

  #replace(name: string, from: AwkExpression, to: AwkExpression, at: AwkExpression | undefined): number {
    const target: AwkExpression = at ?? { kind: 'field', of: { kind: 'number', value: 0 } };
    const replacement = this.#text(to);
    spend(this.#run, replacement.length / 20);
    let count = 0;
    const parts = replacement.split(/(?<!\\)&/).map((part) => part.replaceAll('\\&', '&'));
    const replace = ([match = '']: readonly string[]) => {
      count += 1;
      spend(this.#run, parts.length / 20);
      checkSize(parts.length * match.length);
      return parts.join(match);
    };
    const pattern = this.#pattern(this.#source(from));
    const result = replaceMatches(this.#run, pattern, this.#text(target), replace, name === 'sub' ? 1 : undefined);
    if (count > 0) this.#store(target, result);
    return count;
  }
}

/** Converts a text that looks like a number, as awk does for its input. */
function numeric(text: string): Value {
  return isNumeric(text) && String(Number(text)) === text ? Number(text) : text;
}

function isNumeric(value: Value): boolean {
  return typeof value === 'number' || /^\s*[-+]?(\d+(?:\.\d*)?|\.\d+)([eE][-+]?\d+)?\s*$/.test(value);
}

function formatNumber(value: number): string {
  return Number.isInteger(value) ? String(value) : String(Number(value.toPrecision(6)));
}

function compare(operator: string, a: Value, b: Value): boolean {
  if (operator === '==') return a === b;
  if (operator === '!=') return a !== b;
  if (operator === '<') return a < b;
  if (operator === '<=') return a <= b;
  return operator === '>' ? a > b : a >= b;
}

function calculate(operator: string, a: number, b: number): number {
  if (operator === '+') return a + b;
  if (operator === '-') return a - b;
  if (operator === '*') return a * b;
  if (operator === '^') return a ** b;
  if (b === 0) throw new Error('division by zero');
  return operator === '/' ? a / b : a % b;
}
