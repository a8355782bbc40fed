/** Tells whether an expression or a function is true only because it has nothing to look at. */

import { CostTracker } from '../../../protocol/kubernetes/cel/evaluation-error.ts';
import { evaluate } from '../../../protocol/kubernetes/cel/evaluator.ts';
import type { Expression as SyntaxNode } from '../../../protocol/kubernetes/cel/syntax.ts';
import { List, type Value } from '../../../protocol/kubernetes/cel/value.ts';
import { type Activation, type Variables, variablesOf } from './activation.ts';
import { apiValue } from './api-value.ts';
import type { CheckCode } from './check-code.ts';
import type { NamedKind } from './environment.ts';
import { costMax, tryEvaluate } from './evaluate.ts';
import type { Expression } from './expression.ts';
import { type ObjectSelection, operandsOf, pathsOf, selectionsOf } from './selections.ts';

/** The values of now, and the names and labels of all objects until now. */
export interface Evidence extends Activation {
  identitiesOf(resource: string): readonly object[];
}

/** For each thing that is looked at, why it is empty; undefined for one that is not. */
type Gaps = readonly (string | undefined)[];

/** Returns why an expression or a function that holds has checked nothing; undefined where it has. */
export function whyUncheckedExpression(expression: Expression | CheckCode, evidence: Evidence): string | undefined {
  if ('judging' in expression) return firstIfAll(gapsOfCode(expression, evidence));
  const { program, vocabulary } = expression;
  const gaps = operandsOf(program.root, '_&&_').map((claim) =>
    firstIfAll([
      ...selectionsOf(claim, vocabulary.kinds).map((selection) => gapOfSelection(expression, selection, evidence)),
      ...pathsOf(claim).flatMap((path) => gapsOfPath(expression, path, evidence)),
    ]),
  );
  // Each side of `&&` is a claim of its own. But one rule may be written for several kinds, of which a run has only some.
  return gaps.find((why) => why !== undefined && !why.startsWith(noneOf(''))) ?? firstIfAll(gaps);
}

function firstIfAll(gaps: Gaps): string | undefined {
  return gaps.includes(undefined) ? undefined : gaps[0];
}

/**
 * Only what a function has read is known, not what it has selected. One that reads the time always has something to
 * check, unless it is about actors.
 */
function gapsOfCode({ resources, flows, machines, readsTime }: CheckCode, evidence: Evidence): Gaps {
  if (machines.size > 0) return [...machines].map((machine) => evidence.actors?.whyUnseen(machine));
  if (readsTime) return [];
  return [
    ...[...resources].map((resource) => (evidence.identitiesOf(resource).length > 0 ? undefined : noneOf(resource))),
    ...[...flows].map((flow) => gapOfFlow(flow, 'success', evidence)),
  ];
}

function gapOfSelection(expression: Expression, selection: ObjectSelection, evidence: Evidence): string | undefined {
  const { kind, tests, all } = selection;
  const { resource, schema } = expression.vocabulary.kinds.get(kind) as NamedKind;
  const isSelected = (item: Value) =>
    tests.every(({ variable, test, selects }) => valueOfPart(expression, test, { [variable]: item }) === selects);
  const identities = evidence.identitiesOf(resource);
  if (identities.length === 0 && tests.length === 0) return noneOf(kind);
  if (!identities.some((identity) => isSelected(apiValue(identity, schema))))
    return `none of the ${kind} ever had the name, namespace or labels that it selects`;
  if (all === undefined) return undefined;
  const items = valueOfPart(expression, all.range, variablesOf(expression, evidence));
  return items instanceof List && !items.items().some(isSelected) ? `all() had no ${kind} to test` : undefined;
}

function gapsOfPath({ vocabulary }: Expression, path: string, evidence: Evidence): Gaps {
  const [variable, field = '', figure = ''] = path.split('.');
  const traffic = vocabulary.types.get('traffic');
  const flow = variable === 'traffic' && traffic?.kind === 'object' ? traffic.fields.get(field) : undefined;
  return flow === undefined ? [] : [gapOfFlow(flow.name, figure, evidence)];
}

/** Without requests, `success` is 1. Without one that has succeeded, a latency is 0. Their number is always known. */
function gapOfFlow(name: string, figure: string, evidence: Evidence): string | undefined {
  const { requests, failed } = evidence.flow(name);
  if (figure === 'requests') return undefined;
  if (requests === 0) return `no request of "${name}" was counted`;
  return /^p\d+$/.test(figure) && failed === requests ? `no request of "${name}" succeeded` : undefined;
}

function noneOf(resource: string): string {
  return `there never were any ${resource}`;
}

/** Returns the value of a part of an expression; undefined where it has none. */
function valueOfPart({ program }: Expression, root: SyntaxNode, variables: Variables): Value | undefined {
  const result = tryEvaluate(() => evaluate({ ...program, root }, variables, new CostTracker(costMax)));
  return typeof result === 'string' ? undefined : result.value;
}
