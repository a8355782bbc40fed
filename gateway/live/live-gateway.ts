/** The gateway of a live cluster: everything between its API servers and the HTTPS sockets. */

import { flags as apiserverFlags } from '../../actors/control-plane/apiserver/flags.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { processMetrics } from '../../deploy/metrics/process-metrics.ts';
import type { ClientFaults } from '../../faults/client-faults.ts';
import { flagTexts } from '../../protocol/flags.ts';
import type { ServerHealth } from '../../protocol/rest/discovery/health.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { PathRequest } from '../../protocol/rest/request-attributes.ts';
import { AggregatedApis } from '../aggregation/aggregated-apis.ts';
import { issueProxyCertificate, publishAuthentication } from '../aggregation/authentication-config.ts';
import { ApiHandler } from '../api-handler.ts';
import { Auditor, type AuditSink } from '../audit/auditor.ts';
import type { AuditPolicy } from '../audit/policy.ts';
import { type Authenticate, Authenticator } from '../authentication/authentication.ts';
import { ServiceAccountTokens } from '../authentication/service-account-tokens.ts';
import { type StaticToken, StaticTokens } from '../authentication/static-tokens.ts';
import { TokenKey } from '../authentication/token-key.ts';
import { TokenSecrets } from '../authentication/token-secrets.ts';
import type { KeyedCertificate } from '../certificates/authority.ts';
import { RequestSigner } from '../certificates/request-signer.ts';
import { ClusterClient } from '../cluster/cluster-client.ts';
import { faultyClient } from '../cluster/faulty-client.ts';
import { Connections } from '../connect/connections.ts';
import type { PacketClient } from '../connect/packets.ts';
import { metricLabelsOf } from '../discovery/counted-request.ts';
import { Documents } from '../discovery/documents.ts';
import { RequestMetrics } from '../discovery/request-metrics.ts';
import { openEgress } from '../egress/egress.ts';
import { CustomKindWatcher } from '../kinds/custom-kinds.ts';
import { metricsKinds, RestMapper } from '../kinds/served-kinds.ts';
import { readInstalledDocs } from '../openapi/installed-docs.ts';
import { GatewayServer } from '../server.ts';
import type { ServerCredentials } from './credentials.ts';
import { answerOwnPath, type OwnPath } from './own-path.ts';
import { healthCheckOf } from './readiness.ts';

/** Options of a `LiveGateway`. */
export interface LiveGatewayOptions {
  /** `--token-auth-file` */
  readonly tokens?: readonly StaticToken[];
  /** `--audit-policy-file`, and the receiver of the audit log. */
  readonly audit?: { readonly policy: AuditPolicy; readonly sink: AuditSink };
  /** The authority of the clients' certificates, in PEM (`--client-ca-file`); by default that of the cluster. */
  readonly clientAuthority?: string;
  /** Whether requests for certificates and token Secrets are answered, as by the controller manager. By default they are. */
  readonly hasControllers?: boolean;
  /** The API servers of this host, if the cluster has several hosts. The gateway is ready only once they have served. */
  readonly ownServers?: readonly string[];
  /** The faults of single clients. */
  readonly clientFaults?: ClientFaults;
  /** The hosts besides this machine that webhooks and forwarded traffic may reach. */
  readonly reachableHosts?: readonly string[];
  /** Answers an administrator's requests for a path that kube-apiserver has not, also while no API server runs. */
  readonly ownPath?: OwnPath;
  /** Handles each request by `handle`, and may trace what that causes. */
  readonly traceRequest?:
    | ((request: HttpRequest, handle: () => Promise<HttpResponse>) => Promise<HttpResponse>)
    | undefined;
}

/** As kubeadm sets `--service-account-issuer`. */
const issuer = 'https://kubernetes.default.svc.cluster.local';

/** Opens the egress of a host with an API server. Returns the key with which it signs tokens. */
export function openServerEgress(
  cluster: Cluster,
  { authority, serviceAccountKey }: ServerCredentials,
  allowedHosts: readonly string[] = [],
): TokenKey {
  const tokenKey = new TokenKey(serviceAccountKey);
  let certificate: Promise<KeyedCertificate> | undefined;
  const proxyCertificate = () => {
    certificate ??= issueProxyCertificate(authority);
    return certificate;
  };
  openEgress(cluster, { tokenKey, allowedHosts, proxyCertificate });
  return tokenKey;
}

/** Serves the API of a live cluster from `open` to `close`. */
export class LiveGateway {
  readonly client: ClusterClient;
  /** Counts all requests. */
  readonly metrics = new RequestMetrics();
  /** The kinds that it serves now. */
  readonly kinds: RestMapper;
  /** The address of the API servers. */
  readonly apiserver: string;
  /** Sends HTTP requests into the cluster's network. */
  readonly packets: PacketClient;
  readonly checkHealth: () => Promise<ServerHealth>;
  readonly #server: GatewayServer;
  /** The servers of single API servers. */
  readonly #replicaServers: GatewayServer[] = [];
  readonly #handler: ApiHandler;
  readonly #documents: Documents;
  readonly #signer: RequestSigner;
  readonly #tokenSecrets: TokenSecrets;
  readonly #customKinds: CustomKindWatcher;
  readonly #aggregatedApis: AggregatedApis;
  readonly #authority: string;
  readonly #closing = new AbortController();
  readonly #traceRequest: LiveGatewayOptions['traceRequest'];
  readonly #hasControllers: boolean;
  readonly #ownPath: OwnPath | undefined;
  readonly #authenticate: Authenticate;
  #serverAddress = '';
  #health: ServerHealth = { isSynced: false, isDraining: false };
  #isDraining = false;

  constructor(cluster: Cluster, credentials: ServerCredentials, options: LiveGatewayOptions = {}) {
    const { tokens = [], audit, clientFaults } = options;
    const { engine, spec, apiserver } = cluster;
    const link = new ClusterClient(engine, cluster.hostActorAddress('gateway'), externalMachine);
    const { server, authority } = credentials;
    const key = openServerEgress(cluster, credentials, options.reachableHosts);
    const { clientAuthority = authority.certificate, hasControllers = true } = options;
    this.#authority = clientAuthority;
    this.#hasControllers = hasControllers;
    this.#ownPath = options.ownPath;
    const accountTokens = new ServiceAccountTokens({ client: link, apiserver, key, issuer });
    const { authenticate, completeReply } = new Authenticator({
      staticTokens: new StaticTokens(tokens),
      accountTokens,
    });
    this.#authenticate = authenticate;
    const kinds = new RestMapper(spec.metricsServer === true ? metricsKinds(cluster.metricsServer) : []);
    const auditor = audit && new Auditor({ ...audit, now: () => link.nowForInput() });
    const connections = new Connections({ client: link, apiserver, kinds, authenticate, auditor });
    this.client = link;
    this.kinds = kinds;
    this.apiserver = apiserver;
    this.packets = connections.packets;
    this.checkHealth = healthCheckOf(link, apiserver, options.ownServers);
    this.#traceRequest = options.traceRequest;
    this.#customKinds = new CustomKindWatcher(link, apiserver, kinds);
    this.#aggregatedApis = new AggregatedApis(link, apiserver, kinds, connections.packets);
    this.#documents = new Documents({
      kinds,
      serverAddress: () => this.#serverAddress,
      version: () => cluster.version,
      health: () => ({ ...this.#health, isDraining: this.#isDraining }),
      issuer: () => ({
        issuer,
        keysUrl: `https://${this.#serverAddress}/openid/v1/jwks`,
        keys: [key.publicKey() as Readonly<Record<string, unknown>>],
      }),
      metrics: this.metrics,
      processMetrics,
      startTimeSeconds: Math.floor(performance.timeOrigin / 1000),
      flags: { ...flagTexts(apiserverFlags, spec.settings['kube-apiserver']), 'service-account-issuer': issuer },
      nowSeconds: () => Date.now() / 1000,
      readDocs: readInstalledDocs,
    });
    this.#handler = new ApiHandler({
      client: link,
      apiserver,
      kinds,
      authenticate,
      completeReply,
      ...(clientFaults && { clientFor: (...sent) => faultyClient(link, clientFaults, ...sent) }),
      ...(auditor && { auditor }),
      streamsLists: true,
      lagMs: () => engine.lagMs(),
      handleDocument: (info, request) => this.#document(info, request),
      handleConnect: (...sent) => connections.handle(...sent),
      onResponse: (info, { headers }, code, seconds) => {
        const kind = info.isResource ? kinds.find(info.group, info.version, info.resource) : undefined;
        this.metrics.add(metricLabelsOf(info, kind, headers['content-type'], code), seconds);
      },
    });
    this.#signer = new RequestSigner({ client: link, apiserver, authority, nowMs: Date.now });
    this.#tokenSecrets = new TokenSecrets({ client: link, apiserver, key, authority: authority.certificate });
    this.#server = new GatewayServer({
      key: server.key,
      certificate: server.certificate,
      authority: clientAuthority,
      handle: (request) => this.#handle(request),
      upgrade: (request, socket, head) => connections.upgrade(request, socket, head),
    });
  }

  /**
   * Listens on `address`, by default loopback. Returns the URL for clients, which has the address `shown`. Port 0 takes
   * any free port.
   * @throws the system's error
   */
  async open(port: number, address = '127.0.0.1', shown = address): Promise<string> {
    this.#serverAddress = `${hostOf(shown)}:${await this.#server.listen(port, address)}`;
    this.#customKinds.start();
    this.#aggregatedApis.start();
    void publishAuthentication(this.client, this.apiserver, this.#authority, this.#closing.signal);
    if (this.#hasControllers) {
      this.#signer.start();
      this.#tokenSecrets.start();
    }
    return `https://${this.#serverAddress}`;
  }

  /**
   * Listens on another port for the requests of clients that use one API server alone, and returns its URL.
   * @throws the system's error
   */
  async openFor(apiserver: string, port: number, address = '127.0.0.1', shown = address): Promise<string> {
    const handler = this.#handler.forServer(apiserver);
    const server = this.#server.withHandler((request) => this.#handle(request, handler));
    this.#replicaServers.push(server);
    return `https://${hostOf(shown)}:${await server.listen(port, address)}`;
  }

  /** Refuses new connections, waits for pending requests, and closes the server. */
  async close(): Promise<void> {
    this.#isDraining = true;
    this.#closing.abort();
    this.#signer.stop();
    this.#customKinds.stop();
    this.#aggregatedApis.stop();
    this.#tokenSecrets.stop();
    await Promise.all([this.#server, ...this.#replicaServers].map((server) => server.close()));
  }

  async #document({ path, query }: PathRequest, request: HttpRequest): Promise<HttpResponse | undefined> {
    if (isHealthPath(path)) this.#health = await this.checkHealth();
    return this.#documents.respond(path, query, request);
  }

  #handle(request: HttpRequest, handler = this.#handler): Promise<HttpResponse> {
    if (request.url === this.#ownPath?.path) return answerOwnPath(this.#ownPath, this.#authenticate, request);
    const trace = this.#traceRequest;
    return trace === undefined ? handler.handle(request) : trace(request, () => handler.handle(request));
  }
}

function hostOf(address: string): string {
  return address.includes(':') ? `[${address}]` : address;
}

/** Returns whether a path answers with the health. */
function isHealthPath(path: string): boolean {
  return /^\/(healthz|livez|readyz|metrics\/slis)(\/|$)/.test(path);
}
