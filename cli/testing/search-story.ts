/** The search for failures, from a test. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadBaseStory } from '../../lab/runs/explore/base-story.ts';
import { describeFaults } from '../../lab/runs/explore/evidence.ts';
import type { StoredFinding } from '../../lab/runs/explore/findings.ts';
import type { OldFinding } from '../../lab/runs/explore/old-findings.ts';
import { Search } from '../../lab/runs/explore/search.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { IncompleteRun } from '../../story/outcome.ts';
import { describeAcceptance, describeCause } from '../../story/report/incomplete-lines.ts';

/** As the options of `troupe lab explore`. */
export interface SearchOptions {
  /** 100 by default. */
  readonly runs?: number;
  /** 1 by default. */
  readonly seed?: number | string;
  /** How many runs are played at once. With the default, 1, the same seed gives the same search. */
  readonly jobs?: number;
  /** Changes of the story, such as `lease.duration=2s`. */
  readonly set?: readonly string[];
  /** Whether findings are shrunk; true by default. */
  readonly shrink?: boolean;
  /** Whether the search ends with its first finding. */
  readonly bail?: boolean;
  /** The folder for the stories, from which a later search resumes. By default a new temporary one, kept if it has findings. */
  readonly output?: string;
}

export interface SearchFinding {
  /** The invariant or expectation that has failed. */
  readonly claim: string;
  /** The same, with what was seen. */
  readonly what: string;
  /** The faults that lead to it. Times are ms since the start. */
  readonly faults: readonly { readonly atMs: number; readonly text: string }[];
  /** In how many runs it has failed. */
  readonly times: number;
  /** The path of its story, and the command that repeats it. */
  readonly file: string;
  readonly command: string;
}

export interface SearchOutcome {
  readonly runs: number;
  readonly findings: readonly SearchFinding[];
  /** What has become of the findings that `output` had from earlier searches. */
  readonly oldFindings: readonly OldFinding[];
  /** What the runs have warned of, such as a claim that had nothing to check. */
  readonly warnings: readonly string[];
}

/**
 * Searches for faults that break a story. The path is relative to the working directory.
 *
 * @throws InputError if the story is wrong, nothing in it may have a fault, or the search is incomplete
 */
export async function search(story: string, options: SearchOptions = {}): Promise<SearchOutcome> {
  const { runs = 100, seed = 1, jobs = 1, set = [], shrink = true, bail = false, output } = options;
  for (const [field, count] of Object.entries({ runs, jobs })) {
    if (!Number.isInteger(count) || count < 1)
      throw new InputError([
        { file: 'search()', field, what: `cannot be ${count}`, fix: 'write a whole number from 1' },
      ]);
  }
  const world = loadBaseStory([story], set);
  const out = output ?? mkdtempSync(join(tmpdir(), 'troupe-search-'));
  const running = new Search(world, { out, seed: String(seed), isShrinking: shrink });
  try {
    await running.run({ runs, jobs, signal: new AbortController().signal, endsAtFinding: bail });
  } finally {
    if (output === undefined && running.found.length === 0) rmSync(out, { recursive: true });
  }
  const findings = running.found.map(([finding]) => findingOf(finding));
  if (findings.length === 0 && running.explorer.workloads?.hasTargets === false)
    throw new InputError([
      { file: story, what: 'nothing in it may have a fault', fix: 'see explore.aim and explore.spare' },
    ]);
  if (running.incomplete !== undefined) throw incompleteError(story, running.incomplete);
  const warnings = [
    ...running.warnings.all.map(({ text }) => text),
    ...running.ignoredClaims,
    ...[running.caveat ?? []].flat(),
  ];
  return { runs: running.runs, findings, oldFindings: running.oldFindings, warnings };
}

/** A test that expects no findings must not pass then. */
function incompleteError(file: string, incomplete: IncompleteRun): InputError {
  return new InputError(
    incomplete.causes.map((cause) => ({
      file,
      what: `the search is incomplete: ${describeCause(cause)}`,
      fix: `${cause.fix}; or, ${describeAcceptance(incomplete)}`,
    })),
  );
}

function findingOf({ reason, candidate, trial, times, file }: StoredFinding): SearchFinding {
  const faults = describeFaults(candidate.schedule, trial.histories ?? [], trial.faults);
  return { claim: reason.group, what: reason.what, faults, times, file, command: `troupe run ${shellQuote(file)}` };
}
