/** Generates the schedules that aim at the user's workloads, and learns from their runs. */

import { getOrCreate } from '../../protocol/memoize.ts';
import type { Activity, UserProcess } from '../coverage/activity.ts';
import type { StoryAction } from '../story/format/step.ts';
import type { PreparedStory } from '../story/prepared-story.ts';
import { Aim, reaches } from './aim.ts';
import { hitBy, withinLimit } from './fault-limit.ts';
import { drawHint, hintsOf } from './hints.ts';
import { type KnownMoment, MomentCorpus } from './moment-corpus.ts';
import type { RandomChoice } from './random-choice.ts';
import { endOf, horizonOf, inOrder, type ScheduleCandidate, type ScheduledAction } from './schedule.ts';
import { drawFault, type FaultTargets, mayPowerOff } from './workload-faults.ts';

/** A run without faults. */
interface CalmRun {
  readonly seed: number;
  readonly processes: readonly UserProcess[];
  /** When all have started. The runs of its seed begin from this saved moment. */
  readonly startedMs: number;
}

/** What an exploration has done to a workload. */
export interface WorkloadReach {
  readonly workload: string;
  /** One of `reaches`. */
  readonly reach: number;
  /** Its messages and writes in the first run, which has no faults. */
  readonly counts: UserProcess['counts'];
  faults: number;
  /** Whether one of its nodes had nothing that must be spared. */
  canLosePower: boolean;
}

/** After so many runs the cluster gets another seed, and with it another placement and another leader. */
const runsPerSeed = 30;
/** A beginning that is longer than the saved one by this many ms is saved too, and serves several runs. */
const [worthSavingMs, runsPerMoment] = [8000, 3];
/** The engine counts µs. */
const instantMs = 0.001;

/** Generates schedules for one base story. It needs the run without faults first. */
export class WorkloadSchedules {
  readonly corpus = new MomentCorpus();
  readonly workloads = new Map<string, WorkloadReach>();
  readonly #random: RandomChoice;
  readonly #aim: Aim;
  readonly #hints: readonly StoryAction[];
  readonly #horizonMs: number;
  readonly #isGuided: boolean;
  readonly #users = { write: new Set<string>(), api: new Set<string>() };
  /** By seed, the latest last. */
  readonly #calmRuns = new Map<number, CalmRun>();
  readonly #waiting: ScheduleCandidate[] = [];
  #drawn = 0;

  constructor(world: Pick<PreparedStory, 'story' | 'manifests'>, random: RandomChoice, isGuided: boolean) {
    this.#random = random;
    this.#aim = new Aim(world);
    this.#hints = hintsOf(world.story);
    this.#horizonMs = horizonOf(world.story);
    this.#isGuided = isGuided;
  }

  /** Whether anything that has run may have a fault. */
  get hasTargets(): boolean {
    return [...this.workloads.values()].some(({ reach }) => reach >= reaches.disturbed);
  }

  /** Returns the next schedule to try. */
  next(): ScheduleCandidate {
    const random = this.#random;
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) return waiting;
    const calm = [...this.#calmRuns.values()].at(-1);
    if (calm === undefined || ++this.#drawn % runsPerSeed === 0) return { schedule: [], seed: 1 + random.below(1e6) };
    const known = this.#isGuided && random.chance(0.75) ? this.corpus.draw(random, random.chance(0.6)) : undefined;
    return known === undefined ? this.#generate(calm) : this.#branch(known);
  }

  /** Learns from a run. Returns the number of new behaviours. */
  learn(candidate: ScheduleCandidate, activity: Activity, hasPassed: boolean): number {
    const { schedule, seed } = candidate;
    const { processes } = activity;
    this.#aim.learn(processes);
    for (const { workload, counts } of processes)
      for (const use of ['write', 'api'] as const) if (counts[use] > 0) this.#users[use].add(workload);
    if (schedule.length === 0 && candidate.sharedMs === undefined) {
      const startsMs = processes.map(({ fromMs }) => fromMs).filter((ms) => ms < this.#horizonMs / 2);
      this.#calmRuns.set(seed, { seed, processes, startedMs: Math.ceil(Math.max(0, ...startsMs)) + 1000 });
    }
    this.#count(candidate, processes);
    // A failed run is not continued: most of its neighbours fail for the same reason.
    return this.corpus.add(
      candidate,
      activity,
      ({ process, atMs }) => hasPassed && atMs < this.#horizonMs + 60_000 && this.#isTarget(process),
    );
  }

  #count({ schedule }: ScheduleCandidate, processes: readonly UserProcess[]): void {
    const isFirst = this.workloads.size === 0;
    const targets = this.#targetsOf(processes);
    for (const process of processes.filter((one) => !this.#aim.isOfCluster(one))) {
      const { workload, node, counts } = process;
      const known = getOrCreate(this.workloads, workload, () => {
        const counts = { answer: 0, call: 0, api: 0, write: 0 };
        return { workload, reach: this.#aim.reachOf(process), counts, faults: 0, canLosePower: false };
      });
      if (isFirst) for (const kind of ['answer', 'call', 'api', 'write'] as const) known.counts[kind] += counts[kind];
      known.faults += schedule.filter(({ act }) => hitBy(act, [process]).length > 0).length;
      known.canLosePower ||= node !== undefined && mayPowerOff(targets, node);
    }
  }

  #isTarget(process: UserProcess): boolean {
    return this.#aim.reachOf(process) >= reaches.disturbed;
  }

  /** A container that has crashed is among the processes, since it is restarted under the same name. */
  #targetsOf(all: readonly UserProcess[], atMs?: number): FaultTargets {
    const processes = all.filter(({ fromMs, untilMs }) => atMs === undefined || (fromMs <= atMs && atMs < untilMs));
    return { random: this.#random, aim: this.#aim, processes, users: this.#users };
  }

  /** Returns faults at random times. */
  #generate({ seed, processes, startedMs }: CalmRun): ScheduleCandidate {
    const random = this.#random;
    // Most runs are short. Some programs do things late, or check their results only at the end.
    const isWhole = random.chance(0.15);
    const atMs = startedMs + 1000 + random.below(isWhole ? Math.max(1, this.#horizonMs - startedMs - 15_000) : 8000);
    const actions = this.#follow(processes, [], atMs, 2 + random.below(4));
    return { schedule: this.#limit(actions, processes), seed, sharedMs: startedMs, ...(isWhole && { isWhole }) };
  }

  /** Returns a run that is the same until a moment, and has a fault just before or after it. */
  #branch({ moment, before, seed, processes }: KnownMoment): ScheduleCandidate {
    const random = this.#random;
    const { startedMs = 0 } = this.#calmRuns.get(seed) ?? {};
    const isSaved = moment.atMs > startedMs + worthSavingMs || (before[0]?.atMs ?? startedMs) < startedMs;
    const sharedMs = isSaved ? Math.floor(moment.atMs) - 1 : moment.atMs > startedMs + 1 ? startedMs : 0;
    const [first, ...others] = Array.from({ length: isSaved ? runsPerMoment : 1 }, () => {
      // A link decides on a message when it is sent.
      const isSent = moment.kind === 'call' || moment.kind === 'answer';
      const atMs =
        Math.round((moment.atMs + (random.chance(isSent ? 0.7 : 0.4) ? -instantMs : instantMs)) * 1000) / 1000;
      const targets = this.#targetsOf(processes, moment.atMs);
      const near = [moment.process, ...(moment.peer ? [moment.peer] : [])];
      const acts = random.chance(0.75) ? drawFault(targets, moment.process, moment) : this.#drawAny(targets, near);
      const aimed = acts.map((act) => ({ atMs, act }));
      const actions = this.#follow(processes, aimed, atMs, random.oneOf([0, 1, 1, 2]) ?? 0, near);
      return { schedule: this.#limit([...before, ...actions], processes), seed, sharedMs };
    });
    this.#waiting.push(...others);
    return first as ScheduleCandidate;
  }

  /** Adds faults, each during or soon after the one before: faults interact when one meets the effects of another. */
  #follow(
    processes: readonly UserProcess[],
    earlier: readonly ScheduledAction[],
    fromMs: number,
    count: number,
    near: readonly UserProcess[] = [],
  ): ScheduledAction[] {
    const random = this.#random;
    const actions = [...earlier];
    for (let i = 0; i < count; i++) {
      const last = actions.at(-1);
      const atMs =
        last === undefined ? fromMs : Math.ceil(random.chance(0.5) ? endOf(last) : last.atMs) + random.ms(100, 5000);
      // What this run has after its first fault is not known.
      const targets = this.#targetsOf(processes, fromMs);
      actions.push(...this.#drawAny(targets, near).map((act) => ({ atMs, act })));
    }
    return actions;
  }

  /** Returns a fault of any process, more often of those that are `near`, or one of the story's own. */
  #drawAny(targets: FaultTargets, near: readonly UserProcess[]): StoryAction[] {
    const random = this.#random;
    const hint = random.chance(0.4) ? random.oneOf(this.#hints) : undefined;
    const hinted = hint && drawHint(targets, hint);
    if (hinted !== undefined) return [hinted];
    const isNear = near.length > 0 && random.chance(0.5);
    const process = random.oneOf((isNear ? near : targets.processes).filter((one) => this.#isTarget(one)));
    return process === undefined ? [] : drawFault(targets, process);
  }

  #limit(actions: readonly ScheduledAction[], processes: readonly UserProcess[]): ScheduleCandidate['schedule'] {
    return withinLimit(inOrder(actions), processes, this.#aim.atOnce);
  }
}
