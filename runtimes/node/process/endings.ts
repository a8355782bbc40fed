/** The end of a process that has not said so: a loop that Troupe has stopped, a full heap, or a failure of Node itself. */

import { reportAssumedCrash } from '../../process/output.ts';
import type { OpenImage } from './open-image.ts';
import { type Silence, stepSecondsMax } from './real-process.ts';
import type { NodeProcess } from './state.ts';

/** As after SIGABRT, with which Node ends when its heap is full. */
const abortedCode = 134;

/** @throws Error if the process has died of something that is not the program's doing */
export function endSilently(process: NodeProcess, { is, output }: Silence, image: OpenImage): void {
  if (is === 'busy') {
    const calls = [...output.matchAll(/^ +at .*\/app\/.*$/gm)].map(([line]) => image.withSourcePlaces(line));
    const what = `the event loop is blocked for ${stepSecondsMax} s of CPU time`;
    process.print([`FATAL ERROR: ${what}`, ...calls, ''].join('\n'), 'stderr');
    reportAssumedCrash(process, what, /\/app\/([^:]+:\d+)/.exec(calls[0] ?? '')?.[1]);
  } else if (output.includes('JavaScript heap out of memory')) {
    process.print('FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory\n', 'stderr');
    reportAssumedCrash(process, 'JavaScript heap out of memory');
  } else {
    const said = output.trim() === '' ? 'it was killed from outside' : output.trim().slice(0, 2000);
    throw new Error(`the real process of ${image.name} has died, with Node.js ${globalThis.process.version}: ${said}`);
  }
  process.exit(abortedCode);
}
