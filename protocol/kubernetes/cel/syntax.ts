/** The syntax tree of a CEL expression. */

import type { Value } from './value.ts';

/** An item of a list literal. An optional item (`[?x]`) is left out if its optional has no value. */
export interface ListItem {
  readonly value: Expression;
  readonly isOptional: boolean;
}

/** An entry of a map literal. */
export interface MapEntry extends ListItem {
  readonly key: Expression;
}

/**
 * The macros that iterate over a list or the keys of a map. With two variables, `map` is called `transformList`.
 */
export type ComprehensionMacro =
  'all' | 'exists' | 'exists_one' | 'map' | 'filter' | 'sortBy' | 'transformMap' | 'transformMapEntry';

interface ExpressionBase {
  /** The offset in the text at which errors about the expression are shown. */
  readonly at: number;
  /** The depth of the expression's tree. */
  readonly depth: number;
}

/** A literal value. */
type Literal = ExpressionBase & { readonly kind: 'literal'; readonly value: Value };
/** An identifier. */
export type Identifier = ExpressionBase & { readonly kind: 'name'; readonly name: string };
/** `operand.field`, or `has(operand.field)`. */
export type Select = ExpressionBase & {
  readonly kind: 'select';
  readonly operand: Expression;
  readonly field: string;
  readonly isTest: boolean;
};
/**
 * A call of a function or an operator (with cel-go's names, such as `_+_`). With a target, it calls a member function.
 */
export type Call = ExpressionBase & {
  readonly kind: 'call';
  readonly name: string;
  readonly target: Expression | undefined;
  readonly args: readonly Expression[];
};
/** `[a, b]`. */
export type ListLiteral = ExpressionBase & { readonly kind: 'list'; readonly items: readonly ListItem[] };
/** `{a: b}`, or the object `Type{a: b}`. */
export type MapLiteral = ExpressionBase & {
  readonly kind: 'map';
  readonly entries: readonly MapEntry[];
  /** The type of an object: `Object.spec`. */
  readonly typeName?: string;
};
/** A macro such as `range.all(variable, body)`. */
export type Comprehension = ExpressionBase & {
  readonly kind: 'fold';
  readonly macro: ComprehensionMacro;
  readonly range: Expression;
  readonly variable: string;
  /** The second variable, for the item or value. Then the first one is its index or key. */
  readonly valueVariable: string | undefined;
  /** The condition of a macro with one more argument, which selects the items. */
  readonly filter: Expression | undefined;
  readonly body: Expression;
};
/** The macros `target.optMap(variable, body)` and `optFlatMap`. */
export type OptionalMap = ExpressionBase & {
  readonly kind: 'optional-map';
  readonly target: Expression;
  readonly variable: string;
  readonly body: Expression;
  readonly isFlat: boolean;
};

/** Any expression. */
export type Expression = Literal | Identifier | Select | Call | ListLiteral | MapLiteral | Comprehension | OptionalMap;

/** A problem in the text of an expression, and its offset. */
export interface ExpressionIssue {
  readonly at: number;
  readonly message: string;
  /** The unknown name, and the names that exist. */
  readonly unknown?: { readonly word: string; readonly known: Iterable<string> };
}

/** How many issues are written. Each has the source line, so that all of them could be very long. */
const maxIssues = 100;

/** Formats issues as cel-go does: position, message, source line and a mark below it. */
export function formatIssues(text: string, issues: readonly ExpressionIssue[]): string {
  const ordered = issues.slice(0, maxIssues).sort((a, b) => a.at - b.at);
  const lines = ordered.map((issue) => formatIssue(text, issue));
  const left = issues.length - maxIssues;
  return [...lines, ...(left > 0 ? [`${left} more errors were truncated`] : [])].join('\n');
}

function formatIssue(text: string, { at, message }: ExpressionIssue): string {
  // An empty text has no first column.
  if (text === '') return `ERROR: <input>:1:0: ${message}`;
  const start = at === 0 ? 0 : text.lastIndexOf('\n', at - 1) + 1;
  const end = text.indexOf('\n', start);
  const line = text.slice(start, end < 0 ? undefined : end);
  const before = [...text.slice(start, at)];
  const number = text.slice(0, start).split('\n').length;
  const isWide = (sign: string) => sign > '\u007f';
  const dots = before.map((sign) => (isWide(sign) ? '\uff0e' : '.')).join('');
  const mark = isWide(text.charAt(at)) ? '\uff3e' : '^';
  const header = `ERROR: <input>:${number}:${before.length + 1}: ${message}`;
  return `${header}\n | ${line.replaceAll('\t', ' ')}\n | ${dots}${mark}`;
}

/** Returns a dotted name that is not a variable, such as `google.protobuf.Duration` or `sets`. */
export function qualifiedName(node: Expression, scope: { has(name: string): boolean }): string | undefined {
  if (node.kind === 'name') return scope.has(node.name) ? undefined : node.name;
  if (node.kind !== 'select' || node.isTest) return undefined;
  const before = qualifiedName(node.operand, scope);
  return before === undefined ? undefined : `${before}.${node.field}`;
}
