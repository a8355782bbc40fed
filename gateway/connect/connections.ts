/** Requests that connect to a pod, Service or node: logs, commands, forwarded ports and proxies. */

import type { Duplex } from 'node:stream';
import { isConnection } from '../../protocol/kubernetes/served-verbs.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { Requester } from '../../protocol/messages/api.ts';
import { statusErrorOf } from '../../protocol/rest/api-core.ts';
import { execOptions, type SessionOptions } from '../../protocol/rest/connect/exec-options.ts';
import {
  agreedChannelProtocol,
  agreedProtocol,
  agreedSpdyProtocol,
  checkStreams,
  execProtocols,
  isSpdy,
  isWebSocket,
  lateFailureOf,
  spdyExecProtocols,
} from '../../protocol/rest/connect/exec-protocols.ts';
import { logOptions } from '../../protocol/rest/connect/log-text.ts';
import { KubeletError, kubeletErrorResponse, type PodRoute } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { type ResourceRequest, requestInfo } from '../../protocol/rest/request-attributes.ts';
import { encodeStatus } from '../../protocol/rest/responses.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import type { AuditedExchange, Auditor } from '../audit/auditor.ts';
import type { Authenticate } from '../authentication/authentication.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { RestMapper } from '../kinds/served-kinds.ts';
import { SpdyConnection } from '../spdy/connection.ts';
import { acceptWebSocket, ChannelSocket } from './channels.ts';
import { execByChannels, execBySpdy, failByChannels } from './exec.ts';
import { logResponse, type ReadOutside } from './log.ts';
import { serveLogSocket } from './log-socket.ts';
import { connectOutside, findOutsideKubelet, readOutsideLog } from './outside-kubelet.ts';
import { PacketClient } from './packets.ts';
import { forwardPorts } from './port-forward.ts';
import { proxyRequest } from './proxy.ts';
import { refuseUpgrade } from './refuse-upgrade.ts';
import { findContainer, findRoute, type RouteSender } from './route.ts';
import { Sessions } from './sessions.ts';
import { upgradeToSpdy } from './spdy-upgrade.ts';

/** Options of `Connections`. */
export interface ConnectionOptions {
  readonly client: ClusterClient;
  readonly apiserver: string;
  readonly kinds: RestMapper;
  readonly authenticate: Authenticate;
  /** Writes the audit log. There is none by default. */
  readonly auditor?: Auditor | undefined;
}

/** A request to upgrade a connection, with its socket. */
interface Upgrade {
  readonly request: HttpRequest;
  readonly socket: Duplex;
  readonly head: Buffer;
}

/** Handles all connecting requests of a gateway. */
export class Connections {
  readonly #options: ConnectionOptions;
  readonly #sessions: Sessions;
  /** Sends HTTP requests into the cluster's network. */
  readonly packets: PacketClient;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#sessions = new Sessions(options.client);
    this.packets = new PacketClient(options.client);
  }

  /** Answers a request without an upgrade; a `ConnectHandler`. @throws StatusError */
  async handle(
    info: ResourceRequest,
    requester: Requester,
    request: HttpRequest,
    exchange: AuditedExchange | undefined,
  ): Promise<HttpResponse> {
    const { subresource } = info;
    const sender = { requester, exchange };
    if (subresource === 'log') return this.#readLog(info, sender, request);
    if (subresource === 'proxy') {
      const route = await findRoute(this.#options, info, sender);
      if (route.to === 'address') return proxyRequest(this.#options, this.packets, info, route, request);
    }
    // `exec`, `attach` and `portforward` need an upgrade. The route is only requested for the API
    // server's errors.
    await findRoute(this.#options, info, sender);
    throw new StatusError(failure.badRequest('Upgrade request required'));
  }

  async #readLog(info: ResourceRequest, sender: RouteSender, request: HttpRequest) {
    const options = logOptions(info.query);
    const route = await findRoute(this.#options, info, sender);
    return logResponse(this.#options, route as PodRoute, options, request, this.#readOutside);
  }

  readonly #readOutside: ReadOutside = async (route, { url, signal, remoteAddress }) => {
    const kubelet = await findOutsideKubelet(this.#options, route.node, { remoteAddress });
    if (kubelet === undefined) return undefined;
    return () => readOutsideLog(kubelet, route, new URL(url, 'https://localhost').searchParams, signal);
  };

  /** Upgrades a connection, or writes an error response to its socket. */
  upgrade(request: HttpRequest, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    this.#handleUpgrade({ request, socket, head }).catch((error: unknown) => {
      refuseUpgrade(socket, errorResponseOf(error));
    });
  }

  async #handleUpgrade(upgrade: Upgrade): Promise<void> {
    const { request } = upgrade;
    const info = requestInfo(request.method, request.url);
    if (info === undefined || !info.isResource) throw new StatusError(failure.noSuchResource());
    if (info.group !== '' || !isConnection(info.resource, info.subresource))
      throw new StatusError(failure.noSuchResource());
    const requester = await this.#authenticate(info, request);
    const exchange = this.#options.auditor?.begin(request, info, requester);
    try {
      await this.#connect(info, { requester, exchange }, upgrade);
      exchange?.observeUpgrade(upgrade.socket);
    } catch (error) {
      if (error instanceof StatusError) exchange?.recordResponseObject(error.status);
      const response = errorResponseOf(error);
      refuseUpgrade(upgrade.socket, (await exchange?.observeResponse(response)) ?? response);
    }
  }

  async #authenticate(info: ResourceRequest, request: HttpRequest): Promise<Requester> {
    const { authenticate, auditor } = this.#options;
    try {
      return await authenticate(request);
    } catch (error) {
      if (error instanceof StatusError && error.status.code === 401)
        auditor?.recordUnauthenticated(request, info, error.status);
      throw error;
    }
  }

  async #connect(info: ResourceRequest, sender: RouteSender, upgrade: Upgrade): Promise<void> {
    if (this.#options.kinds.find(info.group, info.version, info.resource) === undefined)
      throw new StatusError(failure.noSuchResource());
    const { request, socket, head } = upgrade;
    if (info.subresource === 'log' && isWebSocket(request)) {
      return serveLogSocket(await this.#readLog(info, sender, request), request, socket, head);
    }
    if (info.subresource === 'log' || info.subresource === 'proxy') {
      throw new StatusError(failure.badRequest('this path does not support upgrades'));
    }
    const route = (await findRoute(this.#options, info, sender)) as PodRoute;
    const kubelet = await findOutsideKubelet(this.#options, route.node, request);
    if (kubelet !== undefined) await connectOutside(kubelet, info, route, upgrade);
    else if (info.subresource === 'portforward') {
      const found = await findContainer(this.#options, route, 'portforward');
      forwardPorts(this.packets, found, info.query, upgrade);
    } else await this.#exec(info, route, upgrade);
  }

  async #exec(info: ResourceRequest, route: PodRoute, upgrade: Upgrade): Promise<void> {
    const purpose = info.subresource === 'exec' ? 'exec' : 'attach';
    const { container, ...options } = execOptions(info.query, purpose === 'exec');
    checkStreams(options);
    const { request } = upgrade;
    const isVersion5 = isWebSocket(request) && agreedProtocol(request, execProtocols) === 'v5.channel.k8s.io';
    try {
      const found = await findContainer(this.#options, route, purpose);
      this.#startSession(found, options, upgrade);
    } catch (error) {
      if (!isVersion5 || !(error instanceof KubeletError)) throw error;
      // In a real cluster the API server has accepted the upgrade before it asks the kubelet.
      this.#acceptChannels(upgrade, (socket) => failByChannels(socket, lateFailureOf(error)));
    }
  }

  #startSession(found: { containerId: string; address: string }, options: SessionOptions, upgrade: Upgrade): void {
    const { request, socket, head } = upgrade;
    const begin = (output: Parameters<Sessions['begin']>[2]) => this.#sessions.begin(found, options, output);
    if (isWebSocket(request)) this.#acceptChannels(upgrade, (channels) => execByChannels(channels, options, begin));
    else if (isSpdy(request)) {
      const protocol = agreedSpdyProtocol(request, spdyExecProtocols);
      upgradeToSpdy(socket, protocol);
      execBySpdy(new SpdyConnection(socket, head), options, protocol, begin);
    } else throw new StatusError(failure.badRequest('unable to upgrade: unknown protocol'));
  }

  #acceptChannels({ request, socket, head }: Upgrade, then: (socket: ChannelSocket) => void): void {
    agreedChannelProtocol(request, execProtocols);
    acceptWebSocket(request, socket, head, execProtocols, (webSocket) => then(new ChannelSocket(webSocket)));
  }
}

function errorResponseOf(error: unknown): HttpResponse {
  return error instanceof KubeletError ? kubeletErrorResponse(error) : encodeStatus(statusErrorOf(error).status);
}
