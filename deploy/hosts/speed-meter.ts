/** Measures how fast a cluster really runs, and which host limits it. */

/** A cluster that is behind its clock, or at speed `max`. */
export interface Slowdown {
  /** The cluster's ms per ms of real time. */
  readonly realSpeed: number;
  readonly limitedBy: string;
}

/** The length of a measurement, in ms of real time. */
const periodMs = 2_000;

/** Turns samples into the figures of the last whole period. */
export class SpeedMeter {
  speed = 1;
  slowdown: Slowdown | undefined;
  #first: { readonly at: number; readonly nowMs: number } | undefined;
  #lastAt = 0;
  /** For how many ms each host has limited the cluster in this period. */
  readonly #limitedMs = new Map<string | undefined, number>();

  /** Adds the cluster's time at a real time, and the host that has limited it since the last sample, if any. */
  add(at: number, nowMs: number, host: string | undefined): void {
    if (this.#first === undefined) this.#first = { at, nowMs };
    else this.#limitedMs.set(host, (this.#limitedMs.get(host) ?? 0) + at - this.#lastAt);
    this.#lastAt = at;
    if (at - this.#first.at < periodMs) return;
    this.speed = Number(((nowMs - this.#first.nowMs) / (at - this.#first.at)).toPrecision(2));
    const limitedBy = [...this.#limitedMs].sort((a, b) => b[1] - a[1])[0]?.[0];
    this.slowdown = limitedBy === undefined ? undefined : { realSpeed: this.speed, limitedBy };
    this.#first = { at, nowMs };
    this.#limitedMs.clear();
  }
}

/** Describes a slowdown for people. */
export function describeSlowdown({ realSpeed, limitedBy }: Slowdown): string {
  if (realSpeed < 0.01) return `the cluster waits for host ${limitedBy}`;
  return `the cluster runs at ${realSpeed} times real time, limited by host ${limitedBy}`;
}
