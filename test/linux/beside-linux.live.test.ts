/**
 * Goal: processes, threads, signals, memory and shared files do in a pod what they do on Linux.
 *
 * Method: the machine's Python runs each program of `programs/` twice, and must print the same.
 */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasImages } from './images/has-images.ts';
import { LinuxPods } from './pod.ts';

const python = '/usr/bin/python3';
const sourceOf = (name: string) => readFileSync(join(import.meta.dirname, 'programs', name), 'utf8');
const cases = `interrupted_calls threads exec_from_a_thread programs_that_cannot_start orphans shared_memory system_v
  locks descriptors_of_events limits scheduling faults process_titles wide_arguments`.split(/\s+/);

function compare(file: string, ...args: string[]): void {
  const words = ['-c', sourceOf(file), ...args];
  const real = execFileSync(python, words, { encoding: 'utf8', env: { PATH: '/usr/bin:/bin' } })
    .trimEnd()
    .split('\n');
  using pods = new LinuxPods();
  // The first process of a container gets no signal without a handler, so Python is a child.
  const { code, log } = pods.run('"$0" "$@"; exit', { args: [python, ...words] });
  expect(log).toEqual(real);
  expect([code, pods.omissions]).toEqual([0, []]);
}

describe.skipIf(!hasImages)('as on Linux', { timeout: 120_000 }, () => {
  test.each(['memory', 'signals', 'children'])('generated calls for %s', (kind) => compare('generated.py', kind, '12'));

  test.each(cases)('%s', (name) => compare('cases.py', name));

  test.each(['deadlock', 'interrupted_waits', 'credentials', 'input_signals', 'files_without_names'])('%s', (name) =>
    compare('files.py', name),
  );
});
