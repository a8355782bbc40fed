/**
 * Goal: no host puts the Secrets of a cluster on a NATS server that anybody can reach, unless its user accepts that.
 *
 * Method: the built program, and a server on loopback that tells its clients that it listens on all addresses.
 */

import { describe, expect, onTestFinished, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { loopbackMachines } from './loopback-machines.ts';

describe.skipIf(!hasNatsServer)('a server without credentials beyond loopback', () => {
  const { start } = loopbackMachines();

  test('is refused by a lab, and by each host without --allow-open-nats', async () => {
    const port = await reservePort();
    const server = await NatsServer.start({ port, jetstream: true, config: `client_advertise: "0.0.0.0:${port}"` });
    onTestFinished(() => server.dispose());
    const up = `up --nats ${server.url} --name a --nodes 2 --hosts 2 --port 0`;
    const refusal = { code: 1, text: expect.stringMatching(/asks for no credentials.*fix: .*--allow-open-nats/s) };
    expect(await start('a', up).ended).toMatchObject(refusal);
    await start('a', `${up} --allow-open-nats`).until(/Ctrl-C/);

    const lab = await start('c', `lab run guestbook --nats ${server.url}`).ended;
    expect(lab).toMatchObject({ code: 1, text: expect.stringContaining('read your story') });

    const join = `cluster join --nats ${server.url} --name b --nodes 1`;
    expect(await start('b', join).ended).toMatchObject(refusal);
    await start('b', `${join} --allow-open-nats`).until(/Ctrl-C/);
  });
});
