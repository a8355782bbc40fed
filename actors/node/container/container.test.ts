/** Tests of containers on a node: how they end, which resources they use, and how they respond. */

import { describe, expect, test } from 'vitest';
import { noLatency } from '../../../engine/core/latency.ts';
import { Engine } from '../../../engine/engine.ts';
import type { Message } from '../../../protocol/message.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { instant, TestNodes, type TestNodesOptions } from '../testing/world.ts';

/** Creates a world of nodes. */
const createWorld = (options?: TestNodesOptions) =>
  new TestNodes((scene) => new Engine({ ...scene, latency: noLatency }), options);

describe('a container', () => {
  test('ends when its command ends', () => {
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    const id = world.startContainer(sandboxId, { command: ['sh', '-c', 'sleep 5; exit 3'] });
    world.engine.runFor(4900);
    expect(world.containerStatus(id).state).toBe('running');
    world.engine.runFor(200);
    expect(world.containerStatus(id)).toMatchObject({ state: 'exited', exitCode: 3, reason: 'Error' });
    const { startedAt, finishedAt } = world.containerStatus(id);
    expect(finishedAt - startedAt).toBe(5000);
  });

  test('with only a busybox image completes at once', () => {
    const world = createWorld({ images: [] });
    const { sandboxId } = world.runSandbox('a');
    const id = world.startContainer(sandboxId, { image: 'busybox' });
    world.engine.runFor(1000);
    expect(world.containerStatus(id)).toMatchObject({ state: 'exited', exitCode: 0, reason: 'Completed' });
  });

  test('with a memory leak is killed at the moment its memory exceeds the limit', () => {
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    const workload = { ...instant, memoryBytes: 50e6, memoryGrowthBytesPerSecond: 10e6 };
    const id = world.startContainer(sandboxId, { workload, resources: { memoryLimitBytes: 100e6 } });
    world.engine.runFor(4990);
    expect(world.containerStatus(id).state).toBe('running');
    world.engine.runFor(120);
    expect(world.containerStatus(id)).toMatchObject({ state: 'exited', exitCode: 137, reason: 'OOMKilled' });
  });

  test('is killed under load if its requests need more memory than its limit', () => {
    const world = createWorld();
    const workload = { ...instant, latencyMs: 5000, memoryBytes: 50e6, memoryBytesPerRequest: 20e6 };
    const { ip, containerId } = world.startPod('a', { workload, resources: { memoryLimitBytes: 100e6 } });
    const client = world.engine.addExternalActor('c.client.load');
    for (let i = 0; i < 3; i++) {
      client.send<Message>('c.node.n1.network', 'packet.forward', {
        flow: `load${i}`,
        protocol: 'TCP',
        src: { ip: '203.0.113.9', port: 4000 + i },
        dst: { ip, port: 80 },
        origin: 'c.client.load',
        hops: 0,
        payload: { kind: 'request', method: 'GET', path: '/', host: ip, bytes: 1 },
      });
    }
    world.engine.runFor(100);
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 137, reason: 'OOMKilled' });
    // The kernel resets the connections of a dead process.
    expect(client.received.map(({ body }) => (body as Packet).payload.kind)).toEqual(['reset', 'reset', 'reset']);
  });

  test('is stopped only when it has used up its limit for the present 100 ms', () => {
    const world = createWorld();
    const workload = { ...instant, idleCpuMilli: 0, cpuMsPerRequest: 40 };
    const fullCpu = world.startPod('whole', { workload, resources: { cpuLimitMilli: 1000 } });
    const half = world.startPod('half', { workload, resources: { cpuLimitMilli: 500 } });
    const tenth = world.startPod('tenth', { workload, resources: { cpuLimitMilli: 100 } });
    expect(world.sendRequest(fullCpu.ip, 80).tookMs).toBe(40);
    expect(world.sendRequest(half.ip, 80).tookMs).toBe(40);
    // The request comes somewhere in a period: three more begin until it is done.
    const { tookMs } = world.sendRequest(tenth.ip, 80);
    expect(tookMs).toBeGreaterThan(210);
    expect(tookMs).toBeLessThan(310);
  });

  test('that computes ends after its CPU time, which takes longer under a limit', () => {
    const world = createWorld();
    const workload = { ...instant, startupMs: 0, idleCpuMilli: 0, taskCpuMs: 1000, exitCode: 3 };
    const { sandboxId } = world.runSandbox('a');
    const free = world.startContainer(sandboxId, { name: 'free', workload });
    const limited = world.startContainer(sandboxId, { name: 'slow', workload, resources: { cpuLimitMilli: 250 } });
    world.engine.runFor(10_000);
    for (const [id, ms] of [
      [free, 1000],
      [limited, 3925],
    ] as const) {
      const { startedAt, finishedAt, exitCode } = world.containerStatus(id);
      expect(exitCode).toBe(3);
      expect(finishedAt - startedAt).toBeCloseTo(ms, 0);
    }
  });

  test('that hangs only accepts connections, and only SIGKILL ends it', () => {
    const world = createWorld();
    const { ip, containerId } = world.startPod('a');
    world.engine.inject('c.node.n1.pod.a.container.web', 'container.hang', undefined);
    expect(world.sendRequest(ip, 80).answer).toBe('none');
    expect(world.sendRequest(ip, 80, { method: 'CONNECT' }).answer).toBe(200);
    world.engine.inject('c.node.n1.pod.a.container.web', 'container.resume', undefined);
    expect(world.sendRequest(ip, 80).answer).toBe(200);
    world.engine.inject('c.node.n1.pod.a.container.web', 'container.hang', undefined);
    const before = world.engine.now();
    const stopped = world.requestRuntime('container.stop', { containerId, timeoutSeconds: 30 });
    expect(stopped.body).toMatchObject({ exitCode: 137, reason: 'Error' });
    expect(stopped.body.finishedAt - before).toBe(30_000);
  });

  test('ends well if it handles SIGTERM, while a plain sleep has to be killed', () => {
    const world = createWorld();
    const { containerId } = world.startPod('a');
    expect(world.requestRuntime('container.stop', { containerId, timeoutSeconds: 30 }).body).toMatchObject({
      exitCode: 0,
    });
    const sleeping = world.startPod('b', { command: ['sleep', '3600'] });
    const { body } = world.requestRuntime('container.stop', { containerId: sleeping.containerId, timeoutSeconds: 2 });
    expect(body.exitCode).toBe(137);
  });

  test('answers exec probes from its current files', () => {
    const world = createWorld();
    const script = 'touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600';
    const { containerId } = world.startPod('a', { image: 'busybox', args: ['/bin/sh', '-c', script] });
    const exec = (command: string[]) =>
      world.requestRuntime('container.exec', { containerId, command, timeoutSeconds: 1 }).body;
    expect(exec(['cat', '/tmp/healthy'])).toMatchObject({ exitCode: 0 });
    world.engine.runFor(30_000);
    expect(exec(['cat', '/tmp/healthy'])).toEqual({
      exitCode: 1,
      output: "cat: can't open '/tmp/healthy': No such file or directory\n",
    });
    expect(exec(['sleep', '5'])).toMatchObject({ code: 'DeadlineExceeded' });
  });

  test('sees files that another container of its pod wrote into a volume', () => {
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    const write = {
      name: 'writer',
      command: ['sh', '-c', 'echo hello > /out/index.html'],
      volumes: { '/out': 'shared' },
    };
    world.startContainer(sandboxId, write);
    const reader = world.startContainer(sandboxId, { name: 'reader', volumes: { '/usr/share/html': 'shared' } });
    world.engine.runFor(100);
    const command = ['cat', '/usr/share/html/index.html'];
    const { body } = world.requestRuntime('container.exec', { containerId: reader, command, timeoutSeconds: 1 });
    expect(body).toEqual({ exitCode: 0, output: 'hello\n' });
  });

  test('that waits for a Service, as init containers do, ends when the Service exists', () => {
    const world = createWorld();
    const { sandboxId } = world.runSandbox('a');
    const script = 'until nslookup db; do echo waiting; sleep 2; done; until nc -z db 5432; do sleep 1; done';
    const id = world.startContainer(sandboxId, { image: 'busybox:1.28', command: ['sh', '-c', script] });
    world.engine.runFor(60_000);
    expect(world.containerStatus(id).state).toBe('running');
    world.addDnsName('db', '10.244.1.3');
    world.engine.runFor(10_000);
    expect(world.containerStatus(id).state).toBe('running');
    const { ip } = world.startPod('db', { ports: [{ containerPort: 5432 }] });
    expect(ip).toBe('10.244.1.3');
    world.engine.runFor(2000);
    expect(world.containerStatus(id)).toMatchObject({ state: 'exited', exitCode: 0 });
  });

  test('answers an exec probe that sends a request to its own server', () => {
    const world = createWorld();
    const { containerId } = world.startPod('a');
    const exec = (command: string[]) =>
      world.requestRuntime('container.exec', { containerId, command, timeoutSeconds: 1 }).body;
    expect(exec(['curl', '-f', 'http://localhost/healthz'])).toMatchObject({ exitCode: 0 });
    expect(exec(['curl', '-f', 'http://localhost:81/'])).toMatchObject({ exitCode: 7 });
    expect(exec(['redis-cli', 'ping'])).toMatchObject({ exitCode: 0 });
    world.engine.inject('c.node.n1.pod.a.container.web', 'container.hang', undefined);
    expect(exec(['curl', '-f', 'http://localhost/healthz'])).toMatchObject({ code: 'DeadlineExceeded' });
    expect(exec(['redis-cli', 'ping'])).toMatchObject({ code: 'DeadlineExceeded' });
    expect(exec(['true'])).toMatchObject({ exitCode: 0 });
  });

  test('puts its pod’s name into responses, and its host name into the environment', () => {
    // Responses had no name, so clients could not tell how a Service spread them, and HOSTNAME was not set.
    const world = createWorld();
    const { ip, containerId } = world.startPod('web-7', { env: { GREETING: 'hello' } });
    expect(world.sendRequest(ip, 80).packet.payload).toMatchObject({ status: 200, body: 'web-7' });
    const exec = (command: string[]) =>
      world.requestRuntime('container.exec', { containerId, command, timeoutSeconds: 1 }).body;
    expect(exec(['hostname'])).toEqual({ exitCode: 0, output: 'web-7\n' });
    expect(exec(['printenv', 'HOSTNAME'])).toEqual({ exitCode: 0, output: 'web-7\n' });
    expect(exec(['printenv', 'GREETING'])).toEqual({ exitCode: 0, output: 'hello\n' });
  });

  test('fails its probes in the period that its program sets', () => {
    const world = createWorld();
    const workload = { ...instant, failProbes: [{ match: '/healthz', fromMs: 10_000, untilMs: 20_000 }] };
    const { ip } = world.startPod('a', { workload });
    expect(world.sendRequest(ip, 80, { path: '/healthz' }).answer).toBe(200);
    world.engine.runFor(10_000);
    expect(world.sendRequest(ip, 80, { path: '/healthz' }).answer).toBe(500);
    expect(world.sendRequest(ip, 80, { path: '/' }).answer).toBe(200);
    world.engine.runFor(10_000);
    expect(world.sendRequest(ip, 80, { path: '/healthz' }).answer).toBe(200);
  });
});
