/** The condition `cel`: an expression over the objects, the traffic and the time. It reads the data of etcd. */

import { isReference } from '../code/reference.ts';
import type { Activation } from '../invariants/custom/activation.ts';
import type { CheckCode } from '../invariants/custom/check-code.ts';
import { evaluateBoolean } from '../invariants/custom/evaluate.ts';
import { compile, type Expression, type ExpressionType } from '../invariants/custom/expression.ts';
import { whyUncheckedExpression } from '../invariants/custom/unchecked.ts';
import type { RequestWindow } from '../outcome.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { latencyOf } from '../play/traffic-meter.ts';
import { textSchema } from '../schema/schema-builders.ts';
import type { ConditionDefinition, ConditionDependencies } from './definition.ts';

export const cel: ConditionDefinition<string> = {
  schema: textSchema(
    'A CEL expression over the objects (by plural name), `traffic` and `now`.',
    "pods.filter(p, p.metadata.labels.app == 'db' && p.status.phase == 'Running').size() <= 1",
    'traffic.visitors.success >= 0.99',
  ),
  check: (validator, path, text) => validator.expectExpression(path, text, 'truth'),
  describe: (text) => text.trim().replace(/\s+/g, ' '),
  evaluate: (context, text, { requests }) =>
    evaluateBoolean(expressionOf(context, text, 'truth'), expressionInputs(context, requests)),
  whyUnchecked: (context, text, { requests }) =>
    whyUncheckedExpression(expressionOf(context, text, 'truth'), {
      ...expressionInputs(context, requests),
      identitiesOf: (resource) => context.census.of(resource),
    }),
  ask(context, text) {
    const expression = expressionOf(context, text, 'truth');
    const machines = 'machines' in expression ? [...expression.machines] : [];
    const actors = structuredClone(machines.flatMap((machine) => context.actors.coursesOf(machine)));
    if (actors.length > 0) return [{ about: 'actors', actors }];
    const kinds = [...expression.resources].flatMap((resource) => context.kinds.findByName(resource)?.kind ?? []);
    return kinds.length > 0 ? [{ about: 'expression', text, kinds }] : [];
  },
  dependencies: (text, context) => dependenciesOf(expressionOf(context, text, 'truth')),
};

/** Returns a compiled expression or a referenced function. Both were checked when the story was read. */
export function expressionOf(
  { vocabulary, code }: Pick<ConditionContext, 'vocabulary' | 'code'>,
  text: string,
  type: ExpressionType,
): Expression | CheckCode {
  if (isReference(text)) return code(text);
  const expression = compile(text, vocabulary(), type);
  if ('program' in expression) return expression;
  throw new Error(`${text}: ${expression.what}`);
}

/** Returns the current values for the names in expressions. */
export function expressionInputs(context: ConditionContext, requests: RequestWindow): Activation {
  const { etcd, engine, meter, cluster, actors } = context;
  return {
    objects: etcd.objects,
    actors,
    onUncopiedRead: (name, why) => warnOfUncopied(context, name, why),
    now: () => engine.now(),
    cost: () => Number(cluster.read('cloud', 'cost') ?? 0),
    flow: (name) => {
      const measured = meter.total(name, context, requests);
      const { ok, failed } = measured;
      return { requests: ok + failed, failed, latencyMs: (share) => latencyOf(measured, share) };
    },
  };
}

/** Warns of each claim and measure that uses a function. `name` is its reference, or the text of an add-on's claim. */
function warnOfUncopied({ story, warnings }: ConditionContext, name: string, why: string): void {
  const { always = [], sometimes = [], eventually = [], expect = [], measure = [] } = story;
  const users = [...always, ...sometimes, ...eventually, ...expect, ...measure].filter((one) =>
    Object.values(one).includes(name),
  );
  const ownName = isReference(name) ? name.replace(/^.*#/, '') : name;
  for (const claim of new Set(users.length > 0 ? users.map(({ say }) => say ?? ownName) : [ownName]))
    warnings.add({ name: 'unreadable', claim, text: `"${claim}" could not be checked: ${why}` });
}

/** Returns the dependencies of an expression. Those of a function can grow with each call. */
export function dependenciesOf(expression: Expression | CheckCode): ConditionDependencies {
  return {
    concerns: (resource) => expression.resources.has(resource),
    follows: (machine) => 'machines' in expression && expression.machines.has(machine),
    get everyMs() {
      return expression.isTimed ? 1000 : Number.POSITIVE_INFINITY;
    },
  };
}
