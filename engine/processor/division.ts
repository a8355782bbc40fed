/**
 * The division of a processor among its control groups, by weight, as the scheduler of Linux approaches it.
 *
 * Only groups that want cores count. What one does not need goes to the others, by their weights.
 */

import { type ControlGroup, settleGroup } from './control-group.ts';
import { nextQuotaChange, periodMs, toleranceMs } from './quota-account.ts';

/** Adds a group that wants cores, with all groups above it, to the tree of a division. */
export function joinDivision(group: ControlGroup, division: number): void {
  if (group.divisionNumber === division) return;
  group.divisionNumber = division;
  const { members, parent } = group;
  // Setting the length would free the memory, which is needed again at once.
  if (members !== undefined) while (members.length > 0) members.pop();
  if (parent === undefined) return;
  joinDivision(parent, division);
  // An empty list would make room for 17 at once, and the group of a pod mostly has one member.
  if (parent.members === undefined) parent.members = [group];
  else parent.members.push(group);
}

/** Returns how many cores a group and those below it want now, and records it in them. */
export function reckonDemand(group: ControlGroup): number {
  const { quota, members } = group;
  let demand = group.threads + group.load;
  if (members !== undefined) for (const member of members) demand += reckonDemand(member);
  if (quota !== undefined) {
    if (quota.isThrottled) demand = 0;
    else if (quota.threads === 0) demand = Math.min(demand, quota.quotaMs / periodMs);
  }
  group.demand = demand;
  return demand;
}

/**
 * Grants cores to a group, at most as many as it wants, and divides them among those below it. Returns when the first of
 * them has done a job, stops or goes on.
 */
export function grantCores(group: ControlGroup, cores: number, nowMs: number): number {
  const { quota, members } = group;
  group.granted = cores;
  let nextMs = quota === undefined ? Number.POSITIVE_INFINITY : grantQuota(group, nowMs);
  const wanted = group.threads + group.load;
  if (wanted > 0) {
    const speed = Math.min(1, cores / wanted);
    if (speed !== group.speed) {
      settleGroup(group, nowMs);
      group.speed = speed;
    }
    const first = group.jobs?.[0];
    return first === undefined || speed === 0
      ? nextMs
      : Math.min(nextMs, group.sinceMs + (first.mark - group.clock) / speed);
  }
  if (members === undefined) return nextMs;
  divideByWeight(members, cores);
  for (const member of members) nextMs = Math.min(nextMs, grantCores(member, member.granted, nowMs));
  return nextMs;
}

function grantQuota({ quota, granted }: ControlGroup, nowMs: number): number {
  if (quota === undefined) return Number.POSITIVE_INFINITY;
  if (quota.threads > 0) {
    quota.rate = granted;
    return nextQuotaChange(quota, nowMs);
  }
  const most = quota.quotaMs / periodMs;
  quota.isSaturated = quota.load > most && granted * periodMs > quota.quotaMs - toleranceMs;
  return Number.POSITIVE_INFINITY;
}

/** A group that wants less than its part gets all that it wants. The others share the rest. */
function divideByWeight(members: readonly ControlGroup[], cores: number): void {
  let left = cores;
  let weights = 0;
  for (const member of members) {
    weights += member.weight;
    member.granted = -1;
  }
  for (let isSettled = false; !isSettled;) {
    isSettled = true;
    for (const member of members) {
      if (member.granted >= 0 || member.demand * weights > left * member.weight) continue;
      member.granted = member.demand;
      left = Math.max(0, left - member.demand);
      weights -= member.weight;
      isSettled = false;
    }
  }
  for (const member of members) if (member.granted < 0) member.granted = (left * member.weight) / weights;
}
