/** The Kubernetes API of a cluster in the tab: requests are objects instead of sockets, and the viewer administrates it. */

import { flags as apiserverFlags } from '../../actors/control-plane/apiserver/flags.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import type { ExternalActorHandler } from '../../engine/external-actor.ts';
import { ApiHandler } from '../../gateway/api-handler.ts';
import { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { logResponse } from '../../gateway/connect/log.ts';
import { findContainer, findRoute } from '../../gateway/connect/route.ts';
import { type Session, Sessions } from '../../gateway/connect/sessions.ts';
import { Documents } from '../../gateway/discovery/documents.ts';
import { RequestMetrics } from '../../gateway/discovery/request-metrics.ts';
import { metricsKinds, RestMapper } from '../../gateway/kinds/served-kinds.ts';
import { type ApplyAnswer, type ApplyRequest, answerApply } from '../../gateway/live/answer-apply.ts';
import { flagTexts } from '../../protocol/flags.ts';
import { crdResource } from '../../protocol/kubernetes/custom-resources/definition.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import { collectionPrefix } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { ObjectList, Requester, UserInfo } from '../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';
import { withToken } from '../../protocol/rest/api-core.ts';
import { impersonatedBy } from '../../protocol/rest/authentication/impersonation.ts';
import { signSimulated, simulatedKey } from '../../protocol/rest/authentication/jwt.ts';
import { endStatus, execOptions } from '../../protocol/rest/connect/exec-options.ts';
import { logOptions } from '../../protocol/rest/connect/log-text.ts';
import { KubeletError, type PodRoute } from '../../protocol/rest/connect/route.ts';
import { customKindsOf } from '../../protocol/rest/discovery/custom-resources.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { type ResourceRequest, requestInfo } from '../../protocol/rest/request-attributes.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import type { ContainerSession, KubectlContext, SessionResult } from '../kubectl/kubectl-context.ts';
import { storedObjects } from '../session/stored-objects.ts';
import { storedClient } from './stored-client.ts';

/** As in the kubeconfig of `troupe up`. */
const administrator: UserInfo = { name: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] };

/** What takes part in the run: from the first request on, since a client of the API changes it. */
interface Connection {
  readonly client: ClusterClient;
  readonly sessions: Sessions;
  readonly handler: ApiHandler;
}

/** Serves the API of one cluster. */
export class ClusterApi {
  readonly #cluster: Cluster;
  readonly #onMessage: () => void;
  readonly #kinds: RestMapper;
  readonly #documents: Documents;
  readonly #reader: ApiHandler;
  #connection: Connection | undefined;
  /** The versions of all CustomResourceDefinitions. */
  #customVersions = '';

  /** `onMessage` is called before each message of the run is handled. */
  constructor(cluster: Cluster, onMessage: () => void) {
    const { engine, spec, metricsServer } = cluster;
    this.#cluster = cluster;
    this.#onMessage = onMessage;
    this.#kinds = new RestMapper(metricsKinds(metricsServer));
    const flags = flagTexts(apiserverFlags, spec.settings['kube-apiserver']);
    this.#documents = new Documents({
      kinds: this.#kinds,
      serverAddress: () => 'kubernetes.default.svc:443',
      version: () => cluster.version,
      health: () => ({ isSynced: true, isDraining: false }),
      issuer: () => ({
        issuer: flags['service-account-issuer'] ?? '',
        keysUrl: 'https://kubernetes.default.svc/openid/v1/jwks',
        keys: [simulatedKey],
      }),
      metrics: new RequestMetrics(),
      processMetrics: () => [],
      startTimeSeconds: engine.epochMs / 1000,
      flags,
      nowSeconds: () => engine.now() / 1000,
      readDocs: () => undefined,
    });
    this.#reader = this.#handlerOf(storedClient(cluster));
  }

  /** Sends a request. Its answer comes when the run goes on. */
  readonly request: KubectlContext['request'] = (request) => {
    this.#findCustomKinds();
    return this.#connect().handler.handle(request);
  };

  /** Answers a request that reads, at once and without a message. */
  readonly read: KubectlContext['request'] = (request) => {
    this.#findCustomKinds();
    return this.#reader.handle(request);
  };

  /** Applies objects, as `kubectl apply` would. */
  apply(request: ApplyRequest): Promise<ApplyAnswer> {
    return answerApply(this.#connect().client, this.#cluster.apiserver, request);
  }

  /** Begins a session with a command in a container. */
  readonly openSession: KubectlContext['openSession'] = (url, onOutput) => {
    let end = (_: SessionResult) => {};
    const ended = new Promise<SessionResult>((resolve) => {
      end = resolve;
    });
    const info = requestInfo('GET', url);
    const options = execOptions(new URL(url, 'https://localhost').searchParams, info?.path.endsWith('/exec') === true);
    const begun = this.#findContainer(info as ResourceRequest).then(
      (found): Session =>
        this.#connect().sessions.begin(found, options, {
          onOutput: (stream, text) => onOutput(text, stream),
          onEnd: (ending) => end({ status: endStatus(ending, options.command), isRefused: false }),
        }),
    );
    begun.catch((error: unknown) => end(refusalOf(error)));
    // What is sent before the session has begun follows then, in order.
    const later = (act: (session: Session) => void) => void begun.then(act, () => {});
    return {
      ended,
      writeInput: (text) => later((session) => session.writeInput(text)),
      closeInput: () => later((session) => session.closeInput()),
      close: () => later((session) => session.close()),
    } satisfies ContainerSession;
  };

  async #findContainer(info: ResourceRequest) {
    const sender = { requester: { user: administrator }, exchange: undefined };
    const route = await findRoute(this.#routeOptions, info, sender);
    return findContainer(this.#routeOptions, route as PodRoute, info.subresource === 'exec' ? 'exec' : 'attach');
  }

  /** Answers a request that connects to a pod, Service or node. */
  async #handleConnect(info: ResourceRequest, requester: Requester, request: HttpRequest): Promise<HttpResponse> {
    if (info.subresource !== 'log') throw new StatusError(failure.badRequest('Upgrade request required'));
    const options = logOptions(info.query);
    const route = await findRoute(this.#routeOptions, info, { requester, exchange: undefined });
    return logResponse(this.#routeOptions, route as PodRoute, options, request);
  }

  get #routeOptions() {
    return { client: this.#connect().client, apiserver: this.#cluster.apiserver };
  }

  #connect(): Connection {
    if (this.#connection !== undefined) return this.#connection;
    const { engine, metricsServer } = this.#cluster;
    const outside: ConstructorParameters<typeof ClusterClient>[0] = {
      now: () => engine.now(),
      catchUp: () => engine.catchUp(),
      addExternalActor: (address, handler, options) => {
        const handle: ExternalActorHandler = (...received) => {
          this.#onMessage();
          handler?.(...received);
        };
        return engine.addExternalActor(address, handle, options);
      },
    };
    const client = new ClusterClient(outside, this.#cluster.hostActorAddress('gateway'), externalMachine);
    // It sleeps until somebody asks, and then needs some time until `kubectl top` has an answer.
    void client.request<ObjectList>(metricsServer, 'object.list', { resource: 'nodes.metrics.k8s.io' });
    this.#connection = { client, sessions: new Sessions(client), handler: this.#handlerOf(client) };
    return this.#connection;
  }

  #handlerOf(client: ClusterClient): ApiHandler {
    return new ApiHandler({
      client,
      apiserver: this.#cluster.apiserver,
      kinds: this.#kinds,
      authenticate: authenticateViewer,
      completeReply: async (_, reply) => (reply.claims ? withToken(reply, signSimulated(reply.claims)) : reply),
      handleDocument: ({ path, query }, request) => this.#documents.respond(path, query, request),
      handleConnect: (info, requester, request) => this.#handleConnect(info, requester, request),
    });
  }

  /** Reads the kinds of custom resources from the state of the cluster: a watch for them would change the run. */
  #findCustomKinds(): void {
    const definitions = storedObjects(this.#cluster, collectionPrefix(crdResource, ''));
    const versions = definitions.map(({ modRevision }) => modRevision).join();
    if (versions === this.#customVersions) return;
    this.#customVersions = versions;
    this.#kinds.setCustom(definitions.flatMap(({ value }) => customKindsOf(value as KubernetesObject)));
  }
}

function authenticateViewer(request: HttpRequest): Requester {
  const impersonated = impersonatedBy(request);
  return impersonated === undefined ? { user: administrator } : { user: administrator, impersonated };
}

function refusalOf(error: unknown): SessionResult {
  if (error instanceof StatusError) return { status: error.status, isRefused: true };
  const what = error instanceof KubeletError ? `unable to upgrade connection: ${error.message}` : String(error);
  return { status: failure.internalError(what) as Status, isRefused: false };
}
