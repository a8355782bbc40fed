/** Tests of the variables and volumes that a pod's containers get. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../../../engine/actor-test-kit.ts';
import type { PodInput } from '../../../../../protocol/messages/pod-worker.ts';
import type { Pod } from '../../../../../protocol/objects.ts';
import { pod } from '../../actor.ts';
import { makePod, PodWorkerTest } from '../../testing/pod-worker-test.ts';
import { containerWorker } from '../actor.ts';

/** Creates a pod's worker in simulated surroundings. */
const createWorker = (initialPod: Pod, input?: Partial<PodInput>, set?: (play: PodWorkerTest<ActorTestKit>) => void) =>
  new PodWorkerTest((scene) => testActor(pod, { ...scene, definitions: [containerWorker] }), initialPod, input, set);

describe('the environment', () => {
  const containers = [
    {
      name: 'web',
      image: 'nginx:1',
      env: [
        { name: 'PLAIN', value: 'at $(KUBERNETES_SERVICE_HOST)' },
        { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
        { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } },
        { name: 'MAYBE', valueFrom: { configMapKeyRef: { name: 'none', key: 'x', optional: true } } },
      ],
    },
  ];

  test('has literal values, the downward API, Secrets and Services', () => {
    const worker = createWorker(makePod({ containers }), {}, (one) => {
      one.secrets = { db: { password: 'aHVudGVyMg==' } };
    });
    expect(worker.createdContainers[0]?.env).toEqual({
      KUBERNETES_SERVICE_HOST: '10.96.0.1',
      PLAIN: 'at 10.96.0.1',
      IP: '10.244.1.5',
      PASSWORD: 'hunter2',
    });
  });

  test('delays a container until its missing Secret exists', () => {
    const worker = createWorker(makePod({ containers }));
    expect(worker.container('web')?.state?.waiting).toEqual({
      reason: 'CreateContainerConfigError',
      message: 'secret "db" not found',
    });
    expect(worker.events).toContain('Failed: Error: secret "db" not found');
    worker.secrets = { db: { password: 'aHVudGVyMg==' } };
    worker.advance(16_000);
    expect(worker.api?.status?.phase).toBe('Running');
  });

  function podWith(volumes: { name: string }[]) {
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    return makePod({ volumes, containers: [{ name: 'main', image: 'nginx', volumeMounts }] });
  }

  test('delays the whole pod until the missing ConfigMap of a volume exists', () => {
    const volumes = [{ name: 'conf', configMap: { name: 'settings' } }];
    const worker = createWorker(podWith(volumes));
    expect(worker.events).toEqual([
      'FailedMount: MountVolume.SetUp failed for volume "conf" : configmap "settings" not found',
    ]);
    expect(worker.sandboxes.size).toBe(0);
    worker.secrets = { settings: { mode: 'fast' } };
    worker.advance(1000);
    expect(worker.api?.status?.phase).toBe('Running');
  });

  test('does not report a ConfigMap as missing that cannot be read, and mounts its volume after it was read', () => {
    // The event must not say: configmap "settings" not found.
    const volumes = [{ name: 'conf', configMap: { name: 'settings', optional: true } }];
    const worker = createWorker(podWith(volumes), {}, (one) => {
      one.silent.add('object.get');
    });
    worker.advance(1000);
    expect(worker.events).toEqual([
      'FailedMount: MountVolume.SetUp failed for volume "conf" : failed to sync configmap cache: timed out waiting for the condition',
    ]);
    const [asked] = worker.unanswered;
    worker.actor.answer(asked, 'request.succeeded', { code: 200, object: { data: { mode: 'fast' } } });
    worker.silent.clear();
    worker.advance(1000);
    expect(worker.api?.status?.phase).toBe('Running');
    expect(worker.unanswered).toHaveLength(1);
  });

  test('waits while another pod uses a claim for one pod only, even if no scheduler has bound it', () => {
    const volumes = [{ name: 'disk', persistentVolumeClaim: { claimName: 'data' } }];
    const worker = createWorker(podWith(volumes), {}, (one) => {
      for (const type of ['object.get', 'object.list']) one.silent.add(type);
    });
    const annotations = {
      'volume.kubernetes.io/storage-provisioner': 'rancher.io/local-path',
      'volume.kubernetes.io/selected-node': podWith([]).spec.nodeName,
    };
    const spec = { accessModes: ['ReadWriteOncePod'], volumeName: 'pv-1' };
    const claim = { metadata: { annotations }, spec, status: { phase: 'Bound' } };
    const other = { ...podWith(volumes), status: { phase: 'Running', podIP: '10.244.1.9' } };
    const mountWith = (items: object[]) => {
      for (const object of [claim, { items }]) {
        worker.actor.answer(worker.unanswered.at(-1) as never, 'request.succeeded', { code: 200, object });
        worker.advance(1);
      }
    };
    mountWith([{ ...other, metadata: { ...other.metadata, uid: 'other' } }]);
    expect(worker.events).toEqual([
      'FailedMount: MountVolume.SetUp failed for volume "disk" : volume uses the ReadWriteOncePod access mode and is already in use by another pod',
    ]);
    worker.advance(600);
    mountWith([]);
    worker.advance(1_000);
    expect(worker.api?.status?.phase).toBe('Running');
  });

  test('delays a container whose Secret is refused, and shows the reason', () => {
    const worker = createWorker(makePod({ containers }), {}, (one) => {
      one.silent.add('object.get');
    });
    const refusal = { status: { code: 500, reason: 'InternalError' } };
    for (const asked of worker.unanswered) worker.actor.answer(asked, 'request.refused', refusal);
    worker.advance(1);
    expect(worker.container('web')?.state?.waiting).toEqual({
      reason: 'CreateContainerConfigError',
      message: 'failed to sync secret cache: timed out waiting for the condition',
    });
  });
});

describe("the pod's annotation troupe/workload", () => {
  const annotated = (text: string, spec: Parameters<typeof makePod>[0] = {}) =>
    createWorker(makePod(spec, { annotations: { 'troupe/workload': text } }));

  test('is passed to the runtime for main containers, while init containers just succeed', () => {
    const worker = annotated('{"exitAfterMs":30000}', { initContainers: [{ name: 'first', image: 'a:1' }] });
    worker.exit('first-0', 0);
    expect(worker.createdContainers.map(({ name, workload, isInit }) => [name, workload, isInit])).toEqual([
      ['first', {}, true],
      ['web', { exitAfterMs: 30_000 }, undefined],
    ]);
  });

  test.each([
    ['30s', 'must be a JSON object such as {"exitAfterMs": 30000}'],
    ['{"exitAfter":3}', expect.stringMatching(/^has no field "exitAfter"; there are .*startupMs, /)],
    ['{"exitAfterMs":"30s"}', 'exitAfterMs must be a number from 0 on'],
  ])('delays a container if it is invalid: %s', (text, what) => {
    const waiting = annotated(text).container('web')?.state?.waiting;
    expect(waiting?.reason).toBe('CreateContainerConfigError');
    expect(waiting?.message?.replace('annotation troupe/workload ', '')).toEqual(what);
  });
});
