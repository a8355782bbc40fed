/** The ways to read the time that Node adds to JavaScript's. */

import { builtin, type Internal, override } from './internals.ts';
import { clock, defer } from './loop.ts';

function nanoseconds(): number {
  return Math.round(clock.read() * 1e6);
}

export function prepareClocks(): void {
  function hrtime([seconds, ns]: readonly [number, number] = [0, 0]) {
    const all = nanoseconds() - seconds * 1e9 - ns;
    return [Math.floor(all / 1e9), all % 1e9];
  }
  override(process, { hrtime: Object.assign(hrtime, { bigint: () => BigInt(nanoseconds()) }) });

  // An event has taken its time from the real clock. It gets that of the first reading.
  const stamps = new WeakMap<object, number>();
  Object.defineProperty(builtin('internal/event_target').Event.prototype, 'timeStamp', {
    get() {
      if (!stamps.has(this)) stamps.set(this, clock.read());
      return stamps.get(this);
    },
  });
}

/** Replaces the binding `performance`. Computing takes no time, so the loop is always idle and never late. */
export function performanceCalls({ constants, Histogram, ...native }: Internal): object {
  // Native code goes on writing real times into its own.
  const milestones = new Float64Array(native.milestones.length);
  milestones[constants.NODE_PERFORMANCE_MILESTONE_LOOP_EXIT] = -1;
  milestones[constants.NODE_PERFORMANCE_MILESTONE_TIME_ORIGIN_TIMESTAMP] = Math.round(clock.originMs * 1000);
  const nothing = () => {};
  return {
    milestones,
    now: clock.read,
    loopIdleTime: clock.read,
    uvMetricsInfo: () => [0, 0, 0],
    installGarbageCollectionTracking: nothing,
    removeGarbageCollectionTracking: nothing,
    updateGarbageCollectionTracking: nothing,
    createELDHistogram(resolutionMs: number) {
      const histogram = new Histogram(1, Number.MAX_SAFE_INTEGER, 3);
      const { reset } = histogram;
      const sample = () => histogram.record(resolutionMs * 1e6);
      return Object.assign(histogram, {
        start: sample,
        stop: nothing,
        reset: () => reset.call(histogram) ?? sample(),
      });
    },
  };
}

/** The real loop delivers what a port within the process gets, so the process must not rest before its next turn. */
export function messagingCalls({ MessagePort }: Internal): object {
  for (const name of ['postMessage', 'start', 'close']) {
    const method = MessagePort.prototype[name];
    override(MessagePort.prototype, {
      [name](this: unknown, ...args: unknown[]) {
        defer(() => defer(() => defer(() => {})));
        return method.apply(this, args);
      },
    });
  }
  return {};
}
