/** The subscriptions of all actors: exact subjects in the slot of the subject, patterns in an index by token. */

import { matchesSubject } from '../../protocol/subjects.ts';
import type { ActorInstance, ActorSlot, Subscriber } from './actor-slot.ts';
import type { Transport } from './transport.ts';

/** A node of the pattern index: one for each token, including `*` and `>`. */
interface PatternNode {
  below: Map<string, PatternNode>;
  /** The pattern that ends here, and its subscribers. */
  pattern: string;
  subscribers: Subscriber[];
}

/** All subscribers of one pattern. Of a queue group among them, one member receives each message. */
export interface Subscription {
  readonly pattern: string;
  readonly subscribers: readonly Subscriber[];
}

/** Keeps the subscriptions of all actors. */
export class SubscriptionTable {
  private readonly slotOf: (subject: string) => ActorSlot;
  private readonly transport: Transport | undefined;
  private readonly patterns: PatternNode = makeNode('');
  private patternCount = 0;

  constructor(slotOf: (subject: string) => ActorSlot, transport: Transport | undefined) {
    this.slotOf = slotOf;
    this.transport = transport;
  }

  /** Adds a subscription. A second one to the same pattern replaces the first. */
  subscribe(instance: ActorInstance, pattern: string, isQueue: boolean): void {
    if (pattern === instance.address)
      throw new Error(`"${pattern}" is the actor's own address: it is already subscribed`);
    if (instance.subscriptions?.has(pattern)) this.unsubscribe(instance, pattern);
    instance.subscriptions ??= new Map();
    instance.subscriptions.set(pattern, isQueue);
    const list = this.#listFor(pattern);
    insertSorted(list, { instance, isQueue });
    if (list.length === 1) this.transport?.subscribe(pattern, isQueue);
    if (hasWildcard(pattern)) this.patternCount++;
  }

  unsubscribe(instance: ActorInstance, pattern: string): void {
    if (!instance.subscriptions?.delete(pattern)) return;
    const list = this.#listFor(pattern);
    const index = list.findIndex((subscriber) => subscriber.instance === instance);
    list.splice(index, 1);
    if (list.length === 0) this.transport?.unsubscribe(pattern);
    if (hasWildcard(pattern)) this.patternCount--;
    // The machine of a group's last member decides whether a request to the empty group is refused or lost.
    else if (list.length === 0) this.slotOf(pattern).moveTo(instance.slot.machine);
  }

  /** Ends all subscriptions of an actor. */
  unsubscribeAll(instance: ActorInstance): void {
    for (const pattern of [...(instance.subscriptions?.keys() ?? [])]) this.unsubscribe(instance, pattern);
  }

  /** Returns all subscriptions that match a subject: the exact one first, then the patterns in alphabetical order. */
  find(slot: ActorSlot): Subscription[] {
    const found: Subscription[] = [];
    if (slot.subscribers !== undefined && slot.subscribers.length > 0) {
      found.push({ pattern: slot.address, subscribers: slot.subscribers });
    }
    if (this.patternCount > 0) {
      const matching: PatternNode[] = [];
      collectMatches(this.patterns, slot.address.split('.'), 0, matching);
      matching.sort((a, b) => (a.pattern < b.pattern ? -1 : 1));
      found.push(...matching);
    }
    return found;
  }

  /** Returns whether a subject may have subscribers. It is cheap: true is not certain, false is. */
  hasAny(slot: ActorSlot): boolean {
    return this.patternCount > 0 || (slot.subscribers !== undefined && slot.subscribers.length > 0);
  }

  #listFor(pattern: string): Subscriber[] {
    if (!hasWildcard(pattern)) {
      const slot = this.slotOf(pattern);
      slot.subscribers ??= [];
      return slot.subscribers;
    }
    let at = this.patterns;
    for (const token of pattern.split('.')) {
      let next = at.below.get(token);
      if (next === undefined) {
        next = makeNode('');
        at.below.set(token, next);
      }
      at = next;
    }
    at.pattern = pattern;
    return at.subscribers;
  }
}

function makeNode(pattern: string): PatternNode {
  return { below: new Map(), pattern, subscribers: [] };
}

function hasWildcard(pattern: string): boolean {
  return /(^|\.)(\*|>)(\.|$)/.test(pattern);
}

/** Inserts a subscriber in order of address, so that the order does not depend on who subscribed first. */
function insertSorted(list: Subscriber[], subscriber: Subscriber): void {
  const at = list.findIndex((other) => other.instance.address > subscriber.instance.address);
  if (at < 0) list.push(subscriber);
  else list.splice(at, 0, subscriber);
}

function collectMatches(at: PatternNode, tokens: readonly string[], depth: number, found: PatternNode[]): void {
  if (depth === tokens.length) {
    if (at.subscribers.length > 0) found.push(at);
    return;
  }
  const rest = at.below.get('>');
  if (rest !== undefined && rest.subscribers.length > 0) found.push(rest);
  const any = at.below.get('*');
  if (any !== undefined) collectMatches(any, tokens, depth + 1, found);
  const token = tokens[depth] as string;
  const exact = at.below.get(token);
  if (exact !== undefined) collectMatches(exact, tokens, depth + 1, found);
}

/** Returns whether a subject matches a pattern; an exact subject matches itself. */
export function isUnder(pattern: string, subject: string): boolean {
  return pattern === subject || (hasWildcard(pattern) && matchesSubject(pattern, subject));
}
