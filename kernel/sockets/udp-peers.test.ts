/** A datagram takes the way back only while it is a reply, and a port keeps the links of its latest peers. */

import { expect, test } from 'vitest';
import type { SocketLink } from './network-host.ts';
import { initialNetwork, type Network } from './sockets.ts';
import { forgetLink, forgetPeers, noteDatagram, sendToPeer } from './udp-peers.ts';

const ip = '10.244.0.9';
const linkOf = (id: string, peerPort: number, port = 53) =>
  ({ id, port, peerIp: ip, peerPort }) as unknown as SocketLink;

function start() {
  const used: unknown[] = [];
  const closed: unknown[] = [];
  const host = {
    nowMs: 5000,
    count: 0,
    monotonic: () => host.nowMs,
    connect: (_: string, to: { port: number }) => linkOf(`out ${++host.count}`, to.port),
    sendDatagram: ({ id }: SocketLink) => used.push(id),
    close: ({ id }: SocketLink) => closed.push(id),
  };
  const network = { host, state: initialNetwork() } as unknown as Network;
  return { host, network, used, closed, send: (port: number) => sendToPeer(network, 53, { ip, port }, 'a') };
}

test.each([
  [32_767, 2000, 'in'],
  [32_767, 2001, 'out 1'],
  [32_768, 99_000, 'in'],
])('a datagram to port %i, %i ms after one from there, takes the link "%s"', (port, afterMs, link) => {
  const { host, network, used, send } = start();
  noteDatagram(network, linkOf('in', port));
  host.nowMs += afterMs;
  send(port);
  expect(used).toEqual([link]);
});

test('an own link is used until it fails, and all are closed with their port', () => {
  const { network, used, closed, send } = start();
  send(7);
  noteDatagram(network, linkOf('out 1', 7));
  forgetLink(network, linkOf('another', 7));
  send(7);
  forgetLink(network, linkOf('out 1', 7));
  send(7);
  noteDatagram(network, linkOf('in', 7));
  noteDatagram(network, linkOf('of another port', 7, 530));
  forgetPeers(network, 53);
  expect([used, closed]).toEqual([
    ['out 1', 'out 1', 'out 2'],
    ['in', 'out 2'],
  ]);
});

test('of more than 1,000 peers, the one that was used longest ago is forgotten', () => {
  const { closed, send } = start();
  for (let port = 1; port <= 1000; port++) send(port);
  send(1);
  expect(closed).toEqual([]);
  send(1001);
  expect(closed).toEqual(['out 2']);
});
