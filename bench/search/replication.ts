/** The command `npm run bench replication`: the runs and the CPU time until the search finds each bug of a log. */

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { describeMachine } from '../shared/measure.ts';
import { type FirstFinding, findFirst } from './first-finding.ts';
import { fixedLogs, logBugs, storyOfLog } from './log-bugs.ts';

/** Prints the table, and each single search on stderr. Returns 1 if a fixed version has a finding. */
export async function printLogSearches(args: string[]): Promise<number> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ args, options: { seeds: text, bugs: text, runs: text, dist: text } });
  const { seeds = '10', bugs = '', dist = join(packageFolder, 'dist') } = values;
  console.log(`${describeMachine()}\n\n| bug | seeds that find it | runs | CPU seconds |\n|---|---|---|---|`);
  let hasFalseFinding = false;
  for (const bug of [...logBugs, ...fixedLogs].filter(({ name }) => new RegExp(bugs).test(name))) {
    const { runs = String(bug.runs) } = values;
    const isFixed = fixedLogs.includes(bug);
    const search = { dist, options: ['--runs', runs], limit: Number.POSITIVE_INFINITY };
    const results: FirstFinding[] = [];
    for (let seed = 1; seed <= (isFixed ? 1 : Number(seeds)); seed++) {
      const result = await findFirst(storyOfLog(bug), seed, search);
      console.error(`${bug.name}, seed ${seed}: ${result.seconds.toFixed(1)} s: ${result.finding ?? 'nothing'}`);
      results.push(result);
    }
    const found = results.filter(({ finding }) => finding !== undefined).length;
    const counts = results.map(({ finding }) => finding?.match(/\d+/)?.[0] ?? `none in ${runs}`).join(', ');
    const times = results.map(({ seconds }) => seconds.toFixed(0)).join(', ');
    console.log(`| ${bug.name} | ${found} of ${results.length} | ${counts} | ${times} |`);
    hasFalseFinding ||= isFixed && found > 0;
  }
  return Number(hasFalseFinding);
}
