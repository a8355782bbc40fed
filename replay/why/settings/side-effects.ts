/** Tells a rerun in which things work from one that has only lost the question, or has broken something else. */

import { addToSet } from '../../../protocol/multimap.ts';
import type { Deployment } from '../../../protocol/objects.ts';
import type { WhyAnswer } from '../answers.ts';
import { sumOf } from '../explain/servers.ts';
import { workloadsOf } from '../explain/services.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { explainObject } from '../object-answers.ts';
import { subjectOf } from '../observations/observation.ts';
import { graphOf } from '../observations/run-observations.ts';
import type { PlayedRerun } from '../reruns/reruns.ts';
import { symptomsOfOtherKinds } from '../symptoms/trace-symptoms.ts';

/** Returns whether a rerun attempts less: it lacks a workload besides `leftOut`, a rollout, or the replicas that were stuck. */
export function asksLess({ facts }: PlayedRerun, rerun: PlayedRerun, leftOut: string | undefined): boolean {
  const revisions = revisionsOf(rerun.facts);
  const lacksPods = [...revisionsOf(facts)].some(
    ([subject, { size }]) => subject !== leftOut && (revisions.get(subject)?.size ?? 0) < size,
  );
  const replicasOf = (object: unknown) => (object as Deployment | undefined)?.spec?.replicas ?? 0;
  const wantsFewer = workloadsOf(facts).some(({ last }) => {
    const counterpart = rerun.facts.objects.versions.find(last.kind, last.metadata.namespace, last.metadata.name);
    return troublesOf(facts).has(subjectOf(facts, last)) && replicasOf(counterpart?.last) < replicasOf(last);
  });
  return lacksPods || wantsFewer;
}

/** Returns the templates from which each workload has made pods. */
function revisionsOf(facts: RunFacts): Map<string, Set<string>> {
  const revisions = new Map<string, Set<string>>();
  for (const { pod } of facts.objects.pods.values()) {
    const { labels = {} } = pod.metadata;
    const hash = labels['pod-template-hash'] ?? labels['controller-revision-hash'];
    addToSet(revisions, subjectOf(facts, pod), hash ?? pod.spec.containers.map(({ image }) => image).join());
  }
  return revisions;
}

/** Returns whether something fails in a rerun that did not before: a step, an expectation, requests, or an object at the end. */
export function breaksMore(recorded: PlayedRerun, rerun: PlayedRerun, price?: string): boolean {
  const known = troublesOf(recorded.facts);
  const holding = new Set(rerun.outcome?.verdicts.filter(({ holds }) => holds).map(({ expected }) => expected));
  return (
    rerun.failedSteps.some((step) => !recorded.failedSteps.includes(step)) ||
    recorded.outcome?.verdicts.some(({ holds, expected }) => holds && !holding.has(expected)) ||
    servesWorse(recorded, rerun) ||
    [...troublesOf(rerun.facts)].some(([subject, codes]) =>
      [...codes].some((code) => code !== price && !known.get(subject)?.has(code)),
    )
  );
}

/** A count of random requests varies by about its square root. */
function servesWorse(recorded: PlayedRerun, rerun: PlayedRerun): boolean {
  const lost = recorded.facts.tries.failed.length;
  const sentIn = ({ outcome }: PlayedRerun) =>
    sumOf(outcome?.traffic ?? [], ({ measured }) => measured.ok + measured.failed);
  // A healthy story may end sooner.
  const share = Math.min(1, (rerun.outcome?.virtualMs ?? 0) / (recorded.outcome?.virtualMs || 1));
  return (
    rerun.facts.tries.failed.length > lost + 2 * Math.sqrt(lost + 1) || sentIn(rerun) < (share * sentIn(recorded)) / 2
  );
}

/** Returns whether an object that the headline of an answer names is stuck at the end of a rerun. */
export function isStillStuck({ facts }: PlayedRerun, rerun: PlayedRerun, { headline, question }: WhyAnswer): boolean {
  const named = question?.about === 'objects' ? graphOf(facts).mentionedIn(headline) : [];
  return named.some((subject) => troublesOf(rerun.facts).has(subject));
}

/** Returns the subjects that are stuck or broken at the end of a run, with the codes of their reasons. */
function troublesOf(facts: RunFacts): ReadonlyMap<string, ReadonlySet<string>> {
  return facts.remember('troubles', () => {
    const { endMs, objects } = facts;
    const troubles = new Map<string, Set<string>>();
    for (const list of [
      ...workloadsOf(facts),
      ...objects.versions.ofKind('Node'),
      ...objects.versions.ofKind('Service'),
    ])
      for (const { mechanism } of explainObject(facts, list, endMs, false)) {
        const code = mechanism[0]?.code ?? 'state';
        if (code !== 'starting') addToSet(troubles, subjectOf(facts, list.last), code);
      }
    for (const { subjects } of symptomsOfOtherKinds(facts, endMs)) addToSet(troubles, subjects()[0] ?? '', 'condition');
    return troubles;
  });
}
