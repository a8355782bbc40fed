/** A panic is blamed on the disk, or on a file, only where the process has met that error or has just read that file. */

import { expect, test } from 'vitest';
import { initialKernel } from '../../kernel/kernel-state.ts';
import { initialStartUp } from './network/start-up.ts';
import { logPanic } from './panics.ts';
import { ageOf, type KernelProcess } from './process-state.ts';

/** Returns the report of a process that has had EIO, and has read `/data/log` first and last so many ms ago. */
function reportOf(words: string, [firstAgoMs, lastAgoMs] = [500, 500], more: object = {}, isAssertion = false) {
  const reports: { isDiskError?: true; files?: { path: string }[] }[] = [];
  const state = { ...initialKernel(), startUp: initialStartUp(), startedMs: 0 };
  const actor = { report: (report: object) => reports.push(report) };
  const process = { state, actor, input: { pod: 'db-0' }, monotonic: () => 1000, ...more } as unknown as KernelProcess;
  state.startUp.awaited.set(5432, { untilMs: Number.POSITIVE_INFINITY, lastMs: 0 });
  state.files.diskErrors.add(5);
  state.files.reads.set('/data/log', { firstMs: ageOf(process) - firstAgoMs, lastMs: ageOf(process) - lastAgoMs });
  logPanic(process, { words, text: 'boom', stack: [], ...(isAssertion && { isAssertion }) });
  return reports[0];
}

test.each([
  ['write: input/output error', true],
  ['EIO', true],
  ['ENOSPC', undefined],
  ['no', undefined],
])('"%s" is an error of the disk: %s', (words, isDiskError) => {
  expect(reportOf(words)).toEqual({
    type: 'program.panicked',
    text: 'boom',
    stack: [],
    pod: 'db-0',
    ageMs: 1000,
    isDiskError,
  });
});

test.each<[string, [number, number], boolean, object?]>([
  ['no', [900, 100], true],
  ['no', [900, 101], false],
  ['no', [900, 120], true, { interleaveMs: 10 }],
  ['no', [900, 121], false, { interleaveMs: 10 }],
  ['', [100, 0], true],
  ['', [101, 0], false],
  ['bad checksum', [900, 900], true],
  ['cannot parse /data/log', [900, 900], true],
])('"%s" after reads %j ms ago is about the file: %s', (words, agoMs, isAbout, more) => {
  expect(reportOf(words, agoMs, more)?.files).toEqual(
    isAbout ? [{ path: '/data/log', readAtMs: 1000 - agoMs[1] }] : undefined,
  );
});

test('to give up on an awaited server is no panic, unless it is an assertion', () => {
  const words = 'connect ECONNREFUSED 10.0.0.1:5432';
  expect(reportOf(words)).toBeUndefined();
  expect(reportOf(words, undefined, {}, true)).toMatchObject({ isAssertion: true });
});
