/**
 * Finds the objects that the macros of an expression are about. In `pods.filter(p, p.metadata.labels.app == 'db' &&
 * p.status.phase == 'Failed')` these are the databases: a name, a namespace or a label selects, and the rest is claimed.
 */

import type { Comprehension, Expression } from '../../../protocol/kubernetes/cel/syntax.ts';

/** A comparison by which a macro selects its items. */
export interface IdentityTest {
  readonly variable: string;
  readonly test: Expression;
  /** Its value for the items that are meant. It is false in `all(p, p.metadata.name != 'db' || ...)`. */
  readonly selects: boolean;
}

/** A chain of macros over the objects of one kind. */
export interface ObjectSelection {
  /** The plural by which the expression names the kind. */
  readonly kind: string;
  readonly tests: readonly IdentityTest[];
  /** The last macro, if it is an `all` that claims something about the state of its items. */
  readonly all: Comprehension | undefined;
}

/** Returns the operands of a chain of `&&` or `||`. */
export function operandsOf(node: Expression, operator: '_&&_' | '_||_'): Expression[] {
  const isChain = node.kind === 'call' && node.name === operator;
  return isChain ? node.args.flatMap((side) => operandsOf(side, operator)) : [node];
}

/** Returns the selections of an expression. Those inside of a macro depend on its item, and are left out. */
export function selectionsOf(node: Expression, kinds: { has(name: string): boolean }): ObjectSelection[] {
  if (node.kind !== 'fold') return childrenOf(node).flatMap((child) => selectionsOf(child, kinds));
  const macros = [node];
  let { range } = node;
  for (; range.kind === 'fold' && range.macro === 'filter'; range = range.range) macros.push(range);
  if (range.kind !== 'name' || !kinds.has(range.name)) return selectionsOf(range, kinds);
  const claimsState = node.macro === 'all' && !isAboutIdentity(node.body, node.variable);
  return [{ kind: range.name, tests: macros.flatMap(testsOf), all: claimsState ? node : undefined }];
}

/** Returns all names that an expression reads, each with its fields. */
export function pathsOf(node: Expression): string[] {
  const path = pathOf(node);
  return path === undefined ? childrenOf(node).flatMap(pathsOf) : [path];
}

/** Returns a name with its fields as it was written: `p.status.phase`; undefined for other expressions. */
export function pathOf(one: Expression): string | undefined {
  if (one.kind === 'name') return one.name;
  const operand = one.kind === 'select' ? pathOf(one.operand) : undefined;
  return one.kind === 'select' && operand !== undefined ? `${operand}.${one.field}` : undefined;
}

/** A test that excludes, such as `!has(p.metadata.labels.team)`, is a rule for all objects and selects none. */
function testsOf({ macro, variable, valueVariable, filter, body }: Comprehension): IdentityTest[] {
  if (valueVariable !== undefined) return [];
  const testsIn = (operands: readonly Expression[], selects: boolean) =>
    operands
      .filter((test) => isAboutIdentity(test, variable) && isNegation(test) !== selects)
      .map((test) => ({ variable, test, selects }));
  if (macro === 'all') return isAboutIdentity(body, variable) ? [] : testsIn(operandsOf(body, '_||_'), false);
  const predicate = ['filter', 'exists', 'exists_one'].includes(macro) ? body : filter;
  return predicate === undefined ? [] : testsIn(operandsOf(predicate, '_&&_'), true);
}

function isNegation(node: Expression): boolean {
  return node.kind === 'call' && (node.name === '!_' || node.name === '_!=_');
}

/** Returns whether an expression reads nothing but the name, the namespace and the labels of a variable. */
function isAboutIdentity(node: Expression, variable: string): boolean {
  const path = pathOf(node);
  if (['name', 'namespace', 'labels'].some((field) => path === `${variable}.metadata.${field}`)) return true;
  return node.kind !== 'name' && childrenOf(node).every((child) => isAboutIdentity(child, variable));
}

function childrenOf(node: Expression): readonly Expression[] {
  switch (node.kind) {
    case 'literal':
    case 'name':
      return [];
    case 'select':
      return [node.operand];
    case 'call':
      return node.target === undefined ? node.args : [node.target, ...node.args];
    case 'list':
      return node.items.map(({ value }) => value);
    case 'map':
      return node.entries.flatMap(({ key, value }) => [key, value]);
    case 'fold':
      return node.filter === undefined ? [node.range, node.body] : [node.range, node.filter, node.body];
    case 'optional-map':
      return [node.target, node.body];
  }
}
