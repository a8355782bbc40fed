/** Tests of the probes of a pod's containers. */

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

describe('probes', () => {
  const http = { httpGet: { path: '/healthz', port: 80 }, periodSeconds: 5 };
  const withProbe = (probe: object) => makePod({ containers: [{ name: 'web', image: 'nginx:1', ...probe }] });

  test('make a container ready after one success, and not ready after three failures', () => {
    let status: number | 'refused' = 'refused';
    const worker = createWorker(withProbe({ readinessProbe: http }), {}, (one) => {
      one.probes = () => status;
    });
    expect(worker.container('web')).toMatchObject({ ready: false, started: true });
    expect(worker.events.at(-1)).toBe(
      'Unhealthy: Readiness probe failed: Get "http://10.244.1.5:80/healthz": dial tcp 10.244.1.5:80: ' +
        'connect: connection refused',
    );
    status = 200;
    worker.advance(5100);
    expect(worker.condition('Ready')?.status).toBe('True');
    status = 503;
    worker.advance(10_100);
    expect(worker.condition('Ready')?.status).toBe('True');
    worker.advance(5100);
    expect(worker.condition('Ready')?.status).toBe('False');
    expect(worker.container('web')?.restartCount).toBe(0);
  });

  test('restart a container after three failures of its liveness probe', () => {
    let status = 200;
    const worker = createWorker(withProbe({ livenessProbe: http }), {}, (one) => {
      one.probes = () => status;
    });
    worker.advance(60_000);
    expect(worker.container('web')?.restartCount).toBe(0);
    status = 500;
    worker.advance(15_100);
    expect(worker.events).toContain('Unhealthy: Liveness probe failed: HTTP probe failed with statuscode: 500');
    expect(worker.events).toContain('Killing: Container web failed liveness probe, will be restarted');
    expect(worker.stops).toEqual([{ containerId: 'web-0', timeoutSeconds: 30 }]);
    expect(worker.container('web')?.restartCount).toBe(1);
    // Without a readiness probe, nothing takes the pod out of its Services meanwhile.
    expect(worker.statuses.slice(-2).map((one) => one?.containerStatuses?.[0])).toMatchObject([
      { restartCount: 0, ready: true },
      { restartCount: 1, ready: true },
    ]);
  });

  test('fail if there is no reply in time', () => {
    const worker = createWorker(withProbe({ readinessProbe: { ...http, timeoutSeconds: 2 } }), {}, (one) => {
      one.probes = () => undefined;
    });
    expect(worker.events.filter((event) => event.startsWith('Unhealthy'))).toHaveLength(0);
    worker.advance(2100);
    expect(worker.events.at(-1)).toBe(
      'Unhealthy: Readiness probe failed: Get "http://10.244.1.5:80/healthz": ' +
        'context deadline exceeded (Client.Timeout exceeded while awaiting headers)',
    );
  });

  test('run a command in the container', () => {
    let code = 1;
    const exec = { exec: { command: ['cat', '/tmp/ready'] } };
    const worker = createWorker(withProbe({ readinessProbe: exec }), {}, (one) => {
      one.exec = () => code;
    });
    expect(worker.events.at(-1)).toBe('Unhealthy: Readiness probe failed: said no');
    code = 0;
    worker.advance(10_100);
    expect(worker.container('web')?.ready).toBe(true);
  });

  test('fail if a command does not end in time', () => {
    const worker = createWorker(withProbe({ readinessProbe: { exec: { command: ['sleep', '9'] } } }), {}, (one) => {
      one.silent.add('container.exec');
    });
    worker.advance(1100);
    expect(worker.events.at(-1)).toBe('Unhealthy: Readiness probe failed: command "sleep 9" timed out');
  });

  test('wait for the startup probe, whose failure restarts the container', () => {
    const startupProbe = { ...http, failureThreshold: 2 };
    const worker = createWorker(withProbe({ startupProbe, livenessProbe: http, readinessProbe: http }), {}, (one) => {
      one.probes = () => 500;
    });
    expect(worker.container('web')).toMatchObject({ started: false, ready: false });
    worker.advance(5100);
    expect(worker.events).toContain('Killing: Container web failed startup probe, will be restarted');
    expect(worker.events.join()).not.toContain('Liveness');
    worker.probes = () => 200;
    worker.advance(5100);
    expect(worker.container('web')).toMatchObject({ started: true, ready: true, restartCount: 1 });
  });

  test.each([3_600_000, -3_600_000])('keep their period if the clock jumps by %i ms', (offsetMs) => {
    let tries = 0;
    const worker = createWorker(withProbe({ livenessProbe: http }), {}, (one) => {
      one.probes = () => {
        tries += 1;
        return 200;
      };
    });
    worker.advance(12_000);
    expect(tries).toBe(3);
    worker.actor.engine.setClock('machine', { offsetMs });
    worker.advance(10_000);
    expect(tries).toBe(5);
  });

  test('start after initialDelaySeconds', () => {
    const worker = createWorker(withProbe({ readinessProbe: { ...http, initialDelaySeconds: 20 } }));
    worker.advance(19_000);
    expect(worker.container('web')?.ready).toBe(false);
    worker.advance(1500);
    expect(worker.container('web')?.ready).toBe(true);
  });

  test('pass over the times at which the initial delay is not over', () => {
    // The first attempt comes with the second period, and not right after the delay.
    const readinessProbe = { ...http, initialDelaySeconds: 5, periodSeconds: 30 };
    const worker = createWorker(withProbe({ readinessProbe }));
    worker.advance(29_000);
    expect(worker.container('web')?.ready).toBe(false);
    worker.advance(1500);
    expect(worker.container('web')?.ready).toBe(true);
  });

  test('run on ticks that count from the start of the pod, not of the container', () => {
    const tries: number[] = [];
    const worker = createWorker(withProbe({ livenessProbe: { ...http, periodSeconds: 10 } }), {}, (one) => {
      one.probes = () => {
        tries.push(Math.round(one.actor.now / 1000));
        return 200;
      };
    });
    const first = tries[0] ?? 0;
    worker.advance(13_000);
    worker.exit('web-0', 1);
    worker.advance(20_000);
    expect(tries.map((at) => at - first)).toEqual([0, 10, 20, 30]);
  });

  test('of a kubelet that has started recently begin after a random part of their period', () => {
    const readinessProbe = { ...http, periodSeconds: 30 };
    const readyAfterMs = (kubeletMs: number) => {
      const worker = createWorker(withProbe({ readinessProbe }), { kubeletMs });
      let passedMs = 0;
      for (; worker.container('web')?.ready !== true; passedMs += 1000) worker.advance(1000);
      return passedMs;
    };
    expect(readyAfterMs(60_000)).toBe(0);
    expect(readyAfterMs(1000)).toBeGreaterThan(0);
    expect(readyAfterMs(1000)).toBeLessThanOrEqual(30_000);
  });

  test('cause the only messages of a running pod: without them it sends none', () => {
    const worker = createWorker(makePod());
    worker.messageTypes.length = 0;
    worker.advance(3_600_000);
    expect(worker.messageTypes).toEqual([]);
  });
});
