/**
 * Goal: the hosts of `--hosts` start, restart and stop together, with their own keys, folders and logs.
 *
 * Method: the built program on loopback, with two hosts on each of two machines.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type RunState, runFolder, runningIn } from '../../deploy/live/run-file.ts';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { isRunning } from '../../engine/process/running.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackMachines } from './loopback-machines.ts';

describeOnEachServer('the hosts of a machine', () => {
  const { root, start, run } = loopbackMachines();
  const processesOn = (machine: string) => runningIn(runFolder({ HOME: join(root, machine) }));
  let address = '';
  let first: ReturnType<typeof start>;
  let second: ReturnType<typeof start>;

  test('share its nodes and API servers', async () => {
    address = `127.0.0.1:${await reservePort()}`;
    first = start('a', `up --serve-nats ${address} --name a --hosts 2 --api-servers 2 --nodes 2 --port 0`);
    const text = await first.until(/host a-h2 {2}apiserver 1 {2}node-1\.\.node-2.*nodes ready 2\/2.*Ctrl-C/s);
    second = start('b', `${/cluster join .*/.exec(text)} --name b --hosts 2 --nodes 5 --data-dir b/data --log b.log`);
    await second.until(/b-1\.\.b-3.*host b-h2.*b-4\.\.b-5.*nodes ready 5\/5.*Ctrl-C/s);
    expect(existsSync(join(root, 'b/data/hosts/b-h2/volumes'))).toBe(true);
    expect(readFileSync(join(root, 'b.log'), 'utf8')).toContain('"host":"b-h2"');
    expect(JSON.parse(await run('b', 'status --json'))).toMatchObject({ pid: second.child.pid, nodes: 5 });
  });

  test('outlive kill -9 of a child, which is restarted, but not that of their parent', async () => {
    process.kill((processesOn('b')[1] as RunState).pid, 'SIGKILL');
    await second.until(/restarting host b-h2: its process ended \(SIGKILL\).*b-4\.\.b-5 \(2\) {2}start 2/s);
    const both = processesOn('b');
    expect(both).toHaveLength(2);
    second.child.kill('SIGKILL');
    await eventually('the end of both', () => !both.some(isRunning) || undefined);
  });

  test('return without a token or a number, and are released together', async () => {
    second = start('b', `cluster join ${address} --release-on-exit`);
    await second.until(/b-4\.\.b-5 \(2\) {2}start 3.*Ctrl-C/s);
    await run('b', 'down');
    expect(processesOn('b')).toEqual([]);
    second = start('b', `cluster join ${address} --nodes 5`);
    await second.until(/b-1\.\.b-5.*Ctrl-C/s);
  });

  test('are revoked together, and end in good order', async () => {
    await run('a', 'cluster token --revoke b');
    expect(await run('a', 'cluster token --list')).not.toContain('b-h2');
    first.child.kill('SIGTERM');
    expect((await first.ended).code).toBe(0);
    expect(processesOn('a')).toEqual([]);
  });
});
