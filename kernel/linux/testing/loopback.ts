/** The loopback of a pod without a container: it carries packets between links, with the kernel's own flow control. */

import type { Packet, PacketAck, SocketAddress } from '../../../protocol/messages/network.ts';
import { handleClosed, handleData, handleOpened, handleWritable } from '../../sockets/arrivals.ts';
import type { LinkError, SocketLink } from '../../sockets/network-host.ts';
import { firstFreePort } from '../../sockets/ports.ts';
import type { Network } from '../../sockets/sockets.ts';
import * as flow from '../../sockets/stream-flow.ts';
import type { ConnectionEnd, Segment, StreamHost } from '../../sockets/stream-host.ts';
import { makeStream, type TcpStream } from '../../sockets/stream-state.ts';

interface End extends ConnectionEnd {
  readonly link: SocketLink;
  stream: TcpStream;
  peer?: End;
  hasEnded?: boolean;
}

export abstract class Loopback implements StreamHost {
  readonly ip = '10.244.0.2';
  /** So that a script fills them soon. */
  readonly bufferBytesMax = 256 * 1024;
  /** The addresses of the open ports, by their protocols and numbers. */
  readonly #ports = new Map<string, string>();
  readonly #ends = new Map<string, End>();
  #linkCount = 0;

  protected abstract readonly network: Network;
  abstract monotonic(): number;
  /** Does something a moment later, after all that was put off before. */
  protected abstract later(work: () => void): void;

  openPort(protocol: SocketLink['protocol'], { ip, port }: SocketAddress): void {
    this.#ports.set(`${protocol} ${port}`, ip);
  }

  movePort(protocol: SocketLink['protocol'], address: SocketAddress): void {
    this.openPort(protocol, address);
  }

  /** No server answers. */
  askDns(): void {}

  closePort(protocol: SocketLink['protocol'], port: number): void {
    this.#ports.delete(`${protocol} ${port}`);
  }

  #isOpen({ protocol, peerIp, peerPort }: SocketLink): boolean {
    return ['0.0.0.0', peerIp].includes(this.#ports.get(`${protocol} ${peerPort}`) ?? '');
  }

  connect(protocol: SocketLink['protocol'], peer: SocketAddress, localPort: number | undefined): SocketLink {
    const id = `${++this.#linkCount}`;
    const link = {
      id,
      protocol,
      port: localPort ?? firstFreePort + this.#linkCount,
      peerIp: peer.ip,
      peerPort: peer.port,
    };
    if (protocol === 'udp') return link;
    const client = this.#addEnd(link, false);
    this.later(() => {
      if (!this.#isOpen(link)) return this.#fail(client, 'refused');
      const server = this.#addEnd(reverse(link), true);
      server.peer = client;
      client.peer = server;
      for (const end of [server, client]) handleOpened(this.network, end.link);
    });
    return link;
  }

  #addEnd(link: SocketLink, isServer: boolean): End {
    const end = { link, isServer, packet: {} as Packet, stream: makeStream('stream', true, this.monotonic()) };
    this.#ends.set(link.id, end);
    return end;
  }

  #fail({ link }: End, error: LinkError): void {
    if (this.#ends.delete(link.id)) handleClosed(this.network, link, error);
  }

  sendDatagram(link: SocketLink, text: string): void {
    this.later(() => {
      if (this.#isOpen(link)) handleData(this.network, reverse(link), text);
      else handleClosed(this.network, link, 'refused');
    });
  }

  reserve({ id }: SocketLink, bytes: number): number {
    const end = this.#ends.get(id);
    return end === undefined ? 0 : flow.reserveRoom(this, end.stream, bytes);
  }

  write({ id }: SocketLink, text: string, bytes: number): void {
    const end = this.#ends.get(id);
    if (end === undefined || end.hasEnded) return;
    end.hasEnded = bytes === 0;
    flow.enqueue(this, end, end.stream, { text, bytes });
  }

  consume({ id }: SocketLink, bytes: number): void {
    const end = this.#ends.get(id);
    if (end !== undefined && bytes > 0) flow.noteRead(this, end, end.stream, bytes);
  }

  setOption({ id }: SocketLink, name: string, value: number): void {
    const end = this.#ends.get(id);
    if (end !== undefined) flow.setStreamOption(this, end, name, value);
  }

  end(link: SocketLink): void {
    this.write(link, '', 0);
  }

  close(link: SocketLink): void {
    const end = this.#ends.get(link.id);
    if (end === undefined) return;
    const { stream, peer, receivedBytes = 0 } = end;
    if (stream.options.linger === 0 || stream.readBytes < receivedBytes)
      this.later(() => peer && this.#fail(peer, 'reset'));
    else {
      stream.peerWindowEnd = Number.MAX_SAFE_INTEGER;
      flow.sendSegments(this, end, stream);
      this.end(link);
    }
    this.#ends.delete(link.id);
  }

  sendSegment(from: End, segment: Segment): void {
    this.later(() => {
      const { peer } = from;
      if (peer === undefined || !this.#ends.has(peer.link.id)) {
        if (segment.bytes > 0) this.#fail(from, 'reset');
        return;
      }
      flow.noteSegment(this, peer, segment);
      peer.hasPeerEnded = segment.isLast === true;
      if (segment.isLast) handleClosed(this.network, peer.link, undefined);
      else handleData(this.network, peer.link, segment.text);
    });
  }

  sendAck({ peer }: End, ack: PacketAck['body']): void {
    this.later(() => peer && this.#ends.has(peer.link.id) && flow.takeAck(this, peer, peer.stream, ack));
  }

  /** No packet is lost, so no probe is needed. */
  advanceTimer(): void {}

  reportWritable({ link }: End): void {
    this.later(() => handleWritable(this.network, link));
  }
}

/** Returns a link as its other end sees it. */
function reverse({ id, protocol, port, peerPort }: SocketLink): SocketLink {
  return {
    id: id.startsWith('<') ? id.slice(1) : `<${id}`,
    protocol,
    port: peerPort,
    peerIp: '127.0.0.1',
    peerPort: port,
  };
}
