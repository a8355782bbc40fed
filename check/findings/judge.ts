/** Turns losses into findings and questions, and ranks them. */

import type { Application, Guesses } from '../../story/application/application.ts';
import { isSideTool, wordsOf } from '../../story/application/learn/vocabulary.ts';
import { contestedDisksOf } from '../../story/application/play/disks.ts';
import { chainOf, type Flow, findUnsureCall, isAssumed } from '../../story/application/play/flows.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { PodSummary } from '../../story/outcome.ts';
import { listChanges } from '../edit/fix-text.ts';
import type { VerifiedFix } from '../fixes/fix-search.ts';
import { findGuessedChanges } from '../fixes/guessed-remedies.ts';
import type { WiringMistake, WrittenApplication } from '../mistakes/mistake.ts';
import { largestFirst, type RankedFinding } from '../report/certainty.ts';
import type {
  CheckFinding,
  CheckReport,
  Fix,
  IdentifiedMistake,
  MistakeIdentity,
  ScenarioName,
  ScenarioResult,
} from '../report/check-report.ts';
import { explainWithOthers } from '../report/new-mistakes.ts';
import { isSignificant, type Loss } from '../scenarios/losses.ts';
import { keyOf, type Losses, type PlayedScenario, playedScenarios, scenarios } from '../scenarios/scenario-player.ts';
import type { TestBed } from '../setup/test-bed.ts';
import type { Weakness } from './causes.ts';
import { describeFix, describeWeakness } from './sentences.ts';
import {
  describeAbruptStop,
  findLostData,
  findTightStart,
  findUnknownProbePorts,
  findWrongAddresses,
  type StaticFinding,
} from './static-findings.ts';

/** What is known without any fault. */
interface KnownMistakes {
  readonly mistakes: readonly WiringMistake[];
  /** All flows, also those that fail. */
  readonly flows: readonly Flow[];
  readonly accepted: Readonly<Record<string, string>>;
}

/** What a check has measured. */
export interface CheckMeasurements extends KnownMistakes {
  readonly bed: TestBed;
  readonly pods: readonly PodSummary[];
  readonly losses: Readonly<Record<Guesses, Losses>>;
  readonly fixes: ReadonlyMap<string, VerifiedFix>;
  /** The workloads whose rollouts lose requests unless they finish them at SIGTERM. */
  readonly abrupt: ReadonlySet<string>;
  readonly seed: number;
  /** The application before its mistakes were repaired. Absent if nothing was. */
  readonly written?: WrittenApplication;
}

/** About how often each scenario happens to a workload in a year. Only the order of findings rests on it. */
const timesAYear: Record<ScenarioName, number> = {
  rollout: 100,
  drain: 12,
  pod: 12,
  node: 0.5,
  zone: 0.1,
  slow: 4,
  load: 1,
  start: 1,
  data: 12,
  budget: 12,
  install: 1,
  update: 1,
  scaling: 12,
};
/** The seconds that a lasting outage counts for, and what has no measured loss, such as a blocked drain or lost data. */
const rankedSeconds = { lasting: 900, unmeasured: 5, inFlight: 0.3 };

/** Returns the findings, the questions, and all results. */
export function judge(measured: CheckMeasurements): Pick<CheckReport, 'findings' | 'questions' | 'results'> {
  const { bed, losses } = measured;
  const results = bed.workloads.flatMap((workload) =>
    playedScenarios.flatMap((scenario) =>
      losses.harsh.has(keyOf(scenario, workload)) ? [resultOf(scenario, workload, losses)] : [],
    ),
  );
  const running = bed.workloads.filter(({ replicas }) => replicas !== 0);
  const found = running.flatMap((workload) => [
    ...weaknessesOf(workload, measured).map((weakness) => findingOf(weakness, measured)),
    ...[
      workload.onSigterm && measured.abrupt.has(workload.name) && describeAbruptStop(workload),
      findLostData(workload),
      ...findWrongAddresses(workload, bed),
      ...findUnknownProbePorts(workload, bed),
      findTightStart(workload, bed),
    ].flatMap((one) => (one ? [staticFindingOf(one, workload, measured)] : [])),
  ]);
  return { ...rank([...findingsOfMistakes(measured), ...found]), results };
}

/** Returns the findings and the questions of an application that could not be played. */
export function judgeMistakes(known: KnownMistakes): Pick<CheckReport, 'findings' | 'questions'> {
  return rank(findingsOfMistakes(known));
}

/** Sorts findings and questions. Of several with one key, the first finding also names the other findings. */
function rank(all: readonly Ranked[]): Pick<CheckReport, 'findings' | 'questions'> {
  const isAsked = ({ question }: CheckFinding) => Number(question !== undefined);
  const weighed = all.map(weigh);
  const sorted = largestFirst(weighed).sort((a, b) => isAsked(a) - isAsked(b));
  const ranked = [...Map.groupBy(sorted, ({ key }) => key).values()].map((same) => {
    const first = same[0] as CheckFinding;
    const certain = same.filter(({ question }) => question === undefined);
    const mistakes = same.flatMap((one) => one.mistakes ?? []);
    return { ...first, explanation: explainWithOthers(first, certain), ...(mistakes.length > 0 && { mistakes }) };
  });
  return {
    findings: ranked.filter(({ question }) => question === undefined),
    questions: ranked.filter(({ question }) => question !== undefined),
  };
}

/** Returns a finding with its weight. A mistake also lists itself, so that it is still known once it has been merged. */
function weigh({ finding, workload, weight, identity }: Ranked): RankedFinding {
  const isTelemetry = workload.role === 'telemetry' || workload.isTelemetry === true;
  const weighed = { ...finding, weight: isTelemetry ? belowTheProduct(weight) : Math.round(weight * 1000) / 1000 };
  if (identity === undefined) return weighed;
  const { story, ...rest } = weighed;
  const mistake: IdentifiedMistake = { ...rest, identity };
  return { ...weighed, mistakes: [mistake] };
}

/** No client waits for telemetry. Its weights keep their order, but even the largest is below a lost request a year. */
function belowTheProduct(weight: number): number {
  return Number((Math.log1p(weight) / 1000).toPrecision(4));
}

function findingsOfMistakes(known: KnownMistakes): Ranked[] {
  return known.mistakes.map(({ workload, repairs, strangers, position, ...mistake }) => {
    const { finding, weight } = staticFindingOf(mistake, workload, known);
    return {
      finding: { ...finding, position, isLasting: mistake.scenario === 'start' && strangers === undefined },
      workload,
      weight,
      identity: mistake.identity ?? { kind: mistake.scenario },
    };
  });
}

function resultOf(
  scenario: ScenarioName,
  workload: DeployedWorkload,
  losses: CheckMeasurements['losses'],
): ScenarioResult {
  const key = keyOf(scenario, workload);
  const kind = losses.kind.get(key);
  const harsh = losses.harsh.get(key);
  const secondsOf = (loss: Loss | undefined) => Math.round((loss?.seconds ?? 0) * 10) / 10;
  const isLasting = [kind, harsh].every((loss) => loss?.isUnfinished === true || loss?.isStuck === true);
  return {
    key,
    scenario,
    workload: workload.name,
    loss: { kind: secondsOf(kind), harsh: secondsOf(harsh) },
    isLasting,
  };
}

/** A caller's retries cover a gap of about a second or do not, by luck. Clients do not retry. In seconds. */
const retriedSeconds = 1.5;

/** Returns whether a loss under the kind guesses is beyond luck. */
function holdsKindly(loss: Loss | undefined): boolean {
  return isSignificant(loss) && (loss.isUnfinished || loss.flow?.parent === undefined || loss.seconds > retriedSeconds);
}

/** Returns the weak points of a workload. All that follows from a single pod is one of them. */
function weaknessesOf(workload: DeployedWorkload, { bed, losses }: CheckMeasurements): Weakness[] {
  const all = playedScenarios.flatMap((scenario): Weakness[] => {
    const kind = losses.kind.get(keyOf(scenario, workload));
    const harsh = losses.harsh.get(keyOf(scenario, workload));
    if (!isSignificant(harsh)) return [];
    const flow = harsh.isUnfinished && harsh.seconds === 0 ? undefined : harsh.flow;
    const unsure = flow && (findUnsureCall(flow) ?? chainOf(flow).find(({ call }) => call?.isAssumed)?.call);
    return [{ scenario, workload, bed, kind, harsh, isSure: holdsKindly(kind), unsure }];
  });
  const find = (scenario: PlayedScenario) => all.find((one) => one.scenario === scenario);
  const pod = find('pod');
  const node = find('node');
  const drain = find('drain');
  const rollout = find('rollout');
  const isBlocked = drain?.harsh.isUnfinished === true;
  const merged = new Set<Weakness | undefined>();
  const isSingle = workload.replicas === 1 && node?.harsh.wasEmpty === true;
  // A pod that is never replaced has a cause of its own.
  const onEviction = isSingle && !node.harsh.isUnfinished ? pod : undefined;
  if (isSingle) {
    for (const one of [onEviction, isBlocked ? undefined : drain]) merged.add(one);
  } else if (pod !== undefined && rollout?.harsh.isUnfinished === false && (rollout.isSure || !pod.isSure)) {
    // A pod that does not end or start cleanly shows in every scenario, and most often in rollouts.
    // But a rollout that stops all pods first has a cause of its own, which the team may accept.
    if (pod.harsh.wasEmpty || !rollout.harsh.wasEmpty) merged.add(pod);
  }
  // Teams do not deploy a single database with their releases. Unless it hangs, its rollout is like its eviction.
  if (workload.role === 'store' && workload.replicas === 1 && !rollout?.harsh.isUnfinished) merged.add(rollout);
  // A rollout that competes for a disk hangs, which is a finding of its own.
  if (contestedDisksOf(workload, bed.workloads, bed.checked.manifests).length > 0) merged.add(rollout);
  // What a drain costs while a Service has pods, an eviction shows without other workloads moving beside it.
  if (drain?.harsh.wasEmpty === false && !isBlocked) merged.add(drain);
  return all
    .filter((one) => !merged.has(one))
    .map((one) => (one === node && onEviction ? { ...one, onEviction } : one));
}

interface Ranked {
  readonly finding: CheckFinding;
  readonly workload: DeployedWorkload;
  /** About the seconds that clients lose by it in a year. */
  readonly weight: number;
  readonly identity?: MistakeIdentity | undefined;
}

function findingOf(weakness: Weakness, measured: CheckMeasurements): Ranked {
  const { scenario, workload, harsh, onEviction } = weakness;
  const { flow } = harsh;
  const result = resultOf(scenario, workload, measured.losses);
  const fix = describeFix(weakness, measured.fixes.get(workload.name), measured.abrupt.has(workload.name));
  const { advice, ...sentences } = describeWeakness(weakness);
  const finding: CheckFinding = {
    ...result,
    ...sentences,
    ...placeOf(workload, result.key, measured),
    chain: flow === undefined ? [] : chainOf(flow).map(({ service }) => service),
    isAssumed: flow !== undefined && isAssumed(flow),
    ...(fix === undefined ? advice !== undefined && { advice } : offer(fix, workload, measured)),
    story: storyOf(weakness, sentences.headline, measured),
  };
  const costOf = ({ scenario, kind, harsh }: Weakness) => {
    const lasting = harsh.seconds === 0 ? rankedSeconds.unmeasured : rankedSeconds.lasting;
    return (
      timesAYear[scenario] *
      (harsh.isUnfinished || harsh.isStuck ? lasting : ((kind?.seconds ?? 0) + harsh.seconds) / 2)
    );
  };
  return {
    finding,
    workload,
    weight:
      shareOf(flow, measured.bed.checked.application) * (costOf(weakness) + (onEviction ? costOf(onEviction) : 0)),
  };
}

/** Returns a fix, or advice in its place if a part of it rests on a repair. It was only tried as a whole. */
function offer(
  fix: Fix,
  workload: DeployedWorkload,
  { bed, written }: CheckMeasurements,
): Pick<CheckFinding, 'fix' | 'advice'> {
  const titles = written && findGuessedChanges(workload, bed.checked, written);
  const guessed = fix.changes.filter(({ title }) => titles?.has(title));
  if (guessed.length === 0) return { fix };
  return {
    advice: `Its fix needs ${listChanges(guessed)}, which would rest on a guess about its ports or selectors. Settle those first, and then check again.`,
  };
}

/** Returns the share of the clients who need the end of a flow: all, unless rates say otherwise or it is a team's tool. */
function shareOf(flow: Flow | undefined, application?: Application): number {
  if (flow === undefined) return 1;
  const { service, entry, call } = flow;
  const rates = application?.calls.filter(({ to }) => to === service).map(({ rate }) => rate ?? Number.NaN) ?? [];
  // NaN unless all rates are known.
  const measured = call && rates.reduce((sum, rate) => sum + rate, 0) / (entry.rate ?? Number.NaN);
  if (measured) return Math.min(1, measured);
  return (isAssumed(flow) ? 0.5 : 1) * (isSideTool(wordsOf(service).slice(-1)) ? 0.05 : 1);
}

function staticFindingOf(
  { scenario, identity, ...sentences }: StaticFinding,
  workload: DeployedWorkload,
  known: KnownMistakes,
): Ranked {
  const key = keyOf(scenario, workload);
  const result = { key, scenario, workload: workload.name, loss: { kind: 0, harsh: 0 }, isLasting: false };
  const flow = known.flows.find(({ workloads }) => workloads.includes(workload.name));
  const chain = flow === undefined ? [] : chainOf(flow).map(({ service }) => service);
  const finding = { ...result, ...sentences, ...placeOf(workload, key, known), chain, isAssumed: false };
  return { finding, workload, identity, weight: weightWithoutLoss(finding, flow) };
}

function weightWithoutLoss({ scenario, question, asks, chain }: CheckFinding, flow: Flow | undefined): number {
  // What is wrong from the start needs no fault, and comes first.
  if (scenario === 'start' && question === undefined)
    return (1e12 * shareOf(flow)) / (flow === undefined ? 100 : chain.length);
  if (asks === 'target-port') return rankedSeconds.lasting * shareOf(flow);
  return timesAYear[scenario] * rankedSeconds[scenario === 'rollout' ? 'inFlight' : 'unmeasured'];
}

function placeOf({ object, manifest }: DeployedWorkload, key: string, { accepted }: KnownMistakes) {
  return {
    object,
    position: manifest.position,
    ...(Object.hasOwn(accepted, key) && { accepted: accepted[key] as string }),
  };
}

/** Returns the story of a finding: its scenario under the harsh guesses, with this workload alone. */
function storyOf(
  { scenario, workload, harsh }: Weakness,
  headline: string,
  { bed, pods, seed }: CheckMeasurements,
): string {
  const runs = scenarios[scenario](bed, [workload], pods);
  const run = runs.find(({ nodes }) => nodes?.[0] === harsh.run.nodes?.[0]) ?? harsh.run;
  const { plot } = run;
  const about = `${headline} This story shows it under pessimistic assumptions: slow starts, and no retries.`;
  const expect = plot.traffic.length > 0 ? { expect: [{ traffic: { success: '100%' }, say: 'no request fails' }] } : {};
  return run.bed.write({ ...plot, about, ...expect }, seed);
}
