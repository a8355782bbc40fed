/** The faults of clients in pods that a server has, and whose requests they affect. */

import type { Message } from '../../../../protocol/message.ts';
import type { ClientFaultBegin, FaultyWrite, FrozenResource } from '../../../../protocol/messages/client-faults.ts';
import type { SentReply } from '../request/recent-writes.ts';

interface FaultInForce extends Omit<ClientFaultBegin['body'], 'effect'> {
  /** How many events, lists and writes it has affected. */
  affected: number;
  /** The requests that wait for its end: a list that has not begun, or a write with its reply. */
  readonly held: { readonly question: Message; readonly reply?: SentReply }[];
}

export interface Freeze extends FaultInForce, Required<FrozenResource> {}

export interface WriteFault extends FaultInForce, FaultyWrite {
  /** How many of the writes that it selects were done, on all servers. */
  count: number;
  /** The numbers of those that are on their way to etcd, and of the one that it has refused. */
  readonly writing: Set<number>;
  refused: number | undefined;
}

/** Both maps are by the fault's ID. */
export interface FaultsOfClients {
  readonly freezes: Map<string, Freeze>;
  readonly writes: Map<string, WriteFault>;
  /** The resources whose past some clients can no longer watch, as if etcd had compacted it. */
  readonly skipped: (Pick<Freeze, 'clients' | 'resource'> & { readonly before: number })[];
}

/** Returns whether an actor is one of a fault's containers, or a part of one, such as an informer. */
export function isAmong({ clients }: Pick<FaultInForce, 'clients'>, address: string): boolean {
  return clients.some((client) => address === client || address.startsWith(`${client}.`));
}

/** Returns who has sent a request. The server sends those that came over HTTP to itself, with their `origin`. */
export function senderOf({ from, to, body }: Message): string {
  return from === to ? ((body as { origin?: string }).origin ?? from) : from;
}

/** Returns whether a fault holds an earlier copy of a request. */
export function isHeld({ freezes, writes }: FaultsOfClients, { from, request }: Message): boolean {
  return [...freezes.values(), ...writes.values()].some(({ held }) =>
    held.some(({ question }) => question.from === from && question.request === request),
  );
}
