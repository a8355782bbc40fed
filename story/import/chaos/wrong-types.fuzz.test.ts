/** Experiments whose fields have the wrong type are left out, with the field. */

import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ExperimentPlan } from './experiment-plan.ts';
import { planChaosEngine } from './litmus.ts';
import { planChaosObject } from './read-experiments.ts';

function reasonsOf(plan: typeof planChaosObject, kind: string, spec: unknown): string[] {
  const made: ExperimentPlan = { actions: [], leftOut: [], differences: [] };
  plan(made, { apiVersion: 'x/v1', kind, metadata: { name: 'a' }, spec } as KubernetesObject);
  expect(made.actions).toEqual([]);
  return made.leftOut.map(({ text }) => text);
}

test.each([
  ['PodChaos', { duration: 30 }, 'duration must be a text'],
  ['PodChaos', { selector: 'app=web' }, 'selector must be an object'],
  ['PodChaos', { selector: { labelSelectors: ['app=web'] } }, 'selector.labelSelectors must be an object'],
  ['NetworkChaos', { action: 'delay', mode: 'all', delay: { latency: 100 } }, 'latency must be a text'],
  ['Schedule', { schedule: 5, type: 'PodChaos' }, 'schedule must be a text'],
  ['Schedule', { schedule: '@every 5m', type: 'PodChaos', podChaos: 'a' }, 'it must be an object'],
  ['Workflow', { entry: 'a', templates: [{ name: 'a', children: 'b' }] }, 'templates[0].children must be a list'],
])('%s %j', (kind, spec, reason) => {
  expect(reasonsOf(planChaosObject, kind, spec)).toEqual([reason]);
});

test('an engine of Litmus with a map of experiments', () => {
  const reasons = reasonsOf((plan, object) => planChaosEngine(plan, object, new Map()), 'ChaosEngine', {
    experiments: { name: 'pod-delete' },
  });
  expect(reasons).toEqual(['experiments must be a list']);
});

test('a workflow whose parts contain each other several times', () => {
  // Regression: forty such levels are a million million parts.
  const templates = Array.from({ length: 40 }, (_, i) => ({
    name: `t${i}`,
    templateType: 'Serial',
    children: [`t${i + 1}`, `t${i + 1}`],
  }));
  expect(reasonsOf(planChaosObject, 'Workflow', { entry: 't0', templates })).toContain('has more than 10000 parts');
});
