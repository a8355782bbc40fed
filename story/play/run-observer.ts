/** The interface of those who observe a run without changing it. */

import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { FaultInjection } from './fault-record.ts';

/** Observes a whole run. */
export interface RunObserver {
  /** Called before anything is set up. Returns a recorder for the run. */
  begin(engine: Engine): Recorder;
  /** Called between two events, at least every 100 ms of virtual time; every second while nothing happens. */
  afterEvent?(engine: Engine): void;
  /** Returns whether it has seen something that fails the run. */
  hasViolation?(): boolean;
  /** Called at the end; `hasFailed` where a failure has stopped the run, so that it must not go on. */
  end?(engine: Engine, hasFailed: boolean, faults: readonly FaultInjection[]): void;
}

/**
 * Combines several observers. They end one after the other, and one that has ended does not see what the later ones do.
 */
export function combineObservers(observers: readonly RunObserver[]): RunObserver {
  let stopRecording: (() => void)[] = [];
  return {
    begin: (engine) => {
      stopRecording = observers.map((one) => engine.record(one.begin(engine)));
      return {};
    },
    afterEvent: (engine) => {
      for (const one of observers) one.afterEvent?.(engine);
    },
    hasViolation: () => observers.some((one) => one.hasViolation?.()),
    end: (engine, hasFailed, faults) => {
      for (const [i, one] of observers.entries()) {
        one.end?.(engine, hasFailed, faults);
        stopRecording[i]?.();
      }
    },
  };
}
