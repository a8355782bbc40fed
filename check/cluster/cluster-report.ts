/** Makes the report of a cluster's check from its runs. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { type ClusterTwin, titleOf } from '../../lab/inputs/dump/twin.ts';
import { versionOf, zoneOfNode } from '../../lab/inputs/dump/twin-nodes.ts';
import type { TwinWorkload } from '../../lab/inputs/dump/twin-owners.ts';
import { formatSelector, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import { groupBy } from '../../protocol/multimap.ts';
import type { LabelSelector } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { listChanges } from '../edit/fix-text.ts';
import {
  type CheckFinding,
  type CheckReport,
  type ClusterRehearsal,
  clusterProblems,
  type ScenarioName,
  type ScenarioResult,
} from '../report/check-report.ts';
import type { TriedFixes } from './cluster-fixes.ts';
import { compareWithDump, gapOfDifferences, gapsOf } from './comparison.ts';
import { type ReadyNeed, vitalNodes } from './needs.ts';
import { remarksOf } from './remarks.ts';
import { type ClusterFix, describeNewNode } from './remedies.ts';
import type { ClusterProblem, RehearsalFacts, TwinRun } from './twin-run.ts';
import { adviceFor, causeOf, describeProblem } from './wording.ts';
import { storeOf } from './workload-facts.ts';

const scenarioOf = ({ code, run }: ClusterProblem): ScenarioName =>
  run.loss?.scenario ?? (code === 'data' ? 'data' : 'drain');
const isLasting = ({ code, gap, pending }: ClusterProblem) =>
  code === 'blocked' || code === 'lost' || (gap?.isLasting ?? false) || (code === 'no-room' && !pending?.node);

/** Returns the names in keys: with the namespace, and then the kind, only where several workloads need that. */
function namingOf({ workloads }: ClusterTwin): (workload: TwinWorkload) => string {
  const byName = groupBy(workloads, ({ name }) => name);
  const byTitle = groupBy(workloads, titleOf);
  return (one) => {
    if (byName.get(one.name)?.length === 1) return one.name;
    if (byTitle.get(titleOf(one))?.length === 1) return titleOf(one);
    return `${one.namespace}/${one.kind.toLowerCase()}/${one.name}`;
  };
}

/** Returns a function that finds the reason for which a problem is accepted, in the file or in an annotation. */
export function acceptanceOf(twin: ClusterTwin, accepted: RehearsalFacts['accepted']) {
  const nameOf = namingOf(twin);
  return (problem: ClusterProblem): string | undefined => {
    const { workload } = problem;
    const scenario = scenarioOf(problem);
    const annotations = { ...workload.pods[0]?.metadata.annotations, ...workload.object?.metadata.annotations };
    return (
      accepted[`${scenario}/${nameOf(workload)}`] ??
      accepted[`${scenario}/${titleOf(workload)}`] ??
      (annotations[`troupe/accept.${scenario}`] || undefined)
    );
  };
}

/** Makes the report. */
export function reportOf(facts: RehearsalFacts, fixes: TriedFixes): CheckReport {
  const { twin } = facts.runs[0].rehearsal;
  const nameOf = namingOf(twin);
  const findings = findingsOf(facts, fixes);
  const rehearsal = rehearsalOf(facts, fixes);
  const drained = facts.pools.flatMap(({ nodes }) => nodes);
  const { unread, notes } = gapsOf(twin, drained);
  const judged = [...unread, ...gapOfDifferences(rehearsal.match.differences)].map((one) => {
    const accepted = facts.accepted[`unread/${one.name}`];
    return accepted ? { ...one, accepted } : one;
  });
  const obstacles = judged.filter((one) => one.accepted === undefined).map(({ what, fix }) => ({ what, fix }));
  const workloads = twin.workloads.map((one) => ({
    name: nameOf(one),
    object: { kind: one.kind, namespace: one.namespace, name: one.name },
    container: one.pods[0]?.spec.containers[0]?.name ?? '',
    role: storeOf(one) ? ('store' as const) : ('server' as const),
  }));
  return {
    verdict: verdictOf(findings, obstacles),
    application: { entries: [], workloads, services: [], calls: [] },
    cluster: {
      nodes: twin.nodes.size,
      zones: new Set([...twin.nodes.values()].flatMap((node) => zoneOfNode(node) ?? [])).size || 1,
    },
    seed: facts.seed,
    rehearsal,
    findings,
    questions: [],
    results: resultsOf(facts, findings),
    obstacles,
    unread: judged,
    ...remarksOf(facts, notes),
  };
}

function verdictOf(findings: CheckReport['findings'], obstacles: CheckReport['obstacles']): CheckReport['verdict'] {
  if (findings.length > 0) return 'found';
  return obstacles.length > 0 ? 'not-judged' : 'nothing-found';
}

/** Orders problems by their run, then by their code, and then puts those first that last. */
function rankOf(problem: ClusterProblem): number {
  const ofRun = [undefined, 'node', 'zone'].indexOf(problem.run.loss?.scenario);
  return ofRun * 100 + clusterProblems.indexOf(problem.code) * 2 + Number(!isLasting(problem));
}

function findingsOf({ runs, problems, seed, accepted }: RehearsalFacts, fixes: TriedFixes): CheckFinding[] {
  const { rehearsal } = runs[0];
  const nameOf = namingOf(rehearsal.twin);
  const reasonFor = acceptanceOf(rehearsal.twin, accepted);
  const ranked = problems.toSorted((a, b) => rankOf(a) - rankOf(b) || (b.gap?.ms ?? 0) - (a.gap?.ms ?? 0));
  const stories = new Map<TwinRun, string>();
  return [...groupBy(ranked, (one) => `${scenarioOf(one)}/${nameOf(one.workload)}`)].map(([key, all]) => {
    const first = all[0] as ClusterProblem;
    const problem = { ...first, places: [...new Set(all.flatMap(({ places }) => places))] };
    const { code, workload, run, places, gap } = problem;
    const seconds = Math.ceil((gap?.ms ?? 0) / 1000);
    const fix = fixes.cured.get(first);
    const reason = reasonFor(first);
    return {
      key,
      scenario: scenarioOf(first),
      workload: nameOf(workload),
      loss: { kind: seconds, harsh: seconds },
      isLasting: isLasting(first),
      ...describeProblem(problem),
      chain: [],
      isAssumed: false,
      object: { kind: workload.kind, namespace: workload.namespace, name: workload.name },
      position: rehearsal.twin.dump.positionOf(workload),
      problem: { code, cause: causeOf(problem), places, ...(fix && { remedy: remedyOf(fix) }) },
      ...fixOrAdviceFor(first, fixes),
      ...(reason !== undefined && { accepted: reason }),
      story: getOrCreate(stories, run, () =>
        rehearsal.write({ ...run.story, ...claimsOf(ranked.filter((one) => one.run === run)) }, seed),
      ),
    };
  });
}

function fixOrAdviceFor(problem: ClusterProblem, fixes: TriedFixes): Pick<CheckFinding, 'fix' | 'advice'> {
  const fix = fixes.cured.get(problem);
  if (fix === undefined) return { advice: adviceFor(problem, fixes) };
  const result = describeProof(problem, fixes);
  return fix.like ? { advice: `Add ${remedyOf(fix)}. ${result}` } : { fix: { changes: fix.changes, result } };
}

function describeProof({ run, workload }: ClusterProblem, { proof }: TriedFixes): string {
  if (run.loss) return `Its pods then fit, and enough of them are outside any one ${run.loss.scenario}.`;
  const rest = proof?.left.find((one) => titleOf(one.workload) === titleOf(workload));
  return `That was tried on these nodes.${rest ? ` What remains: ${causeOf(rest)}.` : ''}`;
}

function remedyOf({ like, changes }: ClusterFix): string {
  return like === undefined ? listChanges(changes) : describeNewNode(like);
}

/** Each claim is evaluated whenever a pod changes. */
const claimsMax = 5;

/** Returns the claims with which a story fails for the worst problems of its run. */
function claimsOf(problems: readonly ClusterProblem[]) {
  const always = problems.flatMap(({ workload, gap }) => {
    const selector = workload.isAssumed ? undefined : valueAt(workload.owners.at(-1), 'spec.selector');
    if (gap === undefined || selector === undefined || workload.kind === 'ReplicationController') return [];
    const matching = formatSelector(selectorFromLabelSelector(selector as LabelSelector));
    return {
      say: `${titleOf(workload)} has ${plural(gap.need.least, 'ready pod', 'ready pods')}`,
      pods: { namespace: workload.namespace, matching, ready: true, count: `>= ${gap.need.least}` },
    };
  });
  const lacksRoom = problems.some(({ pending }) => pending && !pending.node);
  return {
    ...(always.length > 0 && { always: always.slice(0, claimsMax) }),
    ...(lacksRoom && { expect: [{ say: 'every pod has a node', pods: { status: 'Pending', count: 0 } }] }),
  };
}

/** Returns a result for each workload that a run has hit. */
function resultsOf(
  { runs, pools, needs, untried }: RehearsalFacts,
  findings: readonly CheckFinding[],
): ScenarioResult[] {
  const { twin } = runs[0].rehearsal;
  const nameOf = namingOf(twin);
  const results = new Map(
    findings.map(({ key, scenario, workload, loss, isLasting }) => [key, { key, scenario, workload, loss, isLasting }]),
  );
  const isOpen = (need: ReadyNeed) => vitalNodes(need).some((node) => untried.includes(node));
  const open = new Set(needs.filter(isOpen).flatMap(({ workloads }) => workloads));
  for (const { loss } of runs) {
    const scenario = loss?.scenario ?? ('drain' as const);
    const nodes = new Set(loss?.nodes ?? pools.flatMap((pool) => pool.nodes));
    for (const one of twin.workloads) {
      const key = `${scenario}/${nameOf(one)}`;
      if (results.has(key) || one.kind === 'DaemonSet' || (scenario === 'node' && open.has(one))) continue;
      if (one.pods.some(({ spec }) => nodes.has(spec.nodeName ?? '')))
        results.set(key, { key, scenario, workload: nameOf(one), loss: { kind: 0, harsh: 0 }, isLasting: false });
    }
  }
  return [...results.values()];
}

function rehearsalOf({ runs, pools, problems }: RehearsalFacts, { cured, proof }: TriedFixes): ClusterRehearsal {
  const [rotation] = runs;
  const { dump, pods, workloads } = rotation.rehearsal.twin;
  const secondsOf = ({ history, rehearsal }: TwinRun) =>
    Math.round((Number(history.finishedMs) - rehearsal.beginMs) / 1000);
  const blockedIn = (some: readonly ClusterProblem[]) => [
    ...new Set(some.flatMap(({ code, places }) => (code === 'blocked' ? places : []))),
  ];
  const version = versionOf(dump)?.real;
  return {
    source: dump.source,
    ...(version && { version }),
    pods: pods.length,
    pools,
    match: compareWithDump(rotation),
    seconds: secondsOf(rotation),
    blockedNodes: blockedIn(problems),
    pending: Object.fromEntries(
      workloads.map((one) => [titleOf(one), rotation.pendingAtEnd(one).length]).filter(([, count]) => count),
    ),
    lost: runs.flatMap(({ loss }) => (loss === undefined ? [] : { scenario: loss.scenario, name: loss.name })),
    ...(proof && {
      withFixes: {
        count: new Set([...cured.values()].map((fix) => (fix.like ? remedyOf(fix) : fix))).size,
        seconds: secondsOf(proof.run),
        blockedNodes: blockedIn(proof.left),
        left: proof.left.map(({ workload }) => titleOf(workload)),
      },
    }),
  };
}
