/** Clients that use the API of a cluster on several hosts and record every call, for a linearizability check. */

import { Agent, request } from 'node:https';
import { parse } from 'yaml';
import type { Model, TimedCall } from '../../protocol/linearizability.ts';
import type { TestContainer } from './container.ts';
import { eventually } from './eventually.ts';

/** The response to an API call. */
export interface ApiResponse {
  readonly code: number;
  // biome-ignore lint/suspicious/noExplicitAny: the response has any kind of object.
  readonly body: any;
}

/** The timeout of a call, in ms. Only calls to a host that is cut off or dead take so long. */
const timeoutMs = 30_000;
const home = '/home/troupe/.local/state/troupe';

/** A client of one host's API, configured by the kubeconfig of that host. */
export class KubeClient {
  readonly #server: URL;
  readonly #agent: Agent;

  /** Creates a client from the text of a kubeconfig. */
  constructor(kubeconfig: string) {
    const { clusters, users } = parse(kubeconfig);
    const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
    const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
    const text = String(server);
    const bytes = (base64: string) => Buffer.from(base64, 'base64');
    this.#server = new URL(text);
    this.#agent = new Agent({ keepAlive: true, ca: bytes(ca), cert: bytes(cert), key: bytes(key) });
  }

  /** Creates a client for a host in a container. */
  static async forHost(box: TestContainer, cluster = 'c'): Promise<KubeClient> {
    const path = `${home}/hosts/${cluster}/${box.name}/kubeconfig`;
    const { out } = await box.exec('cat', path);
    return new KubeClient(out);
  }

  /** Sends a request. The promise is rejected when no complete response arrives in time. */
  call(method: string, path: string, object?: unknown, type = 'application/json'): Promise<ApiResponse> {
    const body = object === undefined ? '' : JSON.stringify(object);
    const headers = { 'content-type': type, 'content-length': Buffer.byteLength(body) };
    const { hostname, port } = this.#server;
    return new Promise((resolve, reject) => {
      const options = { hostname, port, path, method, headers, agent: this.#agent, timeout: timeoutMs };
      const call = request(options, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', reject);
        response.on('end', () => {
          const text = Buffer.concat(chunks).toString();
          resolve({ code: response.statusCode ?? 0, body: text.startsWith('{') ? JSON.parse(text) : text });
        });
      });
      call.on('timeout', () => call.destroy(new Error(`no answer within ${timeoutMs} ms`)));
      call.on('error', reject);
      call.end(body);
    });
  }

  /** Reads an object. @throws Error for any response but success */
  async get(path: string): Promise<ApiResponse['body']> {
    const { code, body } = await this.call('GET', path);
    if (code >= 300) throw new Error(`GET ${path}: ${code} ${body?.message}`);
    return body;
  }

  /** Creates an object. @throws Error for any response but success */
  async create(collection: string, object: unknown): Promise<void> {
    const { code, body } = await this.call('POST', collection, object);
    if (code >= 300) throw new Error(`POST ${collection}: ${code} ${body?.message}`);
  }

  /** Creates an object, with several attempts: hosts that have just started are busy and answer late. */
  async ensure(collection: string, object: unknown): Promise<void> {
    await eventually(`something is created at ${collection}`, async () => {
      const { code, body } = await this.call('POST', collection, object);
      if (code >= 300 && code !== 409) throw new Error(`POST ${collection}: ${code} ${body?.message}`);
      return true;
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

/** A read or write of the register. `value` is undefined for a read with an unknown result. */
export interface RegisterCall extends TimedCall {
  readonly kind: 'read' | 'write';
  readonly value: string;
}

/** The specification of a register: one value, which is written and read as a whole. */
export const registerModel: Model<string, RegisterCall> = {
  initial: 'new',
  step: (state, { kind, value }) => (kind === 'write' ? value : state === value ? state : undefined),
  isSame: (a, b) => a === b,
};

const configMaps = '/api/v1/namespaces/default/configmaps';
/** ms between two calls of one client. */
const pauseMs = 400;

/**
 * Three clients that write and read one register and create notes, each time on another host, until they are stopped.
 */
export class RegisterClients {
  readonly calls: RegisterCall[] = [];
  /** The names of the notes whose creation was acknowledged. */
  readonly notes: string[] = [];
  /** The number of calls that failed or have an unknown outcome. */
  failed = 0;
  readonly #doors: () => readonly KubeClient[];
  #isOver = false;
  #working: Promise<void>[] = [];

  /** `doors` returns the API clients that can be used at the moment. */
  constructor(doors: () => readonly KubeClient[]) {
    this.#doors = doors;
  }

  async start(): Promise<void> {
    const [door] = this.#doors();
    await door?.ensure(configMaps, { metadata: { name: 'register' }, data: { value: 'new' } });
    this.#working = ['ada', 'ben', 'cleo'].map((name, i) => this.#work(name, i));
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#working);
  }

  async #work(name: string, offset: number): Promise<void> {
    for (let turn = 0; !this.#isOver; turn++) {
      const doors = this.#doors();
      const door = doors[(turn + offset) % doors.length] as KubeClient;
      if (turn % 3 === 0) await this.#note(door, `${name}-${turn}`);
      else if (turn % 3 === 1) await this.#write(door, `${name}-${turn}`);
      else await this.#read(door);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }

  async #note(door: KubeClient, name: string): Promise<void> {
    try {
      await door.create(configMaps, { metadata: { name, labels: { note: 'yes' } }, data: { by: name } });
      this.notes.push(name);
    } catch {
      this.failed++;
    }
  }

  async #write(door: KubeClient, value: string): Promise<void> {
    const startMs = performance.now();
    const patch = { data: { value } };
    const type = 'application/merge-patch+json';
    const code = await door.call('PATCH', `${configMaps}/register`, patch, type).then(
      (answer) => answer.code,
      () => 0,
    );
    if (code !== 200) this.failed++;
    // A write that failed may still have been applied, at any later time.
    const endMs = code === 200 ? performance.now() : Number.POSITIVE_INFINITY;
    this.calls.push({ kind: 'write', value, startMs, endMs });
  }

  async #read(door: KubeClient): Promise<void> {
    const startMs = performance.now();
    try {
      const { data } = await door.get(`${configMaps}/register`);
      this.calls.push({ kind: 'read', value: data.value, startMs, endMs: performance.now() });
    } catch {
      this.failed++;
    }
  }
}
