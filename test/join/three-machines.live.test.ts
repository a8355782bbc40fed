/**
 * Goal: a cluster from join lines does all that it did while its first machine has no power, and can replace it.
 *
 * Method: the built program on loopback. Each machine is a home folder of its own. SIGSTOP stands for a power cut, since
 * it leaves the sockets open and silent.
 */

import { afterAll, describe, expect, test } from 'vitest';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { loopbackCluster } from './loopback-cluster.ts';

describeOnEachServer('three control machines', () => {
  const { start, run, host, startHost, pidsOf, names, untilListed, ...cluster } = loopbackCluster();
  const frozen: number[] = [];

  function cutPower(name: string): void {
    frozen.push(...pidsOf(name));
    for (const pid of frozen) process.kill(pid, 'SIGSTOP');
  }

  function killFrozen(): void {
    for (const pid of frozen.splice(0)) process.kill(pid, 'SIGKILL');
  }
  afterAll(killFrozen);

  const acknowledged: string[] = [];
  async function write(name: string): Promise<void> {
    acknowledged.push(await cluster.write(name));
  }

  test('form a cluster from the printed line, which keeps what the first server had recorded', async () => {
    const first = startHost(
      'a',
      `up --serve-nats 127.0.0.1:${await reservePort()} --control-plane 3 --nodes 0 --port 0`,
    );
    const printed = await first.until(/waiting for 2 more control machines[\s\S]*Ctrl-C/);
    const [line = ''] = /troupe cluster join .*control-plane/.exec(printed) ?? [];
    expect(await run('a', 'cluster hosts')).toContain('The cluster lacks a majority of etcd.');
    await startHost('b', line).until(/Ctrl-C/);
    await write('b');
    expect(await run('a', 'cluster hosts')).toContain(
      'would not survive the loss of host a (NATS, etcd) or host b (etcd).',
    );
    await run('a', 'trace record -o before.troupe --for 1s');
    await startHost('c', line).until(/NATS runs on a, b and c[\s\S]*Ctrl-C/);
    await untilListed('c', /survives the loss of any one host, but not of machine/);
    expect(await run('c', 'trace record -o fetched.troupe --since 1h')).toMatch(/\d+ messages of 2 hosts/);
  });

  test('without the first take writes, machines, faults and recordings, and revoke', async () => {
    const lineOfFirst = await run('a', 'cluster token');
    cutPower('a');
    await write('b');
    const nodes = startHost('n', `${lineOfFirst} --nodes 1`);
    await nodes.until(/nodes ready 1\/1/);
    await untilListed(
      'c',
      /^a +gone[\s\S]*would not survive the loss of host b \(NATS, etcd, dns\) or host c \(NATS, etcd\)/m,
    );
    expect((await start('c', 'fault cut n-1 --for 1s').ended).text).toContain('n: in force');
    expect(await run('c', 'trace record -o during.troupe --for 2s')).toMatch(/messages of 3 hosts/);
    await run('c', 'cluster token --revoke n');
    expect(await nodes.ended).toMatchObject({ code: 1, text: expect.stringContaining('has been revoked') });
  });

  test('replace the first, which cannot come back', async () => {
    await run('b', 'cluster token --revoke a');
    expect((await start('b', 'cluster token --revoke c').ended).text).toContain('one of the last two NATS servers');
    await run('b', 'cluster hosts --forget-etcd 0');
    const [line] = /^troupe .*/m.exec(await run('b', 'cluster token control')) ?? [];
    await startHost('d', `${line} --take-over a`).until(/NATS runs on b, c and d/);
    await untilListed('d', /survives the loss of any one host/);
    killFrozen();
    await host('a').ended;
    expect(await startHost('a', host('a').line).ended).toMatchObject({
      code: 1,
      text: expect.stringContaining('machine a: has been revoked'),
    });
  });

  test('survive the loss of another one', async () => {
    await write('d');
    cutPower('b');
    await write('d');
    await run('d', 'cluster token worker');
    killFrozen();
  });

  test('end together, and any two start again with all acknowledged writes', async () => {
    for (const name of ['c', 'd']) host(name).child.kill('SIGTERM');
    for (const name of ['c', 'd']) expect(await host(name).ended).toMatchObject({ code: 0 });
    expect((await start('c', 'cluster hosts').ended).text).toContain('the host of this control machine is not running');
    await startHost('c', host('c').line).until(/waiting for b or d/);
    await startHost('d', host('d').line).until(/Ctrl-C/);
    await host('c').until(/Ctrl-C/);
    await write('c');
    expect(await names('c')).toEqual(expect.arrayContaining(acknowledged));
  });
});

describe('the first of three control machines', () => {
  const { run, startHost } = loopbackCluster();

  test('says why its node does not start, and starts it once a second one has joined', async () => {
    const address = `127.0.0.1:${await reservePort()}`;
    const first = startHost('a', `up --serve-nats ${address} --control-plane 3 --nodes 1 --port 0`);
    const printed = await first.until(/still waiting for an API server/);
    expect(await run('a', 'cluster hosts')).toContain('The cluster lacks a majority of etcd.');
    const [line = ''] = /troupe cluster join .*control-plane/.exec(printed) ?? [];
    startHost('b', line);
    await first.until(/nodes ready 1\/1/);
  });
});
