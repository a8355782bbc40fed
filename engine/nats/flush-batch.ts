/**
 * The envelopes that are sent together: those to the same subject or host share a frame if the order of each pair allows it.
 */

import type { WireMessage } from '../../protocol/message.ts';
import { PUBLISHED, STREAM_OPEN } from '../core/envelope.ts';

/** Envelopes to one subject, or to the nodes of one host, that are sent in one frame. */
export class OutgoingFrame {
  readonly subject: string;
  /** Whether several hosts may receive messages to this subject. */
  readonly isShared: boolean;
  /** Whether it goes to all subscribers of the subject instead of one. */
  readonly isBroadcast: boolean;
  readonly envelopes: WireMessage[] = [];
  /** Its index in the batch. */
  readonly index: number;
  isFull = false;

  constructor(subject: string, isShared: boolean, isToAll: boolean, place: number) {
    this.subject = subject;
    this.isShared = isShared;
    this.isBroadcast = isToAll;
    this.index = place;
  }
}

/** How many envelopes a frame may hold. */
const envelopesPerFrameMax = 4096;
/**
 * How many envelopes a frame to a group may hold. One member receives them all, so a burst is split into several
 * frames.
 */
const envelopesPerSharedFrameMax = 16;

/**
 * Collects outgoing envelopes in the order in which they must be sent.
 *
 * Messages between two actors always arrive in order, even if one goes to the receiver's address and the next to a
 * group or subject that it subscribes to. So an envelope never joins a frame that precedes another one with possibly
 * the same receiver.
 */
export class FlushBatch {
  #frames: OutgoingFrame[] = [];
  readonly #open = new Map<string, OutgoingFrame>();
  /**
   * The index of each sender's last frame: of any kind, and to a shared subject. Used only while there is a shared one.
   */
  readonly #last = new Map<string, number>();
  readonly #lastShared = new Map<string, number>();
  #hasShared = false;
  readonly #isShared: (subject: string) => boolean;
  /** How many envelopes are waiting. */
  count = 0;

  constructor(isShared: (subject: string) => boolean) {
    this.#isShared = isShared;
  }

  /** `subject` is that of the receiver, or of its host. */
  add(envelope: WireMessage, subject = envelope.to): void {
    const frame = this.#frameFor(envelope, subject);
    frame.envelopes.push(envelope);
    this.count++;
    if (!this.#hasShared) return;
    const { from } = envelope;
    this.#last.set(from, Math.max(frame.index, this.#last.get(from) ?? -1));
    if (!frame.isShared) return;
    this.#lastShared.set(from, Math.max(frame.index, this.#lastShared.get(from) ?? -1));
    // A stream stays with the member that opened it, so each one may go to a different member.
    const max = envelope.role === STREAM_OPEN ? 1 : envelopesPerSharedFrameMax;
    if (frame.envelopes.length >= max) frame.isFull = true;
  }

  /** Returns the collected frames and starts a new batch. */
  take(): OutgoingFrame[] {
    const frames = this.#frames;
    this.#frames = [];
    this.#open.clear();
    this.#last.clear();
    this.#lastShared.clear();
    this.#hasShared = false;
    this.count = 0;
    return frames;
  }

  #frameFor(envelope: WireMessage, to: string): OutgoingFrame {
    const openFrame = this.#open.get(to);
    if (openFrame !== undefined && this.#mayJoin(openFrame, envelope)) return openFrame;
    const isToAll = envelope.role === PUBLISHED;
    const isShared = isToAll || this.#isShared(envelope.to);
    const newFrame = new OutgoingFrame(to, isShared, isToAll, this.#frames.length);
    this.#frames.push(newFrame);
    this.#open.set(to, newFrame);
    if (isShared) this.#hasShared = true;
    return newFrame;
  }

  #mayJoin(frame: OutgoingFrame, { from, role }: WireMessage): boolean {
    if (frame.isFull || frame.envelopes.length >= envelopesPerFrameMax) return false;
    if (frame.isBroadcast !== (role === PUBLISHED)) return false;
    if (!this.#hasShared) return true;
    if (frame.isShared && role === STREAM_OPEN) return false;
    const lastFrames = frame.isShared ? this.#last : this.#lastShared;
    return (lastFrames.get(from) ?? -1) <= frame.index;
  }
}
