/** The shell's integer arithmetic: `$(( ... ))` and `expr`. */

import { checkNesting } from './script-limits.ts';

/** Operators by precedence, lowest first. */
const operatorLevels: readonly (readonly string[])[] = [
  ['||'],
  ['&&'],
  ['|'],
  ['^'],
  ['&'],
  ['==', '!='],
  ['<=', '>=', '<', '>'],
  ['<<', '>>'],
  ['+', '-'],
  ['*', '/', '%'],
  ['**'],
];

const operations: Readonly<Record<string, (a: number, b: number) => number>> = {
  '||': (a, b) => Number(a !== 0 || b !== 0),
  '&&': (a, b) => Number(a !== 0 && b !== 0),
  '==': (a, b) => Number(a === b),
  '!=': (a, b) => Number(a !== b),
  '<=': (a, b) => Number(a <= b),
  '>=': (a, b) => Number(a >= b),
  '<': (a, b) => Number(a < b),
  '>': (a, b) => Number(a > b),
  '|': (a, b) => a | b,
  '^': (a, b) => a ^ b,
  '&': (a, b) => a & b,
  '<<': (a, b) => a * 2 ** b,
  '>>': (a, b) => Math.floor(a / 2 ** b),
  '**': (a, b) => a ** b,
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => (b === 0 ? Number.NaN : Math.trunc(a / b)),
  '%': (a, b) => (b === 0 ? Number.NaN : a % b),
};

interface Reader {
  readonly tokens: readonly string[];
  readonly numberOf: (name: string) => number;
  readonly assign: ((name: string, value: number) => void) | undefined;
  at: number;
  depth: number;
}

/** Evaluates an expression. Returns NaN if it is invalid or divides by zero. An unset variable is 0. */
export function evaluateArithmetic(
  text: string,
  variables: ReadonlyMap<string, string>,
  assign?: Reader['assign'],
): number {
  const tokens = text.match(/\w+|\|\||&&|<<|>>|\*\*|(\+\+|--)(?![-\d])|[-+*/%=!<>]=|\S/gi) ?? ['0'];
  const numberOf = (name: string) => Number(variables.get(name) ?? 0) || 0;
  const reader: Reader = { tokens, numberOf, assign, at: 0, depth: 0 };
  const value = readChoice(reader);
  return reader.at === tokens.length ? value : Number.NaN;
}

/** Reads an expression, which may be `a ? b : c`. */
function readChoice(reader: Reader): number {
  const value = readLevel(reader, 0);
  if (reader.tokens[reader.at] !== '?') return value;
  checkNesting(++reader.depth);
  const [ifTrue = 0, ifFalse = 0] = ['?', ':'].map((mark) =>
    reader.tokens[reader.at++] === mark ? readChoice(reader) : Number.NaN,
  );
  reader.depth--;
  return value === 0 ? ifFalse : ifTrue;
}

function readLevel(reader: Reader, level: number): number {
  const operators = operatorLevels[level];
  if (operators === undefined) return readValue(reader);
  let value = readLevel(reader, level + 1);
  for (;;) {
    const operator = reader.tokens[reader.at];
    if (operator === undefined || !operators.includes(operator)) return value;
    reader.at += 1;
    const right = readLevel(reader, level + 1);
    value = operations[operator]?.(value, right) ?? Number.NaN;
  }
}

function readValue(reader: Reader): number {
  checkNesting(++reader.depth);
  const value = readOperand(reader);
  reader.depth--;
  return value;
}

function readOperand(reader: Reader): number {
  const token = reader.tokens[reader.at];
  reader.at += 1;
  if (token === undefined) return Number.NaN;
  if (token === '-') return -readValue(reader);
  if (token === '+') return readValue(reader);
  if (token === '!') return Number(readValue(reader) === 0);
  if (token === '(') {
    const value = readChoice(reader);
    reader.at += 1;
    return value;
  }
  if (/^\d/.test(token)) return Number(token.replace(/^0(?=\d)/, '0o'));
  const isStep = (text: string) => text === '++' || text === '--';
  const isBefore = isStep(token);
  const name = isBefore ? (reader.tokens[reader.at++] ?? '') : token;
  const operator = isBefore ? token : (reader.tokens[reader.at] ?? '');
  const before = /^\w/.test(name) ? reader.numberOf(name) : Number.NaN;
  if (!isStep(operator) && !/^[-+*/%]?=$/.test(operator)) return before;
  if (!isBefore) reader.at += 1;
  const operand = isStep(operator) ? 1 : readChoice(reader);
  const value = operations[operator.charAt(0)]?.(before, operand) ?? operand;
  reader.assign?.(name, value);
  return isStep(operator) && !isBefore ? before : value;
}
