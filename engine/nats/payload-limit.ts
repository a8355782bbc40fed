/**
 * The size of the largest message that a connection may send. Servers of one cluster may differ: a leaf node ends its
 * link when a message is larger than the other side accepts.
 */

import type { NatsConnection } from 'nats';

type Connection = Pick<NatsConnection, 'info'>;

/** NATS's own default, in bytes. */
const defaultBytes = 1 << 20;
const limits = new WeakMap<Connection, number>();

/** Sets what all servers accept on which hosts are. */
export function limitPayload(connection: Connection, bytes: number): void {
  limits.set(connection, bytes);
}

/** Returns the limit, in bytes. */
export function payloadLimitOf(connection: Connection): number {
  return Math.min(connection.info?.max_payload ?? defaultBytes, limits.get(connection) ?? Number.POSITIVE_INFINITY);
}
