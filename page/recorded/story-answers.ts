/** The whole answer of `troupe trace why` for a story that has failed, as pages and reports show it. */

import type { CauseChain } from '../../protocol/reasons/cause.ts';
import { explainByReruns, readStory, repeatedMessagesMax } from '../../replay/why/explain-run.ts';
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
  return run !== undefined && isWorthReruns(run.outcome) ? explainByReruns(story, run.facts) : [];
}

/** Adds the answers to the outcome of a story, if it is worth the reruns. */
export function withAnswers(story: PreparedStory, outcome: RunOutcome): RunOutcome {
  return isWorthReruns(outcome) ? { ...outcome, causes: findAnswers(story) } : outcome;
}
