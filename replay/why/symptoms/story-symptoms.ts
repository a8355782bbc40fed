/** The failed claims of a story as symptoms: its expectations, its invariants, and the step at which it has stopped. */

import { matchesLabels, parseSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Deployment } from '../../../protocol/objects.ts';
import type { FailedClaim } from '../../../protocol/reasons/cause.ts';
import { failedClaimsOf } from '../../../story/failed-claims.ts';
import type { EarlyStop, ExpectationResult, RunOutcome, RunQuestion } from '../../../story/outcome.ts';
import { answerOf, type NamedCause, type WhyAnswer } from '../answers.ts';
import { at } from '../explain/phrases.ts';
import { sumOf } from '../explain/servers.ts';
import { workloadsOf } from '../explain/services.ts';
import { objectAt, type VersionList } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { FailedRequests } from '../failed-requests.ts';
import { answerDecisions, explainCluster, explainObject, withoutRepeats } from '../object-answers.ts';
import { subjectOf } from '../observations/observation.ts';
import { graphOf } from '../observations/run-observations.ts';
import type { CauseCandidate } from '../reruns/reruns.ts';
import { explainSlowRequests } from '../slow-requests.ts';
import { answerAboutActors } from './actor-steps.ts';
import { violationSymptom } from './invariant-symptoms.ts';
import { answerConditions } from './object-symptoms.ts';
import { incidentSymptom, writeSymptoms } from './request-symptoms.ts';
import { type Symptom, subjectsIn, verdictOf } from './symptom.ts';
import { symptomsOfAnswers } from './trace-symptoms.ts';

/** With so many symptoms, each further claim gets only one. */
const symptomsMax = 3;
/** The share of the failed requests that an incident needs to count. */
const leastShare = 0.05;

/** A failed expectation or step. */
interface StoryFailure extends Pick<Symptom, 'whenFixed' | 'judge' | 'isAskedBy'> {
  readonly headline: string;
  readonly atMs: number;
  readonly asks: readonly RunQuestion[];
}

/** Returns whether a run has a failed claim. */
export function hasSymptoms(outcome: RunOutcome): boolean {
  return failedClaimsOf(outcome).length > 0;
}

/**
 * Returns the symptoms in the order of the failures. Each failed claim is among the claims of one at least.
 * `stoppedAt` is the number of the step that could not be run.
 */
export function symptomsOfStory(failed: FailedRequests, outcome: RunOutcome, stoppedAt?: number): Symptom[] {
  const claims = new Map<Symptom, FailedClaim[]>();
  for (const { claim, violation, index, stop } of failedClaimsOf(outcome)) {
    const own = violation
      ? [violationSymptom(failed.facts, violation)]
      : stop
        ? symptomsOfStop(failed, stop, stoppedAt)
        : symptomsOfFailure(failed, failedExpectation(outcome.verdicts[index!]!, index!));
    const told = [...claims.keys()];
    const isTold = (symptom: Symptom) => (one: Symptom) =>
      one.answer.headline === symptom.answer.headline || withoutRepeats([symptom.answer], [one.answer]).length === 0;
    const fresh = new Set(withoutRepeats(own.map(({ answer }) => answer)));
    const kept = own.filter(({ answer }) => fresh.has(answer)).slice(0, Math.max(1, symptomsMax - told.length));
    for (const one of new Set(kept.map((symptom) => told.find(isTold(symptom)) ?? symptom)))
      claims.getOrInsert(one, []).push(claim);
  }
  return [...claims].map(([symptom, own]) => ({
    ...symptom,
    answer: { fromMs: symptom.fromMs, ...symptom.answer, claims: own },
  }));
}

function symptomsOfStop(failed: FailedRequests, stop: EarlyStop, step: number | undefined): Symptom[] {
  const writes = stop.timedOut ? [] : writeSymptoms(failed.facts).filter(({ toMs }) => stop.atMs - toMs < 1000);
  return writes.length > 0 ? writes : symptomsOfFailure(failed, failedStep(stop, step));
}

function failedExpectation({ expected, seen, atMs, asks = [] }: ExpectationResult, index: number): StoryFailure {
  return {
    headline: `The expectation "${expected}" failed ${at(atMs)}: ${seen}.`,
    atMs,
    asks,
    whenFixed: 'the expectation holds',
    judge({ outcome }) {
      const alike = [outcome?.verdicts[index], ...(outcome?.verdicts ?? [])];
      return verdictOf(alike.find((verdict) => verdict?.expected === expected)?.holds);
    },
  };
}

function failedStep({ what, atMs, asks = [] }: EarlyStop, step: number | undefined): StoryFailure {
  return {
    headline: `The story stopped ${at(atMs)}: ${what}.`,
    atMs,
    asks: asks.length > 0 ? asks : [{ about: 'objects' }],
    whenFixed: 'the step succeeds',
    isAskedBy: (candidate) => step !== undefined && candidate.step === step,
    judge: ({ outcome, failedSteps }) => verdictOf(outcome && !outcome.stop && !failedSteps.includes(step ?? 0)),
  };
}

function symptomsOfFailure(failed: FailedRequests, { headline, atMs, asks, ...test }: StoryFailure): Symptom[] {
  const { facts } = failed;
  const actors = asks.flatMap((question) => (question.about === 'actors' ? question.actors : []));
  if (actors.length > 0) {
    const answer = answerAboutActors(facts, headline, actors);
    const times = { fromMs: atMs, toMs: atMs, onsetMs: atMs };
    return [{ ...test, ...times, answer, subjects: () => [], needsVerdict: true, isOfActors: true }];
  }
  const ofRequests = asks.flatMap((question) => symptomsOfRequests(failed, question));
  const lists = asks.flatMap((question) => objectsAskedFor(facts, question, headline));
  const chains = withoutRepeats(asks.flatMap((question) => chainsFor(facts, question, headline, atMs)));
  if (ofRequests.length > 0) return [...ofRequests, ...symptomsOfAnswers(facts, chains, atMs)];
  const own: WhyAnswer = { ...answerOf(headline, []), isOnlyClaim: true };
  const [answer = own, ...others] = chains;
  const subjects = () => [
    ...(asks.length > 0 ? lists : workloadsOf(facts)).map(({ last }) => subjectOf(facts, last)),
    ...subjectsIn(facts, own),
    ...subjectsIn(facts, answer),
  ];
  const expected = new Set(lists.map(({ last }) => `${last.kind}/${last.metadata.name}`));
  const isSetUpBy = ({ events }: CauseCandidate) =>
    events.some(({ write }) => expected.has(`${write?.kind}/${write?.name}`));
  const symptom = { ...test, answer, subjects, isSetUpBy, fromMs: atMs, toMs: atMs, onsetMs: atMs, needsVerdict: true };
  return [symptom, ...symptomsOfAnswers(facts, others, atMs)];
}

function symptomsOfRequests(failed: FailedRequests, question: RunQuestion): Symptom[] {
  const { facts } = failed;
  if (question.about === 'latency')
    return symptomsOfAnswers(facts, explainSlowRequests(facts, { ...question, leastMs: 0 }), question.toMs);
  if (question.about !== 'failures') return [];
  const { flows, fromMs, toMs } = question;
  const isCounted = (number: number) => {
    const { client, sentMs } = failed.all[number - 1]!;
    return flows.includes(client) && sentMs >= fromMs && sentMs < toMs;
  };
  // An incident is told whole, also where the claim has looked only at its end.
  const counts = failed
    .incidents()
    .map((incident) => ({ incident, count: incident.requests.filter(isCounted).length }));
  const total = sumOf(counts, ({ count }) => count);
  return counts
    .sort((a, b) => b.count - a.count)
    .filter(({ count }, i) => count > 0 && (i === 0 || count >= leastShare * total))
    .map(({ incident }) => incidentSymptom(failed, incident));
}

/** Of the objects that an expression reads, those count that it or its result names. If it names none, all do. */
function objectsAskedFor(facts: RunFacts, question: RunQuestion, headline: string): VersionList[] {
  const { versions } = facts.objects;
  const listsOf = (kind: string) => (kind === 'Pod' ? workloadsOf(facts) : versions.ofKind(kind));
  if (question.about === 'expression') {
    const read = question.kinds.flatMap(listsOf);
    const named = [question.text, headline].map((text) => namedIn(facts, read, text));
    return named.find(({ length }) => length > 0) ?? read;
  }
  if (question.about !== 'objects' || question.kind === undefined) return [];
  const { kind, namespace, name, matching = '' } = question;
  if (name !== undefined) return [versions.find(kind, namespace, name) ?? []].flat();
  return listsOf(kind).filter(
    ({ last }) =>
      (!namespace || last.metadata.namespace === namespace) &&
      matchesLabels(parseSelector(matching), ((last as Deployment).spec?.template ?? last).metadata?.labels),
  );
}

function namedIn(facts: RunFacts, lists: readonly VersionList[], text: string): VersionList[] {
  const subjects = new Set(graphOf(facts).mentionedIn(text));
  return lists.filter(({ last }) => subjects.has(subjectOf(facts, last)));
}

function chainsFor(facts: RunFacts, question: RunQuestion, headline: string, atMs: number): WhyAnswer[] {
  if (question.about === 'objects' && question.kind === undefined) {
    // The object that the failure names comes first.
    const rankOf = ({ question: own }: WhyAnswer) =>
      Number(own?.about !== 'objects' || !headline.includes(own.name ?? ''));
    return explainCluster(facts, atMs).sort((a, b) => rankOf(a) - rankOf(b));
  }
  const asked = objectsAskedFor(facts, question, headline);
  // An expression does not say what is wrong, so what has happened to an object earlier need not be its reason.
  const isVague = question.about === 'expression';
  const lists = isVague ? namedIn(facts, asked, `${question.text} ${headline}`) : asked;
  const present = lists.flatMap((list) => explainObject(facts, list, atMs, false));
  if (present.length > 0) return present;
  const isGone = (list: VersionList) => objectAt(list, atMs) === undefined;
  const past = lists.filter((list) => !isVague || isGone(list)).flatMap((list) => explainObject(facts, list, atMs));
  const decided = isVague ? asked.flatMap((list) => answerDecisions(facts, list, atMs)) : [];
  const found = [...past.filter((answer) => !isReplacement(answer)), ...decided];
  return found.length > 0 ? found : lists.flatMap((list) => answerConditions(facts, list, atMs));
}

/** Returns whether an answer only tells that a controller has removed its own pod, as in any rollout. */
function isReplacement({ mechanism, lasted }: WhyAnswer): boolean {
  const isByOwner = ({ code, topic = '' }: NamedCause) =>
    code === 'deleted' && /^(replica|daemon|stateful)set-controller/.test(topic);
  return lasted.length === 0 && mechanism.length > 0 && mechanism.every(isByOwner);
}
