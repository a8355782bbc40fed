/**
 * The HTTP server for those who watch over a process:
 *
 *   /metrics   its metrics, for Prometheus
 *   /healthz   200 while the process works, for a supervisor that restarts it when it hangs
 *   /readyz    200 while it does its part, 503 with the reasons while it does not
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { MetricFamily } from './metric-family.ts';
import { formatMetrics, prometheusContentType } from './prometheus-text.ts';

/** A condition of being ready. `failure` says why it is not met. */
export interface ReadinessCheck {
  readonly name: string;
  readonly failure?: string | undefined;
}

/** What a process tells of itself. */
export interface ObservedProcess {
  metrics(): readonly MetricFamily[];
  checkReadiness(): Promise<readonly ReadinessCheck[]>;
}

const plainText = 'text/plain; charset=utf-8';

/** Serves the metrics and the health of this process from `listen` to `close`. */
export class MetricsServer {
  readonly #observed: ObservedProcess;
  readonly #server: Server;

  constructor(observed: ObservedProcess) {
    this.#observed = observed;
    this.#server = createServer((request, response) => void this.#handle(request, response));
  }

  /** Starts to listen. Returns the URL. @throws Error of the system */
  async listen(port: number, host: string): Promise<string> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, resolve);
    });
    // It does not keep the process alive.
    this.#server.unref();
    const shownHost = host.includes(':') ? `[${host}]` : host;
    return `http://${shownHost}:${(this.#server.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  async #handle({ method, url = '' }: IncomingMessage, response: ServerResponse): Promise<void> {
    const [status, body, type = plainText] = await this.#respond(method, url.replace(/\?.*/s, '')).catch(
      (error: Error): HttpAnswer => [500, `${error.message}\n`],
    );
    // Its clients ask seldom, and one that uses its connection again might find it just closed.
    response.shouldKeepAlive = false;
    const headers = { 'content-type': type, 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };
    response.writeHead(status, headers).end(method === 'HEAD' ? undefined : body);
  }

  async #respond(method: string | undefined, path: string): Promise<HttpAnswer> {
    if (method !== 'GET' && method !== 'HEAD') return [405, 'only GET and HEAD are allowed\n'];
    switch (path) {
      case '/metrics':
        return [200, formatMetrics(this.#observed.metrics()), prometheusContentType];
      case '/healthz':
        // The response itself shows that the event loop turns.
        return [200, 'ok\n'];
      case '/readyz':
        return describeReadiness(await this.#observed.checkReadiness());
      default:
        return [404, 'not found: try /metrics, /healthz or /readyz\n'];
    }
  }
}

type HttpAnswer = readonly [status: number, body: string, type?: string];

/** Writes a line for each check, as kube-apiserver does. */
function describeReadiness(checks: readonly ReadinessCheck[]): HttpAnswer {
  const lines = checks.map(({ name, failure }) =>
    failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`,
  );
  return [checks.some(({ failure }) => failure !== undefined) ? 503 : 200, lines.join('')];
}
