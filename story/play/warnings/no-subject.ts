/** A claim that holds only because its subject was never there is most often a typo, so no search begins with one. */

import { InputError } from '../../../protocol/text/input-error.ts';
import type { Story } from '../../format/story.ts';

const fix = 'correct it, or add "assume: [no-subject]" if that is meant';

/** Refuses to go on to faults if a run without any had such claims. `texts` describes them. @throws InputError */
export function requireSubjects(file: string, { assume }: Pick<Story, 'assume'>, texts: readonly string[] = []): void {
  if (texts.length === 0 || assume?.includes('no-subject')) return;
  throw new InputError(texts.map((text) => ({ file, what: `without any fault, ${text}`, fix })));
}
