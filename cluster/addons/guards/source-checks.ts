/**
 * A plugin for the loader's Babel that reads the source of an add-on. It finds the real clock, randomness and I/O before
 * any code runs, and adds the calls of `running-checks.ts` to loops and to changes of the module's variables.
 */

import type { Mistake } from '../../../protocol/text/input-error.ts';
import { impurityOfGlobal, impurityOfImport } from './allowed-names.ts';
import { type Impurity, programFixOf, realClock } from './impure-names.ts';

/** The name under which the added calls import their functions. */
export const runningChecksModule = 'troupe/running-checks';

/** The parts of Babel's syntax tree that are used here. */
interface SyntaxNode {
  readonly type: string;
  readonly loc?: { readonly start: { readonly line: number; readonly column: number } };
  readonly name?: string;
  readonly value?: unknown;
  readonly object?: SyntaxNode;
  readonly property?: SyntaxNode;
  readonly expression?: SyntaxNode;
  readonly callee?: SyntaxNode;
  readonly arguments?: readonly SyntaxNode[];
  readonly left?: SyntaxNode;
  readonly argument?: SyntaxNode;
  readonly computed?: boolean;
  readonly operator?: string;
  readonly source?: SyntaxNode;
  readonly imported?: SyntaxNode;
  readonly importKind?: string;
  readonly generator?: boolean;
  readonly async?: boolean;
  body?: unknown;
}

interface SyntaxPath {
  readonly node: SyntaxNode;
  readonly parent: SyntaxNode;
  readonly parentPath: SyntaxPath;
  readonly scope: { getBinding(name: string): { path: SyntaxPath; scope: { path: SyntaxPath } } | undefined };
  traverse(visitor: Record<string, (path: SyntaxPath) => void>): void;
  getFunctionParent(): SyntaxPath | null;
  unshiftContainer(key: string, node: unknown): void;
}

interface Babel {
  readonly template: { readonly statement: { ast(code: string): SyntaxNode } };
}

/** The methods that change an array, a Map or a Set. */
const changingMethods =
  /^(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|set|getOrInsert|getOrInsertComputed|add|delete|clear)$/;

/** Makes the plugin for a file. */
export function sourceChecks(file: string, report: (mistakes: Mistake[]) => void, isProgram: boolean) {
  return (babel: Babel) => ({
    visitor: {
      Program(program: SyntaxPath) {
        report(findImpurities(program, file, isProgram));
        addChecks(program, babel);
      },
    },
  });
}

function findImpurities(program: SyntaxPath, file: string, isProgram: boolean): Mistake[] {
  const mistakes: Mistake[] = [];
  const refuse = ({ loc }: SyntaxNode, name: string, impurity: Impurity | undefined) => {
    if (impurity === undefined || loc === undefined) return;
    const { line, column } = loc.start;
    mistakes.push({
      file,
      line,
      column: column + 1,
      what: `${name} ${impurity.why}`,
      fix: isProgram ? programFixOf(impurity) : impurity.fix,
    });
  };
  program.traverse({
    'ImportSpecifier|ImportDefaultSpecifier|ImportNamespaceSpecifier'({ node, parent }) {
      if (node.importKind === 'type' || parent.importKind === 'type') return;
      const from = String(parent.source?.value);
      const name = node.imported?.name;
      refuse(node, name === undefined ? from : `${name} of ${from}`, impurityOfImport(from, name ?? ''));
    },
    ReferencedIdentifier(path) {
      const { node, parent, scope } = path;
      const name = node.name ?? '';
      const isType = /^TS(?!.*Expression$|TypeAssertion$|EnumMember$)/.test(parent.type);
      if (isType) return;
      const key = parent.computed ? parent.property?.value : parent.property?.name;
      const member = parent.object === node ? String(key ?? '') : '';
      const binding = scope.getBinding(name);
      if (binding !== undefined) {
        // Its import is refused by itself, unless only some of its members are.
        const from = binding.path.parent.source?.value;
        if (from === 'crypto' || from === 'node:crypto')
          refuse(node, `${name}.${member}`, impurityOfImport(from, member));
      } else if (!isProgram && isSensed(path) && path.getFunctionParent() !== null) {
        // In a step, it gets the actor's own time or random number.
      } else if (name === 'Date' && parent.callee === node) {
        if (parent.arguments?.length === 0) refuse(node, 'new Date()', realClock);
      } else {
        const impurity = impurityOfGlobal(name, member);
        if (impurity !== undefined) refuse(node, ...impurity);
      }
    },
  });
  return mistakes;
}

/** Returns whether an identifier begins `Math.random()`, `Date.now()` or `new Date()`. */
function isSensed({ node, parent, parentPath, scope }: SyntaxPath): boolean {
  if (scope.getBinding(node.name ?? '') !== undefined) return false;
  if (parent.callee === node) return node.name === 'Date' && parent.arguments?.length === 0;
  return (
    parentPath.parent.callee === parent && /^(Math\.random|Date\.now)$/.test(`${node.name}.${parent.property?.name}`)
  );
}

function addChecks(program: SyntaxPath, { template }: Babel): void {
  /** The tree is changed after the walk, so that the walk sees only the user's code. */
  const edits: (() => void)[] = [];
  const statement = (code: string) => template.statement.ast(code);
  const checkBefore = (node: SyntaxNode, code: string) =>
    edits.push(() => {
      const check = Object.assign(statement(code).expression ?? {}, { loc: node.loc });
      const original = { ...node };
      for (const key of Object.keys(node)) if (key !== 'loc') Reflect.deleteProperty(node, key);
      Object.assign(node, { type: 'SequenceExpression', expressions: [check, original] });
    });
  const checkChange = (path: SyntaxPath, target: SyntaxNode | undefined) => {
    const name = variableOf(target);
    const binding = name === undefined ? undefined : path.scope.getBinding(name);
    if (binding?.scope.path.node !== program.node || path.getFunctionParent() === null) return;
    // `workQueue.add(…)` and `api.delete(…)` change nothing of the import.
    if (/^Import/.test(binding.path.node.type) && !String(binding.path.parent.source?.value).startsWith('.')) return;
    const { node } = path;
    // Of a call, only the run knows whether it is the method of a collection.
    const receiver = node.type === 'CallExpression' && target?.type === 'Identifier' ? name : '[]';
    checkBefore(node, `__troupe.change(${JSON.stringify(name)}, ${receiver})`);
  };
  let loops = 0;
  program.traverse({
    Loop(path) {
      const owner = path.getFunctionParent()?.node;
      if (owner?.generator || owner?.async) return;
      // The loop gets a block of its own, with its labels, so that each run of it counts from 0.
      let outer = path;
      while (outer.parent.type === 'LabeledStatement') outer = outer.parentPath;
      const loop = path.node;
      const whole = outer.node;
      const counter = `__loop${++loops}`;
      edits.push(() => {
        const tick = Object.assign(statement(`${counter}.tick();`), { loc: loop.loc });
        loop.body = { type: 'BlockStatement', body: [tick, loop.body], directives: [] };
        const body = [statement(`const ${counter} = new __troupe.Loop();`), { ...whole }];
        for (const key of Object.keys(whole)) if (key !== 'loc') Reflect.deleteProperty(whole, key);
        Object.assign(whole, { type: 'BlockStatement', body, directives: [] });
      });
    },
    ReferencedIdentifier(path) {
      if (!isSensed(path)) return;
      const call = path.parent.callee === path.node ? path.parent : path.parentPath.parent;
      checkBefore(call, `__troupe.sense(${JSON.stringify(path.node.name)})`);
    },
    AssignmentExpression: (path) => checkChange(path, path.node.left),
    UpdateExpression: (path) => checkChange(path, path.node.argument),
    CallExpression(path) {
      const { object, property } = path.node.callee ?? {};
      if (changingMethods.test(property?.name ?? '')) checkChange(path, object);
    },
  });
  for (const edit of edits.reverse()) edit();
  program.unshiftContainer('body', statement(`const __troupe = require(${JSON.stringify(runningChecksModule)});`));
}

/** Returns the variable at the start of `a.b[c]`. */
function variableOf(node: SyntaxNode | undefined): string | undefined {
  if (node === undefined || node.type === 'Identifier') return node?.name;
  return variableOf(node.object ?? node.expression);
}
