/**
 * Goal: containers restart as their policy says, with a back-off of 10 s that doubles up to 5 minutes and is reset
 * after 10 minutes of running. Image pulls are retried in the same way, and kubectl shows the same reasons as in a real
 * cluster.
 *
 * Method: programs exit or leak memory, and images are missing or arrive late. Every exit, start and pull is recorded.
 */

import { describe, expect, test } from 'vitest';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import type { ProcessExit } from '../../protocol/messages/container.ts';
import type { RegistryFail, RegistryRecover } from '../../protocol/messages/registry.ts';
import type { ContainerStatus, Pod, PodSpec } from '../../protocol/objects.ts';
import { containerAddress, registryAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

function pod(spec: Partial<PodSpec> = {}, container: object = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'app' },
    spec: { containers: [{ name: 'main', image: 'example.com/app:1', ...container }], ...spec },
  };
}

/** Starts a cluster of one node, in which the program of the image behaves as `workload` says. */
function startClusterWith(workload: ContainerProgram): TestCluster {
  return startTestCluster({ nodes: 1, images: [{ image: 'example.com/app', workload }] });
}

/** Records the back-off before each restart of the program, in s. */
function recordBackOffs(cluster: TestCluster): readonly number[] {
  const pauses: number[] = [];
  let endedAt: number | undefined;
  const isProgram = (address: string) => address.endsWith('.container.main');
  cluster.engine.record({
    ended: ({ address }, atMs) => {
      if (isProgram(address)) endedAt = atMs;
    },
    spawned: ({ address }, atMs) => {
      if (isProgram(address) && endedAt !== undefined) pauses.push(Math.round((atMs - endedAt) / 100) / 10);
    },
  });
  return pauses;
}

const current = (cluster: TestCluster): Pod => cluster.get<Pod>('pods', 'app');
const displayedStatus = (cluster: TestCluster): string => summarizePod(current(cluster)).status;
const statusOf = (cluster: TestCluster): ContainerStatus | undefined => current(cluster).status?.containerStatuses?.[0];

/**
 * Waits until the pod runs again after this number of restarts, and returns every status that kubectl showed meanwhile.
 */
function statusesUntil(cluster: TestCluster, restarts: number): string[] {
  const all = [displayedStatus(cluster)];
  cluster.until(
    `it was restarted ${restarts} times`,
    () => {
      const summary = summarizePod(current(cluster));
      if (summary.status !== all.at(-1)) all.push(summary.status);
      return summary.restarts === restarts && summary.status === 'Running';
    },
    { withinMs: 1_200_000 },
  );
  return all;
}

/** Makes a running program exit. */
function exitProgram(cluster: TestCluster, exitCode: number): void {
  cluster.until('it runs', () => statusOf(cluster)?.state?.running !== undefined, { withinMs: 400_000 });
  const address = containerAddress('c', 'node-1', current(cluster).metadata.uid ?? '', 'main');
  cluster.engine.inject<ProcessExit>(address, 'process.exit', { exitCode });
}

describe('a container that exits', () => {
  test('restarts immediately, then after 10 s, 20 s, 40 s, 80 s, 160 s, then every 5 minutes', () => {
    const cluster = startClusterWith({ exitAfterMs: 1000, exitCode: 1 });
    const pauses = recordBackOffs(cluster);
    const { metadata } = cluster.create(pod());
    cluster.until('it was restarted nine times', () => pauses.length === 9, { withinMs: 3_600_000, everyMs: 5000 });

    expect(pauses).toEqual([0, 10, 20, 40, 80, 160, 300, 300, 300]);
    cluster.until('it waits again', () => displayedStatus(cluster) === 'CrashLoopBackOff');
    expect(summarizePod(current(cluster))).toMatchObject({ restarts: 9, ready: 0 });
    expect(current(cluster).status?.phase).toBe('Running');
    const named = `container=main pod=app_default(${metadata.uid})`;
    expect(statusOf(cluster)?.state).toEqual({
      waiting: { reason: 'CrashLoopBackOff', message: `back-off 5m0s restarting failed ${named}` },
    });
    expect(statusOf(cluster)?.lastState?.terminated).toMatchObject({ exitCode: 1, reason: 'Error' });
    expect(cluster.events('app')).toContain(
      `BackOff: Back-off restarting failed container main in pod app_default(${metadata.uid})`,
    );
  });

  test.each([
    [1, 'Error'],
    [0, 'Completed'],
  ])('with code %i is shown as %s for a moment, then as CrashLoopBackOff', (exitCode, reason) => {
    const cluster = startClusterWith({ exitAfterMs: 3000, exitCode });
    cluster.create(pod());
    cluster.until('it runs', () => displayedStatus(cluster) === 'Running');

    expect(statusesUntil(cluster, 3)).toEqual([
      ...['Running', reason, 'CrashLoopBackOff'],
      ...['Running', reason, 'CrashLoopBackOff', 'Running'],
    ]);
    expect(statusOf(cluster)?.lastState?.terminated).toMatchObject({ exitCode, reason });
  });

  test('restarts immediately, and with a back-off from 10 s, after 10 minutes of running, but not after 9', () => {
    const cluster = startClusterWith({});
    const pauses = recordBackOffs(cluster);
    cluster.create(pod());
    for (let times = 0; times < 4; times++) {
      exitProgram(cluster, 1);
      cluster.advance(1000);
    }
    cluster.until('it was restarted four times', () => pauses.length === 4);
    expect(pauses).toEqual([0, 10, 20, 40]);

    const runFor = (minutes: number) => {
      const before = pauses.length;
      cluster.advance(minutes * 60_000);
      exitProgram(cluster, 1);
      cluster.until('it was restarted', () => pauses.length > before, { withinMs: 400_000 });
      return pauses.at(-1);
    };
    expect([runFor(9), runFor(10.1), runFor(0), runFor(0)]).toEqual([80, 0, 10, 20]);
  });

  test.each([
    ['Never', 0, 'Succeeded', 'Completed'],
    ['Never', 3, 'Failed', 'Error'],
    ['OnFailure', 0, 'Succeeded', 'Completed'],
  ])(
    'under policy %s and with code %i is not restarted: the pod is %s, shown as %s',
    (restartPolicy, exitCode, phase, reason) => {
      const cluster = startClusterWith({ exitAfterMs: 1000, exitCode });
      cluster.create(pod({ restartPolicy }));
      cluster.until('it has ended', () => current(cluster).status?.phase === phase);
      cluster.advance(600_000);

      expect(displayedStatus(cluster)).toBe(reason);
      expect(statusOf(cluster)).toMatchObject({ restartCount: 0, state: { terminated: { exitCode, reason } } });
    },
  );

  test('under policy OnFailure restarts until it succeeds', () => {
    const cluster = startClusterWith({});
    const pauses = recordBackOffs(cluster);
    cluster.create(pod({ restartPolicy: 'OnFailure' }));
    exitProgram(cluster, 1);
    cluster.until('it was restarted', () => pauses.length === 1);
    exitProgram(cluster, 0);
    cluster.until('it is done', () => current(cluster).status?.phase === 'Succeeded');

    expect(summarizePod(current(cluster))).toMatchObject({ status: 'Completed', restarts: 1 });
  });

  test('as an init container delays the others, with the same back-off', () => {
    const cluster = startClusterWith({});
    const init = { name: 'setup', image: 'busybox:1.36', command: ['false'] };
    cluster.create(pod({ initContainers: [init] }));
    cluster.until('it waits', () => displayedStatus(cluster) === 'Init:CrashLoopBackOff');

    expect(statusOf(cluster)?.state?.waiting).toEqual({ reason: 'PodInitializing' });
    expect(current(cluster).status?.phase).toBe('Pending');

    const never = startClusterWith({});
    never.create(pod({ initContainers: [init], restartPolicy: 'Never' }));
    never.until('it has failed', () => current(never).status?.phase === 'Failed');
    expect(displayedStatus(never)).toBe('Init:Error');
  });
});

describe('an image that cannot be pulled', () => {
  /** Records the s between the starts of successive pulls. */
  function recordPullGaps(cluster: TestCluster): readonly number[] {
    const gaps: number[] = [];
    let last: number | undefined;
    cluster.engine.record({
      delivered: ({ type }, _receiver, atMs) => {
        if (type !== 'image.pull') return;
        if (last !== undefined) gaps.push(Math.round((atMs - last) / 1000));
        last = atMs;
      },
    });
    return gaps;
  }

  test('is retried after 10 s, 20 s, 40 s..., as ErrImagePull and ImagePullBackOff', () => {
    const cluster = startTestCluster({ nodes: 1, images: [{ image: 'example.com/app', failure: 'not-found' }] });
    const gaps = recordPullGaps(cluster);
    cluster.create(pod());
    cluster.until('it was not found', () => displayedStatus(cluster) === 'ErrImagePull');
    cluster.until('it backs off', () => displayedStatus(cluster) === 'ImagePullBackOff');
    cluster.until('it was tried eight times', () => gaps.length === 7, { withinMs: 1_200_000, everyMs: 1000 });

    expect(gaps).toEqual([10, 20, 40, 80, 160, 300, 300]);
    expect(current(cluster).status?.phase).toBe('Pending');
    expect(statusOf(cluster)).toMatchObject({ restartCount: 0, ready: false });
    const events = cluster.events('app');
    expect(events).toContain('Pulling: Pulling image "example.com/app:1"');
    expect(events.find((event) => event.startsWith('Failed: Failed to pull image'))).toContain('not found');
    expect(events).toContain('Failed: Error: ErrImagePull');
    expect(events).toContain('BackOff: Back-off pulling image "example.com/app:1"');
    expect(events).toContain('Failed: Error: ImagePullBackOff');
  });

  test('is pulled at the next attempt after its registry has it', () => {
    const cluster = startClusterWith({});
    // An earlier pod is needed: without it, the node would not even have the pause container's image.
    cluster.create({ ...pod({}, { image: 'busybox:1.36', command: ['true'] }), metadata: { name: 'early' } });
    cluster.until('its image is there', () => cluster.get<Pod>('pods', 'early').status?.phase === 'Running');
    const registry = registryAddress('c');
    cluster.engine.inject<RegistryFail>(registry, 'registry.fail', { how: 'unavailable' });
    cluster.create(pod());
    cluster.until('it backs off', () => displayedStatus(cluster) === 'ImagePullBackOff');

    cluster.engine.inject<RegistryRecover>(registry, 'registry.recover', undefined);
    cluster.until('it runs', () => displayedStatus(cluster) === 'Running', { withinMs: 45_000 });
    expect(summarizePod(current(cluster)).restarts).toBe(0);
  });

  test('because of the policy Never is not tried: ErrImageNeverPull', () => {
    const cluster = startClusterWith({});
    const gaps = recordPullGaps(cluster);
    cluster.create(pod({}, { imagePullPolicy: 'Never' }));
    cluster.until('it is known', () => displayedStatus(cluster) === 'ErrImageNeverPull');
    cluster.advance(60_000);
    expect(gaps).toEqual([]);
  });
});

describe('a container that exceeds its memory limit', () => {
  test('is killed and restarted with the back-off: OOMKilled, exit code 137', () => {
    const cluster = startClusterWith({ memoryBytes: 10e6, memoryGrowthBytesPerSecond: 20e6 });
    const pauses = recordBackOffs(cluster);
    cluster.create(pod({}, { resources: { limits: { memory: '100Mi' } } }));
    cluster.until('it runs', () => displayedStatus(cluster) === 'Running');

    expect(statusesUntil(cluster, 3)).toEqual([
      ...['Running', 'OOMKilled', 'CrashLoopBackOff'],
      ...['Running', 'OOMKilled', 'CrashLoopBackOff', 'Running'],
    ]);
    expect(pauses).toEqual([0, 10, 20]);
    expect(statusOf(cluster)?.lastState?.terminated).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
  });
});
