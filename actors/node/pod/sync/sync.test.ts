/** A pod's worker does one thing at a time, and its status shows only what the last sync has seen. */

import { describe, expect, test } from 'vitest';
import { testActor } from '../../../../engine/actor-test-kit.ts';
import type { Container, PodSpec } from '../../../../protocol/objects.ts';
import { pod } from '../actor.ts';
import { containerWorker } from '../container-worker/actor.ts';
import { makePod, PodWorkerTest } from '../testing/pod-worker-test.ts';

function createWorker(spec: Partial<PodSpec>): PodWorkerTest {
  return new PodWorkerTest(
    (scene) => testActor(pod, { ...scene, definitions: [containerWorker] }),
    makePod(spec),
    {},
    (worker) => {
      worker.probes = (path) => (path === '/dead' ? 500 : 200);
    },
  );
}

const container = (name: string, ...parts: Partial<Container>[]): Container =>
  Object.assign({ name, image: 'app:1' }, ...parts);
const slowStart = { lifecycle: { postStart: { sleep: { seconds: 20 } } } };
const slowStop = { lifecycle: { preStop: { sleep: { seconds: 20 } } } };
const sidecar = { restartPolicy: 'Always' };
const probed = { readinessProbe: { httpGet: { path: '/ready', port: 80 }, periodSeconds: 1 } };
const hung = { livenessProbe: { httpGet: { path: '/dead', port: 80 }, periodSeconds: 1 } };

const started = (worker: PodWorkerTest) => [...worker.containers.keys()];
const stopped = (worker: PodWorkerTest) => worker.stops.map(({ containerId }) => containerId);

describe('during a postStart hook', () => {
  const containers = [container('a', probed), container('b', slowStart), container('c')];

  test('no container of the same sync is shown or probed', () => {
    const worker = createWorker({ containers });
    worker.advance(19_000);
    expect(worker.container('a')?.state?.waiting?.reason).toBe('ContainerCreating');
    expect(worker.messageTypes).not.toContain('packet.forward');
    worker.advance(2000);
    expect(worker.condition('Ready')?.status).toBe('True');
  });

  test.each<[string, Partial<PodSpec>, (worker: PodWorkerTest) => void]>([
    ['a deletion', {}, (worker) => worker.delete()],
    ['a deletion by force', {}, (worker) => worker.sendFromKubelet('pod.vanish', {})],
    ['an eviction', {}, (worker) => worker.sendFromKubelet('pod.terminate', { status: { reason: 'Evicted' } })],
    ['a deadline', { activeDeadlineSeconds: 5 }, () => {}],
    ['the end of the pause container', {}, (worker) => worker.loseSandbox()],
  ])('%s waits until all containers have started', (_, spec, disturb) => {
    const worker = createWorker({ ...spec, containers });
    disturb(worker);
    worker.advance(19_000);
    expect(stopped(worker)).toEqual([]);
    worker.advance(2000);
    expect(stopped(worker).sort()).toEqual(['a-0', 'b-0', 'c-0']);
  });

  test('of a sidecar, a deletion keeps the main container from starting', () => {
    const worker = createWorker({ initContainers: [container('proxy', sidecar, slowStart)] });
    worker.delete();
    worker.advance(21_000);
    expect(started(worker)).toEqual(['proxy-0']);
    expect(worker.api?.status?.phase).toBe('Failed');
    expect(worker.condition('Ready')?.reason).toBe('ContainersNotReady');
  });
});

describe('while a container is killed for its liveness probe', () => {
  const containers = [container('a', hung, slowStop), container('b')];

  test('a deletion waits for its restart, and then kills it again', () => {
    const worker = createWorker({ containers });
    worker.advance(10_000);
    worker.delete();
    worker.advance(25_000);
    expect(stopped(worker)).toEqual(['a-0', 'b-0']);
    worker.advance(10_000);
    expect(stopped(worker)).toEqual(['a-0', 'b-0', 'a-1']);
  });

  test('another one that exits stays down, and still shows as running', () => {
    const worker = createWorker({ containers });
    worker.advance(10_000);
    worker.exit('b-0', 1);
    worker.advance(10_000);
    expect(worker.container('b')).toMatchObject({ ready: true, restartCount: 0, state: { running: {} } });
    worker.advance(4000);
    expect(started(worker)).toEqual(['a-0', 'b-0', 'a-1', 'b-1']);
  });

  test('another one whose probe fails keeps running', () => {
    const worker = createWorker({ containers: [container('a', hung, slowStop), container('b', hung)] });
    worker.advance(20_000);
    expect(stopped(worker)).toEqual([]);
    worker.advance(3000);
    expect(stopped(worker)).toEqual(['a-0', 'b-0']);
  });
});

describe('the wait for a volume', () => {
  const volumes = [{ name: 'keys', secret: { secretName: 'missing' } }];
  const containers = [container('a', { volumeMounts: [{ name: 'keys', mountPath: '/keys' }] })];

  test('hides a deadline until it times out', () => {
    const worker = createWorker({ volumes, containers, activeDeadlineSeconds: 5 });
    worker.advance(122_000);
    expect(worker.api?.status?.phase).toBe('Pending');
    worker.advance(2000);
    expect(worker.api?.status).toMatchObject({ phase: 'Failed', reason: 'DeadlineExceeded' });
  });

  test('is cancelled by a deletion', () => {
    const worker = createWorker({ volumes, containers });
    worker.delete();
    worker.advance(2000);
    expect(worker.deletes).toHaveLength(1);
  });
});

describe('a pod that stops', () => {
  test('keeps its phase until its sidecar has stopped', () => {
    const initContainers = [container('proxy', sidecar, slowStop), container('check')];
    const worker = createWorker({ initContainers, restartPolicy: 'Never' });
    worker.exit('check-0', 2);
    worker.advance(19_000);
    expect(worker.api?.status?.phase).toBe('Pending');
    worker.advance(2000);
    expect(worker.api?.status?.phase).toBe('Failed');
  });

  test('is probed for readiness after its server has exited, until all has stopped', () => {
    const worker = createWorker({ containers: [container('a', probed), container('b', slowStop)] });
    worker.delete();
    worker.probes = () => 'refused';
    worker.advance(5000);
    expect(worker.container('a')).toMatchObject({ ready: false, state: { running: {} } });
    worker.silent.add('object.delete');
    worker.advance(16_000);
    worker.messageTypes.length = 0;
    worker.advance(5000);
    expect(worker.messageTypes).not.toContain('packet.forward');
  });

  test('after an eviction stays Ready, and succeeds if it exits with 0', () => {
    const worker = createWorker({ containers: [container('a', slowStop)] });
    const condition = { type: 'DisruptionTarget', status: 'True' };
    worker.sendFromKubelet('pod.terminate', { status: { reason: 'Evicted', condition } });
    worker.exit('a-0', 0);
    expect(worker.condition('Ready')?.status).toBe('True');
    expect(worker.condition('DisruptionTarget')).toBeUndefined();
    worker.advance(21_000);
    expect(worker.api?.status?.phase).toBe('Succeeded');
    expect(worker.condition('DisruptionTarget')?.status).toBe('True');
  });

  test('fails if its deadline passes before its sidecar has stopped', () => {
    const initContainers = [container('proxy', sidecar, slowStop)];
    const worker = createWorker({ initContainers, restartPolicy: 'Never', activeDeadlineSeconds: 10 });
    worker.exit('web-0', 0);
    worker.advance(21_000);
    expect(worker.api?.status).toMatchObject({ phase: 'Failed', reason: 'DeadlineExceeded' });
  });

  test.each([
    [0, 'Completed'],
    [1, 'ContainerStatusUnknown'],
  ])('shows a sidecar that backs off after the exit code %i as %s', (exitCode, reason) => {
    const worker = createWorker({ initContainers: [container('proxy', sidecar)], restartPolicy: 'Never' });
    worker.exit('proxy-0', exitCode);
    worker.exit('proxy-1', exitCode);
    worker.advance(3000);
    worker.exit('web-0', 0);
    expect(worker.api?.status?.phase).toBe('Succeeded');
    expect(worker.container('proxy')?.state?.terminated?.reason).toBe(reason);
  });

  test('after a deletion shows the last exit of a container that backs off, and only once', () => {
    const worker = createWorker({});
    worker.exit('web-0', 1);
    worker.exit('web-1', 2);
    worker.advance(3000);
    worker.delete();
    expect(worker.container('web')?.state?.terminated?.exitCode).toBe(2);
    expect(worker.container('web')?.lastState).toEqual({});
  });
});
