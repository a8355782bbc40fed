/** Completes the answers for symptoms by reruns: their causes, and what only the failing run has. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { sentencesOf } from '../../../protocol/reasons/answer-lines.ts';
import { refutedTopic } from '../../../protocol/reasons/cause.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { answerOf, type NamedCause, nameEvents, type WhyAnswer } from '../answers.ts';
import { explainEvent } from '../explain/edits.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { findDifferences } from '../observations/difference.ts';
import { specsAround, specsCreatedBy } from '../observations/object-specs.ts';
import { weights } from '../observations/observation.ts';
import { graphOf, type ObservationTotal } from '../observations/run-observations.ts';
import { chooseObservations, lineOf, linesMax } from '../observations/selection.ts';
import { hasEvidence, type Symptom, withEvidence, withProblems } from '../symptoms/symptom.ts';
import { type Counterfactual, counterfactualsOf } from './counterfactuals.ts';
import { RerunBudget, type RerunLimits } from './rerun-budget.ts';
import type { CauseCandidate, Reruns } from './reruns.ts';
import { type FixTrial, namesCandidate, runTrials, type SymptomTrials } from './symptom-trials.ts';
import { describeRetries, describeTrials, refutation } from './trial-words.ts';

export interface TestedAnswer extends WhyAnswer {
  /** For failed requests: the reruns without one candidate each. */
  readonly proof?: readonly Counterfactual[];
}

/** What no reference connects with the symptom counts as this far from it, if it follows from a cause. */
const unknownLinkDistance = 1.5;

/** The targets of a cause are not told apart if it has more. */
const targetsMax = 8;

/** Returns the budget for the reruns of some symptoms, which they share. */
export function budgetFor(reruns: Reruns, symptoms: readonly Symptom[], limits: RerunLimits = {}): RerunBudget {
  const untilMs = Math.max(...symptoms.map(({ toMs, needsVerdict }) => (needsVerdict ? Infinity : toMs + 1000)));
  return new RerunBudget(reruns, untilMs, limits);
}

/** Returns a function that tests one of some symptoms. The reruns of `targetBudget` can leave out single targets of a step. */
export function symptomTester(budget: RerunBudget, symptoms: readonly Symptom[], targetBudget?: RerunBudget) {
  for (const symptom of symptoms) runTrials(symptom, budget, { isBrief: true });
  return (symptom: Symptom): TestedAnswer => {
    const trials = runTrials(symptom, budget);
    const answer = answerBy(budget.reruns, symptom, trials);
    if (targetBudget === undefined || answer.proof === undefined) return answer;
    return trials.fixes.reduce((known, fix) => withTargets(known, symptom, fix, targetBudget), answer);
  };
}

/** Tests the targets of a fix in the same way. In the proof, those that explain it take the place of their steps. */
function withTargets(answer: TestedAnswer, symptom: Symptom, { without }: FixTrial, budget: RerunBudget): TestedAnswer {
  const inputs = new Set(without.flatMap(({ events }) => events.flatMap(({ input }) => input ?? [])));
  const among = budget.reruns.candidates.filter(({ events }) => inputs.has(events[0].input ?? -1));
  if (among.length <= without.length || among.length > targetsMax) return answer;
  const trials = runTrials(symptom, budget, { among });
  if (trials.fixes.length === 0) return answer;
  const { reruns = [], proof = [] } = answer;
  const isOfFix = ({ event }: Counterfactual) => without.some(({ events }) => deepEqual(nameEvents(events), event));
  const lines = describeTrials(symptom, trials).filter((line) => !reruns.some(({ text }) => text === line));
  return {
    ...answer,
    reruns: [...reruns, ...lines.map((text): NamedCause => ({ code: 'rerun', text }))],
    proof: [...counterfactualsOf(trials), ...proof.filter((one) => !isOfFix(one))],
  };
}

function answerBy(reruns: Reruns, symptom: Symptom, trials: SymptomTrials): TestedAnswer {
  const { facts } = reruns.recorded;
  const { withoutRetries, cleared } = trials;
  const retries: NamedCause[] = withoutRetries
    ? [{ code: 'client', topic: 'retries', text: describeRetries(withoutRetries) }]
    : [];
  const answer = {
    ...symptom.answer,
    ...(trials.fixes.length > 0 ? causesOf(facts, symptom, trials) : { trigger: unfixedTriggerOf(reruns, symptom) }),
    lasted: [...symptom.answer.lasted, ...retries],
  };
  // Without an edit or a flow, a run may fail for another reason.
  const isHarmlessFault = (one: CauseCandidate) => cleared.includes(one) && one.events[0].kind === 'fault';
  const failing = trials.all
    .filter(({ result, without }) => result === 'failing' && without.every(isHarmlessFault))
    .map(({ played }) => played.facts);
  const fixes = withTriggerFirst(symptom, trials.fixes);
  const difference = differenceOf(facts, { ...symptom, answer }, fixes, failing);
  // What the fixed run lacks is a difference, and has been weighed as one.
  const fixed = fixes.slice(0, 1).map(({ played }) => played.facts);
  const proof = counterfactualsOf(trials);
  const shown = withEvidence(facts, { ...symptom, answer: { ...answer, difference } }, healthyRunsOf(fixes[0]));
  const { seen = [] } = withProblems(facts, { ...symptom, answer: shown }, [...failing, ...fixed]);
  // If nothing connects the cause with the symptom, the settings around it may.
  const linkCount = symptom.answer.trigger.length + (shown.difference?.length ?? 0) + seen.length;
  const isUnlinked = linkCount === 0 && !hasEvidence(shown);
  return {
    ...shown,
    seen: isUnlinked ? specsAround(facts, symptom.subjects(), symptom.toMs).map(lineOf) : seen,
    reruns: describeTrials(symptom, trials).map((text) => ({
      code: 'rerun',
      ...(text === refutation && { topic: refutedTopic }),
      text,
    })),
    ...(proof.length > 0 && { proof }),
  };
}

/** An object that has never worked cannot be fixed by leaving it out. Its trigger is the step that has created it. */
function unfixedTriggerOf({ candidates, recorded: { facts } }: Reruns, symptom: Symptom): readonly NamedCause[] {
  const { trigger, question } = symptom.answer;
  if (trigger.length > 0 || question?.about !== 'objects') return trigger;
  const creation = candidates
    .flatMap(({ events }) => events)
    .find(
      ({ what, write }) => what.startsWith('create ') && write?.kind === question.kind && write?.name === question.name,
    );
  return creation ? nameCandidate(facts, symptom, { events: [creation] }) : [];
}

function healthyRunsOf(fix: FixTrial | undefined): RunFacts[] {
  return [fix, fix?.again].flatMap((trial) => (trial?.result === 'fixed' ? trial.played.facts : []));
}

function timeOf({ without }: FixTrial): number {
  return Math.min(...without.map(({ events }) => events[0].atMs));
}

/** The trigger is the last cause before the symptom began. The others have made it possible, and follow in their order. */
function withTriggerFirst({ onsetMs, answer }: Symptom, fixes: readonly FixTrial[]): FixTrial[] {
  const inOrder = fixes.toSorted((a, b) => timeOf(a) - timeOf(b));
  const lastBy = (atMs: number) => inOrder.findLast((one) => timeOf(one) <= atMs);
  const trigger = lastBy(Math.min(onsetMs, answer.seenMs ?? Infinity)) ?? lastBy(onsetMs);
  return trigger ? [trigger, ...inOrder.filter((one) => one !== trigger)] : inOrder;
}

function causesOf(
  facts: RunFacts,
  symptom: Symptom,
  { fixes, cleared }: SymptomTrials,
): Pick<WhyAnswer, 'trigger' | 'enabledBy'> {
  const last = withTriggerFirst(symptom, fixes)[0]!;
  // What came after the symptom began has made it worse, as its rerun says, but has not enabled it.
  const inOrder = fixes
    .filter((one) => timeOf(one) <= Math.min(symptom.onsetMs, timeOf(last)))
    .sort((a, b) => timeOf(a) - timeOf(b));
  const name = ({ without }: FixTrial) => without.flatMap((one) => nameCandidate(facts, symptom, one));
  // What asks for the thing that fails cannot be left out, but things may have stopped working with it.
  const tested = [...cleared, ...fixes.flatMap(({ without }) => without)];
  const asking = symptom.answer.trigger.filter((link) => !tested.some((one) => namesCandidate(link, one)));
  const seenMs = symptom.answer.seenMs ?? Infinity;
  if (asking.some(({ event }) => (event?.atMs ?? 0) > timeOf(last) && (event?.atMs ?? 0) <= seenMs))
    return { trigger: asking, enabledBy: inOrder.flatMap(name) };
  return { trigger: name(last), enabledBy: inOrder.filter((one) => one !== last).flatMap(name) };
}

function nameCandidate(facts: RunFacts, symptom: Symptom, candidate: CauseCandidate): readonly NamedCause[] {
  const { answer } = symptom;
  // The trace knows which of its edits matter.
  const named = answer.trigger.filter((link) => namesCandidate(link, candidate));
  if (named.length > 0) return named;
  const all = candidate.events.map((event) => explainEvent(facts, event));
  const edits = all.filter(({ marks }) => marks !== undefined);
  const { trigger } = answerOf('', edits.length > 0 ? edits : all);
  const event = nameEvents(candidate.events);
  const witnesses = candidate.events.map(({ witness }) => witness);
  const text = `A change at ${formatElapsed(event.atMs)}: ${event.what}.`;
  return trigger.length > 0 ? trigger : [{ code: 'change', text, event, witnesses }];
}

function differenceOf(
  facts: RunFacts,
  symptom: Symptom,
  fixes: readonly FixTrial[],
  failing: readonly RunFacts[],
): NamedCause[] {
  const [first, ...others] = fixes;
  if (first === undefined || symptom.isOfActors) return [];
  const events = new Set(fixes.flatMap(({ without }) => without.flatMap((one) => one.events)));
  const healthy = healthyRunsOf(first);
  const period = { fromMs: timeOf(first), toMs: symptom.toMs };
  const runs = { healthy, failing, otherFixes: others.map(({ played }) => played.facts) };
  const found = findDifferences(facts, runs, period, (symptom.fromMs + symptom.toMs) / 2);
  const graph = graphOf(facts);
  const toSymptom = graph.distancesFrom(symptom.subjects());
  const toCause = graph.distancesFrom([...events].flatMap(({ what }) => graph.mentionedIn(what)));
  const distanceOf = ({ subject, origin }: ObservationTotal) => {
    const fromCause = Math.min(toCause.get(subject) ?? Infinity, origin && events.has(origin) ? 1 : Infinity);
    return Math.min(toSymptom.get(subject) ?? Infinity, fromCause + unknownLinkDistance);
  };
  const { answer } = symptom;
  const told = sentencesOf(answer);
  // Beside a chain that leads to the only cause, a minor difference is not worth a line.
  const leastScore = answer.mechanism.length > 0 && !answer.enabledBy?.length ? weights.notable : weights.minor;
  const chosen = chooseObservations(found, { distanceOf, sinceMs: symptom.fromMs, told, count: linesMax, leastScore });
  const specs = chosen.some(({ weight }) => weight >= weights.warning) ? [] : specsCreatedBy(facts, events);
  const lines = [...chosen, ...specs].slice(0, linesMax);
  return lines.sort((a, b) => a.fromMs - b.fromMs).map(lineOf);
}
