/** What is recorded of one run of a workload with a controller, as plain data. */

import type { StableObjects } from './stable-objects.ts';
import type { NotedWrite, WriteDifference } from './write-difference.ts';

/** A version of an object in which what is wanted of it has changed. */
export interface ObjectVersion {
  readonly resource: string;
  /** Its stable key. */
  readonly key: string;
  /** Which version of this object it is, from 1. */
  readonly nth: number;
  /** What the object wanted; empty where it was deleted. */
  readonly wanted: string;
}

/** A claim that does not hold, and what is so instead. */
export interface BrokenClaim {
  readonly claim: string;
  readonly seen: string;
}

/** A step whose condition never held. */
export interface StuckStep {
  /** `step 3` */
  readonly step: string;
  readonly seen: string;
}

/** One run. */
export interface RecordedRun {
  /** The controller's writes in order, as `delete statefulsets/web`. Those that changed nothing are left out. */
  readonly writes: readonly string[];
  /** What each of them has changed; only of undisturbed runs. */
  readonly noted?: readonly NotedWrite[];
  /** The first write after the fault that no undisturbed run has. */
  readonly difference?: WriteDifference;
  /** The objects at the end. */
  readonly objects: StableObjects;
  /** The stable keys of the system objects that the controller or the workload has written. Others are not compared. */
  readonly systemObjects?: readonly string[];
  /** How often each object was created, by its stable key. */
  readonly creations: Readonly<Record<string, number>>;
  /** The versions of objects of the kinds that the controller reads. */
  readonly versions: readonly ObjectVersion[];
  /** The kinds that it reads from a cache when it starts: what it sees of them can be stale. */
  readonly cachedKinds: readonly string[];
  /** Whether replicas of the controller elect a leader. */
  readonly electsLeader: boolean;
  /** ms of real time: the longest time without a write between two others. */
  readonly longestPauseMs: number;
  /** What was claimed and is not so. */
  readonly brokenClaims: readonly BrokenClaim[];
  /** What was claimed and has checked nothing, one claim a line. */
  readonly uncheckedClaims?: readonly string[];
  /** Whether nobody wrote any more at the end. */
  readonly isSettled: boolean;
  /** Where somebody still wrote at the end: the field that was changed last. */
  readonly lastChange?: string | undefined;
  /** Whether the fault of the plan came about. */
  readonly isPlayed: boolean;
  /** Why faults that came about have not reached the controller, by the names of their plans. */
  readonly missed?: Readonly<Record<string, string>>;
  /** Whether the controller ended by itself again and again. */
  readonly isBroken: boolean;
  /** The names of the plans that have left all as it should be, one after the other. */
  readonly passed: readonly string[];
  /** What the workload waited for in vain, after the fault. */
  readonly stuck?: StuckStep;
  /** Why the run says nothing about the controller. */
  readonly problem?: string;
  /** Whether the problem comes each time. */
  readonly isUnfair?: true;
  /** The error that the controller logs at the end, as it cannot reach a program: a database in a pod does not answer. */
  readonly connectionError?: string;
  /** The first error that the controller logs, without conflicts. */
  readonly firstError?: string;
  /** Writes that have no plans, as their objects are not compared. */
  readonly leftOut?: readonly string[];
  /** Writes of a status that have no effect, and why. */
  readonly lostStatuses?: readonly string[];
  /** What a program in virtual time has needed that is not simulated, one thing a line. */
  readonly omissions?: readonly string[];
  /** What may have stopped the workload, one thing a line; only of an undisturbed run that does not end as it should. */
  readonly causes?: readonly string[];
  /** The last lines of the controller, where it ended by itself. */
  readonly lastLines: readonly string[];
  /** The last lines that a program in virtual time has logged since the fault. */
  readonly log?: readonly string[];
}
