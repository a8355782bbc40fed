/** Goal: a shutdown that hangs ends the process, and one that has finished leaves the process of its caller alone. */

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { untilSignal } from './until-signal.ts';

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(process, 'exit').mockImplementation(() => undefined as never);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Signals a task that then needs some time to end, and lets two minutes pass. Returns the warnings. */
async function shutDownIn(ms: number): Promise<string[]> {
  const warnings: string[] = [];
  const task = () => new Promise<void>((resolve) => setTimeout(resolve, ms));
  const ended = untilSignal(task, { deadline: { warn: (line) => warnings.push(line) } });
  process.listeners('SIGTERM').at(-1)?.('SIGTERM');
  await vi.advanceTimersByTimeAsync(120_000);
  await ended;
  return warnings;
}

test('a shutdown that misses the deadline exits with 1, and says so', async () => {
  expect(await shutDownIn(46_000)).toEqual(['the shutdown has not finished after 45 s: exiting now']);
  expect(process.exit).toHaveBeenCalledWith(1);
});

test('a shutdown that has finished does not exit later', async () => {
  expect(await shutDownIn(44_000)).toEqual([]);
  expect(process.exit).not.toHaveBeenCalled();
});
