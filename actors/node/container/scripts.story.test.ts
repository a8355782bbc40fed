/** Tests of what a container's own script does to its CPU, its memory, its volumes and its log. */

import { describe, expect, test } from 'vitest';
import { Engine } from '../../../engine/engine.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import type { LogLine } from '../../../protocol/messages/streaming.ts';
import { instant, TestNodes } from '../testing/world.ts';

const mebibyte = 1024 * 1024;

/** A pod whose containers run scripts, and share the volume `/shared`. */
class ScriptPod {
  readonly world = new TestNodes((scene) => new Engine(scene), {
    images: [{ image: '*', workload: { ...instant, says: [{ line: 'up' }] } }],
  });
  readonly #sandboxId = this.world.runSandbox('a').sandboxId;

  start(script: string, config: Partial<ContainerConfig> = {}) {
    const { world } = this;
    const { name = 'web' } = config;
    const all = { command: ['sh', '-c', script], volumes: { '/shared': 'shared' }, ...config };
    const containerId = world.startContainer(this.#sandboxId, all);
    const address = `c.node.n1.pod.a.container.${name}`;
    const status = () => world.containerStatus(containerId);
    return {
      containerId,
      status,
      usage: () => world.request(address, 'usage.describe', undefined).body,
      log: () => {
        const keeper = status().state === 'exited' ? 'c.node.n1.runtime' : address;
        world.kubelet.open(keeper, 'log.read', { containerId, follow: false });
        world.engine.runFor(50);
        const lines = world.kubelet
          .takeReceived('log.written')
          .flatMap(({ body }) => (body as { lines: LogLine[] }).lines);
        return lines.map(({ text }) => text);
      },
    };
  }

  wait(ms: number): void {
    this.world.engine.runFor(ms);
  }
}

describe('a script uses its container’s CPU', () => {
  test('up to its limit in a busy loop, until the container is stopped', () => {
    const pod = new ScriptPod();
    const { usage, containerId } = pod.start('while :; do :; done', { resources: { cpuLimitMilli: 500 } });
    pod.wait(60_000);
    expect(usage().cpuMilli).toBeCloseTo(500, -1);
    expect(pod.world.requestRuntime('container.stop', { containerId, timeoutSeconds: 1 }).body.exitCode).toBe(137);
  });

  test('and takes longer with less of it', () => {
    const [free = 0, limited = 0] = [{}, { cpuLimitMilli: 10 }].map((resources) => {
      const pod = new ScriptPod();
      const { status } = pod.start('for a in $(seq 200); do for b in $(seq 200); do :; done; done', { resources });
      pod.wait(60_000);
      expect(status()).toMatchObject({ state: 'exited', exitCode: 0 });
      return status().finishedAt - status().startedAt;
    });
    expect(limited / free).toBeGreaterThan(80);
    expect(limited / free).toBeLessThan(120);
  });

  test('in a probe only until its timeout', () => {
    const pod = new ScriptPod();
    const { usage, containerId } = pod.start('sleep 999');
    const probe = { containerId, command: ['sh', '-c', 'while :; do i=$((i+1)); done'], timeoutSeconds: 1 };
    expect(pod.world.requestRuntime('container.exec', probe).body.code).toBe('DeadlineExceeded');
    pod.wait(10_000);
    expect(usage().usedCpuMs).toBeCloseTo(1000, -2);
  });
});

describe('a script uses its container’s memory', () => {
  test.each([
    ['cat /dev/zero | tail -n 1', 40],
    ['tail /dev/zero', 200],
    ['a=x; while true; do a=$a$a; done', 20],
    ['a=$(yes)', 40],
    ['dd if=/dev/zero of=/dev/null bs=100M', 40],
  ])('so that "%s" is killed at %i MiB', (script, limit) => {
    const pod = new ScriptPod();
    const { status } = pod.start(script, { resources: { memoryLimitBytes: limit * mebibyte } });
    pod.wait(5000);
    expect(status()).toMatchObject({ state: 'exited', exitCode: 137, reason: 'OOMKilled' });
  });

  test('but not for what only passes through it', () => {
    const pod = new ScriptPod();
    const resources = { memoryLimitBytes: 16 * mebibyte };
    const { status, log } = pod.start('head -c 100M /dev/zero | wc -c; a=$(head -c 12M /dev/zero)', { resources });
    pod.wait(5000);
    expect(status()).toMatchObject({ state: 'exited', exitCode: 0 });
    expect(log()).toEqual(['104857600']);
  });
});

describe('an endless loop goes on', () => {
  test('to write files, which another container waits for and follows', () => {
    const pod = new ScriptPod();
    const reader = pod.start('until [ -f /shared/log ]; do sleep 1; done; tail -n +1 -f /shared/log');
    pod.start('sleep 5; while true; do i=$((i+1)); echo $i >> /shared/log; sleep 10; done', { name: 'writer' });
    pod.wait(40_000);
    expect(reader.log()).toEqual(['1', '2', '3', '4']);
  });

  test('in the background, while the command becomes the image’s program', () => {
    const pod = new ScriptPod();
    const { log, containerId } = pod.start('while true; do echo tick; sleep 2; done & sleep 3; exec server');
    pod.wait(5000);
    expect(log()).toEqual(['tick', 'tick', 'up', 'tick']);
    pod.world.requestRuntime('container.stop', { containerId, timeoutSeconds: 1 });
    expect(log().slice(0, 4)).toEqual(['tick', 'tick', 'up', 'tick']);
  });

  test('to ask the cluster', () => {
    const pod = new ScriptPod();
    const { log } = pod.start('while true; do getent hosts db || echo none; sleep 10; done');
    pod.wait(15_000);
    pod.world.addDnsName('db', '10.244.1.9');
    pod.wait(10_000);
    expect(log()).toEqual(['none', 'none', expect.stringMatching(/^10.244.1.9 /)]);
  });

  test('and sends a growing file to its volume at a cost that grows no faster than the time', () => {
    const pod = new ScriptPod();
    let bytes = 0;
    pod.world.engine.record({
      delivered: ({ type, body }) => {
        if (type === 'volume.write') bytes += (body as { content: string }).content.length;
      },
    });
    const { status } = pod.start('for i in $(seq 300); do printf %10000s >> /shared/log; sleep 1; done');
    pod.wait(310_000);
    expect(status().state).toBe('exited');
    expect(bytes).toBeLessThan(300 * 64_000 + 2 * 3_000_000);
    const { log } = pod.start('wc -c < /shared/log', { name: 'reader' });
    pod.wait(1000);
    expect(log()).toEqual(['3000000']);
  });
});
