/** What a trial needs of its cluster and its controller. One driver is live, and the other runs in virtual time. */

import type { FrozenKindObserver } from '../../../faults/client-faults.ts';
import type { ClientWrite } from '../../../faults/client-write.ts';
import type { StoredObjects } from '../../../story/invariants/cluster/stored-objects.ts';
import type { LeaderLock } from '../leader-locks.ts';
import type { ObjectHistory } from '../object-history.ts';
import type { LagPlan, StalePlan, WritePlan } from '../plan.ts';
import type { UserWrite, WorkloadStep } from '../workload.ts';

/** The result of something that takes time. A live driver returns a promise; virtual time passes during the call. */
type Eventually<Result> = Result | Promise<Result>;

/** A plan whose fault begins at a write of the controller. */
export type PlanAtWrite = WritePlan | Extract<LagPlan, { readonly write: string }>;

/** How long a trial waits, in ms of the driver's clock. */
export interface TrialLimits {
  /** The time without a write that ends a run whose objects are as expected. */
  readonly restMs: number;
  /** The time without a write after which none is expected any more. */
  readonly patienceMs: number;
  /** The time that a controller has to come to rest. */
  readonly restTimeoutMs: number;
  /** The time that a change needs at most to get to a watch. */
  readonly withholdMs: number;
  /** A controller that writes more often after the last step of an undisturbed run does not come to rest. */
  readonly undisturbedWritesMax: number;
}

/** Drives one run. */
export interface TrialDriver {
  readonly limits: TrialLimits;
  /** How much faster than the driver's clock the cluster runs. */
  readonly speed: number;
  readonly objects: StoredObjects;
  readonly history: ObjectHistory;
  readonly lastWriteAt: number;
  /** How many writes of the controller have counted. */
  readonly writeCount: number;
  /** Returns whether the controller has begun to work since it was started last. */
  hasStarted(): boolean;
  /** Says what it has not done yet. */
  whyNotStarted(): string;
  /** Returns the same of the replica that `replace` has started. */
  hasReplacementStarted(): boolean;
  /** Returns how long nobody has written. */
  quietMs(): number;
  /** Begins to count the time without a write again. */
  noteActivity(): void;
  /** Notes that a fault begins. What the controller writes from now on may differ because of it. */
  noteFault(): void;
  locks(): LeaderLock[];
  /** Returns a function that evaluates the condition of a step. */
  follow(when: NonNullable<WorkloadStep['when']>): () => { readonly holds: boolean; readonly seen: string };

  /** Waits for some ms of the cluster's time. Returns false if that time does not pass. */
  pass(ms: number): Eventually<boolean>;
  /** Waits for a condition. Returns false when the time is over. @throws TrialError where the run cannot go on */
  until(holds: () => boolean, withinMs: number): Eventually<boolean>;
  /** Calls `then` when a condition holds or the time is over. The workload goes on meanwhile. */
  when(holds: () => boolean, withinMs: number, then: () => void): void;
  /** Waits until the controller has heard of something and sends no more requests, but not for ever. */
  becomeIdle(hasHeard: () => boolean): Eventually<void>;
  /** Does a write of the workload. @throws TrialError if it is rejected */
  write(write: UserWrite, step: string): Eventually<void>;

  /** Starts one more replica, and waits until it follows the cluster. Returns false if it is known not to. */
  addReplica(): Eventually<boolean>;
  /** Kills the first replica, and starts it again. The lock that it had is free. */
  restart(): Promise<void> | undefined;
  /** Pauses the first replica and starts another, which gets the lock. Returns a function that resumes the first. */
  replace(): () => void;
  /**
   * Calls `onWrite` at the write of a plan: before it for a lagging cache, with the error of the pattern if it has one, and
   * otherwise before the controller reads the response. `onGone` is called if the controller dies without the response.
   * Returns a function that releases the response.
   */
  atWrite(plan: PlanAtWrite, onWrite: (write: ClientWrite) => void, onGone?: () => void): () => void;
  /**
   * Delays the changes of a kind, and calls `onOver` when they have been delivered. Returns a function to call once the
   * change of the plan is under way; undefined if the kind is delayed already.
   */
  delayChanges(resource: string, observe: FrozenKindObserver, onOver: () => void): CatchUp | undefined;
  /** Withholds the changes of a kind. Returns a function that makes the controller list it again, and then calls `onOver`. */
  hideChanges(resource: string, observe: FrozenKindObserver): (onOver: () => void) => void;
  /** Shows caches the kinds of a plan as they were at a revision. Returns a function that shows them the present. */
  showPast(plan: StalePlan, revision: number, observe: FrozenKindObserver): () => void;
}

/** Ends a delay when the controller has done all that it does with the old objects. In virtual time, a timer does that. */
export type CatchUp = (hasHeard: () => boolean) => Promise<void> | undefined;

/** A part of a trial that takes time. It is a generator, so that it can be played with and without promises. */
export type Wait<Result = void> = Generator<Promise<unknown>, Result, unknown>;

/** Waits for what a driver has returned, as `await` does. */
export function* awaited<Result>(result: Eventually<Result>): Wait<Result> {
  return result instanceof Promise ? ((yield result) as Result) : result;
}

/** Plays a wait with a live driver. */
export async function playLive<Result>(wait: Wait<Result>): Promise<Result> {
  let next = wait.next();
  while (!next.done) next = wait.next(await next.value);
  return next.value;
}

/** Plays a wait with a driver in virtual time. */
export function playVirtual<Result>(wait: Wait<Result>): Result {
  const next = wait.next();
  if (!next.done) throw new Error('a run in virtual time cannot wait for a promise');
  return next.value;
}
