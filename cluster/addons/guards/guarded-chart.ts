/** A chart whose steps go through a guard. */

import type { Chart } from '../../../engine/statechart/chart.ts';

/** Returns a chart with other steps. */
export function withSteps(chart: Chart, steps: Pick<Chart, 'start' | 'step'>): Chart {
  const guarded: Chart = {
    definition: chart.definition,
    ...steps,
    value: (instance) => chart.value(instance),
    ...(chart.save && { save: chart.save.bind(chart) }),
    restore: (instance, value, saved) => chart.restore(instance, value, saved),
  };
  // The counts belong to the chart. A checkpoint must not take their list back.
  return Object.defineProperty(guarded, 'transitionCounts', { get: () => chart.transitionCounts });
}
