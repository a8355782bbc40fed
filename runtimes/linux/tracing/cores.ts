/**
 * Keeps Troupe and its traced processes on one core during a step. They take turns, and waking another core for each
 * turn would take half as long again. Between steps Troupe is free, so the real kernel still spreads several runs.
 */

import { currentCore, FixedMemory, numberOf, ownCall } from './own-calls.ts';
import type { Tracee } from './tracee.ts';

const maskBytes = 128;
const allowed = new FixedMemory(maskBytes);
const single = new FixedMemory(maskBytes);
const [getAffinity, setAffinity] = ['sched_getaffinity', 'sched_setaffinity'].map(numberOf) as [number, number];
let core = -1;

/** Does some work without leaving the present core. */
export function onOneCore<Result>(work: () => Result): Result {
  core = currentCore();
  single.ints.fill(0);
  single.ints[core >> 5] = 1 << core;
  ownCall(getAffinity, 0, maskBytes, allowed.address);
  ownCall(setAffinity, 0, maskBytes, single.address);
  try {
    return work();
  } finally {
    ownCall(setAffinity, 0, maskBytes, allowed.address);
  }
}

/** Brings a process to that core. */
export function bringHere(tracee: Tracee): void {
  if (tracee.core === core) return;
  tracee.core = core;
  ownCall(setAffinity, tracee.pid, maskBytes, single.address);
}
