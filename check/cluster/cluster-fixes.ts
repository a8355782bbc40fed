/** Tries the fixes for a cluster's problems, and keeps those that work on its own nodes. */

import { withField } from '../../cluster/manifests/field-values.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { KubernetesObject, Node } from '../../protocol/objects.ts';
import { sourceKeyOf } from '../../story/import/recording.ts';
import { type ClusterDump, nameOfObject } from '../dump/cluster-dump.ts';
import { zoneOfNode } from '../dump/copied-nodes.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { clusterProblems } from '../report/check-report.ts';
import { judgeRun } from './caveats.ts';
import type { ClusterProblem, CopyRun } from './copy-run.ts';
import { needsOf, type ReadyNeed, vitalPlaces } from './needs.ts';
import { isGuarded } from './node-orders.ts';
import type { MachineLoss } from './rehearsal.ts';
import { type ClusterFix, describeNewNode, proposeFix } from './remedies.ts';

type FixFailure = 'no-room' | 'no-help' | 'loses-data';

/** The fixes that work together. */
export interface TriedFixes {
  readonly resolved: ReadonlyMap<ClusterProblem, ClusterFix>;
  /** The workloads whose fixes did not work or were withheld, and why. */
  readonly failed: ReadonlyMap<CopiedWorkload, FixFailure>;
  /** The run with all of them, and what is left in it. */
  readonly proof?: { readonly run: CopyRun; readonly left: readonly ClusterProblem[] };
}

const roundsMax = 3;

/** Rehearses with all fixes, and again without those that did not work. */
export async function tryFixes(
  copy: SimulatedCopy,
  all: readonly ClusterProblem[],
  rehearse: (dump: ClusterDump) => Promise<CopyRun>,
): Promise<TriedFixes> {
  const failed = new Map<CopiedWorkload, FixFailure>(guardiansOfData(all).map((one) => [one, 'loses-data']));
  const problems = all.filter(isFixable);
  const byWorkload = Map.groupBy(
    problems.filter(({ workload }) => !failed.has(workload)),
    keyOf,
  );
  let fixes = [...byWorkload.values()].flatMap((own) => proposeFix(copy, own) ?? []);
  for (let round = 0; round < roundsMax && fixes.length > 0; round++) {
    const run = await rehearse(withFixes(copy.dump, fixes));
    const outcome = new FixOutcome(run, problems, fixes);
    const resolved = new Map<ClusterProblem, ClusterFix>();
    for (const fix of fixes) {
      const failure = outcome.failureOf(fix);
      if (failure !== undefined) failed.set(fix.workload, failure);
      for (const problem of outcome.resolvedBy(fix)) resolved.set(problem, fix);
    }
    const working = fixes.filter(({ workload }) => !failed.has(workload));
    if (working.length === fixes.length) return { resolved, failed, proof: { run, left: outcome.left } };
    fixes = working;
  }
  return { resolved: new Map(), failed };
}

/** Returns whether a fix is sought for a problem. */
export function isFixable({ code, caveat }: ClusterProblem): boolean {
  return code !== 'data' && caveat === undefined;
}

/** Returns the workloads for which a blocked drain may be all that saves their data. */
function guardiansOfData(problems: readonly ClusterProblem[]): CopiedWorkload[] {
  const blocked = new Set(problems.filter(({ blocker }) => blocker).map(({ workload }) => workload));
  return problems
    .filter(({ code, workload }) => code === 'data' && blocked.has(workload))
    .map(({ workload }) => workload);
}

/** Compares a run with fixes to the problems without them. Its simulated copy is a new one, so workloads are matched by key. */
class FixOutcome {
  /** The problems of the run. */
  readonly left: readonly ClusterProblem[];
  readonly #run: CopyRun;
  readonly #needs: readonly ReadyNeed[];
  readonly #before: ReadonlyMap<string, readonly ClusterProblem[]>;
  readonly #workloads: ReadonlyMap<string, CopiedWorkload>;
  /** The workloads that are stuck only with the fixes. */
  readonly #harmed: readonly string[];
  readonly #harmsOthers: boolean;

  constructor(run: CopyRun, problems: readonly ClusterProblem[], fixes: readonly ClusterFix[]) {
    const { copy } = run.rehearsal;
    this.#run = run;
    this.#needs = needsOf(copy);
    this.#before = Map.groupBy(problems, keyOf);
    this.#workloads = new Map(copy.workloads.map((one) => [sourceKeyOf(one), one]));
    this.left = judgeRun(run, this.#needs);
    this.#harmed = this.left
      .filter(isStuck)
      .map(keyOf)
      .filter((key) => !this.#before.get(key)?.some(isStuck));
    const fixed = new Set(fixes.map(keyOf));
    this.#harmsOthers = this.#harmed.some((key) => !fixed.has(key));
  }

  resolvedBy(fix: ClusterFix): ClusterProblem[] {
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
    return isHarmed || this.resolvedBy(fix).length === 0 ? 'no-help' : undefined;
  }

  #workloadOf(fix: ClusterFix): CopiedWorkload {
    return this.#workloads.get(keyOf(fix)) as CopiedWorkload;
  }

  /** For a workload that was stuck, a milder problem counts as a fix. */
  #drainsBetter(workload: CopiedWorkload, before: ClusterProblem): boolean {
    const now = this.left.find((one) => one.workload === workload && !one.caveat);
    if (now === undefined) return this.#isSafeInAnyOrder(workload, before);
    return isStuck(before) && clusterProblems.indexOf(now.code) > clusterProblems.indexOf(before.code);
  }

  /** The run with fixes has only the first order, so it says nothing about an outage that another order caused. */
  #isSafeInAnyOrder(workload: CopiedWorkload, { needsBadOrder }: ClusterProblem): boolean {
    return !needsBadOrder || this.#needsOf(workload).every((need) => isGuarded(this.#run, need));
  }

  #needsOf(workload: CopiedWorkload): ReadyNeed[] {
    return this.#needs.filter((need) => !need.caveat && need.workloads.includes(workload));
  }

  /** The loss is not played again: it is enough to see where the pods run. */
  #survives(workload: CopiedWorkload, { scenario }: MachineLoss): boolean {
    const { nodes } = this.#run.rehearsal.copy;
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

function isStuck({ code, caveat }: ClusterProblem): boolean {
  return caveat === undefined && (code === 'blocked' || code === 'no-room');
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
