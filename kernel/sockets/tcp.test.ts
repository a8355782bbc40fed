/** A connection within a container whose listener closes between the two ends of its handshake. */

import { expect, test } from 'vitest';
import { TestHost } from '../linux/testing/test-host.ts';
import { handleOpened } from './arrivals.ts';
import type { SocketLink } from './network-host.ts';
import { acceptTcp, bindTcp, closeTcp, connectTcp, listenTcp, makeTcpSocket } from './tcp.ts';

test.each([
  ['is queued while its listener is open', false, []],
  ['is reset once its listener has closed', true, ['linger 0 on server', 'close server']],
])('the connection %s', (_, closes, expected) => {
  const asked: string[] = [];
  const address = { ip: '127.0.0.1', port: 80 };
  const client: SocketLink = { id: 'client', protocol: 'tcp', port: 40_000, peerIp: address.ip, peerPort: 80 };
  const host = Object.assign(new TestHost(), {
    connect: () => client,
    setOption: ({ id }: SocketLink, name: string, value: number) => asked.push(`${name} ${value} on ${id}`),
    close: ({ id }: SocketLink) => asked.push(`close ${id}`),
  });
  const network = { host, state: host.state.network, waits: host.state.waits };
  const listener = makeTcpSocket(network.state, 'ipv4');
  bindTcp(network, listener, address);
  listenTcp(network, listener, 1);
  connectTcp(network, makeTcpSocket(network.state, 'ipv4'), address);
  handleOpened(network, { ...client, id: 'server', port: 80, peerPort: client.port });
  if (closes) closeTcp(network, listener);
  handleOpened(network, client);
  expect(asked).toEqual(expected);
  if (!closes) expect(acceptTcp(network, listener)?.link?.id).toBe('server');
});
