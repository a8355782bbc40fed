/**
 * Keeps Troupe and its traced processes on one core. They take turns, and waking another core for each turn would take
 * half as long again. Now and then Troupe is free for one step, so the real kernel still spreads several runs.
 */

import { currentCore, FixedMemory, numberOf, ownCall } from './own-calls.ts';
import type { Tracee } from './tracee.ts';

const maskBytes = 128;
const stayMs = 50;
const allowed = new FixedMemory(maskBytes);
const single = new FixedMemory(maskBytes);
const setAffinity = numberOf('sched_setaffinity');
let core = -1;
/** Undefined while Troupe is free. */
let leavesAtMs: number | undefined;

/** Is called before each step. What Troupe starts inherits its cores, so it is also free once a container or the run ends, or waits. */
export function stayOnCore(): void {
  if (leavesAtMs !== undefined) {
    if (performance.now() > leavesAtMs) leaveCore();
    return;
  }
  core = currentCore();
  single.ints.fill(0);
  single.ints[core >> 5] = 1 << core;
  ownCall(numberOf('sched_getaffinity'), 0, maskBytes, allowed.address);
  ownCall(setAffinity, 0, maskBytes, single.address);
  leavesAtMs = performance.now() + stayMs;
  queueMicrotask(leaveCore);
}

export function leaveCore(): void {
  if (leavesAtMs !== undefined) ownCall(setAffinity, 0, maskBytes, allowed.address);
  leavesAtMs = undefined;
}

/** Brings a process to that core. */
export function bringHere(tracee: Tracee): void {
  if (tracee.core === core) return;
  tracee.core = core;
  ownCall(setAffinity, tracee.pid, maskBytes, single.address);
}
