/**
 * The pacing of a run along the wall clock: the same run as in virtual time, except that events wait until they are
 * due.
 */

import type { EngineCore } from '../core/engine-core.ts';
import { systemClock } from './clock.ts';
import type { EventLoop } from './event-loop.ts';
import { LagReports } from './lag-reports.ts';
import { LagSkips, type SkipReason } from './lag-skips.ts';
import { callInNextTurn } from './next-turn.ts';
import type { RunPace, StepLimits, TimeSource, WallClockOptions } from './pace.ts';
import { skipTime } from './skip-time.ts';
import { SleepWatch } from './sleep-watch.ts';
import { type HostsLimit, type SharedClock, TimeLimit } from './time-limit.ts';

/** ms of real time that the run may use before it yields to the rest of the process, such as sockets. */
const sliceMs = 20;
/** The same for a run at maximum speed, and for one that only catches up before an input from outside. */
const shortSliceMs = 5;
/** ms of real time to wait at most: a timeout may not exceed 24 days, and `now()` should keep advancing. */
const waitMsMax = 1000;
/**
 * ms of real time by which an event may be processed early. A timeout waits a ms or two, while a message travels a
 * quarter of one: waiting for each message of a conversation would make it many times slower, or keep a core busy.
 */
const leadMs = 2;
/**
 * ms of real time between two turns, at least, of a run that nobody outside talks to. A large cluster always has
 * something to do within a ms or two, and waking up for each event takes more of the processor.
 */
const restingTurnMs = 20;
/** ms of real time without an input from outside after which a run rests. */
const restsAfterMs = 500;
/** ms of real time by which a turn is so late that the process must have stood still. */
const stalledMs = 100;

/**
 * Paces an engine along the wall clock. An event has the time at which it was due, even if it is processed late or
 * slightly early: a run that cannot keep up lags behind but stays the same run. Inputs from outside get the run's own
 * time.
 */
export class WallClock {
  /** Called whenever the run yields to the rest of the process. */
  afterTurn: (() => void) | undefined;
  /** Called with the ms of each skip, before the run goes on. */
  readonly afterSkip = new Set<(ms: number, why: SkipReason) => void>();
  readonly lagSkips = new LagSkips();
  /** Whether the run rests between its inputs too. Those of thousands of nodes on other hosts never end. */
  alwaysRests = false;
  private readonly core: EngineCore;
  private readonly loop: EventLoop;
  /** Virtual ms per real ms. */
  private speed: number;
  private isPaused = false;
  private followsAtMax = false;
  private limit: TimeLimit | undefined;
  readonly time: TimeSource;
  private readonly lagReports: LagReports | undefined;
  /** The real clock and the virtual one (µs) when the run was started. */
  private startedAt = 0;
  private startedUs = 0;
  private sleepWatch: SleepWatch;
  private isShared = false;
  /** Where a shared clock stops (µs), and who waits for that. */
  private untilUs = Number.POSITIVE_INFINITY;
  private onPause: (() => void) | undefined;
  private cancelTurn: (() => void) | undefined;
  /** Whether the next turn comes as soon as possible. */
  private isHurried = false;
  /** Whether the last turn ended before all due events were processed. */
  private isBehind = false;
  /** ms of real time spent on catching up before inputs since the last turn. A flood of them must not block sockets. */
  private caughtUpMs = 0;
  /** When the last input from outside came. */
  private lastInputAt = Number.NEGATIVE_INFINITY;
  private ended: { resolve: () => void; reject: (error: unknown) => void } | undefined;

  constructor(core: EngineCore, loop: EventLoop, options: WallClockOptions) {
    this.core = core;
    this.loop = loop;
    this.speed = factorOf(options.speed ?? 1);
    this.time = options.time ?? { ...systemClock, yield: callInNextTurn };
    this.sleepWatch = new SleepWatch(this.time);
    this.lagReports = options.onLag && new LagReports(options.onLag);
    core.pacer = this;
  }

  /** The present speed, and whether the run is paused. */
  get pace(): RunPace {
    return { speed: this.#isMax ? 'max' : this.speed, isPaused: this.isPaused };
  }

  get #isMax(): boolean {
    return this.followsAtMax || this.speed === Number.POSITIVE_INFINITY;
  }

  /** Changes the speed from now on. A run that is behind does not catch up any more. */
  setSpeed(speed: number | 'max'): void {
    const factor = factorOf(speed);
    this.catchUp();
    this.speed = factor;
    this.#restartClock();
  }

  /** Stops time until `resume`. Inputs from outside are accepted, and wait. */
  pause(): void {
    this.catchUp();
    this.#stop();
  }

  /** Follows a shared clock from now on. A run that is behind it catches up, and one that is ahead of it waits. */
  follow({ nowMs, speed, isMax = false, untilMs = Number.POSITIVE_INFINITY, onPause }: SharedClock): void {
    const { epochMs } = this.core.settings;
    this.speed = factorOf(speed);
    this.startedAt = this.time.now();
    this.startedUs = Math.round((nowMs - epochMs) * 1000);
    this.isShared = true;
    this.followsAtMax = isMax;
    this.untilUs = Math.round((untilMs - epochMs) * 1000);
    this.onPause = onPause;
    if (this.isPaused && this.core.nowUs >= this.untilUs) onPause?.();
    else this.isPaused = false;
    this.hurry();
  }

  /** Sets how far other hosts let the run go. What it loses by that is lag, which it makes up later. */
  setLimit(limit: HostsLimit): void {
    const core = this.core;
    const now = this.time.now();
    const fromUs =
      this.isRunning && !this.isBehind ? Math.max(this.#dueUs(now), core.nowUs - leadMs * 1000) : core.nowUs;
    this.limit = new TimeLimit(limit, core.settings.epochMs, fromUs, now);
    this.#takeTurnSoon();
  }

  #stop(): void {
    this.isPaused = true;
    this.cancelTurn?.();
    this.cancelTurn = undefined;
    this.isHurried = false;
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.#restartClock();
  }

  /**
   * Plays a paused run event by event until the function returns true, or up to a number of virtual ms. Returns whether
   * it did within `limitMs` of real time.
   */
  step(isDone: () => boolean, { forMs = Number.POSITIVE_INFINITY, limitMs }: StepLimits): boolean {
    const core = this.core;
    const loop = this.loop;
    const untilUs = core.nowUs + forMs * 1000;
    const startedAt = this.time.now();
    try {
      while (this.time.now() - startedAt < limitMs) {
        const nextUs = core.queue.nextTime();
        if (nextUs > untilUs) {
          loop.runTo(untilUs);
          return true;
        }
        if (nextUs >= core.blockedUntilUs || !loop.next()) return false;
        if (isDone()) return true;
      }
    } catch (error) {
      this.#fail(error);
      throw error;
    }
    return false;
  }

  /** Lets the present moment of the run be the present of the clock. */
  #restartClock(): void {
    this.startedAt = this.time.now();
    this.startedUs = this.core.nowUs;
    this.sleepWatch = new SleepWatch(this.time);
    this.lagReports?.expect(this.startedAt, 0);
    this.hurry();
  }

  get isRunning(): boolean {
    return this.ended !== undefined;
  }

  /** Starts the run, which first catches up `behindMs` of its own time as fast as it can, or waits if that is negative. */
  start(behindMs = 0): Promise<void> {
    if (this.ended !== undefined) throw new Error('the run has already started');
    this.startedAt = this.time.now();
    this.startedUs = this.core.nowUs + Math.round(behindMs * 1000);
    this.sleepWatch = new SleepWatch(this.time);
    this.lagReports?.expect(this.startedAt, behindMs / this.speed);
    return new Promise((resolve, reject) => {
      this.ended = { resolve, reject };
      this.hurry();
    });
  }

  halt(): void {
    this.cancelTurn?.();
    this.cancelTurn = undefined;
    this.isHurried = false;
    this.ended?.resolve();
    this.ended = undefined;
  }

  /** Processes what is due before an input from outside. A run that is behind does this in its own turns. */
  catchUp(): void {
    if (this.ended === undefined || this.loop.isBusy || this.isBehind || this.isPaused) return;
    if (this.speed === Number.POSITIVE_INFINITY) return;
    const startedAt = this.time.now();
    try {
      this.#processDue(startedAt, shortSliceMs - this.caughtUpMs);
      this.caughtUpMs += this.time.now() - startedAt;
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  /** Schedules a turn soon, because an input from outside may have added an event that is due earlier. */
  hurry(): void {
    this.lastInputAt = this.time.now();
    this.#takeTurnSoon();
  }

  #takeTurnSoon(): void {
    if (this.ended === undefined || this.loop.isBusy || this.isHurried || this.isPaused) return;
    this.cancelTurn?.();
    this.isHurried = true;
    this.cancelTurn = this.time.yield(() => this.#turn());
  }

  /** Returns how many ms of real time the next event is overdue; 0 at speed `max`. */
  lagMs(): number {
    return this.#isMax ? 0 : this.behindMs();
  }

  /** Returns by how many ms of real time the run has missed the clock, by its own work or by waiting for other hosts. */
  behindMs(): number {
    if (this.ended === undefined || this.isPaused) return 0;
    const now = this.time.now();
    const reachedUs = Math.min(this.core.queue.nextTime(), this.#dueUs(now));
    return Math.max(0, this.#clockUs(now) - reachedUs) / 1000 / this.speed;
  }

  /** Returns how many ms of its own time the run could advance without waiting for the clock or for other hosts. */
  backlogMs(): number {
    if (this.ended === undefined || this.isPaused || this.speed === Number.POSITIVE_INFINITY) return 0;
    return Math.max(0, this.#dueUs(this.time.now()) - this.core.queue.nextTime()) / 1000;
  }

  /** Processes what is due at a real time, as far as one time slice allows. */
  #processDue(startedAt: number, sliceLimitMs: number): void {
    const core = this.core;
    const loop = this.loop;
    const { queue } = core;
    const dueUs = this.#dueUs(startedAt);
    const untilUs = this.#dueUs(startedAt + leadMs);
    this.isBehind = true;
    for (let next = queue.nextTime(); next <= untilUs && next < core.blockedUntilUs; next = queue.nextTime()) {
      if (!loop.next()) break;
      // One event can take many ms, and the next ones belong to the same large object.
      if (this.time.now() - startedAt >= sliceLimitMs) return;
    }
    this.isBehind = false;
    if (core.blockedUntilUs <= dueUs) core.reachHold();
    const reachedUs = Math.min(dueUs, core.blockedUntilUs - 1);
    if (reachedUs !== Number.POSITIVE_INFINITY) loop.runTo(reachedUs);
    if (core.nowUs >= this.#clockUs(startedAt)) this.lagReports?.expect(startedAt, 0);
    if (core.nowUs < this.untilUs || queue.nextTime() <= this.untilUs) return;
    this.#stop();
    this.onPause?.();
  }

  #turn(): void {
    this.cancelTurn = undefined;
    this.isHurried = false;
    this.caughtUpMs = 0;
    this.#countSleep();
    const startedAt = this.time.now();
    try {
      this.#processDue(startedAt, this.speed === Number.POSITIVE_INFINITY ? shortSliceMs : sliceMs);
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.afterTurn?.();
    if (this.ended === undefined || this.isPaused) return;
    if (!this.#isMax && !(this.speed === 1 && this.lagSkips.isWanted()))
      this.lagReports?.check(startedAt, (this.#clockUs(startedAt) - this.core.nowUs) / 1000 / this.speed);
    if (this.isBehind) this.#takeTurnSoon();
    else if (!this.isHurried) this.#waitForNext();
  }

  /** Follows the time of day after a sleep, and skips a long one, or lag. On a shared clock the hosts decide together. */
  #countSleep(): void {
    const { jumpedMs, sleptMs } = this.sleepWatch.look();
    if (sleptMs > 0) this.lagReports?.expect(this.time.now(), sleptMs);
    if (this.isShared) return;
    this.startedAt -= jumpedMs;
    if (sleptMs > 0 && !this.#isMax) this.skip(sleptMs * this.speed);
    if (this.speed === 1) this.lagSkips.check(this.behindMs(), this.time, (why) => this.skip(this.behindMs(), why));
  }

  /** Skips so many ms of the run's time without simulating them, but not beyond the clock. */
  skip(mostMs: number, why: SkipReason = 'sleep'): void {
    const ms = Math.floor(Math.min(mostMs, (this.#clockUs(this.time.now()) - this.core.nowUs) / 1000));
    if (ms <= 0) return;
    // Otherwise the run would first catch up, as before any other input.
    this.isBehind = true;
    skipTime(this.core, ms);
    for (const listener of this.afterSkip) listener(ms, why);
    this.#takeTurnSoon();
  }

  /** Waits until the next event is due. A real disk that blocks the run schedules the next turn itself. */
  #waitForNext(): void {
    const { blockedUntilUs, queue } = this.core;
    const nextUs = Math.min(queue.nextTime(), this.untilUs);
    const now = this.time.now();
    const dueInMs = Math.max(
      (nextUs - this.#clockUs(now)) / 1000 / this.speed,
      this.limit?.waitMsFor(nextUs, now) ?? 0,
    );
    const waitMs = nextUs >= blockedUntilUs ? waitMsMax : dueInMs - leadMs;
    const leastMs = this.alwaysRests || now - this.lastInputAt > restsAfterMs ? restingTurnMs : 1;
    const inMs = Math.min(Math.max(Math.ceil(waitMs), leastMs), waitMsMax);
    this.cancelTurn = this.time.wait(inMs, () => this.#wake(now + inMs));
  }

  /**
   * Takes the next turn. After a standstill, what others have sent waits in the sockets. It is read first: otherwise the
   * timers of that time would run, and an etcd leader would step down although its followers have answered.
   */
  #wake(dueAt: number): void {
    if (this.time.now() - dueAt < stalledMs) {
      this.#turn();
      return;
    }
    this.isBehind = true;
    this.#takeTurnSoon();
  }

  /** Returns the time in µs that the run should have reached at a real time. */
  #dueUs(now: number): number {
    return Math.min(this.#clockUs(now), this.limit?.usAt(now) ?? Number.POSITIVE_INFINITY);
  }

  /** Returns the time in µs that the clock shows at a real time. */
  #clockUs(now: number): number {
    if (this.speed === Number.POSITIVE_INFINITY) return Number.POSITIVE_INFINITY;
    return Math.min(this.startedUs + Math.floor((now - this.startedAt) * 1000 * this.speed), this.untilUs);
  }

  #fail(error: unknown): void {
    this.cancelTurn?.();
    this.cancelTurn = undefined;
    this.ended?.reject(error);
    this.ended = undefined;
  }
}

/** @throws RangeError for a speed that is not positive */
function factorOf(speed: number | 'max'): number {
  if (speed === 'max') return Number.POSITIVE_INFINITY;
  if (speed > 0) return speed;
  throw new RangeError(`a run cannot go at ${speed} times real time`);
}
