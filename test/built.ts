/** The compiled program, as users start it. It is built once for the same sources. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

let builtFolder: string | undefined;

/**
 * Returns the folder of the compiled program, whose command is `cli/main.js`.
 *
 * @throws Error with the compiler's output
 */
export function builtProgram(): string {
  builtFolder ??= build();
  return builtFolder;
}

/**
 * Runs a command line of the compiled program in this process, and returns its exit code. Use it for commands that need
 * the built page: a new process spends most of its time on loading and optimizing the same code again.
 */
export async function runBuiltTroupe(args: readonly string[]): Promise<number> {
  const url = pathToFileURL(join(builtProgram(), 'cli', 'troupe.js')).href;
  const { runTroupe } = (await import(url)) as typeof import('../cli/troupe.ts');
  return runTroupe(args);
}

function build(): string {
  const program = join(import.meta.dirname, '..', 'build.mjs');
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, '--print'], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`the build failed: ${stdout}${stderr}`);
  const folder = stdout.trim();
  // The tests start programs in it later, so it has to stay.
  writeFileSync(join(folder, 'processes', String(process.pid)), '');
  return folder;
}
