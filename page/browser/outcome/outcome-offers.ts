/** The parts of the page that tell the outcome of its story, and when each is offered. */

import { isStart } from '../start/start-state.ts';
import { run } from '../viewer.ts';
import { judgementsOf } from './judgements.ts';
import { isOutcomeClosed, outcome, runAssumptions } from './run-outcome.ts';

/** Returns whether the verdict is that of the shown run. A what-if has its own in the panel. */
export function hasVerdict(): boolean {
  return !isStart.value && outcome.value !== undefined && run.value?.change === undefined;
}

export const outcomeOffer = {
  place: 'stage',
  isOffered: () => hasVerdict() && !isOutcomeClosed.value && judgementsOf(outcome.value!).length > 0,
} as const;

export const assumptionsOffer = {
  place: 'stage',
  isOffered: () => !isStart.value && runAssumptions.value.length > 0,
} as const;
