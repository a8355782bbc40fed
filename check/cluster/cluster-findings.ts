/** Makes one finding or question of all the problems that have the same key. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { splitKey } from '../../protocol/kubernetes/meta.ts';
import { formatSelector, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { LabelSelector } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { sourceKeyOf } from '../../story/import/recording.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { nameSome, type SimulatedCopy, titleOf } from '../dump/simulated-copy.ts';
import { listChanges } from '../edit/fix-text.ts';
import { type CheckFinding, clusterProblems, type ScenarioName } from '../report/check-report.ts';
import type { TriedFixes } from './cluster-fixes.ts';
import type { ClusterProblem, CopyRun, RehearsalFacts } from './copy-run.ts';
import type { NodeHold } from './karpenter-settings.ts';
import { isOfProvider } from './ownership.ts';
import { type ClusterFix, describeNewNode } from './remedies.ts';
import { adviceFor, askAboutReplica, causeOf, describeProblem } from './wording.ts';

/** Returns the first part of a problem's key. */
export const scenarioOf = ({ code, run }: ClusterProblem): ScenarioName =>
  run.loss?.scenario ?? (code === 'data' ? 'data' : 'drain');
const isLasting = ({ code, gap, pending }: ClusterProblem) =>
  code === 'blocked' || code === 'lost' || (gap?.isLasting ?? false) || (code === 'no-room' && !pending?.node);

/** Returns the names in keys: with the namespace, and then the kind, only where several workloads need that. */
export function namingOf({ workloads }: SimulatedCopy): (workload: CopiedWorkload) => string {
  const byName = Map.groupBy(workloads, ({ name }) => name);
  const byTitle = Map.groupBy(workloads, titleOf);
  return (one) => {
    if (byName.get(one.name)?.length === 1) return one.name;
    if (byTitle.get(titleOf(one))?.length === 1) return titleOf(one);
    return `${one.namespace}/${one.kind.toLowerCase()}/${one.name}`;
  };
}

/** Returns a function that finds the reason for which a problem is accepted, in the file or in an annotation. */
export function acceptanceOf(copy: SimulatedCopy, accepted: RehearsalFacts['accepted']) {
  const nameOf = namingOf(copy);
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

/** Orders problems by certainty, owner, run and code, and then puts those first that last. */
function rankOf(problem: ClusterProblem): number {
  const ofRun = [undefined, 'node', 'zone'].indexOf(problem.run.loss?.scenario);
  const ofGroup = (problem.caveat ? 2 : 0) + Number(isProvidersConcern(problem));
  return ofGroup * 1000 + ofRun * 100 + clusterProblems.indexOf(problem.code) * 2 + Number(!isLasting(problem));
}

/** A problem of a provider's workload is left to the provider, unless it stops the upgrade or loses data. */
export function isProvidersConcern({ workload, code, caveat, gap }: ClusterProblem): boolean {
  const isGrave = code === 'blocked' || (code === 'data' && !caveat) || gap?.need.webhook?.locksItself;
  return !isGrave && isOfProvider(workload);
}

/** Returns the findings, with lost data first, and then the questions. */
export function findingsOf(facts: RehearsalFacts, fixes: TriedFixes): CheckFinding[] {
  const ofNodes = facts.pools.flatMap(({ holds = [] }) => holds).map((hold) => findingOfHold(hold, facts));
  const ofWorkloads = findingsOfWorkloads(facts, fixes);
  const ofData = ofWorkloads.filter(({ scenario, question }) => scenario === 'data' && question === undefined);
  return ofWorkloads.toSpliced(ofData.length, 0, ...ofNodes);
}

function findingOfHold({ object, nodes, cause, advice }: NodeHold, { runs, accepted }: RehearsalFacts): CheckFinding {
  const name = `${object.kind.toLowerCase()}/${object.name}`;
  const key = `drain/${name}`;
  return {
    key,
    scenario: 'drain',
    workload: name,
    loss: { kind: 0, harsh: 0 },
    isLasting: true,
    headline: `Replacing ${nameSome(nodes)} is blocked by ${name}: ${cause}.`,
    explanation: 'Karpenter does not begin to drain such a node. The rehearsal goes on as if it did.',
    chain: [],
    isAssumed: false,
    object,
    position: runs[0].rehearsal.copy.dump.positionOf(object),
    problem: { code: 'blocked', cause, places: nodes },
    advice,
    ...(accepted[key] && { accepted: accepted[key] }),
  };
}

function findingsOfWorkloads({ runs, problems, seed, accepted }: RehearsalFacts, fixes: TriedFixes): CheckFinding[] {
  const { rehearsal } = runs[0];
  const nameOf = namingOf(rehearsal.copy);
  const reasonFor = acceptanceOf(rehearsal.copy, accepted);
  const ranked = problems.toSorted((a, b) => rankOf(a) - rankOf(b) || (b.gap?.ms ?? 0) - (a.gap?.ms ?? 0));
  const stories = new Map<CopyRun, string>();
  return [...Map.groupBy(ranked, (one) => `${scenarioOf(one)}/${nameOf(one.workload)}`)].map(([key, all]) => {
    const first = all[0] as ClusterProblem;
    const alike = all.filter(({ caveat }) => caveat?.asks === first.caveat?.asks);
    const problem = { ...first, places: [...new Set(alike.flatMap(({ places }) => places))] };
    const { workload, run, gap } = problem;
    const seconds = Math.ceil((gap?.ms ?? 0) / 1000);
    const fix = fixes.resolved.get(first);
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
      position: rehearsal.copy.dump.positionOf(workload),
      problem: summaryOf(problem, fix),
      ...(first.caveat ?? fixOrAdviceFor(first, fixes)),
      ...(reason !== undefined && { accepted: reason }),
      story: stories.getOrInsertComputed(run, () =>
        rehearsal.write({ ...run.story, ...claimsOf(ranked.filter((one) => one.run === run)) }, seed),
      ),
    };
  });
}

function summaryOf(problem: ClusterProblem, fix: ClusterFix | undefined): NonNullable<CheckFinding['problem']> {
  const { code, places, blocker, workload } = problem;
  const budget = blocker?.cause === 'budget' ? blocker.budgets[0]?.name : undefined;
  return {
    code,
    cause: causeOf(problem),
    places,
    ...(fix && { remedy: remedyOf(fix) }),
    ...(budget && { budget: `${workload.namespace}/${budget}` }),
    ...(isProvidersConcern(problem) && { isOfProvider: true }),
  };
}

/** Returns a sentence for each question that has the key of a finding or of another question, and so no entry. */
export function describeCoveredQuestions({ problems }: RehearsalFacts): string[] {
  const ranked = problems.toSorted((a, b) => rankOf(a) - rankOf(b));
  return [...Map.groupBy(ranked, (one) => `${scenarioOf(one)} ${sourceKeyOf(one.workload)}`).values()]
    .flatMap(([first, ...others]) => others.filter(({ caveat }) => caveat && caveat.asks !== first?.caveat?.asks))
    .filter(({ gap }) => gap === undefined)
    .map((one) => `${describeProblem(one).headline} ${one.caveat?.question}`);
}

function fixOrAdviceFor(problem: ClusterProblem, fixes: TriedFixes): Pick<CheckFinding, 'fix' | 'advice'> {
  const fix = fixes.resolved.get(problem);
  if (fix === undefined) return { advice: adviceFor(problem, fixes) };
  const result = describeProof(problem, fixes);
  if (fix.like) return { advice: `Add ${remedyOf(fix)}. ${result}` };
  const advice = askAboutReplica(problem);
  return { fix: { changes: fix.changes, result }, ...(advice && { advice }) };
}

function describeProof({ run, workload }: ClusterProblem, { proof }: TriedFixes): string {
  if (run.loss) return `Its pods then fit, and enough of them are outside any one ${run.loss.scenario}.`;
  const rest = proof?.left.find((one) => titleOf(one.workload) === titleOf(workload));
  return `That was tried on these nodes.${rest ? ` What remains: ${causeOf(rest)}.` : ''}`;
}

/** Names a fix in a few words. */
export function remedyOf({ like, changes }: ClusterFix): string {
  return like === undefined ? listChanges(changes) : describeNewNode(like);
}

/** Each claim is evaluated whenever a pod changes. */
const claimsMax = 5;

/** Returns the claims with which a story fails for the worst problems of its run. */
function claimsOf(problems: readonly ClusterProblem[]) {
  const always = problems.flatMap(({ workload, run, gap }) => {
    const selector = workload.isAssumed
      ? undefined
      : (selectorOfPart(run, gap) ?? valueAt(workload.owners.at(-1), 'spec.selector'));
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

function selectorOfPart({ rehearsal }: CopyRun, gap: ClusterProblem['gap']) {
  if (gap?.need.only === undefined) return undefined;
  const { namespace, name } = splitKey(gap.need.service ?? '');
  return { matchLabels: valueAt(rehearsal.copy.dump.find('Service', namespace, name), 'spec.selector') };
}
