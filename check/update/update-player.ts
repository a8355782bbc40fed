/** Runs the base under traffic, deploys the head over it, and rolls back. */

import { type Manifest, readLocated } from '../../cluster/manifests/manifests.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { Guesses } from '../../story/application/application.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import { programOf } from '../../story/application/play/programs.ts';
import { findWorkloads } from '../../story/application/play/workloads.ts';
import type { Step } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import { hasFailed } from '../../story/verdict.ts';
import { readyEarlyMs, routeLag, usualRate, warmUpMs } from '../scenarios/scenario.ts';
import { BrokenRun, hasOnlyTimedOut, type ScenarioPlayer } from '../scenarios/scenario-player.ts';
import { type Plot, TestBed, visitorTimeoutMs } from '../setup/test-bed.ts';
import {
  type DeployerWait,
  type DeploymentSteps,
  type LiveObjects,
  stepsOfWaves,
  stuckIndexOf,
} from './deployment-steps.ts';
import type { Refusals } from './refusals.ts';
import { idOf, isTask, type Release } from './release.ts';
import { isProvider } from './secret-providers.ts';
import { isRolled, SimulatedRelease } from './simulated-release.ts';
import type { Transition } from './transition.ts';
import { untilRefusal, wavesOf } from './waves.ts';

/** A deployment that has been simulated. */
export interface UpdateRun {
  readonly plot: Plot;
  readonly trial: Trial;
  /** Where it hangs. */
  readonly stuck: DeployerWait | undefined;
  /** What the cluster has at its end. */
  readonly live: LiveObjects;
}

/** Returns the seconds of traffic that a flow has lost since some time. A single request does not count. */
export function lostSecondsOf({ trial }: UpdateRun, { name }: Flow, sinceMs = 0): number {
  const lost = trial.measures.traffic.find((one) => one.name === name)?.lost ?? [];
  const count = lost.reduce((sum, [second, failed]) => sum + (second * 1000 >= sinceMs ? failed : 0), 0);
  return count > 1 ? count / usualRate : 0;
}

/** One update under one kind of guesses. */
export class UpdatePlayer {
  readonly from: SimulatedRelease;
  readonly to: SimulatedRelease;
  readonly #bed: TestBed;
  readonly #transition: Transition;
  readonly #player: ScenarioPlayer;
  readonly #seed: number;

  constructor(
    transition: Transition,
    [from, to]: readonly [Release, Release],
    guesses: Guesses,
    player: ScenarioPlayer,
    seed: number,
  ) {
    this.#transition = transition;
    this.#player = player;
    this.#seed = seed;
    const { base, head, routes } = transition;
    const workloads = [base, head].flatMap(({ application, manifests }) => findWorkloads(application, manifests));
    // The ports of a program are partly guessed from its Services. One that stays has those of both sides.
    const portsOf = (name: string) => [
      ...new Set(workloads.flatMap((one) => (one.name === name && programOf(one, guesses).ports) || [])),
    ];
    const programs = new Map(
      workloads.flatMap(({ name, manifest }) =>
        isRolled(idOf(manifest), from, to) ? [] : [[name, { ports: portsOf(name) }]],
      ),
    );
    const simulated = (side: 'base' | 'head', release: Release, before?: SimulatedRelease) => {
      const own = [...routes.values()].map((route) => route[side]);
      const objects = new Map([...release.objects, ...own.map((one) => [idOf(one), one] as const)]);
      return new SimulatedRelease(
        { ...release, objects },
        new TestBed(transition[side], guesses, [], programs, (all) => [...all, ...own]),
        before,
      );
    };
    this.from = simulated('base', from);
    this.to = simulated('head', to, this.from);
    this.#bed = new TestBed(base, guesses, [], undefined, () => objectsAtStart(this.from));
  }

  /** Deploys the head. Returns undefined if that changes nothing that is simulated. @throws BrokenRun */
  async update(refusals: Refusals): Promise<UpdateRun | undefined> {
    const live = new Map(this.#bed.objects.map((one) => [idOf(one), one.object]));
    const planned = plan(this.from.release, this.to, this.to.release, live, refusals);
    if (planned.steps.length === 0) return undefined;
    const say = [
      `${this.to.release.deployer.tool} deploys the change.`,
      ...refusals.harms.map(({ headline }) => headline),
    ].join(' ');
    return this.#deploy('the update', [this.#start(), ...routeLag(this.#bed), { say }], planned);
  }

  /** Deploys the base again after an update, however far that has come. @throws BrokenRun */
  rollBack({ plot, trial, live, stuck }: UpdateRun, refusals: Refusals): Promise<UpdateRun> {
    const { release } = this.from;
    const done = plot.story.slice(0, stuck && stuckIndexOf(trial));
    // helm rollback runs none of the hooks of an upgrade.
    const former = release.deployer.tool === 'Helm' ? { ...release, hooks: [] } : release;
    const turn = { at: formatMs(Math.ceil(trial.virtualMs / 1000) * 1000), say: 'The change is rolled back.' };
    return this.#deploy(
      'the update and its rollback',
      [...done, turn],
      plan(this.to.release, this.from, former, live, refusals),
    );
  }

  /** Returns the text of a run's story. */
  storyOf({ plot }: UpdateRun, about: string): string {
    const expect = plot.traffic.length > 0 && { expect: [{ traffic: { success: '100%' }, say: 'no request fails' }] };
    return this.#bed.write({ ...plot, about, ...expect }, this.#seed);
  }

  #start(): Step {
    return { at: formatMs(this.#bed.checked.readyMs + warmUpMs) };
  }

  async #deploy(name: string, before: readonly Step[], { steps, waits, live }: DeploymentSteps): Promise<UpdateRun> {
    const bed = this.#bed;
    const traffic = this.#transition.flows.map((flow) => {
      const route = this.#transition.routes.get(flow.entry.service)?.base.object.metadata;
      return {
        ...bed.trafficOf(flow, usualRate),
        from: formatMs(bed.checked.readyMs),
        ...(route && { to: `http://${route.name}.${route.namespace}${flow.path}` }),
      };
    });
    const startMs = Math.max(0, ...[...bed.workloads, ...this.to.bed.workloads].map((one) => readyEarlyMs(bed, one)));
    const settled = { after: formatMs(Math.ceil((2 * startMs) / 1000) * 1000 + 2 * visitorTimeoutMs) };
    const plot = { name, traffic, story: [...before, ...steps, settled] };
    const trial = await this.#play(plot);
    const stuck = waits.get(plot.story[stuckIndexOf(trial)]);
    if (hasFailed(trial) && stuck === undefined) throw new BrokenRun({ bed, plot }, trial);
    return { plot, trial, stuck, live: stuck?.live ?? live };
  }

  async #play(plot: Plot): Promise<Trial> {
    const trial = await this.#player.play(this.#bed.jobOf(plot), this.#seed);
    if (!hasOnlyTimedOut(trial)) throw new BrokenRun({ bed: this.#bed, plot }, trial);
    return trial;
  }
}

/** Returns what the cluster has before the update. The tasks of the base have ended by then. */
function objectsAtStart(from: SimulatedRelease): Manifest[] {
  const running = [...from.release.hooks, ...from.release.objects.values()].flatMap((one): Manifest[] => {
    const object = isTask(one) ? undefined : from.objectOf(one);
    if (object === undefined) return [];
    // A stand-in has another kind than the manifest that it is made from.
    return isProvider(one) ? [...readLocated([{ ...one, value: object }]).manifests] : [{ ...one, object }];
  });
  const byId = new Map([...from.surroundings, ...running].map((one) => [idOf(one), one]));
  return [...byId.values()];
}

function plan(
  before: Release,
  to: SimulatedRelease,
  release: Release,
  live: LiveObjects,
  { harms, recreated }: Refusals,
): DeploymentSteps {
  const waves = harms.some(({ stopsAll }) => stopsAll) ? [] : wavesOf(release, before);
  return stepsOfWaves(
    untilRefusal(
      waves,
      harms.map(({ subject }) => subject),
      release,
    ),
    to,
    live,
    recreated,
  );
}
