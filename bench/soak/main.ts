/**
 * The soak: a cluster on five machines that break all the time, with clients that write and a recording throughout.
 *
 *   npm run bench soak -- --minutes 60 --seed 7
 *   npm run bench soak -- --mishaps 30           one mishap at a time, on a cluster from join lines
 *   npm run bench soak -- --power-cuts 30        power cuts of one, two or all machines of such a cluster
 *
 * It runs in network, mount and process namespaces of its own, so that nothing is left of it, however it ends.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { unmountDisks } from './disk.ts';
import { runSoak } from './run.ts';
import { runMishaps } from './served/mishap-run.ts';
import { runPowerCuts } from './served/power-cut-run.ts';

const program = fileURLToPath(new URL('../main.js', import.meta.url));
const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

const options = {
  minutes: { type: 'string', default: '60' },
  seed: { type: 'string', default: String(Date.now() % 100_000) },
  mishaps: { type: 'string' },
  'power-cuts': { type: 'string' },
  folder: { type: 'string' },
  'in-namespace': { type: 'boolean' },
} as const;

/** Runs the soak with the options of the command line. Returns the exit code: 1 where anything went wrong. */
export async function soak(args: string[]): Promise<number> {
  try {
    const { values } = parseArgs({ args, options });
    for (const name of ['minutes', 'mishaps', 'power-cuts'] as const)
      if (!/^[1-9]\d*$/.test(values[name] ?? '1')) throw new Error(`--${name} ${values[name]} is not a whole number`);
    if (values['in-namespace'] !== true) return await enterNamespaces(args, values.seed);
    const { minutes, mishaps, 'power-cuts': cuts, seed } = values;
    const run = (folder: string) => {
      if (cuts !== undefined) return runPowerCuts(Number(cuts), seed, folder);
      if (mishaps !== undefined) return runMishaps(Number(mishaps), seed, folder);
      return runSoak({ minutes: Number(minutes), seed, folder });
    };
    return await runInNamespace(run, values.folder);
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n    fix: npm run bench soak -- --minutes 60 --seed 7\n`);
    return 2;
  }
}

/** Runs the soak and ends this process, whatever still runs. */
async function runInNamespace(
  run: (folder: string) => Promise<boolean>,
  givenFolder: string | undefined,
): Promise<never> {
  process.stdin.once('end', () => process.exit(1)).resume();
  const folder = resolve(givenFolder ?? mkdtempSync(join(tmpdir(), 'troupe-soak-')));
  mkdirSync(folder, { recursive: true });
  const isGood = await run(folder).catch((error: Error) => {
    console.log(`FAILED: ${error.stack}`);
    return false;
  });
  await unmountDisks();
  if (isGood && givenFolder === undefined) rmSync(folder, { recursive: true, force: true });
  else console.log(`the images of the disks, the logs and the output of all programs are in ${folder}`);
  process.exit(isGood ? 0 : 1);
}

/** Runs this program again in namespaces. A user who is not root is root there. */
async function enterNamespaces(args: readonly string[], seed: string): Promise<number> {
  const asRoot = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
  const again = [...process.execArgv, program, 'soak', ...args, '--seed', seed, '--in-namespace'];
  // No signal ends the first process of a namespace by itself. It ends when this process has gone, and with it the pipe.
  const child = spawn('unshare', [...asRoot, ...namespaces, process.execPath, ...again], {
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const [code] = await once(child, 'exit');
  return code ?? 1;
}
