/** Reads the tracebacks that Go prints, and reports panics to the run. */

import { logPanic, type RaisedError } from '../../process/panics.ts';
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
export function findPanic(output: string, hasEnded: boolean): RaisedError | undefined {
  const fatal = hasEnded ? output.search(/^(panic|fatal error): /m) : -1;
  const start = fatal >= 0 ? fatal : output.indexOf(recoveredMark);
  if (start < 0) return undefined;
  const [line = ''] = output.slice(start, start + textLengthMax).split('\n', 1);
  const [message = '', traceback = ''] = output.slice(start).split(/^goroutine \d+ /m, 2);
  if (fatal >= 0 && traceback === '') return undefined;
  const all = parseTraceback(traceback);
  // The calls above the panic are those of the code that has recovered from it, or of the logger.
  const frames = programFrames(all.slice(all.findLastIndex(({ name }) => name === 'panic') + 1));
  return {
    text: fatal >= 0 ? line : `panic in an HTTP handler: ${line.split(': ').slice(2).join(': ')}`,
    stack: describeFrames(frames),
    words: wordsOf(
      message
        .split(': ')
        .slice(fatal >= 0 ? 1 : 2)
        .join(': '),
      output.slice(0, start),
    ),
  };
}

/** Returns what a panic says. A logger such as zap panics with its message alone, and has printed the error beside that. */
function wordsOf(message: string, before: string): string {
  if (/^runtime error: (?!index out|slice bounds|makeslice)|^(interface conversion|assignment to entry)/.test(message))
    return '';
  const [first = ''] = message.split(/\n| \[recovered/, 1);
  const logged = before.split('\n').findLast((line) => first !== '' && line.includes(first));
  return [message.trim(), logged ?? []].flat().join('\n');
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
