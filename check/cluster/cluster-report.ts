/** Makes the report of a cluster's check from its runs. */

import { versionOf, zoneOfNode } from '../dump/copied-nodes.ts';
import { titleOf } from '../dump/simulated-copy.ts';
import type { CheckFinding, CheckReport, ClusterRehearsal, ScenarioResult } from '../report/check-report.ts';
import { findingsOf, namingOf, remedyOf } from './cluster-findings.ts';
import type { TriedFixes } from './cluster-fixes.ts';
import { compareWithDump, gapOfDifferences, gapsOf } from './comparison.ts';
import type { ClusterProblem, CopyRun, RehearsalFacts } from './copy-run.ts';
import { type ReadyNeed, vitalNodes } from './needs.ts';
import { isOfProvider } from './ownership.ts';
import { remarksOf } from './remarks.ts';
import { storeOf } from './workload-facts.ts';

/** Makes the report. */
export function reportOf(facts: RehearsalFacts, fixes: TriedFixes): CheckReport {
  const { copy } = facts.runs[0].rehearsal;
  const nameOf = namingOf(copy);
  const reported = findingsOf(facts, fixes);
  const findings = reported.filter(({ question }) => question === undefined);
  const rehearsal = rehearsalOf(facts, fixes);
  const drained = facts.pools.flatMap(({ nodes }) => nodes);
  const { unread, notes } = gapsOf(copy, drained);
  const judged = [...unread, ...gapOfDifferences(rehearsal.match.differences)].map((one) => {
    const accepted = facts.accepted[`unread/${one.name}`];
    return accepted ? { ...one, accepted } : one;
  });
  const obstacles = judged.filter((one) => one.accepted === undefined).map(({ what, fix }) => ({ what, fix }));
  const workloads = copy.workloads.map((one) => ({
    name: nameOf(one),
    object: { kind: one.kind, namespace: one.namespace, name: one.name },
    container: one.pods[0]?.spec.containers[0]?.name ?? '',
    role: storeOf(one) ? ('store' as const) : ('server' as const),
  }));
  return {
    verdict: verdictOf(findings, obstacles),
    application: { entries: [], workloads, services: [], calls: [] },
    cluster: {
      nodes: copy.nodes.size,
      zones: new Set([...copy.nodes.values()].flatMap((node) => zoneOfNode(node) ?? [])).size || 1,
    },
    seed: facts.seed,
    rehearsal,
    findings,
    questions: reported.filter(({ question }) => question !== undefined),
    results: resultsOf(facts, reported),
    obstacles,
    unread: judged,
    ...remarksOf(facts, notes),
  };
}

function verdictOf(findings: CheckReport['findings'], obstacles: CheckReport['obstacles']): CheckReport['verdict'] {
  if (findings.length > 0) return 'found';
  return obstacles.length > 0 ? 'not-judged' : 'nothing-found';
}

/** Returns a result for each workload that a run has hit. */
function resultsOf(
  { runs, pools, needs, untried }: RehearsalFacts,
  findings: readonly CheckFinding[],
): ScenarioResult[] {
  const { copy } = runs[0].rehearsal;
  const nameOf = namingOf(copy);
  const results = new Map(
    findings.map(({ key, scenario, workload, loss, isLasting }) => [key, { key, scenario, workload, loss, isLasting }]),
  );
  const isOpen = (need: ReadyNeed) => vitalNodes(need).some((node) => untried.includes(node));
  const open = new Set(needs.filter(isOpen).flatMap(({ workloads }) => workloads));
  for (const { loss } of runs) {
    const scenario = loss?.scenario ?? ('drain' as const);
    const nodes = new Set(loss?.nodes ?? pools.flatMap((pool) => pool.nodes));
    for (const one of copy.workloads) {
      const key = `${scenario}/${nameOf(one)}`;
      if (results.has(key) || one.kind === 'DaemonSet' || (scenario === 'node' && open.has(one))) continue;
      if (one.pods.some(({ spec }) => nodes.has(spec.nodeName ?? '')))
        results.set(key, { key, scenario, workload: nameOf(one), loss: { kind: 0, harsh: 0 }, isLasting: false });
    }
  }
  return [...results.values()];
}

function rehearsalOf({ runs, pools, problems }: RehearsalFacts, { resolved, proof }: TriedFixes): ClusterRehearsal {
  const [rotation] = runs;
  const { dump, pods, workloads } = rotation.rehearsal.copy;
  const secondsOf = ({ history, rehearsal }: CopyRun) =>
    Math.round((Number(history.finishedMs) - rehearsal.beginMs) / 1000);
  const held = pools.flatMap(({ holds = [] }) => holds).flatMap(({ nodes }) => nodes);
  const blockedIn = (some: readonly ClusterProblem[]) => [
    ...new Set([...held, ...some.flatMap(({ code, places, caveat }) => (code === 'blocked' && !caveat ? places : []))]),
  ];
  // The run with fixes cannot show these.
  const standing = problems.filter(
    (one) => (one.code === 'data' || one.needsBadOrder || one.cause) && !resolved.has(one),
  );
  const left = [...standing, ...(proof?.left ?? [])];
  const certain = left.filter(({ caveat }) => !caveat).map(({ workload }) => workload);
  certain.sort((a, b) => Number(isOfProvider(a)) - Number(isOfProvider(b)));
  const version = versionOf(dump)?.real;
  return {
    source: dump.source,
    ...(version && { version }),
    pods: pods.length,
    pools: pools.map(({ holds, ...pool }) => pool),
    match: compareWithDump(rotation),
    seconds: secondsOf(rotation),
    blockedNodes: blockedIn(problems),
    ...(problems.some(({ caveat, run }) => caveat && !run.loss) && { hasQuestions: true }),
    pending: Object.fromEntries(
      workloads.map((one) => [titleOf(one), rotation.pendingAtEnd(one).length]).filter(([, count]) => count),
    ),
    lost: runs.flatMap(({ loss }) => (loss === undefined ? [] : { scenario: loss.scenario, name: loss.name })),
    ...(proof && {
      withFixes: {
        count: new Set([...resolved.values()].map((fix) => (fix.like ? remedyOf(fix) : fix))).size,
        seconds: secondsOf(proof.run),
        blockedNodes: blockedIn(proof.left),
        left: [...new Set(certain.map(titleOf))],
        ...(left.some(({ caveat }) => caveat) && { hasQuestions: true }),
      },
    }),
  };
}
