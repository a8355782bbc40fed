/** Tests of a traffic generator: the requests that it sends, and how it counts the results. */

import { describe, expect, test } from 'vitest';
import { type ReceivedMessage, testActor } from '../../../engine/actor-test-kit.ts';
import { latencyBucket } from '../../../protocol/latency-buckets.ts';
import type { FoundTargets, TargetClosed, TargetsFound } from '../../../protocol/messages/balancers.ts';
import type { NameResolved, Packet, PacketForward } from '../../../protocol/messages/network.ts';
import type { TrafficAsk, TrafficInput, TrafficReport, TrafficReported } from '../../../protocol/messages/traffic.ts';
import { traffic } from './actor.ts';
import { sourceAddress } from './target.ts';

const epoch = Date.UTC(2026, 0, 1);
const nodes = [
  { name: 'n1', address: '172.18.0.2' },
  { name: 'n2', address: '172.18.0.3' },
];

function generator(input: Partial<TrafficInput> = {}) {
  const s = testActor(traffic, {
    address: 'c.client.visitors',
    input: {
      name: 'visitors',
      target: 'http://web.shop/buy',
      ratePerSecond: 1,
      steady: true,
      nodes,
      dns: 'c.master.dns',
      startAt: epoch + 1000,
      ...input,
    },
  });
  const resolve = (request: ReceivedMessage | undefined) =>
    s.answer<NameResolved>(request, 'name.resolved', { name: 'x', addresses: ['10.96.0.7'], ttlSeconds: 30 });
  /** Accepts a connection, and returns the request that follows on it. */
  const accept = (opening: ReceivedMessage | undefined, process = 'web-1'): ReceivedMessage => {
    const packet = opening?.body as Packet;
    expect(packet.payload.kind).toBe('open');
    const way = [opening?.to ?? '', 'c.node.n3.network', 'c.node.n3.pod.u.pause'];
    const connection = { server: 'c.node.n3.pod.u.container.web', process, way, wayBack: way.toReversed() };
    const payload = { kind: 'accepted', bytes: 0, connection } as const;
    s.send<PacketForward>('packet.forward', { ...packet, src: packet.dst, dst: packet.src, payload });
    return s.takeOne('packet.forward');
  };
  const reply = (sent: ReceivedMessage | undefined, payload: Packet['payload']) => {
    const packet = sent?.body as Packet;
    s.send<PacketForward>('packet.forward', { ...packet, src: packet.dst, dst: packet.src, payload });
  };
  const ok = (sent: ReceivedMessage | undefined) =>
    reply(sent, { kind: 'response', status: 200, bytes: 9, body: 'web-x' });
  const report = (): TrafficReported['body'] => {
    s.ask<TrafficReport>('traffic.report', undefined);
    return s.takeOne('traffic.reported').body;
  };
  return { s, resolve, accept, reply, ok, report };
}

describe('a traffic generator', () => {
  test('waits for its start time, resolves the name once, and sends by the first node', () => {
    const { s, resolve, accept, ok } = generator();
    s.advance(999);
    expect(s.sent).toEqual([]);
    s.advance(1);
    resolve(s.takeOne('name.resolve'));
    const first = s.takeOne('packet.forward');
    expect(first.to).toBe('c.node.n1.network');
    expect(first.body).toMatchObject({ dst: { ip: '10.96.0.7', port: 80 }, origin: 'c.client.visitors' });
    const request = accept(first);
    expect(request.to).toBe('c.node.n3.pod.u.container.web');
    expect(request.body).toMatchObject({
      dst: { ip: '10.96.0.7', port: 80 },
      origin: 'c.client.visitors',
      payload: { kind: 'request', method: 'GET', path: '/buy', host: 'web.shop' },
    });
    ok(request);
    s.advance(1000);
    expect(s.take().map(({ type }) => type)).toEqual(['packet.forward']);
  });

  test('enters by the nodes that a load balancer chooses, and by any if the address is of none', () => {
    const { s } = generator({ target: 'http://203.0.113.1/', client: 'python-requests' });
    const entryOf = (nodes: readonly string[] | undefined) => {
      s.advance(1000);
      const question = s.takeOne('targets.find');
      expect(question.body).toEqual({ address: '203.0.113.1', keepsConnections: true });
      s.answer<TargetsFound>(question, 'targets.found', { nodes });
      return s.take('packet.forward').map(({ to }) => to);
    };
    expect(entryOf(['n2'])).toEqual(['c.node.n2.network']);
    expect(entryOf(undefined)).toEqual(['c.node.n1.network']);
    expect(entryOf([])).toEqual([]);
  });

  describe('behind a load balancer', () => {
    const address = '203.0.113.1';

    /** Starts a client of a load balancer, which answers its questions with these targets. */
    function behind(found: Partial<FoundTargets>, input: Partial<TrafficInput> = {}) {
      const started = generator({ target: `http://${address}/`, ...input });
      const { s } = started;
      const pass = (ms: number) => {
        s.advance(ms);
        for (const question of s.take('targets.find'))
          s.answer<TargetsFound>(question, 'targets.found', { nodes: ['n1', 'n2'], ...found });
      };
      pass(1000);
      return { ...started, pass };
    }

    const proxy = { balances: 'requests', idleMs: 60_000, repeatsReads: false } as const;

    test('has each request go to another target if that is a proxy, on connections that the proxy keeps', () => {
      const { s, accept, ok, pass } = behind({ proxy }, { client: 'grpc', ratePerSecond: 10 });
      const entries: string[] = [];
      const opened = new Set<string>();
      for (let i = 0; i < 40; i++) {
        for (const sent of s.take('packet.forward')) {
          const isOpening = (sent.body as Packet).payload.kind === 'open';
          if (isOpening) opened.add(sent.to);
          const request = isOpening ? accept(sent, sent.to) : sent;
          entries.push(request.body.flow);
          ok(request);
        }
        pass(100);
      }
      expect([...opened].sort()).toEqual(['c.node.n1.network', 'c.node.n2.network']);
      expect(new Set(entries).size).toBe(2);
      expect(entries.length).toBeGreaterThan(35);
    });

    test('is one round trip away from a proxy, whose own connections are short', () => {
      const { s, accept, ok, report } = behind({ proxy }, { latencyMs: 100 });
      ok(accept(s.takeOne('packet.forward')));
      expect(report().seconds[0]?.latency).toEqual({ [latencyBucket(100)]: 1 });
    });

    test('gets 502 for a target that refuses, and nothing if the proxy repeats the request', () => {
      const resultWith = (repeatsReads: boolean) => {
        const { s, accept, reply, ok, report } = behind({ proxy: { ...proxy, repeatsReads } }, { ratePerSecond: 0.5 });
        reply(s.takeOne('packet.forward'), { kind: 'reset', reason: 'refused' });
        for (const again of s.take('packet.forward')) ok(accept(again));
        return report().seconds.map(({ ok, failures }) => [ok, failures]);
      };
      expect(resultWith(false)).toEqual([[0, { 'http-error': 1 }]]);
      expect(resultWith(true)).toEqual([[1, {}]]);
    });

    test('breaks where the load balancer has forgotten an idle connection, unless it shows that it is there', () => {
      const failuresWith = (keepalive: string, like: 'grpc' | 'node' = 'node') => {
        const client = { like, keepalive, idleTimeout: '30m' } as const;
        const found = { proxy: { ...proxy, balances: 'connections', idleMs: 350_000 } } as const;
        const { s, accept, ok, pass, report } = behind(found, { client, ratePerSecond: 1 / 400 });
        ok(accept(s.takeOne('packet.forward')));
        pass(400_000);
        for (const sent of s.take('packet.forward')) ok(sent);
        return report().seconds.map(({ failures }) => failures);
      };
      expect(failuresWith('2h')).toEqual([{}, { refused: 1 }]);
      expect(failuresWith('60s')).toEqual([{}, {}]);
      // gRPC sends no pings without calls, unless it is told to.
      expect(failuresWith('60s', 'grpc')).toEqual([{}, { refused: 1 }]);
    });

    test('loses what is under way when the load balancer ends the connections to a target', () => {
      const { s, accept, report } = behind({ nodes: ['n1'] }, { client: 'node' });
      accept(s.takeOne('packet.forward'));
      s.send<TargetClosed>('target.closed', { address, target: 'n2' });
      expect(report().inFlight).toBe(1);
      s.send<TargetClosed>('target.closed', { address, target: 'n1' });
      expect(report()).toMatchObject({ inFlight: 0, seconds: [{ failures: { refused: 1 } }] });
    });

    test('reaches pods without a node port', () => {
      const pod = { namespace: 'default', name: 'web', ip: '10.244.1.7', node: 'n2', ports: { 80: 8080 } };
      const { s } = behind({ nodes: [], pods: [pod] });
      expect(s.takeOne('packet.forward')).toMatchObject({
        to: 'c.node.n2.network',
        body: { dst: { ip: '10.244.1.7', port: 8080 } },
      });
    });
  });

  test('counts a request by its result, in the second when it was sent', () => {
    const { s, resolve, accept, reply, ok, report } = generator({ client: 'python-requests', timeoutMs: 1000 });
    s.advance(1000);
    resolve(s.takeOne('name.resolve'));
    const sent = accept(s.takeOne('packet.forward'));
    s.advance(50);
    ok(sent);
    s.advance(950);
    reply(s.takeOne('packet.forward'), { kind: 'reset', reason: 'refused' });
    s.advance(1000);
    reply(accept(s.takeOne('packet.forward')), { kind: 'response', status: 503, bytes: 0 });
    s.advance(1000);
    s.takeOne('packet.forward');
    s.advance(1000);
    const { seconds, byServer, inFlight } = report();
    expect(seconds.map(({ at, ok, failed, failures }) => [at - epoch, ok, failed, failures])).toEqual([
      [1000, 1, 0, {}],
      [2000, 0, 1, { refused: 1 }],
      [3000, 0, 1, { 'http-error': 1 }],
      [4000, 0, 1, { timeout: 1 }],
    ]);
    expect(byServer).toEqual({ 'web-x': 1 });
    expect(inFlight).toBe(1);
  });

  test('counts a status from 400 on as a failure, and repeats only what the server could not do', () => {
    const { s, resolve, accept, reply, report } = generator({ client: { like: 'python-requests', retries: 1 } });
    s.advance(1000);
    resolve(s.takeOne('name.resolve'));
    reply(accept(s.takeOne('packet.forward')), { kind: 'response', status: 404, bytes: 0 });
    s.advance(1000);
    reply(accept(s.takeOne('packet.forward')), { kind: 'response', status: 503, bytes: 0 });
    s.advance(500);
    reply(accept(s.takeOne('packet.forward')), { kind: 'response', status: 503, bytes: 0 });
    const { seconds } = report();
    expect(seconds.map(({ failures, retries }) => [failures, retries])).toEqual([
      [{ 'client-error': 1 }, undefined],
      [{ 'http-error': 1 }, 1],
    ]);
  });

  test('switches to another node if one does not respond', () => {
    const { s, resolve } = generator();
    s.advance(1000);
    resolve(s.takeOne('name.resolve'));
    s.advance(2000);
    expect(s.take('packet.forward').map(({ to }) => to)).toEqual([
      'c.node.n1.network',
      'c.node.n1.network',
      'c.node.n2.network',
    ]);
  });

  test('keeps its node while other responses come by it, since only a pod is silent then', () => {
    const { s, resolve, accept, ok } = generator({
      ratePerSecond: 2,
      client: { like: 'python-requests', timeout: '1s' },
    });
    s.advance(1000);
    resolve(s.takeOne('name.resolve'));
    const [silent] = s.take('packet.forward');
    for (let i = 0; i < 4; i++) {
      s.advance(500);
      ok(accept(s.takeOne('packet.forward')));
    }
    expect(silent?.to).toBe('c.node.n1.network');
    s.advance(500);
    expect(s.takeOne('packet.forward').to).toBe('c.node.n1.network');
  });

  test('counts a name that does not exist as a failure, and resolves it again', () => {
    const { s, report } = generator();
    s.advance(1000);
    s.answer(s.takeOne('name.resolve'), 'name.refused', { name: 'x', code: 'NXDOMAIN' });
    s.advance(1000);
    expect(s.take('name.resolve')).toHaveLength(1);
    expect(report().seconds[0]).toMatchObject({ failed: 1, failures: { dns: 1 } });
  });

  test('takes turns with its source addresses, and stops at its end time', () => {
    const { s } = generator({ target: 'n2:30080', clients: 2, endAt: epoch + 4000 });
    s.advance(60_000);
    const sent = s.take('packet.forward');
    expect(sent.map(({ to, body }) => [to, body.src.ip, body.dst])).toEqual(
      [1, 0, 1].map((n) => ['c.node.n2.network', sourceAddress('visitors', n), { ip: '172.18.0.3', port: 30_080 }]),
    );
    expect(s.matches('phase.ended')).toBe(true);
  });

  test('sends a single request on demand, which is not part of its measurements', () => {
    const { s, accept, ok, report } = generator({ ratePerSecond: 0 });
    s.ask<TrafficAsk>('traffic.ask', { target: '10.96.0.7' });
    s.advance(7);
    ok(accept(s.takeOne('packet.forward')));
    expect(s.takeOne('traffic.answered').body).toMatchObject({
      ok: true,
      status: 200,
      latencyMs: 7,
      servedBy: 'web-x',
    });
    expect(report().seconds).toEqual([]);
  });

  test('replies to a demand even if there is no response, or if the target is invalid', () => {
    const { s } = generator({ ratePerSecond: 0 });
    s.ask<TrafficAsk>('traffic.ask', { target: '10.96.0.7' });
    s.advance(1000);
    expect(s.takeOne('traffic.answered').body).toMatchObject({ ok: false, failure: 'timeout' });
    s.ask<TrafficAsk>('traffic.ask', { target: 'not a target' });
    expect(s.takeOne('traffic.answered').body).toMatchObject({ ok: false, failure: 'dns' });
  });
});
