/** The condition `pods`: how many pods have certain properties. */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import { matchesLabels } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import type { Pod } from '../../protocol/objects.ts';
import type { PodsCondition } from '../format/condition-fields.ts';
import { whyStopped } from '../play/cluster-lag.ts';
import type { ObjectIdentity } from '../play/object-census.ts';
import { unservedResult } from '../play/readiness.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { count, type FieldSchemas, objectSchema, selector, textSchema } from '../schema/schema-builders.ts';
import { describeComparison, parseComparison, satisfies } from '../value-formats.ts';
import { countResult, isSingular, joinWords, matchesSelector, namingPartOf } from './counts.ts';
import { type ConditionDefinition, writesTo } from './definition.ts';
import { allowsNone, checkPodStatus } from './known-words.ts';

/** Cached, since a pod is evaluated again and again while a condition is waited for. */
const summaryOf = memoizeByObject(summarizePod);

export const pods: ConditionDefinition<PodsCondition> = {
  schema: objectSchema('This many pods match.', {
    count: count('How many; at least one by default.'),
    namespace: textSchema('Their namespace; any by default.', 'shop'),
    matching: selector('Their labels.'),
    status: textSchema('What kubectl shows under STATUS.', 'Running', 'CrashLoopBackOff', 'Pending'),
    node: textSchema('Their node.', 'node-1'),
    restarts: count('Their restarts.'),
    ready: { type: 'boolean', description: 'Whether they are Ready.' },
  } satisfies FieldSchemas<PodsCondition>),

  check(validator, path, { count, matching, status, node }) {
    validator.expectSelector([...path, 'matching'], matching);
    if (status !== undefined && allowsNone(count)) checkPodStatus(validator, [...path, 'status'], status);
    if (node !== undefined) validator.expectNode([...path, 'node'], node);
  },

  describe: ({ count = '>= 1', namespace, matching, status, node, restarts, ready }) =>
    joinWords(
      describeComparison(count),
      isSingular(count) ? 'pod' : 'pods',
      namespace && `in ${namespace}`,
      matching && `with ${matching}`,
      node && `on ${node}`,
      (status ?? ready) !== undefined && (isSingular(count) ? 'is' : 'are'),
      status,
      ready !== undefined && (ready ? 'Ready' : 'not Ready'),
      restarts !== undefined && `restarted ${describeComparison(restarts)} times`,
    ),

  evaluate(context, condition) {
    if (!context.isServed()) return unservedResult;
    return countResult(findPods(context, condition, isReady), condition.count ?? '>= 1', 'pod');
  },

  whyOutdated(context, condition) {
    if (condition.ready === undefined) return undefined;
    const found = findPods(context, condition, (pod) => isReady(pod) && whyStopped(context, pod) === undefined);
    const { holds, seen } = countResult(found, condition.count ?? '>= 1', 'pod');
    return holds ? undefined : `${seen}, since pods that still show as Ready have stopped`;
  },

  whyUnchecked({ census }, { count, namespace, matching, ...state }) {
    const selector = namingPartOf(matching);
    // That there is no pod at all is a claim about the namespace.
    if (selector === undefined && Object.keys(state).length === 0) {
      const isKnown = namespace === undefined || census.of('namespaces').some((one) => one.metadata.name === namespace);
      return isKnown ? undefined : `there never was a namespace ${namespace}`;
    }
    const isMeant = ({ metadata }: ObjectIdentity) =>
      (namespace === undefined || metadata.namespace === namespace) &&
      (selector === undefined || matchesLabels(selector, metadata.labels));
    if (census.of('pods').some(isMeant)) return undefined;
    return joinWords('there never was a pod', namespace && `in ${namespace}`, matching && `with ${matching}`);
  },

  ask: (_, { namespace, matching = '' }) => [
    { about: 'objects', kind: 'Pod', matching, ...(namespace && { namespace }) },
  ],

  dependencies: () => writesTo('pods'),

  withNodes(condition, names) {
    const node = names.get(condition.node ?? '');
    return node === undefined ? condition : { ...condition, node };
  },
};

function findPods(
  { view, names }: ConditionContext,
  { namespace, matching, status, node, restarts, ready }: PodsCondition,
  countsAsReady: (pod: Pod) => boolean,
): Pod[] {
  const nodeName = names.get(node ?? '') ?? node;
  return view.pods.filter((pod) => {
    if (namespace !== undefined && pod.metadata.namespace !== namespace) return false;
    if (!matchesSelector(matching, pod.metadata.labels)) return false;
    if (nodeName !== undefined && pod.spec.nodeName !== nodeName) return false;
    if (ready !== undefined && countsAsReady(pod) !== ready) return false;
    const summary = summaryOf(pod);
    return (
      (status === undefined || summary.status === status) &&
      (restarts === undefined || satisfies(parseComparison(restarts), summary.restarts))
    );
  });
}
