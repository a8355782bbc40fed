/** What only the replicas of a workload show together: that they share one node, or that some get no requests. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { nameOf } from '../explain/phrases.ts';
import { workloadsOf } from '../explain/services.ts';
import { isActiveAt, type PodCourse, podAt } from '../facts/object-courses.ts';
import { titleOf, type VersionList, versionAt } from '../facts/object-versions.ts';
import type { ServerSecond } from '../facts/request-times.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { type Observation, subjectOf, weights } from './observation.ts';

// A run is looked at in periods of at least this many ms, and in at most this many.
const leastPeriodMs = 10_000;
const periodsMax = 100;
/** An idle replica only matters while another has this many requests at once. */
const leastQueue = 5;

type SpreadState = Pick<Observation, 'text' | 'weight'>;

export function observeSpread(facts: RunFacts): Observation[] {
  return workloadsOf(facts).flatMap((workload) => observeWorkload(facts, workload));
}

function observeWorkload(facts: RunFacts, workload: VersionList): Observation[] {
  const pods = facts.objects.podsOf(workload);
  if (pods.length < 2) return [];
  const periodMs = Math.max(leastPeriodMs, facts.endMs / periodsMax);
  const loads = new Map(pods.map((pod) => [pod, loadOf(facts, pod, periodMs)]));
  const title = titleOf(workload.last);
  const all: Observation[] = [];
  for (let period = 0; period * periodMs < facts.endMs; period++) {
    const fromMs = period * periodMs;
    const toMs = fromMs + periodMs < facts.endMs ? (period + 1) * periodMs : Infinity;
    const ready = pods.filter((pod) => isActiveAt(pod, fromMs) && isReady(podAt(pod, fromMs)));
    const staying = ready.filter((pod) => isActiveAt(pod, toMs) && isReady(podAt(pod, toMs)));
    const secondsOf = (pod: PodCourse) => loads.get(pod)?.get(period) ?? [];
    const witness = versionAt(workload, fromMs)?.witness;
    for (const state of [...sharedNode(facts, title, ready), ...unevenLoad(title, staying, secondsOf)]) {
      const earlier = all.findLast((one) => one.toMs === fromMs && one.text === state.text);
      if (earlier !== undefined) earlier.toMs = toMs;
      else all.push({ ...state, code: 'state', subject: subjectOf(facts, workload.last), fromMs, toMs, witness });
    }
  }
  return all;
}

function loadOf(facts: RunFacts, { pod }: PodCourse, periodMs: number) {
  const seconds = (facts.processes.runs.get(pod.metadata.uid ?? '') ?? []).flatMap((run) => facts.times.secondsOf(run));
  return Map.groupBy(seconds, ({ atMs }) => Math.floor(atMs / periodMs));
}

function sharedNode(facts: RunFacts, title: string, pods: readonly PodCourse[]): SpreadState[] {
  const [node, other] = new Set(pods.map(({ pod }) => pod.spec.nodeName));
  if (pods.length < 2 || other !== undefined || facts.objects.nodes.size < 2) return [];
  return [{ text: `All ${pods.length} ready pods of ${title} run on ${node}`, weight: weights.notable }];
}

function unevenLoad(
  title: string,
  pods: readonly PodCourse[],
  secondsOf: (pod: PodCourse) => readonly ServerSecond[],
): SpreadState[] {
  const busy = pods.filter((pod) => secondsOf(pod).some(({ count }) => count > 0));
  const isQueued = busy.flatMap(secondsOf).some(({ openMax }) => openMax >= leastQueue);
  if (busy.length === pods.length || !isQueued) return [];
  const which = busy.length === 1 ? nameOf(busy[0]!) : `${busy.length} pods`;
  const text = `Requests queue up in ${which}, while ${pods.length - busy.length} of the ${pods.length} ready pods of ${title} get none`;
  return [{ text, weight: weights.warning }];
}
