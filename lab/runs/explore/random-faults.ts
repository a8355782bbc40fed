/** Chooses the fault that a process gets at a random time. */

import type { UserProcess } from '../coverage/user-process.ts';
import type { DrawnAction } from './schedule.ts';
import { drawNamedFault, type FaultName, type FaultTargets } from './workload-faults.ts';

/** How likely each fault is. */
const weights: Readonly<Partial<Record<FaultName, number>>> = {
  crash: 4,
  delete: 1,
  replicas: 2,
  all: 1,
  power: 1.5,
  reboot: 0.5,
  changeMajority: 1,
  pause: 3,
  isolate: 2,
  partition: 2,
  oneWay: 0.5,
  bridge: 0.5,
  lose: 0.5,
  duplicate: 2,
  reorder: 2,
  cut: 2,
  delay: 1,
  api: 3,
  disk: 0.5,
  afterRestart: 0.5,
  slowSyncs: 0.5,
  failedSyncs: 1,
  fullVolume: 1,
  flip: 4,
  truncate: 3,
  interleave: 1,
  clock: 1.5,
};
const unchangedWeights: typeof weights = { splitReads: 1, smallBuffers: 1 };

/** Returns the actions of a random fault of a process; none if no fault is allowed. */
export function drawFault(targets: FaultTargets, process: UserProcess): DrawnAction[] {
  const all: typeof weights = {
    ...weights,
    ...(process.runs === 'unchanged' && unchangedWeights),
    ...(targets.aim.kinds.has('empty-disk') && { emptyDisk: 4 }),
  };
  const left = new Set(Object.keys(all) as FaultName[]);
  while (left.size > 0) {
    const name = targets.random.weighted([...left], (one) => all[one] ?? 0) as FaultName;
    left.delete(name);
    const acts = drawNamedFault(targets, name, process);
    if (acts !== undefined) return acts;
  }
  return [];
}
