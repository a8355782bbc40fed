/** Tests of containers with restart rules of their own. */

import { expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../engine/actor-test-kit.ts';
import type { Container } from '../../../protocol/objects.ts';
import { pod } from './actor.ts';
import { containerWorker } from './container-worker/actor.ts';
import { makePod, PodWorkerTest } from './testing/pod-worker-test.ts';

/** Runs a pod that is never restarted, whose first container has a rule for the exit code 42. */
function runWith(action: string): PodWorkerTest<ActorTestKit> {
  const rule = { action, exitCodes: { operator: 'In', values: [42] } };
  const containers: Container[] = [
    { name: 'main', image: 'a:1', restartPolicy: 'Never', restartPolicyRules: [rule] },
    { name: 'side', image: 'a:1' },
  ];
  const initContainers = [{ name: 'setup', image: 'a:1' }];
  const worker = new PodWorkerTest<ActorTestKit>(
    (scene) => testActor(pod, { ...scene, definitions: [containerWorker] }),
    makePod({ restartPolicy: 'Never', initContainers, containers }),
  );
  worker.exit('setup-0', 0);
  return worker;
}

test('a container is restarted after an exit code that its rule names, and after no other', () => {
  const worker = runWith('Restart');
  worker.exit('main-0', 42);
  expect(worker.container('main')).toMatchObject({ restartCount: 1, state: { running: {} } });
  worker.exit('main-1', 1);
  worker.advance(60_000);
  expect(worker.container('main')).toMatchObject({ restartCount: 1, state: { terminated: { exitCode: 1 } } });
  expect(worker.api?.status?.phase).toBe('Running');
});

test('a rule can restart all containers of the pod, init containers included, in the same sandbox', () => {
  const worker = runWith('RestartAllContainers');
  expect(worker.condition('AllContainersRestarting')).toMatchObject({ status: 'False' });
  worker.exit('main-0', 42);
  expect(worker.stops).toEqual([{ containerId: 'side-0', timeoutSeconds: 2 }]);
  expect(worker.container('setup')).toMatchObject({ restartCount: 1, state: { running: {} } });
  expect(worker.statuses.some((one) => one?.conditions?.some((c) => c.reason === 'RestartAllContainersStarted'))).toBe(
    true,
  );
  worker.exit('setup-1', 0);
  expect(worker.createdContainers.slice(-2).map(({ name, attempt }) => `${name}-${attempt}`)).toEqual([
    'main-1',
    'side-1',
  ]);
  expect(worker.sandboxes.size).toBe(1);
  // A pod whose containers are all down for a moment must not show the phase Failed, which is final.
  expect(worker.statuses.map((one) => one?.phase)).not.toContain('Failed');
  const lastState = { terminated: { exitCode: 137, reason: 'RestartingAllContainers' } };
  expect(worker.container('main')).toMatchObject({ restartCount: 1, state: { running: {} }, lastState });
  expect(worker.condition('Ready')?.status).toBe('True');
});
