/** A claim that holds only because its subject was never there is most often a typo, so it must not pass unnoticed. */

import { InputError } from '../../../protocol/text/input-error.ts';
import type { Story } from '../../format/story.ts';
import type { RunOutcome } from '../../outcome.ts';
import { describeUnchecked } from './run-warnings.ts';

const fix = 'correct it, or add "assume: [no-subject]" if that is meant';

type Accepting = Pick<Story, 'assume'>;

export function acceptsNoSubject({ assume = [] }: Accepting): boolean {
  return assume.includes('no-subject');
}

/** Returns a failed outcome for one that has passed with such claims, unless its story accepts them. */
export function withSubjectsRequired(outcome: RunOutcome, story: Accepting): RunOutcome {
  const { passed, verdicts, virtualMs, warnings = [] } = outcome;
  const empty = warnings.filter(({ name }) => name === 'no-subject');
  if (!passed || empty.length === 0 || acceptsNoSubject(story)) return outcome;
  const failures = empty.map(({ text }) => ({ expected: text, weight: 1, holds: false, seen: fix, atMs: virtualMs }));
  const isEmpty = (claim: string) => empty.some(({ text }) => text.startsWith(describeUnchecked(claim, '')));
  return {
    ...outcome,
    passed: false,
    verdicts: [...verdicts.filter(({ expected }) => !isEmpty(expected)), ...failures],
    warnings: warnings.filter((one) => !empty.includes(one)),
  };
}

/** Refuses to go on to faults if a run without any had such claims. `texts` describes them. @throws InputError */
export function requireSubjects(file: string, story: Accepting, texts: readonly string[] = []): void {
  if (texts.length === 0 || acceptsNoSubject(story)) return;
  throw new InputError(texts.map((text) => ({ file, what: `without any fault, ${text}`, fix })));
}
