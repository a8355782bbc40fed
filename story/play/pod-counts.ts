/** Counts running pods over time, and compares the counts with recorded ones. */

import type { KubernetesObject, Pod } from '../../protocol/objects.ts';

/** A number of pods that is valid from a time on, in ms since the epoch. */
export interface PodCountSample {
  readonly atMs: number;
  readonly pods: number;
}

/** Counts the running pods of a cluster as they change. */
export class RunningPods {
  readonly counts: PodCountSample[] = [];
  private running = 0;

  /** Handles the change of any object. */
  handleChange(
    resource: string,
    now: KubernetesObject | undefined,
    before: KubernetesObject | undefined,
    atMs: number,
  ): void {
    if (resource !== 'pods') return;
    const change = Number(isRunning(now)) - Number(isRunning(before));
    if (change === 0) return;
    this.running += change;
    this.counts.push({ atMs, pods: this.running });
  }
}

function isRunning(object: KubernetesObject | undefined): boolean {
  return (object as Pod | undefined)?.status?.phase === 'Running';
}

/** The lowest and the highest count within a second. */
interface PodCountRange {
  low: number;
  high: number;
}

/** Returns the share of seconds in which as many pods ran as were recorded at some moment at most `lagMs` away. */
export function matchingShare(
  here: readonly PodCountSample[],
  recorded: readonly PodCountSample[],
  { fromMs, toMs, lagMs }: { fromMs: number; toMs: number; lagMs: number },
): number {
  const lag = Math.round(lagMs / 1000);
  const hereBySecond = bySecond(here, fromMs, toMs);
  // Before the span there were no pods. A run that is late at the beginning agrees with that.
  const recordedBySecond = bySecond(recorded, fromMs - lag * 1000, toMs);
  const agreeing = hereBySecond.filter(({ low, high }, second) => {
    const nearby = recordedBySecond.slice(second, second + 2 * lag + 1);
    return nearby.some((one) => one.low <= high) && nearby.some((one) => one.high >= low);
  });
  return agreeing.length / hereBySecond.length;
}

/** Returns the range of counts for each second. Before the first sample there are no pods. */
export function bySecond(counts: readonly PodCountSample[], fromMs: number, toMs: number): PodCountRange[] {
  const seconds = Math.max(1, Math.ceil((toMs - fromMs) / 1000));
  const ranges: PodCountRange[] = [];
  let next = 0;
  let pods = 0;
  for (let second = 0; second < seconds; second++) {
    const endMs = fromMs + (second + 1) * 1000;
    let range: PodCountRange | undefined;
    for (let count = counts[next]; count !== undefined && count.atMs < endMs; count = counts[++next]) {
      // The count before a change at the very beginning of the second, or before the span, does not belong to it.
      if (count.atMs > endMs - 1000) range = widened(range ?? { low: pods, high: pods }, pods);
      pods = count.pods;
      if (range !== undefined) range = widened(range, pods);
    }
    ranges.push(range ?? { low: pods, high: pods });
  }
  return ranges;
}

function widened({ low, high }: PodCountRange, pods: number): PodCountRange {
  return { low: Math.min(low, pods), high: Math.max(high, pods) };
}
