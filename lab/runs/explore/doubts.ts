/** The limits of Troupe that may have caused a finding. They turn it into a question, and never remove it. */

import { takenAsCrash } from '../../../protocol/assumptions.ts';
import type { DistinctFailure } from './distinct-failures.ts';

/** Returns a sentence for each limit. A panic is the program's own. */
export function doubtsAbout({ trial }: DistinctFailure): string[] {
  const { assumptions = [], histories = [] } = trial;
  if (histories.some(({ panics = [] }) => panics.length > 0)) return [];
  return assumptions.flatMap(({ text }) => text.split('; ')).filter((one) => one.includes(takenAsCrash));
}
