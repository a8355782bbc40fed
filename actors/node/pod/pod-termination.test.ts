/** Tests of a pod's termination. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../engine/actor-test-kit.ts';
import type { SandboxStatus } from '../../../protocol/messages/cri.ts';
import type { PodInput } from '../../../protocol/messages/pod-worker.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { pod } from './actor.ts';
import { containerWorker } from './container-worker/actor.ts';
import { makePod, PodWorkerTest, workerContext } from './testing/pod-worker-test.ts';

/** Creates a pod's worker in simulated surroundings. */
const createWorker = (initialPod: Pod, input?: Partial<PodInput>, set?: (play: PodWorkerTest<ActorTestKit>) => void) =>
  new PodWorkerTest((scene) => testActor(pod, { ...scene, definitions: [containerWorker] }), initialPod, input, set);

describe('the termination of a pod', () => {
  test('stops the containers and the sandbox, writes the status, deletes the object, and ends the worker', () => {
    const worker = createWorker(makePod());
    worker.delete();
    expect(worker.events.at(-1)).toBe('Killing: Stopping container web');
    expect(worker.stops).toEqual([{ containerId: 'web-0', timeoutSeconds: 30 }]);
    expect(worker.api?.status).toMatchObject({ phase: 'Failed', podIP: '10.244.1.5' });
    expect(worker.deletes).toHaveLength(0);
    // The kubelet lists what the runtime runs once a second, and learns from it that the pod has ended.
    worker.advance(1000);
    expect(worker.messageTypes.filter((type) => /stop|remove|delete/.test(type))).toEqual([
      'container.stop',
      'sandbox.stop',
      'pod.stopped',
      'object.delete',
      'sandbox.remove',
    ]);
    expect(worker.condition('Ready')).toMatchObject({ status: 'False', reason: 'PodFailed' });
    expect(worker.deletes).toEqual([
      {
        resource: 'pods',
        namespace: 'default',
        name: 'web',
        options: { gracePeriodSeconds: 0, preconditions: { uid: 'u1' } },
      },
    ]);
    expect(worker.actor.isAlive).toBe(false);
  });

  test.each([
    [
      'has volumes waits until they are unmounted, which the kubelet sees 300 ms later',
      [{ name: 'tmp', emptyDir: {} }],
      0,
    ],
    ['has no volumes waits for nothing else', [], 1],
  ])('of a pod that %s', (_, volumes, deletes) => {
    // A pod must not be gone 1 ms after its end, even if the kubelet lists its containers just then: kubectl would miss it.
    const place = { ...workerContext, relistOffsetMs: 1 };
    const worker = createWorker(makePod({ volumes }), { place });
    worker.delete();
    worker.advance(290);
    expect(worker.deletes).toHaveLength(deletes);
    worker.advance(20);
    expect(worker.deletes).toHaveLength(1);
  });

  test('keeps the object until the status is written', () => {
    const worker = createWorker(makePod());
    worker.silent.add('object.patch');
    worker.delete();
    expect(worker.deletes).toHaveLength(0);
    worker.silent.clear();
    worker.advance(45_000);
    expect(worker.deletes).toHaveLength(1);
  });

  test('during an image pull waits until the container has started', () => {
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('image.obtain'));
    worker.delete();
    const [pull] = worker.unanswered;
    worker.actor.answer(pull, 'image.obtained', { imageId: 'sha256:1', sizeBytes: 1, pullMs: 1 });
    worker.advance(2000);
    expect(worker.stops).toEqual([{ containerId: 'web-0', timeoutSeconds: 30 }]);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('during the creation of the sandbox stops that sandbox', () => {
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('sandbox.run'));
    worker.delete();
    expect(worker.actor.isAlive).toBe(true);
    worker.silent.clear();
    for (const message of worker.unanswered.splice(0)) worker.reply(message);
    worker.settle();
    worker.advance(1000);
    expect(worker.messageTypes).toContain('sandbox.stop');
    expect(worker.sandboxes.size).toBe(0);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('during the replacement of a dead sandbox waits for the new one and stops it too', () => {
    // The end of the dead sandbox is not enough. The new one would come up after its pod is forgotten, and stay.
    const dead: SandboxStatus = {
      sandboxId: 's0',
      podUid: 'u1',
      name: 'web',
      namespace: 'default',
      attempt: 0,
      state: 'not-ready',
      ip: '10.244.1.5',
      createdAt: 0,
    };
    const worker = createWorker(makePod(), { sandboxes: [dead] }, (one) => one.silent.add('sandbox.run'));
    worker.delete();
    expect(worker.messageTypes).toContain('sandbox.stop');
    expect(worker.actor.isAlive).toBe(true);
    worker.silent.clear();
    for (const message of worker.unanswered.splice(0)) worker.reply(message);
    worker.settle();
    worker.advance(1000);
    expect(worker.sandboxes.size).toBe(0);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('ends even if a requested sandbox never comes', () => {
    // If the worker waited for it, the pod would stay Terminating for ever.
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('sandbox.run'));
    worker.delete();
    expect(worker.actor.isAlive).toBe(true);
    worker.advance(150_000);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('runs the preStop hook within the grace period, and leaves the rest of it to the container', () => {
    const lifecycle = { preStop: { exec: { command: ['drain'] } } };
    const containers = [{ name: 'web', image: 'nginx:1', lifecycle }];
    const worker = createWorker(makePod({ containers, terminationGracePeriodSeconds: 20 }), {}, (one) => {
      one.silent.add('container.exec');
    });
    worker.delete(20);
    expect(worker.stops).toHaveLength(0);
    worker.advance(5000);
    worker.silent.clear();
    for (const message of worker.unanswered.splice(0)) worker.reply(message);
    worker.settle();
    expect(worker.stops).toEqual([{ containerId: 'web-0', timeoutSeconds: 15 }]);
  });

  test('runs the preStop hooks of sidecars and containers at the same time, and stops the sidecars last', () => {
    // The hook of a sidecar does not wait until the containers have ended.
    const sleeping = (seconds: number) => ({ lifecycle: { preStop: { sleep: { seconds } } } });
    const initContainers = [
      { name: 'proxy', image: 'envoy:1', restartPolicy: 'Always', ...sleeping(18) },
      { name: 'log', image: 'log:1', restartPolicy: 'Always' },
    ];
    const containers = [{ name: 'web', image: 'nginx:1', ...sleeping(20) }];
    const worker = createWorker(makePod({ initContainers, containers, terminationGracePeriodSeconds: 120 }));
    worker.delete(120);
    worker.advance(19_000);
    expect(worker.stops).toEqual([]);
    worker.advance(2500);
    expect(worker.stops.map(({ containerId }) => containerId)).toEqual(['web-0', 'log-0', 'proxy-0']);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('stops a sidecar at the end of the grace period, even if a container still runs', () => {
    const initContainers = [{ name: 'proxy', image: 'envoy:1', restartPolicy: 'Always' }];
    const worker = createWorker(makePod({ initContainers }), {}, (one) => one.silent.add('container.stop'));
    worker.delete(10);
    worker.advance(9000);
    expect(worker.unanswered.map(({ body }) => body.containerId)).toEqual(['web-0']);
    worker.advance(2000);
    expect(worker.unanswered.map(({ body }) => body.containerId)).toContain('proxy-0');
  });

  test('cuts off a preStop hook that does not end', () => {
    const lifecycle = { preStop: { exec: { command: ['drain'] } } };
    const worker = createWorker(makePod({ containers: [{ name: 'web', image: 'nginx:1', lifecycle }] }), {}, (one) => {
      one.silent.add('container.exec');
    });
    worker.delete(10);
    worker.advance(9000);
    expect(worker.stops).toHaveLength(0);
    worker.advance(1500);
    expect(worker.stops).toEqual([{ containerId: 'web-0', timeoutSeconds: 2 }]);
  });

  test('is no faster after a second deletion with a shorter grace period', () => {
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('container.stop'));
    worker.delete(30);
    worker.delete(5);
    expect(worker.unanswered.map(({ body }) => body.timeoutSeconds)).toEqual([30]);
  });

  test('writes nothing if the pod has vanished from the API', () => {
    const worker = createWorker(makePod());
    worker.statuses.length = 0;
    worker.sendFromKubelet('pod.vanish', {});
    expect(worker.stops).toHaveLength(1);
    expect(worker.statuses).toHaveLength(0);
    expect(worker.deletes).toHaveLength(0);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('by eviction sets the phase Failed with the reason, and keeps the object', () => {
    const worker = createWorker(makePod());
    const condition = { type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet' };
    worker.sendFromKubelet('pod.terminate', {
      status: { reason: 'Evicted', message: 'low on memory', condition },
      graceSeconds: 1,
    });
    expect(worker.stops).toEqual([{ containerId: 'web-0', timeoutSeconds: 2 }]);
    expect(worker.api?.status).toMatchObject({ phase: 'Failed', reason: 'Evicted', message: 'low on memory' });
    expect(worker.condition('DisruptionTarget')).toMatchObject({ status: 'True' });
    expect(worker.deletes).toHaveLength(0);
    expect(worker.actor.isAlive).toBe(true);
  });

  test('follows with reason DeadlineExceeded if the pod was active for too long', () => {
    const worker = createWorker(makePod({ activeDeadlineSeconds: 60 }));
    worker.advance(59_000);
    expect(worker.api?.status?.phase).toBe('Running');
    worker.advance(2000);
    expect(worker.api?.status).toMatchObject({
      phase: 'Failed',
      reason: 'DeadlineExceeded',
      message: 'Pod was active on the node longer than the specified deadline',
    });
  });

  test.each([
    ['ahead', 3_600_000, 10_500],
    ['behind', -20_000, 60_500],
  ])('goes by a wall clock that jumps %s, as the kubelet does', (_, offsetMs, endsWithinMs) => {
    const worker = createWorker(makePod({ activeDeadlineSeconds: 50 }));
    worker.advance(10_000);
    worker.actor.engine.setClock('machine', { offsetMs });
    worker.advance(endsWithinMs - 11_000);
    expect(worker.api?.status?.reason).toBeUndefined();
    worker.advance(11_000);
    expect(worker.api?.status?.reason).toBe('DeadlineExceeded');
  });

  test('of a pod that was not admitted needs no sandbox, and shows no containers', () => {
    const rejection = { reason: 'OutOfcpu', message: "Node didn't have enough resource: cpu" };
    const worker = createWorker(makePod(), { rejection });
    expect(worker.api?.status).toMatchObject({
      phase: 'Failed',
      reason: 'OutOfcpu',
      message: "Pod was rejected: Node didn't have enough resource: cpu",
    });
    expect(worker.api?.status?.containerStatuses).toBeUndefined();
    expect(worker.messageTypes).not.toContain('sandbox.run');
  });
});
