/** Loads the story of a search, and finds out by running it what the search may expect of it. */

import { join } from 'node:path';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { Expectation } from '../../../story/format/condition.ts';
import type { Story } from '../../../story/format/story.ts';
import { loadStory } from '../../../story/load-story.ts';
import type { RunWarning } from '../../../story/outcome.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import { requireSubjects } from '../../../story/play/warnings/no-subject.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { assignmentsOf } from '../../../story/search/finding-file.ts';
import { searchScriptOf } from '../../../story/search/search-script.ts';
import {
  countExpectations,
  describeExpectation,
  expectationTimeout,
  isLasting,
  type SearchedStory,
  searchedStoryOf,
} from '../../../story/search/searched-story.ts';
import { workloadsOf } from '../../../story/search/story-workloads.ts';
import { packageFolder } from '../../../story/shipped-experiments.ts';
import { hasActions } from '../../../story/story-actions.ts';
import { runOnce } from '../trial/run-once.ts';
import type { Trial } from '../trial/run-trial.ts';
import { warnOfDroppedClients, warnOfDroppedExpectations } from './dropped-parts.ts';
import { workloadOf } from './faults/aim.ts';
import type { ScheduleCandidate } from './faults/schedule.ts';

/** A story without steps. */
export interface BaseStory extends SearchedStory {
  /** The path as the user wrote it. */
  readonly file: string;
  /** What the user has named: that story, or manifests. */
  readonly paths: readonly string[];
  /** The words of the expectations that only the story's own steps make true. */
  readonly ignored: readonly string[];
  /** What is lost with the story's own steps, so that the search cannot pass. */
  readonly dropped: readonly RunWarning[];
}

/** Returns the path of the default base story. */
export function defaultBaseStory(): string {
  return join(packageFolder, 'experiments', 'explored.yaml');
}

/** Loads a base story from a story's file or from manifests. @throws InputError */
export function loadBaseStory(paths: readonly string[], set: readonly string[] = []): BaseStory {
  const whole = loadStory(paths, { set });
  const { file } = whole;
  if (whole.schedule !== undefined)
    throw new InputError([{ file, what: 'is a finding', fix: 'search the story that its "foundIn" names' }]);
  const ignored = findEffectsOfSteps(searchedStoryOf(whole));
  const searched = searchedStoryOf(whole, ignored);
  const count = countExpectations(whole);
  const stable = whole.story.expect?.filter((one) => one.stable !== undefined) ?? [];
  const isAnyKept = count > searched.leftOut.length + stable.length;
  const dropped = [...warnOfDroppedClients(whole), ...(isAnyKept ? [] : warnOfDroppedExpectations(count))];
  return { ...searched, file, paths, ignored, dropped };
}

/** Returns the prepared story of a schedule. @throws InputError if the story does not allow the schedule's own changes */
export function scriptOf(world: BaseStory, candidate: ScheduleCandidate): PreparedStory {
  const { nemesis, untilMs = nemesis?.untilMs, set } = candidate;
  const changed = set && loadStory(world.paths, { set: [...world.preparedStory.set, ...assignmentsOf(set)] });
  return searchScriptOf(
    { ...world, ...(changed && searchedStoryOf(changed, world.ignored)) },
    { ...candidate, untilMs },
  );
}

/** Returns a base story that waits for the workloads that were ready at the end of a run without faults. */
export function withAwaited(world: BaseStory, { pods = [] }: Trial): BaseStory {
  const awaited = workloadsOf(world.preparedStory).filter(({ reference }) => {
    const own = pods.filter(({ owner }) => owner === workloadOf(reference));
    return own.length > 0 && own.every(({ isReady }) => isReady);
  });
  return {
    ...world,
    awaited: awaited.map(({ reference }) => reference),
    isSteady: pods.every(({ restarts }) => restarts === 0),
  };
}

/**
 * Checks that the claims had their subjects in the run without faults. A search leaves out the story's own steps, which
 * may bring a missing subject, so the story as it was written decides then. @throws InputError
 */
export function checkSubjects({ file, preparedStory }: BaseStory, calm: Trial): void {
  const { story } = preparedStory;
  const missingIn = ({ warnings = [] }: Pick<Trial, 'warnings'>) =>
    warnings.filter(({ name }) => name === 'no-subject').map(({ text }) => text);
  if (missingIn(calm).length === 0) return;
  const run = hasActions(story) ? runOnce(preparedStory, silentReporter, { isWatched: false }).outcome : calm;
  requireSubjects(file, story, missingIn(run ?? calm));
}

/**
 * Returns the words of the expectations that only a story's own steps make true. Each of them would be a finding in every
 * run. It plays the story with and without its steps to tell.
 */
function findEffectsOfSteps({ preparedStory: script, aim }: SearchedStory): string[] {
  const { story, end, always, ...frame } = script.story;
  const { expect = [], eventually = [] } = frame;
  const isGeneral = ({ say, within, weight, ready, ...rest }: Expectation) =>
    ready === 'all' && Object.keys(rest).length === 0;
  const suspects = expect.filter((one) => isLasting(one, aim) && one.stable === undefined && !isGeneral(one));
  if (!hasActions(script.story) || suspects.length + eventually.length === 0) return [];
  const resultsOf = (played: Story) => {
    const { outcome } = runOnce({ ...script, story: played }, silentReporter, {
      isWatched: false,
      hasAssumptions: false,
    });
    return outcome?.stop === undefined ? (outcome?.verdicts ?? []).map(({ holds }) => holds) : [];
  };
  const calm = resultsOf({
    ...frame,
    end: '1m',
    expect: suspects.map((one) => ({ ...one, within: expectationTimeout })),
  });
  if (!calm.includes(false)) return [];
  const own = resultsOf({ ...frame, ...(story && { story }), ...(end && { end }) });
  const all = [...expect, ...eventually];
  const effects = [...suspects, ...eventually].filter((one, i) => calm[i] === false && own[all.indexOf(one)] === true);
  return effects.map(describeExpectation);
}
