/** Tests of connections between clients and pods: which pod serves whom, and how connections end. */

import { describe, expect, test } from 'vitest';
import type { Packet } from '../../../protocol/messages/network.ts';
import { ServedWorld } from '../../outside/testing/served-world.ts';
import { freePort, type LocalPorts, takePort } from './local-ports.ts';

describe('a client that keeps its connections', () => {
  test('leaves most pods idle: 3 gRPC clients on 10 pods use 2.7 of them on average', () => {
    const world = new ServedWorld();
    world.serve(world.startPods(10));
    const groups = Array.from({ length: 150 }, (_, i) => `g${i}`);
    for (const name of groups) world.send(name, { client: 'grpc', clients: 3, ratePerSecond: 3 });
    world.engine.runFor(3000);
    const used = groups.map((name) => Object.keys(world.report(name).byServer).length);
    const idle = 10 - used.reduce((sum, count) => sum + count, 0) / groups.length;
    expect(Math.abs(idle - 10 * 0.9 ** 3)).toBeLessThan(0.1);
  });

  test('stays with its 2 pods when there are 10, while new visitors use all', () => {
    const world = new ServedWorld();
    const endpoints = world.startPods(10);
    world.serve(endpoints.slice(0, 2));
    world.send('old', { client: 'grpc', clients: 8 });
    world.engine.runFor(5000);
    world.serve(endpoints);
    world.send('visitors', { ratePerSecond: 100 });
    world.engine.runFor(30_000);
    expect(Object.keys(world.report('old').byServer).sort()).toEqual(['pod-0', 'pod-1']);
    expect(Object.keys(world.report('visitors').byServer)).toHaveLength(10);
  });

  test('goes to another pod without a failure when its own gets SIGTERM', () => {
    const world = new ServedWorld();
    const endpoints = world.startPods(2, { latencyMs: 20 });
    world.serve(endpoints);
    world.send('visitors', { ratePerSecond: 200 });
    world.engine.runFor(3000);
    world.serve(endpoints.slice(1));
    const { containers } = world.requestRuntime('runtime.list', {}).body;
    const [{ containerId }] = containers;
    world.requestRuntime('container.stop', { containerId, timeoutSeconds: 30 });
    world.engine.runFor(5000);
    expect(world.results('visitors').failed).toBe(0);
  });

  test('does not repeat the gRPC calls that a server has read before it exits', () => {
    const world = new ServedWorld();
    const endpoints = world.startPods(8, { onSigterm: 'exit', latencyMs: 500 });
    const { containers } = world.requestRuntime('runtime.list', {}).body;
    for (const [i, { containerId }] of containers.slice(0, -1).entries()) {
      world.serve(endpoints.slice(i, i + 1));
      world.send(`g${i}`, { client: 'grpc', ratePerSecond: 30, timeoutMs: 60_000 });
      world.engine.runFor(2000);
      world.serve(endpoints.slice(-1));
      world.requestRuntime('container.stop', { containerId, timeoutSeconds: 30 });
      world.engine.runFor(1000);
      expect(world.results(`g${i}`).failed).toBeGreaterThan(5);
    }
  });

  test('has its answers from an old pod until that ends, if the program keeps its connections', () => {
    const answeredByNew = (keepsConnections: boolean) => {
      const world = new ServedWorld();
      const endpoints = world.startPods(2, { keepsConnections, shutdownMs: 600_000 });
      world.serve(endpoints.slice(0, 1));
      world.send('old', { client: 'grpc' });
      world.engine.runFor(3000);
      world.serve(endpoints.slice(1));
      const [{ containerId }] = world.requestRuntime('runtime.list', {}).body.containers;
      world.kubelet.request('c.node.n1.runtime', 'container.stop', { containerId, timeoutSeconds: 30 });
      const countAfter = (ms: number) => {
        world.engine.runFor(ms);
        return Math.round((world.report('old').byServer['pod-1'] ?? 0) / 10) * 10;
      };
      return [countAfter(20_000), countAfter(40_000), world.results('old').failed];
    };
    expect(answeredByNew(false)).toEqual([200, 600, 0]);
    // It is killed in the middle of a request.
    expect(answeredByNew(true)).toEqual([0, 300, 1]);
  });

  test('opens a connection for each request, and so uses all pods, if the server closes them', () => {
    const used = (closesConnections: boolean) => {
      const world = new ServedWorld();
      world.serve(world.startPods(5, { closesConnections }));
      world.send('shop', { client: 'go', ratePerSecond: 20 });
      world.engine.runFor(5000);
      expect(world.results('shop').failed).toBe(0);
      return Object.keys(world.report('shop').byServer).length;
    };
    expect([used(false), used(true)]).toEqual([1, 5]);
  });

  test('waits longer and longer before it connects again, if it speaks gRPC', () => {
    const world = new ServedWorld();
    world.serve([]);
    const openedAt: number[] = [];
    world.engine.record({
      delivered: ({ type, from, body }) => {
        if (type !== 'packet.forward' || from !== 'c.client.calls') return;
        if ((body as Packet).payload.kind === 'open') openedAt.push(world.engine.now());
      },
    });
    world.send('calls', { client: 'grpc', ratePerSecond: 50 });
    world.engine.runFor(600_000);
    const pauses = openedAt.slice(1).map((at, i) => (at - (openedAt[i] as number)) / 1000);
    // grpc/doc/connection-backoff.md: 1 s, then 1.6 times as long each time up to 120 s, and a fifth more or less.
    for (const [i, pause] of pauses.entries()) {
      const expected = Math.min(120, 1.6 ** i);
      expect(Math.abs(pause / expected - 1)).toBeLessThan(i === 0 ? 0.03 : 0.22);
    }
    expect(pauses.length).toBeGreaterThan(11);
    world.serve(world.startPods(1));
    world.engine.runFor(150_000);
    expect(world.report('calls').seconds.at(-2)).toMatchObject({ ok: 50, failed: 0 });
  });

  test('repeats what broke if that is safe, as Go does and Node.js does not', () => {
    const world = new ServedWorld();
    const endpoints = world.startPods(2, { latencyMs: 50 });
    world.serve(endpoints);
    for (const client of ['go', 'node'] as const) world.send(client, { client, ratePerSecond: 200, timeoutMs: 5000 });
    world.engine.runFor(3000);
    const [{ containerId }] = world.requestRuntime('runtime.list', {}).body.containers;
    world.serve(endpoints.slice(1));
    world.engine.runFor(100);
    world.requestRuntime('container.stop', { containerId, timeoutSeconds: 0 });
    world.engine.runFor(3000);
    expect(world.results('node').failed).toBeGreaterThan(0);
    expect(world.results('go').failed).toBeLessThan(world.results('node').failed / 3);
  });

  test('waits out a cut of the network, and only fails at its own timeout', () => {
    const world = new ServedWorld(2);
    world.serve(world.startPods(1));
    world.send('patient', { client: 'go', ratePerSecond: 1 });
    world.send('hasty', { client: { like: 'go', timeout: '1s' }, ratePerSecond: 1 });
    world.engine.runFor(5500);
    const cut = world.engine.cut('n1', 'n2');
    world.engine.runFor(10_000);
    cut.heal();
    world.engine.runFor(30_000);
    expect(world.results('patient').failed).toBe(0);
    expect(world.results('hasty').failed).toBeGreaterThanOrEqual(9);
  });

  test('repeats failed requests as often as it is told, and counts that apart', () => {
    const world = new ServedWorld();
    world.serve([]);
    world.send('keen', { client: { retries: 2, backoff: '10ms' }, ratePerSecond: 5, endAt: world.engine.now() + 1900 });
    world.engine.runFor(5000);
    expect(world.results('keen')).toMatchObject({ ok: 0, failed: 10, retries: 20 });
  });
});

test('a client runs out of local ports at more than 470 short connections a second to one server', () => {
  const failsAt = (perSecond: number) => {
    const ports: LocalPorts = new Map();
    for (let i = 0; i < perSecond * 100; i++) {
      const nowMs = (i * 1000) / perSecond;
      if (!takePort(ports, 'server', nowMs)) return Math.round(nowMs / 1000);
      freePort(ports, 'server', nowMs, false);
    }
    return undefined;
  };
  expect([failsAt(460), failsAt(500)]).toEqual([undefined, 56]);
});

describe('lost packets', () => {
  // Measured on Linux, with losses in both directions and a new connection for each request.
  test.each([
    { lost: 1, measured: { 0.5: 7, 0.99: 1025 } },
    { lost: 5, measured: { 0.5: 8, 0.95: 1029, 0.99: 1221 } },
    { lost: 10, measured: { 0.5: 9, 0.9: 1032, 0.95: 1229 } },
  ])('of $lost % delay requests as on Linux', ({ lost, measured }) => {
    const world = new ServedWorld();
    world.serve(world.startPods(1, { cpuMsPerRequest: 7 }));
    const pod = 'c.node.n1.pod.pod-0.pause';
    const network = 'c.node.n1.network';
    for (const end of [
      { from: network, to: pod },
      { from: pod, to: network },
    ])
      world.engine.addMessageFault({ type: 'packet.forward', probability: lost / 100, ...end }, 'drop');
    const client = { like: 'python-requests', timeout: '5s' } as const;
    world.send('load', { client, ratePerSecond: 100 });
    world.engine.runFor(80_000);
    const { ok, failed, quantile } = world.results('load');
    expect(failed / ok).toBeLessThan(0.003);
    for (const [share, ms] of Object.entries(measured)) {
      if (ms > 100) expect(Math.abs(quantile(Number(share)) / ms - 1)).toBeLessThan(0.15);
      else expect(Math.abs(quantile(Number(share)) - ms)).toBeLessThan(3);
    }
  });
});
