/** The row of the messages that an idle host with only nodes handles, apart from those of its actors, by cluster size. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { singleControlPlane } from '../../cluster/cluster-spec.ts';
import { HostAgent } from '../../deploy/hosts/host-agent.ts';
import { HostWatch } from '../../deploy/hosts/host-watch.ts';
import { Membership } from '../../deploy/hosts/membership.ts';
import { parseRoles } from '../../deploy/hosts/role-claims.ts';
import type { Log } from '../../deploy/log/log.ts';
import { natsStore } from '../../deploy/nats/nats-store.ts';
import { Engine } from '../../engine/engine.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import type { Figures } from '../shared/measure.ts';
import { delay } from './host-process.ts';
import { startNats } from './server.ts';

// The delay after the start, and the length of the measurement: one round of clock comparisons. In seconds.
const settleSeconds = 5;
const measuredSeconds = 30;
const log: Log = { isOn: () => true, write: () => {}, bind: () => {} };
const code = { version: '1.0.0', fingerprint: 'bench' };
const frame = { name: 'c', controlPlane: singleControlPlane, settings: {}, images: [] };
const initialCluster = { frame, seed: 1, foundedAt: Date.now() };

/** Counts the messages per minute in clusters of 4 and of 32 hosts. */
export async function measureIdleHosts(): Promise<Figures> {
  const [ofFour, ofThirtyTwo] = await Promise.all([messagesPerMinute(4), messagesPerMinute(32)]);
  return { ofFour, ofThirtyTwo };
}

/** Returns what the busiest host with only nodes sends and receives. All hosts are in this process, and run no actors. */
async function messagesPerMinute(count: number): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const server = await startNats(folder);
  const hosts = [];
  for (let i = 0; i < count; i++) hosts.push(await joinHost(server.url, `host-${i}`, i === 0 ? 'control-plane' : ''));
  const stops = await Promise.all(hosts.map(({ start }) => start()));
  await delay(settleSeconds);
  const before = hosts.map(({ messages }) => messages());
  await delay(measuredSeconds);
  const handled = hosts.map(({ messages }, i) => messages() - (before[i] ?? 0));
  await Promise.all(stops.map((stop) => stop()));
  await server.stop();
  rmSync(folder, { recursive: true, force: true });
  return (Math.max(...handled.slice(1)) * 60) / measuredSeconds;
}

async function joinHost(url: string, host: string, roles: string) {
  const client = await connectNats({ servers: [url], name: host });
  const connection = client.nats;
  const options = {
    cluster: 'c',
    host,
    code,
    initialCluster,
    request: { roles: parseRoles(roles), nodes: [{ count: 1 }] },
  };
  const membership = await Membership.join(natsStore(connection), options);
  await membership.startRenewing({ uncertain() {}, confirmed() {}, lost() {}, changed() {} });
  const start = async () => {
    await membership.refresh();
    const watch = new HostWatch(client, membership, log);
    const engine = new Engine({ seed: 1, definitions: [] });
    const traffic = () => ({ in: 0, out: 0, dropped: 0 });
    const agent = new HostAgent({ connection, membership, engine, traffic, warn: () => {} });
    for (const part of [agent, watch]) part.start();
    return () => {
      for (const part of [agent, watch, membership.lease]) part.stop();
      return client.close();
    };
  };
  return { start, messages: () => connection.stats().inMsgs + connection.stats().outMsgs };
}
