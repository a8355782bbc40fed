/** Tries the fixes for a cluster's problems, and keeps those that work on its own nodes. */

import { withField } from '../../cluster/manifests/field-values.ts';
import { groupBy } from '../../protocol/multimap.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { KubernetesObject, Node } from '../../protocol/objects.ts';
import { sourceKeyOf } from '../../story/import/recording.ts';
import { type ClusterDump, nameOfObject } from '../dump/cluster-dump.ts';
import type { ClusterTwin } from '../dump/twin.ts';
import { zoneOfNode } from '../dump/twin-nodes.ts';
import type { TwinWorkload } from '../dump/twin-owners.ts';
import { clusterProblems } from '../report/check-report.ts';
import { judgeRun } from './doubts.ts';
import { needsOf, type ReadyNeed, vitalPlaces } from './needs.ts';
import { isGuarded } from './node-orders.ts';
import type { MachineLoss } from './rehearsal.ts';
import { type ClusterFix, describeNewNode, proposeFix } from './remedies.ts';
import type { ClusterProblem, TwinRun } from './twin-run.ts';

type FixFailure = 'no-room' | 'no-help' | 'loses-data';

/** The fixes that work together. */
export interface TriedFixes {
  readonly cured: ReadonlyMap<ClusterProblem, ClusterFix>;
  /** The workloads whose fixes did not work or were withheld, and why. */
  readonly failed: ReadonlyMap<TwinWorkload, FixFailure>;
  /** The run with all of them, and what is left in it. */
  readonly proof?: { readonly run: TwinRun; readonly left: readonly ClusterProblem[] };
}

const roundsMax = 3;

/** Rehearses with all fixes, and again without those that did not work. */
export async function tryFixes(
  twin: ClusterTwin,
  all: readonly ClusterProblem[],
  rehearse: (dump: ClusterDump) => Promise<TwinRun>,
): Promise<TriedFixes> {
  const failed = new Map<TwinWorkload, FixFailure>(guardiansOfData(all).map((one) => [one, 'loses-data']));
  const problems = all.filter(isFixable);
  const byWorkload = groupBy(
    problems.filter(({ workload }) => !failed.has(workload)),
    keyOf,
  );
  let fixes = [...byWorkload.values()].flatMap((own) => proposeFix(twin, own) ?? []);
  for (let round = 0; round < roundsMax && fixes.length > 0; round++) {
    const run = await rehearse(withFixes(twin.dump, fixes));
    const outcome = new FixOutcome(run, problems, fixes);
    const cured = new Map<ClusterProblem, ClusterFix>();
    for (const fix of fixes) {
      const failure = outcome.failureOf(fix);
      if (failure !== undefined) failed.set(fix.workload, failure);
      for (const problem of outcome.curedBy(fix)) cured.set(problem, fix);
    }
    const working = fixes.filter(({ workload }) => !failed.has(workload));
    if (working.length === fixes.length) return { cured, failed, proof: { run, left: outcome.left } };
    fixes = working;
  }
  return { cured: new Map(), failed };
}

/** Returns whether a fix is sought for a problem. */
export function isFixable({ code, doubt }: ClusterProblem): boolean {
  return code !== 'data' && doubt === undefined;
}

/** Returns the workloads for which a blocked drain may be all that saves their data. */
function guardiansOfData(problems: readonly ClusterProblem[]): TwinWorkload[] {
  const blocked = new Set(problems.filter(({ blocker }) => blocker).map(({ workload }) => workload));
  return problems
    .filter(({ code, workload }) => code === 'data' && blocked.has(workload))
    .map(({ workload }) => workload);
}

/** Compares a run with fixes to the problems without them. Its twin is a new one, so workloads are matched by key. */
class FixOutcome {
  /** The problems of the run. */
  readonly left: readonly ClusterProblem[];
  readonly #run: TwinRun;
  readonly #needs: readonly ReadyNeed[];
  readonly #before: ReadonlyMap<string, readonly ClusterProblem[]>;
  readonly #workloads: ReadonlyMap<string, TwinWorkload>;
  /** The workloads that are stuck only with the fixes. */
  readonly #harmed: readonly string[];
  readonly #harmsOthers: boolean;

  constructor(run: TwinRun, problems: readonly ClusterProblem[], fixes: readonly ClusterFix[]) {
    const { twin } = run.rehearsal;
    this.#run = run;
    this.#needs = needsOf(twin);
    this.#before = groupBy(problems, keyOf);
    this.#workloads = new Map(twin.workloads.map((one) => [sourceKeyOf(one), one]));
    this.left = judgeRun(run, this.#needs);
    this.#harmed = this.left
      .filter(isStuck)
      .map(keyOf)
      .filter((key) => !this.#before.get(key)?.some(isStuck));
    const fixed = new Set(fixes.map(keyOf));
    this.#harmsOthers = this.#harmed.some((key) => !fixed.has(key));
  }

  curedBy(fix: ClusterFix): ClusterProblem[] {
    const workload = this.#workloadOf(fix);
    return (this.#before.get(keyOf(fix)) ?? []).filter((problem) => {
      const { loss } = problem.run;
      return loss === undefined ? this.#drainsBetter(workload, problem) : this.#survives(workload, loss);
    });
  }

  failureOf(fix: ClusterFix): FixFailure | undefined {
    const pendingBefore = fix.workload.pods.filter(({ spec }) => !spec.nodeName).length;
    const pendingNow = this.#run.podsAtFirst(this.#workloadOf(fix)).filter(({ node }) => !node).length;
    const isHarmed = this.#harmed.includes(keyOf(fix));
    if (pendingNow > pendingBefore) return 'no-room';
    if (fix.addsPod && (isHarmed || this.#harmsOthers)) return 'no-room';
    return isHarmed || this.curedBy(fix).length === 0 ? 'no-help' : undefined;
  }

  #workloadOf(fix: ClusterFix): TwinWorkload {
    return this.#workloads.get(keyOf(fix)) as TwinWorkload;
  }

  /** For a workload that was stuck, a milder problem counts as a cure. */
  #drainsBetter(workload: TwinWorkload, before: ClusterProblem): boolean {
    const now = this.left.find((one) => one.workload === workload && !one.doubt);
    if (now === undefined) return this.#isSafeInAnyOrder(workload, before);
    return isStuck(before) && clusterProblems.indexOf(now.code) > clusterProblems.indexOf(before.code);
  }

  /** The run with fixes has only the first order, so it says nothing about an outage that another order caused. */
  #isSafeInAnyOrder(workload: TwinWorkload, { needsBadOrder }: ClusterProblem): boolean {
    return !needsBadOrder || this.#needsOf(workload).every((need) => isGuarded(this.#run, need));
  }

  #needsOf(workload: TwinWorkload): ReadyNeed[] {
    return this.#needs.filter((need) => !need.doubt && need.workloads.includes(workload));
  }

  /** The loss is not played again: it is enough to see where the pods run. */
  #survives(workload: TwinWorkload, { scenario }: MachineLoss): boolean {
    const { nodes } = this.#run.rehearsal.twin;
    return this.#needsOf(workload).every((need) => {
      if (need.only) return false;
      const ready = need.workloads.flatMap((one) => this.#run.podsAtFirst(one)).filter(({ isReady }) => isReady);
      const places = ready.map(({ node = '' }) => (scenario === 'node' ? node : zoneOfNode(nodes.get(node))));
      return vitalPlaces(need, places).length === 0;
    });
  }
}

function keyOf({ workload }: ClusterProblem | ClusterFix): string {
  return sourceKeyOf(workload);
}

function isStuck({ code, doubt }: ClusterProblem): boolean {
  return doubt === undefined && (code === 'blocked' || code === 'no-room');
}

/** A workload whose template changes has its pods scheduled anew. */
function withFixes(dump: ClusterDump, fixes: readonly ClusterFix[]): ClusterDump {
  const objects = new Map<string, KubernetesObject>();
  for (const { workload, changes, like } of fixes) {
    if (like !== undefined && !objects.has(describeNewNode(like))) {
      const name = `extra-node-${objects.size}`;
      const annotations = { ...like.metadata.annotations };
      const metadata = { name, annotations, labels: { ...like.metadata.labels, [hostnameLabel]: name } };
      objects.set(describeNewNode(like), { ...like, metadata, spec: { ...like.spec, unschedulable: false } } as Node);
    }
    for (const change of changes) {
      const { kind, namespace, name } = change.type === 'add' ? nameOfObject(change.value) : change.object;
      const key = sourceKeyOf({ kind, namespace, name });
      const before = (objects.get(key) ?? dump.find(kind, namespace, name)) as KubernetesObject;
      objects.set(key, change.type === 'add' ? change.value : withField(before, change.path, change.value));
      if (change.type === 'add' || change.path[1] !== 'template') continue;
      for (const pod of workload.pods)
        objects.set(
          sourceKeyOf(nameOfObject(pod)),
          withField(withField(pod, change.path.slice(2), change.value), ['spec', 'nodeName'], null),
        );
    }
  }
  return dump.with([...objects.values()]);
}
