/**
 * Goal: hollow nodes share a live cluster with full ones, refuse what needs a container, and are missed with their host.
 *
 * Method: the built program on two machines on loopback, with short Leases. The second one falls silent.
 */

import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { loopbackMachines } from '../join/loopback-machines.ts';

const settings =
  '--set kubelet.node-lease-duration-seconds=8 --set kube-controller-manager.node-monitor-grace-period=20s';
const polling = { interval: 1000 };
const hasKubectl = spawnSync('kubectl', ['version', '--client']).status === 0;

describe.skipIf(!hasNatsServer || !hasKubectl)('hollow nodes on two hosts', () => {
  const { root, start } = loopbackMachines();
  let second: ReturnType<typeof start>;

  function kubectl(line: string): Promise<string> {
    const words = ['--kubeconfig', 'kubeconfig', '--cache-dir', 'cache', ...line.split(' ')];
    return new Promise((resolve) => execFile('kubectl', words, { cwd: root }, (_, out, err) => resolve(out + err)));
  }

  async function nodesThatAre(status: string): Promise<string[]> {
    const rows = (await kubectl('get nodes')).split('\n').map((line) => line.split(/ +/));
    return rows.flatMap(([name = '', shown]) => (shown === status ? name : []));
  }

  test('start by an option, by a join line and through the API', async () => {
    const access = `--serve-nats 127.0.0.1:${await reservePort()} --name a --port 0 --kubeconfig kubeconfig`;
    const first = start('a', `up ${access} --nodes 1 --hollow-nodes 2 ${settings}`);
    const text = await first.until(/nodes ready 3\/3.*Ctrl-C/s);
    second = start('b', `${/cluster join .*/.exec(text)} --name b --hollow-nodes 3`);
    await second.until(/nodes ready 3\/3/);
    const metadata = {
      name: 'kwok',
      labels: { 'troupe/hollow': 'true' },
      annotations: { 'kwok.x-k8s.io/node': 'fake' },
    };
    writeFileSync(join(root, 'node.json'), JSON.stringify({ apiVersion: 'v1', kind: 'Node', metadata }));
    await kubectl('create -f node.json');
    await expect.poll(() => kubectl('get node kwok -o wide'), polling).toMatch(/ Ready .*hollow:\/\//);
    await second.until(/not simulated: healthy hollow nodes share their renewals/);
  });

  test('refuse logs, exec, faults of pods and traffic', async () => {
    await kubectl('run web --image nginx --port 80 --expose --overrides {"spec":{"nodeName":"hollow-1"}}');
    await expect.poll(() => kubectl('get endpointslices'), polling).toMatch(/web-\S+ +IPv4 +80 +10\./);
    const reason = 'hollow-1 is a hollow node, which has no containers';
    expect(await kubectl('logs web')).toContain(reason);
    expect(await kubectl('exec web -- true')).toContain(reason);
    expect(await start('a', 'fault hang pod/web').ended).toEqual({ code: 1, text: expect.stringContaining(reason) });
    expect(await start('a', 'cluster traffic http://web/').ended).toEqual({
      code: 1,
      text: expect.stringContaining('a request was sent to the hollow node hollow-1'),
    });
  });

  test('are missed when their host falls silent, and no others are', async () => {
    second.child.kill('SIGSTOP');
    await expect.poll(() => nodesThatAre('NotReady'), polling).toEqual(['b-1', 'b-2', 'b-3']);
    expect(await nodesThatAre('Ready')).toEqual(['hollow-1', 'hollow-2', 'kwok', 'node-1']);
  });
});
