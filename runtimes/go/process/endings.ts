/** The end of a Go process: its exit, or a loop, a recursion or a heap that the host has stopped, with the place. */

import { initialKernel } from '../../../kernel/kernel-state.ts';
import { reportAssumedCrash, type StepOutput } from '../../process/output.ts';
import { logPanic } from '../../process/panics.ts';
import type { ProgramEnd } from '../wasm/instance.ts';
import type { InstancePool } from '../wasm/process-memory.ts';
import { recursionStarts, type StackTop } from '../wasm/runaway.ts';
import type { GoProcess } from './state.ts';
import { type Effects, GoSystem } from './system.ts';
import { parseTraceback, programFrames, reportPanic, type StackFrame } from './tracebacks.ts';

/** The exit code of a Go program after a fatal error. */
const fatalCode = 2;

/** Logs the last output of a process, and ends it. */
export function endProcess(process: GoProcess, pool: InstancePool, ending: ProgramEnd, { output }: Effects): void {
  const { state } = process;
  state.hasEnded = true;
  if (ending.is === 'exit' && ending.isOutOfMemory) {
    const last = output.parts.at(-1);
    const [before = '', dump = ''] = last?.text.split(/(?:runtime: out of memory|fatal error:)(.*)/s) ?? [];
    if (last !== undefined) last.text = before;
    printOutput(process, output);
    const hasLimit = process.input.config.resources.memoryLimitBytes !== undefined;
    const what = hasLimit ? "the heap has reached the container's memory limit" : 'the heap has reached 1.75 GiB';
    logFatal(process, what, parseTraceback(dump), !hasLimit);
    process.exit(137, 'OOMKilled');
    return;
  }
  printOutput(process, output, ending.is === 'exit' && ending.code === fatalCode);
  if (ending.is === 'loop') logFatal(process, 'a goroutine never blocks', describe(process, pool, ending.stack));
  else if (ending.is === 'recursion') logFatal(process, 'stack overflow', cycleOf(process, pool, ending.stack));
  else if (ending.is === 'trap') logFatal(process, ending.message, []);
  else if (ending.is === 'signal') {
    logFatal(process, ending.message, [], false);
    logPanic(process, { text: `fatal error: ${ending.message}`, stack: [], words: '' });
  }
  process.exit(ending.is === 'exit' ? ending.code : fatalCode);
}

export function printOutput(process: GoProcess, output: StepOutput, isFatal = false): void {
  reportPanic(process, output.parts, isFatal);
  output.log(process);
}

/** Logs what Go would. A real process might have gone on, so the run names the crash among its assumptions. */
function logFatal(process: GoProcess, what: string, all: readonly StackFrame[], isAssumed = true): void {
  const frames = programFrames(all);
  const lines = frames.map(({ name, place }) => `${name}(...)\n\t${place}\n`);
  process.print(`fatal error: ${what}\n\n${lines.join('')}`, 'stderr');
  if (!isAssumed) return;
  // The standard library has no dot in the first part of its paths.
  const own = frames.find(({ name }) => /^(main\.|[^/.]+\.[^/]+\/)/.test(name)) ?? frames[0];
  reportAssumedCrash(process, what, own?.place ?? process.argv0);
}

/** Lets a new instance name the frames of a stack. */
function describe(process: GoProcess, pool: InstancePool, stack: StackTop): StackFrame[] {
  const stepInput = { wallMs: 0, monotonicNs: 1, heapBytesMax: 2 ** 30, random: () => 0.5, stack };
  const instance = pool.create();
  Object.assign(process.state, initialKernel());
  const system = new GoSystem(process, instance, stepInput);
  instance.run(system);
  const lines = system.effects.output.parts.flatMap(({ text }) => text.split('\n').filter(Boolean));
  return lines.map((line) => line.split('\t')).map(([name = '', place = '']) => ({ name, place }));
}

/** Returns one round of a recursion. */
function cycleOf(process: GoProcess, pool: InstancePool, stack: StackTop): StackFrame[] {
  for (const start of recursionStarts(stack)) {
    const frames = describe(process, pool, start).slice(1);
    const length = frames.findIndex(({ place }, i) => i > 0 && place === frames[0]?.place);
    if (length > 0) return frames.slice(0, length);
  }
  return [];
}
