/**
 * Goal: a host with only nodes loses no file of a volume, neither without `--data-dir` nor with `--release-on-exit`.
 *
 * Method: the built program on loopback. A pod writes to a folder of its node, whose host is then restarted, and replaced.
 */

import { describe, expect, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackCluster } from './loopback-cluster.ts';

const namespace = 'default';

describe.skipIf(!hasNatsServer)('a host with only nodes', () => {
  const { start, run, startHost, apiOf } = loopbackCluster();

  /** Runs a script in a pod that has a folder of the node, and returns its output. */
  async function inPod(script: string): Promise<string> {
    const volumes = [{ name: 'notes', hostPath: { path: '/notes' } }];
    const volumeMounts = [{ name: 'notes', mountPath: '/notes' }];
    const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', script], volumeMounts }];
    const body = { metadata: { generateName: 'script-' }, spec: { restartPolicy: 'Never', volumes, containers } };
    const api = apiOf('a');
    const { name = '' } =
      (await eventually('a pod', () => api.createNamespacedPod({ namespace, body }))).metadata ?? {};
    await eventually('its end', async () => {
      const { status } = await api.readNamespacedPod({ namespace, name });
      return /Succeeded|Failed/.exec(status?.phase ?? '') ?? undefined;
    });
    return eventually('its log', () => api.readNamespacedPodLog({ namespace, name }));
  }

  test('keeps the files of volumes without --data-dir, and is not released or replaced while it has them', async () => {
    await startHost('a', `up --serve-nats 127.0.0.1:${await reservePort()} --nodes 0 --port 0`).until(/Ctrl-C/);
    const [line] = /^troupe .*/m.exec(await run('a', 'cluster token nodes')) ?? [];
    const first = start('n', `${line} --name n --nodes 1`);
    expect(await first.until(/Ctrl-C/)).not.toContain('data in');
    await inPod('echo kept > /notes/a; sync');
    await first.until(/data in/);
    first.child.kill('SIGTERM');
    expect((await first.ended).code).toBe(0);

    const second = start('n', `${line} --name n --nodes 1 --release-on-exit`);
    await second.until(/Ctrl-C/);
    expect(await inPod('cat /notes/a')).toBe('kept\n');
    second.child.kill('SIGTERM');
    expect((await second.ended).text).toContain('host n is not released');

    await run('a', 'cluster token --revoke n');
    const [next] = /^troupe .*/m.exec(await run('a', 'cluster token nodes')) ?? [];
    const refused = await start('m', `${next} --name m --take-over n`).ended;
    expect(refused).toMatchObject({ code: 1, text: expect.stringContaining('has files in volumes') });
    const third = start('m', `${next} --name m --take-over n --accept-data-loss`);
    await third.until(/Ctrl-C/);
    expect(await inPod('ls /notes; echo new > /notes/b; sync')).toBe('');
    await third.until(/data in/);
    third.child.kill('SIGTERM');
    await third.ended;
    const moved = await start('m', `${next} --name m --data-dir elsewhere`).ended;
    expect(moved).toMatchObject({ code: 1, text: expect.stringContaining('has files in volumes') });
    await run('a', 'cluster hosts --release m');
  });
});
