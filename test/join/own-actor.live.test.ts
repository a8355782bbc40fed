/**
 * Goal: an add-on and a stock NATS client join a running cluster with a line each, and can do no more than they need.
 *
 * Method: the built program on loopback. The client is the NATS library with nothing but what the line prints.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { connect, type NatsConnection, nkeyAuthenticator } from 'nats';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackMachines } from './loopback-machines.ts';

const checkout = join(import.meta.dirname, '..', '..');
const copier = join(checkout, 'cluster/testing/copier-addon.ts');
const namespace = 'default';

describe.skipIf(!hasNatsServer)('a running cluster', () => {
  const { root, start, run } = loopbackMachines();
  let address = '';
  let api: CoreV1Api;

  beforeAll(async () => {
    address = `127.0.0.1:${await reservePort()}`;
    await start('a', `up --serve-nats ${address} --name a --nodes 1 --port 0 --kubeconfig kubeconfig`).until(/Ctrl-C/);
    const config = new KubeConfig();
    config.loadFromFile(join(root, 'kubeconfig'));
    api = config.makeApiClient(CoreV1Api);
  });

  async function connectWith(name: string, printed: string): Promise<NatsConnection> {
    const [, folder = ''] = /keys in (\S+)/.exec(printed) ?? [];
    // This library would take an address for `localhost`.
    const tls = {
      caFile: join(folder, 'ca.pem'),
      checkServerIdentity: (_: string, shown: PeerCertificate) => checkServerIdentity('127.0.0.1', shown),
    };
    const authenticator = nkeyAuthenticator(readFileSync(join(folder, 'cluster.nk')));
    const nats = await connect({ servers: address, tls, authenticator, inboxPrefix: `_INBOX.${name}` });
    onTestFinished(() => nats.close());
    return nats;
  }

  async function expectForbidden(nats: NatsConnection, subjects: readonly string[]): Promise<void> {
    for (const subject of subjects)
      await expect(nats.request(subject), subject).rejects.toThrow(/Permissions Violation/i);
  }

  async function expectCopy(name: string): Promise<void> {
    await api.createNamespacedServiceAccount({ namespace, body: { metadata: { name } } });
    await eventually('the copy', () => api.readNamespacedConfigMap({ namespace, name: `copy-${name}` }));
  }

  test('takes an add-on, which faults hit and traces have', async () => {
    const host = start('b', `${await run('a', 'cluster token addon')} --name b --addon ${copier}`);
    const printed = await host.until(/Ctrl-C/);
    expect(await run('a', 'cluster hosts')).toMatch(/^b +joined +copier +- /m);
    const recorder = start('a', 'trace record -o run.troupe');
    await recorder.until(/host b records/);
    await expectCopy('one');
    await run('a', 'fault inject copier --fault mute --for 1h');
    expect(await run('a', 'cluster actors host.b.copier')).toContain('muted');
    await run('a', 'fault crash copier');
    await expectCopy('two');
    recorder.child.kill('SIGINT');
    await recorder.ended;
    expect(await run('a', 'trace cat run.troupe')).toMatch(
      /host\.b\.copier.*object\.create|object\.create.*host\.b\.copier/,
    );
    expect(await run('a', 'trace walk run.troupe until\tfault')).toContain('mute');
    await expectForbidden(await connectWith('b', printed), [
      'c.master.etcd.0',
      'c.node.node-1.network',
      'troupe-join.nodes.b',
      'troupe-join.server.b',
    ]);
    host.child.kill('SIGINT');
    expect((await host.ended).text).not.toMatch(/does not let|not permitted/);
    await start('b', `cluster join ${address} --addon ${copier}`).until(/start 2/);
  });

  test.each([
    ['examples/scheduler/bin-packer.ts', 'replaces kube-scheduler on the running hosts'],
    ['cluster/testing/census-addons.ts', 'runs on the nodes of all hosts'],
  ])('refuses %s, which %s', async (file, reason) => {
    const { ended } = start('x', `${await run('a', 'cluster token addon')} --addon ${join(checkout, file)}`);
    expect(await ended).toMatchObject({ code: 1, text: expect.stringContaining(reason) });
  });

  test('takes a client that acts only under its own name', async () => {
    const nats = await connectWith('me', await run('c', `${await run('a', 'cluster token actor')} --name me`));
    const list = JSON.stringify({ type: 'object.list', body: { resource: 'secrets' } });
    const answer = await nats.request('c.actor.me.request.c.master.apiserver', list, { timeout: 35_000 });
    expect(answer.string()).toContain('User \\"nats:me\\" cannot list');
    await expectForbidden(nats, ['c.actor.other.join', 'c.master.apiserver', 'c.watch', '$JS.API.INFO']);
  });

  test('takes a client that only watches', async () => {
    const nats = await connectWith('eye', await run('c', `${await run('a', 'cluster token watcher')} --name eye`));
    expect((await nats.request('c.watch', 'c.master.>', { timeout: 35_000 })).json()).toMatchObject({
      what: 'watch.started',
    });
    await expectForbidden(nats, ['c.actor.eye.join', 'c.host.a.faults']);
  });
});
