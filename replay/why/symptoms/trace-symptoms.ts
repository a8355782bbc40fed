/** All that a trace shows to have gone wrong, without the expectations of its story. */

import type { WhyAnswer } from '../answers.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { isToldBy } from '../incidents.ts';
import { explainCluster, explainedKinds, explainUnfinished, withoutRepeats } from '../object-answers.ts';
import { rootObjectOf } from '../observations/observation.ts';
import { explainSlowRequests } from '../slow-requests.ts';
import { chainSymptom, problemSymptoms } from './object-symptoms.ts';
import { latencySymptom, writeSymptoms } from './request-symptoms.ts';
import type { Symptom } from './symptom.ts';

/** Returns the symptoms of answers about objects or slow requests. */
export function symptomsOfAnswers(facts: RunFacts, answers: readonly WhyAnswer[], atMs: number): Symptom[] {
  return answers.flatMap((answer) => {
    const { question } = answer;
    if (question?.about === 'latency') return latencySymptom(facts, answer, question);
    if (question?.about !== 'objects') return [];
    const list = facts.objects.versions.find(question.kind ?? '', question.namespace, question.name ?? '');
    return list ? chainSymptom(facts, answer, list, atMs) : [];
  });
}

/** Returns all that is stuck or broken at a time. */
export function symptomsOfCluster(facts: RunFacts, atMs: number): Symptom[] {
  return [...symptomsOfAnswers(facts, explainCluster(facts, atMs), atMs), ...symptomsOfOtherKinds(facts, atMs)];
}

/** A budget without room and an autoscaler at its limit work as they should, until something else fails. */
const workingAsMeant = /DisruptionAllowed=|ScalingLimited=/;

/** Returns the problems of the objects that have no chains of causes. */
export function symptomsOfOtherKinds(facts: RunFacts, atMs: number): Symptom[] {
  return facts.objects.versions.all
    .filter(({ last }) => !explainedKinds.includes(last.kind) && rootObjectOf(facts, last) === last)
    .flatMap((list) => problemSymptoms(facts, list, atMs))
    .filter(({ answer }) => !workingAsMeant.test(answer.headline));
}

/** Returns what a run has had besides some incidents: refused writes, slow requests, and what is broken at its end. */
export function otherSymptoms(facts: RunFacts, incidents: readonly WhyAnswer[]): Symptom[] {
  const { endMs } = facts;
  const writes = writeSymptoms(facts);
  const slow = explainSlowRequests(facts, { leastMs: incidents.length > 0 ? 250 : 100 });
  const isStuck = ({ mechanism }: WhyAnswer) => mechanism[0]?.code !== 'starting';
  const unfinished = explainUnfinished(facts, endMs).filter(isStuck);
  // What is broken and has harmed nothing must not stand beside what has.
  const isQuiet = incidents.length + writes.length + slow.length + unfinished.length === 0;
  const rest = withoutRepeats(
    isQuiet ? explainCluster(facts, endMs).filter(isStuck) : [...slow, ...unfinished],
    incidents,
  );
  const fresh = rest.filter((answer, i) => !isToldBy(answer, [...incidents, ...rest.slice(0, i)]));
  return [...writes, ...symptomsOfAnswers(facts, fresh, endMs), ...(isQuiet ? symptomsOfOtherKinds(facts, endMs) : [])];
}
