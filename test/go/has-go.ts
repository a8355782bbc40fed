/** Whether Go is installed. Tests that need it are skipped without it, and `test/run.mjs` says so. */

import { spawnSync } from 'node:child_process';

export const hasGo = spawnSync('go', ['version']).status === 0;
