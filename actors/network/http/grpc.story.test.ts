/** Tests of gRPC clients and of the limits of connections, both from outside and in the calls of a program. */

import { describe, expect, test } from 'vitest';
import type { ClientSettings } from '../../../protocol/client-settings.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { instant } from '../../node/testing/world.ts';
import { ServedWorld } from '../../outside/testing/served-world.ts';

const keepalive = { like: 'grpc', timeout: '1s', keepalive: '10s' } as const;
const roundRobin = { like: 'grpc', timeout: '1s', loadBalancing: 'round_robin' } as const;

/** Two nodes. The clients are on `n1`, and call the name `web`. */
class CalledWorld extends ServedWorld {
  /** The requests that have reached each server, by its address, and the connections and pings of all. */
  readonly served: Record<string, number> = {};
  readonly flows = new Set<string>();
  pings = 0;
  readonly #isProgram: boolean;

  constructor(caller: string) {
    super(2);
    this.#isProgram = caller === 'a program';
    this.engine.record({
      delivered: ({ type, to, body }) => {
        if (type !== 'packet.forward' || !/\.pod\.web.*\.container\./.test(to)) return;
        const { payload, dst, flow } = body as Packet;
        if (payload.kind !== 'request') return;
        this.flows.add(flow);
        if (payload.ping !== undefined) this.pings += 1;
        if (payload.method === 'GET') this.served[dst.ip] = (this.served[dst.ip] ?? 0) + 1;
      },
    });
  }

  server(name: string, workload: ContainerProgram = {}, node = 'n2'): string {
    return this.startPod(name, { workload: { ...instant, ...workload } }, node).ip;
  }

  /** Lets the Service `web` lead to a pod. */
  route(ip: string): void {
    this.addDnsName('web', '10.96.0.10');
    this.serve([{ ip, port: 80 }]);
  }

  call(client: ClientSettings, ratePerSecond = 2, steady = true): void {
    const caller = this.#isProgram && this.server('caller', { dependencies: [{ target: 'web', client }] }, 'n1');
    const direct = { target: 'http://web/', client };
    this.send('calls', {
      ratePerSecond,
      steady,
      ...(caller ? { target: `http://${caller}/`, client: 'node' } : direct),
    });
  }

  /** Runs for some seconds, and returns how many calls have failed so far. */
  failedAfter(seconds: number): number {
    this.engine.runFor(seconds * 1000);
    return this.results('calls').failed;
  }

  tell(pod: string, type: 'container.hang' | 'container.resume'): void {
    this.kubelet.send(`c.node.n2.pod.${pod}.container.web`, type, {});
  }
}

describe.each(['a generator', 'a program'])('the calls of %s', (caller) => {
  /** Returns a world whose server has just died, and was replaced. */
  function withDeadPeer(client: ClientSettings, server: ContainerProgram = {}, rate = 1): CalledWorld {
    const world = new CalledWorld(caller);
    const other = world.server('web-1', {}, 'n1');
    world.route(world.server('web-0', server));
    world.call(client, rate);
    world.engine.runFor(2500);
    world.engine.cut('n1', 'n2');
    world.route(other);
    return world;
  }

  test('to a dead peer fail until TCP gives up, whatever the maximum age of the server', () => {
    const world = withDeadPeer({ like: 'grpc', timeout: '1s' }, { connections: { maxAgeMs: 30_000 } });
    expect([world.failedAfter(1000), world.failedAfter(100)]).toEqual([925, 925]);
  });

  test('without a timeout end when TCP gives up, also over HTTP/1.1', () => {
    const world = withDeadPeer({ like: 'node' });
    expect([world.failedAfter(900), world.failedAfter(100)]).toEqual([0, 1]);
  });

  test('to a dead peer fail only for the timeout of the keepalive', () => {
    // The call that is sent at the very moment of the timeout may fail too.
    expect([20, 21]).toContain(withDeadPeer(keepalive).failedAfter(100));
    expect(withDeadPeer({ ...keepalive, keepalive: '5m', keepaliveTimeout: '4500ms' }).failedAfter(100)).toBe(5);
  });

  test('do not fail if a ping has found the dead peer while the connection was idle', () => {
    const failed = (keepaliveWithoutCalls: boolean) =>
      withDeadPeer({ ...keepalive, keepaliveWithoutCalls }, {}, 1 / 60).failedAfter(200);
    expect([failed(false), failed(true)]).toEqual([1, 0]);
  });

  test('leave a program that hangs after a ping and its timeout, and pings are at least 10 s apart', () => {
    const world = new CalledWorld(caller);
    const other = world.server('web-1');
    world.route(world.server('web-0'));
    world.call({ ...keepalive, keepalive: '1s' }, 1);
    world.engine.runFor(2500);
    world.tell('web-0', 'container.hang');
    world.route(other);
    expect(Math.abs(world.failedAfter(100) - 30)).toBeLessThanOrEqual(1);
  });

  test('keep their connection if a program hangs only briefly', () => {
    const world = new CalledWorld(caller);
    world.route(world.server('web-0'));
    world.call({ like: 'grpc', keepalive: '10s' }, 1 / 100);
    world.engine.runFor(99_000);
    world.tell('web-0', 'container.hang');
    world.engine.runFor(15_000);
    world.tell('web-0', 'container.resume');
    expect([world.failedAfter(200), world.flows.size]).toEqual([0, 1]);
  });

  test('lose their connection for too many pings, unless the server permits them', () => {
    const play = (server: ContainerProgram) => {
      const world = new CalledWorld(caller);
      world.route(world.server('web-0', server));
      world.call({ ...keepalive, keepaliveWithoutCalls: true }, 1 / 100);
      return { failed: world.failedAfter(195), connections: world.flows.size, pings: world.pings };
    };
    // The fourth ping is the third that is too early. The next connection pings every 20 s.
    expect(play({})).toEqual({ failed: 0, connections: 2, pings: 8 });
    const connections = { minPingIntervalMs: 10_000, permitsPingsWithoutCalls: true };
    expect(play({ connections })).toEqual({ failed: 0, connections: 1, pings: 18 });
  });

  test('use all pods of a headless Service in turn, and new pods only if connections have a maximum age', () => {
    const shares = (server: ContainerProgram) => {
      const world = new CalledWorld(caller);
      const pods = ['web-0', 'web-1', 'web-2'].map((name) => world.server(name, server));
      world.addDnsName('web', ...pods.slice(0, 2));
      world.call(roundRobin);
      world.engine.runFor(5000);
      world.addDnsName('web', ...pods);
      world.engine.runFor(20_000);
      // The name is resolved at most every 30 s.
      expect(world.served[pods[2] ?? '']).toBeUndefined();
      expect(world.failedAfter(95)).toBe(0);
      return pods.map((ip) => Math.round((world.served[ip] ?? 0) / 30) * 30);
    };
    expect(shares({})).toEqual([120, 120, 0]);
    expect(shares({ connections: { maxAgeMs: 10_000 } })).toEqual([90, 90, 60]);
  });

  test('in turn avoid a pod that hangs once a ping has failed, and one that refuses', () => {
    const world = new CalledWorld(caller);
    const closed = world.server('closed', { ports: [81] });
    world.addDnsName('web', world.server('web-0'), world.server('web-1'), closed);
    world.call({ ...roundRobin, ...keepalive });
    expect(world.failedAfter(5)).toBe(0);
    world.tell('web-0', 'container.hang');
    const failed = world.failedAfter(40);
    expect(Math.abs(failed - 30)).toBeLessThanOrEqual(2);
    expect(world.failedAfter(200)).toBe(failed);
  });

  test('in turn fail while the name is unknown, and then recover', () => {
    const world = new CalledWorld(caller);
    const ip = world.server('web-0');
    world.call(roundRobin);
    expect(world.failedAfter(4.9)).toBe(10);
    world.addDnsName('web', ip);
    expect(world.failedAfter(10)).toBe(world.failedAfter(60));
  });

  test('are not retried after their deadline', () => {
    const world = new CalledWorld(caller);
    world.route(world.server('web-0'));
    world.tell('web-0', 'container.hang');
    world.call({ like: 'grpc', timeout: '1s', retries: 9, backoff: '0s', deadline: '2500ms' }, 1 / 100);
    expect([world.failedAfter(2.4), world.failedAfter(0.2), Object.values(world.served)]).toEqual([0, 1, [3]]);
  });

  test('can meet a connection that the server has just closed, unless the client closes idle ones first', () => {
    const failed = (idleTimeout: string) => {
      const world = new CalledWorld(caller);
      world.route(world.server('web-0', { connections: { idleTimeoutMs: 20 } }));
      world.call({ like: 'node', idleTimeout }, 50, false);
      return world.failedAfter(10);
    };
    const raced = failed('5s');
    expect(raced).toBeGreaterThan(0);
    expect(raced).toBeLessThan(50);
    expect(failed('10ms')).toBe(0);
  });

  test('wait for one of the connections that their pool may have', () => {
    const play = (client: ClientSettings) => {
      const world = new CalledWorld(caller);
      world.route(world.server('web-0', { latencyMs: 100 }));
      world.call(client, 40);
      world.engine.runFor(10_000);
      return { connections: world.flows.size, ...world.results('calls') };
    };
    expect(play({ like: 'node' }).ok).toBeGreaterThan(380);
    const { connections, ok, failed } = play({ like: 'node', maxConnections: 2 });
    expect([connections, failed]).toEqual([2, 0]);
    // Two connections carry 20 requests a second.
    expect(Math.abs(ok - 200)).toBeLessThan(40);
    expect(Math.abs(play({ like: 'node', maxConnections: 2, requestsPerConnection: 1 }).ok - 200)).toBeLessThan(40);
  });

  test("wait while idle connections fill the server's limit, until these are closed", () => {
    const failed = (idleTimeoutMs: number) => {
      const world = new CalledWorld(caller);
      world.route(world.server('web-0', { connections: { max: 1, idleTimeoutMs } }));
      world.send('idle', { client: 'grpc', ratePerSecond: 1 / 1000 });
      world.engine.runFor(100);
      world.call({ like: 'go', timeout: '900ms' }, 1);
      return world.failedAfter(30.5);
    };
    // A program takes some seconds to start.
    expect([failed(600_000), failed(10_500)]).toEqual([30, caller === 'a program' ? 6 : 10]);
  });
});

test('a call that is refused during the backoff does not hang its caller', () => {
  const results = (required: boolean) => {
    const world = new ServedWorld();
    world.serve([]);
    const dependencies = [{ target: '10.96.0.10', client: 'grpc', required }] as const;
    world.send('calls', { target: `http://${world.startPod('a', { workload: { ...instant, dependencies } }).ip}/` });
    world.engine.runFor(9990);
    return world.report('calls').seconds.flatMap(({ failures }) => Object.keys(failures));
  };
  expect(results(false)).toEqual([]);
  expect(new Set(results(true))).toEqual(new Set(['http-error']));
});

test('a gRPC server passes the deadline on to its own calls', () => {
  const world = new CalledWorld('a generator');
  const last = world.server('web-1');
  world.tell('web-1', 'container.hang');
  const client = { like: 'grpc', timeout: '1s', retries: 9, backoff: '0s' } as const;
  world.route(world.server('web-0', { dependencies: [{ target: last, client }] }));
  world.call({ like: 'grpc', deadline: '2500ms' }, 1 / 100);
  expect([world.failedAfter(20), world.served[last]]).toEqual([1, 3]);
});

test.each([true, false])('a ring of calls ends, and leaves no work behind (required: %s)', (required) => {
  const world = new CalledWorld('a generator');
  const calling = (target: string) => ({
    dependencies: [
      { target, required },
      { target, required },
    ],
  });
  world.addDnsName('a', world.server('web-a', calling('b')));
  world.addDnsName('b', world.server('web-b', calling('a')));
  world.send('calls', { target: 'http://a/', client: 'go', ratePerSecond: 1, endAt: world.engine.now() + 4500 });
  world.engine.runFor(10_000);
  const before = { ...world.served };
  world.engine.runFor(5000);
  expect(world.served).toEqual(before);
  expect(world.results('calls')).toMatchObject(required ? { ok: 0, failed: 5 } : { ok: 5, failed: 0 });
});
