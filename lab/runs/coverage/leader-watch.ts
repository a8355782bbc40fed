/**
 * Finds the leader of some pods from their messages, in any protocol: it takes part in most round trips, and begins
 * them. That is a guess, which only aims faults.
 */

/** The messages between two pods since they were last silent. */
interface Conversation {
  opener: string;
  lastSender: string;
  lastMs: number;
  roundTrips: number;
}

/** The round trips that one pod has begun with another. Older ones weigh less. */
interface RoundTrips {
  readonly opener: string;
  readonly other: string;
  weight: number;
  atMs: number;
  /** How many of them were in the last conversation. */
  inRow: number;
}

/** The silence that ends a conversation. It is longer than a sync, and shorter than the time between two heartbeats. */
const silenceMs = 30;
const halfLifeMs = 500;
const openerWeight = 1.5;

export class LeaderWatch {
  /** The number of all round trips. */
  count = 0;
  readonly #conversations = new Map<string, Conversation>();
  readonly #roundTrips = new Map<string, RoundTrips>();

  /** Adds a message that has arrived. */
  add(from: string, to: string, atMs: number): void {
    const opening = { opener: from, lastSender: from, lastMs: atMs, roundTrips: 0 };
    const talk = this.#conversations.getOrInsertComputed(from < to ? `${from} ${to}` : `${to} ${from}`, () => opening);
    if (atMs > talk.lastMs + silenceMs) Object.assign(talk, opening);
    const isReply = to === talk.opener && to === talk.lastSender;
    talk.lastSender = from;
    talk.lastMs = atMs;
    if (!isReply) return;
    const none = { opener: to, other: from, weight: 0, atMs, inRow: 0 };
    const trips = this.#roundTrips.getOrInsertComputed(`${to} ${from}`, () => none);
    trips.weight = weightAt(trips, atMs) + 1;
    trips.atMs = atMs;
    trips.inRow = ++talk.roundTrips;
    this.count++;
  }

  /** Forgets all messages, since a fault may have deposed the leader. */
  clear(): void {
    this.#conversations.clear();
    this.#roundTrips.clear();
  }

  /** Returns the leader; undefined unless it has just made `inRow` round trips in a row with one of the others. */
  leaderOf(pods: readonly string[], inRow = 0): string | undefined {
    const own = [...this.#roundTrips.values()].filter(
      ({ opener, other }) => pods.includes(opener) && pods.includes(other),
    );
    const lastMs = Math.max(...own.map(({ atMs }) => atMs));
    const scores = new Map<string, number>();
    for (const trips of own) {
      const weight = weightAt(trips, lastMs);
      scores.set(trips.opener, (scores.get(trips.opener) ?? 0) + openerWeight * weight);
      scores.set(trips.other, (scores.get(trips.other) ?? 0) + weight);
    }
    const [leader] = [...scores].sort((a, b) => b[1] - a[1])[0] ?? [];
    return inRow === 0 || own.some((one) => one.opener === leader && one.inRow >= inRow) ? leader : undefined;
  }
}

function weightAt({ weight, atMs }: RoundTrips, nowMs: number): number {
  return weight / 2 ** ((nowMs - atMs) / halfLifeMs);
}
