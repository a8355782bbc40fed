/** What happens to a connection to NATS, in words for people. */

import { errors, type Status } from 'nats';
import type { MoveReason } from './failover.ts';

/** A change in the state of a connection. */
export interface NatsEvent {
  readonly what:
    | 'waiting'
    | 'connected'
    | 'disconnected'
    | 'reconnected'
    | 'not permitted'
    | 'lame duck'
    | 'stale'
    | 'error'
    | 'closed';
  /** A sentence for people. */
  readonly text: string;
  /** The server, if the event is about one. */
  readonly server?: string;
  /** Why this side has ended the connection, if it has. */
  readonly move?: MoveReason;
  /** ms for which this process was suspended, or too busy to read, shortly before the connection was lost. */
  readonly suspendedMs?: number;
  /** The operation that was not permitted, and how often. */
  readonly denied?: {
    readonly operation: 'publish' | 'subscription';
    readonly subject: string;
    readonly count: number;
  };
}

/** Returns the event for a connection that this side has ended. */
export function toMoveEvent(event: NatsEvent, move: MoveReason): NatsEvent {
  const texts: Record<MoveReason, string> = {
    silent: `NATS at ${event.server} has stopped responding: connecting to another server`,
    'no JetStream': `JetStream does not answer at ${event.server}: connecting to another NATS server`,
    'own server': 'moving to the NATS server on this machine',
  };
  return { ...event, move, text: texts[move] };
}

/** Returns the event for a status of the library; undefined if it is of no interest. */
export function toNatsEvent(status: Status): NatsEvent | undefined {
  switch (status.type) {
    case 'disconnect':
      return { what: 'disconnected', text: `lost the connection to NATS at ${status.server}`, server: status.server };
    case 'reconnect':
      return { what: 'reconnected', text: `reconnected to NATS at ${status.server}`, server: status.server };
    case 'ldm':
      return {
        what: 'lame duck',
        text: `the NATS server at ${status.server} is about to shut down`,
        server: status.server,
      };
    case 'staleConnection':
      return { what: 'stale', text: 'the NATS server has stopped responding: reconnecting' };
    case 'close':
      return { what: 'closed', text: 'the connection to NATS is closed' };
    default:
      return undefined;
  }
}

/** Returns the event for a refusal that came `count` times. */
export function toErrorEvent(error: Error, count: number): NatsEvent {
  if (!(error instanceof errors.PermissionViolationError)) {
    return { what: 'error', text: describeRefusal(error.message, count) };
  }
  const { operation, subject } = error;
  const subjects = count === 1 ? subject : `${subject} (and ${count - 1} more)`;
  const text =
    operation === 'publish'
      ? `the NATS server does not let this host publish to ${subjects}: give its user that permission`
      : `the NATS server does not let this host subscribe to ${subjects}: give its user that permission`;
  return { what: 'not permitted', text, denied: { operation, subject, count } };
}

function describeRefusal(message: string, count: number): string {
  const times = count === 1 ? '' : `, ${count} times`;
  if (!/maximum subscriptions/.test(message)) return `the NATS server says: ${message}${times}`;
  const subscriptions = count === 1 ? '1 subscription' : `${count} subscriptions`;
  return `the NATS server refuses ${subscriptions} of this host, so those actors receive nothing (${message}): raise max_subscriptions, of the server or of the account, and restart the host`;
}
