/**
 * Goal: a probe that passes takes two packets, and everything on its way can still fail it.
 *
 * Method: a readiness probe passes once a second, until one thing goes wrong.
 */

import { expect, test } from 'vitest';
import { playSmall, workload } from '../../lab/story/testing/small-stories.ts';
import { playFailure, probeFailures } from '../failing-probes.ts';

const quietMs = 20_000;

test.each(Object.entries(probeFailures(quietMs)))('%s fails a probe', (_, failure) => {
  const { says, afterMs } = playFailure(failure, quietMs);
  expect(says).toBe(failure.says);
  expect(afterMs).toBeGreaterThan(0);
});

test('a probe that passes skips the network and the pause container', () => {
  expect(playFailure({ says: '' }, quietMs).packets).toBe(20);
});

test('a story finds the packets of probes at the hops that they skip', () => {
  const [network, kubelet] = ['network', 'kubelet'].map((component) => ({ component, node: 'node-1' }));
  const ways = [
    { from: kubelet, to: network },
    { from: network, to: kubelet },
  ];
  const { verdicts } = playSmall({
    cluster: { nodes: 1 },
    manifests: workload('app', { kind: 'Pod' }),
    story: [{ at: '40s', say: 'probed' }],
    expect: ways.map((way) => ({ messages: { type: 'packet.forward', count: '>= 15', ...way } })),
  });
  expect(verdicts.map(({ holds }) => holds)).toEqual([true, true]);
});
