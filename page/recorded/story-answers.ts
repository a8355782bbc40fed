/** The whole answer of `troupe trace why` for a story that has failed, as pages and reports show it. */

import type { CauseChain } from '../../protocol/reasons/cause.ts';
import { explainByReruns, readStory, repeatedMessagesMax } from '../../replay/why/explain-run.ts';
import type { RunFacts } from '../../replay/why/facts/run-facts.ts';
import { hasSymptoms } from '../../replay/why/symptoms/story-symptoms.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';

/** Returns whether a run has a failure to explain, and is small enough to be repeated unasked. */
export function isWorthReruns(outcome: RunOutcome): boolean {
  return hasSymptoms(outcome) && outcome.messages <= repeatedMessagesMax;
}

/** Says why a story fails with its seed. This costs several runs. */
export function findAnswers(story: PreparedStory): CauseChain[] {
  const run = readStory(story);
  return run !== undefined && run.outcome.messages <= repeatedMessagesMax ? explainByReruns(story, run.facts) : [];
}

/** Adds the answers to the outcome of a story, if it is worth the reruns. The facts of its run save one of them. */
export function withAnswers(story: PreparedStory, outcome: RunOutcome, facts?: RunFacts): RunOutcome {
  if (!isWorthReruns(outcome)) return outcome;
  return { ...outcome, causes: facts === undefined ? findAnswers(story) : explainByReruns(story, facts) };
}
