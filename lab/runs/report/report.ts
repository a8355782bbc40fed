/** The report of a lab: everything that its page shows, as plain data. */

import { version } from '../../../engine/process/version.ts';
import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { FailureGroup, Summary } from '../trial/summary.ts';
import type { ReportedContradiction } from './contradiction.ts';
import type { CoverageSummary } from './coverage-summary.ts';
import type { RunDetails } from './run-details.ts';
import type { ReportedCalls } from './served-calls.ts';

/** Holds the results of a lab. */
export interface Report {
  /** The version of Troupe that ran the lab. */
  readonly troupe: string;
  readonly name: string;
  /** The story's `about`: the question that it answers. */
  readonly about?: string;
  /** The path of the story's file, as on the command line. */
  readonly file: string;
  /** Values that the command line changed, as `path=value`. */
  readonly set: readonly string[];
  /** The seeds, such as `seeds 1..200`. */
  readonly seeds: string;
  /** The number of seeds that should have run and did not. */
  readonly missing: number;
  readonly summary: Summary;
  /** The failure reasons, the most frequent first. */
  readonly failures: readonly ReportedFailure[];
  /** Detailed runs, the most informative first. */
  readonly runs: readonly RunDetails[];
  /** The coverage of each component, over all seeds. */
  readonly exercised: readonly CoverageSummary[];
}

/** Describes a failure reason and its example. */
export interface ReportedFailure extends FailureGroup {
  /** The command that runs the smallest of its seeds again. */
  readonly replay: string;
  /** The index of that seed in `runs`; absent if it has no detailed run. */
  readonly run?: number;
  /** Why that seed has failed, as `troupe trace why` answers; only for the most frequent reasons. */
  readonly answers?: readonly CauseChain[];
  /** The calls of clients that contradict each other in that seed, if that is the reason. */
  readonly contradiction?: ReportedContradiction;
  /** With the clients of an adapter: how they were served in the first seed. */
  readonly calls?: ReportedCalls;
  /** The smallest story that fails for this reason; absent if nobody searched for it, or none was found. */
  readonly smallest?: SmallestStory;
}

/** Describes the smallest story that was found to fail for the same reason. */
export interface SmallestStory {
  /** The text of the story's file. */
  readonly text: string;
  /** What was removed from the original story, in words. */
  readonly loss: string;
  /** Whether the search stopped early, so that there may be a smaller story. */
  readonly isCutShort: boolean;
  /** The command that finds this story again. */
  readonly command: string;
  /** The index of its run in `runs`. */
  readonly run: number;
}

/** Holds the results of a lab before its runs are examined in detail. */
export interface LabRun {
  readonly preparedStory: PreparedStory;
  readonly seeds: string;
  readonly missing: number;
  readonly summary: Summary;
  readonly exercised: readonly CoverageSummary[];
}

/** Creates a report. */
export function createReport(
  { preparedStory, seeds, missing, summary, exercised }: LabRun,
  failures: readonly ReportedFailure[],
  runs: readonly RunDetails[],
): Report {
  const { story, file, set } = preparedStory;
  return {
    troupe: version(),
    name: story.name,
    ...(story.about !== undefined && { about: story.about }),
    file,
    set,
    seeds,
    missing,
    summary,
    failures,
    runs,
    exercised,
  };
}
