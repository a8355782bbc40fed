/**
 * What has happened to each test file of a run. A reporter of Vitest writes it line by line, so that it is complete up to
 * the moment at which a run is stopped or crashes.
 */

import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';

/** One line of the log. */
type FileEvent = { readonly file: string; readonly atMs: number } & (
  | { readonly is: 'start' | 'end' | 'passed' | 'skipped' }
  | { readonly is: 'failed'; readonly failure: string }
);

/** The run of one test file. */
export interface FileRun {
  readonly file: string;
  readonly startMs: number;
  /** Undefined if the file did not come to its end. */
  endMs?: number;
  passed: number;
  skipped: number;
  /** What has failed, with the first lines of its error. */
  readonly failures: string[];
}

/** Returns the runs in a log. A last line that was cut off is ignored. */
export function parseFileLog(text: string): FileRun[] {
  const runs = new Map<string, FileRun>();
  for (const line of text.split('\n').slice(0, -1)) {
    const event: FileEvent = JSON.parse(line);
    const { file, atMs } = event;
    const run = runs.get(file) ?? { file, startMs: atMs, passed: 0, skipped: 0, failures: [] };
    runs.set(file, run);
    if (event.is === 'end') run.endMs = atMs;
    else if (event.is === 'failed') run.failures.push(event.failure);
    else if (event.is !== 'start') run[event.is] += 1;
  }
  return [...runs.values()];
}

/** Writes the log to the file that `TROUPE_FILE_LOG` names. */
export default class FileLogReporter implements Reporter {
  #vitest: Vitest | undefined;
  #unhandledCount = 0;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestModuleQueued(module: TestModule): void {
    write({ ...placeOf(module), is: 'start' });
  }

  onTestCaseResult(test: TestCase): void {
    const place = placeOf(test.module);
    const { state, errors = [] } = test.result();
    if (state === 'failed')
      write({ ...place, is: 'failed', failure: describe(`${place.file}: ${test.fullName}`, errors) });
    else write({ ...place, is: state === 'passed' ? 'passed' : 'skipped' });
  }

  onTestModuleEnd(module: TestModule): void {
    const place = placeOf(module);
    // Those of its imports and hooks.
    const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    if (errors.length > 0) write({ ...place, is: 'failed', failure: describe(place.file, errors) });
    // Vitest reports these only at its end, which a run that is stopped does not reach.
    const unhandled = (this.#vitest?.state.getUnhandledErrors() ?? []).slice(this.#unhandledCount) as Error[];
    this.#unhandledCount += unhandled.length;
    if (unhandled.length > 0)
      write({
        ...place,
        is: 'failed',
        failure: describe(`an unhandled error before the end of ${place.file}`, unhandled),
      });
    write({ ...place, is: 'end' });
  }
}

function placeOf({ moduleId }: TestModule) {
  return { file: relative(process.cwd(), moduleId), atMs: Date.now() };
}

function write(event: FileEvent): void {
  appendFileSync(process.env.TROUPE_FILE_LOG as string, `${JSON.stringify(event)}\n`);
}

function describe(title: string, errors: readonly { message: string; stack?: string }[]): string {
  const lines = errors.flatMap(({ message, stack }) => (stack || message).split('\n'));
  const ownLines = lines.filter((line) => !/^ +at .*(node_modules|node:|<anonymous>)/.test(line));
  return [title, ...ownLines.slice(0, 12)].join('\n    ');
}
