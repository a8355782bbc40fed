/**
 * The sending side of the transport: it writes frames of a size that the server accepts, and learns which requests had
 * no receiver.
 */

import type { NatsConnection } from 'nats';
import { Codec } from '../../protocol/codec.ts';
import type { WireMessage } from '../../protocol/message.ts';
import { REQUEST, STREAM_OPEN } from '../core/envelope.ts';
import type { Clock } from '../event-loop/clock.ts';
import type { OutgoingFrame } from './flush-batch.ts';
import {
  BROADCAST,
  BROADCAST_FRAGMENT,
  COMPLETE,
  FRAGMENT,
  headerBytes,
  LOCATE,
  splitIntoFragments,
  writeFrameHeader,
} from './frame.ts';
import { isBundleSubject, subjectOf } from './host-routes.ts';
import type { LossCounter } from './loss-counter.ts';
import type { SendWindow } from './send-window.ts';

/** The maximum size of one envelope: a host must be able to hold a few copies in memory. */
const envelopeBytesMax = 512 << 20;
/** ms to wait for a group member to say where the fragments of a large frame must be sent. */
const locateTimeoutMs = 5_000;
/** Matches a subject that messages can be sent to. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: a NATS subject may hold no control character.
const subjectPattern = /^[^.*>\s\u0000-\u001f\u007f]+(?:\.[^.*>\s\u0000-\u001f\u007f]+)*$/u;

/** Requests to a group that the server has not confirmed yet. */
interface UnconfirmedRequests {
  /** That of the group, or of the member that was picked. */
  readonly subject: string;
  readonly envelopes: readonly WireMessage[];
  readonly mark: number;
}

/** A large envelope to a group that waits to learn where its fragments must be sent. */
interface LargeEnvelope {
  readonly subject: string;
  readonly envelope: WireMessage;
  readonly content: Uint8Array;
  readonly sinceMs: number;
}

/** What the queue needs from its transport. */
export interface SendQueueOptions {
  readonly nats: NatsConnection;
  readonly clock: Clock;
  readonly window: SendWindow;
  readonly losses: LossCounter;
  /** The prefix of the subjects for replies. */
  readonly inbox: string;
  maxPayload(): number;
  /** Returns the subject of the member that gets a frame to a group; undefined to let NATS choose. */
  chooseMember(group: string): string | undefined;
  forgetMember(subject: string): void;
  /** Handles a request that has no receiver. */
  refuse(envelope: WireMessage): void;
  /** Sends envelopes that were held back. */
  resend(envelopes: readonly WireMessage[]): void;
}

/** The counters of what was sent. */
export interface SendCounts {
  frames: number;
  envelopes: number;
  bytes: number;
}

/** Writes frames and remembers the requests that may turn out to have no receiver. */
export class SendQueue {
  readonly sent: SendCounts = { frames: 0, envelopes: 0, bytes: 0 };
  readonly #options: SendQueueOptions;
  readonly #codec = new Codec();
  readonly #source = crypto.getRandomValues(new BigUint64Array(1))[0] as bigint;
  /** Numbers requests and large frames. */
  #number = 0;
  readonly #unconfirmed = new Map<number, UnconfirmedRequests>();
  readonly #large = new Map<number, LargeEnvelope>();
  /** By sender, the envelopes that must not overtake a large request. */
  readonly #held = new Map<string, WireMessage[]>();

  constructor(options: SendQueueOptions) {
    this.#options = options;
  }

  /** Holds back an envelope while a large one from the same sender waits. Returns false when there is none. */
  isBlocked(envelope: WireMessage): boolean {
    const held = this.#held.size > 0 ? this.#held.get(envelope.from) : undefined;
    held?.push(envelope);
    return held !== undefined;
  }

  /** Sends a frame. If it is too large, its envelopes are sent in several frames or in fragments. */
  send(frame: OutgoingFrame): void {
    const { envelopes, isShared, isBroadcast } = frame;
    const { to } = envelopes[0] as WireMessage;
    const isDirect = envelopes.every((one) => one.to === to && (isBroadcast || subjectOf(one) === to));
    const member = isShared && !isBroadcast ? this.#options.chooseMember(to) : undefined;
    const subject = member ?? (isDirect ? to : frame.subject);
    if (!subjectPattern.test(subject)) {
      this.#options.losses.add('cannot be sent', envelopes.length, `"${subject}" is not a valid subject`);
      return;
    }
    this.#sendAll(subject, envelopes, isShared, isBroadcast);
  }

  /** Asks who receives a subject. */
  locate(subject: string, reply: string): void {
    if (subjectPattern.test(subject))
      this.#publish(subject, writeFrameHeader(new Uint8Array(headerBytes), LOCATE), 0, reply);
  }

  /** Handles the server's confirmation up to a mark: requests that were not refused by now have reached a receiver. */
  confirmSent(mark: number): void {
    for (const [number, unconfirmed] of this.#unconfirmed) {
      if (unconfirmed.mark > mark) return;
      this.#unconfirmed.delete(number);
    }
  }

  /** Handles the notification that a request had no receiver. If only the picked member has left, another gets it. */
  handleNoResponders(number: number): void {
    const large = this.#large.get(number);
    const envelopes = large === undefined ? (this.#unconfirmed.get(number)?.envelopes ?? []) : [large.envelope];
    const { subject = '' } = large ?? this.#unconfirmed.get(number) ?? {};
    this.#unconfirmed.delete(number);
    this.#large.delete(number);
    if (isBundleSubject(subject, this.#options.inbox)) {
      this.#options.forgetMember(subject);
      if (large === undefined) this.#options.resend(envelopes);
      else this.#held.get(large.envelope.from)?.unshift(large.envelope);
    } else {
      for (const envelope of envelopes.filter(expectsAnswer)) this.#options.refuse(envelope);
    }
    if (large !== undefined) this.#release(large.envelope.from);
  }

  /** Handles the reply that says where the fragments of a large frame to a group must be sent. */
  handleLocateReply(number: number, subject: string): void {
    const large = this.#large.get(number);
    this.#large.delete(number);
    if (large === undefined) return;
    if (subjectPattern.test(subject)) this.#sendFragments(subject, large.content, FRAGMENT);
    this.#release(large.envelope.from);
  }

  /** Drops large envelopes that have waited too long for a reply. */
  sweep(nowMs: number): void {
    for (const [number, { envelope, sinceMs }] of this.#large) {
      if (nowMs - sinceMs < locateTimeoutMs) continue;
      this.#large.delete(number);
      this.#options.losses.add('incomplete', 1, `no member of ${envelope.to} said where to send it`);
      this.#release(envelope.from);
    }
  }

  /** Forgets everything unconfirmed, because the connection is lost. */
  reset(): void {
    this.#unconfirmed.clear();
    const waiting = [...this.#large.values()];
    this.#large.clear();
    this.#options.losses.add('connection lost', waiting.length, 'a large request to a group');
    for (const { envelope } of waiting) this.#release(envelope.from);
  }

  #sendAll(subject: string, batch: readonly WireMessage[], isShared: boolean, isToAll: boolean): void {
    const envelopes = this.#held.size === 0 ? batch : batch.filter((envelope) => !this.isBlocked(envelope));
    if (envelopes.length === 0) return;
    const frame = this.#encode(envelopes, subject !== envelopes[0]?.to);
    const isTooLarge = frame === undefined || frame.length > this.#options.maxPayload();
    if (isTooLarge && envelopes.length > 1) {
      const half = envelopes.length >> 1;
      this.#sendAll(subject, envelopes.slice(0, half), isShared, isToAll);
      this.#sendAll(subject, envelopes.slice(half), isShared, isToAll);
      return;
    }
    if (frame === undefined) return;
    if (!isTooLarge) {
      const reply = isShared && !isToAll ? this.#trackRequests(subject, envelopes) : undefined;
      this.#publish(subject, writeFrameHeader(frame, isToAll ? BROADCAST : COMPLETE), envelopes.length, reply);
    } else this.#sendLarge(subject, envelopes[0] as WireMessage, frame.subarray(headerBytes), isShared, isToAll);
  }

  /** Returns undefined for envelopes that cannot be encoded. A single one is counted as a loss. */
  #encode(envelopes: readonly WireMessage[], isBundle: boolean): Uint8Array | undefined {
    try {
      return this.#codec.encodeFrame(envelopes, headerBytes, isBundle);
    } catch (error) {
      const [first] = envelopes;
      if (envelopes.length === 1 && first !== undefined) {
        const reason = error instanceof Error ? error.message : String(error);
        this.#options.losses.add('cannot be sent', 1, `${first.type} from ${first.from} (${reason})`);
      }
      return undefined;
    }
  }

  /**
   * Returns the subject for the notification that a request had no receiver; undefined when there is no request among
   * them.
   */
  #trackRequests(subject: string, envelopes: readonly WireMessage[]): string | undefined {
    if (!envelopes.some(expectsAnswer)) return undefined;
    const number = ++this.#number;
    this.#unconfirmed.set(number, { subject, envelopes, mark: this.#options.window.mark + 1 });
    return `${this.#options.inbox}.${number}`;
  }

  #sendLarge(subject: string, envelope: WireMessage, content: Uint8Array, isShared: boolean, isToAll: boolean): void {
    if (content.length > envelopeBytesMax) {
      this.#options.losses.add('too large', 1, `${envelope.type} from ${envelope.from}, of ${content.length} bytes`);
      return;
    }
    if (!isShared || isToAll) {
      this.#sendFragments(subject, content, isToAll ? BROADCAST_FRAGMENT : FRAGMENT);
      return;
    }
    // All fragments must go to one member, but the server would choose one for each.
    const number = ++this.#number;
    this.#large.set(number, { subject, envelope, content, sinceMs: this.#options.clock.now() });
    this.#held.set(envelope.from, []);
    this.locate(subject, `${this.#options.inbox}.${number}`);
  }

  #release(from: string): void {
    const held = this.#held.get(from) ?? [];
    this.#held.delete(from);
    this.#options.resend(held);
  }

  #sendFragments(subject: string, content: Uint8Array, kind: typeof FRAGMENT | typeof BROADCAST_FRAGMENT): void {
    if (!this.#options.window.hasRoom(content.length)) {
      this.#options.losses.add('too much under way', 1, subject);
      return;
    }
    const from = { source: this.#source, number: ++this.#number };
    const fragments = splitIntoFragments(content, from, kind, this.#options.maxPayload());
    fragments.forEach((fragment, index) => {
      this.#write(subject, fragment, index === fragments.length - 1 ? 1 : 0);
    });
  }

  #publish(subject: string, frame: Uint8Array, envelopes: number, reply?: string): void {
    if (this.#options.window.hasRoom(frame.length)) this.#write(subject, frame, envelopes, reply);
    else this.#options.losses.add('too much under way', envelopes, subject);
  }

  #write(subject: string, frame: Uint8Array, envelopes: number, reply?: string): void {
    this.#options.nats.publish(subject, frame, reply === undefined ? undefined : { reply });
    this.sent.frames++;
    this.sent.envelopes += envelopes;
    this.sent.bytes += frame.length;
    this.#options.window.add(frame.length, envelopes);
  }
}

/** Returns whether an envelope is a request, or opens a stream. */
export function expectsAnswer({ role }: WireMessage): boolean {
  return role === REQUEST || role === STREAM_OPEN;
}
