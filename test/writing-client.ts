/**
 * A client that creates objects all the time through the API servers of a cluster. As client-go with a load balancer, it
 * goes on with another server where one cannot be reached, or has not taken a request.
 */

import { once } from 'node:events';
import { type ClientHttp2Session, connect, constants } from 'node:http2';
import { parse } from 'yaml';

const configMaps = '/api/v1/namespaces/default/configmaps';
/** ms between two requests. */
const pauseMs = 50;

/** One API server, and the connection to it. */
class Server {
  readonly #url: string;
  readonly #trust: Readonly<Record<'ca' | 'cert' | 'key', Buffer>>;
  #session: ClientHttp2Session | undefined;

  constructor(kubeconfig: string) {
    const { clusters, users } = parse(kubeconfig);
    const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
    const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
    const bytes = (base64: string) => Buffer.from(base64, 'base64');
    this.#url = server;
    this.#trust = { ca: bytes(ca), cert: bytes(cert), key: bytes(key) };
  }

  /** Sends a request. Returns undefined if the server has surely not taken it. @throws Error if that is unknown */
  async send(method: string, path: string, object?: object): Promise<{ code: number; body: string } | undefined> {
    const session = await this.#connect();
    if (session === undefined) return undefined;
    const headers = { ':method': method, ':path': path, 'content-type': 'application/json' };
    const stream = session.request(headers, { endStream: object === undefined });
    if (object !== undefined) stream.end(JSON.stringify(object));
    let code = 0;
    let body = '';
    stream.on('response', (head) => {
      code = Number(head[':status']);
    });
    stream.setEncoding('utf8').on('data', (part: string) => {
      body += part;
    });
    try {
      await once(stream, 'end');
      if (code === 0) throw new Error('the connection ended without an answer');
      return { code, body };
    } catch (error) {
      if (stream.rstCode === constants.NGHTTP2_REFUSED_STREAM) return undefined;
      throw error;
    }
  }

  close(): void {
    this.#session?.destroy();
  }

  async #connect(): Promise<ClientHttp2Session | undefined> {
    if (this.#session !== undefined && !this.#session.closed && !this.#session.destroyed) return this.#session;
    const session = connect(this.#url, this.#trust);
    session.on('error', () => {});
    this.#session = session;
    try {
      await once(session, 'connect');
      return session.closed || session.destroyed ? undefined : session;
    } catch {
      return undefined;
    }
  }
}

/** The client. */
export class WritingClient {
  /** The names of the objects whose creation was acknowledged. */
  readonly acknowledged: string[] = [];
  /** The requests that failed, with the reason. */
  readonly failures: string[] = [];
  readonly #servers: readonly Server[];
  #isOver = false;
  #working: Promise<void> | undefined;

  constructor(kubeconfigs: readonly string[]) {
    this.#servers = kubeconfigs.map((text) => new Server(text));
  }

  /** Returns true if a server is ready, and otherwise undefined. */
  async isReady(server: number): Promise<true | undefined> {
    const answer = await this.#servers[server]?.send('GET', '/readyz');
    return answer?.code === 200 ? true : undefined;
  }

  start(): void {
    this.#working = this.#work();
  }

  /** Stops writing, and returns the acknowledged objects that the cluster has lost. */
  async stop(): Promise<string[]> {
    this.#isOver = true;
    await this.#working;
    const { body } = await this.#call('GET', configMaps, 0);
    const { items } = JSON.parse(body) as { items: { metadata: { name: string } }[] };
    const names = new Set(items.map(({ metadata }) => metadata.name));
    for (const server of this.#servers) server.close();
    return this.acknowledged.filter((name) => !names.has(name));
  }

  async #work(): Promise<void> {
    for (let turn = 0; !this.#isOver; turn++) {
      const name = `note-${turn}`;
      try {
        const { code, body } = await this.#call('POST', configMaps, turn, { metadata: { name } });
        if (code === 201) this.acknowledged.push(name);
        else this.failures.push(`${name}: ${code} ${body}`);
      } catch (error) {
        this.failures.push(`${name}: ${(error as Error).message}`);
      }
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }

  async #call(method: string, path: string, turn: number, object?: object): Promise<{ code: number; body: string }> {
    for (const server of [0, 1, 2, 0].map((i) => this.#servers[(turn + i) % this.#servers.length])) {
      const answer = await server?.send(method, path, object);
      if (answer !== undefined) return answer;
    }
    throw new Error('no server takes it');
  }
}
