/** A whole search: it explores, keeps its stories in a folder, shrinks the findings and groups them. */

import { join } from 'node:path';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { IncompleteRun } from '../../../story/outcome.ts';
import type { LineSummary } from '../coverage/line-coverage.ts';
import type { Trial } from '../trial/run-trial.ts';
import { type BaseStory, scriptOf } from './base-story.ts';
import type { DistinctFailure } from './distinct-failures.ts';
import { ExplorationFolder } from './exploration-folder.ts';
import { type ExploreOptions, explore } from './explore.ts';
import { Explorer } from './explorer.ts';
import { RandomChoice } from './faults/random-choice.ts';
import type { ScheduleCandidate } from './faults/schedule.ts';
import { type StoredFinding, shrinkFinding } from './findings.ts';
import { judgeOldFinding, type OldFinding, withoutMissedFaults } from './old-findings.ts';
import { groupByBug } from './same-bug.ts';
import { SearchGaps } from './search-gaps.ts';
import { SearchWarnings } from './search-warnings.ts';

interface SearchPlan {
  /** The path of its folder. */
  readonly out: string;
  readonly seed: string;
  readonly isGuided?: boolean;
  readonly isShrinking: boolean;
}

interface SearchLimits extends Pick<ExploreOptions, 'jobs' | 'workers' | 'signal' | 'runs' | 'endsAtFinding'> {
  /** Called after each run, with its failure if that is new, or has a shorter story. */
  readonly onTrial?: (trial: Trial, finding: DistinctFailure | undefined) => void;
}

export class Search {
  readonly folder: ExplorationFolder;
  readonly explorer: Explorer;
  readonly warnings = new SearchWarnings();
  runs = 0;
  /** Which lines of its Node.js programs have run, once it is over. */
  lines: LineSummary | undefined;
  readonly #world: BaseStory;
  readonly #plan: SearchPlan;
  readonly #gaps: SearchGaps;
  readonly #stories = new Map<number, StoredFinding>();
  readonly #judged = new Map<ScheduleCandidate, Omit<OldFinding, 'file'>>();

  /** @throws InputError if the folder belongs to another story */
  constructor(world: BaseStory, plan: SearchPlan) {
    this.#world = world;
    this.#plan = plan;
    this.#gaps = new SearchGaps(world.dropped, world.preparedStory.story.assume);
    this.folder = new ExplorationFolder(plan.out, world);
    // With another seed than before, a continued exploration draws new stories.
    this.explorer = new Explorer(world.preparedStory, { ...plan, seed: `${plan.seed} ${this.folder.stored.length}` });
  }

  async run({ onTrial, ...limits }: SearchLimits): Promise<void> {
    const { folder, explorer } = this;
    const { addons = [] } = this.#world.preparedStory.story.cluster ?? {};
    // Its parser is loaded only for a story that needs it.
    const coverage = addons.some(({ node }) => node)
      ? new (await import('../coverage/line-coverage.ts')).LineCoverage(addons)
      : undefined;
    await explore(this.#world, explorer, {
      ...limits,
      first: folder.stored.filter((one) => this.#fitsStory(one)),
      onCounters: (counters) => coverage?.add(counters),
      onStored: (stored, { schedule }, trial) => this.#judged.set(stored, judgeOldFinding(schedule, trial)),
      firstSeed: clusterSeedOf(this.#plan.seed),
      onTrial: (world, draft, played, { isKept, finding, fresh, transitions }) => {
        const trial = withoutMissedFaults(played);
        const keep = (why: string) => ('file' in draft ? String(draft.file) : folder.keep(world, draft, why));
        const keepWarned = this.runs++ === 0 ? undefined : () => keep('It has a new warning.');
        this.#gaps.add(trial);
        const isWarned = this.warnings.add(trial.warnings, keepWarned);
        const silent = explorer.workloads?.reach.silent;
        if (silent?.first === draft) this.#gaps.addSilence(silent.workload, keep('A server answers nobody again.'));
        else if (isKept && !isWarned) keep(describeNovelty(transitions, fresh));
        onTrial?.(trial, finding);
      },
      onFinding: async (world, finding, replay) => {
        const found = { ...finding, file: folder.report(world, finding) };
        const context = { world, folder, failures: explorer.findings, replay };
        this.#stories.set(finding.number, found);
        if (this.#plan.isShrinking) this.#stories.set(finding.number, await shrinkFinding(found, context));
      },
    });
    this.lines = await coverage?.write(join(folder.path, 'lcov.info'));
  }

  /** Returns whether the story still has the fields that a stored schedule changes. */
  #fitsStory(stored: ScheduleCandidate): boolean {
    try {
      if (stored.set !== undefined) scriptOf(this.#world, stored);
      return true;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      const [{ file = '', what = '' } = {}] = error.mistakes;
      this.#judged.set(stored, { result: 'no longer applies', why: `${file}: ${what}` });
      return false;
    }
  }

  /** What has become of each finding that the folder had before. */
  get oldFindings(): readonly OldFinding[] {
    return this.folder.findings.map((one) => ({ file: one.file, result: 'was not run', ...this.#judged.get(one) }));
  }

  /** The findings, each with those that are probably the same bug. */
  get found(): readonly (readonly [StoredFinding, ...StoredFinding[]])[] {
    const findings = this.explorer.findings.all.flatMap(({ number, times }) => {
      const finding = this.#stories.get(number);
      return finding === undefined ? [] : { ...finding, times };
    });
    return this.#world.aim === 'workloads' ? groupByBug(findings) : findings.map((one) => [one] as const);
  }

  /** Why a search without findings does not pass. */
  get incomplete(): IncompleteRun | undefined {
    return this.explorer.findings.all.length > 0 ? undefined : this.#gaps.incomplete;
  }

  /** A sentence for each claim of the story that no run has checked. */
  get ignoredClaims(): string[] {
    return this.#world.leftOut.map(
      (claim) => `Not checked, since the search has other faults than the story: ${claim}`,
    );
  }

  /** What a search that has passed could not check. */
  get caveat(): string | undefined {
    const { workloads } = this.explorer;
    if (workloads?.hasUnansweredClients) return 'no workload answered a call';
    return workloads?.reach.checksProgress === false
      ? 'nothing checks that clients are served after the faults'
      : undefined;
  }
}

/** Returns the seed of the first cluster. A search can have any text as its seed, but a stored story has a number. */
function clusterSeedOf(seed: string): number {
  return /^\d{1,9}$/.test(seed) ? Number(seed) : 1 + new RandomChoice(seed).below(1e6);
}

/** Returns the comment that says why a story is kept. */
function describeNovelty(transitions: readonly string[], fresh: number): string {
  if (transitions.length === 0) return `The first in which ${fresh} things came in this order.`;
  const more = transitions.length > 5 ? `, and ${transitions.length - 5} more` : '';
  return `The first in which this happened: ${transitions.slice(0, 5).join('; ')}${more}.`;
}
