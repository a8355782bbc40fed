/** The trials of a test in virtual time, one for each seed. */

import { findMismatches, learnReference } from '../learn.ts';
import { type VirtualRun, type VirtualTest, VirtualTrial } from './virtual-trial.ts';

/** Makes each trial when it is first needed. */
export class SeededTrials {
  readonly #first: VirtualTrial;
  readonly #others = new Map<number, VirtualTrial>();

  constructor(test: VirtualTest) {
    this.#first = firstTrial(test);
  }

  /** Returns the trial of a seed, from 1. */
  of(seed: number): VirtualTrial {
    if (seed === 1) return this.#first;
    const trial = this.#others.get(seed) ?? new VirtualTrial(this.#first.test, seed);
    // A program's plans are all played with the first seed, and each trial holds a copy of its memory.
    if (!('program' in trial.test.controller)) this.#others.set(seed, trial);
    return trial;
  }
}

/**
 * Returns the trial of the first seed, on a cluster without nodes where they make no difference: no pod is there, and the
 * undisturbed run writes the same and ends with the same objects. Such a cluster has less to do.
 */
function firstTrial(test: VirtualTest): VirtualTrial {
  const { workload } = test;
  const trial = new VirtualTrial(test, 1);
  const run = trial.undisturbed;
  const needsNodes =
    workload.manifests !== undefined ||
    run.usedKinds.some((resource) => ['nodes', 'pods'].includes(resource)) ||
    Object.keys(run.creations).some((key) => key.startsWith('pods '));
  if (needsNodes || !run.isSettled || workload.cluster.nodes.length === 0) return trial;
  const smaller = new VirtualTrial(
    { ...test, workload: { ...workload, cluster: { ...workload.cluster, nodes: [] } } },
    1,
  );
  const outcomeOf = ({ problem, writes, leftOut, brokenClaims }: VirtualRun) =>
    JSON.stringify([problem, writes, leftOut, brokenClaims]);
  const smallerRun = smaller.undisturbed;
  const isSame =
    outcomeOf(run) === outcomeOf(smallerRun) && findMismatches(learnReference([run]), smallerRun).length === 0;
  return isSame ? smaller : trial;
}
