/** The outcome of the page's story. It is known when the story is over. */

import { signal } from '@preact/signals';
import type { AssumptionSummary } from '../../../story/assumptions/assumption.ts';
import type { RunOutcome } from '../../../story/outcome.ts';
import { withoutCauses } from '../../../story/report/incomplete-lines.ts';
import { narrowPage } from '../element-size.ts';

export const outcome = signal<RunOutcome | undefined>(undefined);
/** Whether its details are closed. */
export const isOutcomeClosed = signal(false);
/** Whether reruns still look for its causes. The outcome then comes again, with them. */
export const isExplaining = signal(false);
/** The assumptions; a cluster without steps has them too. */
export const runAssumptions = signal<readonly AssumptionSummary[]>([]);

/** Shows an outcome, or none. Warnings are open if there is room for them. */
export function showOutcome(ended: RunOutcome | undefined, awaitsReruns = false): void {
  outcome.value = ended;
  if (!isExplaining.value)
    isOutcomeClosed.value = ended?.passed === true && (narrowPage.matches || ended.warnings === undefined);
  isExplaining.value = awaitsReruns;
  runAssumptions.value = withoutCauses(ended?.assumptions, ended?.incomplete);
}
