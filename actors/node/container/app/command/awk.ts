/** The simulated `awk`. */

import { type AwkExpression, type AwkRule, type AwkStatement, parseAwk, unescapeAwk } from './awk-parser.ts';
import { failWithMessage, inputOf, noteNotRun, type ShellProgram, writeOutput } from './command-run.ts';
import { basicPattern, linesOf } from './lines.ts';
import { formatText } from './printf.ts';

/** The most iterations of all loops of a program. Longer ones end it. */
const maxIterations = 100_000;

type Value = string | number;
/** What a statement does to the loop or line around it. */
type Jump = 'next' | 'exit' | 'break' | 'continue' | undefined;

/** Runs a program on its input. */
export const awk: ShellProgram = (run, args) => {
  const assignments: [string, string][] = [];
  const rest: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const [, flag = '', joined = ''] = /^-([vF])(.*)$/s.exec(args[i] ?? '') ?? [];
    if (flag === '' || rest.length > 0) rest.push(args[i] ?? '');
    else {
      const value = joined === '' ? (args[++i] ?? '') : joined;
      const at = value.indexOf('=');
      assignments.push(flag === 'F' ? ['FS', value] : [value.slice(0, at), value.slice(at + 1)]);
    }
  }
  const [program = '', ...paths] = rest;
  try {
    const rules = parseAwk(program);
    const needsInput = rules.some(({ when }) => when !== 'BEGIN');
    const text = needsInput ? inputOf(run, 'awk', paths) : '';
    if (run.end === 'reads') return;
    const machine = new AwkMachine(run.variables, assignments);
    machine.play(rules, linesOf(text));
    writeOutput(run, machine.output);
    run.status = machine.status;
  } catch (error) {
    noteNotRun(run, `awk '${program}'`, 'fails');
    failWithMessage(run, `awk: ${(error as Error).message}`, 2);
  }
};

class AwkMachine {
  output = '';
  status = 0;
  #iterations = 0;
  #fields: string[] = [''];
  readonly #variables = new Map<string, Value>([
    ['FS', ' '],
    ['OFS', ' '],
    ['ORS', '\n'],
    ['NR', 0],
    ['SUBSEP', '\x1c'],
  ]);
  readonly #arrays = new Map<string, Map<string, Value>>();

  constructor(environment: Readonly<Record<string, string>>, assignments: readonly (readonly [string, string])[]) {
    this.#arrays.set('ENVIRON', new Map(Object.entries(environment)));
    for (const [name, value] of assignments) this.#variables.set(name, numeric(unescapeAwk(value)));
  }

  play(rules: readonly AwkRule[], lines: readonly string[]): void {
    const inRange = new Set<AwkRule>();
    let isOver = rules.some(({ when, action }) => when === 'BEGIN' && action && this.#do(action) === 'exit');
    for (const [i, line] of lines.entries()) {
      if (isOver) break;
      this.#variables.set('NR', i + 1);
      this.#readLine(line);
      for (const rule of rules) {
        if (rule.when === 'BEGIN' || rule.when === 'END' || !this.#matches(rule, rule.when, inRange)) continue;
        const jump = this.#do(rule.action ?? { kind: 'print', args: [], isFormatted: false });
        isOver = jump === 'exit';
        if (jump === 'next' || isOver) break;
      }
    }
    for (const { when, action } of rules) if (when === 'END' && action && this.#do(action) === 'exit') return;
  }

  #matches(rule: AwkRule, [from, to]: readonly AwkExpression[], inRange: Set<AwkRule>): boolean {
    if (from === undefined) return true;
    if (to === undefined) return this.#isTrue(from);
    if (!inRange.has(rule) && !this.#isTrue(from)) return false;
    if (this.#isTrue(to)) inRange.delete(rule);
    else inRange.add(rule);
    return true;
  }

  #readLine(line: string): void {
    this.#fields = [line, ...this.#split(line, String(this.#variables.get('FS')))];
  }

  #split(text: string, separator: string): string[] {
    if (text === '') return [];
    if (separator === ' ') return text.trim() === '' ? [] : text.trim().split(/\s+/);
    return text.split(separator.length === 1 ? separator : patternOf(separator));
  }

  #do(statement: AwkStatement): Jump {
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
        for (const key of [...this.#array(statement.list).keys()]) {
          this.#variables.set(statement.name, numeric(key));
          const jump = this.#turn(statement.body);
          if (jump !== undefined) return jump === 'break' ? undefined : jump;
        }
        return undefined;
      case 'jump':
        if (statement.value) this.status = Number(this.#value(statement.value)) & 255;
        return statement.to;
      case 'delete':
        if (statement.key === undefined) this.#array(statement.name).clear();
        else this.#array(statement.name).delete(this.#text(statement.key));
        return undefined;
      case 'do':
        this.#value(statement.expression);
        return undefined;
    }
  }

  /** Does one turn of a loop. */
  #turn(body: AwkStatement): Jump {
    this.#iterations += 1;
    if (this.#iterations > maxIterations) throw new Error('a loop does not end');
    const jump = this.#do(body);
    return jump === 'continue' ? undefined : jump;
  }

  #print(args: readonly AwkExpression[], isFormatted: boolean): void {
    if (isFormatted) {
      const [format = '', ...values] = args.map((one) => this.#text(one));
      this.output += formatText(format, values);
    } else {
      const texts = args.length === 0 ? [this.#fields[0] ?? ''] : args.map((one) => this.#text(one));
      this.output += texts.join(String(this.#variables.get('OFS'))) + this.#variables.get('ORS');
    }
  }

  #array(name: string): Map<string, Value> {
    const array = this.#arrays.get(name) ?? new Map<string, Value>();
    this.#arrays.set(name, array);
    return array;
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
    switch (expression.kind) {
      case 'number':
      case 'text':
        return expression.value;
      case 'pattern':
        return patternOf(expression.source).test(this.#fields[0] ?? '') ? 1 : 0;
      case 'variable':
        if (expression.name === 'NF') return this.#fields.length - 1;
        return this.#variables.get(expression.name) ?? '';
      case 'field':
        return numeric(this.#fields[this.#number(expression.of)] ?? '');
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
    if (to.kind === 'variable') this.#variables.set(to.name, value);
    else if (to.kind === 'element') this.#array(to.name).set(this.#text(to.key), value);
    else if (to.kind === 'field') {
      const index = this.#number(to.of);
      if (index === 0) this.#readLine(String(value));
      else {
        while (this.#fields.length <= index) this.#fields.push('');
        this.#fields[index] = String(value);
        this.#fields[0] = this.#fields.slice(1).join(String(this.#variables.get('OFS')));
      }
    } else throw new Error('cannot assign to this');
  }

  #binary(operator: string, left: AwkExpression, right: AwkExpression): Value {
    if (operator === '&&') return this.#isTrue(left) && this.#isTrue(right) ? 1 : 0;
    if (operator === '||') return this.#isTrue(left) || this.#isTrue(right) ? 1 : 0;
    if (operator === ' ') return this.#text(left) + this.#text(right);
    if (operator === 'in') return right.kind === 'variable' && this.#array(right.name).has(this.#text(left)) ? 1 : 0;
    if (operator === '~' || operator === '!~') {
      const source = right.kind === 'pattern' ? right.source : this.#text(right);
      return patternOf(source).test(this.#text(left)) === (operator === '~') ? 1 : 0;
    }
    if (!/^[<>=!]/.test(operator)) return calculate(operator, this.#number(left), this.#number(right));
    const [a, b] = [this.#value(left), this.#value(right)];
    // A field that looks like a number is compared as one, but not with a text of the program.
    const areNumbers = left.kind !== 'text' && right.kind !== 'text' && isNumeric(a) && isNumeric(b);
    return compare(operator, areNumbers ? Number(a) : String(a), areNumbers ? Number(b) : String(b)) ? 1 : 0;
  }

  #call(name: string, args: readonly AwkExpression[]): Value {
    const [first, second, third] = args;
    const text = first === undefined ? (this.#fields[0] ?? '') : first.kind === 'pattern' ? '' : this.#text(first);
    if (name === 'length') {
      const array = first?.kind === 'variable' ? this.#arrays.get(first.name) : undefined;
      return array === undefined ? text.length : array.size;
    }
    if (name === 'tolower') return text.toLowerCase();
    if (name === 'toupper') return text.toUpperCase();
    if (name === 'int') return Math.trunc(Number.parseFloat(text) || 0);
    if (name === 'sqrt') return Math.sqrt(Number.parseFloat(text) || 0);
    if (name === 'index') return text.indexOf(second ? this.#text(second) : '') + 1;
    if (name === 'sprintf')
      return formatText(
        text,
        args.slice(1).map((one) => this.#text(one)),
      );
    if (name === 'substr') {
      const from = second ? this.#number(second) : 1;
      const end = third ? from + this.#number(third) : Number.POSITIVE_INFINITY;
      return text.slice(Math.max(0, from - 1), Math.max(0, end - 1));
    }
    if (name === 'split' && second?.kind === 'variable') {
      const parts = this.#split(text, third === undefined ? String(this.#variables.get('FS')) : this.#source(third));
      this.#arrays.set(second.name, new Map(parts.map((part, i) => [String(i + 1), numeric(part)])));
      return parts.length;
    }
    if (name === 'match' && second) return text.search(patternOf(this.#source(second))) + 1;
    if ((name === 'sub' || name === 'gsub') && first && second) return this.#replace(name, first, second, third);
    throw new Error(`the function ${name} is not simulated`);
  }

  #source(expression: AwkExpression): string {
    return expression.kind === 'pattern' ? expression.source : this.#text(expression);
  }

  #replace(name: string, from: AwkExpression, to: AwkExpression, at: AwkExpression | undefined): number {
    const target: AwkExpression = at ?? { kind: 'field', of: { kind: 'number', value: 0 } };
    const replacement = this.#text(to);
    let count = 0;
    const pattern = new RegExp(patternOf(this.#source(from)).source, name === 'gsub' ? 'g' : '');
    const result = this.#text(target).replace(pattern, (match) => {
      count += 1;
      return replacement.replace(/\\&|&/g, (all) => (all === '&' ? match : '&'));
    });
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

function patternOf(source: string): RegExp {
  return new RegExp(basicPattern(source, 'E'));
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
