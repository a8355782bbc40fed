/** Tests of repetitions that wait for a condition. */

import { expect, test } from 'vitest';
import { playSmall, smallStory, workload } from '../testing/small-stories.ts';

const deletions = { delete: { pod: { matching: 'app=web', pick: 'random' } }, waitFor: { ready: 'all' } };

/** Deletes pods for a minute, and checks how many were created, and that one was always ready. */
function play(initialDelaySeconds: number, created: number) {
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, initialDelaySeconds };
  playSmall({
    cluster: { nodes: 1 },
    manifests: workload('web', { replicas: 2, container: { readinessProbe } }),
    story: [
      { when: { ready: 'all' }, ...deletions, every: '10s', times: 6 },
      ...Array.from({ length: 18 }, () => ({ after: '5s', when: { pods: { ready: true } }, within: '1ms' })),
      { when: { event: { reason: 'SuccessfulCreate', count: created } }, within: '1s' },
    ],
  });
}

test('repetitions wait for a slow recovery, and those that no longer fit are left out', () => {
  expect(() => play(22, 2 + 3)).not.toThrow();
});

test('after a quick recovery, all repetitions happen', () => {
  expect(() => play(1, 2 + 6)).not.toThrow();
});

test('waitFor needs repetitions', () => {
  expect(() => smallStory({ story: [deletions] })).toThrow('"waitFor" delays repetitions');
});
