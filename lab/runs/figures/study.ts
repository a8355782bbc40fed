/** A study with its results, as the files and plots show it. */

import type { CsvCell } from '../../../protocol/text/csv.ts';
import type { ComparedLab, ComparedMeasure, Comparison } from '../compare/comparison.ts';

/** A field that tells the labs of a study apart, with its value in each of them. */
export interface StudyField {
  readonly name: string;
  readonly values: readonly string[];
}

/** A study. */
export interface Study {
  /** A lab for each combination of the settings: its trials, one for each seed. */
  readonly labs: readonly ComparedLab[];
  readonly comparison: Comparison;
  /** The name of the measure that decides. */
  readonly measure: string;
  /** What was varied; with finished labs, their files. */
  readonly fields: readonly StudyField[];
}

/** Returns the cells that name a lab, one for each field. */
export function cellsOfLab({ fields }: Pick<Study, 'fields'>, lab: number): string[] {
  return fields.map(({ values }) => values[lab] ?? '');
}

/** The units of the columns of a table. */
const unitNames = { duration: ' (ms)', ms: ' (ms)', share: ' (share)', seeds: '', number: '' } as const;

/** Returns the title of a column with the values of a measure. */
export function columnOf({ name, unit }: ComparedMeasure): string {
  return name + unitNames[unit];
}

/** Returns a table with a row for each lab and seed, and a column for each measure. */
export function seedTable(study: Study): CsvCell[][] {
  const { comparison, fields, labs } = study;
  const { seeds, measures } = comparison;
  const header = [...fields.map(({ name }) => name), 'seed', ...measures.map(columnOf), 'fingerprint'];
  const rows = labs.flatMap(({ trials }, lab) => {
    const fingerprints = new Map(trials.map(({ seed, fingerprint }) => [seed, fingerprint]));
    return seeds.map((seed, i) => [
      ...cellsOfLab(study, lab),
      seed,
      ...measures.map(({ results }) => results[lab]?.values[i]),
      fingerprints.get(seed),
    ]);
  });
  return [header, ...rows];
}
