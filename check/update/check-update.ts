/** Checks the way from the base of a pull request to its head, and back. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { Guesses } from '../../story/application/application.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import type { WiringMistake } from '../mistakes/mistake.ts';
import { stoppedPartsOf } from '../report/base.ts';
import type { CheckReport, DeployOutcome } from '../report/check-report.ts';
import { ScenarioPlayer } from '../scenarios/scenario-player.ts';
import type { CheckInput } from '../start/check-input.ts';
import { repairApplication } from '../start/repaired-application.ts';
import { findWorkingPart } from '../start/working-part.ts';
import { AutoscalerCheck } from './autoscalers.ts';
import { describeHang, findMissing } from './deployment-steps.ts';
import { type DeploymentReport, findingsOfHarms, type Harm, notSimulated } from './harm.ts';
import { findLostRequests } from './lost-requests.ts';
import { findNewNeeds } from './new-needs.ts';
import { findLeftBehind } from './pruned-objects.ts';
import { findRefusals, type Refusals } from './refusals.ts';
import { idOf, mention, type Release, type ReleaseInput, readRelease } from './release.ts';
import { type Transition, transitionOf } from './transition.ts';
import { lostSecondsOf, UpdatePlayer, type UpdateRun } from './update-player.ts';

/** What the checks of both sides have shown. */
type SideReports = Readonly<
  Record<
    'base' | 'head',
    Pick<CheckReport, 'verdict' | 'cluster' | 'seed' | 'results' | 'findings' | 'questions' | 'leftOut'>
  >
>;

/** Returns what deploying the head over the running base does. */
export async function checkUpdate(
  head: CheckInput,
  base: ReleaseInput,
  reports: SideReports,
): Promise<DeploymentReport> {
  const releases = [readRelease(base), readRelease(head)] as const;
  const [before, after] = releases.map(({ objects, hooks }) =>
    [...objects.values(), ...hooks].map(({ object }) => object),
  );
  if (deepEqual(before, after)) return {};
  const check = new UpdateCheck(head, base, releases, reports);
  const simulated = await check.simulate().catch((error) => notSimulated('update', error, head));
  const [from, to] = releases;
  const kept = to.deployer.prunes
    ? []
    : [...from.objects].flatMap(([id, one]) => (to.objects.has(id) ? [] : mention(one)));
  return {
    ...(check.isRefused && { updates: [{ deployer: to.deployer.tool, end: 'refused' }] }),
    ...simulated,
    found: findingsOfHarms('update', check.harms, head),
    warnings: check.warnings,
    assumptions:
      kept.length > 0
        ? [`${to.deployer.tool} does not prune here, so the update leaves ${listWords(kept, 3)} in the cluster.`]
        : [],
  };
}

/** Collects the harms of an update: first those that need no pods, so that they are known whatever else fails. */
class UpdateCheck {
  readonly harms: Harm[] = [];
  readonly warnings: string[] = [];
  readonly #head: CheckInput;
  readonly #base: ReleaseInput;
  readonly #releases: readonly [Release, Release];
  readonly #reports: SideReports;
  readonly #refusals: Refusals;

  constructor(head: CheckInput, base: ReleaseInput, releases: readonly [Release, Release], reports: SideReports) {
    this.#head = head;
    this.#base = base;
    this.#releases = releases;
    this.#reports = reports;
    this.#refusals = findRefusals(...releases, [...base.manifests, ...head.manifests]);
    this.#add(this.isRefused ? this.#refusals : findLeftBehind(base, head, releases));
    this.harms.push(...this.#refusals.questions);
    const absent = new Set(findNewNeeds(...releases).map((need) => mention(need)));
    if (absent.size > 0)
      this.warnings.push(`New pods start only if the cluster already has ${listWords([...absent], 3)}.`);
  }

  get isRefused(): boolean {
    return this.#refusals.harms.length > 0;
  }

  /** @throws BrokenRun */
  async simulate(): Promise<DeploymentReport> {
    const { cluster, seed } = this.#reports.head;
    const skipped = { notTried: ['The update under traffic: the application has to work before and after it.'] };
    const base = repairApplication({ ...this.#base, cluster });
    const head = repairApplication({ ...this.#head, cluster });
    if (!bothSidesWork(this.#reports) || hasNewRepair(base.seen, head.seen)) return skipped;
    const runner = new ScenarioPlayer(this.#head.play, this.#head.onProgress ?? (() => {}));
    runner.beginStage('applying the change');
    const { playable, broken } = await findWorkingPart(base.checked, runner, seed);
    if (playable === undefined) return skipped;
    const sides = Object.values(this.#reports);
    const leftOut = [...broken.filter(({ flow }) => !flow), ...sides.flatMap((one) => one.leftOut ?? [])];
    const leftOutNames = leftOut.map(({ name }) => name);
    const transition = transitionOf(playable.bed.checked, head.checked, leftOutNames);
    const playerWith = (guesses: Guesses) => new UpdatePlayer(transition, this.#releases, guesses, runner, seed);
    const player = playerWith('harsh');
    const run = await player.update(this.#refusals);
    if (run !== undefined) {
      this.#addHang(player, run);
      const usual = sides.flatMap(({ results }) => results);
      const playKindly = () => playerWith('kind').update(this.#refusals);
      this.#add({ harms: await findLostRequests(player, run, usual, playKindly) });
    }
    const autoscalers = new AutoscalerCheck(player.from.bed, player.to.release.deployer, runner, seed);
    if (!this.isRefused) this.#add(await autoscalers.findHarmsOf(player.to.bed));
    const back = this.#refusalsOfRollback();
    if (run === undefined) return {};
    const update = outcomeOf(run, this.#refusals, transition);
    const rollback = outcomeOf(await player.rollBack(run, back), back, transition, run.trial.virtualMs);
    return {
      updates: [{ deployer: player.to.release.deployer.tool, ...update, rollback }],
      notTried: describeDroppedEntries(playable.bed.checked.flows, transition),
    };
  }

  #add({ harms, warnings = [] }: { harms: readonly Harm[]; warnings?: readonly string[] }): void {
    this.harms.push(...harms);
    this.warnings.push(...warnings);
  }

  #addHang(player: UpdatePlayer, run: UpdateRun): void {
    const { stuck, trial } = run;
    if (stuck === undefined) return;
    const harm = describeHang('This update', stuck, player.to, trial);
    const id = idOf(stuck.subject);
    const name = player.from.bed.workloads.find(({ manifest }) => idOf(manifest) === id)?.name;
    // Whether a pod finds a node or its disk depends on the cluster, and the base has been deployed with that risk.
    const isOld =
      findMissing(stuck, player.to) === undefined &&
      trial.pods?.some(({ owner, isReady }) => owner === id && !isReady) === true &&
      this.#reports.base.results.some(({ key, isLasting }) => key === `rollout/${name}` && isLasting);
    this.harms.push({ ...harm, isOld, story: player.storyOf(run, harm.headline) });
  }

  #refusalsOfRollback(): Refusals {
    const [from, to] = this.#releases;
    const refused = this.#refusals.harms.map(({ subject }) => idOf(subject));
    const objects = new Map([...to.objects].filter(([id]) => !refused.includes(id)));
    const back = findRefusals({ ...to, objects, hooks: [] }, from, [...this.#head.manifests, ...this.#base.manifests]);
    this.warnings.push(
      ...back.harms.map(
        ({ subject, explanation }) => `A rollback of ${mention(subject)} would be refused: ${explanation}`,
      ),
    );
    return back;
  }
}

/** What already failed to start in the base is left out, and does not count here. */
function bothSidesWork({ base, head }: SideReports): boolean {
  if (base.verdict === 'not-judged' || head.verdict === 'not-judged') return false;
  return stoppedPartsOf(head).every(({ key }) => stoppedPartsOf(base).some((one) => one.key === key));
}

/** The repair of a new mistake would be deployed as a part of the change. */
function hasNewRepair(base: readonly WiringMistake[], head: readonly WiringMistake[]): boolean {
  const repairedIn = (mistakes: readonly WiringMistake[]) =>
    mistakes.filter(({ repairs }) => repairs).map(({ workload }) => workload.name);
  return repairedIn(head).some((name) => !repairedIn(base).includes(name));
}

function outcomeOf(run: UpdateRun, refusals: Refusals, { flows }: Transition, sinceMs = 0): DeployOutcome {
  const end = endOf(run, refusals);
  if (flows.length === 0) return { end };
  return { end, lostSeconds: Math.max(...flows.map((flow) => lostSecondsOf(run, flow, sinceMs))) };
}

function endOf({ stuck }: UpdateRun, { harms }: Refusals): DeployOutcome['end'] {
  if (harms.length > 0 && !stuck?.holdsUpWaves) return 'refused';
  return stuck ? 'hangs' : 'completes';
}

function describeDroppedEntries(before: readonly Flow[], { flows }: Transition): string[] {
  return before
    .filter((flow) => !flow.parent && !flows.includes(flow))
    .map(({ service }) => `Requests to ${service} during the update: clients no longer enter there.`);
}
