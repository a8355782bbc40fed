/** Tests of packets between pods, Services and the world outside. */

import { describe, expect, test } from 'vitest';
import { noLatency } from '../../../engine/core/latency.ts';
import { Engine } from '../../../engine/engine.ts';
import type { ForwardingRule, RulesApply } from '../../../protocol/messages/forwarding-rules.ts';
import { instant, rule, TestNodes, type TestNodesOptions } from '../testing/world.ts';

/** Creates a world of nodes. */
const createWorld = (options?: TestNodesOptions) =>
  new TestNodes((scene) => new Engine({ ...scene, latency: noLatency }), options);

describe('the network', () => {
  const service = (change: Partial<ForwardingRule>) => rule('default/web:http', change);

  test('carries packets between pods of two nodes, except when the nodes are partitioned', () => {
    const world = createWorld({ nodes: 2 });
    const { ip } = world.startPod('a', {}, 'n2');
    expect(ip).toBe('10.244.2.2');
    expect(world.sendRequest(ip, 80, { node: 'n1' }).answer).toBe(200);
    expect(world.sendRequest('10.244.9.9', 80, { node: 'n1' }).answer).toBe('unreachable');
    const cut = world.engine.cut('n1', 'n2');
    expect(world.sendRequest(ip, 80, { node: 'n1' }).answer).toBe('none');
    cut.heal();
    expect(world.sendRequest(ip, 80, { node: 'n1' }).answer).toBe(200);
  });

  test('sends packets for a Service to its endpoints, and replies come from the Service’s address', () => {
    const world = createWorld({ nodes: 2 });
    const a = world.startPod('a');
    const b = world.startPod('b', {}, 'n2');
    const endpoints = [a, b].map(({ ip }) => ({ ip, port: 80 }));
    world.applyRules('n1', service({ endpoints, balancing: 'rr' }));
    for (let i = 0; i < 4; i++) {
      const { answer, packet } = world.sendRequest('10.96.0.10', 80);
      expect(answer).toBe(200);
      expect(packet).toMatchObject({ src: { ip: '10.96.0.10', port: 80 }, dst: { ip: '203.0.113.7', port: 40000 } });
      expect(packet).not.toHaveProperty('via');
    }
    world.applyRules('n1', service({ endpoints: [] }));
    expect(world.sendRequest('10.96.0.10', 80).answer).toBe('refused');
  });

  test('ignores an older write of the forwarding table that comes late', () => {
    const world = createWorld();
    const { ip } = world.startPod('a');
    const { engine, kubelet } = world;
    const write = (endpoints: ForwardingRule['endpoints']) =>
      kubelet.send<RulesApply>('c.node.n1.network', 'rules.apply', {
        replace: true,
        set: [service({ endpoints })],
        remove: [],
      });
    const slow = engine.addMessageFault({ type: 'rules.apply' }, { delayMs: 5000, isOvertaken: true });
    write([]);
    slow.heal();
    write([{ ip, port: 80 }]);
    engine.runFor(10_000);
    expect(world.sendRequest('10.96.0.10', 80).answer).toBe(200);
  });

  test('opens a node port on every node, for pods on any node', () => {
    const world = createWorld({ nodes: 3 });
    const { ip } = world.startPod('a', {}, 'n2');
    const nodePort = service({ nodePort: 30080, endpoints: [{ ip, port: 80 }] });
    for (const node of ['n1', 'n2', 'n3']) world.applyRules(node, nodePort);
    for (const node of [1, 2, 3]) {
      const { answer, packet } = world.sendRequest(`192.168.0.${node}`, 30080, { node: `n${node}` });
      expect(answer).toBe(200);
      expect(packet?.src).toEqual({ ip: `192.168.0.${node}`, port: 30080 });
    }
    // The pod sees the address of the node that forwarded the connection, since the reply passes it again.
    const sources = world.collectSources(() => world.sendRequest('192.168.0.3', 30080, { node: 'n3' }));
    expect(sources).toEqual(['192.168.0.3']);
    // The client is behind another node's network.
    expect(world.sendRequest('192.168.0.3', 30080, { node: 'n1' }).answer).toBe(200);
    expect(world.sendRequest('192.168.0.3', 30081, { node: 'n3' }).answer).toBe('refused');
  });

  test('keeps a client at its endpoint during its session affinity', () => {
    const world = createWorld();
    const pods = ['a', 'b', 'c', 'd'].map((uid) => world.startPod(uid));
    const endpoints = pods.map(({ ip }) => ({ ip, port: 80 }));
    world.applyRules('n1', service({ endpoints, balancing: 'rr', affinitySeconds: 10 }));
    const seen = new Set<string>();
    const watch = world.engine.record({
      delivered: (message) => {
        if (message.type === 'packet.forward' && message.to.endsWith('.container.web')) seen.add(message.to);
      },
    });
    for (let i = 0; i < 8; i++) world.sendRequest('10.96.0.10', 80, { from: '203.0.113.1' });
    expect(seen.size).toBe(1);
    world.engine.runFor(11_000);
    world.sendRequest('10.96.0.10', 80, { from: '203.0.113.1' });
    expect(seen.size).toBe(2);
    watch();
  });

  test('keeps external traffic on the node with policy Local, and drops it if there is no local endpoint', () => {
    const world = createWorld({ nodes: 2 });
    const { ip } = world.startPod('a', {}, 'n2');
    const endpoints = [{ ip, port: 80 }];
    world.applyRules('n1', service({ nodePort: 30080, endpoints, localEndpoints: [] }));
    world.applyRules('n2', service({ nodePort: 30080, endpoints, localEndpoints: endpoints }));
    expect(world.sendRequest('192.168.0.1', 30080, { node: 'n1' }).answer).toBe('none');
    // With policy Local the pod sees the client's address.
    const sources = world.collectSources(() => {
      expect(world.sendRequest('192.168.0.2', 30080, { node: 'n2' }).answer).toBe(200);
    });
    expect(sources).toEqual(['203.0.113.7']);
  });

  test('connects a pod to itself if it is an endpoint of its own Service', () => {
    const world = createWorld();
    world.addDnsName('backend', '10.96.0.10');
    const { sandboxId, ip } = world.startPod('a', {
      workload: { ...instant, dependencies: [{ target: 'backend' }] },
    });
    world.startContainer(sandboxId, { name: 'backend', ports: [{ containerPort: 8080 }] });
    world.applyRules('n1', service({ endpoints: [{ ip, port: 8080 }] }));
    world.engine.runFor(1000);
    expect(world.sendRequest(ip, 80).answer).toBe(200);
  });

  test('forwards the node’s ports to pods on the host network and to pods with host ports', () => {
    const world = createWorld();
    const host = world.runSandbox('host', { hostNetwork: true });
    expect(host.ip).toBe('192.168.0.1');
    world.startContainer(host.sandboxId, { ports: [{ containerPort: 9100 }] });
    const { sandboxId } = world.startPod('mapped', { ports: [{ containerPort: 80, hostPort: 8080 }] });
    world.engine.runFor(1000);
    expect(world.sendRequest('192.168.0.1', 9100).answer).toBe(200);
    expect(world.sendRequest('192.168.0.1', 8080)).toMatchObject({ answer: 200, packet: { src: { port: 8080 } } });
    world.requestRuntime('sandbox.stop', { sandboxId });
    expect(world.sendRequest('192.168.0.1', 8080).answer).toBe('refused');
  });

  test('does not assign an address twice after a crash', () => {
    const world = createWorld();
    expect(world.runSandbox('a').ip).toBe('10.244.1.2');
    world.engine.crash('c.node.n1.network');
    world.engine.restart('c.node.n1.network');
    world.engine.runFor(100);
    expect(world.runSandbox('b').ip).toBe('10.244.1.3');
  });

  test('reports when its subnet is used up', () => {
    const world = createWorld();
    for (let i = 0; i < 253; i++) world.runSandbox(`p${i}`);
    const config = { podUid: 'x', name: 'x', namespace: 'default', attempt: 0, hostNetwork: false, hostname: 'x' };
    expect(world.requestRuntime('sandbox.run', config).body.message).toContain(
      'plugin type="flannel" failed (add): failed to delegate add: failed to allocate for range 0: ' +
        'no IP addresses available in range set: 10.244.1.1-10.244.1.254',
    );
  });
});
