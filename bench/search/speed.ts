/** The command `npm run bench search-speed`: how many runs the search makes in a CPU minute, beside another version. */

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { storyOfShop } from '../node-programs/main.ts';
import { describeMachine } from '../shared/measure.ts';
import { findFirst } from './first-finding.ts';
import { storyOfLog } from './log-bugs.ts';

/** Programs in which the search finds nothing. */
const stories: Readonly<Record<string, () => object | string>> = {
  TypeScript: () => storyOfLog({ name: 'raft-fixed', program: 'raft' }),
  Go: () => join(packageFolder, 'examples/dragonboat/story.yaml'),
  'Node.js': () => storyOfShop(5, 24),
};

/** Prints the table. Both versions search at the same time, so that they see the same machine. */
export async function printSearchSpeed(args: string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ args, options: { runs: text, programs: text, against: text } });
  const { runs = '100', programs = '', against } = values;
  const measure = async (story: object | string, dist: string) => {
    const search = { dist, options: ['--runs', runs], limit: Number.POSITIVE_INFINITY, buildsFirst: true };
    const { seconds, finding } = await findFirst(story, 1, search);
    if (finding !== undefined) throw new Error(`the search has ended at a finding: ${finding}`);
    return (60 * Number(runs)) / seconds;
  };
  console.log(`${describeMachine()}\n\n| programs | runs in a CPU minute | other version | ratio |\n|---|---|---|---|`);
  for (const [name, storyOf] of Object.entries(stories).filter(([one]) => new RegExp(programs).test(one))) {
    // An older version may not run such programs.
    const theirs = against && measure(storyOf(), against).catch((error) => void console.error(String(error)));
    const [own, other] = await Promise.all([measure(storyOf(), join(packageFolder, 'dist')), theirs]);
    const compared = other ? `${other.toFixed(0)} | ${(own / other).toFixed(2)} ×` : '- | -';
    console.log(`| ${name} | ${own.toFixed(0)} | ${compared} |`);
  }
}
