/** The results of the requests from outside the cluster, over time. */

import type { Recorder } from '../../../../engine/core/recorder.ts';
import type { Engine } from '../../../../engine/engine.ts';
import { quantileMs } from '../../../../protocol/latency-buckets.ts';
import type { TrafficReported, TrafficSecond } from '../../../../protocol/messages/traffic.ts';
import { type CauseCounts, describeCauses, sumCauses } from '../../../../story/play/causes/cause-counts.ts';
import { FailureCauses } from '../../../../story/play/causes/failure-causes.ts';
import type { RunObserver } from '../../../../story/play/run-observer.ts';
import { whyFailed } from '../../../../story/play/traffic-rows.ts';

/** Describes one flow of `traffic`, from its first request to its last. */
export interface FlowChart {
  readonly name: string;
  /** The length of each of the `parts`, in ms. */
  readonly partMs: number;
  readonly parts: readonly FlowInterval[];
}

/** Counts the requests of one interval and their results. */
export interface FlowInterval {
  /** ms since the start. */
  readonly atMs: number;
  readonly answered: number;
  readonly failed: number;
  /** Why requests failed, in words; absent if none did. */
  readonly why?: string;
  /** The causes of timeouts and server errors, in words; absent where that is not known. */
  readonly waits?: string;
  /** The median and the 99th percentile of the latency of successful requests, in ms; absent if there were none. */
  readonly p50Ms?: number;
  readonly p99Ms?: number;
}

/** The most intervals that a chart can show: more would be too narrow to see. */
const partsMax = 300;
/** The possible lengths of an interval, in s. */
const partLengthsS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600];

/** Keeps the last report of each traffic generator. It contains all earlier measurements. */
export class FlowRecorder implements RunObserver {
  readonly #reports = new Map<string, readonly TrafficSecond[]>();
  #causes: FailureCauses | undefined;

  begin(engine: Engine): Recorder {
    this.#causes = new FailureCauses(engine);
    engine.record(this.#causes);
    return {
      delivered: (message) => {
        if (message.type !== 'traffic.reported') return;
        const { name, seconds } = (message as TrafficReported).body;
        this.#reports.set(name, seconds);
      },
    };
  }

  /** Returns all flows, with intervals of the same length. */
  flows({ epochMs }: Engine): FlowChart[] {
    const all = [...this.#reports.values()].flat().map(({ at }) => at);
    const spanS = all.reduce((a, b) => Math.max(a, b), 0) / 1000 - all.reduce((a, b) => Math.min(a, b), 1e15) / 1000;
    const partMs = 1000 * (partLengthsS.find((length) => spanS / length <= partsMax) ?? Math.ceil(spanS / partsMax));
    return [...this.#reports].map(([name, seconds]) => ({
      name,
      partMs,
      parts: splitIntoParts(
        name,
        seconds.map((second) => ({ ...second, causes: this.#causes?.countsOf(name, second.at) ?? {} })),
        partMs,
        epochMs,
      ),
    }));
  }
}

type ExplainedSecond = TrafficSecond & { readonly causes: CauseCounts };

function splitIntoParts(
  name: string,
  seconds: readonly ExplainedSecond[],
  partMs: number,
  epochMs: number,
): FlowInterval[] {
  const parts = Map.groupBy(seconds, ({ at }) => Math.floor((at - epochMs) / partMs) * partMs);
  return [...parts].sort(([a], [b]) => a - b).map(([atMs, those]) => ({ atMs, ...sumOf(name, those) }));
}

function sumOf(name: string, seconds: readonly ExplainedSecond[]): Omit<FlowInterval, 'atMs'> {
  const latency: Record<number, number> = {};
  const failures: Record<string, number> = {};
  const add = (sum: Record<string, number>, counts: Readonly<Record<string, number>>) => {
    for (const [key, count] of Object.entries(counts)) sum[key] = (sum[key] ?? 0) + count;
  };
  for (const second of seconds) {
    add(latency, second.latency);
    add(failures, second.failures);
  }
  const answered = seconds.reduce((sum, { ok }) => sum + ok, 0);
  const failed = seconds.reduce((sum, one) => sum + one.failed, 0);
  const [waited] = describeCauses(name, failed, sumCauses(seconds.map(({ causes }) => causes)));
  const quantile = (share: number) => Math.round(quantileMs(latency, share) * 10) / 10;
  return {
    answered,
    failed,
    ...(failed > 0 && { why: whyFailed(failures) }),
    ...(waited !== undefined && { waits: waited }),
    ...(answered > 0 && { p50Ms: quantile(0.5), p99Ms: quantile(0.99) }),
  };
}
