/** How the memory of the processes and the sizes of the data folders go over a soak. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { SoakHost } from './hosts.ts';
import type { Program } from './program.ts';

/** The memory of one process over its life: samples in MiB, by its age in s. */
interface Life {
  readonly pid: number;
  readonly bornMs: number;
  readonly samples: { readonly seconds: number; readonly mebibytes: number }[];
}

const sampleEveryMs = 5_000;
/** The first part of a life, in s: a process that has just started still takes its memory. */
const warmUpSeconds = 120;
/** How long a life must go on after that, for its growth to say something. */
const measuredSeconds = 120;
const mebibyte = 2 ** 20;
const kibibytes = 2 ** 10;

/** The memory and the data of all hosts and NATS servers. */
export class UsageLog {
  readonly #hosts: readonly SoakHost[];
  readonly #memory: readonly MemoryLog[];
  readonly #timer: NodeJS.Timeout;
  #sizes: readonly { readonly before: number; after: number }[] = [];

  /** Follows the memory from now on. */
  constructor(hosts: readonly SoakHost[]) {
    this.#hosts = hosts;
    this.#memory = hosts.flatMap(({ machine: { name }, host, nats }) => [
      new MemoryLog(name, host),
      ...(nats === undefined ? [] : [new MemoryLog(`NATS server of ${name}`, nats)]),
    ]);
    this.#timer = setInterval(() => {
      for (const log of this.#memory) log.sample();
    }, sampleEveryMs);
  }

  /** Measures the data before the first fault. */
  begin(): void {
    this.#sizes = this.#hosts.map(({ machine }) => ({ before: folderSize(machine.folder), after: 0 }));
  }

  /** Measures the data after the last one, and ends the samples. */
  end(): void {
    clearInterval(this.#timer);
    for (const [i, { machine }] of this.#hosts.entries())
      Object.assign(this.#sizes[i] ?? {}, { after: folderSize(machine.folder) });
  }

  /** Returns a line for each program and each machine. */
  describe(): string[] {
    const sizes = this.#hosts.map(({ machine }, i) => {
      const { before = 0, after = 0 } = this.#sizes[i] ?? {};
      return `  ${machine.name}: ${before.toFixed(1)} to ${after.toFixed(1)} MiB`;
    });
    return ['memory:', ...this.#memory.map((log) => `  ${log.describe()}`), 'data and logs:', ...sizes];
  }
}

/** The lives of one program's processes. */
class MemoryLog {
  readonly name: string;
  readonly #program: Program;
  readonly #lives: Life[] = [];

  constructor(name: string, program: Program) {
    this.name = name;
    this.#program = program;
  }

  /** Adds a sample, if the program runs. */
  sample(): void {
    const { pid } = this.#program;
    const memory = pid === undefined ? undefined : residentMemory(pid);
    if (pid === undefined || memory === undefined) return;
    if (this.#lives.at(-1)?.pid !== pid) this.#lives.push({ pid, bornMs: performance.now(), samples: [] });
    const life = this.#lives.at(-1) as Life;
    life.samples.push({ seconds: (performance.now() - life.bornMs) / 1000, mebibytes: memory });
  }

  /** Describes its longest life: the memory at its start, at its end, the most of all lives, and the growth an hour. */
  describe(): string {
    const longest = this.#lives.toSorted(
      (a, b) => (b.samples.at(-1)?.seconds ?? 0) - (a.samples.at(-1)?.seconds ?? 0),
    )[0];
    const all = this.#lives.flatMap(({ samples }) => samples.map(({ mebibytes }) => mebibytes));
    const last = longest?.samples.at(-1);
    if (longest === undefined || last === undefined) return `${this.name}: never ran`;
    const warm = longest.samples.filter(({ seconds }) => seconds >= warmUpSeconds);
    const isLong = last.seconds - warmUpSeconds >= measuredSeconds;
    const growth = isLong
      ? `${Math.round(slopeOf(warm) * 3600)} MiB an hour`
      : 'no life was long enough for its growth';
    const life = `${Math.round(longest.samples[0]?.mebibytes ?? 0)} to ${Math.round(last.mebibytes)} MiB`;
    return `${this.name}: ${life} in ${(last.seconds / 60).toFixed(1)} min, at most ${Math.round(Math.max(...all))} MiB, growth ${growth}`;
  }
}

/** Returns the slope of the line through the samples that fits best, in MiB a second. */
function slopeOf(samples: Life['samples']): number {
  const mean = (values: number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;
  const time = mean(samples.map(({ seconds }) => seconds));
  const memory = mean(samples.map(({ mebibytes }) => mebibytes));
  const products = samples.map((one) => (one.seconds - time) * (one.mebibytes - memory));
  return mean(products) / mean(samples.map(({ seconds }) => (seconds - time) ** 2));
}

/** Returns the resident memory of a process in MiB, or undefined when it has just ended. */
function residentMemory(pid: number): number | undefined {
  try {
    const [, size] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return size === undefined ? undefined : Number(size) / kibibytes;
  } catch {
    return undefined;
  }
}

/** Returns the size of all files in a folder, in MiB. Files that are deleted meanwhile do not count. */
function folderSize(folder: string): number {
  const sizes = readdirSync(folder, { recursive: true, withFileTypes: true }).map((entry) => {
    if (!entry.isFile()) return 0;
    return statSync(join(entry.parentPath, entry.name), { throwIfNoEntry: false })?.size ?? 0;
  });
  return sizes.reduce((sum, size) => sum + size, 0) / mebibyte;
}

/** The resolution of Linux's processor times. */
const ticksPerSecond = 100;

/** Returns the processor time of this process and of all its children that have ended, in s. */
export function processorSeconds(): number {
  const stat = readFileSync('/proc/self/stat', 'latin1');
  // The name stands in brackets and may contain anything; the fields after it are plain.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / ticksPerSecond;
}
