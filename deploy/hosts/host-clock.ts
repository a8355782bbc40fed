/**
 * Keeps a host's engine on the cluster's clock, and answers the requests of `control-clock.ts`. Leases and fencing do not
 * depend on this clock.
 */

import type { Engine } from '../../engine/engine.ts';
import { every } from '../../engine/event-loop/clock.ts';
import { longSleepMs, SleepWatch } from '../../engine/event-loop/sleep-watch.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { type StepGoal, type TimeAnswer, watchGoal } from '../live/time-control.ts';
import { clockOf, clusterTimeOf, speedOf } from './cluster-clock.ts';
import type { ClusterClock } from './cluster-document.ts';
import type { Membership } from './membership.ts';
import type { Slowdown } from './speed-meter.ts';

/** A request to one host. */
export type ClockRequest =
  /** Reads the cluster's document, which may have a new clock. */
  | { readonly do: 'read' }
  /** Lets a paused host run up to a time, as fast as it can. */
  | { readonly do: 'advance'; readonly untilMs: number; readonly goal: StepGoal };

/** The answer of a host. Times are in ms since the Unix epoch. */
export interface HostTime extends Pick<TimeAnswer, 'message'> {
  /** The time of its actors, and that of its machine. */
  readonly nowMs: number;
  readonly wallMs: number;
  readonly isPaused: boolean;
  readonly slowdown?: Slowdown | undefined;
  /** When its next event is due; `nowMs` if it has just sent messages to other hosts. Absent without any event. */
  readonly nextMs?: number;
  /** Whether the goal of a step was reached here; absent if the goal's actor is not on this host. */
  readonly isReached?: boolean;
}

/** The options of a host's clock. */
export interface HostClockOptions {
  readonly engine: Engine;
  readonly membership: Pick<Membership, 'document' | 'clock' | 'refresh' | 'setClockAhead'>;
  /** How far the wall clocks of the other hosts are ahead of this machine's. */
  readonly wallOffsetMs?: number;
  readonly slowdown?: () => Slowdown | undefined;
  /** Returns how many ms the other hosts let this one skip; by default any. */
  readonly skippableMs?: () => number;
  /** Returns how many messages have left for other hosts, once those of the present turn have. */
  readonly sentCount: () => Promise<number>;
  readonly print: (line: string) => void;
}

/** How far the clock is set ahead at speed `max`, in ms. If all hosts stop, they skip what is left of it. */
const aheadAtMaxMs = 600_000;
/** How often the clocks are checked. */
const checkEveryMs = 250;
/** ms of real time behind the clock that are not worth a skip. The hosts of one machine measure a sleep differently. */
const skipMinMs = longSleepMs / 2;

/** The clock of one host, from `start` to `stop`. */
export class HostClock {
  readonly #options: HostClockOptions;
  /** The last clock that the document had; undefined while the engine does not run. */
  #known: ClusterClock | undefined;
  /** The clock that the engine follows. */
  #followed: ClusterClock | undefined;
  #cancelChange = () => {};
  /** How many messages had left after the last round of a step. */
  #sent = 0;
  /** The cluster's wall time minus the monotonic clock. It stays when the machine's wall clock is set back. */
  #wallBaseMs: number;
  readonly #sleepWatch: SleepWatch;
  #sleptMs = 0;
  #isSettingAhead = false;
  #stopChecking = () => {};

  constructor(options: HostClockOptions) {
    this.#options = options;
    const { clock } = options.membership;
    this.#wallBaseMs = clock.wall() + (options.wallOffsetMs ?? 0) - clock.now();
    this.#sleepWatch = new SleepWatch(clock);
  }

  /** The ms of the cluster's time that this host has slept through, and would skip. */
  get sleptMs(): number {
    return this.#sleptMs;
  }

  #wall(): number {
    return Math.round(this.#wallBaseMs + this.#options.membership.clock.now());
  }

  /** Returns how far the engine is behind the cluster's clock, in ms. */
  behindMs(): number {
    const { engine, membership } = this.#options;
    return Math.max(0, clusterTimeOf(membership.document, this.#wall()) - engine.now());
  }

  /** Adopts the cluster's clock. Call this right after the engine has started. */
  start(): void {
    const clock = clockOf(this.#options.membership.document);
    this.#adopt(clock);
    this.#stopChecking = every(this.#options.membership.clock, checkEveryMs, () => void this.#check());
    if (clock.isPaused || speedOf(clock) !== 1) this.#options.print(describeClock(clock));
  }

  /** Adopts the clock of a new document. */
  update(): void {
    const known = this.#known;
    const clock = clockOf(this.#options.membership.document);
    if (known === undefined || deepEqual(clock, known)) return;
    this.#adopt(clock);
    if (describeClock(clock) !== describeClock(known)) this.#options.print(describeClock(clock));
  }

  stop(): void {
    this.#stopChecking();
    this.#cancelChange();
    this.#known = undefined;
  }

  /** Carries out a request. @throws Error with what is wrong in it; HostsError */
  async answer(request: ClockRequest): Promise<HostTime> {
    if (request.do === 'advance') return this.#advance(request.untilMs, request.goal);
    if (request.do !== 'read') throw new Error('ask for "read" or "advance", or send nothing');
    await this.#options.membership.refresh();
    return this.#readTime();
  }

  async #check(): Promise<void> {
    const { engine, membership } = this.#options;
    const clock = this.#known;
    if (clock === undefined) return;
    this.#countSleep(clock);
    this.skipSleep();
    if (clock.isPaused || !clock.isMax || this.#isSettingAhead || this.behindMs() > aheadAtMaxMs / 2) return;
    this.#isSettingAhead = true;
    // Rounded, so that only the first host writes. Without NATS the next check tries again.
    const stepMs = aheadAtMaxMs / 4;
    const atMs = Math.floor((engine.now() + aheadAtMaxMs) / stepMs) * stepMs;
    await membership.setClockAhead(atMs, this.#wall());
    this.#isSettingAhead = false;
  }

  /** Follows the time of day after a sleep, and counts a long one. */
  #countSleep(clock: ClusterClock): void {
    const { jumpedMs, sleptMs } = this.#sleepWatch.look();
    this.#wallBaseMs += jumpedMs;
    if (jumpedMs > 0 && !clock.isPaused) this.#adopt(clock);
    // Lag that does not come from a sleep is never skipped.
    const leftMs = Math.min(this.#sleptMs + sleptMs * clock.speed, this.behindMs());
    const isWorthSkipping = !clock.isPaused && !clock.isMax && leftMs >= skipMinMs * clock.speed;
    this.#sleptMs = isWorthSkipping ? leftMs : 0;
  }

  /** Skips the time that this host has slept through, as far as the other hosts allow it. */
  skipSleep(): void {
    const { engine, skippableMs = () => Number.POSITIVE_INFINITY } = this.#options;
    if (this.#sleptMs === 0 || this.#known === undefined) return;
    const ms = Math.min(this.#sleptMs, skippableMs());
    if (ms < skipMinMs * this.#known.speed) return;
    this.#sleptMs -= ms;
    engine.time.skip(ms);
  }

  #adopt(clock: ClusterClock): void {
    const { membership } = this.#options;
    this.#known = clock;
    this.#cancelChange();
    const inMs = clock.wallMs - this.#wall();
    if (inMs <= 0) {
      this.#follow(clock);
      return;
    }
    // The engine keeps its pace until the change, and does not pass it.
    this.#follow(this.#followed ?? { ...clock, isPaused: true }, clock.atMs);
    this.#cancelChange = membership.clock.wait(inMs, () => this.#follow(clock), true);
  }

  #follow(clock: ClusterClock, changesAtMs = Number.POSITIVE_INFINITY): void {
    const { engine } = this.#options;
    this.#followed = clock;
    const untilMs = Math.min(changesAtMs, clock.isPaused ? clock.atMs : Number.POSITIVE_INFINITY);
    engine.time.follow({
      nowMs: clusterTimeOf({ clock }, this.#wall()),
      speed: clock.speed,
      isMax: clock.isMax,
      untilMs,
    });
  }

  async #advance(untilMs: number, goal: StepGoal): Promise<HostTime> {
    const { engine, sentCount } = this.#options;
    const clock = this.#known;
    if (clock?.isPaused !== true) throw new Error('the cluster is not paused');
    if (!Number.isFinite(untilMs)) throw new Error('untilMs must be a time in ms');
    this.#cancelChange();
    this.#followed = clock;
    const isElsewhere = 'transition' in goal && engine.inspectActor(goal.transition) === undefined;
    const watch = isElsewhere ? undefined : watchGoal(engine, goal);
    await new Promise<void>((resolve) => {
      this.#cancelChange = resolve;
      engine.time.follow({ nowMs: untilMs, speed: clock.speed, isMax: clock.isMax, untilMs, onPause: resolve });
    });
    watch?.stop();
    const sentBefore = this.#sent;
    this.#sent = await sentCount();
    return {
      ...this.#readTime(),
      ...(this.#sent > sentBefore && { nextMs: engine.now() }),
      ...(watch !== undefined && { isReached: watch.isReached(), ...watch.reached() }),
    };
  }

  #readTime(): HostTime {
    const { engine, slowdown } = this.#options;
    engine.catchUp();
    const nextMs = engine.nextAt();
    const time = {
      nowMs: engine.now(),
      wallMs: this.#wall(),
      isPaused: engine.time.pace.isPaused,
      slowdown: slowdown?.(),
    };
    return Number.isFinite(nextMs) ? { ...time, nextMs } : time;
  }
}

function describeClock(clock: ClusterClock): string {
  return clock.isPaused
    ? 'the cluster is paused; troupe cluster resume continues it'
    : `the cluster runs at speed ${speedOf(clock)}`;
}
