/**
 * Searches for fixes. It tries all remedies of a workload together, then leaves out each in turn, and so finds those that
 * help only in pairs. What remains is verified in all scenarios, and with more seeds. All workloads share these runs.
 */

import { type Guesses, guessNames } from '../../story/application/application.ts';
import { contestedDisksOf, disksOf, rivalsFor } from '../../story/application/play/disks.ts';
import { chainOf } from '../../story/application/play/flows.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { hasOwnDisk } from '../../story/application/remedies/choices.ts';
import { helps, type RemedyName, remedies, remedyNames } from '../../story/application/remedies/remedies.ts';
import { stopFirst } from '../../story/application/remedies/rollouts.ts';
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
import { type CheckedApplication, TestBed } from '../setup/test-bed.ts';

/** The changes that remove a workload's losses. */
export interface VerifiedFix {
  readonly resolved: ReadonlySet<PlayedScenario>;
  readonly changes: readonly Change[];
  /** Those of them that are enough for a rollout. */
  readonly forRollout: readonly Change[];
  /** Whether a second replica alone still lost requests in a rollout. */
  readonly isReplicaUseless: boolean;
  /** Whether a single request failed in one of the verifying runs. */
  readonly hasStray: boolean;
  /** What a rollout that hung on a disk loses once it finishes, in seconds. */
  readonly remainingLoss?: number;
  /** What a dead node still costs until Kubernetes notices: the least and the most of the guesses, in seconds. */
  readonly deadNodeLoss?: readonly [number, number] | undefined;
}

/** A workload with troubles, while its fix is sought. */
interface Case {
  readonly workload: DeployedWorkload;
  readonly options: ReadonlyMap<RemedyName, readonly Change[]>;
  /** At first all scenarios with a loss that a remedy could remove. */
  readonly resolved: Set<PlayedScenario>;
  chosen: Set<RemedyName>;
  forRollout: Set<RemedyName>;
  isReplicaUseless: boolean;
  hasStray: boolean;
  deadNodeLoss?: VerifiedFix['deadNodeLoss'];
}

type Selection = (one: Case) => Iterable<RemedyName>;
type Wanted = (scenario: PlayedScenario, one: Case) => boolean;

/** What the search needs of a `ScenarioPlayer`. */
export type LossSource = Pick<ScenarioPlayer, 'measure' | 'beginStage'>;

/** A seed and the guesses with which a fix is verified. */
interface Round {
  readonly seed: number;
  readonly guesses: Guesses;
}

/** How many more seeds verify a fix under the harsh guesses. */
const furtherSeeds = 2;

/**
 * The remedies that are kept even if a run passes without them. While routes are late, a run without the hook passes
 * only if no client happens to connect to the old pod, and one without the probe if none connects to the new one. A
 * second replica only hides a strategy that allows a gap. Without a budget, a drain passes only as long as new pods
 * start before the hooks of the old ones end.
 */
const alwaysKept: readonly RemedyName[] = ['readiness', 'preStop', 'strategy', 'budget'];

/** A client that keeps its connection to a dead pod is beyond any manifest, and is reported by itself. */
const isClean = (loss: Loss | undefined) => loss?.isStuck === true || !isSignificant(loss);

export class FixSearch {
  readonly #checked: CheckedApplication;
  readonly #player: LossSource;
  readonly #seed: number;
  readonly #before: Readonly<Record<Guesses, Losses>>;
  readonly #cases = new Map<string, Case>();
  /** The workloads whose new pod waits for the disk of the old one. */
  readonly #hanging: readonly DeployedWorkload[];
  /** One for each kind of guesses, in their order, and then those with further seeds. */
  readonly #rounds: readonly Round[];

  constructor(bed: TestBed, player: LossSource, seed: number, before: Readonly<Record<Guesses, Losses>>) {
    this.#checked = bed.checked;
    this.#player = player;
    this.#seed = seed;
    this.#before = before;
    this.#rounds = [
      ...guessNames.map((guesses) => ({ seed, guesses })),
      ...Array.from({ length: furtherSeeds }, (_, i) => ({ seed: seed + i + 1, guesses: 'harsh' as const })),
    ];
    this.#hanging = bed.workloads.filter((one) => hangsOnDisk(one, bed, before.harsh.get(keyOf('rollout', one))));
    const isContested = (one: DeployedWorkload) =>
      contestedDisksOf(one, bed.workloads, bed.checked.manifests).length > 0;
    for (const workload of bed.workloads) if (!isContested(workload)) this.#admit(workload);
  }

  /** Returns the fixes by workload. */
  async search(): Promise<Map<string, VerifiedFix>> {
    this.#player.beginStage('trying fixes');
    const [recreated] = await Promise.all([this.#tryRecreate(), this.#tryAll()]);
    await this.#leaveOut();
    this.#player.beginStage('verifying fixes');
    await this.#retryWithAll(await this.#verify());
    const found = [...this.#cases].map(([name, one]): [string, VerifiedFix] => {
      const { resolved, chosen, forRollout, isReplicaUseless, hasStray, deadNodeLoss } = one;
      const changes = { changes: changesOf(one, chosen), forRollout: changesOf(one, forRollout) };
      return [name, { resolved, ...changes, isReplicaUseless, hasStray, deadNodeLoss }];
    });
    return new Map([...found, ...recreated]);
  }

  /** Returns the fixes of the rollouts that hang on a disk, and finish with the strategy Recreate. */
  async #tryRecreate(): Promise<[string, VerifiedFix][]> {
    if (this.#hanging.length === 0) return [];
    const bed = new TestBed(this.#checked, 'harsh', this.#hanging.map(stopFirst));
    const isWanted = (scenario: PlayedScenario, { name }: DeployedWorkload) =>
      scenario === 'rollout' && this.#hanging.some((one) => one.name === name);
    const losses = await this.#player.measure(bed, this.#seed, isWanted);
    return this.#hanging.flatMap((workload): [string, VerifiedFix][] => {
      const loss = losses.get(keyOf('rollout', workload));
      if (loss === undefined || loss.isUnfinished) return [];
      const changes = [stopFirst(workload)];
      const rest = { isReplicaUseless: false, hasStray: false, remainingLoss: loss.seconds };
      return [[workload.name, { resolved: new Set(['rollout']), changes, forRollout: changes, ...rest }]];
    });
  }

  #admit(workload: DeployedWorkload): void {
    // Probes and hooks would hide the gap of a single store by running two of it, each with its own data.
    const { manifests } = this.#checked;
    if (workload.role === 'store' && workload.replicas === 1) return;
    // With a disk, they would only change where the new pod happens to land.
    if (hasOwnDisk(workload, manifests) && this.#before.harsh.get(keyOf('rollout', workload))?.isUnfinished) return;
    const isTrouble = (scenario: PlayedScenario) => !isClean(this.#before.harsh.get(keyOf(scenario, workload)));
    const troubles = new Set(playedScenarios.filter(isTrouble));
    const options = new Map(
      remedyNames
        .filter((name) => [...troubles].some((scenario) => helps(name, scenario)))
        .map((name) => [name, remedies[name].changesFor({ workload, deployed: this.#checked, troubles })] as const)
        .filter(([, changes]) => changes.length > 0),
    );
    const names = [...options.keys()];
    // Only a second pod serves while the only one is gone.
    const isHopeless = (scenario: PlayedScenario) =>
      !(scenario === 'rollout' && options.has('strategy')) &&
      !options.has('replicas') &&
      workload.replicas === 1 &&
      this.#before.harsh.get(keyOf(scenario, workload))?.wasEmpty;
    const resolved = new Set(
      [...troubles].filter((scenario) => !isHopeless(scenario) && names.some((name) => helps(name, scenario))),
    );
    if (resolved.size > 0)
      this.#cases.set(workload.name, {
        workload,
        options,
        resolved,
        chosen: new Set(),
        forRollout: new Set(),
        isReplicaUseless: false,
        hasStray: false,
      });
  }

  /** Finds out which losses all remedies together remove. */
  async #tryAll(): Promise<void> {
    const hasReplicaTest: Wanted = (scenario, one) =>
      scenario === 'rollout' && one.resolved.has(scenario) && one.options.has('replicas');
    const [all, replicaOnly] = await Promise.all([
      this.#measure(
        ({ options }) => options.keys(),
        (scenario, { resolved }) => resolved.has(scenario),
      ),
      this.#measure(() => ['replicas'], hasReplicaTest),
    ]);
    for (const one of this.#cases.values()) {
      one.isReplicaUseless = isSignificant(replicaOnly.get(keyOf('rollout', one.workload)));
      this.#keepResolved(one, [all]);
    }
  }

  /** Chooses the remedies without which a loss comes back. */
  async #leaveOut(): Promise<void> {
    await Promise.all(
      remedyNames.map(async (name) => {
        // A drain needs what an eviction needs, and a budget.
        const matters: Wanted = (scenario, { options, resolved }) =>
          options.has(name) &&
          resolved.has(scenario) &&
          helps(name, scenario) &&
          (scenario !== 'drain' || name === 'budget' || !resolved.has('pod'));
        // The only remedy for a scenario is needed, as the first runs have shown.
        const isNeeded: Wanted = (scenario, { options }) =>
          alwaysKept.includes(name) || [...options.keys()].filter((one) => helps(one, scenario)).length === 1;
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

  /** Plays the chosen remedies together, and those for a rollout alone. Returns the cases whose choice has failed. */
  async #verify(): Promise<Set<Case>> {
    if (this.#cases.size === 0) return new Set();
    const hasPart = (one: Case) => one.resolved.has('rollout') && one.forRollout.size < one.chosen.size;
    const playWhole = ({ seed, guesses }: Round) =>
      seed === this.#seed
        ? this.#player.measure(this.#bedOf(chosenOf, guesses), seed)
        : this.#measure(
            chosenOf,
            (scenario, one) => isClaimed(scenario, one) && !(scenario === 'rollout' && hasPart(one)),
            guesses,
            seed,
          );
    const playPart = ({ seed, guesses }: Round) =>
      this.#measure(
        ({ forRollout }) => forRollout,
        (scenario, one) => scenario === 'rollout' && hasPart(one),
        guesses,
        seed,
      );
    const [whole, parts] = await Promise.all([
      Promise.all(this.#rounds.map(playWhole)),
      Promise.all(this.#rounds.map(playPart)),
    ]);
    const failed = new Set(this.#findHarmful(whole));
    for (const one of this.#cases.values()) {
      one.hasStray = hasStray(one, [...whole, ...parts]);
      const early = whole.flatMap((losses) => losses.get(keyOf('node', one.workload))?.untilNoticed ?? []);
      if (early.length > 0) one.deadNodeLoss = [Math.min(...early), Math.max(...early)];
      if (![...one.resolved].every((scenario) => isResolvedIn(whole, scenario, one))) failed.add(one);
      if (!isResolvedIn(parts, 'rollout', one))
        one.forRollout = new Set(failed.has(one) ? one.options.keys() : one.chosen);
    }
    return failed;
  }

  /** A choice that fails was too small, or got through by luck. With all remedies, it keeps what they fix harmlessly. */
  async #retryWithAll(failed: ReadonlySet<Case>): Promise<void> {
    for (const one of failed) one.chosen = new Set(one.options.keys());
    const whole = await Promise.all(
      this.#rounds.map(({ seed, guesses }) =>
        this.#measure(
          chosenOf,
          (scenario, one) => failed.has(one) && (seed === this.#seed || isClaimed(scenario, one)),
          guesses,
          seed,
        ),
      ),
    );
    const harmful = this.#findHarmful(whole);
    for (const one of failed) {
      one.hasStray = hasStray(one, whole);
      this.#keepResolved(one, whole);
    }
    for (const { workload } of harmful) this.#cases.delete(workload.name);
  }

  /** Returns the cases whose changes may have made a scenario worse: of the workload itself, or else of its callers. */
  #findHarmful(rounds: readonly Losses[]): Case[] {
    const after = guessNames.flatMap((guesses, i) =>
      [...(rounds[i] ?? [])].map(([key, loss]) => ({ key, loss, before: this.#before[guesses].get(key) })),
    );
    return after.flatMap(({ key, loss, before }) => {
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

  #keepResolved(one: Case, all: readonly Losses[]): void {
    for (const scenario of one.resolved) if (!isResolvedIn(all, scenario, one)) one.resolved.delete(scenario);
    if (one.resolved.size === 0) this.#cases.delete(one.workload.name);
  }

  #bedOf(selection: Selection, guesses: Guesses): TestBed {
    const changes = [...this.#cases.values()].flatMap((one) => changesOf(one, new Set(selection(one))));
    return new TestBed(this.#checked, guesses, changes);
  }

  /** What passes the harsh guesses passes the kind ones, as the verification confirms. */
  async #measure(selection: Selection, wanted: Wanted, guesses: Guesses = 'harsh', seed = this.#seed): Promise<Losses> {
    const isWanted = (scenario: PlayedScenario, name: string) => {
      const one = this.#cases.get(name);
      return one !== undefined && wanted(scenario, one);
    };
    if (![...this.#cases.keys()].some((name) => playedScenarios.some((scenario) => isWanted(scenario, name))))
      return new Map();
    const bed = this.#bedOf(selection, guesses);
    return this.#player.measure(bed, seed, (scenario, workload, pods) => {
      // A Service with pods on two nodes survives either. The first seed of the verification plays that, too.
      const isSafe =
        scenario === 'node' && !podsOf(workload, pods).some(({ node = '' }) => isWhollyOn(bed, workload, [node], pods));
      return isWanted(scenario, workload.name) && !isSafe;
    });
  }
}

const chosenOf: Selection = ({ chosen }) => chosen;

/** Further seeds repeat what a finding claims. The drain of a single replica is no finding of its own. */
function isClaimed(scenario: PlayedScenario, { workload, resolved }: Case): boolean {
  return resolved.has(scenario) && !(scenario === 'drain' && workload.replicas === 1 && resolved.has('node'));
}

function isResolvedIn(rounds: readonly Losses[], scenario: PlayedScenario, { workload }: Case): boolean {
  return rounds.every((losses) => isClean(losses.get(keyOf(scenario, workload))));
}

function hasStray({ workload, resolved }: Case, rounds: readonly Losses[]): boolean {
  const losses = rounds.flatMap((all) => [...resolved].flatMap((scenario) => all.get(keyOf(scenario, workload)) ?? []));
  return losses.some((loss) => loss.seconds > 0 && !isSignificant(loss));
}

/** Returns whether the rollout of an only pod has hung on a disk that no other workload needs. */
function hangsOnDisk(workload: DeployedWorkload, { checked, workloads }: TestBed, rollout: Loss | undefined): boolean {
  const disks = disksOf(workload, checked.manifests);
  const isOwn = disks.length > 0 && disks.every((disk) => rivalsFor(disk, workloads).length === 0);
  return rollout?.isUnfinished === true && workload.object.kind === 'Deployment' && workload.replicas === 1 && isOwn;
}

function changesOf({ options }: Case, names: ReadonlySet<RemedyName>): Change[] {
  return [...options].flatMap(([name, changes]) => (names.has(name) ? changes : []));
}
