/** What the report of a cluster says besides its findings: warnings, assumptions, and what was not tried. */

import { assumptionsOfTwin, type ClusterTwin, nameSome, titleOf } from '../../lab/inputs/dump/twin.ts';
import type { TwinWorkload } from '../../lab/inputs/dump/twin-owners.ts';
import { guessedStartMs } from '../../lab/inputs/dump/twin-pods.ts';
import { wasPodReady } from '../../lab/inputs/dump/workloads.ts';
import { addsNodes, nodeBootMs } from '../../lab/story/actions/rotate.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { PlannedPool } from './rehearsal.ts';
import type { RehearsalFacts, TwinRun } from './twin-run.ts';
import { disksOf, storeOf } from './workload-facts.ts';

/** Returns the remarks. `notes` are the assumptions about what the dump lacks. */
export function remarksOf(facts: RehearsalFacts, notes: readonly string[]) {
  const routine = [
    'A Service counts as up while it has a ready pod. No requests are sent.',
    'Programs exit at SIGTERM, after the sleep of their preStop hook.',
    'Webhooks, quotas and pod autoscalers do not act, and the control plane stays up.',
  ];
  if (facts.runs.length > 1) routine.push('Nobody deletes or replaces a dead node.');
  return {
    warnings: [...warnOfLostWork(facts), ...warnOfUnreadyPods(facts)],
    notTried: describeUntried(facts),
    assumptions: [...assumptionsOfPools(facts), ...notes, ...assumptionsOfPods(facts), ...routine],
    routine,
  };
}

function warnOfLostWork({ runs: [rotation], pools, problems }: RehearsalFacts): string[] {
  const { twin } = rotation.rehearsal;
  const isForced = pools.some(({ strategy }) => strategy === 'gke') && problems.some(({ code }) => code === 'blocked');
  const withLocalData = workloadsOn(twin, pools.filter(addsNodes)).filter((one) => hasLocalData(twin, one));
  const withEmptyDir = rotation.withEmptyDir.map(({ workload }) => workload);
  const jobs = workloadsOn(twin, pools).filter(({ kind }) => kind === 'Job');
  return [
    ...(isForced ? ['GKE waits for an hour at each blocked node, and then deletes its pods.'] : []),
    ...about(withLocalData, (names) => `The local volumes of ${names} are lost with the machines.`),
    ...about(
      withEmptyDir,
      (names) => `The emptyDir data of ${names} is deleted; kubectl needs --delete-emptydir-data.`,
    ),
    ...about(jobs, (names) => `Running Jobs lose their work: ${names}.`),
  ];
}

function workloadsOn({ workloads }: ClusterTwin, pools: readonly PlannedPool[]): TwinWorkload[] {
  const nodes = new Set(pools.flatMap((pool) => pool.nodes));
  return workloads.filter(
    ({ kind, pods }) => kind !== 'DaemonSet' && pods.some(({ spec }) => nodes.has(spec.nodeName ?? '')),
  );
}

function hasLocalData(twin: ClusterTwin, workload: TwinWorkload): boolean {
  if (disksOf(twin, workload).some(({ reach }) => reach === 'node')) return true;
  const volumes = workload.pods[0]?.spec.volumes ?? [];
  return storeOf(workload) !== undefined && volumes.some(({ hostPath }) => hostPath);
}

function warnOfUnreadyPods({ runs: [rotation, ...losses], problems }: RehearsalFacts): string[] {
  const unreported = (run: TwinRun) => {
    const reported = new Set(problems.filter((one) => one.run === run).map(({ workload }) => workload));
    return run.waiting.filter((one) => !reported.has(one));
  };
  const withoutZone = losses.filter(({ loss }) => loss?.scenario === 'zone').flatMap(unreported);
  const unready = rotation.rehearsal.twin.workloads.filter(({ pods }) => !pods.every(wasPodReady));
  return [
    ...about(unreported(rotation), (names) => `Pods of ${names} are Pending until a node is back.`),
    ...about(withoutZone, (names) => `Without a zone, some pods of ${names} stay Pending.`),
    ...about(unready, (names) => `Already not ready: pods of ${names}.`),
  ];
}

function describeUntried({ untried }: RehearsalFacts): string[] {
  if (untried.length === 0) return [];
  const count = plural(untried.length, 'more node', 'more nodes');
  return [`The loss of ${count} that a Service or a majority depends on: ${nameSome(untried, 1)}.`];
}

function assumptionsOfPools({ pools }: RehearsalFacts): string[] {
  const strategies = new Set(pools.filter(addsNodes).map(({ strategy }) => strategy));
  const providers = [...strategies].map((strategy) =>
    strategy === 'karpenter' ? 'Karpenter' : strategy.toUpperCase(),
  );
  const boot = `${nodeBootMs / 1000} s`;
  const sentences: string[] = [];
  if (providers.length > 0)
    sentences.push(
      `The upgrade follows the documented defaults of ${nameSome(providers, 4)}, and was not compared with a real one. A node boots in ${boot}.`,
    );
  if (pools.some(({ strategy }) => strategy === 'in-place')) {
    const nodes = providers.length > 0 ? 'Nodes of no known provider' : 'Nodes';
    sentences.push(`${nodes} are drained in place, one at a time, and are back after ${boot}.`);
  }
  return sentences;
}

function assumptionsOfPods({ runs: [rotation], needs, problems }: RehearsalFacts): string[] {
  const { twin } = rotation.rehearsal;
  const lacksGrowth = twin.cluster.nodeGroups === undefined && problems.some(({ pending }) => pending);
  const partlySelected = needs.filter(({ isPartial }) => isPartial).flatMap(({ workloads }) => workloads);
  const unmeasured = problems
    .filter(({ gap, run }) => gap && !gap.isLasting && !run.loss)
    .map(({ workload }) => workload)
    .filter(({ readyMs }) => readyMs === undefined);
  return [
    ...(lacksGrowth ? ['No pool grows, since no autoscaler shows that it can.'] : []),
    ...assumptionsOfTwin(twin),
    ...about(
      partlySelected,
      (names) => `Any ready pod of ${names} can take over at once, although a Service selects only some.`,
    ),
    ...about(
      unmeasured,
      (names) =>
        `Pods of ${names} start in ${guessedStartMs / 1000} s plus their probes' delay: the dump does not show it.`,
    ),
  ];
}

/** Returns a sentence about some workloads, or nothing if there are none. */
function about(workloads: readonly TwinWorkload[], sentence: (names: string) => string): string[] {
  return workloads.length === 0 ? [] : [sentence(nameSome([...new Set(workloads.map(titleOf))]))];
}
