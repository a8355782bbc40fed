/** What is wrong with an object of any kind, as a symptom. */

import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { answerOf, type WhyAnswer } from '../answers.ts';
import { editsOf, eventOf } from '../explain/edits.ts';
import { chain, gistOf, say } from '../explain/explanation.ts';
import { promptMs } from '../explain/pods.ts';
import { objectAt, titleOf, type VersionList } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { FailedRequests } from '../failed-requests.ts';
import { explainedKinds, explainObject, isUnready } from '../object-answers.ts';
import { findProblems } from '../observations/difference.ts';
import { keyOf, rootObjectOf, subjectOf, weights } from '../observations/observation.ts';
import type { ObservationTotal } from '../observations/run-observations.ts';
import { linesMax, sentenceOf } from '../observations/selection.ts';
import type { CauseCandidate } from '../reruns/reruns.ts';
import { incidentSymptom } from './request-symptoms.ts';
import { type Symptom, subjectsIn, verdictOf } from './symptom.ts';

/** Returns what is wrong with an object at a time, or with the requests to it, or else what last was. */
export function symptomsOfObject(failed: FailedRequests, list: VersionList, atMs: number): Symptom[] {
  const { facts } = failed;
  const ofChains = (isPastWanted: boolean) =>
    explainObject(facts, list, atMs, isPastWanted).map((answer) => chainSymptom(facts, answer, list, atMs));
  if (list.last.kind === 'Pod' || ofChains(false).length > 0)
    return orElse(ofChains(true), () => problemSymptoms(facts, list, atMs));
  const ofRequests = explainedKinds.includes(list.last.kind) ? incidentsAt(failed, list.last, atMs) : [];
  return orElse(ofRequests, () => orElse(ofChains(true), () => problemSymptoms(facts, list, atMs)));
}

function orElse(symptoms: Symptom[], others: () => Symptom[]): Symptom[] {
  return symptoms.length > 0 ? symptoms : others();
}

function incidentsAt(failed: FailedRequests, object: KubernetesObject, atMs: number): Symptom[] {
  const subject = subjectOf(failed.facts, object);
  return failed
    .incidents()
    .map((incident) => incidentSymptom(failed, incident))
    .filter(({ fromMs, toMs, subjects }) => fromMs <= atMs && toMs + promptMs >= atMs && subjects().includes(subject));
}

/** Returns the symptom for an answer that a chain of causes gives about an object. */
export function chainSymptom(facts: RunFacts, answer: WhyAnswer, list: VersionList, atMs: number): Symptom {
  const isPresent = explainObject(facts, list, atMs, false).some(({ headline }) => headline === answer.headline);
  const isSame = ({ mechanism }: WhyAnswer) => isPresent || gistOf(mechanism[0]) === gistOf(answer.mechanism[0]);
  const isStuck = !isPresent && answer.headline.includes(titleOf(list.last)) && isUnready(list, atMs);
  // A pod has another name in another run.
  const { last } = facts.objects.versions.workloadOf(list.last);
  return {
    ...objectPartsOf(facts, answer, list, atMs),
    judge(rerun) {
      const counterpart = counterpartOf(rerun.facts, last);
      if (counterpart && isStuck && isUnready(counterpart, atMs)) return verdictOf(false);
      return verdictOf(counterpart && !explainObject(rerun.facts, counterpart, atMs, !isPresent).some(isSame));
    },
  };
}

/** Returns the symptom of an object that has warnings, or conditions that say that something is wrong. */
export function problemSymptoms(facts: RunFacts, list: VersionList, atMs: number): Symptom[] {
  const root = rootObjectOf(facts, list.last);
  const problemsIn = (run: RunFacts) => problemsBySubject(run, atMs).get(subjectOf(facts, root)) ?? [];
  const isOwn = ({ text }: ObservationTotal) => root === list.last || text.includes(list.last.metadata.name);
  const [worst] = problemsIn(facts).filter(isOwn);
  if (worst === undefined) return [];
  const title = titleOf(list.last);
  const answer = answerOf(`${worst.text.includes(title) ? '' : `${title}: `}${sentenceOf(worst)}`, []);
  const symptom: Symptom = {
    ...objectPartsOf(facts, answer, list, atMs),
    onsetMs: worst.fromMs,
    isBare: true,
    judge: (rerun) =>
      verdictOf(
        counterpartOf(rerun.facts, root) && !problemsIn(rerun.facts).some((one) => keyOf(one) === keyOf(worst)),
      ),
  };
  return [symptom];
}

/** Quotes the lasting conditions of an object without a chain of causes. A namespace waits for the objects in it. */
export function answerConditions(facts: RunFacts, { last }: VersionList, atMs: number): WhyAnswer[] {
  const isNear = (subject: string) =>
    subject === subjectOf(facts, last) || (last.kind === 'Namespace' && subject.startsWith(`${last.metadata.name}/`));
  const near = [...problemsBySubject(facts, atMs)].flatMap(([subject, all]) => (isNear(subject) ? all : []));
  const states = near
    .filter(({ toMs = 0 }) => toMs > atMs)
    .sort(
      (a, b) =>
        Number(b.text.startsWith(titleOf(last))) - Number(a.text.startsWith(titleOf(last))) || a.weight - b.weight,
    );
  const [first, ...rest] = states.slice(0, linesMax);
  const links = rest.map((one) =>
    say([one.code, keyOf(one)], sentenceOf(one), one.witness && { atMs, witness: one.witness }),
  );
  return first && rest.length > 0 ? [answerOf(sentenceOf(first), [chain(...links)], atMs)] : [];
}

/** How long ago a repeated warning may have last come, in ms. */
const warningAgeMs = 30_000;

/** Returns the problems that last at a time, the worst first. A state says more than an Event, which may be outdated. */
function problemsBySubject(facts: RunFacts, atMs: number): ReadonlyMap<string, readonly ObservationTotal[]> {
  return facts.remember(`problems ${atMs}`, () => {
    const lasting = findProblems(facts, [], { fromMs: atMs, toMs: atMs }).filter(
      ({ weight, toMs, count, lastMs }) =>
        weight >= weights.problem && (toMs !== undefined || (count > 1 && atMs - lastMs < warningAgeMs)),
    );
    const rankOf = ({ weight, toMs }: ObservationTotal) => weight + (toMs === undefined ? 0 : 1.5);
    lasting.sort((a, b) => rankOf(b) - rankOf(a));
    return Map.groupBy(lasting, ({ subject }) => subject);
  });
}

function counterpartOf(facts: RunFacts, { kind, metadata }: KubernetesObject): VersionList | undefined {
  return facts.objects.versions.find(kind, metadata.namespace, metadata.name);
}

function objectPartsOf(facts: RunFacts, answer: WhyAnswer, list: VersionList, atMs: number): Omit<Symptom, 'judge'> {
  const object = objectAt(list, atMs);
  // Its creation asks for it, and its deletion asks for it to be gone.
  const asking = editsOf(facts, list)
    .filter(({ verb }) => verb === 'created' || (verb === 'deleted' && object !== undefined && isDeleting(object)))
    .flatMap((edit) => eventOf(facts, edit)?.atMs ?? []);
  return {
    answer,
    fromMs: atMs,
    toMs: atMs,
    onsetMs: atMs,
    whenFixed: 'this does not happen',
    subjects: () => [subjectOf(facts, list.last), ...subjectsIn(facts, answer)],
    isAskedBy: ({ events }: CauseCandidate) =>
      events.some((event) => asking.some((ms) => Math.abs(ms - event.atMs) < 0.01)),
  };
}
