/** Reads the tracebacks that Go prints, and reports panics to the run. */

import { type ProgramPanic, programPanicked } from '../../../../protocol/container-program.ts';
import type { GoProcess } from './state.ts';

/** A function, and a line in it. */
export interface StackFrame {
  readonly name: string;
  readonly place: string;
}

const framesMax = 12;
const textLengthMax = 300;
const recoveredMark = 'http: panic serving ';

/** Returns the frames in Go's own traceback, where a call is followed by a line with a tab and its place. */
export function parseTraceback(text: string): StackFrame[] {
  const lines = text.split('\n');
  return lines.flatMap((line, i) => {
    const call = lines[i - 1] ?? '';
    const [place = ''] = line.trim().split(' ');
    return line.startsWith('\t') && call.endsWith(')') ? { name: call.slice(0, call.lastIndexOf('(')), place } : [];
  });
}

/** Returns the first frames that are not of the runtime or of Troupe. */
export function programFrames(frames: readonly StackFrame[]): StackFrame[] {
  return frames.filter(({ name }) => !/^(runtime|internal|troupe)[./]/.test(name)).slice(0, framesMax);
}

/** Finds the panic with which a program has ended, or else one that net/http has recovered from. */
export function findPanic(output: string, hasEnded: boolean): Pick<ProgramPanic, 'text' | 'stack'> | undefined {
  const fatal = hasEnded ? output.search(/^(panic|fatal error): /m) : -1;
  const start = fatal >= 0 ? fatal : output.indexOf(recoveredMark);
  if (start < 0) return undefined;
  const [line = ''] = output.slice(start, start + textLengthMax).split('\n', 1);
  const [traceback = ''] = output
    .slice(start)
    .split(/^goroutine \d+ /m)
    .slice(1, 2);
  if (fatal >= 0 && traceback === '') return undefined;
  const all = parseTraceback(traceback);
  // The calls above the panic are those of the code that has recovered from it, or of the logger.
  const frames = programFrames(all.slice(all.findLastIndex(({ name }) => name === 'panic') + 1));
  return {
    text: fatal >= 0 ? line : `panic in an HTTP handler: ${line.split(': ').slice(2).join(': ')}`,
    stack: describeFrames(frames),
  };
}

/** Returns frames in their short form: `main.start (main.go:48)`. */
export function describeFrames(frames: readonly StackFrame[]): string[] {
  return frames.map(({ name, place }) => `${name.split('/').at(-1)} (${place.split('/').at(-1)})`);
}

/** Reports the panic in the output of a step, if it has one. */
export function reportPanic(process: GoProcess, output: readonly { text: string }[], hasEnded: boolean): void {
  if (!hasEnded && !output.some(({ text }) => text.includes(recoveredMark))) return;
  const panic = findPanic(output.map(({ text }) => text).join(''), hasEnded);
  if (panic !== undefined) logPanic(process, panic);
}

export function logPanic(process: GoProcess, panic: Omit<ProgramPanic, 'pod' | 'ageMs'>): void {
  const ageMs = process.monotonic() - process.state.startedMs;
  process.actor.log('warn', programPanicked, { ...panic, pod: process.input.pod, ageMs } satisfies ProgramPanic);
}
