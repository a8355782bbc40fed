/** The condition `log`: how many lines with a text containers or add-ons have logged since the beginning of the run. */

import { describeHollow, fullNodeFix, isHollow } from '../../protocol/hollow-nodes.ts';
import { matchesPattern } from '../../protocol/star-pattern.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { LogCondition } from '../format/condition-fields.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import { count, type FieldSchemas, objectSchema, textSchema } from '../schema/schema-builders.ts';
import { describeComparison, parseComparison, satisfies } from '../value-formats.ts';
import { isSingular, joinWords } from './counts.ts';
import { type ConditionDefinition, timePassing } from './definition.ts';

const noSource = 'no such container has run';

export const log: ConditionDefinition<LogCondition> = {
  schema: objectSchema(
    'This many lines were logged since the start, also by containers that have ended.',
    {
      line: { ...textSchema('Text that the line contains.', 'became the leader'), minLength: 1 },
      pod: textSchema('The name of the pod; `*` matches any text. All pods by default.', 'register-0', 'web-*'),
      container: textSchema('The name of the container; all by default.'),
      addon: textSchema('The name of one of your add-ons, whose log is read instead.'),
      count: count('How many; at least one by default.'),
    } satisfies FieldSchemas<LogCondition>,
    ['line'],
  ),

  check(validator, path, { pod, container, addon }) {
    if (addon === undefined) return;
    if ((pod ?? container) !== undefined)
      validator.refuse([...path, 'addon'], 'an add-on has no pod or container', 'keep only one of them', 'key');
    const modules = validator.story.cluster?.addons ?? [];
    const names = modules.flatMap(({ components }) => components.map(({ name }) => name));
    validator.expectKnown([...path, 'addon'], addon, 'add-on', names);
  },

  describe: ({ line, pod, container, addon, count = '>= 1' }) =>
    joinWords(
      describeComparison(count),
      isSingular(count) ? 'line' : 'lines',
      `with "${line}" in the log of`,
      container && `container ${container} of`,
      addon ?? (pod === undefined ? 'any pod' : `pod ${pod}`),
    ),

  evaluate(context, condition) {
    if (condition.addon === undefined) checkFullNodes(context, condition);
    const { found, last, hasSource } = context.logs.read(condition);
    const holds = satisfies(parseComparison(condition.count ?? '>= 1'), found);
    const lines = plural(found, 'such line', 'such lines');
    if (!hasSource) return { holds, seen: `${lines}: ${noSource}` };
    const which = found > 0 ? 'the last' : 'the last line of all';
    return { holds, seen: last === undefined ? lines : `${lines}; ${which} is "${last.slice(0, 200)}"` };
  },

  whyUnchecked: ({ logs }, condition) => (logs.read(condition).hasSource ? undefined : noSource),

  dependencies: () => timePassing(1000),

  begin: (context, condition) => context.logs.listen(context, condition),
};

/** @throws StoryError if a pod whose log is meant has none, since it is on a hollow node */
function checkFullNodes({ view, cluster }: ConditionContext, { pod = '*' }: LogCondition): void {
  for (const { metadata, spec } of view.pods) {
    const { nodeName = '' } = spec;
    if (isHollow(cluster.nodesByName.get(nodeName)) && matchesPattern(pod, metadata.name))
      throw new StoryError(`pod ${metadata.name} has no log, since ${describeHollow(nodeName)}: ${fullNodeFix}`);
  }
}
