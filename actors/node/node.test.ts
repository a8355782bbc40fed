/** Tests of a node without a kubelet: runtime, pause and app containers, network and registry together. */

import { describe, expect, test } from 'vitest';
import { noLatency } from '../../engine/core/latency.ts';
import { Engine } from '../../engine/engine.ts';
import type { AnyEvent } from '../../protocol/actor.ts';
import type { Message } from '../../protocol/message.ts';
import { instant, rule, TestNodes, type TestNodesOptions } from './testing/world.ts';

/** Creates a world of nodes. */
const createWorld = (options?: TestNodesOptions) =>
  new TestNodes((scene) => new Engine({ ...scene, latency: noLatency }), options);

describe('a pod', () => {
  test('gets the first address after the gateway, and the next pod gets the next one', () => {
    const world = createWorld();
    expect(world.runSandbox('a').ip).toBe('10.244.1.2');
    expect(world.runSandbox('b').ip).toBe('10.244.1.3');
  });

  test('replies on the port that its container listens on, and refuses connections to others', () => {
    const world = createWorld();
    const { ip } = world.startPod('a');
    expect(world.sendRequest(ip, 80).answer).toBe(200);
    expect(world.sendRequest(ip, 81).answer).toBe('refused');
    expect(world.sendRequest('10.244.1.99', 80).answer).toBe('unreachable');
  });

  test('with two containers lets them reach each other on localhost', () => {
    const world = createWorld();
    const { sandboxId, ip } = world.runSandbox('a');
    const backend = { name: 'backend', ports: [{ containerPort: 6379 }] };
    const frontend = {
      name: 'frontend',
      ports: [{ containerPort: 80 }],
      workload: { ...instant, dependencies: [{ target: 'localhost:6379' }] },
    };
    const backendId = world.startContainer(sandboxId, backend);
    world.startContainer(sandboxId, frontend);
    world.engine.runFor(1000);
    expect(world.sendRequest(ip, 80).answer).toBe(200);
    world.requestRuntime('container.stop', { containerId: backendId, timeoutSeconds: 1 });
    expect(world.sendRequest(ip, 80).answer).toBe(502);
  });

  test('with two containers on one port ends the second one, since the address is in use', () => {
    const world = createWorld();
    const { sandboxId } = world.startPod('a');
    const second = world.startContainer(sandboxId, { name: 'second', ports: [{ containerPort: 80 }] });
    world.engine.runFor(1000);
    expect(world.containerStatus(second)).toMatchObject({
      state: 'exited',
      exitCode: 1,
      reason: 'Error',
      message: 'listen tcp :80: bind: address already in use',
    });
  });

  test('reaches another Service by name, and fails with 502 if there is none', () => {
    const world = createWorld();
    const redis = world.startPod('redis', { ports: [{ containerPort: 6379 }] });
    world.addDnsName('redis-master', '10.96.0.20');
    const endpoints = [{ ip: redis.ip, port: 6379 }];
    world.applyRules('n1', rule('default/redis-master:', { clusterIP: '10.96.0.20', port: 6379, endpoints }));
    const dependencies = [{ target: 'redis-master:6379' }];
    const { ip } = world.startPod('web', { workload: { ...instant, dependencies } });
    expect(world.sendRequest(ip, 80).answer).toBe(200);
    const lost = world.startPod('lost', { workload: { ...instant, dependencies: [{ target: 'nobody:1' }] } });
    expect(world.sendRequest(lost.ip, 80).answer).toBe(502);
  });

  test('waits for a Service that does not answer until its timeout', () => {
    const world = createWorld();
    world.startPod('redis', { ports: [{ containerPort: 6379 }] });
    world.engine.inject('c.node.n1.pod.redis.container.web', 'container.hang', undefined);
    const dependencies = [{ target: '10.244.1.2:6379', timeoutMs: 300 }];
    const { ip } = world.startPod('web', { workload: { ...instant, dependencies } });
    expect(world.sendRequest(ip, 80)).toMatchObject({ answer: 502, tookMs: 300 });
  });
});

describe('a dead pause container', () => {
  test('takes down the pod’s network, and the runtime reports the sandbox as not ready', () => {
    const world = createWorld();
    const { sandboxId, ip, containerId } = world.startPod('a');
    world.kubelet.open<Message>('c.node.n1.runtime', 'runtime.watch', undefined);
    world.engine.runFor(0);
    world.engine.crash('c.node.n1.pod.a.pause');
    world.engine.runFor(10);
    expect(world.kubelet.takeReceived('sandbox.changed').map(({ body }) => body)).toMatchObject([
      { sandboxId, state: 'not-ready' },
    ]);
    expect(world.sendRequest(ip, 80).answer).toBe('none');
    expect(world.containerStatus(containerId).state).toBe('running');
  });

  test('can be replaced in another sandbox after the first one was stopped', () => {
    const world = createWorld();
    const { sandboxId, ip, containerId } = world.startPod('a');
    world.engine.crash('c.node.n1.pod.a.pause');
    world.engine.runFor(10);
    expect(world.requestRuntime('sandbox.stop', { sandboxId }).type).toBe('sandbox.stopped');
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 137 });
    const second = world.runSandbox('a', { attempt: 1 });
    expect(second.ip).not.toBe(ip);
    world.startContainer(second.sandboxId, { attempt: 1, ports: [{ containerPort: 80 }] });
    world.engine.runFor(1000);
    expect(world.sendRequest(second.ip, 80).answer).toBe(200);
    expect(world.sendRequest(ip, 80).answer).toBe('none');
  });
});

describe('messages that are lost, duplicated and late', () => {
  test.each([1, 2, 3, 4, 5])(
    'do not stop a pod from starting, serving and ending without a trace (seed %i)',
    (seed) => {
      const world = createWorld({ seed });
      const pods = 'c.node.n1.>';
      const lossy = [
        world.engine.addMessageFault({ from: pods, probability: 0.2 }, 'drop'),
        world.engine.addMessageFault({ from: pods, probability: 0.1 }, { duplicateAfterMs: 40 }),
        world.engine.addMessageFault({ from: pods, probability: 0.1 }, { duplicateAfterMs: 300_000 }),
        world.engine.addMessageFault({ from: pods, probability: 0.2 }, { delayMs: 300, isOvertaken: true }),
      ];
      const made = Array.from({ length: 10 }, (_, i) =>
        world.startPod(`p${i}`, { command: i % 2 ? ['sleep', '20'] : [] }),
      );
      world.engine.runFor(120_000);
      for (const fault of lossy) expect(fault.heal()).toBeGreaterThan(5);
      for (const [i, { ip, containerId }] of made.entries()) {
        if (i % 2) expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 0 });
        else expect(world.sendRequest(ip, 80).answer).toBe(200);
      }
      world.engine.addMessageFault({ from: pods, probability: 0.2, count: 100 }, 'drop');
      for (const { sandboxId } of made)
        expect(world.requestRuntime('sandbox.remove', { sandboxId }).type).toBe('sandbox.removed');
      world.engine.runFor(400_000);
      expect(world.requestRuntime('runtime.list', {}).body).toEqual({ sandboxes: [], containers: [] });
      expect(world.engine.actors('c.node.n1.pod.>').filter((address) => !address.endsWith('kubelet'))).toEqual([]);
      const network = (world.engine.inspectActor('c.node.n1.network') as AnyEvent).state;
      expect([network.attachments.size, network.pods.size]).toEqual([0, 0]);
    },
  );
});
