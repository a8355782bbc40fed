/** Runs programs on one shared core, where a change in the machine's speed affects all of them alike. Needs Linux. */

import { execFile, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

/** Returns the last core that this process may use; undefined if programs cannot be pinned to a core here. */
export function chooseCore(): string | undefined {
  if (spawnSync('taskset', ['--version']).status !== 0) return undefined;
  const lines = readFileSync('/proc/self/status', 'latin1').split('\n');
  const allowed = lines.find((line) => line.startsWith('Cpus_allowed_list:'));
  return allowed?.match(/\d+/g)?.at(-1);
}

/** Runs a Node program and all its children on a core. Returns its output. @throws Error if it fails */
export async function runOnCore(core: string, args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('taskset', ['--cpu-list', core, process.execPath, ...args]);
  return stdout;
}
