/** Something that went wrong in a run, with what its trace says about it and a way to look for it in a rerun. */

import type { ShownCall } from '../../../protocol/client-history.ts';
import { sentencesOf } from '../../../protocol/reasons/answer-lines.ts';
import type { Cause } from '../../../protocol/reasons/cause.ts';
import type { WhyAnswer } from '../answers.ts';
import { findEvidence } from '../evidence/program-evidence.ts';
import type { OutsideEvent } from '../facts/outside-events.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Try } from '../facts/try-log.ts';
import { findProblems } from '../observations/difference.ts';
import { isSharedSubject } from '../observations/object-graph.ts';
import { type Period, weights } from '../observations/observation.ts';
import { graphOf, type ObservationTotal } from '../observations/run-observations.ts';
import { chooseObservations, lineOf, linesMax } from '../observations/selection.ts';
import type { FixResult } from '../reruns/fix-search.ts';
import type { CauseCandidate, PlayedRerun } from '../reruns/reruns.ts';

export interface SymptomVerdict {
  readonly result: FixResult;
  /** For failed requests: how many fail in a period of the recorded run, and of the rerun. */
  readonly counts?: Period & { readonly failedWith: number; readonly failedWithout: number };
}

/** Its period is that in which it was seen. */
export interface Symptom extends Period {
  readonly answer: WhyAnswer;
  /** By this time it had certainly begun. */
  readonly onsetMs: number;
  /** The first of its failed requests, if it has such. */
  readonly failed?: Try | undefined;
  /** For what clients have found: the calls that show it. */
  readonly clientCalls?: readonly ShownCall[] | undefined;
  /** Says that it is gone: `the write succeeds`. */
  readonly whenFixed: string;
  /** Whether a rerun must be played to the end of its story. */
  readonly needsVerdict?: boolean;
  /** Whether it is so rare that only a fix with two seeds counts. */
  readonly isRare?: boolean;
  /** Whether it is only a warning or a condition of an object. */
  readonly isBare?: boolean;
  /** Whether it is about a user's own actors. What Kubernetes did meanwhile is then left out. */
  readonly isOfActors?: boolean;
  /** Returns the objects that it is about, as `subjectOf` names them. */
  subjects(): readonly string[];
  /** Returns whether a candidate asks for what fails. A run in which nobody asks is no fix. */
  isAskedBy?(candidate: CauseCandidate): boolean;
  /** Returns whether a candidate writes the very object that is expected. Without it, the failure is another one. */
  isSetUpBy?(candidate: CauseCandidate): boolean;
  judge(rerun: PlayedRerun, without: readonly CauseCandidate[]): SymptomVerdict;
  /** Judges without its period, for a rerun in which it may only have moved. */
  judgeWholeRun?(rerun: PlayedRerun): SymptomVerdict;
  /** Judges only the part after a time. */
  judgeFrom?(rerun: PlayedRerun, fromMs: number): SymptomVerdict;
}

export function verdictOf(isFixed: boolean | undefined): SymptomVerdict {
  if (isFixed === undefined) return { result: 'unknown' };
  return { result: isFixed ? 'fixed' : 'failing' };
}

/** Returns the objects that the headline and the mechanism of an answer name, besides the nodes that they ran on. */
export function subjectsIn(facts: RunFacts, { headline, mechanism, lasted }: WhyAnswer): string[] {
  const graph = graphOf(facts);
  const onTheWay = [...mechanism, ...lasted].flatMap(({ text }) => graph.mentionedIn(text));
  return [...graph.mentionedIn(headline), ...onTheWay.filter((subject) => !isSharedSubject(subject))];
}

/** The most lines on what was only seen, beside a difference. */
const besideDifferenceMax = 2;

/** Adds the warnings and conditions of the objects involved to an answer. They must be in these reruns too. */
export function withProblems(facts: RunFacts, symptom: Symptom, reruns: readonly RunFacts[] = []): WhyAnswer {
  const { answer } = symptom;
  if (symptom.isOfActors) return answer;
  const { trigger, mechanism, difference = [] } = answer;
  const isExplained = (trigger.length > 0 && mechanism.length + difference.length > 0) || hasEvidence(answer);
  const distances = graphOf(facts).distancesFrom(symptom.subjects());
  const distanceOf = ({ subject }: ObservationTotal) => {
    const distance = distances.get(subject) ?? Infinity;
    return distance <= (isExplained ? 1 : 3) ? distance : Infinity;
  };
  const seen = chooseObservations(findProblems(facts, reruns, symptom), {
    distanceOf,
    sinceMs: symptom.fromMs,
    told: sentencesOf(answer),
    count: Math.min(linesMax - difference.length, isExplained ? besideDifferenceMax : linesMax),
    leastScore: isExplained ? weights.problem + 0.5 : weights.minor + 0.5,
  });
  return seen.length > 0 ? { ...answer, seen: [...(answer.seen ?? []), ...seen.map(lineOf)] } : answer;
}

export function hasEvidence({ exception = [], request = [], log = [] }: WhyAnswer): boolean {
  return exception.length + request.length + log.length > 0;
}

/** Adds what users' programs have done. `healthy` are reruns without the trigger. */
export function withEvidence(facts: RunFacts, symptom: Symptom, healthy: readonly RunFacts[] = []): WhyAnswer {
  const { answer, failed, clientCalls, toMs } = symptom;
  if (symptom.isOfActors) return answer;
  const events = facts.events.all.filter((one) => one.what !== '' && !facts.isSetUp(one) && one.atMs <= toMs);
  const causes = [...answer.trigger, ...(answer.enabledBy ?? [])].flatMap(({ event }) => event ?? []);
  const firstMs = Math.min(...causes.filter(({ kind }) => kind !== 'traffic').map(({ atMs }) => atMs));
  const before = events.filter(({ atMs }) => atMs <= symptom.onsetMs);
  // Workloads that start one after the other, and then their traffic, come after the first request too.
  const isOfStart = (one: OutsideEvent) =>
    one.kind === 'traffic' ? facts.events.isSteady(one) : one.kind === 'change' && one.what.startsWith('create ');
  const sinceMs = Number.isFinite(firstMs) ? firstMs : (before.find((one) => !isOfStart(one)) ?? before[0])?.momentMs;
  const found = findEvidence(facts, {
    sinceMs,
    triggerMs: answer.trigger[0]?.event?.atMs,
    toMs,
    failed,
    clientCalls,
    healthy,
  });
  if (found === undefined) return answer;
  const { lasted, difference = [], ...parts } = found;
  return {
    ...answer,
    ...parts,
    lasted: [...lasted, ...answer.lasted],
    difference: [...difference, ...(answer.difference ?? [])].sort((a, b) => timeOf(a) - timeOf(b)),
  };
}

function timeOf({ witnesses }: Cause): number {
  return witnesses?.[0]?.atMs ?? Number.MAX_VALUE;
}

/** Returns the answer that the trace alone gives. Where it has no whole chain, that includes what was seen. */
export function untestedAnswerOf(facts: RunFacts, symptom: Symptom): WhyAnswer {
  const answer = withEvidence(facts, symptom);
  return answer.trigger.length > 0 && answer.mechanism.length > 0
    ? answer
    : withProblems(facts, { ...symptom, answer });
}
