/**
 * Goal: a cluster starts again, in any order, when its NATS servers cannot recover their store.
 *
 * Method: the built program on loopback. The damage is what a power cut can leave: snapshots without their messages.
 * `npm run bench soak -- --power-cuts 30` cuts the power of real file systems.
 */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { loopbackCluster } from './loopback-cluster.ts';

describeOnEachServer('three control machines', () => {
  const { root, run, host, startHost, kill, write, names, untilListed, formCluster } = loopbackCluster();
  const restart = (name: string) => startHost(name, host(name).line);

  /** Removes the messages of a server's streams, and keeps the snapshots that refer to them. */
  function damageStore(name: string): void {
    const store = join(root, name, 'data', 'nats', 'replica');
    for (const path of readdirSync(store, { recursive: true, encoding: 'utf8' }))
      if (/streams\/[^/]+\/msgs\/./.test(path)) rmSync(join(store, path));
  }

  test('rebuild their store from any two folders, while the nodes wait and a revoked machine stays out', async () => {
    await formCluster('a', 'b', 'c');
    for (const name of ['n', 'gone'])
      await startHost(name, `${await run('a', 'cluster token')} --nodes 1`).until(/Ctrl-C/);
    const acknowledged = [await write('a')];
    await kill('a');
    await run('b', 'cluster token --revoke gone');
    await host('gone').ended;
    host('n').child.kill('SIGKILL');
    await host('n').ended;
    await kill('b', 'c');
    for (const name of ['a', 'b', 'c']) damageStore(name);

    await restart('n').until(/no NATS server at .*retrying/);
    // The first has missed the revocation.
    await restart('a').until(/waiting for/);
    await restart('c').until(/cannot recover their store[\s\S]*Ctrl-C/);
    await host('n').until(/nodes ready 1\/1/);
    acknowledged.push(await write('c'));
    expect((await restart('gone').ended).text).toContain('has been revoked');

    await restart('b').until(/cannot recover their store[\s\S]*Ctrl-C/);
    await untilListed('b', /survives the loss of any one host/);
    expect(await names('b')).toEqual(expect.arrayContaining(acknowledged));
    expect(readFileSync(join(root, 'a', 'data', 'nats', 'server.conf'), 'utf8')).not.toContain('gone');
  });
});
