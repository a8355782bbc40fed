/** Test beds and losses for tests that play nothing. */

import { flowsOf } from '../../story/application/play/flows.ts';
import type { Loss } from '../scenarios/losses.ts';
import type { ScenarioRun } from '../scenarios/scenario.ts';
import type { Losses } from '../scenarios/scenario-player.ts';
import { type CheckedApplication, TestBed } from '../setup/test-bed.ts';

/** Returns the harsh test bed of an application. */
export function bedOf({ manifests, application }: Pick<CheckedApplication, 'manifests' | 'application'>): TestBed {
  const cluster = { nodes: 3, zones: 1 };
  return new TestBed({ manifests, application, flows: flowsOf(application), cluster, nodes: [], readyMs: 0 }, 'harsh');
}

/** Losses by their keys, each as its seconds or as some of its fields. */
export type MadeUpLosses = Readonly<Record<string, number | Partial<Loss>>>;

/** Returns the losses of a test bed's workloads. */
export function lossesOf(bed: TestBed, given: MadeUpLosses): Losses {
  const run: ScenarioRun = { bed, plot: { name: 'a run', traffic: [], story: [] }, subjects: [], flows: [], rate: 5 };
  const none = { seconds: 0, wasEmpty: false, isUnfinished: false, isStuck: false, message: undefined, run };
  return new Map(
    Object.entries(given).map(([key, loss]) => {
      const [flow] = bed.flowsTo({ name: key.slice(key.indexOf('/') + 1) });
      return [key, { ...none, flow, ...(typeof loss === 'number' ? { seconds: loss } : loss) }];
    }),
  );
}

/** What the only pod of `ui` costs. */
export const onePodLosses: MadeUpLosses = {
  'node/ui': { seconds: 360, wasEmpty: true },
  'pod/ui': { seconds: 9, wasEmpty: true },
  'drain/ui': { seconds: 9, wasEmpty: true },
};
