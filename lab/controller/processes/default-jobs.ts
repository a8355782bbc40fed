/** How many runs of a test the machine can handle at a time. */

import { availableParallelism } from 'node:os';

// Most runs wait for their controller, so there are always more of them than cores.
const leastForEachCore = 1.5;
const mostForEachCore = 4;
/** The process of a run and its controller have room in this. */
const bytesForEachRun = 512 * 2 ** 20;

/**
 * Returns how many runs are played at a time. `busyShare` is the share of its time in which the process of a run had to
 * work. Its controller may need as much.
 */
export function defaultJobs(
  busyShare: number,
  cores = availableParallelism(),
  freeBytes = process.availableMemory(),
): number {
  const least = Math.ceil(cores * leastForEachCore);
  const most = Math.min(cores * mostForEachCore, freeBytes / bytesForEachRun);
  return Math.max(least, Math.floor(Math.min(most, cores / (2 * busyShare))));
}

/** In virtual time, a process needs about as long to start as to play so many plans. */
export const plansForEachJob = 20;
/** With a large operator, a process and its checkpoints have room in this. */
const bytesForEachJob = 2 ** 30;

/** Returns how many processes play some plans in virtual time. They never wait, so each needs a core. */
export function virtualJobs(
  plans: number,
  cores = availableParallelism(),
  freeBytes = process.availableMemory(),
): number {
  return Math.max(1, Math.floor(Math.min(cores, freeBytes / bytesForEachJob, plans / plansForEachJob)));
}
