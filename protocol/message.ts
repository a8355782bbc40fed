/** The envelope of every message, and message IDs. */

/** The way of a one-way message, and whether TCP carries it. Without options, it goes straight to its receiver, once. */
export interface SendOptions {
  /**
   * The addresses that it passes on its way, in order. No actor there handles it: it arrives as one event, after the
   * latency of all parts of the way. It is lost if an actor on the way has ended or a fault drops it on any part; a
   * paused actor delays it. Give all messages of a connection the same list, so that the way is looked up once.
   */
  via?: readonly string[];
  /**
   * TCP carries it: if it is lost, it is sent again until it arrives. `opening`: the first packet of a connection, 1, 2,
   * 3, 4, 5, 7, 11 … s after the first sending, up to 131 s. `data`: 0.2, 0.4, 0.8, 1.6 … s after it, at most 120 s
   * apart, up to 925 s.
   *
   * `send.failed` arrives if no actor has the address and its machine is up, or if the last time is over.
   */
  resends?: 'opening' | 'data';
  /**
   * The name of the TCP connection that it belongs to. While a message is lost, the later ones of its connection wait
   * behind it. If one of them gets through, the kernel notices the loss, and sends the lost one again at once. Without a
   * connection, messages do not wait for each other.
   */
  connection?: string;
  /**
   * It skips the actors of the sender's machine that would only pass it on (`nextHop` of their definitions), and arrives
   * as one event. While a fault on messages is active, it goes from hop to hop.
   */
  skipsHops?: true;
}

/**
 * A message from one actor to another. It is also the XState event that the receiver handles.
 *
 * Immutable once sent: actors in one process share it and its body by reference.
 * `from` and `seq` are its ID. `causeFrom` and `causeSeq` are the ID of its cause, a message or a timer. So causes form
 * a tree whose root is an outside input or a timer.
 */
export interface Message<Type extends string = string, Body = unknown> {
  /** `noun.verb`: a command in the imperative, or a fact in the past tense. */
  readonly type: Type;
  /** Plain data. Neither sender nor receiver may change it. */
  readonly body: Body;
  /** The sender's address. */
  readonly from: string;
  /** The subject that it was sent to: an address, a queue group, or the subject of a publication. */
  readonly to: string;
  /** Numbers the sender's messages from 1, across its restarts. `from#seq` is the message's ID in traces. */
  readonly seq: number;
  /** With `causeSeq`, the ID of the message or timer that caused it; empty for an input from outside. */
  readonly causeFrom: string;
  readonly causeSeq: number;
  /** When it was sent, in ms since the Unix epoch on the engine's clock. The sender's own clock may differ. */
  readonly sentAt: number;
  /** The requester's number for the request that this message is or replies to; otherwise 0. */
  readonly request: number;
  /** The reader's number for the stream that this message opens or belongs to; otherwise 0. */
  readonly stream: number;
  /** The position of this message in its stream, from 1; 0 if it is in none. */
  readonly place: number;
  /**
   * What the receiver attached to its own request or stream, to recognize replies and failures. It is never sent.
   */
  readonly note: unknown;
  /** The options of `self.send`, if it had any: the route and the retransmissions of simulated TCP. */
  readonly options?: SendOptions | undefined;
}

/**
 * Messages that bring back a note of the receiver. Among the events of a machine, it declares the actor's notes: the
 * actor can send only these. Add `undefined` to `Note` if some of its requests have none.
 *
 * @example events: {} as InformerChanged | WithNote<RequestSucceeded | RequestRefused | RequestExpired, { pod: string }>
 */
export type WithNote<M extends Message, Note> = M & { readonly note: Note };

/** A message between hosts, with the data that the engine needs there. `note` is not sent. */
export interface WireMessage extends Message {
  /**
   * The purpose: a request, a reply, a message of a stream... The numbers are the engine's (`engine/core/envelope.ts`).
   */
  readonly role: number;
}

/** Returns the ID of a message. It is unique in a run, and does not depend on the host of the sender. */
export function messageId(message: Pick<Message, 'from' | 'seq'>): string {
  return `${message.from}#${message.seq}`;
}

/** Returns the ID of a message's cause; empty for an outside input. */
export function causeId(message: Pick<Message, 'causeFrom' | 'causeSeq'>): string {
  return message.causeFrom === '' ? '' : `${message.causeFrom}#${message.causeSeq}`;
}

/**
 * s from the first SYN of a connection to each other one; at the last of them Linux gives up (tcp_syn_retries with
 * tcp_syn_linear_timeouts).
 */
export const synResendSeconds: readonly number[] = [1, 2, 3, 4, 5, 7, 11, 19, 35, 67, 131];
