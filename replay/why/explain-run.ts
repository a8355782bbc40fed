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
import type { WhyAnswer } from './answers.ts';
import { RunFacts } from './facts/run-facts.ts';
import { FailedRequests } from './failed-requests.ts';
import type { RequestIncident } from './incidents.ts';
import type { RerunLimits } from './reruns/rerun-budget.ts';
import { StoryReruns } from './reruns/story-reruns.ts';
import { symptomTester, type TestedAnswer } from './reruns/tested-answers.ts';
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
export function readStory(story: PreparedStory): { facts: RunFacts; outcome: RunOutcome } | undefined {
  const reading = new StoryReading(story);
  const { outcome } = runOnce({ ...story, skipsFingerprint: true }, silentReporter, {
    observers: [reading.observer],
    isWatched: false,
    hasAssumptions: false,
  });
  const facts = outcome && reading.finish();
  return facts && { facts, outcome };
}

/** Runs a story, and says why each of its expectations has failed. */
export function explainStory(story: PreparedStory): WhyAnswer[] {
  const run = readStory(story);
  return run === undefined ? [] : explainOutcome(run.facts, run.outcome);
}

/** Gives the same answers without a second run, from the trace with messages that a run has just written. */
export function explainRecorded(path: string, { invariants, ...outcome }: RunOutcome): WhyAnswer[] {
  using reader = new TraceReader(path);
  const facts = new RunFacts(reader.header, reader.beginMs);
  // Only a file has checkpoints, and the last one would move the end of the run.
  for (const record of reader.records()) if (record.what !== 'run.marked') facts.handleRecord(record);
  // The report has the violations of invariants already.
  return explainOutcome(facts.finish(), outcome);
}

/** Does the same for the story of a finding. One whose inputs cannot be read again, such as a pipe, gets no answer. */
export function explainStoryFile(file: string): WhyAnswer[] {
  try {
    return explainStory(loadStory([file]));
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Says why each expectation of a run has failed, as far as its trace shows. */
export function explainOutcome(facts: RunFacts, outcome: RunOutcome): WhyAnswer[] {
  return symptomsOfStory(new FailedRequests(facts), outcome)
    .map((symptom) => chainOf(untestedAnswerOf(facts, symptom)))
    .filter((answer) => labelledParts(answer).length > 0);
}

/** Does the same with reruns, which cost up to five times the run. `facts` are those of the story's run. */
export function explainByReruns(story: PreparedStory, facts: RunFacts, limits?: RerunLimits): WhyAnswer[] {
  const reruns = new StoryReruns({ ...story, skipsFingerprint: true }, facts);
  const { outcome, failedSteps } = reruns.recorded;
  const symptoms = symptomsOfStory(new FailedRequests(facts), outcome, failedSteps[0]);
  return symptoms.map(symptomTester(reruns, symptoms, limits)).map(chainOf);
}

/** Leaves out all but the sentences, such as the numbers of an incident's requests. */
function chainOf(answer: TestedAnswer & Partial<RequestIncident>): WhyAnswer {
  const { requests, fromMs, toMs, question, proof, ...chain } = answer;
  return chain;
}
