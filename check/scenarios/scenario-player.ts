/** Plays scenarios on test beds, and collects their losses. */

import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { TrialJob } from '../../lab/runs/trial/trial-job.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { PodSummary } from '../../story/outcome.ts';
import { formatMs } from '../../story/value-formats.ts';
import { hasFailed } from '../../story/verdict.ts';
import type { ScenarioName } from '../report/check-report.ts';
import type { TestBed } from '../setup/test-bed.ts';
import { node, zone } from './dead-machines.ts';
import { load, slow } from './known-figures.ts';
import { type Loss, lossOf, worseOf } from './losses.ts';
import { drain, pod, rollout } from './planned-changes.ts';
import type { Scenario, ScenarioRun } from './scenario.ts';

/** The scenarios that are played; the long ones come first, so that all cores end together. */
export const scenarios = { node, zone, load, drain, rollout, pod, slow } satisfies Partial<
  Record<ScenarioName, Scenario>
>;
export type PlayedScenario = keyof typeof scenarios;
export const playedScenarios = Object.keys(scenarios) as PlayedScenario[];

/** Losses by `SCENARIO/WORKLOAD`. */
export type Losses = ReadonlyMap<string, Loss>;

/** Returns the key of a scenario and a workload. */
export function keyOf(scenario: ScenarioName, { name }: { readonly name: string }): string {
  return `${scenario}/${name}`;
}

/** How far a check has come. The total of a stage grows while its runs are planned. */
export interface CheckProgress {
  readonly stage: string;
  readonly done: number;
  readonly total: number;
}

/** A run that ended for a reason that no scenario expects. It must not count as a run without a loss. */
export class BrokenRun extends Error {
  override readonly name = 'BrokenRun';
  readonly story: string;

  constructor({ bed, plot }: Pick<ScenarioRun, 'bed' | 'plot'>, trial: Trial) {
    super(`the story "${plot.name}" could not be run: ${trial.reasons[0]?.what}`);
    this.story = bed.write(plot, Number(trial.seed));
  }
}

/** Plays the runs of a check. */
export class ScenarioPlayer {
  readonly #play: (job: TrialJob, seed: number) => Promise<Trial>;
  readonly #onProgress: (progress: CheckProgress) => void;
  #progress = { stage: '', done: 0, total: 0 };

  constructor(play: (job: TrialJob, seed: number) => Promise<Trial>, onProgress: (progress: CheckProgress) => void) {
    this.#play = play;
    this.#onProgress = onProgress;
  }

  /** Names what the next runs are for. */
  beginStage(stage: string): void {
    this.#progress = { stage, done: 0, total: 0 };
  }

  /** Plays one job. */
  async play(job: TrialJob, seed: number): Promise<Trial> {
    const progress = this.#progress;
    progress.total++;
    this.#onProgress({ ...progress });
    const trial = await this.#play(job, seed);
    progress.done++;
    this.#onProgress({ ...progress });
    return trial;
  }

  /** Returns the pods of a test bed before anything happens. */
  async podsOf(bed: TestBed, seed: number): Promise<readonly PodSummary[]> {
    const { readyMs, cluster } = bed.checked;
    // Like the scenarios it has a condition, so that they can start from its end.
    const story = [{ at: formatMs(readyMs), when: { nodes: { count: cluster.nodes } } }];
    const plot = { name: 'nothing happens', traffic: [], story };
    const trial = await this.play(bed.jobOf(plot), seed);
    if (trial.pods === undefined) throw new BrokenRun({ bed, plot }, trial);
    return trial.pods;
  }

  /** Plays the scenarios that are wanted for each workload. @throws BrokenRun */
  async measure(
    bed: TestBed,
    seed: number,
    isWanted: (scenario: PlayedScenario, workload: DeployedWorkload, pods: readonly PodSummary[]) => boolean = () =>
      true,
  ): Promise<Losses> {
    const pods = await this.podsOf(bed, seed);
    const played = playedScenarios.flatMap((scenario) => {
      const workloads = bed.workloads.filter((workload) => isWanted(scenario, workload, pods));
      return scenarios[scenario](bed, workloads, pods).map((run) => this.#lossesOf(scenario, run, seed));
    });
    const losses = new Map<string, Loss>();
    for (const [key, loss] of (await Promise.all(played)).flat()) losses.set(key, worseOf(losses.get(key), loss));
    return losses;
  }

  /** Plays a run of `abruptStops`. Returns the names of the workloads that have lost requests. @throws BrokenRun */
  async findAbrupt(run: ScenarioRun, seed: number): Promise<Set<string>> {
    const trial = await this.play(run.bed.jobOf(run.plot, false), seed);
    if (!hasOnlyTimedOut(trial)) throw new BrokenRun(run, trial);
    const failedIn = ({ name }: Flow) =>
      (trial.measures.traffic.find((one) => one.name === name)?.lost ?? []).reduce((sum, [, count]) => sum + count, 0);
    const losing = run.subjects.filter((one) => run.bed.flowsTo(one).some((flow) => failedIn(flow) > 1));
    return new Set(losing.map(({ name }) => name));
  }

  async #lossesOf(scenario: PlayedScenario, run: ScenarioRun, seed: number): Promise<[string, Loss][]> {
    const trial = await this.play(run.bed.jobOf(run.plot), seed);
    const losses = run.subjects.map((one): [string, Loss] => [keyOf(scenario, one), lossOf(scenario, run, trial, one)]);
    // A drain also waits for other workloads, and a dead node for replicas that nobody misses.
    const isExplained = run.nodes !== undefined || losses.some(([, { isUnfinished }]) => isUnfinished);
    if (hasFailed(trial) && !(isExplained && hasOnlyTimedOut(trial))) throw new BrokenRun(run, trial);
    return losses;
  }
}

/** Returns whether nothing went wrong in a run but that a step waited in vain. */
export function hasOnlyTimedOut({ pods, reasons }: Trial): boolean {
  return pods !== undefined && reasons.every(({ timedOut }) => timedOut !== undefined);
}
