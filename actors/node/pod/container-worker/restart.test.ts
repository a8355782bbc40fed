/** Tests of container restarts and image pulls. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../../engine/actor-test-kit.ts';
import type { PodInput } from '../../../../protocol/messages/pod-worker.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { pod } from '../actor.ts';
import { makePod, PodWorkerTest } from '../testing/pod-worker-test.ts';
import { containerWorker } from './actor.ts';

/** Creates a pod's worker in simulated surroundings. */
const createWorker = (initialPod: Pod, input?: Partial<PodInput>, set?: (play: PodWorkerTest<ActorTestKit>) => void) =>
  new PodWorkerTest((scene) => testActor(pod, { ...scene, definitions: [containerWorker] }), initialPod, input, set);

describe('the restart of a container', () => {
  test('comes at once the first time, then after 10 s, 20 s and 40 s with CrashLoopBackOff', () => {
    const worker = createWorker(makePod());
    worker.exit('web-0', 1);
    expect(worker.container('web')).toMatchObject({ restartCount: 1, state: { running: {} } });
    worker.exit('web-1', 1);
    expect(worker.container('web')?.state?.terminated).toMatchObject({ exitCode: 1, reason: 'Error' });
    worker.advance(1000);
    expect(worker.container('web')).toMatchObject({
      ready: false,
      state: {
        waiting: {
          reason: 'CrashLoopBackOff',
          message: 'back-off 10s restarting failed container=web pod=web_default(u1)',
        },
      },
      lastState: { terminated: { exitCode: 1 } },
    });
    expect(worker.events).toContain('BackOff: Back-off restarting failed container web in pod web_default(u1)');
    expect(worker.api?.status?.phase).toBe('Running');
    worker.advance(8900);
    expect(worker.createdContainers).toHaveLength(2);
    worker.advance(200);
    expect(worker.createdContainers).toHaveLength(3);
    worker.exit('web-2', 1);
    worker.advance(19_000);
    expect(worker.createdContainers).toHaveLength(3);
    worker.advance(1100);
    expect(worker.createdContainers).toHaveLength(4);
    expect(worker.createdContainers.map(({ attempt }) => attempt)).toEqual([0, 1, 2, 3]);
  });

  test('comes without a back-off after the container ran for 10 min', () => {
    const worker = createWorker(makePod());
    for (const id of ['web-0', 'web-1', 'web-2']) {
      worker.exit(id, 1);
      worker.advance(21_000);
    }
    expect(worker.createdContainers).toHaveLength(4);
    worker.advance(601_000);
    worker.exit('web-3', 1);
    expect(worker.createdContainers).toHaveLength(5);
    worker.exit('web-4', 1);
    worker.advance(1000);
    expect(worker.container('web')?.state?.waiting?.message).toContain('back-off 10s');
  });

  test.each([3_600_000, -3_600_000])(
    'a back-off ends on time though the clock jumps by %i ms meanwhile',
    (offsetMs) => {
      const worker = createWorker(makePod());
      worker.exit('web-0', 1);
      worker.exit('web-1', 1);
      worker.advance(4000);
      worker.actor.engine.setClock('machine', { offsetMs });
      worker.advance(5500);
      expect(worker.createdContainers).toHaveLength(2);
      worker.advance(1000);
      expect(worker.createdContainers).toHaveLength(3);
      worker.exit('web-2', 1);
      worker.advance(19_500);
      expect(worker.createdContainers).toHaveLength(3);
      worker.advance(1000);
      expect(worker.createdContainers).toHaveLength(4);
    },
  );

  test('follows a failed postStart hook, which ends the container and records an event', () => {
    const lifecycle = { postStart: { exec: { command: ['false'] } } };
    const worker = createWorker(makePod({ containers: [{ name: 'web', image: 'nginx:1', lifecycle }] }), {}, (one) => {
      one.exec = () => 1;
    });
    expect(worker.events).toContain('FailedPostStartHook: PostStartHook failed');
    expect(worker.events).toContain('Killing: FailedPostStartHook');
  });

  test('shows OOMKilled if the container was killed for its memory use', () => {
    const worker = createWorker(makePod());
    worker.exit('web-0', 137, 'OOMKilled');
    expect(worker.container('web')?.lastState?.terminated).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
  });

  test('follows a failure under OnFailure, where a success ends the pod as Succeeded', () => {
    const worker = createWorker(makePod({ restartPolicy: 'OnFailure' }));
    worker.exit('web-0', 2);
    expect(worker.createdContainers).toHaveLength(2);
    worker.exit('web-1', 0);
    expect(worker.api?.status).toMatchObject({ phase: 'Succeeded' });
    expect(worker.container('web')?.state?.terminated?.reason).toBe('Completed');
    expect(worker.condition('Ready')).toMatchObject({ status: 'False', reason: 'PodCompleted' });
    expect(worker.actor.state).toMatchObject({ life: { terminated: 'listing' } });
    expect(worker.deletes).toHaveLength(0);
  });

  test('does not follow a failure under Never, where the pod ends as Failed', () => {
    const worker = createWorker(makePod({ restartPolicy: 'Never' }));
    worker.exit('web-0', 2);
    expect(worker.api?.status?.phase).toBe('Failed');
    expect(worker.condition('ContainersReady')).toMatchObject({ status: 'False', reason: 'PodFailed' });
  });

  test('does not affect the other container of the pod', () => {
    const containers = [
      { name: 'web', image: 'nginx:1' },
      { name: 'log', image: 'log:1' },
    ];
    const worker = createWorker(makePod({ containers }));
    worker.exit('log-0', 1);
    worker.exit('log-1', 1);
    worker.advance(1500);
    expect(worker.api?.status?.phase).toBe('Running');
    expect(worker.condition('Ready')).toMatchObject({ message: 'containers with unready status: [log]' });
    expect(worker.container('web')?.ready).toBe(true);
  });
});

describe('an image', () => {
  test('that cannot be pulled shows ErrImagePull, then ImagePullBackOff, and is retried after 10 s, then 20 s', () => {
    const again = failingPull();
    expect(again.container('web')?.state?.waiting).toEqual({ reason: 'ErrImagePull', message: 'not found' });
    again.advance(1000);
    expect(again.container('web')?.state?.waiting).toEqual({
      reason: 'ImagePullBackOff',
      message: 'Back-off pulling image "nope:1": ErrImagePull: not found',
    });
    expect(again.events).toEqual([
      'Pulling: Pulling image "nope:1"',
      'Failed: Failed to pull image "nope:1": not found',
      'Failed: Error: ErrImagePull',
      'BackOff: Back-off pulling image "nope:1"',
      'Failed: Error: ImagePullBackOff',
    ]);
    expect(again.pulls()).toBe(1);
    again.advance(9500);
    expect(again.pulls()).toBe(2);
    again.advance(19_000);
    expect(again.pulls()).toBe(2);
    again.advance(1500);
    expect(again.pulls()).toBe(3);
    again.refusals.clear();
    again.advance(41_000);
    expect(again.api?.status?.phase).toBe('Running');
  });

  test('is not pulled if it is present, unless the policy is Always', () => {
    const worker = createWorker(makePod({ containers: [{ name: 'web', image: 'nginx:1' }] }), {}, (one) => {
      one.imageId = 'sha256:9';
    });
    expect(worker.events[0]).toBe(
      'Pulled: Container image "nginx:1" already present on machine and can be accessed by the pod',
    );
    const always = createWorker(makePod(), {}, (one) => {
      one.imageId = 'sha256:9';
    });
    expect(always.events[0]).toBe('Pulling: Pulling image "nginx"');
  });

  test('with a wrong name shows InvalidImageName, and is not pulled', () => {
    // Such a container must not run.
    const worker = createWorker(makePod({ containers: [{ name: 'web', image: 'Nginx' }] }));
    const message =
      'Failed to apply default image tag "Nginx": couldn\'t parse image name "Nginx": invalid reference format: repository name (library/Nginx) must be lowercase';
    expect(worker.container('web')?.state?.waiting).toEqual({ reason: 'InvalidImageName', message });
    expect(worker.events).toEqual([`InspectFailed: ${message}`, 'Failed: Error: InvalidImageName']);
  });

  test('that is missing shows ErrImageNeverPull if the policy is Never', () => {
    const worker = createWorker(makePod({ containers: [{ name: 'web', image: 'nginx:1', imagePullPolicy: 'Never' }] }));
    expect(worker.container('web')?.state?.waiting).toEqual({
      reason: 'ErrImageNeverPull',
      message: 'Container image "nginx:1" is not present with pull policy of Never',
    });
  });
});

describe('a failed request to the runtime', () => {
  const error = 'rpc error: code = Unavailable desc = connection error';
  // The runtime's code (`Unavailable`, `NotFound`) is not shown as the reason, nor its whole error as the message.
  test.each([
    ['image.describe', 'ImageInspectError', `Failed to inspect image "nginx": ${error}`, 'ImageInspectError'],
    ['container.create', 'CreateContainerError', 'connection error', 'connection error'],
    ['container.start', 'RunContainerError', 'connection error', 'connection error'],
  ])('of type %s shows the reason %s', (type, reason, message, eventMessage) => {
    const worker = createWorker(makePod(), {}, (one) =>
      one.refusals.set(type, { code: 'Unavailable', message: error }),
    );
    expect(worker.container('web')?.state?.waiting).toEqual({ reason, message });
    expect(worker.events.at(-1)).toBe(`Failed: Error: ${eventMessage}`);
    worker.refusals.clear();
    worker.advance(20_000);
    expect(worker.container('web')?.state?.running).toBeDefined();
  });
});

function failingPull(): PodWorkerTest<ActorTestKit> {
  return createWorker(makePod({ containers: [{ name: 'web', image: 'nope:1' }] }), {}, (one) => {
    one.refusals.set('image.obtain', { code: 'ErrImagePull', message: 'not found' });
  });
}
