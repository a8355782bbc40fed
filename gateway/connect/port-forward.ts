/** `pods/portforward`: connections to a pod's ports over the channels of a WebSocket or the streams of SPDY. */

import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import { agreedProtocol, agreedSpdyProtocol, isSpdy, isWebSocket } from '../../protocol/rest/connect/exec-protocols.ts';
import { KubeletError } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import { bytesOfContent, contentOf } from '../http/content.ts';
import { SpdyConnection, type SpdyStream } from '../spdy/connection.ts';
import { acceptWebSocket, bytesOf, ChannelSocket, portProtocols, tunnelProtocols } from './channels.ts';
import { RequestReader, type TunnelledRequest, writeResponse } from './http-parser.ts';
import type { ByteWriter, PacketClient, PacketRequest } from './packets.ts';
import { upgradeToSpdy } from './spdy-upgrade.ts';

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
const connectRequest = { method: 'CONNECT', path: '', headers: {}, body: Buffer.alloc(0), isLast: false };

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

/** A connection to a port of a pod. It passes bytes on to a server that reads them, and requests to all others. */
class PortTunnel {
  readonly #packets: PacketClient;
  readonly #pod: Namespace;
  readonly #port: number;
  readonly #tunnel: Tunnel;
  readonly #reader = new RequestReader();
  readonly #aborter = new AbortController();
  #work: Promise<void>;
  #write: ByteWriter | undefined;
  #hasRequests = false;

  constructor(packets: PacketClient, pod: Namespace, port: number, tunnel: Tunnel) {
    this.#packets = packets;
    this.#pod = pod;
    this.#port = port;
    this.#tunnel = tunnel;
    this.#work = this.#connect();
  }

  /** Handles bytes from the client. */
  handleBytes(bytes: Buffer): void {
    this.#enqueue(async () => {
      if (this.#write !== undefined) return this.#write(decodeBytes(bytes), false);
      for (const request of this.#reader.push(bytes))
        if (!this.#aborter.signal.aborted) await this.#forwardRequest(request);
      if (this.#reader.isRefused && !this.#aborter.signal.aborted) await this.#forwardOther(bytes);
    });
  }

  /** Handles the end of the client's data. */
  handleEnd(): void {
    this.#enqueue(async () => (this.#write === undefined ? this.#tunnel.end() : this.#write('', true)));
  }

  /** Handles the loss of the client. */
  handleDisconnect(): void {
    this.#aborter.abort();
  }

  #enqueue(act: () => Promise<void>): void {
    this.#work = this.#work.then(() => (this.#aborter.signal.aborted ? undefined : act()));
  }

  async #connect(): Promise<void> {
    const read = (text: string, isLast: boolean) => {
      if (text !== '') this.#tunnel.write(Buffer.from(encodeBytes(text)));
      if (isLast) this.#close();
    };
    const reply = await this.#packets.connect(this.#packetOf(connectRequest), read, this.#aborter.signal);
    if (typeof reply === 'function') this.#write = reply;
    else if (reply?.kind === 'reset') this.#fail();
  }

  #close(): void {
    this.#tunnel.end();
    this.#aborter.abort();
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

  /** Sends bytes that are not HTTP to a server that gets requests. Its description may answer them. */
  async #forwardOther(bytes: Buffer): Promise<void> {
    const { payload, ...route } = this.#packetOf(connectRequest);
    const other = { ...route, payload: { ...payload, ping: {}, content: decodeBytes(bytes) } };
    const reply = this.#hasRequests ? undefined : await this.#packets.send(other, this.#aborter.signal);
    if (this.#aborter.signal.aborted) return;
    if (reply?.kind === 'response' && reply.status === 200 && reply.content !== undefined) {
      if (reply.content !== '') this.#tunnel.write(Buffer.from(encodeBytes(reply.content)));
      return;
    }
    this.#tunnel.write(
      writeResponse(400, { 'content-type': 'text/plain; charset=utf-8' }, '400 Bad Request', { isLast: true }),
    );
    this.#close();
  }

  async #forwardRequest(request: TunnelledRequest): Promise<void> {
    this.#hasRequests = true;
    const reply = await this.#packets.send(this.#packetOf(request), this.#aborter.signal);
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
    if (isLast) this.#close();
  }

  #packetOf({ method, path, headers, body }: TunnelledRequest): PacketRequest {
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
    return { to: this.#pod.address, src: '127.0.0.1', dst, payload };
  }
}
