/** A gateway to a cluster in virtual time, for tests: it takes HTTP requests without sockets. */

import { setImmediate as turn } from 'node:timers/promises';
import { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../cluster/components.ts';
import { Engine } from '../../engine/engine.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { UserInfo } from '../../protocol/messages/api.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { encodeStatus } from '../../protocol/rest/responses.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import { ApiHandler, type ApiHandlerOptions } from '../api-handler.ts';
import { ClusterClient } from '../cluster/cluster-client.ts';
import { RestMapper } from '../kinds/served-kinds.ts';

const administrator: UserInfo = { name: 'admin', groups: ['system:masters', 'system:authenticated'] };

/** Options of a request. */
export interface TestRequestOptions {
  /** Written as JSON, unless it is text or bytes. */
  body?: unknown;
  headers?: Record<string, string>;
}

/** A response with its body. */
export interface TestResponse {
  status: number;
  headers: HttpResponse['headers'];
  text: string;
  /** The body as it was sent; for a stream, the first chunk. */
  bytes: Uint8Array;
  // biome-ignore lint/suspicious/noExplicitAny: the tests know the shape of the response.
  json: any;
}

/** A cluster with one node, and its gateway. */
export class VirtualGateway {
  readonly engine: Engine;
  readonly door: ApiHandler;
  readonly link: ClusterClient;
  readonly apiserver: string;
  readonly kinds = new RestMapper();

  constructor(
    options: {
      seed?: number;
      /** False for a cluster in which only clients write. */
      hasControllers?: boolean;
      apiServers?: number;
      parts?: (link: ClusterClient, apiserver: string) => Partial<ApiHandlerOptions>;
    } = {},
  ) {
    this.engine = new Engine({ seed: options.seed ?? 1, definitions: actorDefinitions, freezeMessages: true });
    const count = options.hasControllers === false ? 0 : 1;
    const cluster = new Cluster(this.engine, {
      name: 'c',
      nodes: nodesOf([{ count }]),
      controlPlane: {
        ...singleControlPlane,
        apiserver: options.apiServers ?? 1,
        'controller-manager': count,
        scheduler: count,
      },
      settings: {},
      images: [],
    });
    cluster.start();
    this.engine.runFor(10_000);
    this.link = new ClusterClient(this.engine, clientAddress('c', 'gateway'), externalMachine);
    this.apiserver = cluster.apiserver;
    this.door = new ApiHandler({
      client: this.link,
      apiserver: cluster.apiserver,
      kinds: this.kinds,
      authenticate: () => ({ user: administrator }),
      handleDocument: () => undefined,
      handleConnect: () => encodeStatus(failure.badRequest('nothing is connected here')),
      ...options.parts?.(this.link, this.apiserver),
    });
  }

  /** Sends a request, and lets virtual time pass until its response. For a stream it returns the first chunk. */
  async request(method: string, url: string, options: TestRequestOptions = {}): Promise<TestResponse> {
    const { status, headers, body } = await this.settle(this.door.handle(requestOf(method, url, options)));
    const isStream = typeof body !== 'string' && !(body instanceof Uint8Array);
    const content = isStream ? await this.settle(firstOf(body)) : body;
    const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
    const text = new TextDecoder().decode(bytes);
    const isJson = !isStream && String(headers['content-type']).includes('json');
    return { status, headers, text, bytes, json: isJson ? JSON.parse(text) : undefined };
  }

  /** Lets virtual time pass, event by event, until a promise is settled. */
  async settle<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    const settled = promise.finally(() => {
      isSettled = true;
    });
    while (!isSettled) {
      for (let i = 0; i < 20; i++) this.engine.step();
      await turn();
    }
    return settled;
  }
}

async function firstOf(chunks: AsyncIterable<string | Uint8Array>): Promise<string | Uint8Array> {
  for await (const chunk of chunks) return chunk;
  return '';
}

/** Makes an HTTP request. */
export function requestOf(method: string, url: string, { body, headers = {} }: TestRequestOptions): HttpRequest {
  const text = body === undefined ? '' : typeof body === 'string' ? body : JSON.stringify(body);
  const bytes = body instanceof Uint8Array ? body : new TextEncoder().encode(text);
  const type = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
  return { method, url, headers: { ...type, ...headers }, body: bytes };
}
