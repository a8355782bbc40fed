/** Plays drawn work on a cluster without faults, and checks what must hold of it. */

import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { conditionOf, conditionStatus } from '../../protocol/kubernetes/conditions.ts';
import type { Pod } from '../../protocol/objects.ts';
import { EtcdView } from '../../story/invariants/cluster/etcd-view.ts';
import { parseStory } from '../../story/parse-story.ts';
import type { RunObserver } from '../../story/play/run-observer.ts';
import { silentReporter } from '../reality/simulated.ts';
import { drawWork } from './drawn-work.ts';

/** The largest pod takes the room of this many of the smallest. */
const victimsMax = 4;

/**
 * Plays the work of a seed, and returns how many pods had to wait for room.
 *
 * @throws Error at the first property or invariant that does not hold
 */
export function checkQueuedWork(seed: number): number {
  const { workloads, story } = drawWork(seed);
  const podsLeft = new Map(workloads.map(({ name, podsMax }) => [name, podsMax]));
  const preemptionsMax = victimsMax * workloads.reduce((sum, { podsMax }) => sum + podsMax, 0);
  const waited = new Set<string>();
  const preempted = new Set<string>();

  function checkPod(pod: Pod, isNew: boolean): void {
    const { name, labels } = pod.metadata;
    const { message, reason, conditions } = pod.status ?? {};
    if (message?.startsWith('Pod was rejected')) throw new Error(`${pod.spec.nodeName} refuses ${name}: ${reason}`);
    if (conditionStatus(pod, 'PodScheduled') === 'False') waited.add(name);
    const app = labels?.app ?? '';
    let left = (podsLeft.get(app) ?? 0) - (isNew ? 1 : 0);
    if (conditionOf(conditions, 'DisruptionTarget')?.reason === 'PreemptionByScheduler' && !preempted.has(name)) {
      preempted.add(name);
      left++;
    }
    podsLeft.set(app, left);
    if (left < 0) throw new Error(`${name} is one pod more than ${app} needs`);
    if (preempted.size > preemptionsMax) throw new Error(`more than ${preemptionsMax} pods are preempted`);
  }

  const prepared = parseStory(JSON.stringify(story), { file: 'queued-work.json', folder: '' }, { seed });
  const { outcome, error } = runOnce(prepared, silentReporter, { observers: [podObserver(checkPod)] });
  if (outcome === undefined) throw error;
  if (!outcome.passed) {
    const unmet = outcome.verdicts
      .filter(({ holds }) => !holds)
      .map(({ expected, seen }) => `not true: ${expected}: ${seen}`);
    const violated = outcome.invariants?.violations.map(({ invariant, what }) => `${invariant}: ${what}`) ?? [];
    throw new Error(outcome.stop?.what ?? [...unmet, ...violated].join('\n'));
  }
  return waited.size;
}

/** Returns an observer that sees each version of each pod. */
function podObserver(handle: (pod: Pod, isNew: boolean) => void): RunObserver {
  const etcd = new EtcdView();
  return {
    begin: () => ({ spawned: (actor) => etcd.handleSpawned(actor), ended: (actor) => etcd.handleEnded(actor) }),
    afterEvent: (engine) =>
      etcd.read(engine, ({ resource, now, before }) => {
        if (resource === 'pods' && now !== undefined) handle(now as Pod, before === undefined);
      }),
  };
}
