/** Whether this machine can run Linux programs, so that a seed gives the run that it gives on all others of its architecture. */

import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { architectures } from '../processors/own-architecture.ts';
import { firstProcess, TracingError } from './first-process.ts';
import { realPageBytes } from './own-calls.ts';

export interface TracingProblem {
  readonly what: string;
  /** The way out. */
  readonly fix: string;
}

export interface LinuxMachine {
  /** As Node.js names it. */
  readonly arch: string;
  readonly release: string;
  readonly pageBytes: number;
  /** The texts of `/proc/cpuinfo` and `/proc/self/maps`. */
  readonly processor: string;
  readonly mappings: string;
}

const cannot = 'this machine cannot run Linux programs';
let known: { problem: TracingProblem | undefined } | undefined;

/** Returns why it cannot. */
export function findTracingProblem(): TracingProblem | undefined {
  known ??= { problem: examine() };
  return known.problem;
}

function examine(): TracingProblem | undefined {
  if (process.platform !== 'linux')
    return {
      what: `Linux programs run only on Linux, and this is ${process.platform}`,
      fix: 'run Troupe in a Linux container, or on a Linux machine',
    };
  const [processor = '', mappings = ''] = ['cpuinfo', 'self/maps'].map((name) => readFileSync(`/proc/${name}`, 'utf8'));
  const machine = { arch: process.arch, release: release(), pageBytes: realPageBytes(), processor, mappings };
  return findMachineProblem(machine) ?? tryTracing();
}

export function findMachineProblem(machine: LinuxMachine): TracingProblem | undefined {
  const lacking = (what: string, fix: string) => ({ what: `${cannot}: ${what}`, fix });
  const architecture = architectures[machine.arch];
  if (architecture === undefined)
    return lacking(`its architecture is ${machine.arch}`, 'use a machine with x86-64 or arm64');
  const { name, oldestKernel, features } = architecture;
  if (machine.release.localeCompare(oldestKernel, 'en', { numeric: true }) < 0)
    return lacking(`it has Linux ${machine.release}`, `use Linux ${oldestKernel} or later, which ${name} needs`);
  const offered = /^(?:flags|Features)\s*:(.*)$/m.exec(machine.processor)?.[1]?.split(' ') ?? [];
  const missing = features.filter((feature) => !offered.includes(feature));
  if (missing.length > 0)
    return lacking(
      `its processor lacks ${missing.join(', ')}`,
      "use a newer one; give a virtual machine its host's model of processor, and a container its host's architecture",
    );
  if (machine.pageBytes !== pageBytes)
    return lacking(`its pages have ${machine.pageBytes / 1024} KiB`, 'use a kernel with pages of 4 KiB');
  if (/^\w{1,11}-.*\[stack\]$/m.test(machine.mappings))
    return lacking('its addresses are too short', 'use a kernel with addresses of 48 bits');
  return undefined;
}

function tryTracing(): TracingProblem | undefined {
  try {
    firstProcess();
    return undefined;
  } catch (error) {
    if (!(error instanceof TracingError)) throw error;
    return {
      what: `${cannot}: ${error.message}`,
      fix: "set kernel.yama.ptrace_scope to 0 or 1, and use no debugger on Troupe; give a container its host's architecture, and --cap-add SYS_PTRACE",
    };
  }
}
