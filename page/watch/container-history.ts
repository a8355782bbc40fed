/** What the containers of a run have logged, and the machines inside them: at any moment, also after their end. */

import { composeLog } from '../../actors/node/container/app/log-lines.ts';
import { readableLine } from '../../actors/node/container/app/request-line.ts';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { ShownContainer } from '../snapshot/page-messages.ts';
import { groupOf } from '../snapshot/selected-address.ts';
import { machinesAfter, summarizeSteps, type TimedStep } from './program-machines.ts';
import { RecentKeys } from './recent-keys.ts';
import { isContainer, shownContainer, unknownContainer } from './shown-containers.ts';

/** What a log is made of. */
type LoggingState = Pick<AppContainerState, 'input' | 'plan' | 'log' | 'startedAt' | 'programs'>;

/** A container from one start to its end. Times are ms since the start of the run. */
interface ContainerRun {
  readonly fromMs: number;
  /** The actor's own state while it runs, and then a copy. Undefined before its first step. */
  state?: LoggingState;
  /** When its process started; undefined until then. */
  startedMs?: number;
  endedMs?: number;
  /** Whether the beginning of its log was dropped at its end. */
  isCut?: boolean;
  steps: TimedStep[];
  /** Before this time, only a summary of the steps is kept. */
  stepsFromMs: number;
}

/** What is kept: runs of a container, lines of an ended run, steps of a run, and pods that are gone. */
const runsMax = 20;
const linesMax = 1000;
const stepsMax = 10_000;
const gonePodsMax = 500;

const dropped = 'Its log of this time is no longer kept.';

/** Follows the containers of an engine. It changes nothing in the run. */
export class ContainerHistory implements Recorder {
  readonly #engine: Pick<Engine, 'epochMs' | 'now' | 'selfOf' | 'summarizeActor'>;
  /** By the pod, and then by the address of the container. */
  readonly #pods = new Map<string, Map<string, ContainerRun[]>>();
  readonly #running = new Map<string, ContainerRun>();
  readonly #gonePods = new RecentKeys<string>(gonePodsMax);

  constructor(engine: Pick<Engine, 'epochMs' | 'now' | 'selfOf' | 'summarizeActor'>) {
    this.#engine = engine;
  }

  readonly spawned = ({ address }: { readonly address: string }, atMs: number): void => {
    if (!isContainer(address)) return;
    const run = { fromMs: atMs - this.#engine.epochMs, steps: [], stepsFromMs: 0 };
    const containers = this.#pods.getOrInsertComputed(groupOf(address), () => new Map<string, ContainerRun[]>());
    containers.set(address, [...(containers.get(address) ?? []), run].slice(-runsMax));
    this.#running.set(address, run);
  };

  readonly stepped: NonNullable<Recorder['stepped']> = (address, _event, _isAnswered, _state, atMs) => {
    const run = this.#running.get(address);
    if (run === undefined || run.startedMs !== undefined) return;
    if (this.#engine.summarizeActor(address) !== undefined)
      run.state = this.#engine.selfOf(address).state as AppContainerState;
    if (run.state?.startedAt) run.startedMs = atMs - this.#engine.epochMs;
  };

  readonly reported: NonNullable<Recorder['reported']> = (address, evidence, atMs) => {
    const run = this.#running.get(address);
    if (run === undefined || evidence.type !== 'statechart.stepped') return;
    const count = run.steps.push({ atMs: atMs - this.#engine.epochMs, step: evidence });
    if (count % stepsMax !== 0) return;
    const older = run.steps.splice(0, count - stepsMax / 2);
    run.steps = [...summarizeSteps(older), ...run.steps];
    run.stepsFromMs = older.at(-1)!.atMs;
  };

  readonly ended: NonNullable<Recorder['ended']> = ({ address, kind }, atMs) => {
    if (kind === 'pause') this.#forgetOldest(groupOf(address));
    const run = this.#running.get(address);
    if (run === undefined) return;
    this.#running.delete(address);
    run.endedMs = atMs - this.#engine.epochMs;
    if (run.state === undefined) return;
    const { input, plan, log = [], startedAt } = run.state;
    run.state = { input, plan, log: log.slice(-linesMax), startedAt, programs: undefined };
    run.isCut = log.length > linesMax;
  };

  /** Returns the containers of an actor's pod, each with its latest run at a time in ms since the start. */
  containersAt(address: string, atMs: number): ShownContainer[] {
    return [...(this.#pods.get(groupOf(address)) ?? [])].flatMap(([container, runs]) => {
      const run = runs.findLast(({ fromMs }) => fromMs <= atMs);
      if (run === undefined) return runs.length === runsMax ? unknownContainer(container, dropped) : [];
      return this.#show(container, run, atMs) ?? [];
    });
  }

  #show(address: string, run: ContainerRun, atMs: number): ShownContainer | undefined {
    const { state, startedMs = run.fromMs, endedMs = Number.POSITIVE_INFINITY } = run;
    if (state === undefined) return undefined;
    const { input, plan, log = [], startedAt } = state;
    const isLatest = atMs >= Math.min(endedMs, this.#engine.now() - this.#engine.epochMs);
    const untilMs = Math.min(atMs, endedMs) - startedMs;
    // Lines have the times of their machine's clock, which a fault may set.
    const count = isLatest ? log.length : log.findLastIndex(({ at }) => at <= startedAt + untilMs) + 1;
    if (count === 0 && run.isCut) return unknownContainer(address, dropped);
    const lines = log.slice(Math.max(0, count - linesMax), count).map(readableLine);
    const facts = { config: input.config, image: input.workload, servesFromMs: plan?.servesFromMs, startedAt, untilMs };
    // What a program knew earlier is not kept.
    const known = isLatest ? state : { input, plan, programs: undefined };
    const shown = shownContainer(known, startedAt === 0 ? lines : composeLog(facts, lines));
    if (run.steps.length === 0 || atMs < run.stepsFromMs || atMs >= endedMs) return shown;
    return { ...shown, machines: machinesAfter(run.steps.filter((step) => step.atMs <= atMs)) };
  }

  /** A pod whose sandbox has ended may get another one. */
  #forgetOldest(pod: string): void {
    const oldest = this.#gonePods.add(pod) ?? '';
    const addresses = [...(this.#pods.get(oldest)?.keys() ?? [])];
    if (!addresses.some((address) => this.#running.has(address))) this.#pods.delete(oldest);
  }
}
