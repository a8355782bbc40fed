/** Checks a running cluster from its dump: rehearses the upgrade of its nodes, takes some away, and tries fixes. */

import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { TrialJob } from '../../lab/runs/trial/trial-job.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { Story } from '../../story/format/story.ts';
import { sourceKeyOf } from '../../story/import/recording.ts';
import type { PodHistory } from '../../story/play/pod-history.ts';
import type { ClusterDump } from '../dump/cluster-dump.ts';
import { zoneOfNode } from '../dump/copied-nodes.ts';
import { leanPod } from '../dump/copied-pods.ts';
import { copyOf, type SimulatedCopy } from '../dump/simulated-copy.ts';
import type { CheckReport } from '../report/check-report.ts';
import { emptyReport } from '../report/joined-reports.ts';
import type { CheckProgress } from '../scenarios/scenario-player.ts';
import { judgeRun } from './caveats.ts';
import { acceptanceOf } from './cluster-findings.ts';
import { isFixable, type TriedFixes, tryFixes } from './cluster-fixes.ts';
import { reportOf } from './cluster-report.ts';
import { type ClusterProblem, CopyRun, type RehearsalFacts } from './copy-run.ts';
import { findLostData } from './data-losses.ts';
import { announcerOf, isSettled } from './early-findings.ts';
import { needsOf, type ReadyNeed, readyPodsOf, vitalNodes } from './needs.ts';
import { type FurtherOrder, inFirstOrder, planFurtherOrders } from './node-orders.ts';
import { type PlannedPool, planPools, type UpgradeChoices } from './pools.ts';
import { type MachineLoss, Rehearsal } from './rehearsal.ts';
import { findLostLabels, findReturningPods, findSlowExits } from './unsimulated-risks.ts';
import { disksOf } from './workload-facts.ts';

/** What is checked, and who runs the stories. */
export interface ClusterCheckInput {
  readonly dump: ClusterDump;
  /** Names or selectors of nodes. With any, only their drain is rehearsed. */
  readonly drained?: readonly string[];
  readonly choices?: UpgradeChoices;
  /** The reasons for accepted findings, by key. */
  readonly accepted?: Readonly<Record<string, string>> | undefined;
  readonly seed?: number;
  readonly triesFixes: boolean;
  readonly play: (job: TrialJob, seed: number) => Promise<Trial>;
  readonly onProgress?: (progress: CheckProgress) => void;
  /** Gets the headline of each finding when it is first known. */
  readonly onFinding?: (headline: string) => void;
  /** Gets the report without fixes, before they are tried. */
  readonly onFindings?: (report: CheckReport) => void;
}

/** A run that could not reach its end. */
class BrokenRehearsal extends Error {
  override readonly name = 'BrokenRehearsal';
  story = '';
}

/** Checks a cluster. @throws InputError where `drained` matches no node */
export async function checkCluster(input: ClusterCheckInput): Promise<CheckReport> {
  try {
    return await reportWithFixes(input, await rehearse(input));
  } catch (error) {
    if (!(error instanceof BrokenRehearsal)) throw error;
    const obstacle = { what: error.message, fix: 'run the story to see why', story: error.story };
    return { ...emptyReport(input.seed ?? 1), verdict: 'not-judged', obstacles: [obstacle] };
  }
}

/** Plays the rotation and the losses side by side. @throws BrokenRehearsal */
async function rehearse(input: ClusterCheckInput): Promise<RehearsalFacts> {
  const { dump, drained = [], accepted = {}, seed = 1, onProgress } = input;
  const copy = copyOf(dump, leanPod);
  const needs = needsOf(copy);
  const pools = inFirstOrder(copy, planPools(copy, drained, input.choices), needs);
  const rehearsal = new Rehearsal(copy);
  const { losses, untried } = drained.length > 0 ? { losses: [], untried: [] } : planLosses(copy, needs);
  const announce = announcerOf(rehearsal, accepted, input.onFinding);
  let done = 0;
  let isRotating = true;
  const playFirst = async () => {
    const played = await rotate(input, rehearsal, pools, 'draining nodes', (soFar) => {
      // The dump alone shows which volumes will be erased.
      if (soFar.history.rotations.length === 0) announce(findLostData(soFar, pools));
      announce(judgeRun(soFar, needs).filter(isSettled));
    });
    isRotating = false;
    announce([...findLostData(played, pools), ...judgeRun(played, needs)]);
    return played;
  };
  const playLoss = async (loss: MachineLoss) => {
    const played = await run(input, rehearsal, rehearsal.loss(loss, movesDisks(copy, needs, loss)), { loss });
    announce(judgeRun(played, needs));
    done++;
    if (!isRotating) onProgress?.({ stage: 'taking zones and nodes away', done, total: losses.length });
    return played;
  };
  const runs = await Promise.all([playFirst(), ...losses.map(playLoss)]);
  const [first] = runs;
  const { orders, unordered } = planFurtherOrders(first, pools, needs, judgeRun(first, needs));
  const ofOrders = await Promise.all(orders.map((order) => playOrder(input, rehearsal, order)));
  announce(ofOrders.flat());
  const seen = runs.flatMap((one) => judgeRun(one, needs));
  const problems = [
    ...seen,
    ...ofOrders.flat(),
    ...findLostData(first, pools),
    ...findSlowExits(first, pools),
    ...findReturningPods(first, pools, seen),
    ...findLostLabels(first, pools),
  ];
  return { runs, pools, needs, problems, untried, unordered, seed, accepted };
}

/** Only a part of each pool is rotated, so nothing counts but the gaps for which the order was chosen. */
async function playOrder(
  input: ClusterCheckInput,
  rehearsal: Rehearsal,
  { pools, needs }: FurtherOrder,
): Promise<ClusterProblem[]> {
  const played = await rotate(input, rehearsal, pools, 'draining nodes in other orders');
  return played.problems(needs).flatMap((problem) => (problem.gap ? { ...problem, needsBadOrder: true } : []));
}

/** The findings stand even if the run with their fixes breaks off. */
async function reportWithFixes(input: ClusterCheckInput, facts: RehearsalFacts): Promise<CheckReport> {
  const { copy } = facts.runs[0].rehearsal;
  const found = reportOf(facts, { resolved: new Map(), failed: new Map() });
  const reasonFor = acceptanceOf(copy, facts.accepted);
  const open = facts.problems.filter((one) => reasonFor(one) === undefined);
  if (!input.triesFixes || !open.some(isFixable)) return found;
  input.onFindings?.(found);
  const rehearseFixed = (dump: ClusterDump) => {
    const fixed = copyOf(dump, leanPod);
    return rotate(input, new Rehearsal(fixed, true), poolsWithFixes(input, facts, fixed), 'draining nodes with fixes');
  };
  try {
    return await reportInAnyOrder(input, facts, await tryFixes(copy, open, rehearseFixed));
  } catch (error) {
    if (!(error instanceof BrokenRehearsal)) throw error;
    return { ...found, notTried: [`Fixes: with them, ${error.message}.`, ...found.notTried] };
  }
}

function poolsWithFixes({ drained, choices }: ClusterCheckInput, facts: RehearsalFacts, fixed: SimulatedCopy) {
  return drained?.length ? facts.pools : inFirstOrder(fixed, planPools(fixed, [], choices), facts.needs);
}

/** A workload whose fix is no budget, such as one more node, may still pass only by luck. */
async function reportInAnyOrder(
  input: ClusterCheckInput,
  facts: RehearsalFacts,
  fixes: TriedFixes,
): Promise<CheckReport> {
  const { proof, resolved } = fixes;
  if (proof === undefined) return reportOf(facts, fixes);
  const { rehearsal } = proof.run;
  const fixed = new Set([...resolved.keys()].map(({ workload }) => sourceKeyOf(workload)));
  const needs = needsOf(rehearsal.copy).filter(({ workloads }) => workloads.some((one) => fixed.has(sourceKeyOf(one))));
  const plan = planFurtherOrders(proof.run, poolsWithFixes(input, facts, rehearsal.copy), needs, proof.left);
  const ofOrders = await Promise.all(plan.orders.map((order) => playOrder(input, rehearsal, order)));
  const unordered = [...(facts.unordered ?? []), ...plan.unordered];
  return reportOf(
    { ...facts, unordered },
    { ...fixes, proof: { ...proof, left: [...proof.left, ...ofOrders.flat()] } },
  );
}

/** `observe` gets the unfinished run at its beginning, and after each drain. */
function rotate(
  input: ClusterCheckInput,
  rehearsal: Rehearsal,
  pools: readonly PlannedPool[],
  stage: string,
  observe?: (soFar: CopyRun) => void,
) {
  const story = rehearsal.rotation(pools);
  const total = pools.flatMap(({ nodes }) => nodes).length;
  const onRotated = (history: PodHistory) => {
    observe?.(new CopyRun(rehearsal, story, history, history.rotations.at(-1)?.untilMs ?? 0));
    input.onProgress?.({ stage, done: Math.min(history.rotations.length, total), total });
  };
  onRotated({ pods: new Map(), rotations: [] });
  return run(input, rehearsal, story, { onRotated });
}

async function run(
  { play, seed = 1 }: ClusterCheckInput,
  rehearsal: Rehearsal,
  story: Story,
  { loss, onRotated }: { loss?: MachineLoss; onRotated?: TrialJob['onRotated'] },
): Promise<CopyRun> {
  const { history, virtualMs, reasons } = await play({ ...rehearsal.jobOf(story), onRotated }, seed);
  if (history !== undefined && (reasons.length === 0 || history.finishedMs !== undefined))
    return new CopyRun(rehearsal, story, history, virtualMs, loss);
  const error = new BrokenRehearsal(`${story.name} could not be simulated: ${reasons[0]?.what.slice(0, 600)}`);
  error.story = rehearsal.write(story, seed);
  throw error;
}

/** A loss costs more the larger the cluster is, so this number ÷ its pods limits how many nodes are taken away. */
const podLossesMax = 15_000;

/** Plans the loss of each zone, and of the nodes that a need depends on: first those where replicas do not help. */
export function planLosses({ nodes, pods }: SimulatedCopy, needs: readonly ReadyNeed[]) {
  const zones = [...Map.groupBy([...nodes.keys()], (name) => zoneOfNode(nodes.get(name)))].flatMap(
    ([name, own]): MachineLoss[] =>
      name === undefined || own.length === nodes.size ? [] : [{ scenario: 'zone', name, nodes: own }],
  );
  const vital = new Map<string, ReadyNeed[]>();
  for (const need of nodes.size > 1 ? needs : []) for (const node of vitalNodes(need)) appendTo(vital, node, need);
  const weightOf = (some: readonly ReadyNeed[]) =>
    some.reduce((sum, one) => sum + (readyPodsOf(one).length > 1 ? 1000 : 1), 0);
  const ranked = [...vital].sort(([, a], [, b]) => weightOf(b) - weightOf(a)).map(([name]) => name);
  const untried = ranked.splice(Math.max(3, Math.floor(podLossesMax / pods.length)));
  return {
    losses: [...ranked.map((name): MachineLoss => ({ scenario: 'node', name, nodes: [name] })), ...zones],
    untried,
  };
}

/** Returns whether a loss breaks a need whose pods have disks. Only then is it worth waiting until these have moved. */
export function movesDisks(copy: SimulatedCopy, needs: readonly ReadyNeed[], { nodes }: MachineLoss): boolean {
  return needs
    .filter((need) => readyPodsOf(need).filter(({ spec }) => !nodes.includes(spec.nodeName ?? '')).length < need.least)
    .some(({ workloads }) => workloads.some((one) => disksOf(copy, one).length > 0));
}
