/** Makes the report of a cluster's check from its runs. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { assumptionsOfTwin, type ClusterTwin, nameSome, titleOf } from '../../lab/inputs/snapshot/twin.ts';
import { versionOf, zoneOfNode } from '../../lab/inputs/snapshot/twin-nodes.ts';
import type { TwinWorkload } from '../../lab/inputs/snapshot/twin-owners.ts';
import { guessedStartMs } from '../../lab/inputs/snapshot/twin-pods.ts';
import { wasPodReady } from '../../lab/inputs/snapshot/workloads.ts';
import { addsNodes, nodeBootMs } from '../../lab/story/actions/rotate.ts';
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
import { compareWithSnapshot, gapsOf } from './comparison.ts';
import { type ReadyNeed, readyPodsOf, vitalPlaces } from './needs.ts';
import type { PlannedPool } from './rehearsal.ts';
import { type ClusterFix, describeNewNode } from './remedies.ts';
import type { ClusterProblem, TwinRun } from './twin-run.ts';
import { adviceFor, causeOf, describeProblem } from './wording.ts';
import { disksOf, storeOf } from './workload-facts.ts';

/** What a check has found out before it tries fixes. */
export interface RehearsalFacts {
  /** The rotation, and then the losses. */
  readonly runs: readonly [TwinRun, ...TwinRun[]];
  readonly pools: readonly PlannedPool[];
  readonly needs: readonly ReadyNeed[];
  readonly problems: readonly ClusterProblem[];
  /** The nodes whose loss would matter, and was not simulated. */
  readonly untried: readonly string[];
  readonly seed: number;
  readonly accepted: Readonly<Record<string, string>>;
}

const scenarioOf = ({ code, run }: ClusterProblem): ScenarioName =>
  run.loss?.scenario ?? (code === 'data' ? 'data' : 'drain');
const isLasting = ({ code, gap, pending }: ClusterProblem) =>
  code === 'blocked' || code === 'lost' || (gap?.isLasting ?? false) || (code === 'no-room' && !pending?.node);

/** Returns the names in keys: with the namespace, and then the kind, only where several workloads need that. */
function namingOf({ workloads }: ClusterTwin): (workload: TwinWorkload) => string {
  const byName = groupBy(workloads, ({ name }) => name);
  const byTitle = groupBy(workloads, titleOf);
  return (one) =>
    byName.get(one.name)?.length === 1
      ? one.name
      : byTitle.get(titleOf(one))?.length === 1
        ? titleOf(one)
        : `${one.namespace}/${one.kind.toLowerCase()}/${one.name}`;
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
  const {
    runs: [rotation],
    seed,
  } = facts;
  const { twin } = rotation.rehearsal;
  const nameOf = namingOf(twin);
  const findings = findingsOf(facts, fixes);
  const rehearsal = rehearsalOf(facts, fixes);
  const { unread, notes } = gapsOf(
    twin,
    facts.pools.flatMap(({ nodes }) => nodes),
  );
  const { differences } = rehearsal.match;
  if (differences.length > 0) {
    const what = `the simulated cluster differs from the snapshot: ${differences.slice(0, 2).join('; ')}${differences.length > 2 ? `; and ${differences.length - 2} more` : ''}`;
    unread.push({ name: 'differences', wasRead: true, what, fix: 'if the cluster was changing, check it again' });
  }
  const judged = unread.map((one) => ({
    ...one,
    ...(facts.accepted[`unread/${one.name}`] && { accepted: facts.accepted[`unread/${one.name}`] as string }),
  }));
  const obstacles = judged.filter((one) => one.accepted === undefined).map(({ what, fix }) => ({ what, fix }));
  const workloads = twin.workloads.map((one) => ({
    name: nameOf(one),
    object: { kind: one.kind, namespace: one.namespace, name: one.name },
    container: one.pods[0]?.spec.containers[0]?.name ?? '',
    role: storeOf(one) ? ('store' as const) : ('server' as const),
  }));
  return {
    verdict: findings.length > 0 ? 'found' : obstacles.length > 0 ? 'not-judged' : 'nothing-found',
    application: { entries: [], workloads, services: [], calls: [] },
    cluster: {
      nodes: twin.nodes.size,
      zones: new Set([...twin.nodes.values()].flatMap((node) => zoneOfNode(node) ?? [])).size || 1,
    },
    seed,
    rehearsal,
    findings,
    questions: [],
    results: resultsOf(facts, findings),
    obstacles,
    unread: judged,
    ...remarksOf(facts, notes),
  };
}

function findingsOf({ runs, problems, seed, accepted }: RehearsalFacts, fixes: TriedFixes): CheckFinding[] {
  const { rehearsal } = runs[0];
  const nameOf = namingOf(rehearsal.twin);
  const reasonFor = acceptanceOf(rehearsal.twin, accepted);
  const rankOf = (one: ClusterProblem) =>
    [undefined, 'node', 'zone'].indexOf(one.run.loss?.scenario) * 100 +
    clusterProblems.indexOf(one.code) * 2 +
    Number(!isLasting(one));
  const ranked = problems.toSorted((a, b) => rankOf(a) - rankOf(b) || (b.gap?.ms ?? 0) - (a.gap?.ms ?? 0));
  const stories = new Map<TwinRun, string>();
  return [...groupBy(ranked, (one) => `${scenarioOf(one)}/${nameOf(one.workload)}`)].map(([key, all]) => {
    const first = all[0] as ClusterProblem;
    const problem = { ...first, places: [...new Set(all.flatMap(({ places }) => places))] };
    const { code, workload, run, places, gap } = problem;
    const seconds = Math.ceil((gap?.ms ?? 0) / 1000);
    const fix = fixes.cured.get(first);
    const reason = reasonFor(first);
    const rest = run.loss ? undefined : fixes.proof?.left.find((one) => titleOf(one.workload) === titleOf(workload));
    const result = run.loss
      ? `Its pods then fit, and enough of them are outside any one ${run.loss.scenario}.`
      : `That was tried on these nodes.${rest ? ` What remains: ${causeOf(rest)}.` : ''}`;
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
      position: rehearsal.twin.snapshot.positionOf(workload),
      problem: { code, cause: causeOf(problem), places, ...(fix && { remedy: remedyOf(fix) }) },
      ...(fix === undefined
        ? { advice: adviceFor(first, fixes) }
        : fix.like
          ? { advice: `Add ${remedyOf(fix)}. ${result}` }
          : { fix: { changes: fix.changes, result } }),
      ...(reason !== undefined && { accepted: reason }),
      story: getOrCreate(stories, run, () =>
        rehearsal.write({ ...run.story, ...claimsOf(ranked.filter((one) => one.run === run)) }, seed),
      ),
    };
  });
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
  const isOpen = (need: ReadyNeed) =>
    vitalPlaces(
      need,
      readyPodsOf(need).map(({ spec }) => spec.nodeName),
    ).some((node) => untried.includes(node));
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
  const { snapshot, pods, workloads } = rotation.rehearsal.twin;
  const secondsOf = ({ history, rehearsal }: TwinRun) =>
    Math.round((Number(history.finishedMs) - rehearsal.beginMs) / 1000);
  const blockedIn = (some: readonly ClusterProblem[]) => [
    ...new Set(some.flatMap(({ code, places }) => (code === 'blocked' ? places : []))),
  ];
  const version = versionOf(snapshot)?.real;
  return {
    source: snapshot.source,
    ...(version && { version }),
    pods: pods.length,
    pools,
    match: compareWithSnapshot(rotation),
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

function remarksOf({ runs, pools, needs, problems, untried }: RehearsalFacts, notes: readonly string[]) {
  const [rotation, ...losses] = runs;
  const { twin } = rotation.rehearsal;
  const about = (some: readonly TwinWorkload[], sentence: (names: string) => string) =>
    some.length === 0 ? [] : [sentence(nameSome([...new Set(some.map(titleOf))]))];
  const drained = new Set(pools.flatMap(({ nodes }) => nodes));
  const moved = twin.workloads.filter(
    ({ kind, pods }) => kind !== 'DaemonSet' && pods.some(({ spec }) => drained.has(spec.nodeName ?? '')),
  );
  const unreported = (run: TwinRun) => {
    const reported = new Set(problems.filter((one) => one.run === run).map(({ workload }) => workload));
    return run.waiting.filter((one) => !reported.has(one));
  };
  const providers = [
    ...new Set(
      pools.filter(addsNodes).map(({ strategy }) => (strategy === 'karpenter' ? 'Karpenter' : strategy.toUpperCase())),
    ),
  ];
  const replaced = new Set(pools.filter(addsNodes).flatMap(({ nodes }) => nodes));
  const hasLocalData = (one: TwinWorkload) =>
    one.pods.some(({ spec }) => replaced.has(spec.nodeName ?? '')) &&
    (disksOf(twin, one).some(({ reach }) => reach === 'node') ||
      (storeOf(one) && one.pods[0]?.spec.volumes?.some(({ hostPath }) => hostPath)));
  const boot = `${nodeBootMs / 1000} s`;
  const routine = [
    'A Service counts as up while it has a ready pod. No requests are sent.',
    'Programs exit at SIGTERM, after the sleep of their preStop hook.',
    'Webhooks, quotas and pod autoscalers do not act, and the control plane stays up.',
    ...(losses.length > 0 ? ['Nobody deletes or replaces a dead node.'] : []),
  ];
  const unmeasured = problems.filter(
    ({ gap, workload, run }) => gap && !gap.isLasting && !run.loss && workload.readyMs === undefined,
  );
  return {
    warnings: [
      ...(providers.includes('GKE') && problems.some(({ code }) => code === 'blocked')
        ? ['GKE waits for an hour at each blocked node, and then deletes its pods.']
        : []),
      ...about(moved.filter(hasLocalData), (names) => `The local volumes of ${names} are lost with the machines.`),
      ...about(
        rotation.withEmptyDir.map(({ workload }) => workload),
        (names) => `The emptyDir data of ${names} is deleted; kubectl needs --delete-emptydir-data.`,
      ),
      ...about(
        moved.filter(({ kind }) => kind === 'Job'),
        (names) => `Running Jobs lose their work: ${names}.`,
      ),
      ...about(unreported(rotation), (names) => `Pods of ${names} are Pending until a node is back.`),
      ...about(
        losses.filter(({ loss }) => loss?.scenario === 'zone').flatMap(unreported),
        (names) => `Without a zone, some pods of ${names} stay Pending.`,
      ),
      ...about(
        twin.workloads.filter(({ pods }) => !pods.every(wasPodReady)),
        (names) => `Already not ready: pods of ${names}.`,
      ),
    ],
    notTried:
      untried.length === 0
        ? []
        : [
            `The loss of ${plural(untried.length, 'more node', 'more nodes')} that a Service or a majority depends on: ${nameSome(untried, 1)}.`,
          ],
    assumptions: [
      ...(providers.length > 0
        ? [
            `The upgrade follows the documented defaults of ${nameSome(providers, 4)}, and was not compared with a real one. A node boots in ${boot}.`,
          ]
        : []),
      ...(pools.some(({ strategy }) => strategy === 'in-place')
        ? [
            `Nodes${providers.length > 0 ? ' of no known provider' : ''} are drained in place, one at a time, and are back after ${boot}.`,
          ]
        : []),
      ...notes,
      ...(twin.cluster.nodeGroups === undefined && problems.some(({ pending }) => pending)
        ? ['No pool grows, since no autoscaler shows that it can.']
        : []),
      ...assumptionsOfTwin(twin),
      ...about(
        needs.filter(({ isPartial }) => isPartial).flatMap(({ workloads }) => workloads),
        (names) => `Any ready pod of ${names} can take over at once, although a Service selects only some.`,
      ),
      ...about(
        unmeasured.map(({ workload }) => workload),
        (names) =>
          `Pods of ${names} start in ${guessedStartMs / 1000} s plus their probes' delay: the snapshot does not show it.`,
      ),
      ...routine,
    ],
    routine,
  };
}
