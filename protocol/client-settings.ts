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
  /** The time limit of all attempts together. A gRPC client passes it on to its server. */
  deadline?: string;
  /** How often it repeats a request that has failed. */
  retries?: number;
  /** The longest pause before the first retry. Each further one is twice as long, and drawn between 0 and that. */
  backoff?: string;
  /** How many idle connections it keeps per host. */
  idleConnections?: number;
  /** The most connections per host. Further requests wait for one. */
  maxConnections?: number;
  /** How long it keeps an idle connection. */
  idleTimeout?: string;
  /** How many requests a connection has on average before it closes it. */
  requestsPerConnection?: number;
  /** Whether it closes its connections with a reset, as many load balancers do. */
  resets?: boolean;
  /** The age at which it closes a connection. */
  maxAge?: string;
  /** The interval of keepalives on a silent connection: pings for gRPC, TCP keepalives for other clients. */
  keepalive?: string;
  /** How long a gRPC client with `keepalive` waits for an acknowledgement before it closes the connection. */
  keepaliveTimeout?: string;
  /** A gRPC client also pings connections without calls. */
  keepaliveWithoutCalls?: boolean;
  /** Whether it uses one address of a name, or all of them in turn. */
  loadBalancing?: 'pick_first' | 'round_robin';
  /** All requests to a host share one connection. */
  http2?: boolean;
}

/** A client: a known one, or one with its own settings. */
export type ClientChoice = ClientName | ClientSettings;
