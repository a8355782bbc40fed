/** HTTP requests through the cluster's network, each as one packet with one for its response, and connections for bytes. */

import type {
  ConnectionRelease,
  Packet,
  PacketForward,
  Payload,
  SocketAddress,
  TcpConnection,
} from '../../protocol/messages/network.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';

/** The payload that comes back. */
export type PacketReply = Extract<Payload, { kind: 'response' | 'reset' }>;

/** A request to send as a packet. */
export interface PacketRequest {
  /** The address that receives it first: a node's network, or a pod's network namespace. */
  readonly to: string;
  readonly src: string;
  readonly dst: SocketAddress;
  readonly payload: Extract<Payload, { kind: 'request' }>;
}

/** Sends or gets the next bytes of a connection, as the text of `byte-text.ts`. */
export type ByteWriter = (text: string, isLast: boolean) => void;
type ByteReader = ByteWriter;

/** Ephemeral ports (net.ipv4.ip_local_port_range). */
const firstPort = 32_768;
const portCount = 28_232;

/** Sends packets for a gateway and keeps the pending ones. */
export class PacketClient {
  readonly #client: ClusterClient;
  readonly #pending = new Map<string, (answer: PacketReply) => void>();
  /** For connections that may carry bytes: the function that returns whether it has taken a packet. */
  readonly #readers = new Map<string, (packet: Packet) => boolean>();
  #count = 0;

  constructor(client: ClusterClient) {
    this.#client = client;
    client.onMessage('packet.forward', (message) => {
      const { body } = message as PacketForward;
      const { flow, payload } = body;
      if (this.#readers.get(flow)?.(body)) return;
      const resolve = this.#pending.get(flow);
      this.#pending.delete(flow);
      if (payload.kind === 'response' || payload.kind === 'reset') resolve?.(payload);
    });
  }

  /**
   * Tests a port. Returns the reply, or an open connection if the server reads bytes: `reader` then gets what it sends,
   * until `signal` aborts.
   */
  async connect(
    request: PacketRequest,
    reader: ByteReader,
    signal: AbortSignal,
  ): Promise<PacketReply | ByteWriter | undefined> {
    const flow = `${this.#client.address}#${this.#count + 1}`;
    const opened = new Promise<ByteWriter>((resolve) => {
      let isOpen = false;
      this.#readers.set(flow, (packet) => {
        const { payload } = packet;
        if (payload.kind === 'accepted') resolve(this.#writerOf(packet, payload.connection, signal));
        else if (payload.kind === 'data') reader(payload.text, payload.isLast === true);
        else if (isOpen) reader('', true);
        isOpen ||= payload.kind === 'accepted';
        return isOpen;
      });
    });
    const result = await Promise.race([
      opened,
      this.send({ ...request, payload: { ...request.payload, isRaw: true } }, signal),
    ]);
    if (typeof result !== 'function') this.#readers.delete(flow);
    return result;
  }

  #writerOf({ src, dst, ...accepted }: Packet, connection: TcpConnection, signal: AbortSignal): ByteWriter {
    const { flow } = accepted;
    const options = { via: connection.way, resends: 'data', connection: flow } as const;
    const close = () => {
      this.#readers.delete(flow);
      this.#client.send<ConnectionRelease>(connection.server, 'connection.release', { flow }, options);
    };
    if (signal.aborted) close();
    else signal.addEventListener('abort', close, { once: true });
    return (text, isLast) => {
      const payload = { kind: 'data', bytes: text.length, text, ...(isLast && { isLast }) } as const;
      const packet = { ...accepted, src: dst, dst: src, connection, payload };
      this.#client.send<PacketForward>(connection.server, 'packet.forward', packet, options);
    };
  }

  /** Sends a request. Returns its reply, or undefined if `signal` aborts it first. */
  send({ to, src, dst, payload }: PacketRequest, signal?: AbortSignal): Promise<PacketReply | undefined> {
    this.#count += 1;
    const flow = `${this.#client.address}#${this.#count}`;
    const packet: Packet = {
      flow,
      protocol: 'TCP',
      src: { ip: src, port: firstPort + (this.#count % portCount) },
      dst,
      origin: this.#client.address,
      hops: 0,
      payload,
    };
    return new Promise((resolve) => {
      this.#pending.set(flow, resolve);
      const giveUp = () => {
        this.#pending.delete(flow);
        resolve(undefined);
      };
      if (signal?.aborted) giveUp();
      else {
        signal?.addEventListener('abort', giveUp, { once: true });
        this.#client.send<PacketForward>(to, 'packet.forward', packet);
      }
    });
  }

  /** Returns ms since the Unix epoch on the cluster's clock. */
  now(): number {
    return this.#client.now();
  }
}
