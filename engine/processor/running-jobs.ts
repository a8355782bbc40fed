/**
 * The jobs that run on a processor, and what the limits of their control groups know of them.
 *
 * While there are cores for all, a job runs freely: its end is known when it begins, and nothing else happens for it.
 * When there are too few, or a limit may stop it, it shares the processor: its speed changes with every job that comes
 * or ends.
 */

import { pushHeap } from '../../protocol/heap.ts';
import {
  addToQuotas,
  type ControlGroup,
  endsBefore,
  isWithin,
  outermostLimited,
  type ProcessorJob,
  settleGroup,
} from './control-group.ts';
import {
  enterPeriod,
  isOver,
  loadSince,
  periodMs,
  type QuotaAccount,
  settleQuota,
  toleranceMs,
} from './quota-account.ts';

/** The jobs of a processor. All times are ms on its own clock, which never goes back. */
export class RunningJobs {
  /** How many cores there are; Infinity for a machine of which nothing is known. */
  cores: number;
  /** The jobs that run freely. Those that have ended since are removed when cores seem to be short. */
  free: ProcessorJob[] = [];
  /** The groups with jobs that share the processor, those with a load, and the limited ones with sharing jobs. */
  protected readonly sharing: ControlGroup[] = [];
  protected readonly loaded: ControlGroup[] = [];
  protected readonly metered: ControlGroup[] = [];
  /** How many cores loads and sharing jobs wanted at the last division. */
  protected demand = 0;
  /** Whether something has changed since the last division. */
  protected isStale = false;
  private jobCount = 0;
  /** How many jobs that run freely are kept before those that have ended are removed. */
  private freeMax = 16;
  /** The jobs that ran freely and no longer do. The caller of `update` empties it. */
  readonly recalled: ProcessorJob[] = [];

  constructor(cores: number) {
    this.cores = cores;
  }

  /**
   * Begins a job that needs `ms` of processor time. If it runs freely, its `endMs` is set; otherwise it will be in
   * `done`. Call `update` afterwards.
   */
  begin(job: ProcessorJob, ms: number, nowMs: number): void {
    const { group } = job;
    if (group.childCount > 0) throw new Error(`"${group.name}" has control groups: work belongs into one of them`);
    job.order = ++this.jobCount;
    if (!this.isStale && this.#hasFreeCore(nowMs) && this.#fitsQuotas(group, ms, nowMs)) {
      job.endMs = nowMs + ms;
      group.usedMs += ms;
      this.free.push(job);
    } else this.#share(job, ms, nowMs);
  }

  /** Cancels a job that is not done. Call `update` afterwards. */
  cancel(job: ProcessorJob, nowMs: number): void {
    if (job.isCancelled) return;
    job.isCancelled = true;
    if (job.endMs === Number.POSITIVE_INFINITY) {
      settleGroup(job.group, nowMs);
      this.leave(job.group, nowMs);
    } else if (job.endMs > nowMs) {
      job.group.usedMs -= job.endMs - nowMs;
      addToQuotas(job.group, nowMs - job.endMs);
    }
  }

  #hasFreeCore(nowMs: number): boolean {
    const { free } = this;
    const mostFree = this.cores - this.demand - 1;
    if (free.length <= mostFree && free.length < this.freeMax) return true;
    this.#dropEnded(nowMs);
    this.freeMax = Math.max(16, free.length * 2);
    return free.length <= mostFree;
  }

  /** Returns whether there are cores for all jobs that run freely, beside those that others want. */
  protected fitsFreely(nowMs: number): boolean {
    if (this.demand + this.free.length <= this.cores) return true;
    this.#dropEnded(nowMs);
    return this.demand + this.free.length <= this.cores;
  }

  #dropEnded(nowMs: number): void {
    const { free } = this;
    let kept = 0;
    for (const job of free) if (job.endMs > nowMs && !job.isCancelled) free[kept++] = job;
    while (free.length > kept) free.pop();
  }

  /** Returns whether no limit can stop a job. Its time is reserved then. */
  #fitsQuotas(group: ControlGroup, ms: number, nowMs: number): boolean {
    let isLimited = false;
    for (let at: ControlGroup | undefined = group; at !== undefined; at = at.parent) {
      const { quota } = at;
      if (quota === undefined) continue;
      isLimited = true;
      if (quota.threads > 0) return false;
      if (isOver(quota, nowMs)) this.enterPeriod(at, quota, nowMs);
      if (quota.usedMs + ms + quota.load * periodMs > quota.quotaMs + toleranceMs) return false;
    }
    if (isLimited) addToQuotas(group, ms);
    return true;
  }

  /** Enters the present period of a group whose jobs run freely: their rests are reserved. */
  protected enterPeriod(group: ControlGroup, quota: QuotaAccount, nowMs: number): void {
    enterPeriod(quota, nowMs);
    quota.usedMs = 0;
    for (const job of this.free) {
      if (job.endMs > quota.startMs && !job.isCancelled && isWithin(job.group, group))
        quota.usedMs += job.endMs - quota.startMs;
    }
  }

  #share(job: ProcessorJob, ms: number, nowMs: number): void {
    // A limit counts all threads, so none of them may run freely.
    const limited = outermostLimited(job.group);
    if (limited?.quota?.threads === 0) this.recall(limited, nowMs);
    this.#join(job, ms, nowMs);
  }

  #join(job: ProcessorJob, ms: number, nowMs: number): void {
    const { group } = job;
    settleGroup(group, nowMs);
    if (group.threads === 0) this.sharing.push(group);
    group.threads++;
    group.jobs ??= [];
    job.endMs = Number.POSITIVE_INFINITY;
    job.mark = group.clock + ms;
    pushHeap(group.jobs, job, endsBefore);
    this.countThreads(group, 1, nowMs);
    this.isStale = true;
  }

  /** Adds threads that share the processor to all limits that a group is under. */
  protected countThreads(group: ControlGroup, added: number, nowMs: number): void {
    if (added === 0) return;
    for (let at: ControlGroup | undefined = group; at !== undefined; at = at.parent) {
      const { quota } = at;
      if (quota === undefined) continue;
      if (quota.threads === 0) {
        if (isOver(quota, nowMs)) this.enterPeriod(at, quota, nowMs);
        quota.usedMs += loadSince(quota, nowMs);
        quota.sinceMs = nowMs;
        quota.rate = 0;
        this.metered.push(at);
      } else if (added > 0) settleQuota(quota, nowMs);
      quota.threads += added;
      if (added < 0) settleQuota(quota, nowMs);
      if (quota.threads > 0) continue;
      quota.usedMs = Math.max(0, quota.usedMs - loadSince(quota, nowMs));
      quota.isThrottled = false;
      remove(this.metered, at);
    }
  }

  protected leave(group: ControlGroup, nowMs: number): void {
    group.threads--;
    if (group.threads === 0) {
      remove(this.sharing, group);
      group.jobs = undefined;
    }
    this.countThreads(group, -1, nowMs);
    this.isStale = true;
  }

  /** Makes all jobs of a group that run freely share the processor. */
  protected recall(group: ControlGroup, nowMs: number): void {
    if (this.free.length === 0) return;
    const stay: ProcessorJob[] = [];
    const leave: ProcessorJob[] = [];
    for (const job of this.free) {
      if (job.endMs <= nowMs || job.isCancelled) continue;
      (isWithin(job.group, group) ? leave : stay).push(job);
    }
    this.free = stay;
    for (const job of leave) {
      const restMs = job.endMs - nowMs;
      job.group.usedMs -= restMs;
      addToQuotas(job.group, -restMs);
      this.recalled.push(job);
      this.#join(job, restMs, nowMs);
    }
  }

  /** Adds a load to all limits that a group is under. Returns whether one of them stops it. */
  protected countLoad(group: ControlGroup, added: number, nowMs: number): boolean {
    let isLimited = false;
    for (let at: ControlGroup | undefined = group; at !== undefined; at = at.parent) {
      const { quota } = at;
      if (quota === undefined) continue;
      if (quota.threads === 0 && isOver(quota, nowMs)) this.enterPeriod(at, quota, nowMs);
      quota.load = Math.max(0, quota.load + added);
      isLimited ||= quota.load * periodMs > quota.quotaMs || quota.isSaturated;
    }
    return isLimited;
  }

  /** Returns whether a group, or one below it, has threads that share the processor, or a load. */
  protected wantsAnything(group: ControlGroup): boolean {
    if (group.childCount === 0) return group.threads + group.load > 0;
    const isInside = (one: ControlGroup) => isWithin(one, group);
    return this.sharing.some(isInside) || this.loaded.some(isInside);
  }

  /** Returns how many threads share the processor in a group and all below it, and their loads. */
  protected wantedIn(group: ControlGroup): { threads: number; load: number } {
    if (group.childCount === 0) return { threads: group.threads, load: group.load };
    const sum = { threads: 0, load: 0 };
    for (const one of this.sharing) if (isWithin(one, group)) sum.threads += one.threads;
    for (const one of this.loaded) if (isWithin(one, group)) sum.load += one.load;
    return sum;
  }
}

/** Removes a group from a list. */
export function remove(groups: ControlGroup[], group: ControlGroup): void {
  const at = groups.indexOf(group);
  if (at >= 0) groups.splice(at, 1);
}
