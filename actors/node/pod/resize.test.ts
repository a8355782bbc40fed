/** Tests of a running pod that is resized. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../engine/actor-test-kit.ts';
import type { Container, Pod, ResourceRequirements } from '../../../protocol/objects.ts';
import { pod } from './actor.ts';
import { containerWorker } from './container-worker/actor.ts';
import { makePod, PodWorkerTest } from './testing/pod-worker-test.ts';

const withCpu = (cpu: string): ResourceRequirements => ({ requests: { cpu }, limits: { cpu } });

/** Runs a pod, and then changes the CPU in its spec. */
function resize(more: Partial<Container> = {}, set: (play: PodWorkerTest<ActorTestKit>) => void = () => {}) {
  const containers = [{ name: 'web', image: 'nginx:1', resources: withCpu('500m'), ...more }];
  const open = (scene: object) => testActor(pod, { ...scene, definitions: [containerWorker] } as never);
  const worker = new PodWorkerTest<ActorTestKit>(open, makePod({ containers }, { generation: 1 }), {}, set);
  const old = worker.api as Pod;
  worker.version += 1;
  worker.api = {
    ...old,
    metadata: { ...old.metadata, generation: 2, resourceVersion: String(worker.version) },
    spec: { ...old.spec, containers: [{ ...containers[0], resources: withCpu('1') } as Container] },
  };
  worker.sendFromKubelet('pod.sync', { pod: worker.api });
  return { worker, allocate: () => worker.sendFromKubelet('pod.resize', { generation: 2, spec: worker.api?.spec }) };
}

describe('a resize', () => {
  test('waits for the kubelet, changes the running container, and ends', () => {
    const { worker, allocate } = resize();
    expect(worker.api?.status?.observedGeneration).toBe(1);
    expect(worker.updates).toEqual([]);
    expect(worker.container('web')).toMatchObject({ allocatedResources: { cpu: '500m' }, resources: withCpu('500m') });

    worker.silent.add('container.update');
    allocate();
    expect(worker.api?.status?.observedGeneration).toBe(2);
    expect(worker.condition('PodResizeInProgress')).toMatchObject({ status: 'True', observedGeneration: 2 });
    expect(worker.container('web')).toMatchObject({ allocatedResources: { cpu: '1' }, resources: withCpu('500m') });

    worker.silent.clear();
    worker.advance(11_000);
    expect(worker.updates.at(-1)).toMatchObject({ resources: { cpuLimitMilli: 1000 } });
    expect(worker.container('web')).toMatchObject({ resources: withCpu('1'), restartCount: 0 });
    expect(worker.condition('PodResizeInProgress')).toBeUndefined();
    expect(worker.events.at(-1)).toMatch(/^ResizeCompleted: Pod resize completed: {"containers":\[{"name":"web"/);
  });

  test('restarts the container if its resize policy says so', () => {
    const { worker, allocate } = resize({
      resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }],
    });
    allocate();
    expect(worker.events).toContain('Killing: Container web resize requires restart');
    expect(worker.createdContainers.at(-1)).toMatchObject({ attempt: 1, resources: { cpuLimitMilli: 1000 } });
    expect(worker.condition('PodResizeInProgress')).toBeUndefined();
  });

  test('shows why the runtime refuses it, and is tried again', () => {
    const { worker, allocate } = resize({}, (one) => {
      one.refusals.set('container.update', { code: 'ResizeError', message: 'too small' });
    });
    allocate();
    expect(worker.condition('PodResizeInProgress')).toMatchObject({ reason: 'Error', message: 'too small' });
    worker.refusals.clear();
    worker.advance(16_000);
    expect(worker.condition('PodResizeInProgress')).toBeUndefined();
  });

  test('that has to wait shows why', () => {
    const { worker, allocate } = resize();
    const pending = { reason: 'Deferred', message: 'no room' };
    worker.sendFromKubelet('pod.resize', { generation: 2, pending });
    expect(worker.condition('PodResizePending')).toMatchObject({ ...pending, status: 'True', observedGeneration: 2 });
    allocate();
    expect(worker.condition('PodResizePending')).toBeUndefined();
    expect(worker.container('web')?.resources).toEqual(withCpu('1'));
  });
});
