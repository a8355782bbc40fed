/** The command `npm run bench servers`: how soon the search finds the published bugs of NATS and etcd. Needs Go. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageFolder } from '../../story/shipped-experiments.ts';

/** How the copy of each example is fixed. */
const fixes: Readonly<Record<string, (cwd: string) => void>> = {
  nats(cwd) {
    const file = join(cwd, 'manifests.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('sync_interval: "2m"', 'sync_interval: always'));
  },
  etcd(cwd) {
    for (const args of [
      ['get', 'go.etcd.io/etcd/server/v3@v3.5.5'],
      ['mod', 'tidy'],
    ])
      execFileSync('go', args, { cwd });
  },
};
const claim = 'an acknowledged write is missing';

/** Prints a line for each search. Returns 1 unless nine of ten seeds find each bug in 20 runs, and none finds it when fixed. */
export async function printServerSearches(args: string[]): Promise<number> {
  const text = { type: 'string' } as const;
  const {
    seeds = '10',
    runs = '200',
    only,
  } = parseArgs({ args, options: { seeds: text, runs: text, only: text } }).values;
  let hasFailed = false;
  for (const [name, fix] of Object.entries(fixes).filter(([one]) => one === (only ?? one))) {
    const cwd = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
    try {
      cpSync(join(packageFolder, 'examples', name), cwd, { recursive: true });
      let found = 0;
      for (let seed = 1; seed <= Number(seeds); seed++) found += Number(await findsLoss(name, cwd, seed, '20'));
      if (found < 0.9 * Number(seeds)) hasFailed = true;
      if (runs === '0') continue;
      fix(cwd);
      if (await findsLoss(`fixed ${name}`, cwd, 1, runs)) hasFailed = true;
    } finally {
      rmSync(cwd, { recursive: true });
    }
  }
  return Number(hasFailed);
}

/** Searches until a write is lost, and prints all findings. */
async function findsLoss(title: string, cwd: string, seed: number, runs: string): Promise<boolean> {
  const options = ['--runs', runs, '--jobs', '1', '--no-shrink', '--seed', String(seed), '-o', `${title} ${seed}`];
  const child = spawn(
    process.execPath,
    [join(packageFolder, 'dist/cli/main.js'), 'lab', 'explore', 'story.yaml', ...options],
    { cwd },
  );
  let printed = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes) => {
      printed += bytes;
      if (printed.includes(claim) && !child.killed) child.kill('SIGINT');
    });
  await once(child, 'close');
  if (!child.killed && !printed.includes(`\n${runs} runs, `)) throw new Error(`the search has ended early: ${printed}`);
  console.log(`${title}, seed ${seed}: ${printed.match(/(?<=✗ )run .*/g)?.join('; ') ?? `nothing in ${runs} runs`}`);
  return child.killed;
}
