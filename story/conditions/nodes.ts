/** The condition `nodes`: how many nodes have certain properties. */

import { nodeStatus } from '../../protocol/kubernetes/kinds/core/node.ts';
import { matchesLabels } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { NodesCondition } from '../format/condition-fields.ts';
import { unservedResult } from '../play/readiness.ts';
import { count, type FieldSchemas, objectSchema, selector, textSchema } from '../schema/schema-builders.ts';
import { describeComparison } from '../value-formats.ts';
import { countResult, isSingular, joinWords, matchesSelector, namingPartOf } from './counts.ts';
import { type ConditionDefinition, writesTo } from './definition.ts';
import { allowsNone, nodeStatuses } from './known-words.ts';

export const nodes: ConditionDefinition<NodesCondition> = {
  schema: objectSchema('This many nodes match.', {
    count: count('How many; at least one by default.'),
    matching: selector('Their labels.'),
    status: textSchema('What kubectl shows under STATUS.', 'Ready', 'NotReady', 'Ready,SchedulingDisabled'),
  } satisfies FieldSchemas<NodesCondition>),

  check(validator, path, { count, matching, status }) {
    validator.expectSelector([...path, 'matching'], matching);
    if (status !== undefined && allowsNone(count))
      validator.expectKnown([...path, 'status'], status, 'node status', nodeStatuses);
  },

  describe: ({ count = '>= 1', matching, status }) =>
    joinWords(
      describeComparison(count),
      isSingular(count) ? 'node' : 'nodes',
      matching && `with ${matching}`,
      status && `${isSingular(count) ? 'is' : 'are'} ${status}`,
    ),

  evaluate({ view, isServed }, { count = '>= 1', matching, status }) {
    if (!isServed()) return unservedResult;
    const found = view.nodes.filter(
      (node) =>
        matchesSelector(matching, node.metadata.labels) && (status === undefined || nodeStatus(node) === status),
    );
    return countResult(found, count, 'node');
  },

  whyUnchecked({ census }, { matching }) {
    const selector = namingPartOf(matching);
    if (selector === undefined) return undefined;
    const hasExisted = census.of('nodes').some(({ metadata }) => matchesLabels(selector, metadata.labels));
    return hasExisted ? undefined : `there never was a node with ${matching}`;
  },

  ask: (_, { matching = '' }) => [{ about: 'objects', kind: 'Node', matching }],

  dependencies: () => writesTo('nodes'),
};
