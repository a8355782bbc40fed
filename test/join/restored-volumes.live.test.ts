/**
 * Goal: a backup has the volumes of every host or says which it lacks, and each gets back to its pods after a restore.
 *
 * Method: the built program on loopback. Pods write a claim on a host with only nodes, and a shared file system, which
 * the cloud keeps on a control host.
 */

import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackCluster } from './loopback-cluster.ts';

const namespace = 'default';

describe.skipIf(!hasNatsServer)('the volumes of several hosts', () => {
  const { root, start, run, host, startHost, apiOf, kill, formCluster, untilListed } = loopbackCluster();
  const serve = async () => `up --serve-nats 127.0.0.1:${await reservePort()} --port 0`;
  const joinLine = async (machine: string, role = 'nodes') =>
    /^troupe .*/m.exec(await run(machine, `cluster token ${role}`))?.[0] ?? '';
  const stop = async (...names: string[]) => {
    for (const name of names) host(name).child.kill('SIGTERM');
    await Promise.all(names.map((name) => host(name).ended));
  };

  /** Runs a script in a pod that has both volumes, and returns its output. */
  async function inPod(machine: string, script: string): Promise<string> {
    const volumes = [
      { name: 'claim', persistentVolumeClaim: { claimName: 'notes' } },
      { name: 'shared', nfs: { server: 'files', path: '/' } },
    ];
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', script], volumeMounts }];
    const body = { metadata: { generateName: 'script-' }, spec: { restartPolicy: 'Never', volumes, containers } };
    const api = apiOf(machine);
    const { name = '' } =
      (await eventually('a pod', () => api.createNamespacedPod({ namespace, body }))).metadata ?? {};
    await eventually('its end', async () => {
      const { status } = await api.readNamespacedPod({ namespace, name });
      return /Succeeded|Failed/.exec(status?.phase ?? '') ?? undefined;
    });
    return eventually('its log', () => api.readNamespacedPodLog({ namespace, name }));
  }
  const read = (machine: string) => inPod(machine, 'cat /claim/a /shared/a; wc -c < /claim/large');
  const saved = 'claimed\nshared\n2688895\n';

  beforeAll(async () => {
    await formCluster('a', 'b', 'c');
    await startHost('n', `${await joinLine('a')} --nodes 1`).until(/Ctrl-C/);
  });

  test('are in a backup, also while a host without any is down', async () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await apiOf('a').createNamespacedPersistentVolumeClaim({ namespace, body: { metadata: { name: 'notes' }, spec } });
    await inPod('a', 'echo claimed > /claim/a; echo shared > /shared/a; seq 400000 > /claim/large; sync');
    expect(await read('a')).toBe(saved);
    await kill('c');
    await eventually('a backup', () => run('b', 'cluster backup whole.backup'));
    await inPod('a', 'echo later > /claim/a; sync');
  });

  test('are missed by name when their host is down, and left out only on request', async () => {
    await stop('n');
    const missing = 'the volumes of host n (the claim default/notes)';
    expect(await start('b', 'cluster backup part.backup').ended).toEqual({
      code: 1,
      text: expect.stringContaining(`would lack ${missing}`),
    });
    expect(existsSync(join(root, 'part.backup'))).toBe(false);
    expect(await run('b', 'cluster backup part.backup --allow-missing-volumes')).toContain(`it lacks ${missing}`);
    await kill('a', 'b');
  });

  test('wait for their hosts after a restore, also through a backup and a restore of that', async () => {
    const restore = async (file: string, folder: string) => {
      const restored = start('b', `${await serve()} --restore ${file} --data-dir ${folder}`);
      await restored.until(/Ctrl-C/);
      await untilListed('b', /host b holds the restored volumes of the cloud and n-1/);
      return restored;
    };
    const first = await restore('whole.backup', 'between');
    await run('b', 'cluster backup again.backup');
    first.child.kill('SIGTERM');
    await first.ended;
    await restore('again.backup', 'b/data');
  });

  test('do not replace those in an old folder, and reach a host without one, and the cloud under another name', async () => {
    const line = await joinLine('b');
    expect((await startHost('n', line).ended).text).toContain("the backup's would replace them");
    renameSync(join(root, 'n', 'data'), join(root, 'n', 'old'));
    const nodes = start('n', `${line} --name n`);
    await startHost('d', await joinLine('b', 'control')).until(/restored the volumes of the cloud/);
    await nodes.until(/restored the volumes of n-1[\s\S]*Ctrl-C/);
    expect(await read('b')).toBe(saved);
    nodes.child.kill('SIGKILL');
    await nodes.ended;
    const again = start('n', `${line} --name n`);
    await again.until(/Ctrl-C/);
    expect(await read('b')).toBe(saved);
    again.child.kill('SIGKILL');
  });

  test('that a backup lacks come back with the old folder of their host', async () => {
    const restored = start('e', `${await serve()} --restore part.backup --data-dir e/data`);
    expect(await restored.until(/Ctrl-C/)).toContain('the backup lacks the volumes of host n');
    renameSync(join(root, 'n', 'old'), join(root, 'n', 'data'));
    await startHost('f', await joinLine('e', 'control')).until(/Ctrl-C/);
    await startHost('n', await joinLine('e')).until(/Ctrl-C/);
    expect(await read('e')).toBe(saved.replace('claimed', 'later'));
  });
});
