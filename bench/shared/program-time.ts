/** Measures whole runs of a program. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Returns the CPU time of a Node program, with that of its children. @throws Error if it fails */
export function secondsOfProgram(...args: readonly string[]): number {
  const script = ['-c', '"$@" >&2 && times', 'sh', process.execPath, ...args];
  const { status, stdout, stderr } = spawnSync('sh', script, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${args.join(' ')} failed: ${stderr}`);
  const times = stdout.trim().split(/\s+/);
  return times.reduce(
    (sum, time) => sum + 60 * Number.parseInt(time, 10) + Number.parseFloat(time.split('m')[1] ?? ''),
    0,
  );
}

/** Writes a story into a file that lasts while a function runs. */
export function withStory<Result>(story: object, use: (file: string) => Result): Result {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    writeFileSync(join(folder, 'story.yaml'), JSON.stringify(story));
    return use(join(folder, 'story.yaml'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
