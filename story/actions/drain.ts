/** The action `drain`: a user runs kubectl drain, which lasts until the pods are gone. */

import { drainNode, filterPods } from '../../cluster/kubectl/drain.ts';
import type { Waits } from '../../cluster/kubectl/pass-time.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { budgetStatus } from '../../protocol/kubernetes/kinds/policy/pod-disruption-budget.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import { toleratesTaint } from '../../protocol/kubernetes/selectors/tolerations.ts';
import type { Node, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import { joinNames, listNames } from '../../protocol/text/lists.ts';
import type { NodeChoice } from '../format/target.ts';
import { chooseNodes } from '../play/choose-targets.ts';
import { type ActionContext, addToTimeline } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import { nodes } from '../schema/target.ts';
import { checkNode } from '../validation/targets.ts';
import { type ActionDefinition, runCommand } from './definition.ts';
import { retrying, withRetries } from './kubectl.ts';

export const drain: ActionDefinition<NodeChoice> = {
  schema: nodes('kubectl drain.'),
  check: checkNode,
  noun: 'drain',
  perform: (context, choice) => runCommand(context, drainNodes(context, chooseNodes(context, choice))),
};

const options = { ignoreDaemonsets: true, deleteEmptydirData: true };
/** A drain that no budget has blocked counts as stuck after twice the default grace period, in ms. */
const stuckMs = 60_000;
/** Time for a controller and the scheduler to replace a pod that is gone, in ms. */
const replacementMs = 1_000;

/** Cordons all nodes, and then drains one after the other, as kubectl's `RunDrain`. Other requests do not wait for it. */
export function* drainNodes(context: ActionContext, names: readonly string[]): Waits<void> {
  addToTimeline(context, 'act', `kubectl drain ${names.join(' ')} --ignore-daemonsets --delete-emptydir-data`);
  for (const name of names) yield* retrying(context, () => context.kubectl.cordon(name));
  for (const name of names) yield* emptyNode(context, name);
}

function* emptyNode(context: ActionContext, node: string): Waits<void> {
  const pods = evictablePods(context, node);
  const withData = pods.filter(({ spec }) => spec.volumes?.some(({ emptyDir }) => emptyDir !== undefined));
  if (withData.length > 0) {
    const text = `the drain deletes the emptyDir data of ${namesOf(withData)}`;
    addToTimeline(context, 'act', `${text}; without --delete-emptydir-data, kubectl would refuse it`);
  }
  const blocked = new Set<string | undefined>();
  const onBlocked = (refused: readonly Pod[]) => {
    context.draining?.set(node, context.engine.now());
    const news = refused.filter(({ metadata }) => !blocked.has(metadata.uid) && blocked.add(metadata.uid));
    if (news.length > 0) addToTimeline(context, 'act', describeDrain(context, node, news));
  };
  context.draining?.set(node, context.engine.now() + stuckMs);
  try {
    yield* withRetries(context, () => drainNode(context.kubectl, node, options, onBlocked));
  } catch (error) {
    // kubectl names neither the budget nor what holds a pod. Its refusal of a bare pod needs no explanation.
    if (!(error instanceof StoryError) || filterPods(pods, options).refusals.length > 0) throw error;
    throw new StoryError(`${error.message} (${describeDrain(context, node)})`);
  } finally {
    context.draining?.delete(node);
  }
  addToTimeline(context, 'act', `${node} is drained`);
  if (pods.some(toleratesCordon)) yield replacementMs;
  warnOfNewPods(context, node, pods);
}

/** kubectl lists the pods of a node once, so it overlooks those that arrive later. */
function warnOfNewPods(context: ActionContext, node: string, before: readonly Pod[]): void {
  const known = new Set(before.map(({ metadata }) => metadata.uid));
  const pods = evictablePods(context, node).filter(
    ({ metadata }) => !known.has(metadata.uid) && !metadata.deletionTimestamp,
  );
  if (pods.length === 0) return;
  const why = pods.every(toleratesCordon) ? ', tolerating the cordon' : '';
  context.warnings?.add({
    name: 'not-drained',
    text: `${node} was not empty after its drain: ${namesOf(pods)} arrived meanwhile${why}. Removing the machine kills such pods without an eviction, and an EKS upgrade can fail with PodEvictionFailure.`,
  });
}

/** Says which pods a drain waits for, and why. */
export function describeDrain(
  context: ActionContext,
  node: string,
  pods: readonly Pod[] = evictablePods(context, node),
): string {
  const groups = [...Map.groupBy(pods, (pod) => describeObstacle(context, pod))];
  const reasons = groups.map(([obstacle, some]) => `${namesOf(some)}: ${obstacle}`);
  return `the drain of ${node} ${pods.length === 0 ? 'has not yet seen that its pods are gone' : `waits for ${reasons.join('; and for ')}`}`;
}

function describeObstacle({ view }: ActionContext, { metadata, spec }: Pod): string {
  if (metadata.deletionTimestamp !== undefined) {
    const node = view.find<Node>('nodes', '', spec.nodeName ?? '');
    if (node === undefined || !isReady(node)) return 'terminating on a node that is not ready';
    if (metadata.finalizers?.length) return `terminating, with the finalizer ${joinNames(metadata.finalizers)}`;
    return `terminating, with a grace period of ${metadata.deletionGracePeriodSeconds}s`;
  }
  const budgets = budgetsOf({ view }, { metadata });
  const [budget, other] = budgets;
  if (budget === undefined) return 'not yet evicted';
  if (other !== undefined)
    return `the disruption budgets ${joinNames(budgets.map((one) => one.metadata.name))} overlap`;
  const { minAvailable = 0, maxUnavailable } = budget.spec ?? {};
  const rule = maxUnavailable === undefined ? `minAvailable: ${minAvailable}` : `maxUnavailable: ${maxUnavailable}`;
  const { currentHealthy, expectedPods } = budgetStatus(budget);
  return `the disruption budget ${budget.metadata.name} has ${rule}, with ${currentHealthy} of ${expectedPods} pods healthy`;
}

/** Returns the pods that a drain has to move from a node, without those that have finished. */
function evictablePods({ view }: ActionContext, node: string): Pod[] {
  const pods = view.pods.filter(
    ({ spec, status, metadata }) =>
      spec.nodeName === node &&
      (metadata.deletionTimestamp || (status?.phase !== 'Succeeded' && status?.phase !== 'Failed')),
  );
  return filterPods(pods, { ...options, force: true }).evicted;
}

/** Returns the disruption budgets that select a pod. */
export function budgetsOf(
  { view }: Pick<ActionContext, 'view'>,
  { metadata }: Pick<Pod, 'metadata'>,
): PodDisruptionBudget[] {
  return [...(view.unsorted?.<PodDisruptionBudget>('poddisruptionbudgets.policy') ?? [])].filter(
    (one) =>
      one.metadata.namespace === metadata.namespace &&
      one.spec?.selector !== undefined &&
      matchesLabels(selectorFromLabelSelector(one.spec.selector), metadata.labels),
  );
}

/** Returns whether a pod can be scheduled to a cordoned node. */
export function toleratesCordon({ spec: { tolerations = [] } }: Pod): boolean {
  return tolerations.some((one) =>
    toleratesTaint(one, { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }),
  );
}

function namesOf(pods: readonly Pod[]): string {
  return listNames(pods.map(({ metadata }) => metadata.name));
}
