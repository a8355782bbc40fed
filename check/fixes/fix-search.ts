/**
 * Searches for fixes. It tries all remedies of a workload together, then leaves out each in turn, and so finds those that
 * help only in pairs. What remains is verified in all scenarios, and with more seeds. All workloads share these runs.
 */

import { type Guesses, guessNames } from '../../lab/application/application.ts';
import type { DeployedWorkload } from '../../lab/application/play/workloads.ts';
import type { Change } from '../report/check-report.ts';
import { isWhollyOn } from '../scenarios/dead-machines.ts';
import { isSignificant, type Loss } from '../scenarios/losses.ts';
import { podsOf } from '../scenarios/scenario.ts';
import {
  keyOf,
  type Losses,
  type PlayedScenario,
  playedScenarios,
  type ScenarioPlayer,
} from '../scenarios/scenario-player.ts';
import { chainOf } from '../setup/flows.ts';
import { type CheckedApplication, TestBed } from '../setup/test-bed.ts';
import { helps, type RemedyName, remedies, remedyNames } from './remedies.ts';

/** The changes that remove a workload's losses. */
export interface VerifiedFix {
  readonly cured: ReadonlySet<PlayedScenario>;
  readonly changes: readonly Change[];
  /** Those of them that are enough for a rollout. */
  readonly forRollout: readonly Change[];
  /** Whether a second replica alone still lost requests in a rollout. */
  readonly isReplicaUseless: boolean;
  /** Whether a single request failed in one of the verifying runs. */
  readonly hasStray: boolean;
}

/** A workload with troubles, while its fix is sought. */
interface Case {
  readonly workload: DeployedWorkload;
  readonly options: ReadonlyMap<RemedyName, readonly Change[]>;
  /** At first all scenarios with a loss that a remedy could remove. */
  readonly cured: Set<PlayedScenario>;
  chosen: Set<RemedyName>;
  forRollout: Set<RemedyName>;
  isReplicaUseless: boolean;
  hasStray: boolean;
}

type Choice = (one: Case) => Iterable<RemedyName>;
type Wanted = (scenario: PlayedScenario, one: Case) => boolean;

/** How many more seeds verify a fix under the harsh guesses. */
const furtherSeeds = 2;

/** A client that keeps its connection to a dead pod is beyond any manifest, and is reported by itself. */
const isClean = (loss: Loss | undefined) => loss?.isStuck === true || !isSignificant(loss);

export class FixSearch {
  readonly #checked: CheckedApplication;
  readonly #player: ScenarioPlayer;
  readonly #seed: number;
  readonly #before: Readonly<Record<Guesses, Losses>>;
  readonly #cases = new Map<string, Case>();

  constructor(bed: TestBed, player: ScenarioPlayer, seed: number, before: Readonly<Record<Guesses, Losses>>) {
    this.#checked = bed.checked;
    this.#player = player;
    this.#seed = seed;
    this.#before = before;
    for (const workload of bed.workloads) this.#admit(workload);
  }

  /** Returns the fixes by workload. */
  async search(): Promise<Map<string, VerifiedFix>> {
    this.#player.beginStage('trying fixes');
    await this.#tryAll();
    await this.#leaveOut();
    this.#player.beginStage('verifying fixes');
    await this.#verify();
    return new Map(
      [...this.#cases].map(([name, one]) => {
        const { cured, chosen, forRollout, isReplicaUseless, hasStray } = one;
        return [
          name,
          {
            cured,
            changes: changesOf(one, chosen),
            forRollout: changesOf(one, forRollout),
            isReplicaUseless,
            hasStray,
          },
        ];
      }),
    );
  }

  #admit(workload: DeployedWorkload): void {
    // Probes and hooks would hide the gap of a single store by running two of it, each with its own data.
    if (workload.role === 'store' && workload.replicas === 1) return;
    const isTrouble = (scenario: PlayedScenario) => !isClean(this.#before.harsh.get(keyOf(scenario, workload)));
    const troubles = new Set(playedScenarios.filter(isTrouble));
    const options = new Map(
      remedyNames
        .filter((name) => [...troubles].some((scenario) => helps(name, scenario)))
        .map((name) => [name, remedies[name].changesFor({ workload, checked: this.#checked, troubles })] as const)
        .filter(([, changes]) => changes.length > 0),
    );
    const names = [...options.keys()];
    const cured = new Set([...troubles].filter((scenario) => names.some((name) => helps(name, scenario))));
    if (cured.size > 0)
      this.#cases.set(workload.name, {
        workload,
        options,
        cured,
        chosen: new Set(),
        forRollout: new Set(),
        isReplicaUseless: false,
        hasStray: false,
      });
  }

  /** Finds out which losses all remedies together remove. */
  async #tryAll(): Promise<void> {
    const hasReplicaTest: Wanted = (scenario, one) =>
      scenario === 'rollout' && one.cured.has(scenario) && one.options.has('replicas');
    const [all, replicaOnly] = await Promise.all([
      this.#measure(
        ({ options }) => options.keys(),
        (scenario, { cured }) => cured.has(scenario),
      ),
      this.#measure(() => ['replicas'], hasReplicaTest),
    ]);
    for (const one of this.#cases.values()) {
      one.isReplicaUseless = isSignificant(replicaOnly.get(keyOf('rollout', one.workload)));
      this.#keepCured(one, [all]);
    }
  }

  /** Chooses the remedies without which a loss comes back. */
  async #leaveOut(): Promise<void> {
    await Promise.all(
      remedyNames.map(async (name) => {
        // A drain needs what an eviction needs, and a budget.
        const matters: Wanted = (scenario, { options, cured }) =>
          options.has(name) &&
          cured.has(scenario) &&
          helps(name, scenario) &&
          (scenario !== 'drain' || name === 'budget' || !cured.has('pod'));
        // The only remedy for a scenario is needed, as the first runs have shown. So is the hook: while routes are
        // late, a run without it passes only if no client happens to connect to the old pod.
        const isNeeded: Wanted = (scenario, { options }) =>
          name === 'preStop' || [...options.keys()].filter((one) => helps(one, scenario)).length === 1;
        const without = await this.#measure(
          ({ options }) => [...options.keys()].filter((one) => one !== name),
          (scenario, one) => matters(scenario, one) && !isNeeded(scenario, one),
        );
        for (const one of this.#cases.values()) {
          const needing = playedScenarios.filter(
            (scenario) =>
              matters(scenario, one) &&
              (isNeeded(scenario, one) || !isClean(without.get(keyOf(scenario, one.workload)))),
          );
          if (needing.length > 0) one.chosen.add(name);
          if (needing.includes('rollout')) one.forRollout.add(name);
        }
      }),
    );
  }

  /** A choice that fails was too small, or got through by luck. It gets one more chance with all its remedies. */
  async #verify(): Promise<void> {
    const failed = await this.#playChoices(new Set(this.#cases.values()), false);
    for (const one of failed) one.chosen = new Set(one.options.keys());
    if (failed.size > 0) await this.#playChoices(failed, true);
  }

  /** Returns the cases whose choice has failed. In the last round, they keep only what was cured. */
  async #playChoices(cases: ReadonlySet<Case>, isLast: boolean): Promise<Set<Case>> {
    const isPart = (one: Case) => cases.has(one) && one.cured.has('rollout') && one.forRollout.size < one.chosen.size;
    const rounds = [
      ...guessNames.map((guesses) => ({ seed: this.#seed, guesses })),
      ...Array.from({ length: furtherSeeds }, (_, i) => ({ seed: this.#seed + i + 1, guesses: 'harsh' as const })),
    ];
    // Further seeds repeat what a finding claims. The drain of a single replica is no finding of its own.
    const isRepeated: Wanted = (scenario, one) =>
      one.cured.has(scenario) &&
      (scenario === 'rollout' ? isLast || !isPart(one) : scenario !== 'drain' || !isSingle(one));
    const [whole, rollouts] = await Promise.all([
      Promise.all(
        rounds.map(({ seed, guesses }) =>
          seed === this.#seed && !isLast
            ? this.#player.measure(
                this.#bedOf(({ chosen }) => chosen, guesses),
                seed,
              )
            : this.#measure(
                ({ chosen }) => chosen,
                (scenario, one) => cases.has(one) && (seed === this.#seed || isRepeated(scenario, one)),
                guesses,
                seed,
              ),
        ),
      ),
      Promise.all(
        rounds.map(({ seed, guesses }) =>
          this.#measure(
            ({ forRollout }) => forRollout,
            (scenario, one) => scenario === 'rollout' && !isLast && isPart(one),
            guesses,
            seed,
          ),
        ),
      ),
    ]);
    const harmful = guessNames.flatMap((guesses, i) => this.#findHarmful(guesses, whole[i] as Losses));
    const failed = new Set<Case>();
    for (const one of cases) {
      const isCuredIn = (all: readonly Losses[], scenario: PlayedScenario) =>
        all.every((losses) => isClean(losses.get(keyOf(scenario, one.workload))));
      const losses = [...whole, ...rollouts].flatMap((all) =>
        [...one.cured].flatMap((scenario) => all.get(keyOf(scenario, one.workload)) ?? []),
      );
      one.hasStray = losses.some((loss) => loss.seconds > 0 && !isSignificant(loss));
      if (isLast) this.#keepCured(one, whole);
      else if (![...one.cured].every((scenario) => isCuredIn(whole, scenario))) failed.add(one);
      if (!isLast && !isCuredIn(rollouts, 'rollout')) {
        const all = failed.has(one) ? one.options.keys() : one.chosen;
        one.forRollout = new Set(all);
      }
    }
    for (const one of harmful)
      if (isLast) this.#cases.delete(one.workload.name);
      else failed.add(one);
    return failed;
  }

  /** Returns the cases whose changes may have made a scenario worse: of the workload itself, or else of its callers. */
  #findHarmful(guesses: Guesses, after: Losses): Case[] {
    return [...after].flatMap(([key, loss]) => {
      const before = this.#before[guesses].get(key);
      const hasGrown = isSignificant(before)
        ? (loss.isUnfinished && !before.isUnfinished) ||
          loss.seconds > Math.max(before.seconds + 5, before.seconds * 1.5)
        : loss.isUnfinished || loss.seconds > 5;
      if (!hasGrown || loss.isStuck) return [];
      const own = this.#cases.get(key.slice(key.indexOf('/') + 1));
      const callers = loss.flow === undefined ? [] : chainOf(loss.flow).flatMap(({ workloads }) => workloads);
      return own === undefined ? callers.flatMap((name) => this.#cases.get(name) ?? []) : [own];
    });
  }

  #keepCured(one: Case, all: readonly Losses[]): void {
    for (const scenario of one.cured)
      if (!all.every((losses) => isClean(losses.get(keyOf(scenario, one.workload))))) one.cured.delete(scenario);
    if (one.cured.size === 0) this.#cases.delete(one.workload.name);
  }

  #bedOf(choice: Choice, guesses: Guesses): TestBed {
    const changes = [...this.#cases.values()].flatMap((one) => changesOf(one, new Set(choice(one))));
    return new TestBed(this.#checked, guesses, changes);
  }

  /** What passes the harsh guesses passes the kind ones, as the verification confirms. */
  async #measure(choice: Choice, wanted: Wanted, guesses: Guesses = 'harsh', seed = this.#seed): Promise<Losses> {
    const isWanted = (scenario: PlayedScenario, name: string) => {
      const one = this.#cases.get(name);
      return one !== undefined && wanted(scenario, one);
    };
    if (![...this.#cases.keys()].some((name) => playedScenarios.some((scenario) => isWanted(scenario, name))))
      return new Map();
    const bed = this.#bedOf(choice, guesses);
    return this.#player.measure(bed, seed, (scenario, workload, pods) => {
      // A Service with pods on two nodes survives either. The first seed of the verification plays that, too.
      const isSafe =
        scenario === 'node' && !podsOf(workload, pods).some(({ node = '' }) => isWhollyOn(bed, workload, [node], pods));
      return isWanted(scenario, workload.name) && !isSafe;
    });
  }
}

function isSingle({ workload, cured }: Case): boolean {
  return workload.replicas === 1 && cured.has('node');
}

function changesOf({ options }: Case, names: ReadonlySet<RemedyName>): Change[] {
  return [...options].flatMap(([name, changes]) => (names.has(name) ? changes : []));
}
