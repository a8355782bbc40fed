/** The settings of HTTP and gRPC clients, as stories and programs write them. */

/** The clients that are known by name. */
export const clientNames = ['go', 'node', 'python-requests', 'grpc', 'browser'] as const;

export type ClientName = (typeof clientNames)[number];

/** Settings that differ from those of a known client. Times are texts such as `500ms` or `1m30s`. */
export interface ClientSettings {
  /** The client whose settings apply where none are given. */
  like?: ClientName;
  /** The timeout of each attempt. */
  timeout?: string;
  /** How often it repeats a request that has failed. */
  retries?: number;
  /** The longest pause before the first retry. Each further one is twice as long, and drawn between 0 and that. */
  backoff?: string;
  /** How many idle connections it keeps per host. */
  idleConnections?: number;
  /** How long it keeps an idle connection. */
  idleTimeout?: string;
  /** How many requests a connection has on average before it closes it. */
  requestsPerConnection?: number;
  /** The age at which it closes a connection. */
  maxAge?: string;
  /** How often it shows on a connection without traffic that it is there, so that load balancers do not forget it. */
  keepalive?: string;
  /** All requests to a host share one connection. */
  http2?: boolean;
}

/** A client: a known one, or one with its own settings. */
export type ClientChoice = ClientName | ClientSettings;
