/** Captures the output of a command for its test. */

import { afterEach, beforeEach, vi } from 'vitest';

/** What the process has written since the test began, or since the fields were reset. */
export interface CapturedOutput {
  out: string;
  err: string;
}

/** Captures standard output and standard error in each test of a file. */
export function captureOutput(): CapturedOutput {
  const output: CapturedOutput = { out: '', err: '' };
  const keep = (stream: 'stdout' | 'stderr', name: keyof CapturedOutput) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      output[name] += String(text);
      return true;
    });
  beforeEach(() => {
    Object.assign(output, { out: '', err: '' });
    keep('stdout', 'out');
    keep('stderr', 'err');
  });
  afterEach(() => vi.restoreAllMocks());
  return output;
}
