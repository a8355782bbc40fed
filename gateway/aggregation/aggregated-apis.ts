/**
 * The aggregation layer: versions of API groups that other servers serve, as their APIServices say. Each server is
 * checked again and again, and its resources appear in discovery while it is available.
 */

import { hasCondition } from '../../protocol/kubernetes/conditions.ts';
import type { APIService } from '../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import { hasServerFailed, withAvailability } from '../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import type { ObjectPatch, Requester } from '../../protocol/messages/api.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Reflector } from '../cluster/reflector.ts';
import type { PacketClient } from '../connect/packets.ts';
import { responseBody } from '../connect/response-body.ts';
import { contentOf } from '../http/content.ts';
import type { RestMapper, ServedKind } from '../kinds/served-kinds.ts';
import { type Availability, aggregator, checkAvailability, documentTimeoutMs } from './availability.ts';
import { resourcesIn } from './discovered-resources.ts';
import { ExtensionServers } from './extension-server.ts';
import { readSchemas, type ServerSchemas } from './server-schemas.ts';

const resource = 'apiservices.apiregistration.k8s.io';
/** Real time in ms until a server is checked again. */
const checkEveryMs = 30_000;
const retryMs = 2_000;
const requestTimeoutMs = 60_000;

/** The APIService of a server, and what is known about the server. */
interface AggregatedApi {
  apiService: APIService;
  kinds: readonly ServedKind[];
  schemas: ServerSchemas | undefined;
  timer: NodeJS.Timeout | undefined;
}

/** Follows the APIServices with a Service from `start` to `stop`. */
export class AggregatedApis {
  readonly #client: ClusterClient;
  readonly #apiserver: string;
  readonly #kinds: RestMapper;
  readonly #servers: ExtensionServers;
  readonly #reflector: Reflector;
  readonly #apis = new Map<string, AggregatedApi>();
  #isStopped = false;

  constructor(client: ClusterClient, apiserver: string, kinds: RestMapper, packets: PacketClient) {
    this.#client = client;
    this.#apiserver = apiserver;
    this.#kinds = kinds;
    this.#servers = new ExtensionServers(client, apiserver, packets);
    this.#reflector = new Reflector({
      client,
      apiserver,
      resource,
      handleEvent: async ({ type, object }) => this.#handleChange(object as APIService, type === 'DELETED'),
    });
  }

  start(): void {
    this.#reflector.start();
  }

  stop(): void {
    this.#isStopped = true;
    this.#reflector.stop();
    for (const { timer } of this.#apis.values()) clearTimeout(timer);
  }

  #handleChange(apiService: APIService, isDeleted: boolean): void {
    const { name } = apiService.metadata;
    const known = this.#apis.get(name);
    if (isDeleted || apiService.spec?.service === undefined) {
      clearTimeout(known?.timer);
      if (this.#apis.delete(name)) this.#publish();
      return;
    }
    if (known !== undefined) {
      const isSame =
        JSON.stringify(known.apiService.spec) === JSON.stringify(apiService.spec) &&
        hasEndpoint(known.apiService) === hasEndpoint(apiService);
      known.apiService = apiService;
      // The change can be the condition that was written here.
      if (isSame) return;
      clearTimeout(known.timer);
    }
    const api = known ?? { apiService, kinds: [], schemas: undefined, timer: undefined };
    this.#apis.set(name, api);
    void this.#check(api);
  }

  async #check(api: AggregatedApi): Promise<void> {
    const { apiService } = api;
    if (!hasEndpoint(apiService)) return;
    const availability = await checkAvailability(this.#client, this.#apiserver, this.#servers, apiService);
    if (this.#isStopped || this.#apis.get(apiService.metadata.name) !== api) return;
    const isAvailable = availability.condition.status === 'True';
    await this.#writeCondition(apiService, availability);
    if (isAvailable) {
      const resources = resourcesIn(availability.discovery, apiService);
      if (resources.length > 0)
        api.schemas = await readSchemas((path) => this.#read(api, path), apiService, api.schemas);
      this.#setKinds(
        api,
        resources.map((one) => withSchema(one, api.schemas)),
      );
    }
    if (this.#isStopped || this.#apis.get(apiService.metadata.name) !== api) return;
    clearTimeout(api.timer);
    api.timer = setTimeout(() => void this.#check(api), isAvailable ? checkEveryMs : retryMs);
    api.timer.unref();
  }

  /** Returns the text of a document of the server; undefined if it has none there. */
  async #read({ apiService }: AggregatedApi, path: string): Promise<string | undefined> {
    const request = { method: 'GET', path, headers: { accept: 'application/json' }, content: '' };
    const response = await this.#servers.send(apiService, aggregator, request, documentTimeoutMs);
    return typeof response !== 'string' && response.status === 200 ? response.content : undefined;
  }

  async #writeCondition(apiService: APIService, { condition }: Availability): Promise<void> {
    const updated = withAvailability(apiService, condition, this.#client.now());
    if (updated === undefined) return;
    const { metadata, status } = updated;
    await this.#client.request<ObjectPatch>(this.#apiserver, 'object.patch', {
      resource,
      name: metadata.name,
      subresource: 'status',
      patchType: 'merge',
      // With the version, a late result does not overwrite what the API server has found meanwhile.
      patch: { metadata: { resourceVersion: metadata.resourceVersion }, status },
    });
  }

  #setKinds(api: AggregatedApi, kinds: readonly ServedKind[]): void {
    if (JSON.stringify(kinds) === JSON.stringify(api.kinds)) return;
    api.kinds = kinds.map((kind) => ({
      ...kind,
      forward: (requester: Requester, request: HttpRequest) => this.#forward(api, requester, request),
    }));
    this.#publish();
  }

  #publish(): void {
    this.#kinds.setAggregated([...this.#apis.values()].flatMap(({ kinds }) => kinds));
  }

  /** Forwards a request to the server of an API, and returns its response, which may never end. */
  async #forward({ apiService }: AggregatedApi, requester: Requester, request: HttpRequest): Promise<HttpResponse> {
    const { accept = 'application/json', 'content-type': contentType } = request.headers;
    const headers = { accept, ...(contentType !== undefined && { 'content-type': contentType }) };
    const user = requester.impersonated ?? requester.user ?? { name: 'system:anonymous' };
    const sent = { method: request.method, path: request.url, headers, ...contentOf(request.body), isStreamed: true };
    const response = await this.#servers.send(apiService, user, sent, requestTimeoutMs);
    if (typeof response !== 'string') {
      const body = responseBody(this.#client, response, request.signal);
      return { status: response.status, headers: { ...response.headers }, body };
    }
    return { status: 503, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: 'service unavailable\n' };
  }
}

/** Returns whether the API server has found a server behind the Service. */
function hasEndpoint(apiService: APIService): boolean {
  return hasCondition(apiService, 'Available') || hasServerFailed(apiService);
}

function withSchema(resource: ServedResource, schemas: ServerSchemas | undefined): ServedResource {
  const schema = schemas?.byKind.get(resource.kind);
  return schema === undefined ? resource : { ...resource, custom: { schema } };
}
