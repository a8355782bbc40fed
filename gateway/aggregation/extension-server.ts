/** Requests to the server behind an APIService: through its Service and the network of the cluster. */

import type { APIService } from '../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import type { ObjectConnect, ObjectConnected, UserInfo } from '../../protocol/messages/api.ts';
import type { HttpContent } from '../../protocol/messages/egress.ts';
import { userHeaders } from '../../protocol/messages/user-headers.ts';
import { clusterOf, nodeAddress } from '../../protocol/subjects.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { PacketClient, PacketReply } from '../connect/packets.ts';

/** An HTTP request, without its host. */
export interface ExtensionRequest extends HttpContent {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the content of the response is read as a stream. */
  readonly isStreamed?: boolean;
}

/** The address of the API servers' machine as nodes see it: the gateway of their network. */
const sourceAddress = '172.18.0.1';

/** Sends requests to the servers of aggregated APIs. */
export class ExtensionServers {
  readonly #client: ClusterClient;
  readonly #apiserver: string;
  readonly #packets: PacketClient;

  constructor(client: ClusterClient, apiserver: string, packets: PacketClient) {
    this.#client = client;
    this.#apiserver = apiserver;
    this.#packets = packets;
  }

  /** Sends a request on behalf of a user. Returns the response, or the error of the connection. */
  async send(
    { spec = {} }: APIService,
    user: UserInfo,
    { headers, ...request }: ExtensionRequest,
    timeoutMs: number,
  ): Promise<Extract<PacketReply, { kind: 'response' }> | string> {
    const { service = {}, caBundle, insecureSkipTLSVerify = false } = spec;
    const { namespace = '', name = '', port = 443 } = service;
    const route = await this.#client.request<ObjectConnect>(this.#apiserver, 'object.connect', {
      resource: 'services',
      namespace,
      name: `https:${name}:${port}`,
      subresource: 'proxy',
      verb: 'get',
      options: {},
    });
    if (route.type !== 'object.connected') return `no endpoints available for service "${name}"`;
    const to = (route as ObjectConnected).body;
    if (to.to !== 'address') return `service "${name}" leads to no address`;
    const host = `${name}.${namespace}.svc`;
    const authorities = caBundle === undefined ? {} : { authorities: Buffer.from(caBundle, 'base64').toString() };
    const payload = {
      kind: 'request',
      ...request,
      host: `${host}:${port}`,
      bytes: request.content.length,
      headers: { ...headers, ...userHeaders(user) },
      tls: {
        serverName: host,
        isAggregator: true,
        ...authorities,
        ...(insecureSkipTLSVerify && { isUnchecked: insecureSkipTLSVerify }),
      },
    } as const;
    const network = nodeAddress(clusterOf(this.#client.address), to.node, 'network');
    const end = new AbortController();
    const timer = setTimeout(() => end.abort(), timeoutMs);
    const packet = { to: network, src: sourceAddress, dst: { ip: to.ip, port: to.port }, payload };
    const reply = await this.#packets.send(packet, end.signal).finally(() => clearTimeout(timer));
    if (reply === undefined) return 'context deadline exceeded';
    if (reply.kind === 'response') return reply;
    const reason = reply.reason === 'refused' ? 'connection refused' : 'no route to host';
    return reply.message ?? `dial tcp ${to.ip}:${to.port}: connect: ${reason}`;
  }
}
