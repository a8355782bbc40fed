/** Passes the assertions of a Go program on to the run. One that fails counts as a panic, but the program goes on. */

import { reportOmission } from '../../../protocol/assumptions.ts';
import type { ProgramAssertion } from '../../../protocol/program-assertions.ts';
import { logPanic } from '../../process/panics.ts';
import { assertionModule } from '../build/module-edits.ts';
import type { GoProcess } from './state.ts';
import { describeFrames, parseTraceback, programFrames } from './tracebacks.ts';

/** What a program says about an assertion. The list from its build has places, and its calls have tracebacks. */
export interface AssertionReport extends Pick<ProgramAssertion, 'kind' | 'message'> {
  readonly is: 'listed' | 'left out' | 'reached' | 'failed';
  readonly place?: string;
  readonly traceback?: string;
  readonly details?: string;
}

export function reportAssertions(process: GoProcess, reports: readonly AssertionReport[]): void {
  const assertions: ProgramAssertion[] = [];
  for (const { is, kind, message, traceback = '', details, ...report } of reports) {
    const frames = programFrames(parseTraceback(traceback).filter(({ name }) => !name.startsWith(assertionModule)));
    // A traceback has the version of a module in its paths.
    const place = report.place ?? frames[0]?.place.replace(/@[^/]*/, '') ?? '';
    if (is === 'left out') reportLeftOut(process, place.replace(/:\d+$/, ''));
    else assertions.push({ kind, message, place, isReached: is !== 'listed' });
    if (is !== 'failed') continue;
    const text = `assertion failed: ${kind} ${JSON.stringify(message)}`;
    process.print(`${`${text} ${details}`.trim()}\n`, 'stderr');
    logPanic(process, { text, stack: describeFrames(frames), isAssertion: true, words: `${message} ${details}` });
  }
  if (assertions.length > 0) process.actor.report({ type: 'program.asserted', assertions });
}

function reportLeftOut({ actor }: GoProcess, file: string): void {
  const text = `the assertions in ${file} are not checked, since its build constraint leaves it out (GOFLAGS=-tags=… sets tags)`;
  reportOmission(actor, { name: 'programs', subject: file, text });
}
