/** Counts the impact of a fault by observing the run while it is in force. */

import type { Recorder } from '../engine/core/recorder.ts';
import type { Engine } from '../engine/engine.ts';
import { keep } from '../engine/saved-state.ts';

/** What is counted. For a clock: all events of the machine's processes. For a disk: all writes. */
export type ImpactUnit = 'messages' | 'streams' | 'requests' | 'events' | 'writes' | 'actors' | 'bytes';

/** Counts what a fault affects. */
export interface ImpactCounter {
  /** Returns the count until now. */
  readonly count: () => number;
  /** Stops counting. */
  readonly stop?: () => void;
}

/** Counts calls of `note` by the recorder that `makeRecorder` returns. */
export function countImpact(engine: Engine, makeRecorder: (note: () => void) => Recorder): ImpactCounter {
  const impact = keep(engine, { count: 0 });
  const stop = engine.record(
    makeRecorder(() => {
      impact.count++;
    }),
  );
  return { count: () => impact.count, stop };
}

/** Returns a function that tells whether an actor is on one of some machines. It remembers its answers. */
export function isOnMachine(engine: Engine, machines: readonly string[]): (address: string) => boolean {
  const results = keep(engine, new Map<string, boolean>());
  return (address) => {
    const cached = results.get(address);
    if (cached !== undefined) return cached;
    const isThere = machines.includes(engine.summarizeActor(address)?.machine ?? '');
    results.set(address, isThere);
    return isThere;
  };
}
