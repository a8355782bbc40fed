/** The names of the files with the plots of a study. They are checked before the study, without the plotting library. */

import { join } from 'node:path';
import type { OutputFile } from '../../../cluster/files/output-file.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';

const figureNames = ['distribution', 'difference', 'time-to-recover', 'lost-over-time'] as const;

/** The name of a figure's files. */
export type FigureName = (typeof figureNames)[number];

export const citationFile = 'study.bib';

/** Returns all files that a study can write into a folder. */
export function plotFiles(folder: string): OutputFile[] {
  const filesOf = (name: FigureName) => [
    { path: join(folder, `${name}.svg`), kind: outputKinds.plot },
    { path: join(folder, `${name}.png`), kind: outputKinds.besidePlot },
    { path: join(folder, `${name}.csv`), kind: outputKinds.besidePlot },
  ];
  return [...figureNames.flatMap(filesOf), { path: join(folder, citationFile), kind: outputKinds.citation }];
}
