/** Three hosts with a control plane each run as fast as they can, while one of them is stopped most of the time. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from 'nats';
import { expect, onTestFinished, test } from 'vitest';
import type { HostTime } from '../../deploy/hosts/host-clock.ts';
import { readFrameHeader } from '../../engine/nats/frame.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { Codec } from '../../protocol/codec.ts';
import { StoryCluster } from './story-cluster.ts';

test.skipIf(!hasNatsServer)('a starved host sets the speed of all, and no election follows', async () => {
  const cluster = new StoryCluster();
  const server = await NatsServer.start({ jetstream: true });
  const nats = await connect({ servers: server.url });
  onTestFinished(async () => {
    await nats.close();
    await cluster.stop();
    await server.dispose();
  });
  const file = join(cluster.folder, 'cluster.yaml');
  writeFileSync(file, 'cluster: { nodes: 6, controlPlane: { etcd: 3, kube-apiserver: 3 } }');
  await cluster.startHosts(file, 'c', [server.url], 3);
  const timeOf = async () =>
    (await nats.request('c.host.a.clock', '{"do":"read"}', { timeout: 60_000 })).json<HostTime>();
  const codec = new Codec();
  const types = new Set<string>();
  nats.subscribe('c.master.etcd.*', {
    callback: (_, { data }) => {
      for (const { type } of codec.decodeFrame(readFrameHeader(data).content)) types.add(type);
    },
  });
  expect(await cluster.on('cluster', 'speed', 'max').ended).toBe(0);
  let time = await timeOf();
  for (
    const untilMs = time.nowMs + 10_000;
    time.nowMs < untilMs || time.slowdown?.limitedBy !== 'b';
    time = await timeOf()
  ) {
    cluster.hosts[1]?.child.kill('SIGSTOP');
    await pause(300);
    cluster.hosts[1]?.child.kill('SIGCONT');
    await pause(50);
  }
  expect(types.size).toBeGreaterThan(0);
  expect([...types].filter((type) => type.includes('vote'))).toEqual([]);
});
