/** Says where the numbers of a study are from, so that a paper can cite them and anybody can repeat them. */

import { createHash } from 'node:crypto';
import type { Comparison } from '../compare/comparison.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { Study } from './study.ts';

/** The origin of the numbers of a study. */
export interface StudySource {
  readonly title: string;
  /** The version of Troupe. */
  readonly version: string;
  /** The hash of its code. */
  readonly code: string;
  /** The command that gives the same numbers. */
  readonly command: string;
}

/** Returns one sentence for people: the seeds, the version, and the fingerprint of all runs. */
export function describeSource(study: Study, { title, version, code, command }: StudySource): string {
  return `${title}. ${describeRuns(study)}, Troupe ${version} (code ${code}), fingerprint ${fingerprintOf(study)}. ${command}`;
}

function describeRuns({ comparison: { seeds }, labs }: Study): string {
  const runs = seeds.length * labs.length;
  return `${describeSeeds(seeds)}${labs.length === 1 ? '' : ` of ${labs.length} settings each`}, ${runs} runs`;
}

function describeSeeds(seeds: Comparison['seeds']): string {
  const first = seeds[0];
  const last = seeds.at(-1);
  const isRange = Number(last) - Number(first) === seeds.length - 1;
  return isRange ? `seeds ${first} to ${last}` : `${seeds.length} seeds from ${first} to ${last}`;
}

/** Returns one fingerprint of all runs, in the order of the labs and seeds. A repeated study has the same one. */
export function fingerprintOf({ comparison, labs }: Pick<Study, 'comparison' | 'labs'>): string {
  const hash = createHash('sha256');
  for (const { trials } of labs) {
    const bySeed = new Map<Trial['seed'], string>(trials.map(({ seed, fingerprint }) => [seed, fingerprint]));
    for (const seed of comparison.seeds) hash.update(`${seed} ${bySeed.get(seed)}\n`);
  }
  return hash.digest('hex').slice(0, 16);
}

/** Returns the source as an entry for BibTeX. */
export function formatBibtex(study: Study, { title, version, code, command }: StudySource): string {
  const fingerprint = fingerprintOf(study);
  const note = `${describeRuns(study)}; code ${code}; fingerprint ${fingerprint}`;
  return [
    `@misc{troupe-${fingerprint},`,
    `  title = {{${escapeTex(title)}}},`,
    `  howpublished = {Simulated with Troupe ${escapeTex(version)}},`,
    `  note = {${escapeTex(note)}. \\texttt{${escapeTex(command)}}}`,
    '}',
    '',
  ].join('\n');
}

const texWords: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
};

function escapeTex(text: string): string {
  return text.replace(/[\\~^]|[#$%&_{}]/g, (character) => texWords[character] ?? `\\${character}`);
}
