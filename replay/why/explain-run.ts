/** Answers the questions of a failed story without a trace file, by running it again. */

import type { Engine } from '../../engine/engine.ts';
import { version } from '../../engine/process/version.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { labelledParts } from '../../protocol/reasons/answer-lines.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { loadStory } from '../../story/load-story.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { headerOfStory } from '../../story/record.ts';
import { streamRecords } from '../../trace/record-stream.ts';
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

/** Runs a story, and reads its records. */
export function readStory(story: PreparedStory): { facts: RunFacts; outcome: RunOutcome } | undefined {
  let finish: (() => RunFacts) | undefined;
  const begin = (engine: Engine) => {
    const facts = new RunFacts(
      { ...headerOfStory(story, engine, version()), level: 'messages', source: 'run', code: '' },
      engine.epochMs,
    );
    const recorder = streamRecords('messages', engine.epochMs, (records) => {
      for (const record of records) facts.handleRecord(record);
    });
    finish = () => {
      recorder.flush();
      return facts.finish();
    };
    return recorder;
  };
  const { outcome } = runOnce(story, silentReporter, {
    observers: [{ begin }],
    isWatched: false,
    hasAssumptions: false,
  });
  return outcome && finish && { facts: finish(), outcome };
}

/** Runs a story, and says why each of its expectations has failed. */
export function explainStory(story: PreparedStory): WhyAnswer[] {
  const run = readStory(story);
  return run === undefined ? [] : explainOutcome(run.facts, run.outcome);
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
  const reruns = new StoryReruns(story, facts);
  const { outcome, failedSteps } = reruns.recorded;
  const symptoms = symptomsOfStory(new FailedRequests(facts), outcome, failedSteps[0]);
  return symptoms.map(symptomTester(reruns, symptoms, limits)).map(chainOf);
}

/** Leaves out all but the sentences, such as the numbers of an incident's requests. */
function chainOf(answer: TestedAnswer & Partial<RequestIncident>): WhyAnswer {
  const { requests, fromMs, toMs, question, proof, ...chain } = answer;
  return chain;
}
