/** The results of runs that were never simulated. */

import { valueAt } from '../../../cluster/manifests/field-path.ts';
import type { Trial } from '../../../lab/runs/trial/run-trial.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { Step } from '../../../story/format/step.ts';
import type { Story } from '../../../story/format/story.ts';
import type { LostRequests, PodSummary } from '../../../story/outcome.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { RankedFinding } from '../../report/certainty.ts';
import type { ScenarioName, ScenarioResult } from '../../report/check-report.ts';
import { usualRate } from '../../scenarios/scenario.ts';
import type { CheckInput } from '../../start/check-input.ts';
import { idOf } from '../release.ts';

/** Returns a trial that passes after 100 seconds, unless the fields say otherwise. */
export function trialOf(fields: Partial<Trial> = {}): Trial {
  return {
    seed: 1,
    passed: true,
    reasons: [],
    violations: [],
    fingerprint: '',
    virtualMs: 100_000,
    messages: 0,
    faults: [],
    measures: { traffic: [] },
    claims: [],
    pods: [],
    ...fields,
  };
}

/** Says how the run of a story ends. */
export type Ending = (story: Story) => Partial<Trial>;

/** Returns a player that keeps its stories. No request fails unless an ending says so. */
export function playerOf(ending: Ending = () => ({})): { play: CheckInput['play']; stories: Story[] } {
  const stories: Story[] = [];
  const play: CheckInput['play'] = async ({ script }) => {
    const { story } = script as PreparedStory;
    stories.push(story);
    const traffic = [story.traffic ?? []].flat().map(({ name = '' }) => ({ name, requests: 500, success: 1 }));
    return trialOf({ measures: { traffic }, ...ending(story) });
  };
  return { play, stories };
}

/** Ends a run with an error. */
export const breaksOff: Ending = () => ({ passed: false, reasons: [{ what: 'etcd is full', group: '' }] });

/** Ends a run with a timeout in the step with an index. */
export function timeoutAt(index: number): Partial<Trial> {
  const timedOut = { step: String(index + 1), what: 'ready', within: '1s', seen: '' };
  return { passed: false, reasons: [{ what: 'it timed out', group: '', timedOut }] };
}

/** Ends a run at its last wait. */
export const hangs: Ending = ({ story = [] }) => timeoutAt(story.findLastIndex(({ when }) => when));

/** Returns the measures of flows that lose some seconds of their traffic, by the Services at their ends. */
export function losing(seconds: Readonly<Record<string, number>>, atSecond = 50): Partial<Trial> {
  const traffic = Object.entries(seconds).map(([service, length]) => {
    const lost: LostRequests = [[atSecond, Math.round(length * usualRate)]];
    return { name: `to-${service}`, requests: 500, success: 0.5, lost };
  });
  return { measures: { traffic } };
}

/** Returns a Pending pod of the Deployment web. */
export function podOf(fields: Partial<PodSummary> = {}): PodSummary {
  return {
    name: 'web-1',
    owner: 'default/deployment/web',
    createdMs: 0,
    node: undefined,
    isReady: false,
    status: 'Pending',
    restarts: 0,
    message: undefined,
    ...fields,
  };
}

/** Returns what steps apply, delete and wait for, without the default namespace. */
export function actionsOf(steps: readonly Step[] = []): string[] {
  const actions = steps.flatMap((step) => {
    if (step.apply) return `apply ${(step.apply as KubernetesObject[]).map((object) => idOf({ object }))}`;
    if (step.delete) return `delete ${step.delete}`;
    return step.when ? `await ${valueAt(step.when, 'ready')}` : [];
  });
  return actions.map((action) => action.replaceAll('default/', ''));
}

/** Returns the result of a scenario that loses some seconds under the harsh guesses. */
export function resultOf(key: `${ScenarioName}/${string}`, harsh = 0, isLasting = false): ScenarioResult {
  const [scenario, workload = ''] = key.split('/');
  return { key, scenario: scenario as ScenarioName, workload, loss: { kind: 0, harsh }, isLasting };
}

/** Returns a finding. */
export function findingOf(key: `${ScenarioName}/${string}`, fields: Partial<RankedFinding> = {}): RankedFinding {
  const result = resultOf(key);
  const object = { kind: 'Deployment', namespace: 'default', name: result.workload };
  return {
    ...result,
    headline: 'It fails.',
    explanation: '',
    chain: [],
    isAssumed: false,
    object,
    position: { file: 'all.yaml' },
    weight: 1,
    ...fields,
  };
}
