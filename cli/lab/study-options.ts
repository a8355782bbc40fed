/** The options of studies: what is varied and compared, how precisely, and the files with data and plots. */

import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { type Precision, parsePrecision } from '../../lab/runs/compare/precision.ts';
import { plotFiles } from '../../lab/runs/figures/plot-files.ts';
import { badValue } from '../shared/arguments.ts';
import { option, outputFile, outputFolder, under } from '../shared/cli-command.ts';

/** Options that `troupe lab run` and `troupe lab compare` share. */
export const studyArgs = under('comparison', {
  measure: option('NAME', 'The measure that decides (default: the lost requests of the first flow)'),
  precision: option(
    'WIDTH',
    'Stops when the 95% confidence intervals of that measure are narrower than this: 1%, 5s or 20',
  ),
  csv: outputFile(option('FILE', 'Writes a CSV table with a row for each seed'), outputKinds.seedTable),
  plots: outputFolder(
    option('DIR', 'Writes SVG and PNG plots to this folder, with their data and a citation'),
    plotFiles,
  ),
});

/** The parsed options. */
export interface StudyOptions {
  readonly measure: string | undefined;
  readonly until: Precision | undefined;
  readonly csv: string | undefined;
  readonly plots: string | undefined;
  /** The words of the command line after the subcommand, to cite it. */
  readonly words: readonly string[];
}

/** Parses the options. @throws UsageError */
export function parseStudyOptions(
  { measure, precision, csv, plots }: Partial<Record<keyof typeof studyArgs, string | undefined>>,
  words: readonly string[],
): StudyOptions {
  const until = precision === undefined ? undefined : parsePrecision(precision);
  if (precision !== undefined && until === undefined)
    throw badValue('precision', 'a percentage, a duration or a number', precision, 'write, for example, 1%, 5s or 20');
  return { measure, until, csv, plots, words };
}
