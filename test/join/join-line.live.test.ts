/**
 * Goal: the line that `troupe up --serve-nats` prints is all that a machine needs, also after the first one was killed.
 *
 * Method: the built program on loopback. Each machine is a home folder of its own.
 */

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { isRunning, ticksOf } from '../../engine/process/running.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackMachines } from './loopback-machines.ts';

describeOnEachServer('a join line', () => {
  const { root, start, run } = loopbackMachines();
  const serverPid = () => JSON.parse(readFileSync(join(root, 'data', 'nats', 'process.json'), 'utf8')).pid;
  let address = '';
  let up = '';
  let line = '';
  let first: ReturnType<typeof start>;
  let second: ReturnType<typeof start>;

  test('gives a machine its name and its nodes, and no log or command line has the token', async () => {
    address = `127.0.0.1:${await reservePort()}`;
    up = `up --serve-nats ${address} --name a --nodes 1 --port 0 --data-dir data --log a.log`;
    first = start('a', up);
    line = /troupe cluster join .*/.exec(await first.until(/Ctrl-C/))?.[0] ?? '';
    second = start('b', `${line} --name b --log b.log`);
    expect(await second.until(/Ctrl-C/)).toContain('host b  no replica of the control plane  b-1..b-3 (3)');
    expect(await run('a', 'cluster hosts')).toMatch(/^b +joined +- +b-1\.\.b-3/m);
    const files = ['a.log', 'b.log', ...(process.platform === 'linux' ? [`/proc/${second.child.pid}/cmdline`] : [])];
    for (const file of files)
      expect(readFileSync(file.startsWith('/') ? file : join(root, file), 'utf8')).not.toContain(line.slice(-58));
  });

  test('for nodes gives no role and no worker', async () => {
    expect((await start('x', `${line} --role etcd`).ended).text).toContain('troupe cluster token control');
    const asWorker = line.replace('cluster join', 'lab worker');
    expect((await start('x', asWorker).ended).text).toContain('troupe cluster token worker');
  });

  test('for a control host comes with a warning if no replica is free', async () => {
    expect(await run('a', 'cluster token control')).toMatch(/warning: .*no free replica.*--control-plane 3/);
  });

  test('for an operator is what a joined machine is told to get, and is then all that it needs', async () => {
    expect((await start('b', 'cluster hosts').ended).text).toContain('troupe cluster token operator');
    await run('b', await run('a', 'cluster token operator'));
    expect(await run('b', 'cluster hosts')).toMatch(/^a +joined/m);
  });

  test('becomes a service whose token only root can read', async () => {
    const asService = line.replace('cluster join', 'generate systemd host');
    await run('x', `${asService} --name s --nodes 5 --root service`);
    const file = join(root, 'service', 'etc', 'troupe', 's.env');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readFileSync(file, 'utf8')).toContain(
      `TROUPE_TOKEN=${line.split(' ').at(-1)}\nTROUPE=cluster join ${address} --nodes 5\n`,
    );
  });

  test('makes a worker and an operator, who runs a lab on it', async () => {
    const token = (await run('a', 'cluster token worker')).split(' ').at(-1);
    const worker = start('w', `lab worker ${address} --name w --jobs 1`, { TROUPE_TOKEN: token });
    await run('o', await run('a', 'cluster token operator'));
    const lab = await run(
      'o',
      `lab run guestbook --set end=5s --set story=[] --set expect=[] --seeds 1..1 --nats ${address}`,
    );
    expect(lab).toContain('worker w joined');
    await run('a', 'cluster token --revoke w');
    expect(await worker.ended).toMatchObject({ code: 1, text: expect.stringContaining('has been revoked') });
  });

  test('is not needed again: not after kill -9 of the first host, whose server ends with it, nor for more nodes', async () => {
    const pid = serverPid();
    const startedTicks = ticksOf(pid) ?? '';
    first.child.kill('SIGKILL');
    await eventually('the end of the server', () => !isRunning({ pid, startedTicks }) || undefined);
    // The data folder has the host's name, whatever the machine is called now.
    first = start('a', up.replace(' --name a', ''));
    await first.until(/start 2[\s\S]*Ctrl-C/);
    await second.until(/reconnected/);
    second.child.kill('SIGINT');
    expect((await second.ended).code).toBe(0);
    second = start('b', `cluster join ${address} --nodes 4`);
    await second.until(/nodes ready 4\/4/);
  });

  test('of a revoked host is refused, and the host ends with the reason', async () => {
    expect(await run('a', 'cluster token --revoke b')).toMatch(/machine b is revoked, and so is its token/);
    expect(await second.ended).toMatchObject({
      code: 1,
      text: expect.stringContaining('key of b, which has been revoked'),
    });
    expect((await start('b', `${line} --name b`).ended).text).toMatch(/token \w+: has been revoked/);
    const pid = serverPid();
    await run('a', 'down');
    expect((await first.ended).code).toBe(0);
    expect(isRunning({ pid })).toBe(false);
  });
});
