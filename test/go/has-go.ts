/** Whether Go is installed. Tests that need it are skipped without it, and `test/run.mjs` says so. */

import { spawnSync } from 'node:child_process';

export const hasGo = spawnSync('go', ['version']).status === 0;

/** Returns the folder of Go's build cache, for tests that change the user's folders. */
export function goCache(): string {
  return spawnSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).stdout.trim();
}
