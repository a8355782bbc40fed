/** The row of `troupe check .` on many targets: its CPU time against that for one, at first and after one edit. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { manifestOf, wellBuilt } from '../check/testing/well-built-shop.ts';
import type { Figures } from './shared/measure.ts';
import { runWithExitCode } from './shared/program-time.ts';

const program = join(import.meta.dirname, '..', 'cli', 'main.js');

/** Each target has a single replica, so each has findings. */
export function measureManyTargets(): Figures {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const before = process.cwd();
  const write = (index: number, replicas = 1) => {
    const text = manifestOf(wellBuilt('web', replicas)).replaceAll('web', `part-${index}`);
    mkdirSync(join(folder, 'repository', 'prod', `part-${index}`), { recursive: true });
    writeFileSync(join(folder, 'repository', 'prod', `part-${index}`, 'all.yaml'), text);
  };
  const secondsFor = (count: number) => {
    const { output, seconds } = runWithExitCode(1, [program, 'check', 'repository', '--json']);
    if (JSON.parse(output).coverage.targets.judged !== count) throw new Error('not every target was judged');
    return seconds;
  };
  process.env.XDG_CACHE_HOME = folder;
  process.chdir(folder);
  try {
    write(0);
    const secondsForOne = secondsFor(1);
    for (let index = 1; index < 50; index++) write(index);
    const fiftyAgainstOne = secondsFor(50) / secondsForOne;
    write(25, 3);
    return { secondsForOne, fiftyAgainstOne, afterOneEditAgainstOne: secondsFor(50) / secondsForOne };
  } finally {
    process.chdir(before);
    rmSync(folder, { recursive: true, force: true });
  }
}
