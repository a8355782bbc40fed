/** Says what is wrong with a node or its drain at a time, or what last was. */

import { conditionOf, isReady } from '../../protocol/kubernetes/conditions.ts';
import { isDeleting } from '../../protocol/kubernetes/meta.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Node, PodDisruptionBudget } from '../../protocol/objects.ts';
import { detailed, presentCauses } from '../../protocol/reasons/cause-words.ts';
import { specInputs } from '../../protocol/reasons/reason.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { answer, type WhyAnswer } from './answers.ts';
import { editsOfObjects, explainEdits, lastEdits } from './explain/edits.ts';
import { chain, type Explanation, inRole, say, sayCause } from './explain/explanation.ts';
import { explainDeadNode, explainOutage, explainSilentNode } from './explain/faults.ts';
import { settingOf } from './explain/fields.ts';
import { at } from './explain/phrases.ts';
import { explainNodePressure, explainWait } from './explain/pods.ts';
import { follow } from './explain/tries.ts';
import { explainWorkloadWait } from './explain/workloads.ts';
import { type PodCourse, podAt } from './facts/object-courses.ts';
import { objectAt, titleOf, type VersionList, versionAt } from './facts/object-versions.ts';
import type { RunFacts } from './facts/run-facts.ts';
import type { Sighting } from './facts/sightings.ts';

/** `kubectl drain` tries again after 5 s, so it has given up after this time, in ms. */
const drainGapMs = 12_000;

export function answerNode(facts: RunFacts, list: VersionList, atMs: number, isPastWanted: boolean): WhyAnswer[] {
  const node = objectAt<Node>(list, atMs);
  const title = titleOf(list.last);
  const { name } = list.last.metadata;
  const lost = explainSilentNode(facts, name, atMs) ?? explainDeadNode(facts, name, atMs);
  if (node === undefined) {
    const deletion = explainEdits(facts, lastEdits(facts, list, [{}], atMs));
    return isPastWanted ? [answer(facts, atMs, `${title} does not exist ${at(atMs)}.`, chain(deletion, lost))] : [];
  }
  const now = [...answerUnreadyNode(facts, node, lost, atMs), ...answerDrain(facts, list, atMs)];
  const pressure = explainNodePressure(facts, name, atMs);
  if (pressure) now.push(answer(facts, atMs, `${title} takes no new pods ${at(atMs)}.`, pressure));
  if (now.length > 0 || !isPastWanted) return now;
  if (node.spec?.unschedulable)
    return [answer(facts, atMs, `${title} is cordoned ${at(atMs)}.`, explainCordon(facts, list, atMs))];
  const silence = facts.objects.nodes
    .get(name)
    ?.silences.findLast((one) => one.atMs <= atMs && one.value !== undefined);
  if (silence === undefined) return [];
  const why = chain(explainSilentNode(facts, name, silence.atMs));
  return [{ ...answer(facts, atMs, `${title} was NotReady ${at(silence.atMs)}.`, why), fromMs: silence.atMs }];
}

/** Returns the answer for a node that is lost, or whose kubelet reports that it is not ready. */
function answerUnreadyNode(facts: RunFacts, node: Node, lost: Explanation | undefined, atMs: number): WhyAnswer[] {
  const state = isReady(node) ? 'is down, but still counts as Ready' : 'is NotReady';
  const headline = `${titleOf(node)} ${state} ${at(atMs)}.`;
  if (lost !== undefined) return [answer(facts, atMs, headline, lost)];
  if (isReady(node)) return [];
  const seen = versionAt(facts.objects.versions.workloadOf(node), atMs);
  const report = say(
    'node-unready',
    `Its kubelet reports: ${conditionOf(node.status?.conditions, 'Ready')?.message}.`,
    seen,
  );
  return [answer(facts, atMs, headline, chain(report, explainOutage(facts, 'runtime', atMs, node.metadata.name)))];
}

function explainCordon(facts: RunFacts, list: VersionList, atMs: number): Explanation {
  return explainEdits(facts, lastEdits(facts, list, specInputs('unschedulable'), atMs));
}

export function answerDrain(facts: RunFacts, list: VersionList, atMs: number): WhyAnswer[] {
  if (!objectAt<Node>(list, atMs)?.spec?.unschedulable) return [];
  const cordon = explainCordon(facts, list, atMs);
  const headline = `The drain of ${titleOf(list.last)} has not finished ${at(atMs)}.`;
  return explainDrain(facts, list.last.metadata.name, atMs).map((why) =>
    answer(facts, atMs, headline, chain(cordon, why)),
  );
}

/** Explains each pod that a client has tried to evict from a node, and that is still there. */
function explainDrain(facts: RunFacts, node: string, atMs: number): Explanation[] {
  return [...facts.objects.pods.values()].flatMap((course) => {
    const pod = podAt(course, atMs);
    const { namespace, name } = pod.metadata;
    if (pod.spec.nodeName !== node || (course.goneMs ?? Infinity) <= atMs) return [];
    const tried = facts.events.all.findLast(
      ({ write, ...one }) =>
        write?.isEviction && write.name === name && write.namespace === namespace && one.atMs <= atMs,
    );
    if (tried === undefined) return [];
    if (isDeleting(pod)) return explainWait(facts, course, atMs);
    const triedMs = atMs - tried.atMs < drainGapMs ? atMs : tried.atMs;
    const refusal = facts.api.failed.findLast(
      ({ origin, status }) => origin?.write?.isEviction && origin.write.name === name && origin.atMs <= atMs && status,
    );
    return explainBudgets(facts, course, refusal, triedMs) ?? explainOutage(facts, 'apiserver', triedMs) ?? [];
  });
}

/** Explains the budgets that refuse the eviction of a pod; undefined if none has. */
function explainBudgets(
  facts: RunFacts,
  course: PodCourse,
  refusal: Sighting | undefined,
  triedMs: number,
): Explanation | undefined {
  const { namespace, name, labels } = podAt(course, triedMs).metadata;
  const budgets = facts.objects.versions
    .allAt<PodDisruptionBudget>('PodDisruptionBudget', triedMs)
    .filter(
      ({ metadata, spec }) =>
        metadata.namespace === namespace &&
        spec?.selector &&
        matchesLabels(selectorFromLabelSelector(spec.selector), labels),
    );
  const [budget, other] = budgets;
  if (budget === undefined || refusal === undefined) return undefined;
  const names = budgets.map(({ metadata }) => metadata.name);
  const { currentHealthy, expectedPods } = budget.status ?? {};
  const rule = settingOf(facts, budget, 'minAvailable') || settingOf(facts, budget, 'maxUnavailable');
  // If the controller cannot count the pods, it says why, and its counts are stale.
  const { message } = conditionOf(budget.status?.conditions, 'DisruptionAllowed') ?? {};
  const counted = message ? `: ${message}` : `, with ${currentHealthy} of ${expectedPods} pods healthy`;
  const why = other
    ? presentCauses.overlappingBudgets(joinNames(names))
    : detailed(presentCauses.strictBudget(budget.metadata.name), rule + counted);
  const inputs = names.map((one) => ({ kind: 'PodDisruptionBudget', name: one }));
  const seen = versionAt(facts.objects.versions.workloadOf(budget), triedMs);
  return chain(
    sayCause(why, course, `, so ${name} cannot leave`, refusal, seen),
    explainEdits(facts, editsOfObjects(facts, namespace, inputs, triedMs)),
    inRole('lasted', follow(facts, explainWorkloadWait(facts, course.workload, triedMs))),
  );
}
