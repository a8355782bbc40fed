/** A cluster with a pod whose program hands a test's requests to its API client, as a Go program does. */

import { containerWith } from '../../../actors/node/container/app/actor.ts';
import type { BuiltInProcess, BuiltInProgram } from '../../../actors/programs/built-in-program.ts';
import { World } from '../../../cli/testing/world/world.ts';
import { actorDefinitions } from '../../../cluster/components.ts';
import { joinBytes } from '../../../protocol/byte-text.ts';
import { accountFolder } from '../../../protocol/messages/tokens.ts';
import type { HttpResponse } from '../../../protocol/rest/http.ts';
import {
  type ApiClientState,
  type ApiOutput,
  apiHandlers,
  initialApiClient,
  isApiNote,
  PodApiClient,
} from '../../../runtimes/api/api-client.ts';

/** What has come of a request so far. */
export class Received {
  readonly id: number;
  status = 0;
  headers: HttpResponse['headers'] = {};
  bytes: Uint8Array = new Uint8Array();
  /** `complete`, or the error. */
  ending: string | undefined;

  constructor(id: number) {
    this.id = id;
  }

  get text(): string {
    return new TextDecoder().decode(this.bytes);
  }

  get json() {
    return JSON.parse(this.text);
  }

  get events() {
    return this.text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  }
}

export interface SentRequest {
  readonly body?: object;
  readonly headers?: Record<string, string | undefined>;
  readonly host?: string;
}

/** The pod `client`, whose account may do everything in the namespace `default`. */
export class ClientPod {
  readonly world: World;
  readonly #received: Received[] = [];
  readonly #work: ((client: PodApiClient) => void)[] = [];

  constructor(nodes = 1) {
    const container = containerWith([this.#program()]);
    const cast = actorDefinitions.map((one) => (one.kind === container.kind ? container : one));
    this.world = new World({ name: 'a test', seed: 1, cluster: { nodes } }, { cast });
    this.world.apply([
      {
        apiVersion: 'rbac.authorization.k8s.io/v1',
        kind: 'RoleBinding',
        metadata: { name: 'client' },
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
        subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
      },
      {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'client' },
        spec: { nodeName: 'node-1', containers: [{ name: 'client', image: 'nginx' }] },
      },
    ]);
    this.world.runFor('20s');
  }

  /** Sends a request with the pod's token, and waits for a moment. */
  request(method: string, url: string, { body, headers, host = 'kubernetes.default.svc' }: SentRequest = {}): Received {
    const received = new Received(this.#received.length);
    this.#received.push(received);
    const bytes = body instanceof Uint8Array ? body : new TextEncoder().encode(JSON.stringify(body) ?? '');
    this.do((client) => {
      const authorization = `Bearer ${client.process.readFile(`${accountFolder}/token`)}`;
      client.request(received.id, host, 443, { method, url, headers: { authorization, ...headers }, body: bytes });
    });
    return received;
  }

  /** Lets the program do something, and waits for a moment. */
  do(work: (client: PodApiClient) => void): void {
    this.#work.push(work);
    this.world.runFor('500ms');
  }

  #program(): BuiltInProgram {
    const of = (id: number) => this.#received[id] as Received;
    const output: ApiOutput = {
      respond: (id, status, headers) => void Object.assign(of(id), { status, headers }),
      write(id, bytes) {
        of(id).bytes = joinBytes([of(id).bytes, typeof bytes === 'string' ? new TextEncoder().encode(bytes) : bytes]);
      },
      end(id, error) {
        of(id).ending = error ?? 'complete';
      },
    };
    const runsIn = ({ input }: BuiltInProcess) => input.config.name === 'client';
    const run = (process: BuiltInProcess, work: (client: PodApiClient) => void) => {
      if (runsIn(process)) work(new PodApiClient(process, process.state as ApiClientState, output));
    };
    const handlers = apiHandlers(run);
    const poll = (process: BuiltInProcess) => {
      process.awaitsFile(`${accountFolder}/token`);
      for (const work of this.#work.splice(0)) run(process, work);
      process.setTimer(250, undefined);
    };
    return {
      ...handlers,
      name: 'client',
      initialState: initialApiClient,
      runsIn,
      onStart: poll,
      onTimer: (process, note) => (isApiNote(note) ? handlers.onTimer?.(process, note) : poll(process)),
    };
  }
}
