/** The messages that a fault affects: by sender, receiver, type and path, with limits on number and time. */

import type { Message } from '../../protocol/message.ts';
import type {
  ConnectionsEnded,
  DnsQueries,
  Packet,
  PacketAck,
  PacketDirection,
  PacketForward,
} from '../../protocol/messages/network.ts';
import { StarPattern } from '../../protocol/star-pattern.ts';
import { podOf } from '../../protocol/subjects.ts';
import { finalizeHash, mixHash } from '../hash/hash.ts';
import type { Seed } from '../hash/random.ts';
import {
  type MessagePath,
  makePathMatcher,
  type PathEnd,
  type PathMatcher,
  type PathSelector,
  type ProcessTable,
} from './message-path.ts';
import { isUnder } from './subscription-table.ts';

/** Selects the messages that a fault affects. A field that is not set matches all. */
export interface MessageMatch {
  /** The message type; each `*` in it stands for any text. */
  type?: string;
  /** The address of the sender, or a pattern. */
  from?: string;
  /** The address of the receiver or of the group it was sent to, or a pattern. */
  to?: string;
  /** The sender's number for the message: together with `from` it selects a single message. */
  seq?: number;
  /** Only messages whose body has these fields with these values. */
  body?: Readonly<Record<string, string | number | boolean>>;
  /** Only messages on these paths. */
  between?: PathSelector;
  /** No message to or from this address. */
  except?: string;
  /** From 0 to 1. It is decided by the message's own id, so that one fault does not change what another one affects. */
  probability?: number;
  /** How many matching messages pass before the fault begins. */
  skip?: number;
  /** How many messages are affected at most. */
  count?: number;
  /** `skip` and `count` hold for several hosts together; see `SharedCount`. */
  isCountShared?: boolean;
  /** Faults with the same number are one, on several links: only one of them delays or duplicates a message. */
  group?: number;
  /** For a fault that drops, and that other hosts do not have: it also drops what arrives from them. */
  isOnArrival?: boolean;
  /** Only messages on connections that were open at this time, in ms since the Unix epoch. */
  openedBeforeMs?: number;
  /** ms since the Unix epoch from which on messages are affected. */
  fromMs?: number;
  /** ms since the Unix epoch until which messages are affected. */
  untilMs?: number;
}

/** What a matcher needs to know of the run. */
export interface MatchedRun extends ProcessTable {
  readonly seed: Seed;
  /** ms since the Unix epoch. */
  readonly nowMs: number;
  /** Returns the two halves of the hash of an address. */
  slotOf(address: string): { readonly low: number; readonly high: number };
  /** Returns since when the processes of two addresses are connected, in ms since the Unix epoch. */
  connectedSinceMs(one: string, other: string): number;
}

/** The type and the ends of a message. */
export type MessageHead = Pick<Message, 'type' | 'from' | 'to'>;

type DirectionMatcher = (message: Message, path: MessagePath) => ReturnType<PathMatcher>;

/** Finds the messages that a fault affects, and counts them. */
export class MessageMatcher {
  private readonly run: MatchedRun;
  private readonly match: MessageMatch;
  /** Makes its random choices independent of those of other faults. */
  private readonly salt: number;
  private readonly types: StarPattern | undefined;
  private readonly direction: DirectionMatcher;
  /** The connections that have opened since the fault began, if it spares those. */
  private readonly newFlows = new Set<string>();
  private seen = 0;
  private touched = 0;

  constructor(run: MatchedRun, match: MessageMatch, salt: number) {
    this.run = run;
    this.match = match;
    this.salt = salt;
    this.types = match.type?.includes('*') ? new StarPattern(match.type) : undefined;
    this.direction = match.between === undefined ? () => 'there' : directionMatcher(run, match.between);
  }

  /** Returns the direction of a message that is affected; undefined for any other. */
  matchDirection(message: Message, path: MessagePath): ReturnType<PathMatcher> {
    const { probability, skip = 0, count = Number.POSITIVE_INFINITY } = this.match;
    const direction = this.#meetsConditions(message, path) ? this.direction(message, path) : undefined;
    if (direction === undefined || this.#wasDecidedAtSender(message, path)) return undefined;
    if (probability !== undefined && !this.#isByChance(probability, message)) return undefined;
    if (this.match.isCountShared) return direction;
    if (++this.seen <= skip || this.touched >= count) return undefined;
    this.touched++;
    return direction;
  }

  /** Returns whether the sender's host has already decided on this message, as far as it knew the path. */
  #wasDecidedAtSender(message: Message, { pathAtSender }: MessagePath): boolean {
    return (
      pathAtSender !== undefined &&
      this.#meetsConditions(message, pathAtSender) &&
      this.direction(message, pathAtSender) !== undefined
    );
  }

  /** Returns whether any message with this type and these ends could be affected, now or later. It counts nothing. */
  mayMatch(message: MessageHead, path: MessagePath): boolean {
    return this.#matchesHead(message, path) && this.direction(message as Message, path) !== undefined;
  }

  #matchesHead(message: MessageHead, { receiver }: MessagePath): boolean {
    const { type, from, to, except } = this.match;
    // A fault of packets also affects those without data.
    const ownType = type === 'packet.forward' && message.type === 'packet.ack' ? type : message.type;
    if (type !== undefined && !(this.types?.test(ownType) ?? type === ownType)) return false;
    if (from !== undefined && !isUnder(from, message.from)) return false;
    if (to !== undefined && !isUnder(to, receiver) && !isUnder(to, message.to)) return false;
    return except === undefined || (message.from !== except && receiver !== except);
  }

  #meetsConditions(message: Message, path: MessagePath): boolean {
    const { seq, body, openedBeforeMs, fromMs, untilMs } = this.match;
    if (!this.#matchesHead(message, path)) return false;
    if (seq !== undefined && seq !== message.seq) return false;
    if (body !== undefined && !hasFields(message.body, body)) return false;
    if (openedBeforeMs !== undefined && this.#isOnNewConnection(message, path, openedBeforeMs)) return false;
    const { nowMs } = this.run;
    return nowMs >= (fromMs ?? Number.NEGATIVE_INFINITY) && nowMs < (untilMs ?? Number.POSITIVE_INFINITY);
  }

  /** Two processes have one connection for their messages, and one for each flow of packets. */
  #isOnNewConnection({ type, from, body }: Message, { receiver }: MessagePath, sinceMs: number): boolean {
    if (type === 'packet.forward' || type === 'packet.ack') {
      const { flow, payload } = body as Pick<Packet, 'flow'> & Partial<Packet>;
      if (payload?.kind === 'open') this.newFlows.add(flow);
      if (this.newFlows.has(flow)) return true;
    }
    return this.run.connectedSinceMs(from, receiver) >= sinceMs;
  }

  #isByChance(probability: number, message: Message): boolean {
    const { seed } = this.run;
    const sender = this.run.slotOf(message.from);
    const drawn = finalizeHash(
      mixHash(mixHash(mixHash(seed.low ^ this.salt, sender.low), sender.high ^ seed.high), message.seq),
    );
    return (drawn >>> 0) / 4294967296 < anyOf(packetsOf(message), probability);
  }
}

/** Returns the packets that a message stands for: the look-up of a name has several queries. */
function packetsOf({ type, body }: Message): number {
  const asked = type === 'packet.forward' ? lookupIn(body as Packet) : type.startsWith('name.') ? body : undefined;
  return (asked as DnsQueries | undefined)?.packets ?? 1;
}

function lookupIn({ payload }: Packet): DnsQueries | undefined {
  return payload.kind === 'open' ? payload.lookup?.body : undefined;
}

/** Returns the probability that at least one of some packets is affected. */
function anyOf(packets: number, probability: number): number {
  if (packets <= 1) return probability;
  let untouched = 1;
  for (let packet = 0; packet < packets; packet++) untouched *= 1 - probability;
  return 1 - untouched;
}

function directionMatcher(run: MatchedRun, between: PathSelector): DirectionMatcher {
  if (between.isOfPackets) {
    const matchPacket = makePacketMatcher(between);
    return (message, { receiver }) => matchPacket(message, receiver);
  }
  const matchPath = makePathMatcher(run, between);
  return ({ from }, path) => matchPath(from, path);
}

function hasFields(body: unknown, fields: NonNullable<MessageMatch['body']>): boolean {
  if (typeof body !== 'object' || body === null) return false;
  return Object.entries(fields).every(([name, value]) => (body as Record<string, unknown>)[name] === value);
}

/**
 * Makes the matcher for the packets between the pods of some processes.
 *
 * A packet passes several processes on its way: pause containers and the networks of nodes. A fault of the traffic
 * between two pods must affect it once. So a packet counts where it enters or leaves the pod that serves: there its
 * destination is no longer the address of a Service.
 */
function makePacketMatcher({
  a,
  b,
  isOneWay = false,
}: PathSelector): (message: Message, receiver: string) => ReturnType<PathMatcher> {
  const podsA = podsOf(a);
  const podsB = podsOf(b);
  return (message, receiver) => {
    const pods = podsOfPacket(message, receiver);
    if (pods === undefined) return undefined;
    const [from, to] = pods;
    if (podsA.has(from) && podsB.has(to)) return 'there';
    return !isOneWay && podsB.has(from) && podsA.has(to) ? 'back' : undefined;
  };
}

function podsOf(ends: readonly PathEnd[]): ReadonlySet<string> {
  return new Set(ends.flatMap((end) => (typeof end === 'string' ? [] : (podOf(end.process) ?? []))));
}

/** Returns which way a packet goes; undefined for any other message. */
function directionOf(message: Message): PacketDirection | undefined {
  if (message.type === 'packet.ack') return (message as PacketAck).body;
  if (message.type === 'connections.ended') return (message as ConnectionsEnded).body.direction;
  if (message.type !== 'packet.forward') return undefined;
  const { origin, payload, connection } = (message as PacketForward).body;
  const { kind } = payload;
  return {
    origin,
    isToServer: kind === 'request' || kind === 'open' || kind === 'datagram' || connection !== undefined,
  };
}

/** Returns the sending and the receiving pod of the packet in a message, where it counts. */
function podsOfPacket(message: Message, receiver: string): [from: string, to: string] | undefined {
  const direction = directionOf(message);
  if (direction === undefined) return undefined;
  const { origin, isToServer: isRequest } = direction;
  const client = podOf(origin);
  const [pause, network] = isRequest ? [receiver, message.from] : [message.from, receiver];
  const server = pause.endsWith('.pause') && network.endsWith('.network') ? podOf(pause) : undefined;
  if (client === undefined || server === undefined) return undefined;
  return isRequest ? [client, server] : [server, client];
}
