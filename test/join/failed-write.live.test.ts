/**
 * Goal: a served NATS stores again after a failed write, as on a full disk.
 *
 * Method: a limit on the size of the server's files, which cuts a write short and needs no mount.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { HostServer } from '../../cli/hosts/host-server.ts';
import { natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import type { ServedNats } from '../../deploy/join/served-nats.ts';
import { silentLog } from '../../deploy/log/log.ts';
import { natsStore } from '../../deploy/nats/nats-store.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';

describeOnEachServer('a served NATS whose write has failed', () => {
  test.skipIf(process.platform !== 'linux')('stores again, and has its data', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'troupe-failed-write-'));
    const lines = [] as string[];
    const say = (line: string) => void lines.push(line);
    const listen = { host: '127.0.0.1', port: await reservePort() };
    const output = { print: say, advise: say, warn: say, log: silentLog };
    const server = new HostServer(
      { cluster: 'c', host: 'a', modules: [], serveNats: listen, dataFolder: folder },
      output,
    );
    onTestFinished(() => server.stop().then(() => rmSync(folder, { recursive: true })));
    await server.start();
    const served = server.served as ServedNats;
    const client = await connectNats({ ...natsOptionsOf(served.host, 'cluster', 'test'), inboxPrefix: inboxOf('a') });
    onTestFinished(() => client.close());
    const { placement, leases } = await natsStore(client.nats).open('c', { isFounding: true, isHost: true });
    await placement.create('cluster', 'document');
    const renew = () => leases.put('a.1', 'lease', 1_000);
    await renew();

    const { pid } = JSON.parse(readFileSync(join(folder, 'nats', 'process.json'), 'utf8'));
    const limitFiles = (bytes: string) => execFileSync('prlimit', [`--pid=${pid}`, `--fsize=${bytes}:`]);
    limitFiles('1000');
    await expect(leases.put('a.1', 'x'.repeat(2_000), 1_000)).rejects.toThrow();
    limitFiles('unlimited');

    await expect.poll(renew).toBeGreaterThan(0);
    expect(lines.filter((line) => line.includes('starting')).length).toBeLessThanOrEqual(1);
    expect(await placement.get('cluster')).toMatchObject({ value: 'document' });
  });
});
