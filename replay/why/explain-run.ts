/** Answers the questions of a failed story without a trace file, by running it again. */

import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { labelledParts } from '../../protocol/reasons/answer-lines.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { loadStory } from '../../story/load-story.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { RunObserver } from '../../story/play/run-observer.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { followStory } from '../follow-story.ts';
import { joinAlike, type WhyAnswer } from './answers.ts';
import { RunFacts } from './facts/run-facts.ts';
import { FailedRequests } from './failed-requests.ts';
import type { RequestIncident } from './incidents.ts';
import type { RerunLimits } from './reruns/rerun-budget.ts';
import { hasClients, StoryReruns } from './reruns/story-reruns.ts';
import { budgetFor, symptomTester, type TestedAnswer } from './reruns/tested-answers.ts';
import { symptomsOfStory } from './symptoms/story-symptoms.ts';
import { untestedAnswerOf } from './symptoms/symptom.ts';

/** A run with more messages is not repeated unasked, to explain it. */
export const repeatedMessagesMax = 1_000_000;

/** Reads the facts of a story's run while it plays. */
export class StoryReading {
  readonly observer: RunObserver;
  #facts: RunFacts | undefined;

  constructor(story: PreparedStory) {
    this.observer = followStory(story, (header) => {
      this.#facts = new RunFacts(header, header.epochMs);
      return this.#facts;
    });
  }

  /** Returns undefined if the run has never begun. */
  finish(): RunFacts | undefined {
    return this.#facts?.finish();
  }
}

/** Runs a story without its fingerprint, and reads its records. */
export function readStory(
  story: PreparedStory,
  isWatched = false,
): { facts: RunFacts; outcome: RunOutcome } | undefined {
  const reading = new StoryReading(story);
  const { outcome } = runOnce({ ...story, skipsFingerprint: true }, silentReporter, {
    observers: [reading.observer],
    isWatched,
    hasAssumptions: false,
  });
  const facts = outcome && reading.finish();
  return facts && { facts, outcome };
}

/** Runs a story, and says why each of its claims has failed. Only a given `outcome` has the invariants among them. */
export function explainStory(story: PreparedStory, outcome?: RunOutcome): WhyAnswer[] {
  const run = readStory(story, hasClients(story));
  return run === undefined ? [] : explainOutcome(run.facts, outcome ?? run.outcome);
}

/** Gives the same answers without a second run, from the trace with messages that a run has just written. */
export function explainRecorded(path: string, outcome: RunOutcome): WhyAnswer[] {
  using reader = new TraceReader(path);
  const facts = new RunFacts(reader.header, reader.beginMs);
  // Only a file has checkpoints, and the last one would move the end of the run.
  for (const record of reader.records()) if (record.what !== 'run.marked') facts.handleRecord(record);
  return explainOutcome(facts.finish(), outcome);
}

/** Does the same for the story of a finding. One whose inputs cannot be read again, such as a pipe, gets no answer. */
export function explainStoryFile(file: string, { isWatched = false } = {}): WhyAnswer[] {
  try {
    const run = readStory(loadStory([file]), isWatched);
    return run ? explainOutcome(run.facts, run.outcome).filter((answer) => labelledParts(answer).length > 0) : [];
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Says why each claim of a run has failed, as far as its trace shows. */
export function explainOutcome(facts: RunFacts, outcome: RunOutcome): WhyAnswer[] {
  const symptoms = symptomsOfStory(new FailedRequests(facts), outcome);
  return joinAlike(symptoms.map((symptom) => untestedAnswerOf(facts, symptom))).map(chainOf);
}

/** Does the same with reruns. `facts` are those of the story's run. */
export function explainByReruns(story: PreparedStory, facts: RunFacts, limits?: RerunLimits): WhyAnswer[] {
  const reruns = new StoryReruns({ ...story, skipsFingerprint: true }, facts);
  const { outcome, failedSteps } = reruns.recorded;
  const symptoms = symptomsOfStory(new FailedRequests(reruns.recorded.facts), outcome, failedSteps[0]);
  return joinAlike(symptoms.map(symptomTester(budgetFor(reruns, symptoms, limits), symptoms))).map(chainOf);
}

/** Leaves out what only `why` needs, such as the numbers of an incident's requests. */
function chainOf(answer: TestedAnswer & Partial<RequestIncident>): WhyAnswer {
  const { requests, targets, toMs, question, proof, ...chain } = answer;
  return chain;
}
