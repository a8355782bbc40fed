/** Tests of a node's network: addresses, routes, balancing, affinity and connections. */

import { describe, expect, test } from 'vitest';
import { type ReceivedMessage, testActor } from '../../../engine/actor-test-kit.ts';
import { defaultsOf } from '../../../protocol/flags.ts';
import type { RequestRefused } from '../../../protocol/messages/api.ts';
import type { ForwardingRule, RulesApply } from '../../../protocol/messages/forwarding-rules.ts';
import type { InformerChanged } from '../../../protocol/messages/informer.ts';
import type { AddressAllocate, Packet, PacketForward, SocketAddress } from '../../../protocol/messages/network.ts';
import type { Node } from '../../../protocol/objects.ts';
import { network } from './actor.ts';
import { chooseAddress } from './attachments.ts';
import {
  type Conntrack,
  closeConnection,
  countEntries,
  emptyConntrack,
  findConnection,
  type TrackedConnection,
  trackConnection,
  translateConnection,
} from './conntrack.ts';
import { flags } from './flags.ts';
import { addressNumber, addressText, parseSubnet, subnetContains } from './ipv4.ts';
import { routesOf, routeTo } from './routes.ts';
import { applyRules, emptyTable, pickEndpoint, type ServicePort, type ServiceTable } from './services.ts';

const subnet = (cidr: string) => parseSubnet(cidr) as NonNullable<ReturnType<typeof parseSubnet>>;

const limits = { entries: 131_072, endedMs: 120_000, openMs: 86_400_000 };

function open(conntrack: Conntrack, table: ServiceTable, flow: string, endpoint: SocketAddress, nowMs: number): void {
  trackConnection(conntrack, table, flow, true, nowMs);
  const connection = findConnection(conntrack, flow) as TrackedConnection;
  translateConnection(table, connection, 'default/web:', endpoint);
}

describe('IPv4 addresses', () => {
  test('are parsed and formatted', () => {
    for (const ip of ['0.0.0.0', '10.244.1.2', '255.255.255.255']) expect(addressText(addressNumber(ip))).toBe(ip);
    for (const ip of ['', '1.2.3', '1.2.3.4.5', '256.1.1.1', 'a.b.c.d', '1..2.3']) expect(addressNumber(ip)).toBeNaN();
  });

  test('are matched with subnets', () => {
    expect(subnetContains(subnet('10.244.1.0/24'), addressNumber('10.244.1.255'))).toBe(true);
    expect(subnetContains(subnet('10.244.1.0/24'), addressNumber('10.244.2.0'))).toBe(false);
    expect(parseSubnet('10.244.1.0/33')).toBeUndefined();
    expect(parseSubnet('10.244.1.0')).toBeUndefined();
  });
});

describe('a pod’s address', () => {
  test('is the next one after the last, wraps around the subnet, and is never the gateway’s', () => {
    const small = subnet('10.0.0.0/29');
    const given: string[] = [];
    let last = 0;
    for (let i = 0; i < 5; i++) {
      const choice = chooseAddress(small, last, (ip) => given.includes(ip));
      if (!('ip' in choice)) throw new Error(choice.message);
      given.push(choice.ip);
      last = choice.number;
    }
    expect(given).toEqual(['10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.5', '10.0.0.6']);
    expect(chooseAddress(small, last, (ip) => given.includes(ip))).toEqual({
      message: 'failed to allocate for range 0: no IP addresses available in range set: 10.0.0.1-10.0.0.6',
    });
    // A released address is not used again until its turn comes.
    expect(chooseAddress(small, addressNumber('10.0.0.4'), (ip) => ip === '10.0.0.5')).toMatchObject({
      ip: '10.0.0.6',
    });
    expect(chooseAddress(small, addressNumber('10.0.0.6'), () => false)).toMatchObject({ ip: '10.0.0.2' });
  });
});

describe('routes', () => {
  const node = (name: string, podCIDR: string, address: string) =>
    ({
      metadata: { name },
      spec: { podCIDR },
      status: { addresses: [{ type: 'InternalIP', address }] },
    }) as unknown as Node;
  const routes = routesOf('c', [
    node('a', '10.244.1.0/24', '192.168.0.1'),
    node('b', '10.244.0.0/16', '192.168.0.2'),
    node('c', '', '192.168.0.3'),
  ]);

  test.each([
    ['10.244.1.7', 'c.node.a.network'],
    ['10.244.2.7', 'c.node.b.network'],
    ['192.168.0.3', 'c.node.c.network'],
    ['10.96.0.1', undefined],
  ])('to %s lead by %s, since the longest prefix wins', (ip, destination) => {
    expect(routeTo(routes, ip)).toBe(destination);
  });

  test('are shared by nodes that list the same, while one with an older list keeps its own', () => {
    const listed = (podCIDR: string, cluster = 'c') => routesOf(cluster, [node('a', podCIDR, '192.168.0.1')]);
    const old = listed('10.244.1.0/24');
    expect(listed('10.244.1.0/24').subnets).toBe(old.subnets);
    expect(routeTo(listed('10.244.2.0/24'), '10.244.1.7')).toBeUndefined();
    expect(routeTo(listed('10.244.2.0/24', 'd'), '10.244.2.7')).toBe('d.node.a.network');
    expect(routeTo(old, '10.244.1.7')).toBe('c.node.a.network');
  });
});

const endpoints = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((ip) => ({ ip, port: 80 }));

function rule(change: Partial<ForwardingRule>): ForwardingRule {
  const { key = 'default/web:', ...rest } = change;
  return {
    key,
    protocol: 'TCP',
    clusterIP: '10.96.0.10',
    port: 80,
    nodePort: 0,
    externalIPs: [],
    balancing: 'rr',
    affinitySeconds: 0,
    endpoints,
    ...rest,
  };
}

function tableOf(...set: ForwardingRule[]) {
  const table = emptyTable();
  applyRules(table, { replace: true, set, remove: [] });
  return table;
}

describe('the connections of a Service', () => {
  const stream = (...draws: number[]) => ({ random: () => draws.shift() ?? 0 });
  const picks = (port: ServicePort, clients: string[], now = 0) =>
    clients.map((client) => pickEndpoint(port, endpoints, client, now, stream())?.ip.at(-1)).join('');
  const portOf = (change: Partial<ForwardingRule>) => tableOf(rule(change)).ports.get('default/web:') as ServicePort;

  test('are balanced in turn with rr, at random with random, and by client with sh', () => {
    expect(picks(portOf({ balancing: 'rr' }), ['x', 'x', 'x', 'x'])).toBe('1231');
    const random = portOf({ balancing: 'random' });
    const drawn = [0, 0.34, 0.99].map((draw) => pickEndpoint(random, endpoints, 'x', 0, stream(draw))?.ip);
    expect(drawn).toEqual(['10.0.0.1', '10.0.0.2', '10.0.0.3']);
    const hashed = portOf({ balancing: 'sh' });
    expect(new Set(picks(hashed, ['a', 'a', 'a'])).size).toBe(1);
    expect(new Set(picks(hashed, ['a', 'b', 'c', 'd', 'e', 'f', 'g'])).size).toBeGreaterThan(1);
  });

  test('go to the endpoint with the fewest open connections with lc', () => {
    const table = tableOf(rule({ balancing: 'lc' }));
    const port = table.ports.get('default/web:') as ServicePort;
    const conntrack = emptyConntrack(limits);
    for (const flow of ['f1', 'f2', 'f3', 'f4']) {
      const endpoint = pickEndpoint(port, endpoints, 'x', 0, stream()) as { ip: string; port: number };
      open(conntrack, table, flow, endpoint, 0);
    }
    closeConnection(conntrack, table, 'f2', 0);
    expect(pickEndpoint(port, endpoints, 'x', 0, stream())?.ip).toBe('10.0.0.2');
  });

  test('of one client go to the same endpoint while it is active and the endpoint exists', () => {
    const port = portOf({ affinitySeconds: 10 });
    expect(picks(port, ['a', 'b', 'a', 'b'], 0)).toBe('1212');
    expect(picks(port, ['a'], 9_000)).toBe('1');
    expect(picks(port, ['a', 'b'], 18_000)).toBe('13');
    const left = endpoints.slice(1);
    expect(pickEndpoint(port, left, 'a', 18_500, stream())?.ip).not.toBe('10.0.0.1');
  });

  test('are forgotten if they are never answered', () => {
    const table = tableOf(rule({}));
    const conntrack = emptyConntrack(limits);
    trackConnection(conntrack, table, 'old', false, 0);
    trackConnection(conntrack, table, 'new', false, limits.endedMs);
    expect([...conntrack.unanswered.keys()]).toEqual(['new']);
  });

  test('fill the table of a node with 4 CPUs at 1,093 short ones a second', () => {
    const failsAt = (perSecond: number) => {
      const table = tableOf(rule({}));
      const conntrack = emptyConntrack(limits);
      for (let i = 0; i < perSecond * 200; i++) {
        const nowMs = (i * 1000) / perSecond;
        if (!trackConnection(conntrack, table, `f${i}`, true, nowMs)) return nowMs;
        closeConnection(conntrack, table, `f${i}`, nowMs);
      }
      return undefined;
    };
    expect(failsAt(1_080)).toBe(undefined);
    expect(failsAt(1_100)).toBeCloseTo((131_072 * 1000) / 1_100, -2);
  });

  test('go on in a full table, which drops new ones', () => {
    const table = tableOf(rule({}));
    const conntrack = emptyConntrack({ ...limits, entries: 2 });
    const track = (flow: string, nowMs: number) => trackConnection(conntrack, table, flow, true, nowMs);
    expect([track('a', 0), track('b', 0), track('c', 0), track('a', 0)]).toEqual([true, true, false, true]);
    closeConnection(conntrack, table, 'a', 0);
    expect([countEntries(conntrack), track('c', 119_000), track('c', 120_000)]).toEqual([2, false, true]);
  });
});

describe('the forwarding table', () => {
  test('keeps the state of a rule that is set again, and drops removed rules', () => {
    const table = tableOf(
      rule({ nodePort: 30080, externalIPs: ['1.2.3.4'] }),
      rule({ key: 'other', clusterIP: '10.96.0.11' }),
    );
    const port = table.ports.get('default/web:') as ServicePort;
    pickEndpoint(port, endpoints, 'x', 0, { random: () => 0 });
    applyRules(table, {
      replace: false,
      set: [rule({ nodePort: 30081, endpoints: endpoints.slice(0, 2) })],
      remove: ['other'],
    });
    expect(table.ports.get('default/web:')?.turn).toBe(1);
    expect([...table.byNodePort.keys()]).toEqual(['30081/TCP']);
    expect([...table.byAddress].map(([ip, ports]) => [ip, ports.map(({ rule }) => rule.port)])).toEqual([
      ['10.96.0.10', [80]],
    ]);
    applyRules(table, { replace: true, set: [], remove: [] });
    expect([table.ports.size, table.byAddress.size, table.byNodePort.size]).toEqual([0, 0, 0]);
  });
});

describe('a node’s network', () => {
  const input = { node: 'n1', nodeIP: '192.168.0.1', apiserver: 'c.master.apiserver', dns: 'c.master.dns' };
  const set = (config = {}) =>
    testActor(network, {
      address: 'c.node.n1.network',
      input: { ...input, config: { ...defaultsOf(flags), ...config } },
    });
  const allocation = { podUid: 'u', sandboxId: 's1', pause: 'c.node.n1.pod.u.pause', hostNetwork: false };
  const nodeChange = (podCIDR: string): InformerChanged['body'] => ({
    resource: 'nodes',
    changes: [{ type: 'ADDED', object: { metadata: { name: 'n1' }, spec: { podCIDR } } as unknown as Node }],
  });
  const packet = (ip: string, change: Partial<Packet> = {}): Packet => ({
    flow: 'f1',
    protocol: 'TCP',
    src: { ip: '203.0.113.7', port: 40000 },
    dst: { ip, port: 80 },
    origin: 'c.client.x',
    hops: 0,
    payload: { kind: 'request', method: 'GET', path: '/', host: ip, bytes: 1 },
    ...change,
  });

  test('refuses addresses with flannel’s message until the node has a subnet, which it reports to the runtime', () => {
    const s = set();
    expect(s.state).toMatchObject({ subnet: 'waiting' });
    s.ask<AddressAllocate>('address.allocate', allocation);
    expect(s.takeOne('address.refused').body.message).toContain(
      'open /run/flannel/subnet.env: no such file or directory',
    );
    s.ask<AddressAllocate>('address.allocate', { ...allocation, hostNetwork: true });
    s.advance(1);
    expect(s.takeOne('address.allocated').body).toEqual({ ip: '192.168.0.1', dns: 'c.node.n1.network' });
    s.send<InformerChanged>('informer.changed', nodeChange('10.244.7.0/24'));
    expect(s.state).toMatchObject({ subnet: 'leased' });
    expect(s.take('subnet.described')).toMatchObject([{ to: 'c.node.n1.runtime', body: { podCIDR: '10.244.7.0/24' } }]);
  });

  test('keeps its subnet and the addresses it has confirmed after a power failure', () => {
    const s = set();
    s.send<InformerChanged>('informer.changed', nodeChange('10.244.7.0/24'));
    s.advance(5);
    s.ask<AddressAllocate>('address.allocate', allocation);
    s.advance(5);
    expect(s.takeOne('address.allocated').body.ip).toBe('10.244.7.2');
    s.ask<AddressAllocate>('address.allocate', { ...allocation, sandboxId: 's2' });
    s.losePower();
    s.restart();
    expect(s.state).toMatchObject({ subnet: 'leased' });
    expect([...s.memory.pods.keys()]).toEqual(['10.244.7.2']);
    expect(s.take('rules.flushed')).toMatchObject([{ to: 'c.node.n1.kube-proxy' }]);
  });

  test('notifies kube-proxy of lost rules until the whole table is written', () => {
    const s = set();
    s.advance(60_000);
    // A network that starts for the first time has no rules to lose.
    expect(s.take('rules.flushed')).toEqual([]);
    s.restart();
    expect(s.take('rules.flushed')).toHaveLength(1);
    // A late change is not the whole table.
    s.ask<RulesApply>('rules.apply', { replace: false, set: [], remove: [] });
    s.advance(30_000);
    expect(s.take('rules.flushed')).toHaveLength(1);
    s.ask<RulesApply>('rules.apply', { replace: true, set: [], remove: [] });
    s.advance(60_000);
    expect(s.take('rules.flushed')).toEqual([]);
  });

  test('holds packets while it requests the routes, and cannot deliver them without an API server', () => {
    const s = set({ 'pod-cidr': '10.244.7.0/24' });
    s.send<PacketForward>('packet.forward', packet('10.244.8.2'), { from: 'c.client.x' });
    s.send<PacketForward>('packet.forward', packet('10.244.8.3', { flow: 'f2' }), { from: 'c.client.x' });
    expect(s.take('packet.forward')).toEqual([]);
    const refused = { status: { reason: 'Forbidden', code: 403 } } as RequestRefused['body'];
    s.answer<RequestRefused>(s.takeOne('object.list'), 'request.refused', refused);
    s.takeOne('endpoints.locate');
    s.advance(100);
    const resets = s.take('packet.forward');
    expect(resets.map(({ to, body }) => [to, body.payload.reason])).toEqual([
      ['c.client.x', 'unreachable'],
      ['c.client.x', 'unreachable'],
    ]);
    // It does not request the routes again for a while.
    s.send<PacketForward>('packet.forward', packet('10.244.8.2'), { from: 'c.client.x' });
    expect(s.take('object.list')).toEqual([]);
    expect(s.take('packet.forward')).toHaveLength(1);
  });

  test('learns the route for replies from incoming packets, as a bridge does', () => {
    const s = set({ 'pod-cidr': '10.244.7.0/24' });
    s.ask<AddressAllocate>('address.allocate', allocation);
    s.advance(5);
    const far = { origin: 'c.node.n2.pod.x.container.y', src: { ip: '10.244.8.9', port: 5 }, hops: 1 };
    s.send<PacketForward>('packet.forward', packet('10.244.7.2', far), { from: 'c.node.n2.network' });
    const [incoming] = s.take('packet.forward');
    expect(incoming?.to).toBe('c.node.n1.pod.u.pause');
    const { src, dst, ...rest } = (incoming as ReceivedMessage).body as Packet;
    const reply: Packet = {
      ...rest,
      src: dst,
      dst: src,
      hops: 0,
      payload: { kind: 'response', status: 200, bytes: 1 },
    };
    s.send<PacketForward>('packet.forward', reply, { from: 'c.node.n1.pod.u.pause' });
    expect(s.take('packet.forward')).toMatchObject([{ to: 'c.node.n2.network', body: { hops: 1 } }]);
  });

  test('drops packets that have passed too many routers', () => {
    const s = set({ 'pod-cidr': '10.244.7.0/24' });
    s.send<PacketForward>('packet.forward', packet('10.244.7.2', { hops: 16 }), { from: 'c.node.n2.network' });
    expect(s.take('packet.forward')).toEqual([]);
  });
});
