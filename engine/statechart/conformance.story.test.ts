import { describe, expect, test } from 'vitest';
import { assertConforms, type ConformanceCounts } from './testing/conformance.ts';
import { randomDefinition } from './testing/random-chart.ts';
import { sampleCharts } from './testing/sample-charts.ts';

describe('the compiled chart behaves like XState, step by step, for', () => {
  test.each(Object.entries(sampleCharts))('%s', (kind, machine) => {
    const tried = assertConforms(
      { kind, machine, implementations: {}, initialState: () => ({}) },
      { seeds: 10, steps: 60 },
    );

    // The chart must have reacted to events, or nothing was compared.
    expect(tried.answered).toBeGreaterThan(50);
    expect(tried.thrown).toBe(0);
  });

  test('120 random charts on 14,400 random events', () => {
    const sum = { steps: 0, answered: 0, done: 0, places: 0 };
    for (let i = 0; i < 120; i += 1) {
      const tried = assertConforms(randomDefinition(`chart ${i}`, 3 + (i % 30)), { own: true, seeds: 2, steps: 60 });
      add(sum, tried);
    }

    expect(sum.steps).toBeGreaterThan(13_000);
    expect(sum.answered).toBeGreaterThan(6_500);
    expect(sum.done).toBeGreaterThan(80);
    expect(sum.places).toBeGreaterThan(400);
  });
});

function add(sum: { steps: number; answered: number; done: number; places: number }, tried: ConformanceCounts): void {
  sum.steps += tried.steps;
  sum.answered += tried.answered;
  sum.done += tried.done;
  sum.places += tried.places.size;
}
