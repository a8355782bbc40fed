/**
 * Goal: a pod ends on a hollow node as on a full one, or the run names the field that it did not simulate.
 *
 * Method: each generated pod is played on both kinds in one cluster, meets the same change, and is compared at the end.
 */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import type { ContainerStatus, Pod } from '../../protocol/objects.ts';
import { describedImages, generatedPod } from './generated-pods.ts';
import { observeRun } from './observed-run.ts';

const kinds = ['full', 'hollow'];
const nodes = kinds.map((kind) => ({ count: 1, names: [kind], hollow: kind === 'hollow', capacity: { cpu: 8 } }));

/** A neighbour occupies half of each node, so a resize to 5 CPUs has to wait. */
const neighbour = { containers: [{ name: 'app', image: 'example.com/web:1', resources: { requests: { cpu: '4' } } }] };
const resizeTo = (cpu: string) => (pod: string) => ({
  resize: { pod, containers: { 'app-0': { requests: { cpu } } } },
});
const changes = {
  none: () => ({ say: 'nothing changes' }),
  shrink: resizeTo('100m'),
  grow: resizeTo('1'),
  defer: resizeTo('5'),
  image: (pod: string) => ({
    patch: { [`pod/${pod}`]: { spec: { containers: [{ name: 'app-0', image: 'example.com/web:2' }] } } },
  }),
  delete: (pod: string) => ({ delete: `pod/${pod}` }),
  crash: (pod: string) => ({ crash: { pod, container: 'app-0' } }),
  reboot: (node: string) => ({ crash: { node }, for: '5s' }),
};

function podOf(name: string, nodeName: string, spec: object): object {
  // The finalizer keeps the last status of a deleted pod.
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, finalizers: ['example.com/keep'] },
    spec: { nodeName, ...spec },
  };
}

/** A container that keeps restarting is at another point of its loop on each node. */
function isLooping({ restartCount }: ContainerStatus): boolean {
  return restartCount > 2;
}

function describeContainer(status: ContainerStatus) {
  const { name, state = {}, lastState, ready, started, restartCount, resources, allocatedResources, user } = status;
  const { waiting, terminated } = state;
  const shown = (waiting ?? terminated)?.reason ?? 'running';
  const exitCodes = [terminated?.exitCode, lastState?.terminated?.exitCode];
  return { name, shown, exitCodes, ready, started, restartCount, resources, allocatedResources, user };
}

function describeEnd({ status = {} }: Pod) {
  const { phase, reason, conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  const containers = [...initContainerStatuses, ...containerStatuses];
  if (containers.some(isLooping))
    return { phase, reason, looping: containers.filter(isLooping).map(({ name }) => name) };
  const shown = conditions.map(({ type, status, reason = '' }) => `${type}=${status} ${reason}`).sort();
  return { phase, reason, conditions: shown, containers: containers.map(describeContainer) };
}

function readySeconds({ status }: Pod): number {
  const { status: isReady, lastTransitionTime = '' } = conditionOf(status?.conditions, 'Ready') ?? {};
  return isReady === 'True' ? Date.parse(lastTransitionTime) / 1000 : 0;
}

test('generated pods end in the same way on both kinds of node', async () => {
  const property = fc.property(generatedPod, ({ spec, change, trouble }) => {
    const story = [
      { at: '20s', apply: kinds.map((kind) => podOf(kind, kind, spec)) },
      ...kinds.map((kind) => ({ at: '80s', ...changes[change](kind) })),
    ];
    const manifests = kinds.map((kind) => podOf(`beside-${kind}`, kind, neighbour));
    const { outcome, pods } = observeRun({ cluster: { nodes, images: describedImages }, manifests, story, end: '3m' });
    // A container that does not run cannot crash, and some pods cannot be resized.
    fc.pre(outcome.stop === undefined);
    const [full, hollow] = kinds.map((kind) => pods.get(kind)) as [Pod, Pod];
    const named = outcome.assumptions.find(({ name }) => name === 'hollow-nodes')?.text;
    if (trouble !== undefined && named?.includes(trouble)) return;
    expect(describeEnd(hollow)).toEqual(describeEnd(full));
    if (change === 'none' && !('looping' in describeEnd(full)))
      expect(Math.abs(readySeconds(hollow) - readySeconds(full))).toBeLessThanOrEqual(4);
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});
