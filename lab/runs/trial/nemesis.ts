/**
 * A nemesis, as Jepsen calls it, injects one fault after the other. It watches the run to choose the time and the target
 * of each, and adds them to the story as ordinary steps. So that story repeats the run without a nemesis.
 */

import type { Recorder } from '../../../engine/core/recorder.ts';
import { clientEventOf } from '../../../protocol/client-events.ts';
import type { Step, StoryAction } from '../../../story/format/step.ts';
import { endFault } from '../../../story/play/actions/perform-action.ts';
import type { FaultInjection } from '../../../story/play/fault-record.ts';
import type { StoryRun } from '../../../story/play/play-story.ts';
import { elapsed } from '../../../story/play/run-context.ts';
import type { RunObserver } from '../../../story/play/run-observer.ts';
import { pollIntervalMs, resolutionMs } from '../../../story/play/waits.ts';
import { formatMs, parseMs } from '../../../story/value-formats.ts';
import type { LeaderWatch } from '../coverage/leader-watch.ts';
import type { RareSteps } from '../coverage/rare-steps.ts';

/** One fault of a nemesis, and the wait for the next. */
export interface Strike {
  /** Its actions if the first member leads, if the second does, and so on. */
  readonly acts: readonly (readonly StoryAction[])[];
  /**
   * What it then waits for, at most for `timeoutMs`: another leader, a call that succeeds, or an acknowledged write. A
   * write ends each of these waits. Or it waits for a member's rare step, such as a vote.
   */
  readonly awaits: 'leader' | 'call' | 'write' | 'rare step';
  readonly restarts?: Restarts;
  readonly timeoutMs: number;
  /** How long it lasts after that. */
  readonly lingerMs: number;
  /** The time from its end to the next strike. Without it, its actions last as long as they say, beside the next ones. */
  readonly restMs?: number;
}

/** What follows a rare step at once. */
export interface Restarts {
  /** The actions for each member that may take it. */
  readonly acts: readonly (readonly StoryAction[])[];
  /** How many such steps pass first. */
  readonly skips: number;
  /** Whether the old leader restarts too. */
  readonly hitsLeader?: boolean;
}

export interface NemesisPlan {
  /** The pods, as steps name them. */
  readonly members: readonly string[];
  readonly strikes: readonly Strike[];
  /** When the first fault begins, and by when the last has ended, in ms since the start. */
  readonly fromMs: number;
  readonly untilMs: number;
}

/** What a nemesis has done. */
export interface NemesisLog {
  readonly schedule: { readonly atMs: number; act: StoryAction }[];
  /** When each strike began. */
  readonly strikesMs: number[];
  /** How long each wait took, if it ended with a new leader, or the only member served again. */
  readonly recoveriesMs: number[];
}

/** A run with the means to change its story. */
export interface SteeredRun {
  readonly run: StoryRun;
  /** Puts steps before those of the story. */
  setFirstSteps(steps: readonly Step[]): void;
  hasFailed(): boolean;
}

/** A new leader has had its votes, and has announced itself. */
const electionRoundTrips = 2;

/** Returns when a nemesis begins to look for the leader. Its run must not start from a later checkpoint. */
export function watchesFromMs({ fromMs }: NemesisPlan): number {
  return fromMs - 3000;
}

export class Nemesis implements RunObserver {
  readonly log: NemesisLog = { schedule: [], strikesMs: [], recoveriesMs: [] };
  readonly #plan: NemesisPlan;
  readonly #leaders: LeaderWatch;
  readonly #rareSteps: RareSteps;
  /** The open calls that have begun since the last strike, by client, and the kinds that have succeeded. */
  readonly #calls = new Map<number, Strike['awaits']>();
  readonly #served = new Set<Strike['awaits']>();
  #failedCalls = 0;
  #leader: string;

  constructor(plan: NemesisPlan, { leaders, rareSteps }: { leaders: LeaderWatch; rareSteps: RareSteps }) {
    this.#plan = plan;
    this.#leaders = leaders;
    this.#rareSteps = rareSteps;
    this.#leader = plan.members[0] ?? '';
  }

  begin(): Recorder {
    return {
      logged: (_address, _level, message, fields) => {
        const event = clientEventOf(message, fields);
        // A watch also ends without an error if nothing has answered.
        if (event?.is === 'invoked' && event.name !== 'watch')
          this.#calls.set(event.client, event.value === undefined ? 'call' : 'write');
        if (event?.is !== 'completed') return;
        const kind = this.#calls.get(event.client);
        if (event.error !== undefined) this.#failedCalls++;
        else if (kind !== undefined) this.#served.add(kind);
      },
    };
  }

  /** Plays a run until the last strike, or its first failure. */
  play(steered: SteeredRun): void {
    const { strikes, fromMs, untilMs } = this.#plan;
    const { context } = steered.run;
    this.#wait(steered, watchesFromMs(this.#plan) - elapsed(context));
    this.#leaders.clear();
    this.#rareSteps.learn();
    this.#wait(steered, fromMs - elapsed(context));
    for (const strike of strikes) {
      if (steered.hasFailed() || elapsed(context) + 1 > untilMs) return;
      this.#strike(steered, strike);
    }
  }

  #strike(steered: SteeredRun, strike: Strike): void {
    const { context } = steered.run;
    const { members } = this.#plan;
    const { schedule, strikesMs } = this.log;
    const atMs = Math.round(elapsed(context));
    const firstAction = schedule.length;
    this.#leader = this.#leaders.leaderOf(members) ?? this.#leader;
    strikesMs.push(atMs);
    const acts = strike.acts[members.indexOf(this.#leader)] ?? [];
    this.#rareSteps.clear();
    const lasting = acts.flatMap((act) => this.#inject(steered, atMs, act));
    const lastAction = schedule.length;
    if (strike.timeoutMs > 0 && strike.restarts) this.#restartAfterRareStep(steered, strike.timeoutMs, strike.restarts);
    else if (strike.timeoutMs > 0) this.#awaitRecovery(steered, strike);
    this.#wait(steered, Math.max(1, strike.lingerMs));
    if (strike.restMs === undefined || steered.hasFailed()) return;
    const lengthMs = Math.round(elapsed(context)) - atMs;
    for (const fault of lasting) endFault(context, fault);
    for (const action of schedule.slice(firstAction, lastAction)) action.act = lastingAtMost(action.act, lengthMs);
    this.#wait(steered, strike.restMs);
  }

  /** Returns the faults that the step will end. */
  #inject({ run, setFirstSteps }: SteeredRun, atMs: number, act: StoryAction): FaultInjection[] {
    const { faults } = run.context;
    const before = faults.length;
    const { schedule } = this.log;
    schedule.push({ atMs, act: lastingAtMost(act, this.#plan.untilMs - atMs) });
    setFirstSteps(schedule.map((one) => ({ at: formatMs(one.atMs), ...one.act })));
    run.runStep(schedule.length - 1);
    return act.for === undefined ? [] : faults.slice(before);
  }

  #restartAfterRareStep(steered: SteeredRun, timeoutMs: number, { acts, skips, hitsLeader }: Restarts) {
    const { members, untilMs } = this.#plan;
    const findPod = () => this.#rareSteps.pods.filter((pod) => members.includes(pod))[skips];
    this.#wait(steered, timeoutMs, () => findPod() !== undefined);
    // What it has sent must leave its node first.
    this.#wait(steered, 2);
    const atMs = Math.round(elapsed(steered.run.context));
    const pod = findPod();
    if (pod === undefined || steered.hasFailed() || atMs + 1 > untilMs) return;
    for (const one of new Set([pod, ...(hitsLeader ? [this.#leader] : [])]))
      for (const act of acts[members.indexOf(one)] ?? []) this.#inject(steered, atMs, act);
  }

  #awaitRecovery(steered: SteeredRun, { awaits, timeoutMs }: Strike): void {
    const { members } = this.#plan;
    const leaders = this.#leaders;
    const fromMs = elapsed(steered.run.context);
    for (const known of [leaders, this.#calls, this.#served]) known.clear();
    const failedCalls = this.#failedCalls;
    let counted = leaders.count;
    let hasChanged = false;
    const isOver = () => {
      if (leaders.count > counted)
        hasChanged ||= (leaders.leaderOf(members, electionRoundTrips) ?? this.#leader) !== this.#leader;
      counted = leaders.count;
      return this.#served.has('write') || (hasChanged && (awaits === 'leader' || this.#served.has(awaits)));
    };
    this.#wait(steered, timeoutMs, isOver);
    if (isOver() && (hasChanged || (members.length === 1 && this.#failedCalls > failedCalls)))
      this.log.recoveriesMs.push(elapsed(steered.run.context) - fromMs);
  }

  /** Each wait ends on a whole ms, after all events of that instant, as the wait of a step does. */
  #wait({ run, hasFailed }: SteeredRun, ms: number, isOver?: () => boolean): void {
    const { context } = run;
    const endMs = Math.min(Math.round(elapsed(context) + ms), this.#plan.untilMs);
    const leftMs = () => endMs - elapsed(context);
    while (leftMs() >= resolutionMs && !hasFailed() && !isOver?.()) {
      // Nothing can change before the next event.
      const idleMs = isOver ? Math.ceil(context.engine.nextAt() - context.engine.now()) : pollIntervalMs;
      context.passTime(Math.min(leftMs(), Math.max(1, idleMs), pollIntervalMs));
    }
  }
}

function lastingAtMost(act: StoryAction, ms: number): StoryAction {
  return parseMs(act.for ?? '0') > ms ? { ...act, for: formatMs(ms) } : act;
}
