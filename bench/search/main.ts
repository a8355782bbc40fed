/** The command `npm run bench search`: the CPU time until `troupe lab explore` finds each planted bug. Needs Linux. */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { describeMachine } from '../shared/measure.ts';
import { type FirstFinding, findFirst, type SearchOptions } from './first-finding.ts';
import { plantedBugs, storyOfBug } from './planted-bugs.ts';

/** A way to search. */
interface Column extends SearchOptions {
  readonly hasBug: boolean;
}

/** Prints the table, and each single search on stderr. Returns the exit code. */
export async function printSearches(args: string[]): Promise<number> {
  const text = { type: 'string' } as const;
  const options = { seeds: text, limit: text, bugs: text, columns: text, against: text, results: text };
  const { seeds = '10', limit = '60', bugs = '', columns, against, results } = parseArgs({ args, options }).values;
  const own = { dist: join(packageFolder, 'dist'), options: ['--for', '24h'], hasBug: true, limit: Number(limit) };
  const all: Record<string, Column> = {
    guided: own,
    unguided: { ...own, options: [...own.options, '--no-guidance'] },
    ...(against !== undefined && { other: { ...own, dist: against } }),
    fixed: { ...own, hasBug: false, limit: 5 * own.limit },
  };
  const chosen = Object.entries(all).filter(([name]) => columns?.split(',').includes(name) ?? true);
  const earlier = readResults(results);
  console.log(`${describeMachine()}\n\n| bug | in | faults | ${chosen.map(([name]) => name).join(' | ')} |`);
  console.log(`|${'---|'.repeat(3 + chosen.length)}`);
  let hasFalseFinding = false;
  for (const bug of plantedBugs.filter(({ name }) => new RegExp(bugs).test(name))) {
    const cells = [bug.name, bug.language, String(bug.faults)];
    for (const [name, column] of chosen) {
      const searchSeed = async (seed: number, limit: number) => {
        const key = `${bug.name}, ${name}, seed ${seed}`;
        let result = earlier.get(key);
        if (result === undefined || (result.finding === undefined && result.seconds < limit)) {
          const buildsFirst = bug.language === 'Go' && seed === 1;
          result = await findFirst(storyOfBug(bug, column.hasBug), seed, { ...column, limit, buildsFirst });
          if (results !== undefined) appendFileSync(results, `${JSON.stringify([key, result])}\n`);
        }
        const { seconds, finding } = result;
        console.error(`${key}: ${seconds.toFixed(1)} s: ${finding ?? 'nothing'}`);
        if (finding === undefined) return Number.POSITIVE_INFINITY;
        // Any other finding is a false one.
        const isPlanted = column.hasBug && finding.includes('the client sees nothing wrong');
        hasFalseFinding ||= name !== 'other' && !isPlanted;
        return isPlanted || !column.hasBug ? seconds : Number.POSITIVE_INFINITY;
      };
      const median = await medianOf(column.hasBug ? Number(seeds) : 1, column.limit, searchSeed);
      cells.push(Number.isFinite(median) ? `${median.toFixed(0)} s` : `none in ${column.limit} s`);
    }
    console.log(`| ${cells.join(' | ')} |`);
  }
  return hasFalseFinding ? 1 : 0;
}

/** Returns the searches of an earlier call with the same `--results`. */
function readResults(file: string | undefined): Map<string, FirstFinding> {
  const lines = file !== undefined && existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return new Map(lines.filter((line) => line !== '').map((line) => JSON.parse(line)));
}

/** Returns the median time of some seeds. A search is cut off, or left out, as soon as it cannot change that. */
export async function medianOf(
  seeds: number,
  limit: number,
  timeOf: (seed: number, limit: number) => Promise<number>,
): Promise<number> {
  const lower = (seeds - 1) >> 1;
  const upper = seeds >> 1;
  const times: number[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    if (times.filter(Number.isFinite).length + seeds - times.length <= upper) return Number.POSITIVE_INFINITY;
    times.push(await timeOf(seed, Math.min(limit, times[upper] ?? limit)));
    times.sort((a, b) => a - b);
  }
  return ((times[lower] ?? 0) + (times[upper] ?? 0)) / 2;
}
