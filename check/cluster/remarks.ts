/** What the report of a cluster says besides its findings: warnings, assumptions, and what was not tried. */

import { matchesRequired, nodeAffinityOfTerms } from '../../protocol/kubernetes/selectors/node-terms.ts';
import type { PersistentVolume } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { addsNodes, nodeBootMs } from '../../story/actions/rotate.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { guessedStartMs } from '../dump/copied-pods.ts';
import { providerOf } from '../dump/node-providers.ts';
import { assumptionsOfCopy, nameSome, type SimulatedCopy, titleOf } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { budgetsFor } from './budgets.ts';
import { describeCoveredQuestions } from './cluster-findings.ts';
import type { CopyRun, RehearsalFacts } from './copy-run.ts';
import { driftBudgetsOf } from './karpenter-settings.ts';
import { type PlannedPool, providerStrategies } from './pools.ts';
import { labelNeedsOf } from './unsimulated-risks.ts';
import { graceMsOf } from './workload-facts.ts';

/** Returns the remarks. `notes` are the assumptions about what the dump lacks. */
export function remarksOf(facts: RehearsalFacts, notes: readonly string[]) {
  const routine = [
    'A Service counts as up while it has a ready pod. No requests are sent.',
    'Programs exit at SIGTERM, after the sleep of their preStop hook.',
    'Webhooks, quotas and pod autoscalers do not act, and the control plane stays up.',
  ];
  if (facts.runs.length > 1) routine.push('Nobody deletes or replaces a dead node.');
  return {
    warnings: [...describeCoveredQuestions(facts), ...warnOfLostWork(facts), ...warnOfUnreadyPods(facts)],
    notTried: [
      ...about(facts.unordered ?? [], (names) => `The worst order of nodes for ${names}, which no budget protects.`),
      ...describeUntried(facts),
    ],
    assumptions: [...assumptionsOfPools(facts), ...notes, ...assumptionsOfPods(facts), ...routine],
    routine,
  };
}

function warnOfLostWork({ runs: [rotation], pools, problems }: RehearsalFacts): string[] {
  const { copy } = rotation.rehearsal;
  const isForced =
    pools.some(({ strategy }) => strategy === 'gke') &&
    problems.some(({ code, caveat }) => code === 'blocked' && !caveat);
  const idle = idleLocalClaims(copy, pools);
  const withEmptyDir = rotation.withEmptyDir.map(({ workload }) => workload);
  const jobs = workloadsOn(copy, pools).filter(({ kind }) => kind === 'Job');
  return [
    ...(isForced ? ['GKE waits for an hour at each blocked node, and then deletes its pods.'] : []),
    ...(idle.length > 0
      ? [`No pod uses the claims ${nameSome(idle)} now, but their local volumes go with the machines.`]
      : []),
    ...about(
      withEmptyDir,
      (names) => `The emptyDir data of ${names} is deleted; kubectl needs --delete-emptydir-data.`,
    ),
    ...about(jobs, (names) => `Running Jobs lose their work: ${names}.`),
  ];
}

function workloadsOn({ workloads }: SimulatedCopy, pools: readonly PlannedPool[]): CopiedWorkload[] {
  const nodes = new Set(pools.flatMap((pool) => pool.nodes));
  return workloads.filter(
    ({ kind, pods }) => kind !== 'DaemonSet' && pods.some(({ spec }) => nodes.has(spec.nodeName ?? '')),
  );
}

/** Returns the claims without a pod whose volumes are on machines that are replaced. */
function idleLocalClaims({ dump, disks, nodes }: SimulatedCopy, pools: readonly PlannedPool[]): string[] {
  const replaced = pools.filter(addsNodes).flatMap((pool) => pool.nodes.flatMap((name) => nodes.get(name) ?? []));
  return dump.all<PersistentVolume>('PersistentVolume').flatMap(({ spec }) => {
    const { claimRef, local, hostPath, nodeAffinity } = spec ?? {};
    const key = `${claimRef?.namespace}/${claimRef?.name}`;
    if (!claimRef || disks.has(key) || !(local ?? hostPath)) return [];
    const affinity = nodeAffinity?.required && nodeAffinityOfTerms(nodeAffinity.required);
    return replaced.some((node) => !affinity || matchesRequired(affinity, node)) ? key : [];
  });
}

function warnOfUnreadyPods({ runs: [rotation, ...losses], problems }: RehearsalFacts): string[] {
  const unreported = (run: CopyRun) => {
    const reported = new Set(problems.filter((one) => one.run === run).map(({ workload }) => workload));
    return run.waiting.filter((one) => !reported.has(one));
  };
  const withoutZone = losses.filter(({ loss }) => loss?.scenario === 'zone').flatMap(unreported);
  const unready = rotation.rehearsal.copy.workloads.filter(({ pods }) => !pods.every(wasPodReady));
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

function assumptionsOfPools({ runs: [rotation], pools }: RehearsalFacts): string[] {
  const { copy } = rotation.rehearsal;
  const models = [...new Set(pools.filter(addsNodes).map((pool) => describeModel(copy, pool)))];
  const boot = `${nodeBootMs / 1000} s`;
  const sentences = pools.flatMap((pool) => (pool.strategy === 'karpenter' ? assumptionsOfKarpenter(copy, pool) : []));
  if (models.length > 0)
    sentences.push(
      `The upgrade follows ${nameSome(models, 4)}, and was not compared with a real one. A node boots in ${boot}.`,
    );
  if (pools.some(({ strategy }) => strategy === 'in-place'))
    sentences.push(`A node that is drained in place is back after ${boot}.`);
  const labels = new Set(labelNeedsOf(copy, pools, () => true).map(({ label }) => label));
  if (labels.size > 0)
    sentences.push(`New machines get the labels of the old ones. Pods need ${nameSome([...labels])}.`);
  return sentences;
}

function describeModel({ nodes }: SimulatedCopy, pool: PlannedPool): string {
  const provider = providerOf(nodes.get(pool.nodes[0] ?? ''));
  const isOwn = provider !== undefined && providerStrategies[provider] === pool.strategy;
  if (isOwn && provider === 'Fargate') return 'a replacement of one Fargate node at a time';
  if (pool.surge === undefined)
    return isOwn ? `the documented defaults of ${provider}` : `the strategy ${pool.strategy}`;
  return `${isOwn ? provider : `the strategy ${pool.strategy}`} with a surge of ${pool.surge}`;
}

function assumptionsOfKarpenter({ dump }: SimulatedCopy, { name }: PlannedPool): string[] {
  if (name === '') return [];
  if (!dump.find('NodePool', '', name)) return [`The NodePool ${name} has the default settings: the dump lacks it.`];
  const hasSchedule = driftBudgetsOf(dump, name).some(({ schedule }) => schedule);
  return hasSchedule ? [`No budget of the NodePool ${name} that has a schedule is active.`] : [];
}

/** A longer grace period suggests that a program finishes its work before it exits. */
const usualGraceMsMax = 600_000;

function assumptionsOfPods({ runs: [rotation], pools, problems }: RehearsalFacts): string[] {
  const { copy } = rotation.rehearsal;
  const lacksGrowth = copy.cluster.nodeGroups === undefined && problems.some(({ pending }) => pending);
  const slow = workloadsOn(copy, pools).filter(({ pods }) => pods.some((pod) => graceMsOf(pod) > usualGraceMsMax));
  const uncounted = copy.workloads.filter(
    (one) =>
      one.isAssumed &&
      budgetsFor(copy, one).some(({ spec, status }) => !status && typeof spec?.minAvailable !== 'number'),
  );
  const unmeasured = problems
    .filter(({ gap, run }) => gap && !gap.isLasting && !run.loss)
    .map(({ workload }) => workload)
    .filter(({ readyMs }) => readyMs === undefined);
  return [
    ...(lacksGrowth ? ['No pool grows, since no autoscaler shows that it can.'] : []),
    ...assumptionsOfCopy(copy),
    ...about(slow, (names) => `Pods of ${names} do not use their long grace period, for which a drain would wait.`),
    ...about(
      uncounted,
      (names) => `The owners of ${names} have the scale that their budgets need: no status shows it.`,
    ),
    ...about(
      unmeasured,
      (names) =>
        `Pods of ${names} start in ${guessedStartMs / 1000} s plus their probes' delay: the dump does not show it.`,
    ),
  ];
}

/** Returns a sentence about some workloads, or nothing if there are none. */
function about(workloads: readonly CopiedWorkload[], sentence: (names: string) => string): string[] {
  return workloads.length === 0 ? [] : [sentence(nameSome([...new Set(workloads.map(titleOf))]))];
}
