/** The CPU of a machine, as its actors use it. */

/** The place, weight and limit of a control group. */
export interface ProcessorGroup {
  /** The name of the group that it is in; by default it stays where it is. A new group is in the root. */
  readonly parent?: string;
  /** Its weight among the groups beside it, as cgroup v2 counts it: from 1 to 10,000, by default 100. */
  readonly weight: number;
  /** The ms of processor time that it may use in each period of 100 ms; by default there is no limit. */
  readonly quotaMs?: number;
}

/** Work of one thread. */
export interface ProcessorWork<Note = never> {
  /** The name of its control group. A group that nobody has set is in the root, with the default weight. */
  readonly group: string;
  /** The processor time that it needs. */
  readonly ms: number;
  /** ms from its end until the actor is notified; by default 0. */
  readonly thenMs?: number;
  readonly note?: Note | undefined;
}

/** What a control group has used and suffered since it was made. */
export interface ProcessorUsage {
  /** The processor time. */
  readonly usedMs: number;
  /** How long at least one of its threads waited for a core, and how long all did: the pressure of Linux. */
  readonly waitedMs: number;
  readonly stalledMs: number;
  /** Of a group with a limit: how many periods have passed, and in how many of them its threads were stopped. */
  readonly periods: number;
  readonly throttledPeriods: number;
  /** How long its threads were stopped, added up. */
  readonly throttledMs: number;
}

/**
 * The processor of the actor's machine, which all its processes share: by weight among the control groups that want
 * cores, as Linux does. A thread uses at most one core.
 */
export interface Processor<in Note = never> {
  /** Sets a control group. */
  setGroup(name: string, group: ProcessorGroup): void;
  /** Removes a control group without work. */
  removeGroup(name: string): void;
  /** Sets how many cores the programs of a group always want, besides the work that is begun. */
  setLoad(group: string, cores: number): void;
  /**
   * Begins work. Its end arrives as `work.done`, with the note. Returns a number by which it can be cancelled.
   * While cores are free, this costs as much as a timer.
   */
  begin(work: ProcessorWork<Note>): number;
  /** Cancels work that is not done: `work.done` will not arrive. */
  cancel(work: number): void;
  /** Cancels all work of this actor whose note is meant, and returns the notes, the oldest first. */
  cancelAll(isMeant: (note: unknown) => boolean): unknown[];
  /** Returns whether this actor has work whose note is meant. */
  isWorkingOn(isMeant: (note: unknown) => boolean): boolean;
  /** Measures a group with all below it; the empty name stands for the whole machine. `processor.measured` arrives. */
  measure(group: string, note?: Note): void;
}
