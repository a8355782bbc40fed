/**
 * Goal: a probe that passes takes two packets, or none with `fastForward`, and everything on its way can still fail it.
 *
 * Method: a readiness probe passes once a second, until one thing goes wrong.
 */

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { playSmall, workload } from '../../story/testing/small-stories.ts';
import { playFailure, probeFailures } from '../failing-probes.ts';
import { startTestCluster } from '../test-cluster.ts';

const quietMs = 20_000;
/** Long enough for fast-forwarding to begin. */
const calmMs = 960_000;
const early = probeFailures(quietMs);
const late = probeFailures(calmMs);

describe.each(Object.entries(early))('%s', (name, failure) => {
  test('fails a probe, with fastForward at the same tick', () => {
    const played = playFailure(failure, quietMs);
    expect(played.says).toBe(failure.says);
    expect(played.afterMs).toBeGreaterThan(0);

    const { says, afterMs, packets } = playFailure(late[name] ?? failure, calmMs, true);
    expect(says).toBe(failure.says);
    // Requests come at random times.
    expect(Math.abs(afterMs - played.afterMs)).toBeLessThan(failure.traffic === undefined ? 100 : 3000);
    expect(packets > 0).toBe(failure.isAlwaysSent === true);
  });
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

test('probes that are left out still count as CPU use', () => {
  const usedMs = [false, true].map((fastForward) => {
    const images = [{ image: 'example.com/app', workload: { cpuMsPerRequest: 50 } }];
    const cluster = startTestCluster({ nodes: 1, images, fastForward });
    const container = { livenessProbe: { httpGet: { port: 80 }, periodSeconds: 5 } };
    cluster.create(workload('app', { kind: 'Pod', container })[0] as Pod);
    const read = () => cluster.engine.readProcessor('node-1')?.usedMs ?? 0;
    cluster.advance(calmMs + 300_000);
    const meanwhile = read();
    // A request from outside ends fast-forwarding.
    cluster.pods();
    return [meanwhile, read()].map((ms) => Math.round(ms / 100));
  });
  expect(usedMs[0]?.[0]).toBeGreaterThan(120);
  expect(usedMs[1]).toEqual(usedMs[0]);
});
