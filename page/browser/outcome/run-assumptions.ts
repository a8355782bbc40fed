/** What the story of the page has assumed. It is known when the story is over. */

import { signal } from '@preact/signals';
import type { AssumptionSummary } from '../../../lab/assumptions/assumption.ts';

/** The assumptions; none before the end of the story. */
export const runAssumptions = signal<readonly AssumptionSummary[]>([]);
