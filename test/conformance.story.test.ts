/**
 * The conformance of all actors' statecharts: XState and compiled tables step them alike, and every state is reachable.
 */

import { describe, expect, test } from 'vitest';
import { actorDefinitions } from '../cluster/components.ts';
import { assertConforms } from '../engine/statechart/testing/conformance.ts';
import { unreachableStates } from '../engine/statechart/testing/reachable.ts';

describe.each(actorDefinitions.map((definition) => [definition.kind, definition] as const))(
  'the chart of %s',
  (_, definition) => {
    test('behaves the same in XState and in compiled tables', () => {
      const { steps, answered } = assertConforms(definition, { seeds: 5, steps: 200 });
      // An actor that reaches a final state takes fewer steps.
      expect(steps).toBeGreaterThan(700);
      expect(answered).toBeGreaterThan(0);
    });

    test('has no unreachable state', () => {
      expect(unreachableStates(definition)).toEqual([]);
    });
  },
);
