/** The machines that processes run on: their location, clocks, disks and processors. */

import type { MachineProcessor } from './machine-processor.ts';

/** Where a machine stands; decides how long messages to and from it take. */
export interface MachineLocation {
  zone: string;
  rack: string;
}

/** Where a machine stands, and how many cores it has. */
export interface MachineSite extends Partial<MachineLocation> {
  cores?: number;
}

/** How a machine's disk behaves. */
export interface DiskSettings {
  /** ms from `sync` until the data is durable. */
  fsyncMs: number;
  /** While set, every sync fails with this error message. */
  failure?: string | undefined;
  /** After a power loss, some of the appended records that were not synced remain, and the next one is half written. */
  tearsWrites?: boolean;
}

/** The default settings of a disk. */
export const healthyDisk: Readonly<DiskSettings> = { fsyncMs: 1, failure: undefined };

/** The current state of a machine. */
export interface MachineSummary {
  readonly name: string;
  readonly zone: string;
  readonly isUp: boolean;
  readonly disk: Readonly<DiskSettings>;
}

/** How far a machine's clock is from the engine's. */
export interface ClockFault {
  /** ms by which the wall clock is set ahead (behind, when negative); measured durations are not affected. */
  offsetMs: number;
  /**
   * Parts per million by which it runs fast (slow, when negative) from now on; affects timers and all measured
   * durations.
   */
  driftPpm: number;
}

/** A machine's clocks as plain data: enough to compute what they show at any time until they are changed. */
export interface ClockState {
  /** Counts its boots. */
  readonly boots: number;
  /** When it was booted, by its own oscillator: the engine's time plus what drifts had added. */
  readonly bootedMs: number;
  /** How far the wall clock was set ahead, without what drifts have added. */
  readonly setAheadMs: number;
  readonly driftPpm: number;
  readonly driftFromMs: number;
  /** What drifts had added until the current one began. */
  readonly gainedMs: number;
  /** Only in the record of a skip: the ms that were skipped, by which all timers on the machine are now later. */
  readonly skippedMs?: number;
}

/** The time in which a certificate is valid, in ms since the Unix epoch. */
export interface CertificateLifetime {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** A certificate on a machine's disk. */
export interface WrittenCertificate extends CertificateLifetime {
  /** µs since the run's beginning; negative if it was there before all processes. */
  readonly writtenUs: number;
}

/** A simulated computer: it fails as a whole, and its processes are close to each other. */
export class Machine {
  readonly name: string;
  /** When it was made, in ms since the Unix epoch on the engine's clock. */
  readonly madeMs: number;
  zone = '';
  rack = '';
  isUp = true;
  readonly disk: DiskSettings = { ...healthyDisk };
  /** How many cores its processor has; by default enough for everything. */
  cores = Number.POSITIVE_INFINITY;
  /** Each address that has come to it. Some may be on another machine by now. */
  readonly addresses: string[] = [];
  /** Made at its first use, and anew after each boot. */
  processor: MachineProcessor | undefined;
  /** The certificates that were written during the run, by name, the oldest first. */
  readonly certificates = new Map<string, readonly WrittenCertificate[]>();
  /** When its clock was last set, in ms since the Unix epoch on the engine's clock. */
  clockSetMs = Number.NEGATIVE_INFINITY;
  /** Replaced by a new object whenever the clocks change. */
  clocks: ClockState;

  /** `boots` is how often it was booted before this run. */
  constructor(name: string, nowMs: number, boots = 0) {
    this.name = name;
    this.madeMs = nowMs;
    this.clocks = { boots: boots + 1, bootedMs: nowMs, setAheadMs: 0, driftPpm: 0, driftFromMs: 0, gainedMs: 0 };
  }

  /** Sets where it stands and how many cores it has; what is not given stays. */
  place({ zone = this.zone, rack = this.rack, cores = this.cores }: MachineSite): void {
    this.zone = zone;
    this.rack = rack;
    if (cores === this.cores) return;
    this.cores = cores;
    this.processor?.setCores(cores);
  }

  /** Counts its boots. */
  get boots(): number {
    return this.clocks.boots;
  }

  /** Restarts the monotonic clock, as switching a computer on does; the battery keeps the wall clock running. */
  boot(nowMs: number): void {
    const { clocks } = this;
    this.clocks = { ...clocks, boots: clocks.boots + 1, bootedMs: nowMs + this.#gained(nowMs) };
  }

  /**
   * Sets the clock off. What an earlier drift has added so far remains.
   *
   * @throws RangeError when time would stand still
   */
  skew(fault: Partial<ClockFault>, nowMs: number): void {
    const { clocks } = this;
    const { offsetMs, driftPpm = clocks.driftPpm } = fault;
    if (!(driftPpm > -1e6))
      throw new RangeError(`a clock cannot drift by ${driftPpm} ppm: it must be more than -1000000`);
    const gainedMs = this.#gained(nowMs);
    const setAheadMs = offsetMs === undefined ? clocks.setAheadMs : offsetMs - gainedMs;
    this.clocks = { ...clocks, gainedMs, driftFromMs: nowMs, driftPpm, setAheadMs };
    this.clockSetMs = nowMs;
  }

  /** Lets a number of ms pass on its wall clock only, as during a suspend. */
  sleep(ms: number): void {
    const { clocks } = this;
    this.clocks = { ...clocks, bootedMs: clocks.bootedMs + ms, driftFromMs: clocks.driftFromMs + ms };
  }

  /** Returns what its wall clock shows when the engine's shows `nowMs`. */
  clock(nowMs: number): number {
    return nowMs + this.#gained(nowMs) + this.clocks.setAheadMs;
  }

  /** Returns how many ms it has measured since it booted when the engine's clock shows `nowMs`. */
  monotonic(nowMs: number): number {
    return nowMs + this.#gained(nowMs) - this.clocks.bootedMs;
  }

  /** Converts ms as this machine measures them to ms on the engine's clock. */
  engineMs(measuredMs: number): number {
    const { driftPpm } = this.clocks;
    return driftPpm === 0 ? measuredMs : measuredMs / (1 + driftPpm / 1e6);
  }

  #gained(nowMs: number): number {
    const { driftPpm, driftFromMs, gainedMs } = this.clocks;
    return driftPpm === 0 ? gainedMs : gainedMs + ((nowMs - driftFromMs) * driftPpm) / 1e6;
  }
}
