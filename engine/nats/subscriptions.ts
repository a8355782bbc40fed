/**
 * The NATS subscriptions of a host: its own addresses and those of its actors. Each message is handled once, even if
 * several match.
 */

import type { Msg, NatsConnection, Subscription } from 'nats';
import { addToSet, removeFrom } from '../../protocol/multimap.ts';
import { matchesSubject } from '../../protocol/subjects.ts';

/**
 * Why a host subscribes: for its own addresses, for a queue group with one of its actors, or for an actor's ordinary
 * subscription.
 */
type SubscriptionKind = 'own' | 'queue' | 'plain';

/** The name of the NATS queue for every group. The subject tells the groups apart. */
const queueName = 'members';

/** One subscription at the server. */
class ActiveSubscription {
  readonly pattern: string;
  readonly tokens: readonly string[];
  readonly kind: SubscriptionKind;
  /** Decides between subscriptions that match the same message. */
  readonly order: number;
  /** Other subscriptions that may match the same messages. */
  overlapping: readonly ActiveSubscription[] = [];
  subscription: Subscription | undefined;

  constructor(pattern: string, kind: SubscriptionKind, order: number) {
    this.pattern = pattern;
    this.tokens = pattern.split('.');
    this.kind = kind;
    this.order = order;
  }
}

/** Keeps the subscriptions of one connection. */
export class NatsSubscriptions {
  readonly #nats: NatsConnection;
  readonly #isShared: (subject: string) => boolean;
  readonly #handleMessage: (message: Msg, isFirst: (isToAll: boolean) => boolean) => void;
  readonly #subscriptions = new Map<string, ActiveSubscription>();
  /** By `ownerOf`, so that a new one is not compared with those of thousands of other nodes. */
  readonly #byOwner = new Map<string, Set<ActiveSubscription>>();
  #order = 0;
  /** Whether it takes part in its groups. */
  #isGroupMember = true;

  /**
   * `handleMessage` is called with each message; `isFirst` tells it whether to handle the message for this
   * subscription.
   */
  constructor(
    nats: NatsConnection,
    isShared: (subject: string) => boolean,
    handleMessage: (message: Msg, isFirst: (isToAll: boolean) => boolean) => void,
  ) {
    this.#nats = nats;
    this.#isShared = isShared;
    this.#handleMessage = handleMessage;
  }

  add(pattern: string, kind: SubscriptionKind): void {
    const key = keyOf(pattern, kind);
    if (this.#subscriptions.has(key)) return;
    const subscription = new ActiveSubscription(pattern, kind, this.#order++);
    this.#subscriptions.set(key, subscription);
    this.#findRivals(subscription);
    if (kind !== 'queue' || this.#isGroupMember) this.#subscribe(subscription);
  }

  remove(pattern: string, kind: SubscriptionKind): void {
    const key = keyOf(pattern, kind);
    const subscription = this.#subscriptions.get(key);
    if (subscription === undefined) return;
    this.#subscriptions.delete(key);
    removeFrom(this.#byOwner, ownerOf(subscription), subscription);
    subscription.subscription?.unsubscribe();
    for (const rival of subscription.overlapping)
      rival.overlapping = rival.overlapping.filter((one) => one !== subscription);
  }

  close(): void {
    for (const { pattern, kind } of [...this.#subscriptions.values()]) this.remove(pattern, kind);
  }

  /** Leaves all groups, so that their other members receive the messages, or joins them again. */
  setGroupMember(isMember: boolean): void {
    if (this.#isGroupMember === isMember) return;
    this.#isGroupMember = isMember;
    for (const subscription of this.#subscriptions.values()) {
      if (subscription.kind !== 'queue') continue;
      if (isMember) this.#subscribe(subscription);
      else subscription.subscription?.unsubscribe();
    }
  }

  /** Leaves all groups for good. Returns when all messages have arrived that the server had sent here before. */
  async leaveGroups(): Promise<void> {
    if (!this.#isGroupMember) return;
    this.#isGroupMember = false;
    const groups = [...this.#subscriptions.values()].filter(({ kind }) => kind === 'queue');
    await Promise.all(groups.map(({ subscription }) => subscription?.drain()));
  }

  #subscribe(subscription: ActiveSubscription): void {
    const isFirst = (subject: string) => (isToAll: boolean) => this.#isFirst(subscription, subject, isToAll);
    subscription.subscription = this.#nats.subscribe(subscription.pattern, {
      ...(subscription.kind === 'queue' && { queue: queueName }),
      callback: (error, message) => {
        // An error of a subscription is reported as an event of the connection.
        if (error === null) this.#handleMessage(message, isFirst(message.subject));
      },
    });
  }

  #findRivals(subscription: ActiveSubscription): void {
    const owner = ownerOf(subscription);
    addToSet(this.#byOwner, owner, subscription);
    const groups = owner === '' ? [...this.#byOwner.keys()] : [owner, ''];
    const rivals = groups
      .flatMap((one) => [...(this.#byOwner.get(one) ?? [])])
      .filter((other) => other !== subscription && canOverlap(other.tokens, subscription.tokens));
    subscription.overlapping = rivals;
    for (const rival of rivals) rival.overlapping = [...rival.overlapping, subscription];
  }

  /**
   * Returns whether a message is handled for this subscription and not for another that matches it too. For a message
   * to all subscribers, an ordinary subscription comes first. For any other, the address comes first and then the
   * group. An ordinary subscription to a pattern receives nothing that is sent to an address.
   */
  #isFirst(subscription: ActiveSubscription, subject: string, isToAll: boolean): boolean {
    if (!isToAll && subscription.kind === 'plain' && !this.#isShared(subject)) return false;
    const rank = rankOf(subscription, isToAll);
    return subscription.overlapping.every(
      (rival) => rankOf(rival, isToAll) > rank || !matchesSubject(rival.pattern, subject),
    );
  }
}

/** Returns the first three tokens of a pattern; empty if one of them is a wildcard. */
function ownerOf({ tokens }: ActiveSubscription): string {
  const owner = tokens.slice(0, 3);
  return owner.some((token) => token === '*' || token === '>') ? '' : owner.join('.');
}

function keyOf(pattern: string, kind: SubscriptionKind): string {
  return kind === 'queue' ? `${pattern} queue` : kind === 'plain' ? `${pattern} plain` : pattern;
}

function rankOf({ kind, order }: ActiveSubscription, isToAll: boolean): number {
  const first = kind === 'own' ? 0 : isToAll === (kind === 'plain') ? 1 : 2;
  return first * 1e9 + order;
}

/** Returns whether a subject can match both patterns. */
function canOverlap(these: readonly string[], those: readonly string[]): boolean {
  for (let i = 0; i < these.length || i < those.length; i++) {
    const a = these[i];
    const b = those[i];
    if (a === undefined || b === undefined) return false;
    if (a === '>' || b === '>') return true;
    if (a !== b && a !== '*' && b !== '*') return false;
  }
  return true;
}
