/** Checks the names of the assumptions that a story accepts. */

import { assumptionNames } from '../../protocol/assumptions.ts';
import { textBefore } from '../../protocol/cut-text.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import type { Story } from '../format/story.ts';
import { strictNames } from '../play/warning-verdicts.ts';
import type { YamlSource } from '../yaml-source.ts';

/** With `date`, a story runs on a live cluster, which has its own clock. */
const otherNames = [...strictNames, 'date'];

/** Returns a mistake for each entry of `assume` that names no assumption. */
export function findUnknownAssumptions(source: YamlSource, { assume = [] }: Story): Mistake[] {
  return assume.flatMap((entry, i) => {
    const name = textBefore(entry, ':');
    if (assumptionNames.some((known) => known === name) || otherNames.includes(entry)) return [];
    const close = closestWord(name, [...assumptionNames, ...otherNames]);
    const fix =
      close === undefined ? 'use a name that the run prints, such as unknown-images' : `did you mean "${close}"?`;
    return [source.mistake(['assume', i], `there is no assumption "${name}"`, fix)];
  });
}
