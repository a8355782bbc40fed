/**
 * Goal: two clusters never grow from one in silence, and only a restore at a peer's own address stops the old one.
 *
 * Method: the built program on loopback. Each machine is a home folder of its own.
 */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatServerAddress } from '../../deploy/join/join-token.ts';
import { ServerFolder } from '../../deploy/join/server-folder.ts';
import type { ServerPlace } from '../../deploy/join/server-place.ts';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { loopbackCluster } from './loopback-cluster.ts';

describeOnEachServer('a cluster whose third machine is gone', () => {
  const { root, start, run, host, startHost, apiOf, kill, write, untilListed, formCluster } = loopbackCluster();
  const superseded = /this cluster was restored on c .* so its old machines take no write/;
  let address = '';

  async function whileRunning(machine: string, line: string, task: (up: ReturnType<typeof start>) => Promise<unknown>) {
    const up = start(machine, `${line} --port 0 --data-dir ${machine}/data`);
    await up.until(/Ctrl-C/);
    await task(up);
    up.child.kill('SIGTERM');
    await up.ended;
  }

  test('goes on beside a stranger at that address', async () => {
    await formCluster('a', 'b', 'c');
    await untilListed('a', /NATS\n(.* serving\n){3}/);
    await run('c', 'cluster backup c.backup');
    address = formatServerAddress(
      (new ServerFolder(join(root, 'c', 'data', 'nats')).readPlace() as ServerPlace).listen,
    );
    await kill('c');
    await whileRunning('stranger', `up --serve-nats ${address} --nodes 0`, async () => {
      await untilListed('a', /is not c: it has another certificate authority/);
      await write('a');
    });
  });

  test('goes on beside a copy elsewhere, which says so', async () => {
    await whileRunning('copy', `up --serve-nats 127.0.0.1:${await reservePort()} --restore c.backup`, async (copy) => {
      await copy.until(/the cluster from which this one was restored still runs at/);
      await write('b');
    });
  });

  test('stops when that machine is restored, and both sides say so', async () => {
    await whileRunning('c', `up --serve-nats ${address} --restore c/data`, async (restored) => {
      await Promise.all(['a', 'b'].map((name) => host(name).until(superseded)));
      const body = { metadata: { name: 'late' } };
      await expect(apiOf('a').createNamespacedConfigMap({ namespace: 'default', body })).rejects.toThrow(superseded);
      await restored.until(/the cluster from which this one was restored still runs at/);
      await write('c');
    });
  });

  test('stays down after a restart without the restored one, until its operator keeps it', async () => {
    host('b').child.kill('SIGKILL');
    await host('b').ended;
    await startHost('b', host('b').line).until(superseded);
    for (const name of ['a', 'b'])
      expect(await start(name, 'cluster hosts').ended).toEqual({
        code: 1,
        text: expect.stringMatching(/ superseded\n[\s\S]*--keep-cluster on a and b/),
      });
    expect((await start('b', 'cluster token').ended).text).toContain('--keep-cluster on a and b');
    for (const name of ['a', 'b']) await run(name, 'cluster hosts --keep-cluster');
    await host('b').until(/Ctrl-C/);
    await write('a');
    for (const name of ['a', 'b']) expect(await host(name).until(/keeping this cluster/)).not.toContain('has failed');
  });
});
