/** The command `npm run bench against OTHER/dist [ROW…]`: what this version costs, divided by what another one does. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { heapOptions } from '../engine/process/heap-limit.ts';
import { packageFolder } from '../story/shipped-experiments.ts';
import { measureTroupe } from './peer/main.ts';
import { secondsOfQuietCluster } from './quiet-day.ts';
import { handOverFigures } from './shared/hand-over.ts';
import type { Figures } from './shared/measure.ts';
import { chooseCore, runOnCore } from './shared/one-core.ts';
import { runProgram, secondsOfProgram, withStory } from './shared/program-time.ts';
import { isWithinBound, type MeanCosts, meansOf, type RoundCosts } from './shared/rounds.ts';
import type { ComparedRow } from './table.ts';
import { lateVariants } from './trials.ts';

const own = fileURLToPath(new URL('..', import.meta.url));
const cliOf = (dist: string) => join(dist, 'cli/main.js');
const benchOf = (dist: string) => join(dist, 'bench/main.js');
const goStory = join(packageFolder, 'bench/go-peers/story.yaml');

/** What one row costs in the version that is built in a folder. */
type Cost = (dist: string) => Figures | Promise<Figures>;

/** Returns a figure that a row has measured itself. The time of its process would include its set-up. */
const figureOf = (dist: string, row: string, name: string): number =>
  JSON.parse(runProgram(...heapOptions(), benchOf(dist), row).output)[name];
const secondsOfLab = (dist: string, ...words: string[]) => secondsOfProgram(cliOf(dist), 'lab', 'run', ...words);
const secondsOfGoLab = (dist: string, seeds: number) =>
  secondsOfLab(dist, goStory, '--seeds', `1..${seeds}`, '--jobs', '1');

const costs: Readonly<Record<ComparedRow, Cost>> = {
  lab: (dist) => ({ cpu: secondsOfLab(dist, 'guestbook', '--seeds', '1..10') }),
  trials: (dist) => ({ cpu: secondsOfProgram(...heapOptions(), benchOf(dist), 'trials') }),
  small: (dist) => ({ cpu: figureOf(dist, 'small', 'processorSeconds') }),
  // For 1,000 requests.
  serving: (dist) => ({ cpu: figureOf(dist, 'serving', 'processorMsPerRequest') }),
  go(dist) {
    // The difference leaves out the start, and the compilation of the program's WebAssembly.
    const few = secondsOfGoLab(dist, 2);
    const many = secondsOfGoLab(dist, 22);
    return { cpu: (many - few) / 20 };
  },
  check(dist) {
    const { seconds, output } = runProgram(benchOf(dist), 'check', '12');
    return { cpu: seconds, memory: JSON.parse(output).peakMiB };
  },
  peer: async (dist) => ({ cpu: (await measureTroupe(cliOf(dist))).at(-1)?.processorSeconds ?? Number.NaN }),
  'quiet-day': (dist) => ({ cpu: secondsOfQuietCluster(cliOf(dist), 6 * 60, true) }),
  variants: (dist) => ({
    cpu: withStory(lateVariants(), (file) => secondsOfLab(dist, file, '--vary', 'variants', '--seeds', '1..4')),
  }),
};

const isRow = (word: string): word is ComparedRow => Object.hasOwn(costs, word);

function printUsage(): number {
  console.error(`npm run bench against OTHER/dist [ROW…]\nrows: ${Object.keys(costs).join(', ')}`);
  return 2;
}

/** Prints what a row costs in one version, as JSON. A comparison runs this twice at once. Returns the exit code. */
export async function printCost([dist, row = '']: readonly string[]): Promise<number> {
  if (dist === undefined || !isRow(row)) return printUsage();
  console.log(JSON.stringify(await costs[row](dist)));
  return 0;
}

/** Measures a row in both versions at the same time, on the same core. */
async function runSideBySide(row: ComparedRow, other: string, core: string): Promise<RoundCosts> {
  const costOf = async (dist: string): Promise<Figures> =>
    JSON.parse(await runOnCore(core, [benchOf(own), 'cost', dist, row]));
  const ours = costOf(own);
  const theirs = costOf(other);
  // If one side fails, the other must not outlive this command.
  await Promise.allSettled([ours, theirs]);
  return { ours: await ours, theirs: await theirs };
}

function describeCosts({ name, ours, theirs, firstRatio }: MeanCosts): string {
  const means = `${ours.toPrecision(3)} against ${theirs.toPrecision(3)} ${name === 'cpu' ? 's' : 'MiB'}`;
  const first = firstRatio === undefined ? '' : `; ${firstRatio.toFixed(3)} × in the first round`;
  return `${(ours / theirs).toFixed(3)} ×   ${means}${first}`;
}

/** Prints a line for each row. Returns 1 if this version costs clearly more in any. */
export async function printComparison([other, ...chosen]: readonly string[]): Promise<number> {
  const rows = chosen.length > 0 ? chosen : Object.keys(costs);
  if (other === undefined || !rows.every(isRow)) return printUsage();
  const core = chooseCore();
  if (core === undefined) {
    console.error('the comparison runs both versions on one core, so it needs Linux with taskset (util-linux)');
    return 2;
  }
  // The Go program is built first. Otherwise a version that has it cached would finish before the other begins.
  if (rows.includes('go')) for (const dist of [own, other]) secondsOfGoLab(dist, 1);
  const ratios: Figures = {};
  const measured: MeanCosts[] = [];
  for (const row of rows) {
    for (const means of await meansOf(() => runSideBySide(row, other, core))) {
      const key = means.name === 'cpu' ? row : `${row}-${means.name}`;
      console.log(`${key.padEnd(14)}${describeCosts(means)}`);
      measured.push(means);
      ratios[key] = means.ours / means.theirs;
      if (means.firstRatio !== undefined) ratios[`${key}-first-round`] = means.firstRatio;
    }
  }
  handOverFigures(ratios);
  return measured.every(isWithinBound) ? 0 : 1;
}
