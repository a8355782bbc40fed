/** A program reaches a real server through a forwarded pod with any bytes, and a rerun needs no server. */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { RestClient } from '../../gateway/live/rest-client.ts';
import { EphemeralCluster } from '../../lab/controller/cluster/ephemeral-cluster.ts';
import type { Pod } from '../../protocol/objects.ts';
import { rerunAndCompare } from '../../replay/rerun/compared-rerun.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { loadUnchangedProgram } from '../../runtimes/unchanged-programs.ts';
import { servedScript } from './served-cases.ts';

test('bytes pass both ways, from a server that speaks first, and so does their end', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-forwarded-'));
  const path = join(folder, 'run.troupe');
  const greeting = Buffer.of(0, 0xff, 0xc3, 10, 0x80);
  const { promise: echoed, resolve } = Promise.withResolvers<Buffer>();
  const server = createServer(async (socket) => {
    socket.write(greeting);
    resolve(Buffer.concat(await socket.toArray()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  const [module, workload] = loadUnchangedProgram(
    'node',
    servedScript,
    { image: 'app' },
    { loaded: [], known: [], mayBuild: true },
  );
  const images = [
    { image: 'client', workload },
    { image: 'database', workload: { forward: `${(server.address() as AddressInfo).port}`, ports: [5432] } },
  ];
  const spec = {
    name: 'c',
    nodes: nodesOf([{ count: 1 }]),
    controlPlane: singleControlPlane,
    settings: {},
    images,
    addons: [module],
  };
  const cluster = await EphemeralCluster.start({
    spec,
    seed: 1,
    speed: 1,
    record: { path, level: 'inputs' },
    warn: () => {},
  });
  const client = new RestClient(cluster.access);
  const pods = '/api/v1/namespaces/default/pods';
  const start = (name: string, fields: object) =>
    client.create(pods, { metadata: { name }, spec: { containers: [{ name, image: name, ...fields }] } });
  const statusOf = async () => (await client.get<Pod>(`${pods}/database`)).status;
  await start('database', { readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 1 } });
  await expect.poll(async () => (await statusOf())?.containerStatuses?.[0]?.ready).toBe(true);
  await start('client', { command: ['node', 'served.mjs', 'echo', (await statusOf())?.podIP, '5432'] });

  expect(await echoed).toEqual(greeting);
  client.close();
  await cluster.stop();
  expect(rerunAndCompare(readRecordedRun(path)).rerun.checkpoints).toBeGreaterThan(0);
});
