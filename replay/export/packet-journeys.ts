/** Joins the hops of a packet, so that a drawing has one arrow from its sender to where it ended. */

import { causeId, messageId } from '../../protocol/message.ts';
import type { Packet } from '../../protocol/messages/network.ts';
import type { MessageDelivered, MessageDropped, TraceRecord } from '../../protocol/trace/records.ts';
import { RecentMap } from './recent-map.ts';

type Hop = MessageDelivered | MessageDropped;

/** A record that waits for its turn. A packet's is replaced with each further hop. */
interface QueuedRecord {
  record: TraceRecord | undefined;
  /** For a packet that is at a network or a pause container: the ID of its last hop. */
  underwayAs?: string | undefined;
}

/** A packet that was not passed on within this time has ended where it is. */
const hopTimeoutMs = 60_000;

/** Returns whether an address or pattern is that of a node's network or of a pause container. */
export function isTransport(address: string): boolean {
  return /\.node\.[^.]+\.(network|pod\.[^.]+\.pause)$/.test(address);
}

/**
 * Yields the records with one for each packet, in the place of its first hop. A lost packet ends at the pod that it
 * was sent to. Handshakes that succeed are left out, and so are retransmissions that are lost again.
 */
export function* joinHops(records: Iterable<TraceRecord>): Generator<TraceRecord> {
  const journeys = new PacketJourneys();
  for (const record of records) {
    journeys.add(record);
    yield* journeys.take(record.clockMs - hopTimeoutMs);
  }
  yield* journeys.take(Number.POSITIVE_INFINITY);
}

class PacketJourneys {
  #queue: QueuedRecord[] = [];
  #taken = 0;
  /** The packets that are under way, by the ID of their last hop. */
  readonly #underway = new Map<string, QueuedRecord>();
  /** The senders of lost packets, by the ID of the lost hop, which a retransmission has too. */
  readonly #lost = new RecentMap<string, string>();
  /** The pause container that has each pod address. */
  readonly #pods = new Map<string, string>();

  add(record: TraceRecord): void {
    if (record.what === 'actor.spawned' && record.kind === 'pause') {
      const { ip, hostNetwork } = record.input as { ip: string; hostNetwork?: boolean };
      if (hostNetwork !== true) this.#pods.set(ip, record.address);
    }
    const isHop = record.what === 'message.delivered' || record.what === 'message.dropped';
    if (isHop && record.message.type === 'packet.forward') this.#addHop(record);
    else if (record.what !== 'message.sent') this.#queue.push({ record });
  }

  /** Yields the records that are complete, and those of packets that have been under way since before a time. */
  *take(beforeMs: number): Generator<TraceRecord> {
    for (; this.#taken < this.#queue.length; this.#taken++) {
      const { record, underwayAs } = this.#queue[this.#taken] as QueuedRecord;
      if (record === undefined) continue;
      if (underwayAs !== undefined && record.clockMs >= beforeMs) return;
      if (underwayAs !== undefined) this.#underway.delete(underwayAs);
      yield record;
    }
    this.#queue = [];
    this.#taken = 0;
  }

  #addHop(hop: Hop): void {
    const { message } = hop;
    const { payload, dst } = message.body as Packet;
    const isLost = hop.what === 'message.dropped';
    const sender = this.#lost.get(messageId(message));
    if (isLost && sender !== undefined) return;
    const cause = causeId(message) ?? '';
    const earlier = this.#underway.get(cause);
    const before = earlier?.record as Hop | undefined;
    const isPassedOn = before !== undefined && (before.message.body as Packet).payload.kind === payload.kind;
    this.#underway.delete(cause);
    if (earlier !== undefined) earlier.underwayAs = undefined;
    if (earlier !== undefined && payload.kind === 'accepted' && !isPassedOn) earlier.record = undefined;
    const isUnderway = !isLost && isTransport(hop.receiver);
    const { options: _, ...direct } = message;
    const first = isPassedOn ? before : hop;
    const record = {
      ...hop,
      clockMs: first.clockMs,
      message: { ...direct, from: sender ?? first.message.from },
      receiver: isLost && isTransport(hop.receiver) ? (this.#pods.get(dst.ip) ?? hop.receiver) : hop.receiver,
    };
    const queued: QueuedRecord = earlier !== undefined && isPassedOn ? earlier : { record };
    const isAccepted = payload.kind === 'accepted' && !isLost && !isUnderway;
    queued.record = isAccepted ? undefined : record;
    queued.underwayAs = isUnderway ? messageId(message) : undefined;
    if (isLost) this.#lost.set(messageId(message), record.message.from);
    if (!isPassedOn) this.#queue.push(queued);
    if (isUnderway) this.#underway.set(messageId(message), queued);
  }
}
