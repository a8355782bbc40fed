/**
 * Goal: control hosts on one address each get ports of their own, although their servers listen only once all three are there.
 *
 * Method: the first host serves on another address of loopback. The other two reach it from 127.0.0.1, where its port is
 * free, so both choose that port first.
 */

import { expect, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { loopbackMachines } from './loopback-machines.ts';

const { start } = loopbackMachines();

test.skipIf(!hasNatsServer)('the third control host takes other ports if the second has chosen the same', async () => {
  const first = start(
    'a',
    `up --serve-nats 127.0.0.2:${await reservePort()} --control-plane 3 --nodes 0 --port 0 --name a`,
  );
  const [line] = /troupe cluster join .*control-plane/.exec(await first.until(/Ctrl-C/)) ?? [];
  await start('b', `${line} --name b`).until(/NATS server 2 of 3/);
  const printed = await start('c', `${line} --name c`).until(/Ctrl-C/);
  expect(printed).toContain('NATS runs on a, b and c');
  expect(printed).not.toContain('has an address of');
});
