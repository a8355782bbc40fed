/** The remedies that fit the workloads near a symptom, as changes of its story. Those for its causes come first. */

import { labelledParts, sentencesOf } from '../../../protocol/reasons/answer-lines.ts';
import { type DeployedWorkload, findJobs, findWorkloads } from '../../../story/application/play/workloads.ts';
import { hasCause, leastFactor, type Patient } from '../../../story/application/remedies/patient.ts';
import { type Remedy, remedies } from '../../../story/application/remedies/remedies.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { WhyAnswer } from '../answers.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { subjectOf } from '../observations/observation.ts';
import { graphOf } from '../observations/run-observations.ts';
import type { Symptom } from '../symptoms/symptom.ts';
import type { SettingChange } from './setting-change.ts';
import { StoryObjects } from './story-objects.ts';

/** One remedy for one workload, or several that only help together. */
export interface Offer {
  readonly workload: DeployedWorkload;
  /** `a second replica` */
  readonly titles: readonly string[];
  readonly caveats: readonly string[];
  readonly changes: readonly SettingChange[];
  /** Whether it would take a safeguard away, unless another remedy comes with it. */
  readonly needsCompany?: boolean;
  readonly price?: Remedy['price'];
}

/** Returns the offers of each remedy for each workload, from the smallest amount to the largest. */
export function findOffers(script: PreparedStory, facts: RunFacts, symptom: Symptom, answer: WhyAnswer): Offer[][] {
  const objects = new StoryObjects(script, facts, symptom.onsetMs);
  const { deployed } = objects;
  const causes = labelledParts(answer).flatMap(([, links]) => links);
  const workloads = [...findWorkloads(deployed.application, deployed.manifests), ...findJobs(deployed.manifests)];
  const patients = nearestFirst(facts, workloads, symptom, answer).map(
    (workload): Patient => ({ workload, deployed, causes, troubles: new Set(losesZone(facts) ? ['zone'] : []) }),
  );
  const isAnswering = ({ answers }: Remedy) => answers !== undefined && hasCause({ causes }, answers);
  const all = Object.values(remedies).filter(({ hides }) => hides === undefined || !hasCause({ causes }, hides));
  const groups = [all.filter(isAnswering), all.filter((one) => one.isGeneral && !isAnswering(one))];
  const offers = groups.flatMap((group) =>
    patients.flatMap((patient) => group.map((remedy) => offersOf(remedy, patient, objects))),
  );
  // Two remedies can come to the same change.
  const known = new Set<string>();
  const isNew = ({ changes }: Offer) => {
    const key = JSON.stringify(changes.map(({ owner, names, value }) => [owner, names, value]));
    return !known.has(key) && known.add(key);
  };
  return offers.map((steps) => steps.filter(isNew)).filter(({ length }) => length > 0);
}

/** Several nodes that fail at once are taken for a zone. */
function losesZone(facts: RunFacts): boolean {
  const lost = facts.events.all.filter(({ command }) => command?.do === 'powerOff');
  return lost.some((one) => lost.some((other) => other !== one && other.momentMs === one.momentMs));
}

function offersOf(remedy: Remedy, patient: Patient, objects: StoryObjects): Offer[] {
  const { workload } = patient;
  return (remedy.isGradual ? [leastFactor, 2 * leastFactor] : [leastFactor]).flatMap((factor) => {
    const wanted = remedy.changesFor({ ...patient, factor });
    const changes = wanted.flatMap((change) => objects.place(change) ?? []);
    if (changes.length === 0) return [];
    const titles = [...new Set(wanted.map(({ title }) => title))];
    // A budget that lets the only pod go protects nothing.
    const needsCompany = remedy === remedies.budget && workload.replicas === 1;
    return [
      { workload, titles, caveats: remedy.caveat ? [remedy.caveat] : [], changes, needsCompany, price: remedy.price },
    ];
  });
}

function nearestFirst(
  facts: RunFacts,
  workloads: readonly DeployedWorkload[],
  symptom: Symptom,
  answer: WhyAnswer,
): DeployedWorkload[] {
  const graph = graphOf(facts);
  // The end of the mechanism is nearest to the cause.
  const atRoot = graph.mentionedIn(answer.mechanism.at(-1)?.text ?? '');
  const named = graph.mentionedIn(sentencesOf({ ...answer, reruns: [] }).join('\n'));
  const distances = graph.distancesFrom([...symptom.subjects(), ...named]);
  const distanceOf = ({ manifest }: DeployedWorkload) => {
    const subject = subjectOf(facts, manifest.object);
    return atRoot.includes(subject) ? -1 : (distances.get(subject) ?? Infinity);
  };
  return workloads.filter((one) => distanceOf(one) < Infinity).sort((a, b) => distanceOf(a) - distanceOf(b));
}

/** Returns several offers for one workload as one. */
export function joinOffers(offers: readonly [Offer, ...Offer[]]): Offer {
  return {
    workload: offers[0].workload,
    titles: offers.flatMap(({ titles }) => titles),
    caveats: offers.flatMap(({ caveats }) => caveats),
    changes: offers.flatMap(({ changes }) => changes),
    needsCompany: offers.every(({ needsCompany }) => needsCompany),
  };
}
