/** The stories that are played both ways. Each is quiet for long enough that its first fault ends fast-forwarding. */

import { faultKindsOn } from '../../faults/kinds/fault-catalog.ts';
import { defaultBaseStory, loadBaseStory, scriptOf } from '../../lab/runs/explore/base-story.ts';
import { Explorer } from '../../lab/runs/explore/explorer.ts';
import type { Step } from '../../story/format/step.ts';
import { loadStory } from '../../story/load-story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { shippedFile } from '../../story/shipped-experiments.ts';
import { actionNamesIn, nestedActions } from '../../story/story-actions.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { parseMs } from '../../story/value-formats.ts';

/** Fast-forwarding begins at most 310 s after the last disturbance. */
const quietMs = 330_000;

const faults: readonly string[] = faultKindsOn('target', 'links', 'messages', 'cloud', 'zone');

/** Returns a shipped story with a quiet time before its first fault, or else before its last step. */
export function shippedStory(name: string): PreparedStory {
  const script = loadStory([shippedFile(name)]);
  const { story } = script;
  const steps = story.story ?? [];
  const isFault = (step: Step) =>
    nestedActions([step], []).some(([, action]) => actionNamesIn(action).some((one) => faults.includes(one)));
  const index = steps.some(isFault) ? steps.findIndex(isFault) : Math.max(0, steps.length - 1);
  const { at } = steps[index] ?? {};
  const sinceMs = typeof at === 'string' ? parseMs(at) : Number.POSITIVE_INFINITY;
  // Manifests are found by the identity of their steps, so these are changed in place.
  for (const step of steps.slice(index)) if (typeof step.at === 'string') step.at = later(step.at);
  for (const flow of story.traffic ?? []) {
    if (flow.from !== undefined && parseMs(flow.from) >= sinceMs) flow.from = later(flow.from);
    if (flow.until !== undefined) flow.until = later(flow.until);
  }
  if (story.end !== undefined) story.end = later(story.end);
  if (typeof at !== 'string') story.story = steps.toSpliced(index, 0, { after: `${quietMs}ms` });
  return script;
}

/** Returns a story that the explorer draws. Its actions begin after a quiet time. */
export function randomStory(seed: number): PreparedStory {
  const base = loadBaseStory([defaultBaseStory()]);
  const { schedule } = new Explorer(base.preparedStory, { seed }).next();
  const delayed = schedule.map((action) => ({ ...action, atMs: action.atMs + quietMs + 30_000 }));
  return scriptOf(base, { schedule: delayed, seed });
}

function later(time: string): string {
  return `${parseMs(time) + quietMs}ms`;
}

/** Failures that only a missing heartbeat, keep-alive or probe reveals. */
const silentFailures: Record<string, [fault: object, controlPlane?: object, atSeconds?: number]> = {
  'a node crashes': [{ crash: { node: 'node-1' } }],
  'a node is cut off for about the grace period': [{ cut: { node: 'node-1' }, for: '44s' }],
  'the leaders are paused': [
    {
      steps: [
        { pause: { component: 'kube-scheduler' }, for: '30s' },
        { pause: { component: 'etcd', replica: 'leader' }, for: '30s' },
      ],
    },
    { etcd: 3, 'kube-scheduler': 2 },
  ],
  'an API server is cut off': [
    { cut: { component: 'kube-apiserver', replica: 0 }, for: '70s' },
    { 'kube-apiserver': 2 },
  ],
  'an API server is cut off after all watches were reopened': [
    { cut: { component: 'kube-apiserver', replica: 0 }, for: '70s' },
    { 'kube-apiserver': 2 },
    1000,
  ],
  'a node crashes after several status updates': [{ crash: { node: 'node-1' } }, {}, 1000],
};

export const silentFailureNames = Object.keys(silentFailures);

/** Returns the story of a silent failure. */
export function silentFailure(name: string): PreparedStory {
  const [fault, controlPlane = {}, atSeconds = 340] = silentFailures[name] ?? [];
  return smallStory({
    cluster: { nodes: 2, controlPlane },
    manifests: workload('web', { replicas: 2, container: { readinessProbe: { httpGet: { port: 80 } } } }),
    story: [{ at: `${atSeconds}s`, ...fault }],
    end: `${atSeconds + 80}s`,
  });
}
