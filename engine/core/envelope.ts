/** The envelope: the same class for every message, so that the code that handles messages stays fast. */

import type { SendOptions, WireMessage } from '../../protocol/message.ts';

/** The role of an envelope. It is sent along: a request and its reply carry the same number. */
export type EnvelopeRole = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7;

/** A one-way message. */
export const SEND = 0;
/** A request. */
export const REQUEST = 1;
/** The reply to a request. */
export const REPLY = 2;
/** Opens a stream. */
export const STREAM_OPEN = 3;
/** The next message of a stream. */
export const STREAM_MESSAGE = 4;
/** From one actor's engine to another's, about a request or a stream; no actor sees it. */
export const CONTROL = 5;
/** A notification from an actor's own engine; never sent anywhere, and without a number of its own. */
export const SYSTEM = 6;
/** For all subscribers of the subject that it is sent to. */
export const PUBLISHED = 7;

/** A message as the engine keeps it. */
export class Envelope implements WireMessage {
  readonly type: string;
  readonly body: unknown;
  readonly from: string;
  readonly to: string;
  readonly seq: number;
  readonly causeFrom: string;
  readonly causeSeq: number;
  readonly sentAt: number;
  readonly request: number;
  readonly stream: number;
  readonly place: number;
  /** Set by the receiver's engine before the receiver sees the message. */
  note: unknown;
  readonly role: EnvelopeRole;
  /** Set before it is sent; undefined for a message that goes straight to its receiver, once. */
  options: SendOptions | undefined;
  /**
   * For the fingerprint: the hashes of its body and of the whole message with sender and receiver; 0 without a
   * fingerprint.
   */
  bodyHash: number;
  digest: number;

  constructor(
    type: string,
    body: unknown,
    from: string,
    to: string,
    seq: number,
    causeFrom: string,
    causeSeq: number,
    sentAt: number,
    request: number,
    stream: number,
    place: number,
    role: EnvelopeRole,
  ) {
    this.type = type;
    this.body = body;
    this.from = from;
    this.to = to;
    this.seq = seq;
    this.causeFrom = causeFrom;
    this.causeSeq = causeSeq;
    this.sentAt = sentAt;
    this.request = request;
    this.stream = stream;
    this.place = place;
    this.note = undefined;
    this.role = role;
    this.options = undefined;
    this.bodyHash = 0;
    this.digest = 0;
  }
}

/** Makes the envelope of a message from another host. */
export function envelopeFromWire(message: WireMessage): Envelope {
  const { type, body, from, to, seq, causeFrom, causeSeq, sentAt, request, stream, place } = message;
  const role = message.role as EnvelopeRole;
  const envelope = new Envelope(type, body, from, to, seq, causeFrom, causeSeq, sentAt, request, stream, place, role);
  envelope.options = message.options;
  return envelope;
}

/** A notification from an actor's engine. It has no id itself and passes on the cause of what it reports. */
export interface SystemNotice {
  type: string;
  body: unknown;
  from: string;
  to: string;
  causeFrom: string;
  causeSeq: number;
  atMs: number;
  request?: number;
  stream?: number;
  /** Of a disk's reply: the number of the sync that it is about, counted from 1 per actor. */
  place?: number;
  note?: unknown;
}

/** Makes the envelope of a notification from an actor's engine. */
export function makeSystemEnvelope(notice: SystemNotice): Envelope {
  const { type, body, from, to, causeFrom, causeSeq, atMs, request = 0, stream = 0, place = 0, note } = notice;
  const envelope = new Envelope(type, body, from, to, 0, causeFrom, causeSeq, atMs, request, stream, place, SYSTEM);
  envelope.note = note;
  return envelope;
}
