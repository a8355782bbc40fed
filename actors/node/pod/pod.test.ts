/** Tests of a pod's worker, with a simulated kubelet, runtime, network and API server. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../engine/actor-test-kit.ts';
import type { SandboxStatus } from '../../../protocol/messages/cri.ts';
import type { PodInput } from '../../../protocol/messages/pod-worker.ts';
import type { Pod, PodSpec } from '../../../protocol/objects.ts';
import { pod } from './actor.ts';
import { containerWorker } from './container-worker/actor.ts';
import { makePod, PodWorkerTest, readyNetwork } from './testing/pod-worker-test.ts';

/** Creates a pod's worker in simulated surroundings. */
const createWorker = (initialPod: Pod, input?: Partial<PodInput>, set?: (play: PodWorkerTest<ActorTestKit>) => void) =>
  new PodWorkerTest((scene) => testActor(pod, { ...scene, definitions: [containerWorker] }), initialPod, input, set);

describe('the start of a pod', () => {
  test('creates the sandbox, then gets the image, starts the container, and reports Running and Ready', () => {
    const worker = createWorker(makePod());
    expect(worker.actor.state).toMatchObject({ life: { active: 'idle' }, status: 'clean' });
    expect(worker.events).toEqual([
      'Pulling: Pulling image "nginx"',
      'Pulled: Successfully pulled image "nginx" in 1.2s (0s including waiting). Image size: 1000 bytes.',
      'Created: Container created',
      'Started: Container started',
    ]);
    expect(worker.api?.status).toMatchObject({ phase: 'Running', podIP: '10.244.1.5', hostIP: '172.18.0.2' });
    expect(worker.container('web')).toMatchObject({
      ready: true,
      started: true,
      restartCount: 0,
      image: 'nginx:latest',
    });
    expect(worker.condition('Ready')).toMatchObject({ status: 'True' });
    expect(worker.condition('Ready')?.reason).toBeUndefined();
  });

  test('first shows containers being created, with Kubernetes’s reasons', () => {
    const worker = createWorker(makePod());
    expect(worker.statuses[0]).toMatchObject({
      phase: 'Pending',
      containerStatuses: [{ state: { waiting: { reason: 'ContainerCreating' } } }],
    });
    const ready = worker.statuses[0]?.conditions?.find(({ type }) => type === 'Ready');
    expect(ready).toMatchObject({
      status: 'False',
      reason: 'ContainersNotReady',
      message: 'containers with unready status: [web]',
    });
    expect(worker.statuses).toHaveLength(2);
  });
});

test('an ephemeral container is added to a running pod, runs once, and does not count for the pod', () => {
  const worker = createWorker(makePod());
  const old = worker.api as Pod;
  const spec = { ...old.spec, ephemeralContainers: [{ name: 'debug', image: 'busybox:1' }] };
  worker.version += 1;
  worker.api = { ...old, metadata: { ...old.metadata, resourceVersion: `${worker.version}` }, spec };
  worker.sendFromKubelet('pod.sync', { pod: worker.api });
  const debug = () => worker.api?.status?.ephemeralContainerStatuses?.[0];
  expect(debug()).toMatchObject({ name: 'debug', ready: false, state: { running: {} } });
  worker.exit('debug-0', 1);
  worker.advance(60_000);
  expect(debug()).toMatchObject({ restartCount: 0, state: { terminated: { exitCode: 1 } } });
  expect(worker.condition('Ready')?.status).toBe('True');
});

describe('a new image', () => {
  function changeSpec(worker: PodWorkerTest, change: Partial<PodSpec>): void {
    const old = worker.api as Pod;
    const metadata = { ...old.metadata, resourceVersion: `${++worker.version}` };
    worker.api = { ...old, metadata, spec: { ...old.spec, ...change } };
    worker.sendFromKubelet('pod.sync', { pod: worker.api });
  }
  const containers = [{ name: 'web', image: 'nginx:2' }];

  test.each(['Always', 'Never'] as const)(
    'replaces the container under %s, and the pod stays Ready',
    (restartPolicy) => {
      const worker = createWorker(makePod({ restartPolicy }));
      const written = worker.statuses.length;
      changeSpec(worker, { containers });
      expect(worker.statuses.slice(written)).toMatchObject([
        { phase: 'Running', containerStatuses: [{ image: 'nginx:2', restartCount: 1, ready: true }] },
      ]);
    },
  );

  test('that cannot be pulled ends the readiness', () => {
    const worker = createWorker(makePod());
    worker.refusals.set('image.obtain', { code: 'ErrImagePull', message: 'not found' });
    changeSpec(worker, { containers });
    expect(worker.container('web')).toMatchObject({ ready: false, state: { waiting: { reason: 'ErrImagePull' } } });
  });

  test('does not stop an init container', () => {
    const worker = createWorker(makePod({ initContainers: [{ name: 'first', image: 'a:1' }] }));
    changeSpec(worker, { initContainers: [{ name: 'first', image: 'a:2' }] });
    expect(worker.stops).toEqual([]);
  });
});

describe('init containers', () => {
  const spec: Partial<PodSpec> = {
    initContainers: [
      { name: 'first', image: 'a:1' },
      { name: 'second', image: 'a:1' },
    ],
  };

  test('run one after the other, and delay the main containers', () => {
    const worker = createWorker(makePod(spec));
    expect(worker.createdContainers.map(({ name }) => name)).toEqual(['first']);
    expect(worker.api?.status?.phase).toBe('Pending');
    expect(worker.condition('Initialized')).toMatchObject({
      status: 'False',
      reason: 'ContainersNotInitialized',
      message: 'containers with incomplete status: [first second]',
    });
    expect(worker.container('web')?.state).toEqual({ waiting: { reason: 'PodInitializing' } });
    worker.exit('first-0', 0);
    expect(worker.createdContainers.map(({ name }) => name)).toEqual(['first', 'second']);
    worker.exit('second-0', 0);
    expect(worker.createdContainers.map(({ name }) => name)).toEqual(['first', 'second', 'web']);
    expect(worker.api?.status?.phase).toBe('Running');
    expect(worker.container('first')).toMatchObject({ ready: true, state: { terminated: { reason: 'Completed' } } });
    expect(worker.condition('Initialized')?.status).toBe('True');
  });

  test('are retried with a back-off if they fail', () => {
    const worker = createWorker(makePod(spec));
    worker.exit('first-0', 1);
    expect(worker.createdContainers).toHaveLength(2);
    worker.exit('first-1', 1);
    worker.advance(2000);
    expect(worker.container('first')?.state?.waiting?.reason).toBe('CrashLoopBackOff');
    worker.advance(9000);
    expect(worker.container('first')).toMatchObject({ restartCount: 2, state: { running: {} } });
  });

  test('end a pod that is never restarted if they fail, and the others never start', () => {
    const worker = createWorker(makePod({ ...spec, restartPolicy: 'Never' }));
    worker.exit('first-0', 3);
    expect(worker.api?.status?.phase).toBe('Failed');
    expect(worker.container('web')?.state).toEqual({ waiting: { reason: 'PodInitializing' } });
    expect(worker.createdContainers).toHaveLength(1);
  });

  test('that are sidecars let the next one start once they have started, and end after the main containers', () => {
    const sidecar = { name: 'proxy', image: 'envoy:1', restartPolicy: 'Always' };
    const worker = createWorker(makePod({ initContainers: [sidecar, { name: 'setup', image: 'a:1' }] }));
    expect(worker.createdContainers.map(({ name }) => name)).toEqual(['proxy', 'setup']);
    worker.exit('setup-0', 0);
    expect(worker.api?.status?.phase).toBe('Running');
    expect(worker.condition('Ready')?.status).toBe('True');
    worker.delete();
    expect(worker.stops.map(({ containerId }) => containerId)).toEqual(['web-0', 'proxy-0']);
  });

  test('that are sidecars keep the pod running until they have ended', () => {
    // The pod has not succeeded yet when its sidecar gets SIGTERM, or a Job would be complete too early.
    const initContainers = [{ name: 'proxy', image: 'envoy:1', restartPolicy: 'Always' }];
    const worker = createWorker(makePod({ initContainers, restartPolicy: 'Never' }), {}, (one) =>
      one.silent.add('container.stop'),
    );
    worker.exit('web-0', 0);
    worker.advance(20_000);
    expect(worker.api?.status?.phase).toBe('Running');
    worker.silent.clear();
    for (const message of worker.unanswered.splice(0)) worker.reply(message);
    worker.settle();
    worker.advance(1000);
    expect(worker.api?.status?.phase).toBe('Succeeded');
  });
});

describe('the sandbox', () => {
  test('is replaced when the pause container dies: all containers are killed and restarted with a new address', () => {
    const containers = [
      { name: 'web', image: 'nginx:1' },
      { name: 'log', image: 'log:1' },
    ];
    const worker = createWorker(makePod({ containers }));
    worker.loseSandbox();
    expect(worker.events).toContain('SandboxChanged: Pod sandbox changed, it will be killed and re-created.');
    expect(worker.events).toContain('Killing: Stopping container web');
    expect([...worker.sandboxes.keys()]).toEqual(['s1']);
    expect(worker.api?.status).toMatchObject({ phase: 'Running', podIP: '10.244.1.6' });
    expect(worker.api?.status?.podIPs).toEqual([{ ip: '10.244.1.6' }]);
    expect(worker.container('web')).toMatchObject({ restartCount: 1, ready: true });
    expect(worker.container('log')).toMatchObject({ restartCount: 1, ready: true });
  });

  test('is removed before the next one is created if it started too late', () => {
    // If it stayed, every next one would be refused because its pause container "already exists".
    const worker = createWorker(makePod(), {}, (one) => one.silent.add('sandbox.run'));
    worker.advance(121_000);
    expect(worker.events.at(-1)).toContain('context deadline exceeded');
    const late = (sandboxId: string, attempt: number): SandboxStatus => ({
      sandboxId,
      podUid: 'u1',
      name: 'web',
      namespace: 'default',
      attempt,
      state: 'ready',
      ip: '10.244.1.9',
      createdAt: 0,
    });
    worker.sendFromKubelet('sandbox.changed', late('told', 0));
    worker.sendFromKubelet('runtime.listed', { sandboxes: [late('told', 0), late('listed', 0)], containers: [] });
    for (const sandbox of ['told', 'listed']) worker.sandboxes.set(sandbox, late(sandbox, 0));
    worker.silent.clear();
    worker.advance(20_000);
    expect([...worker.sandboxes.keys()]).toEqual(['s1']);
    expect(worker.condition('Ready')?.status).toBe('True');
  });

  test('runs init containers again when it is a new one', () => {
    const worker = createWorker(makePod({ initContainers: [{ name: 'setup', image: 'a:1' }] }));
    worker.exit('setup-0', 0);
    worker.loseSandbox();
    expect(worker.createdContainers.map(({ name }) => name)).toEqual(['setup', 'web', 'setup']);
    worker.exit('setup-1', 0);
    expect(worker.api?.status?.phase).toBe('Running');
  });

  test('ends a pod that is never restarted when it dies', () => {
    const worker = createWorker(makePod({ restartPolicy: 'Never' }));
    worker.loseSandbox();
    expect(worker.api?.status?.phase).toBe('Failed');
    expect(worker.createdContainers).toHaveLength(1);
  });

  test('is requested again after 10 to 15 s if it cannot be created', () => {
    const worker = createWorker(makePod(), {}, (one) => {
      one.refusals.set('sandbox.run', {
        code: 'FailedCreatePodSandBox',
        message: 'rpc error: code = Unknown desc = no',
      });
    });
    expect(worker.events).toEqual([
      'FailedCreatePodSandBox: Failed to create pod sandbox: rpc error: code = Unknown desc = no',
    ]);
    worker.refusals.clear();
    worker.advance(9000);
    expect(worker.sandboxes.size).toBe(0);
    worker.advance(7000);
    expect(worker.api?.status?.phase).toBe('Running');
  });

  test('waits for the network, unless the pod uses the host network', () => {
    const network = { status: false, reason: 'NetworkPluginNotReady', message: 'cni plugin not initialized' };
    const worker = createWorker(makePod(), { network });
    expect(worker.events).toEqual([
      'NetworkNotReady: network is not ready: container runtime network not ready: ' +
        'NetworkReady=false reason:NetworkPluginNotReady message:cni plugin not initialized',
    ]);
    worker.sendFromKubelet('network.changed', readyNetwork);
    expect(worker.api?.status?.phase).toBe('Running');
    expect(createWorker(makePod({ hostNetwork: true }), { network }).api?.status?.phase).toBe('Running');
  });
});
