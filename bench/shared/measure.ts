/** Measures the real time and the memory of a function. */

import { cpus, totalmem } from 'node:os';

/** Figures by name. */
export type Figures = Record<string, number>;

/** The result of a function, with its time and memory. */
export interface Measure<T> {
  result: T;
  wallSeconds: number;
  /** The processor time of all threads of the process. Other programs change it less than the wall time. */
  processorSeconds: number;
  /** The peak resident memory of the process, in MiB. */
  peakMiB: number;
}

/** Returns what a figure depends on: the processor, the memory and the version of Node. */
export function describeMachine(): string {
  const memory = `${Math.round(totalmem() / 2 ** 30)} GiB`;
  return `${cpus()[0]?.model ?? 'unknown processor'}, ${cpus().length} cores, ${memory}, Node ${process.version}`;
}

/** Runs a function once, and measures it. */
export function measure<T>(work: () => T): Measure<T> {
  const before = process.cpuUsage();
  const start = process.hrtime.bigint();
  const result = work();
  const wallSeconds = Number(process.hrtime.bigint() - start) / 1e9;
  const { user, system } = process.cpuUsage(before);
  return {
    result,
    wallSeconds,
    processorSeconds: (user + system) / 1e6,
    peakMiB: process.resourceUsage().maxRSS / 1024,
  };
}

/** Runs a function several times, and returns the median of its time in seconds. */
export function medianSeconds(times: number, work: () => void): number {
  const seconds = Array.from({ length: times }, () => measure(work).wallSeconds).sort((a, b) => a - b);
  return seconds[Math.floor(times / 2)] ?? Number.NaN;
}
