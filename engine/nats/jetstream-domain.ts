/**
 * The JetStream domain of each connection. All that Troupe keeps in NATS is there, whichever server a host is connected
 * to: with leaf nodes, each domain has streams of its own. A connection may also have a second one for JetStream.
 */

import type { NatsConnection } from 'nats';

const domains = new WeakMap<NatsConnection, string>();
const secondConnections = new WeakMap<NatsConnection, NatsConnection>();

/** Sends the JetStream requests of a new connection over another one, which closes with it. */
export function setJetStreamConnection(connection: NatsConnection, second: NatsConnection): void {
  secondConnections.set(connection, second);
  void connection.closed().then(() => second.close());
}

/** Returns the connection for requests to JetStream. */
export function jetStreamConnectionOf(connection: NatsConnection): NatsConnection {
  return secondConnections.get(connection) ?? connection;
}

/** Sets the domain of a new connection; without one it uses that of the server it is connected to. */
export function setJetStreamDomain(connection: NatsConnection, domain: string | undefined): void {
  if (domain !== undefined) domains.set(connection, domain);
}

/** Returns the options for clients of JetStream. */
export function domainOptions(connection: NatsConnection): { domain?: string } {
  const domain = domains.get(connection);
  return domain === undefined ? {} : { domain };
}

/** Returns what the subjects of JetStream's API begin with. */
export function apiPrefixOf(connection: NatsConnection): string {
  const { domain } = domainOptions(connection);
  return domain === undefined ? '$JS.API' : `$JS.${domain}.API`;
}
