/** Runs the Go templates of `-o go-template`, with the functions that people use in them. */

import { goPlain } from '../../apply/go-json.ts';
import { decodeBase64Text } from '../../base64.ts';
import { quoted } from '../../field-errors.ts';
import { CommandError } from '../kubectl-errors.ts';
import { parseGoTemplate, type TemplateNode, type TemplatePipeline, type TemplateTerm } from './go-template-parser.ts';

/** Makes the printer of `-o go-template=...`. @throws CommandError for a template that is not valid */
export function goTemplatePrinter(text: string): (object: unknown) => string {
  let nodes: readonly TemplateNode[];
  try {
    nodes = parseGoTemplate(text);
  } catch (error) {
    throw new CommandError(`error parsing template ${text}, template: output:1: ${(error as Error).message}`);
  }
  return (object) => {
    try {
      return runNodes(nodes, object, new Map([['$', object]]));
    } catch (error) {
      throw new CommandError(`error executing template ${quoted(text)}: template: output: ${(error as Error).message}`);
    }
  };
}

type Variables = Map<string, unknown>;

function runNodes(nodes: readonly TemplateNode[], dot: unknown, outer: Variables): string {
  const variables = new Map(outer);
  return nodes.map((node) => runNode(node, dot, variables)).join('');
}

function runNode(node: TemplateNode, dot: unknown, variables: Variables): string {
  if (node.kind === 'text') return node.text;
  const { pipeline } = node;
  const value = evaluate(pipeline, dot, variables);
  if (node.kind === 'print') {
    if (pipeline.variables.length === 0) return format(value);
    variables.set(pipeline.variables[0]!, value);
    return '';
  }
  const inner = new Map(variables);
  if (node.kind === 'range') {
    const entries = entriesOf(value);
    if (entries.length === 0) return runNodes(node.otherwise, dot, variables);
    const [first, second] = pipeline.variables;
    return entries
      .map(([key, item]) => {
        if (first !== undefined) inner.set(first, second === undefined ? item : key);
        if (second !== undefined) inner.set(second, item);
        return runNodes(node.body, item, inner);
      })
      .join('');
  }
  if (pipeline.variables.length > 0) inner.set(pipeline.variables[0]!, value);
  if (!isTrue(value)) return runNodes(node.otherwise, dot, variables);
  return runNodes(node.body, node.kind === 'with' ? value : dot, inner);
}

function entriesOf(value: unknown): [unknown, unknown][] {
  if (Array.isArray(value)) return [...value.entries()];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
}

function evaluate({ commands }: TemplatePipeline, dot: unknown, variables: Variables): unknown {
  let result: unknown[] = [];
  for (const command of commands) {
    const [first, ...rest] = command as [TemplateTerm, ...TemplateTerm[]];
    const args = rest.map((term) => evaluateTerm(term, dot, variables));
    const value =
      first.kind === 'function' ? callFunction(first.name, [...args, ...result]) : evaluateTerm(first, dot, variables);
    result = [value];
  }
  return result[0];
}

function evaluateTerm(term: TemplateTerm, dot: unknown, variables: Variables): unknown {
  switch (term.kind) {
    case 'value':
      return term.value;
    case 'function':
      return callFunction(term.name, []);
    case 'pipeline':
      return fieldsOf(evaluate(term.pipeline, dot, variables), term.fields);
    default:
      if (term.variable !== undefined && !variables.has(term.variable))
        throw new Error(`undefined variable "${term.variable}"`);
      return fieldsOf(term.variable === undefined ? dot : variables.get(term.variable), term.fields);
  }
}

function fieldsOf(value: unknown, fields: readonly string[]): unknown {
  return fields.reduce((inner, field) => {
    if (inner === undefined || inner === null) return undefined;
    if (typeof inner !== 'object' || Array.isArray(inner)) throw new Error(`can't evaluate field ${field}`);
    return itemAt(inner, field);
  }, value);
}

type TemplateFunction = (...args: never[]) => unknown;

const functions: Readonly<Record<string, TemplateFunction>> = {
  and: (...args: unknown[]) => args.find((one) => !isTrue(one)) ?? args.at(-1),
  or: (...args: unknown[]) => args.find(isTrue) ?? args.at(-1),
  not: (value: unknown) => !isTrue(value),
  len: (value: object | string) => (typeof value === 'string' ? value.length : Object.keys(value).length),
  index: (value: unknown, ...keys: (string | number)[]) => keys.reduce(itemAt, value),
  exists: (value: unknown, ...keys: (string | number)[]) => (keys.reduce(itemAt, value) ?? undefined) !== undefined,
  eq: (a: unknown, ...others: unknown[]) => others.includes(a),
  ne: (a: unknown, b: unknown) => a !== b,
  lt: (a: number, b: number) => a < b,
  le: (a: number, b: number) => a <= b,
  gt: (a: number, b: number) => a > b,
  ge: (a: number, b: number) => a >= b,
  print: (...args: unknown[]) => args.map(format).join(''),
  println: (...args: unknown[]) => `${args.map(format).join(' ')}\n`,
  printf: formatAll,
  base64decode: decodeBase64Text,
};

function callFunction(name: string, args: readonly unknown[]): unknown {
  const call = Object.hasOwn(functions, name) ? functions[name] : undefined;
  if (call === undefined) throw new Error(`function "${name}" not defined`);
  return call(...(args as never[]));
}

function itemAt(value: unknown, key: string | number): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, key)
    ? (value as Record<string | number, unknown>)[key]
    : undefined;
}

function isTrue(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}

function format(value: unknown): string {
  if (value === undefined || value === null) return '<no value>';
  return typeof value === 'number' ? formatNumber(value) : goPlain(value);
}

/** Formats a number as Go does: JSON has only floating ones, which get an exponent from a million on. */
function formatNumber(value: number): string {
  if (Math.abs(value) < 1e6) return String(value);
  const [digits, exponent = ''] = value.toExponential().split('e+');
  return `${digits}e+${exponent.padStart(2, '0')}`;
}

/** Formats as Go's `Sprintf`, for the verbs that templates use. */
function formatAll(pattern: string, ...args: unknown[]): string {
  let next = 0;
  return pattern.replaceAll(/%(-?)(\d*)([a-z%])/g, (_, left: string, width: string, verb: string) => {
    if (verb === '%') return '%';
    const value = args[next++];
    const text = verb === 'q' ? quoted(String(value)) : verb === 'd' ? String(value) : format(value);
    return left === '' ? text.padStart(Number(width)) : text.padEnd(Number(width));
  });
}
