/** The type of a violated invariant. */

import type { Contradiction } from '../../../protocol/client-history.ts';

/** A violation of an invariant. */
export interface Violation {
  /** The name of the invariant. */
  readonly invariant: string;
  /** ms since the start of the story. */
  readonly atMs: number;
  /** The actors and what they did. */
  readonly what: string;
  /** For the history of clients: the calls that contradict each other, with times in ms since the start. */
  readonly calls?: Contradiction['calls'];
}
