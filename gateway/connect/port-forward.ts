/** `pods/portforward`: connections to a pod's ports over the channels of a WebSocket or the streams of SPDY. */

import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import { bytesOfContent, contentOf } from '../http/content.ts';
import { SpdyConnection, type SpdyStream } from '../spdy/connection.ts';
import {
  acceptWebSocket,
  agreedProtocol,
  bytesOf,
  ChannelSocket,
  isWebSocket,
  portProtocols,
  tunnelProtocols,
} from './channels.ts';
import { RequestReader, type TunnelledRequest, writeResponse } from './http-parser.ts';
import type { PacketClient } from './packets.ts';
import { KubeletError } from './route.ts';
import { agreedSpdyProtocol, isSpdy, upgradeToSpdy } from './spdy-upgrade.ts';

/** The network namespace of a pod. */
interface Namespace {
  readonly containerId: string;
  readonly address: string;
}

/** The client's side of a forwarded connection. */
interface Tunnel {
  write(bytes: Buffer): void;
  /** Reports that the connection failed. */
  fail(message: string): void;
  end(): void;
}

const spdyProtocols = ['portforward.k8s.io'];

/** Forwards ports over an upgraded connection. @throws KubeletRefusal */
export function forwardPorts(
  packets: PacketClient,
  pod: Namespace,
  query: URLSearchParams,
  { request, socket, head }: { request: HttpRequest; socket: Duplex; head: Buffer },
): void {
  if (isSpdy(request)) {
    upgradeToSpdy(socket, agreedSpdyProtocol(request, spdyProtocols));
    forwardBySpdy(packets, pod, new SpdyConnection(socket, head));
  } else if (!isWebSocket(request)) throw new KubeletError(400, 'unable to upgrade: unknown protocol');
  else if (agreedProtocol(request, tunnelProtocols)) {
    acceptWebSocket(request, socket, head, tunnelProtocols, (webSocket) => {
      forwardBySpdy(packets, pod, new SpdyConnection(asDuplex(webSocket)));
    });
  } else {
    const ports = portsOf(query);
    if (ports.length === 0) throw new KubeletError(400, 'query parameter "port" is required');
    acceptWebSocket(request, socket, head, portProtocols, (webSocket) => {
      forwardByChannels(packets, pod, ports, new ChannelSocket(webSocket));
    });
  }
}

function portsOf(query: URLSearchParams): number[] {
  const texts = query.getAll('ports').flatMap((text) => text.split(','));
  return texts.map((text) => {
    const port = Number(text);
    if (!(port >= 1 && port <= 65_535)) throw new KubeletError(400, `port "${text}" must be > 0 and < 65536`);
    return port;
  });
}

/** Wraps a WebSocket as a duplex stream of bytes. */
function asDuplex(webSocket: WebSocket): Duplex {
  const duplex = new Duplex({
    read: () => {},
    write: (bytes: Buffer, _encoding, done) => webSocket.send(bytes, done),
    final: (done) => {
      webSocket.close(1000);
      done();
    },
  });
  webSocket.on('message', (data) => duplex.push(bytesOf(data)));
  webSocket.on('close', () => duplex.push(null));
  return duplex;
}

/** Each connection has a data stream and an error stream with the same request ID. */
function forwardBySpdy(packets: PacketClient, pod: Namespace, connection: SpdyConnection): void {
  const waiting = new Map<string, SpdyStream>();
  connection.onStream = (stream) => {
    const { port = '', requestid = '' } = stream.headers;
    const partner = waiting.get(requestid);
    if (partner === undefined) {
      waiting.set(requestid, stream);
      return;
    }
    waiting.delete(requestid);
    const [data, error] = stream.headers.streamtype === 'data' ? [stream, partner] : [partner, stream];
    const tunnel = new PortTunnel(packets, pod, Number(port), {
      write: (bytes) => data.write(bytes),
      fail: (message) => {
        error.write(message);
        error.end();
        data.end();
      },
      end: () => {
        data.end();
        error.end();
      },
    });
    data.onBytes = (bytes) => tunnel.handleBytes(bytes);
    data.onEnd = () => tunnel.handleEnd();
    data.onReset = () => tunnel.handleDisconnect();
  };
}

/** Each port has two channels, for data and errors. Each begins with the port number. */
function forwardByChannels(
  packets: PacketClient,
  pod: Namespace,
  ports: readonly number[],
  socket: ChannelSocket,
): void {
  const tunnels = ports.map((port, i) => {
    const number = Buffer.alloc(2);
    number.writeUInt16LE(port);
    socket.send(2 * i, number);
    socket.send(2 * i + 1, number);
    return new PortTunnel(packets, pod, port, {
      write: (bytes) => socket.send(2 * i, bytes),
      fail: (message) => {
        socket.send(2 * i + 1, message);
        socket.close();
      },
      end: () => socket.close(),
    });
  });
  socket.onMessage = (channel, bytes) => {
    if (channel % 2 === 0) tunnels[channel / 2]?.handleBytes(bytes);
  };
  socket.onClose = () => {
    for (const tunnel of tunnels) tunnel.handleDisconnect();
  };
}

/** A connection to a port of a pod. It sends requests one after the other. */
class PortTunnel {
  readonly #packets: PacketClient;
  readonly #pod: Namespace;
  readonly #port: number;
  readonly #tunnel: Tunnel;
  readonly #reader = new RequestReader();
  readonly #aborter = new AbortController();
  #work: Promise<void>;

  constructor(packets: PacketClient, pod: Namespace, port: number, tunnel: Tunnel) {
    this.#packets = packets;
    this.#pod = pod;
    this.#port = port;
    this.#tunnel = tunnel;
    this.#work = this.#connect();
  }

  /** Handles bytes from the client. */
  handleBytes(bytes: Buffer): void {
    for (const request of this.#reader.push(bytes)) this.#enqueue(() => this.#forwardRequest(request));
    if (this.#reader.isRefused) this.#enqueue(() => this.#respondWithError());
  }

  /** Handles the end of the client's data. */
  handleEnd(): void {
    this.#enqueue(async () => this.#tunnel.end());
  }

  /** Handles the loss of the client. */
  handleDisconnect(): void {
    this.#aborter.abort();
  }

  #enqueue(act: () => Promise<void>): void {
    this.#work = this.#work.then(() => (this.#aborter.signal.aborted ? undefined : act()));
  }

  async #connect(): Promise<void> {
    const reply = await this.#send({ method: 'CONNECT', path: '', headers: {}, body: Buffer.alloc(0), isLast: false });
    if (reply?.kind === 'reset') this.#fail();
  }

  #fail(): void {
    const { containerId } = this.#pod;
    const dial = `dial tcp4 127.0.0.1:${this.#port}: connect: connection refused`;
    const dial6 = `dial tcp6 [::1]:${this.#port}: connect: connection refused`;
    this.#tunnel.fail(
      `error forwarding port ${this.#port} to pod ${containerId}, uid : failed to execute portforward in network ` +
        `namespace "/var/run/netns/cni-${containerId.slice(0, 8)}": failed to connect to localhost:${this.#port} ` +
        `inside namespace "${containerId}", IPv4: ${dial} IPv6 ${dial6} `,
    );
    this.#aborter.abort();
  }

  async #respondWithError(): Promise<void> {
    this.#tunnel.write(
      writeResponse(400, { 'content-type': 'text/plain; charset=utf-8' }, '400 Bad Request', { isLast: true }),
    );
    this.#tunnel.end();
    this.#aborter.abort();
  }

  async #forwardRequest(request: TunnelledRequest): Promise<void> {
    const reply = await this.#send(request);
    if (reply === undefined) return;
    if (reply.kind === 'reset') {
      this.#fail();
      return;
    }
    const { status, headers = {} } = reply;
    const date = new Date(this.#packets.now()).toUTCString();
    const { isLast } = request;
    this.#tunnel.write(
      writeResponse(status, { date, ...headers }, bytesOfContent(reply), { isHead: request.method === 'HEAD', isLast }),
    );
    if (!isLast) return;
    this.#tunnel.end();
    this.#aborter.abort();
  }

  #send({ method, path, headers, body }: TunnelledRequest) {
    const payload = {
      kind: 'request',
      method,
      path,
      host: headers.host ?? `localhost:${this.#port}`,
      bytes: body.length,
      headers,
      ...contentOf(body),
    } as const;
    const dst = { ip: '127.0.0.1', port: this.#port };
    return this.#packets.send({ to: this.#pod.address, src: '127.0.0.1', dst, payload }, this.#aborter.signal);
  }
}
