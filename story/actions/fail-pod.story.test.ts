/** Tests of the action `failPod`. */

import { expect, test } from 'vitest';
import { playSmall, workload } from '../testing/small-stories.ts';

const failPod = { pod: { matching: 'app=web', pick: 'all' } };
const manifests = workload('web', { container: { livenessProbe: { httpGet: { path: '/', port: 80 } } } });

test('a pod stays down although its liveness probe restarts it, and is back soon after the fault', () => {
  const { traffic, faults } = playSmall({
    cluster: { nodes: 1 },
    manifests,
    traffic: [{ name: 'visitors', to: 'http://web/', rate: '1/s' }],
    story: [
      { at: '20s', failPod, for: '310s' },
      { at: '4m', when: { pods: { matching: 'app=web', ready: false, restarts: '> 3' } }, within: '1s' },
      // The pod is backing off, which the restored image does not wait for.
      { at: '320s', when: { pods: { status: 'CrashLoopBackOff' } }, within: '1s' },
      { at: '330s', when: { ready: 'all' }, within: '15s' },
    ],
    end: '6m',
  });
  expect(faults).toMatchObject([{ untilMs: expect.closeTo(330_000, -3) }]);
  expect(traffic.reduce((sum, { measured }) => sum + measured.failed, 0)).toBeGreaterThan(270);
  expect(traffic.at(-1)).toMatchObject({ phase: 'after', measured: { failed: 0 } });
});

test('it can be healed by its pod, and ends quietly if the pod is gone', () => {
  const { faults } = playSmall({
    cluster: { nodes: 1 },
    manifests,
    story: [
      { when: { ready: 'all' }, failPod },
      { after: '20s', heal: failPod },
      { when: { ready: 'all' }, within: '20s', failPod, for: '1m' },
      { after: '5s', delete: { ...failPod, force: true } },
    ],
  });
  expect(faults.map(({ untilMs }) => untilMs !== undefined)).toEqual([true, true]);
});
