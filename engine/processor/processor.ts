/**
 * A simulated processor: its cores are shared by weight among the control groups that want them, event by event.
 */

import { popHeap } from '../../protocol/heap.ts';
import type { ProcessorGroup, ProcessorUsage } from '../../protocol/processor.ts';
import {
  ControlGroup,
  endsBefore,
  isWithin,
  outermostLimited,
  type ProcessorJob,
  settleGroup,
} from './control-group.ts';
import { grantCores, joinDivision, reckonDemand } from './division.ts';
import { isOver, periodMs, QuotaAccount, settleQuota, toleranceMs } from './quota-account.ts';
import { RunningJobs, remove } from './running-jobs.ts';

/** The processor of a machine, with its tree of control groups. All times are ms on its own clock, which never goes back. */
export class SimulatedProcessor extends RunningJobs {
  readonly root: ControlGroup;
  readonly groups = new Map<string, ControlGroup>();
  private divisionCount = 0;
  /** How many threads wait for a core, at most 1, since when, and for how long at least one did before. */
  waiting = 0;
  waitingSinceMs: number;
  waitedMs = 0;
  /** When `update` must be called next. */
  nextMs = Number.POSITIVE_INFINITY;
  /** The jobs that are done. The caller of `update` empties it. */
  readonly done: ProcessorJob[] = [];

  constructor(cores: number, nowMs: number) {
    super(cores);
    this.waitingSinceMs = nowMs;
    this.root = new ControlGroup('', undefined, nowMs);
    this.groups.set('', this.root);
  }

  // Groups.

  /** Returns a group; one that nobody has set is directly under the root. */
  groupNamed(name: string, nowMs: number): ControlGroup {
    const existing = this.groups.get(name);
    if (existing !== undefined) return existing;
    const group = new ControlGroup(name, this.root, nowMs);
    this.root.childCount++;
    this.groups.set(name, group);
    return group;
  }

  setGroup(name: string, { parent, weight, quotaMs }: ProcessorGroup, nowMs: number): void {
    const group = this.groupNamed(name, nowMs);
    const above = parent === undefined ? group.parent : this.groupNamed(parent, nowMs);
    if (above !== undefined && group.parent !== above) this.#move(group, above, nowMs);
    if (group.weight === weight && group.quota?.quotaMs === quotaMs) return;
    group.weight = weight;
    if (group.quota?.quotaMs !== quotaMs) this.#setQuota(group, quotaMs, nowMs);
    else if (!this.#isDivided(nowMs)) return;
    // The division does not depend on a group that wants nothing.
    this.isStale ||= this.wantsAnything(group);
  }

  /** Returns whether weights count: jobs share the processor, or there are fewer cores than loads and jobs want. */
  #isDivided(nowMs: number): boolean {
    return this.sharing.length > 0 || !this.fitsFreely(nowMs);
  }

  #move(group: ControlGroup, above: ControlGroup, nowMs: number): void {
    if (isWithin(above, group) || above.threads + above.load > 0)
      throw new Error(`the control group "${group.name}" cannot be in "${above.name}": that is in it, or has work`);
    this.recall(outermostLimited(group) ?? group, nowMs);
    this.recall(outermostLimited(above) ?? group, nowMs);
    const { threads, load } = this.wantedIn(group);
    const { parent } = group;
    if (parent !== undefined) {
      this.countThreads(parent, -threads, nowMs);
      this.countLoad(parent, -load, nowMs);
      parent.childCount--;
    }
    group.parent = above;
    above.childCount++;
    this.countThreads(above, threads, nowMs);
    this.countLoad(above, load, nowMs);
    if (threads + load > 0) this.isStale = true;
  }

  /** Sets a limit, which begins with a fresh period if there was none. */
  #setQuota(group: ControlGroup, quotaMs: number | undefined, nowMs: number): void {
    const { quota } = group;
    this.recall(outermostLimited(group) ?? group, nowMs);
    if (quotaMs === undefined) {
      if (quota !== undefined && quota.threads > 0) remove(this.metered, group);
      group.quota = undefined;
    } else if (quota !== undefined) {
      if (quota.threads > 0) settleQuota(quota, nowMs);
      quota.quotaMs = quotaMs;
      if (quota.usedMs < quotaMs) quota.isThrottled = false;
    } else {
      const account = new QuotaAccount(quotaMs, nowMs);
      Object.assign(account, this.wantedIn(group));
      group.quota = account;
      if (account.threads > 0) this.metered.push(group);
    }
  }

  /** Removes a group without jobs. What it has used stays in the account of the group above. */
  removeGroup(name: string, nowMs: number): void {
    const group = this.groups.get(name);
    if (group === undefined || group.parent === undefined || group.childCount > 0 || group.threads > 0) return;
    this.setLoad(name, 0, nowMs);
    group.parent.usedMs += group.usedMs;
    group.parent.childCount--;
    this.groups.delete(name);
    group.isRemoved = true;
  }

  /** Sets how many cores the programs of a group always want, besides their jobs. */
  setLoad(name: string, cores: number, nowMs: number): void {
    const group = this.groupNamed(name, nowMs);
    const added = cores - group.load;
    if (added === 0) return;
    settleGroup(group, nowMs);
    if (group.load === 0) this.loaded.push(group);
    else if (cores === 0) remove(this.loaded, group);
    group.load = cores;
    const isLimited = this.countLoad(group, added, nowMs);
    const wasShort = this.demand > this.cores;
    this.demand = Math.max(0, this.demand + added);
    if (isLimited || wasShort || group.speed !== 1 || this.#isDivided(nowMs)) this.isStale = true;
  }

  // Time.

  /** Changes the number of cores. */
  setCores(cores: number): void {
    this.cores = cores;
    this.isStale = true;
  }

  /** Returns whether a thread waits, for a core or for its limit, or less than half a core is free. */
  isBusy(nowMs: number): boolean {
    if (this.waiting > toleranceMs) return true;
    let spare = this.cores - this.demand;
    for (const { endMs, isCancelled } of this.free) if (endMs > nowMs && !isCancelled) spare--;
    return spare < 0.5;
  }

  /** Whether something has changed since the last `update`. */
  get needsUpdate(): boolean {
    return this.isStale;
  }

  /** Accounts for the time that has passed, and divides the processor anew if something has changed. */
  update(nowMs: number): void {
    if (!this.isStale && nowMs + toleranceMs < this.nextMs) return;
    this.#endJobs(nowMs);
    for (const { quota } of this.metered) if (quota !== undefined) settleQuota(quota, nowMs);
    this.isStale = false;
    this.#divide(nowMs);
  }

  #endJobs(nowMs: number): void {
    for (let i = this.sharing.length - 1; i >= 0; i--) {
      const group = this.sharing[i] as ControlGroup;
      const jobs = group.jobs as ProcessorJob[];
      settleGroup(group, nowMs);
      for (let job = jobs[0]; job !== undefined; job = jobs[0]) {
        if (!job.isCancelled && job.mark > group.clock + toleranceMs) break;
        popHeap(jobs, endsBefore);
        if (job.isCancelled) continue;
        job.endMs = nowMs;
        this.done.push(job);
        this.leave(group, nowMs);
      }
    }
    if (this.done.length > 1) this.done.sort((a, b) => a.order - b.order);
  }

  #divide(nowMs: number): void {
    const division = ++this.divisionCount;
    for (const group of this.sharing) joinDivision(group, division);
    for (const group of this.loaded) joinDivision(group, division);
    joinDivision(this.root, division);
    this.#reckonWaiting(nowMs);
    this.demand = reckonDemand(this.root);
    if (this.free.length > 0 && !this.fitsFreely(nowMs) && this.free.length > 0) {
      this.recall(this.root, nowMs);
      this.isStale = false;
      this.#divide(nowMs);
      return;
    }
    const granted = Math.min(this.demand, this.cores - this.free.length);
    this.nextMs = grantCores(this.root, granted, nowMs);
    let wanted = 0;
    for (const { threads } of this.sharing) wanted += threads;
    for (const { load } of this.loaded) wanted += load;
    this.waiting = Math.min(1, wanted - granted);
  }

  #reckonWaiting(nowMs: number): void {
    this.waitedMs += this.waiting * (nowMs - this.waitingSinceMs);
    this.waitingSinceMs = nowMs;
  }

  /** Returns what a group, with all below it, has used and suffered. */
  usageOf(name: string, nowMs: number): ProcessorUsage {
    const group = this.groups.get(name);
    const usage = { usedMs: 0, waitedMs: 0, stalledMs: 0, periods: 0, throttledPeriods: 0, throttledMs: 0 };
    if (group === undefined) return usage;
    for (const one of group.childCount === 0 ? [group] : this.groups.values()) {
      if (one !== group && !isWithin(one, group)) continue;
      settleGroup(one, nowMs);
      usage.usedMs += one.usedMs;
    }
    for (const job of this.free)
      if (job.endMs > nowMs && !job.isCancelled && isWithin(job.group, group)) usage.usedMs -= job.endMs - nowMs;
    this.#reckonWaiting(nowMs);
    usage.waitedMs = group === this.root ? this.waitedMs : group.waitedMs;
    usage.stalledMs = group.stalledMs;
    const { quota } = group;
    if (quota === undefined) return usage;
    if (quota.threads > 0) settleQuota(quota, nowMs);
    else if (isOver(quota, nowMs)) this.enterPeriod(group, quota, nowMs);
    usage.periods = Math.round((quota.startMs - quota.firstMs) / periodMs);
    usage.throttledPeriods = quota.throttledPeriods;
    usage.throttledMs = quota.throttledMs;
    return usage;
  }
}
