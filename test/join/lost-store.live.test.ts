/**
 * Goal: a cluster starts again, in any order, when its NATS servers cannot recover their store.
 *
 * Method: the built program on loopback. The damage is what a power cut can leave: snapshots without their messages.
 * `npm run bench soak -- --power-cuts 30` cuts the power of real file systems.
 */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatServerAddress } from '../../deploy/join/join-token.ts';
import { ServerFolder } from '../../deploy/join/server-folder.ts';
import type { ServerPlace } from '../../deploy/join/server-place.ts';
import { isListening } from '../../engine/nats/greeting.ts';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackCluster } from './loopback-cluster.ts';

describeOnEachServer('three control machines', () => {
  const { root, run, host, startHost, write, names, untilListed, formCluster } = loopbackCluster();
  const restart = (name: string) => startHost(name, host(name).line);

  /** Removes the messages of a server's streams, and keeps the snapshots that refer to them. */
  function damageStore(name: string): void {
    const store = join(root, name, 'data', 'nats', 'replica');
    for (const path of readdirSync(store, { recursive: true, encoding: 'utf8' }))
      if (/streams\/[^/]+\/msgs\/./.test(path)) rmSync(join(store, path));
  }

  /** Kills hosts. Their servers take a snapshot, and end. */
  async function crash(...some: string[]): Promise<void> {
    for (const name of some) host(name).child.kill('SIGKILL');
    for (const name of some) {
      const { listen } = new ServerFolder(join(root, name, 'data', 'nats')).readPlace() as ServerPlace;
      await eventually('the server ends', async () => !(await isListening(formatServerAddress(listen))) || undefined);
    }
  }

  const acknowledged: string[] = [];

  test('revoke a machine while the first is down', async () => {
    await formCluster('a', 'b', 'c');
    const [line, other] = [await run('a', 'cluster token'), await run('a', 'cluster token')];
    await Promise.all(
      [startHost('n', `${line} --nodes 1`), startHost('gone', other)].map((one) => one.until(/Ctrl-C/)),
    );
    acknowledged.push(await write('a'));
    await crash('a');
    await run('b', 'cluster token --revoke gone');
    expect((await host('gone').ended).text).toContain('has been revoked');
  });

  test('rebuild their store from any two folders, while the nodes wait', async () => {
    host('n').child.kill('SIGKILL');
    await host('n').ended;
    await crash('b', 'c');
    for (const name of ['a', 'b', 'c']) damageStore(name);
    await restart('n').until(/no NATS server at .*retrying/);
    await restart('a').until(/waiting for/);
    await restart('c').until(/cannot recover their store[\s\S]*Ctrl-C/);
    await host('n').until(/nodes ready 1\/1/);
    acknowledged.push(await write('c'));
  });

  test('keep out the revoked machine, and take in the third with all acknowledged writes', async () => {
    expect((await restart('gone').ended).text).toContain('has been revoked');
    expect(readFileSync(join(root, 'a', 'data', 'nats', 'server.conf'), 'utf8')).not.toContain('gone');
    await restart('b').until(/cannot recover their store[\s\S]*Ctrl-C/);
    await untilListed('b', /survives the loss of any one host/);
    expect(await names('b')).toEqual(expect.arrayContaining(acknowledged));
  });
});
