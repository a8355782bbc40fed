/** Writes the files of a study: the table of all seeds, and the plots with their source. */

import { join } from 'node:path';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { currentFingerprint } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { compareLabs } from '../../lab/runs/compare/comparison.ts';
import { chooseMeasure } from '../../lab/runs/compare/winner.ts';
import { describeSource, formatBibtex, type StudySource } from '../../lab/runs/figures/citation.ts';
import { citationFile } from '../../lab/runs/figures/plot-files.ts';
import { type Study, seedTable } from '../../lab/runs/figures/study.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import { formatCsv } from '../../protocol/text/csv.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { UsageError } from '../shared/arguments.ts';
import type { StudyOptions } from './study-options.ts';

/** Returns the source of numbers that this process has played. */
export function ownSource(title: string, command: string): StudySource {
  return { title, command, version: version(), code: currentFingerprint('lab') };
}

/** Options that say where results go and how fast they come. They do not change the numbers. */
const outputOptions = ['--output', '-o', '--jobs', '--csv', '--plots'];

/** Returns a command that gives the same numbers. `words` are those after the subcommand. */
export function commandOf(subcommand: string, words: readonly string[]): string {
  const cited = words.filter((word, i) => {
    const isValue = outputOptions.includes(words[i - 1] ?? '');
    return !isValue && !outputOptions.includes(word.replace(/=.*/s, ''));
  });
  return ['troupe lab', subcommand, ...cited.map(shellQuote)].join(' ');
}

/** Writes the files that were asked for, and names them. */
export async function writeStudyFiles(
  { print, colours }: TextOutput,
  { csv, plots }: Pick<StudyOptions, 'csv' | 'plots'>,
  study: Study,
  source: StudySource,
): Promise<void> {
  if (csv !== undefined) {
    writeOutput(csv, outputKinds.seedTable, formatCsv(seedTable(study)));
    print(colours.dim(`data: ${csv}`));
  }
  if (plots === undefined) return;
  // The plotting library is large, and only plots need it.
  const { writeFigures } = await import('../../lab/runs/figures/figures.ts');
  const names = await writeFigures(plots, study, describeSource(study, source));
  writeOutput(join(plots, citationFile), outputKinds.citation, formatBibtex(study, source));
  print(colours.dim(`plots: ${names.join(', ')} in ${plots}; cite them with study.bib`));
}

/** Checks the options of a lab that compares nothing. @throws UsageError */
export function checkSingleStudy(options: StudyOptions): void {
  if (options.until !== undefined)
    throw new UsageError('--precision needs a comparison', 'add what to compare, such as --vary cluster.nodes=5,50');
}

/** Writes the files of a lab that compares nothing. */
export async function writeSingleStudy(
  output: TextOutput,
  { story, set }: PreparedStory,
  trials: readonly Trial[],
  options: StudyOptions,
): Promise<void> {
  if ((options.csv ?? options.plots) === undefined || trials.length === 0) return;
  const labs = [{ name: story.name, trials }];
  const fields = [{ name: 'story', values: [[story.name, ...set].join(', ')] }];
  const study = { labs, comparison: compareLabs(labs), measure: chooseMeasure(labs, options.measure), fields };
  await writeStudyFiles(output, options, study, ownSource(story.name, commandOf('run', options.words)));
}
