/**
 * Goal: pods on hosts that have only nodes, and so the fewest rights on NATS, can call each other.
 *
 * Method: the built program on loopback, with the join line that it prints.
 */

import { describe, expect, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackCluster } from './loopback-cluster.ts';

const namespace = 'default';

describe.skipIf(!hasNatsServer)('two hosts with only nodes', () => {
  const { start, run, startHost, apiOf } = loopbackCluster();

  test('carry a request between their pods', async () => {
    await startHost('a', `up --serve-nats 127.0.0.1:${await reservePort()} --nodes 0 --port 0`).until(/Ctrl-C/);
    const [line] = /^troupe .*/m.exec(await run('a', 'cluster token nodes')) ?? [];
    for (const name of ['b', 'c']) await start(name, `${line} --name ${name} --nodes 1`).until(/Ctrl-C/);
    const api = apiOf('a');
    const create = (name: string, nodeName: string, container: object) => {
      const body = { metadata: { name }, spec: { nodeName, containers: [{ name, ...container }] } };
      return eventually(`the pod ${name}`, () => api.createNamespacedPod({ namespace, body }));
    };
    await create('server', 'b-1', { image: 'nginx' });
    const ip = await eventually('its address', async () => {
      const { status } = await api.readNamespacedPod({ namespace, name: 'server' });
      return status?.containerStatuses?.[0]?.ready ? status.podIP : undefined;
    });
    const script = `wget -T 20 -qO /dev/null http://${ip}/; echo exit $?; sleep 1000`;
    await create('client', 'c-1', { image: 'busybox', command: ['sh', '-c', script] });
    const ending = await eventually('the end of the call', async () => {
      return /exit \d+/.exec(await api.readNamespacedPodLog({ namespace, name: 'client' }))?.[0];
    });
    expect(ending).toBe('exit 0');
  });
});
