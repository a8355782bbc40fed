/** Decides which requests are traced, as the samplers of OpenTelemetry do. */

import type { TraceSampling } from '../../../deploy/metrics/otlp/settings.ts';

/** The context of a request whose sender traces, too (W3C Trace Context). */
export interface RemoteParent {
  readonly traceId: string;
  readonly spanId: string;
  readonly isSampled: boolean;
}

/** New traces per second. Otherwise clients that send thousands of requests would slow down the cluster. */
const tracesPerSecondMax = 20;

/** Reads a `traceparent` header; undefined if there is none, or none that is valid. */
export function parseTraceparent(header: string | undefined): RemoteParent | undefined {
  const [, version, traceId = '', spanId = '', flags = ''] =
    /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-|$)/.exec(header ?? '') ?? [];
  if (version === undefined || version === 'ff' || /^0+$/.test(traceId) || /^0+$/.test(spanId)) return undefined;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

/** Samples requests, and limits how many there are. */
export class TraceSampler {
  readonly #sampling: TraceSampling;
  #second = 0;
  #countInSecond = 0;

  constructor(sampling: TraceSampling) {
    this.#sampling = sampling;
  }

  /** Returns whether a request is traced. `nowMs` is real time. */
  samples(parent: RemoteParent | undefined, nowMs: number): boolean {
    const { followsParent, ratio } = this.#sampling;
    const isChosen = followsParent && parent !== undefined ? parent.isSampled : Math.random() < ratio;
    if (!isChosen) return false;
    const second = Math.floor(nowMs / 1000);
    if (second !== this.#second) this.#countInSecond = 0;
    this.#second = second;
    return ++this.#countInSecond <= tracesPerSecondMax;
  }
}
