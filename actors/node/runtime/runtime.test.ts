/** Tests of a node's container runtime: recovery, image pulls, resource usage and reports. */

import { describe, expect, test } from 'vitest';
import { noLatency } from '../../../engine/core/latency.ts';
import { Engine } from '../../../engine/engine.ts';
import type { AnyEvent } from '../../../protocol/actor.ts';
import type { RegistryImage } from '../../../protocol/container-program.ts';
import type { Message } from '../../../protocol/message.ts';
import { instant, TestNodes, type TestNodesOptions } from '../testing/world.ts';

/** Creates a world of nodes. */
const createWorld = (options?: TestNodesOptions) =>
  new TestNodes((scene) => new Engine({ ...scene, latency: noLatency }), options);

describe('a runtime', () => {
  test('does not affect containers by a crash, and finds out after its restart which ended meanwhile', () => {
    const world = createWorld();
    const { ip, containerId } = world.startPod('a');
    const { sandboxId } = world.runSandbox('b');
    const short = world.startContainer(sandboxId, { command: ['sh', '-c', 'sleep 5; exit 7'] });
    world.engine.crash('c.node.n1.runtime');
    world.engine.runFor(10_000);
    expect(world.sendRequest(ip, 80).answer).toBe(200);
    world.engine.restart('c.node.n1.runtime');
    world.engine.runFor(100);
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'running' });
    expect(world.containerStatus(short)).toMatchObject({ state: 'exited', exitCode: 7 });
    const { sandboxes } = world.requestRuntime('runtime.list', {}).body;
    expect(sandboxes.map((one: AnyEvent) => one.state)).toEqual(['ready', 'ready']);
  });

  test('counts a container as started even if only its exit was reported', () => {
    // The kubelet must not be told that the container could not be run.
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    world.engine.addMessageFault({ type: 'process.started', from: 'c.node.n1.pod.a.container.web' }, 'drop');
    const containerId = world.startContainer(sandboxId, { command: ['sh', '-c', 'sleep 3; exit 7'] });
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 7 });
  });

  test('finds everything dead after a power failure', () => {
    const world = createWorld();
    const { sandboxId, containerId } = world.startPod('a');
    world.engine.powerOff('n1');
    world.engine.runFor(1000);
    world.engine.powerOn('n1');
    world.engine.runFor(1000);
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 255, reason: 'Unknown' });
    expect(world.requestRuntime('runtime.list', {}).body.sandboxes).toMatchObject([{ sandboxId, state: 'not-ready' }]);
    expect(world.requestRuntime('sandbox.remove', { sandboxId }).type).toBe('sandbox.removed');
    expect(world.runSandbox('a', { attempt: 1 }).ip).toBe('10.244.1.3');
  });

  test('finds everything dead after a power failure even if replies are lost', () => {
    // A pause container counted as alive if its refusal was lost. Containers were then created without a network.
    const world = createWorld();
    const { sandboxId, containerId } = world.startPod('a');
    world.engine.powerOff('n1');
    world.engine.addMessageFault({ type: 'process.inspect' }, 'drop');
    world.engine.powerOn('n1');
    world.engine.runFor(11_000);
    const { body } = world.requestRuntime('runtime.list', {});
    expect(body.sandboxes).toMatchObject([{ sandboxId, state: 'not-ready' }]);
    expect(body.containers).toMatchObject([{ containerId, state: 'exited', exitCode: 255, reason: 'Unknown' }]);
  });

  test('repeats its request for the subnet after a restart until it gets a reply', () => {
    // The requests must go on after two are lost, or the node would stay NotReady for ever.
    const world = createWorld();
    world.engine.addMessageFault({ type: 'subnet.describe', count: 3 }, 'drop');
    world.engine.restart('c.node.n1.runtime');
    world.engine.runFor(30_000);
    const user = world.engine.addExternalActor('c.client.user');
    user.open<Message>('c.node.n1.runtime', 'runtime.watch', undefined);
    world.engine.runFor(100);
    expect(user.takeReceived('runtime.changed')).toMatchObject([{ body: { network: { status: true } } }]);
  });

  test('finishes a sandbox that was being created when it died, even if the pause container’s reply is lost', () => {
    // It was neither finished nor removed, so the pod could never get another one: "already exists".
    const world = createWorld({ runtime: { 'sandbox-setup': 500 } });
    const config = { podUid: 'a', name: 'a', namespace: 'default', attempt: 0, hostNetwork: false, hostname: 'a' };
    world.engine.addExternalActor('c.client.user').request<Message>('c.node.n1.runtime', 'sandbox.run', config);
    const isBorn = () => world.engine.actors('c.node.n1.pod.a.pause').length > 0;
    expect(world.engine.runUntil(isBorn, { withinMs: 5000 })).toBe(true);
    world.engine.crash('c.node.n1.runtime');
    const lost = world.engine.addMessageFault({ type: 'process.inspect' }, 'drop');
    world.engine.restart('c.node.n1.runtime');
    world.engine.runFor(11_000);
    lost.heal();
    world.engine.runFor(1000);
    expect(world.requestRuntime('runtime.list', {}).body.sandboxes).toMatchObject([{ podUid: 'a', state: 'ready' }]);
  });

  test('replaces a container that was created and never started when the next attempt comes', () => {
    // If a kubelet died between the two requests, the container could never be started again: its name was "reserved".
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    const container = { name: 'web', attempt: 0, image: 'web:1', env: {}, ports: [], resources: {} };
    world.requestRuntime('image.pull', { image: container.image });
    const first = world.requestRuntime('container.create', { sandboxId, container }).body.containerId;
    const containerId = world.startContainer(sandboxId, { ...container, attempt: 1 });
    world.engine.runFor(1000);
    expect(world.requestRuntime('container.remove', { containerId: first }).type).toBe('container.removed');
    expect(world.requestRuntime('runtime.list', {}).body.containers).toMatchObject([
      { containerId, attempt: 1, state: 'running' },
    ]);
  });

  test('that died while it created a container finishes that after its restart, and can start the container', () => {
    // The container had never run but was reported as ended with "Unknown" and 255, which counted as a restart.
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    const container = { name: 'web', attempt: 0, image: 'web:1', env: {}, ports: [], resources: {} };
    world.requestRuntime('image.pull', { image: container.image });
    const user = world.engine.addExternalActor('c.client.user');
    user.request<Message>('c.node.n1.runtime', 'container.create', { sandboxId, container });
    const isWritten = () =>
      Object.keys(world.engine.inspectActor('c.node.n1.runtime')?.disk ?? {}).some((file) =>
        file.startsWith('container/'),
      );
    expect(world.engine.runUntil(isWritten, { withinMs: 1000 })).toBe(true);
    world.engine.crash('c.node.n1.runtime');
    expect(world.engine.actors('c.node.n1.pod.a.container.web')).toEqual([]);

    world.engine.restart('c.node.n1.runtime');
    world.engine.runFor(100);
    const { containers } = world.requestRuntime('runtime.list', {}).body;
    expect(containers).toMatchObject([{ name: 'web', attempt: 0, state: 'created', exitCode: 0 }]);
    const { containerId } = world.requestRuntime('container.create', { sandboxId, container }).body;
    expect(containerId).toBe(containers[0].containerId);
    expect(world.requestRuntime('container.start', { containerId }).type).toBe('container.started');
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'running' });
  });

  test('reports a crashed container as killed', () => {
    const world = createWorld();
    const { containerId } = world.startPod('a');
    world.engine.crash('c.node.n1.pod.a.container.web');
    world.engine.runFor(100);
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 137, reason: 'Error' });
  });

  test('reports containerd’s messages if an image cannot be pulled', () => {
    const images: RegistryImage[] = [
      { image: 'nowhere', failure: 'not-found' },
      { image: 'secret/*', failure: 'unauthorized' },
    ];
    const world = createWorld({ images });
    expect(world.requestRuntime('image.pull', { image: 'nowhere:1' }).body).toEqual({
      code: 'ErrImagePull',
      message:
        'rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/nowhere:1": ' +
        'failed to resolve reference "docker.io/library/nowhere:1": docker.io/library/nowhere:1: not found',
    });
    expect(world.requestRuntime('image.pull', { image: 'secret/x' }).body.message).toContain('pull access denied');
    world.engine.inject('c.registry', 'registry.fail', { how: 'silent' });
    expect(world.requestRuntime('image.pull', { image: 'other' }).body.message).toContain(
      'dial tcp registry-1.docker.io:443: i/o timeout',
    );
    world.engine.inject('c.registry', 'registry.recover', undefined);
    expect(world.requestRuntime('image.pull', { image: 'other' }).type).toBe('image.pulled');
  });

  test('pulls an image once for all requests, and replies at once later', () => {
    const world = createWorld();
    const fetched = world.engine.countByType();
    const count = () => fetched.get('layers.fetch') ?? 0;
    const sent = [1, 2, 3].map(() =>
      world.kubelet.request<Message>('c.node.n1.runtime', 'image.pull', { image: 'big' }),
    );
    world.engine.runFor(5000);
    expect(world.kubelet.takeReceived('image.pulled').map(({ request }) => request)).toEqual(sent);
    expect(count()).toBe(1);
    const before = world.engine.now();
    world.requestRuntime('image.pull', { image: 'big' });
    expect(world.engine.now() - before).toBe(200);
    expect(count()).toBe(1);
  });

  test('lists its images by digest and by tag, also after a restart', () => {
    const world = createWorld();
    const { imageId } = world.requestRuntime('image.pull', { image: 'big' }).body;
    const { images } = world.requestRuntime('image.list', undefined).body;
    expect(images).toEqual([
      {
        names: [`docker.io/library/big@${imageId}`, 'docker.io/library/big:latest'],
        sizeBytes: expect.any(Number),
      },
    ]);
    world.engine.crash('c.node.n1.runtime');
    world.engine.restart('c.node.n1.runtime');
    world.engine.runFor(100);
    expect(world.requestRuntime('image.list', undefined).body.images).toEqual(images);
  });

  test('reports the containers’ resource usage', () => {
    const world = createWorld();
    const { containerId } = world.startPod('a', { workload: { ...instant, memoryBytes: 30e6, idleCpuMilli: 7 } });
    expect(world.requestRuntime('runtime.stats', {}).body.containers).toMatchObject([
      { containerId, podUid: 'a', name: 'web', cpuMilli: 7, usedCpuMs: 7, memoryBytes: 30e6 },
    ]);
  });

  test('kills the container with the highest score when the node has no memory left', () => {
    const world = createWorld({ runtime: { 'memory-capacity': 1e9 } });
    const modest = world.startPod('a', { workload: { ...instant, memoryBytes: 500e6 }, oomScoreAdj: -997 });
    const greedy = world.startPod('b', {
      workload: { ...instant, memoryBytes: 100e6, memoryGrowthBytesPerSecond: 100e6 },
      oomScoreAdj: 1000,
    });
    world.engine.runFor(3_000);
    expect(world.containerStatus(greedy.containerId).state).toBe('running');
    world.engine.runFor(2_000);
    expect(world.containerStatus(greedy.containerId)).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
    expect(world.containerStatus(modest.containerId).state).toBe('running');
  });

  test('lets a program start up before it kills it for its memory', () => {
    const world = createWorld({ runtime: { 'memory-capacity': 1e9 } });
    const { containerId } = world.startPod('a', { workload: { startupMs: 10_000, memoryBytes: 2e9 } });
    world.engine.runFor(8000);
    expect(world.containerStatus(containerId).state).toBe('running');
    world.engine.runFor(2000);
    expect(world.containerStatus(containerId)).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
  });

  test('kills at the limit of all pods, while the node has memory left', () => {
    const world = createWorld();
    world.kubelet.open<Message>('c.node.n1.runtime', 'runtime.watch', { capacityBytes: 2e9, podsBytes: 1e9 });
    const { containerId } = world.startPod('a', { workload: { ...instant, memoryBytes: 999e6 } });
    const next = world.startPod('b', { workload: { ...instant, memoryBytes: 2e6 } });
    world.engine.runFor(100);
    expect(world.containerStatus(containerId)).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
    expect(world.containerStatus(next.containerId).state).toBe('running');
  });

  test('tells the kubelet once each time that the node’s memory gets short', () => {
    const world = createWorld({ runtime: { 'memory-capacity': 1e9 } });
    world.kubelet.open<Message>('c.node.n1.runtime', 'runtime.watch', { capacityBytes: 1e9, thresholdBytes: 100e6 });
    const { containerId } = world.startPod('a', {
      workload: { ...instant, memoryBytes: 500e6, memoryGrowthBytesPerSecond: 10e6 },
    });
    world.engine.runFor(38_000);
    expect(world.kubelet.takeReceived('memory.pressured')).toEqual([]);
    world.engine.runFor(3_000);
    const [short] = world.kubelet.takeReceived('memory.pressured');
    expect((short as AnyEvent).body.availableBytes).toBeLessThan(100e6);
    expect(world.requestRuntime('runtime.stats', {}).body.observations['memory.available'].capacity).toBe(1e9);
    world.requestRuntime('container.stop', { containerId, timeoutSeconds: 1 });
    world.engine.runFor(60_000);
    expect(world.kubelet.takeReceived('memory.pressured')).toEqual([]);
    world.startPod('b', { workload: { ...instant, memoryBytes: 950e6 } });
    expect(world.kubelet.takeReceived('memory.pressured')).toHaveLength(1);
  });
});
