/** Runs `troupe lab explore` until its first finding, and measures its CPU time. Needs Linux. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cpuSecondsOf } from '../shared/process-cpu.ts';

export interface SearchOptions {
  readonly dist: string;
  readonly options: readonly string[];
  /** The CPU time after which it is given up, in s. */
  readonly limit: number;
  /** Whether its Go programs are built before the time counts. */
  readonly buildsFirst?: boolean;
}

/** The end of one search. */
export interface FirstFinding {
  /** The CPU time until the finding, or until it was given up. */
  readonly seconds: number;
  /** The line that reports the finding. */
  readonly finding?: string;
}

/** Searches a story, or the file of one, until the first finding, the limit, or the last run. */
export async function findFirst(
  story: object | string,
  seed: number,
  { dist, options, limit, buildsFirst }: SearchOptions,
): Promise<FirstFinding> {
  const cwd = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const file = typeof story === 'string' ? story : join(cwd, 'story.yaml');
  if (typeof story !== 'string') writeFileSync(file, JSON.stringify(story));
  const cli = join(dist, 'cli/main.js');
  if (buildsFirst) spawnSync(process.execPath, [cli, 'run', '--check', file], { cwd });
  const words = ['lab', 'explore', file, '--jobs', '1', '--no-shrink', '--seed', String(seed)];
  const child = spawn(process.execPath, [cli, ...words, ...options], { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  let result: FirstFinding | undefined;
  let printed = '';
  let seconds = 0;
  const look = () => {
    seconds = Math.max(seconds, cpuSecondsOf(child.pid ?? 0));
    const finding = /✗ (run .*)\n/.exec(printed)?.[1];
    if (result !== undefined || (finding === undefined && seconds < limit)) return;
    result = finding === undefined ? { seconds } : { seconds, finding };
    child.kill('SIGINT');
  };
  child.stderr.on('data', (bytes) => {
    printed += bytes;
    look();
  });
  const timer = setInterval(look, 200);
  const [exitCode] = await once(child, 'close');
  clearInterval(timer);
  rmSync(cwd, { recursive: true });
  if (result === undefined && exitCode !== 0) throw new Error(`the search has ended early: ${printed}`);
  return result ?? { seconds };
}
