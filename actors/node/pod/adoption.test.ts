/** Tests of a pod's worker that takes over running containers, and of the status that it keeps up to date. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../engine/actor-test-kit.ts';
import type { RuntimeContainerStatus } from '../../../protocol/messages/cri.ts';
import type { PodInput } from '../../../protocol/messages/pod-worker.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { pod } from './actor.ts';
import { containerWorker } from './container-worker/actor.ts';
import { makePod, PodWorkerTest } from './testing/pod-worker-test.ts';

/** Creates a pod's worker in simulated surroundings. */
const createWorker = (initialPod: Pod, input?: Partial<PodInput>, set?: (play: PodWorkerTest<ActorTestKit>) => void) =>
  new PodWorkerTest((scene) => testActor(pod, { ...scene, definitions: [containerWorker] }), initialPod, input, set);

describe('a worker after a restart of the kubelet', () => {
  test('adopts running containers, restarts nothing, and writes nothing that is already written', () => {
    const before = createWorker(makePod());
    const containers = [...before.containers.values()];
    const sandboxes = [...before.sandboxes.values()];
    const worker = createWorker(before.api as Pod, { containers, sandboxes }, (one) => {
      one.containers = before.containers;
      one.version = before.version;
    });
    expect(worker.actor.state).toMatchObject({ life: { active: 'idle' } });
    expect(worker.createdContainers).toHaveLength(0);
    expect(worker.statuses).toHaveLength(0);
    worker.exit('web-0', 1);
    expect(worker.createdContainers.map(({ attempt }) => attempt)).toEqual([1]);
  });

  describe('of a container with probes', () => {
    const probe = { httpGet: { path: '/', port: 80 }, periodSeconds: 5, failureThreshold: 2 };
    const probed = makePod({
      containers: [{ name: 'web', image: 'nginx', startupProbe: probe, readinessProbe: probe, livenessProbe: probe }],
    });

    /** Runs the pod for a while, and then starts another worker for it. */
    const restartKubelet = (
      answers: PodWorkerTest['probes'],
      later: PodWorkerTest['probes'] = answers,
      more: Partial<PodInput> = {},
    ) => {
      const before = createWorker(probed, {}, (one) => {
        one.probes = answers;
      });
      before.advance(20_000);
      const found = { containers: [...before.containers.values()], sandboxes: [...before.sandboxes.values()], ...more };
      return createWorker(before.api as Pod, found, (one) => {
        one.containers = before.containers;
        one.version = before.version;
        one.probes = later;
      });
    };

    test('keeps the pod ready, and writes no status', () => {
      const worker = restartKubelet(() => 200);
      worker.advance(60_000);
      expect(worker.condition('Ready')?.status).toBe('True');
      expect(worker.statuses).toHaveLength(0);
    });

    test('waits for the probe of a container that started just before the kubelet', () => {
      // The kubelet cannot know whether its predecessor has probed such a container.
      const worker = restartKubelet(
        () => 200,
        () => undefined,
        { kubeletMs: 1000 },
      );
      expect(worker.condition('Ready')?.status).toBe('False');
    });

    test('makes the pod unready only when its probe has failed often enough', () => {
      const worker = restartKubelet(
        () => 200,
        () => 500,
      );
      expect(worker.condition('Ready')?.status).toBe('True');
      worker.advance(6000);
      expect(worker.condition('Ready')?.status).toBe('False');
    });
  });

  test('restarts containers that ended meanwhile', () => {
    const before = createWorker(makePod());
    const [running] = [...before.containers.values()];
    const ended = {
      ...(running as RuntimeContainerStatus),
      state: 'exited' as const,
      exitCode: 9,
      finishedAt: before.actor.now,
    };
    const found = { containers: [ended], sandboxes: [...before.sandboxes.values()] };
    const worker = createWorker(before.api as Pod, found, (one) => {
      one.version = before.version;
    });
    expect(worker.createdContainers.map(({ attempt }) => attempt)).toEqual([1]);
    expect(worker.container('web')?.lastState?.terminated?.exitCode).toBe(9);
  });

  test('replaces a container that was created but never started, and shows it as waiting in its last state', () => {
    // A container that is killed in between must not show a run that has "Completed", in 1970.
    const before = createWorker(makePod(), {}, (one) => one.silent.add('container.start'));
    const found = { containers: [...before.containers.values()], sandboxes: [...before.sandboxes.values()] };
    const worker = createWorker(before.api as Pod, found, (one) => {
      one.version = before.version;
    });
    expect(worker.createdContainers.map(({ attempt }) => attempt)).toEqual([1]);
    expect(worker.container('web')).toMatchObject({ restartCount: 1, state: { running: {} } });
    expect(worker.container('web')?.lastState).toEqual({ waiting: {} });
  });

  const withoutPause = (before: PodWorkerTest) => ({
    containers: [...before.containers.values()],
    sandboxes: [...before.sandboxes.values()].map((sandbox) => ({ ...sandbox, state: 'not-ready' as const })),
  });

  test('ends the old containers before it creates a new sandbox if the pause container died meanwhile', () => {
    // The new pause container must not start beside the old containers, and an event is recorded.
    const before = createWorker(makePod());
    const worker = createWorker(before.api as Pod, withoutPause(before), (one) => {
      one.containers = before.containers;
      one.version = before.version;
    });
    const order = ['container.stop', 'sandbox.stop', 'sandbox.run', 'container.create'];
    expect(worker.messageTypes.filter((type) => order.includes(type))).toEqual(order);
    expect(worker.events[0]).toBe('SandboxChanged: Pod sandbox changed, it will be killed and re-created.');
    expect(worker.container('web')).toMatchObject({ restartCount: 1, state: { running: {} } });
  });

  test('ends a pod that is never restarted if its pause container died meanwhile', () => {
    // The pod must not get a new sandbox while its containers run on in the old one, without an address.
    const before = createWorker(makePod({ restartPolicy: 'Never' }));
    const worker = createWorker(before.api as Pod, withoutPause(before), (one) => {
      one.containers = before.containers;
      one.version = before.version;
    });
    expect(worker.stops).toHaveLength(1);
    expect(worker.messageTypes).not.toContain('sandbox.run');
    expect(worker.api?.status?.phase).toBe('Failed');
  });

  test('ends a pod that was deleted meanwhile', () => {
    const before = createWorker(makePod());
    const api = before.api as Pod;
    const deleted = {
      ...api,
      metadata: { ...api.metadata, deletionTimestamp: '2026-01-01T00:00:30Z', deletionGracePeriodSeconds: 30 },
    };
    const worker = createWorker(
      deleted,
      { containers: [...before.containers.values()], sandboxes: [...before.sandboxes.values()] },
      (one) => {
        one.containers = before.containers;
        one.version = before.version;
      },
    );
    expect(worker.stops).toHaveLength(1);
    worker.advance(1000);
    expect(worker.deletes).toHaveLength(1);
    expect(worker.actor.isAlive).toBe(false);
  });

  test('ends an orphan without any request to the API server', () => {
    const before = createWorker(makePod());
    const orphan = makePod({ containers: [{ name: 'web' }] });
    const found = { containers: [...before.containers.values()], sandboxes: [...before.sandboxes.values()] };
    const worker = createWorker(orphan, { ...found, source: 'orphan' }, (one) => {
      one.containers = before.containers;
    });
    expect(worker.stops).toHaveLength(1);
    expect(worker.messageTypes).not.toContain('object.patch');
    expect(worker.actor.isAlive).toBe(false);
  });
});

describe('the status', () => {
  test('is written again if somebody else changed what the kubelet owns', () => {
    const worker = createWorker(makePod());
    const api = worker.api as Pod;
    worker.version += 1;
    const conditions = api.status?.conditions?.map((one) => (one.type === 'Ready' ? { ...one, status: 'False' } : one));
    worker.api = {
      ...api,
      metadata: { ...api.metadata, resourceVersion: String(worker.version) },
      status: { ...api.status, conditions: conditions ?? [] },
    };
    worker.sendFromKubelet('pod.sync', { pod: worker.api });
    worker.advance(10_000);
    expect(worker.condition('Ready')?.status).toBe('True');
  });

  test('is not changed by an old version of the pod that comes late', () => {
    const worker = createWorker(makePod());
    worker.statuses.length = 0;
    worker.sendFromKubelet('pod.sync', { pod: makePod() });
    expect(worker.statuses).toHaveLength(0);
  });

  test('is patched again with changes that were made during a patch', () => {
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('object.patch'));
    expect(worker.unanswered).toHaveLength(1);
    worker.silent.clear();
    for (const message of worker.unanswered.splice(0)) worker.reply(message);
    worker.settle();
    expect(worker.statuses.map((status) => status?.phase)).toEqual(['Pending', 'Running']);
  });

  test('is sent again within seconds if the patch was lost', () => {
    // It is sent again before the timeout of 30 s, or one lost message would keep a running pod Pending.
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('object.patch'));
    worker.silent.clear();
    worker.advance(6000);
    expect(worker.api?.status?.phase).toBe('Running');
  });

  test('is sent again if the API server does not answer', () => {
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('object.patch'));
    worker.silent.clear();
    worker.advance(41_000);
    expect(worker.api?.status?.phase).toBe('Running');
  });
});
