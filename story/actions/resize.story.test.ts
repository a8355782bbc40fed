/** Tests of the action `resize`. */

import { expect, test } from 'vitest';
import { images, playSmall, workload } from '../testing/small-stories.ts';

const pod = { matching: 'app=web', pick: 'all' };

/** Plays two pods that would reach their memory limit after about 30 s. */
function play(step: object, restarts: string) {
  const resources = { requests: { memory: '50M' }, limits: { memory: '100M' } };
  return playSmall({
    cluster: { nodes: 1, images: images({ web: { memoryBytes: 40e6, memoryGrowthBytesPerSecond: 2e6 } }) },
    manifests: workload('web', { replicas: 2, container: { resources } }),
    story: [{ at: '20s', ...step }],
    end: '1m',
    expect: [{ pods: { matching: 'app=web', restarts, count: 2 } }],
  });
}

test('a higher limit saves all chosen pods, without a restart', () => {
  expect(play({ resize: { pod, containers: { app: { limits: { memory: '1G' } } } } }, '< 1').passed).toBe(true);
});

test('a resize beyond the node is refused', () => {
  const resize = { pod, containers: { app: { requests: { cpu: 100 } } } };
  expect(play({ resize, refused: 'enough allocatable resources' }, '>= 1').passed).toBe(true);
});

test('an unknown container stops the story', () => {
  const resize = { pod, containers: { ap: { requests: { cpu: 1 } } } };
  expect(() => play({ resize }, '< 1')).toThrow('has no container "ap": it has app');
});
