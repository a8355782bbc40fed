/** The limits of Troupe that may have caused a finding. They turn it into a question, and never remove it. */

import type { Trial } from '../trial/run-trial.ts';

/** Returns a sentence for each limit. A panic is the program's own. */
export function caveatsAbout({ assumptions = [], histories = [] }: Pick<Trial, 'assumptions' | 'histories'>): string[] {
  if (histories.some(({ panics = [] }) => panics.length > 0)) return [];
  return assumptions.flatMap(({ coded = [] }) => coded.filter(({ code }) => code === 'crash').map(({ text }) => text));
}
