/**
 * Which host has which node, so that the messages to all nodes of a host can share a frame.
 *
 * A host proves that it has a node by answering a question on that node's subject. So it never gets a message that its
 * NATS permissions would have kept from it, whatever it writes into the cluster's document.
 */

import { randomInt } from 'node:crypto';
import type { WireMessage } from '../../protocol/message.ts';
import { isOfAnyTransport } from './inboxes.ts';

/** The last token of the subject on which a transport takes frames for any of its actors. */
export const bundleToken = 'bundles';
/** ms after which a question without an answer may be asked again. */
const answerTimeoutMs = 10_000;

/** Returns the number for a question, which another host must not be able to answer without having received it. */
export function unguessableNumber(): number {
  return randomInt(2 ** 47, 2 ** 48 - 1);
}

/** Returns whether a subject is where the transport of any host takes bundles. */
export function isBundleSubject(subject: string, ownInbox: string): boolean {
  return subject.endsWith(`.${bundleToken}`) && isOfAnyTransport(subject, ownInbox);
}

/**
 * Returns the subject for a message to another host. A host with only nodes may publish to the networks of other nodes,
 * but not to their pods, so the packets between pods take that subject.
 */
export function subjectOf({ from, to }: Pick<WireMessage, 'from' | 'to'>): string {
  const node = /^[^.]+\.node\.[^.]+(?=\.pod\.)/.exec(to)?.[0];
  return node !== undefined && from.split('.', 2)[1] === 'node' ? `${node}.network` : to;
}

/** The routes that one transport has learned. */
export class HostRoutes {
  readonly #inbox: string;
  readonly #nodePrefix: string;
  /** The subject of each node's host; undefined while it is asked for. */
  readonly #subjects = new Map<string, string | undefined>();
  readonly #questions = new Map<number, { readonly node: string; readonly askedAt: number }>();

  constructor(inbox: string) {
    this.#inbox = inbox;
    this.#nodePrefix = `${inbox.split('.')[0]}.node.`;
  }

  /** Returns the subject of the host of an address, if it is known. */
  find(address: string): string | undefined {
    return this.#subjects.size === 0 ? undefined : this.#subjects.get(this.#nodeOf(address));
  }

  /** Returns the reply subject for a question to an address; undefined if there is no need to ask. */
  ask(address: string, nowMs: number): string | undefined {
    const node = this.#nodeOf(address);
    if (node === '' || this.#subjects.has(node)) return undefined;
    const number = unguessableNumber();
    this.#subjects.set(node, undefined);
    this.#questions.set(number, { node, askedAt: nowMs });
    return `${this.#inbox}.${number}`;
  }

  handleAnswer(number: number, subject: string): void {
    const question = this.#questions.get(number);
    this.#questions.delete(number);
    if (question !== undefined && isBundleSubject(subject, this.#inbox)) this.#subjects.set(question.node, subject);
  }

  /** Forgets the nodes of the transport with this inbox, and asks again for those without a route. */
  forget(inbox: string): void {
    const gone = `${inbox}.${bundleToken}`;
    this.#questions.clear();
    for (const [node, subject = gone] of this.#subjects) if (subject === gone) this.#subjects.delete(node);
  }

  /** Forgets the route of an address's node, which has left its host. An answer that is under way may be outdated too. */
  forgetNode(address: string): void {
    const node = this.#nodeOf(address);
    this.#subjects.delete(node);
    for (const [number, question] of this.#questions) if (question.node === node) this.#questions.delete(number);
  }

  /** Gives up the questions that have waited too long. */
  sweep(nowMs: number): void {
    for (const [number, { node, askedAt }] of this.#questions) {
      if (nowMs - askedAt < answerTimeoutMs) return;
      this.#questions.delete(number);
      this.#subjects.delete(node);
    }
  }

  /** Returns the token of an address's node; empty for an address on no node. */
  #nodeOf(address: string): string {
    const from = this.#nodePrefix.length;
    return address.startsWith(this.#nodePrefix) ? address.slice(from, Math.max(from, address.indexOf('.', from))) : '';
  }
}
