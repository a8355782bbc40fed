/** The open streams of an actor: those that it reads as a client, and those that it serves. All times are in µs. */

import type { AddressLink } from './actor-slot.ts';

/** A stream as the engine of its client knows it. */
export class ClientStream {
  readonly stream: number;
  readonly to: string;
  readonly type: string;
  readonly note: unknown;
  /** The `seq` of the message that opened it. */
  readonly seq: number;
  /**
   * The address of its server; empty until the first message, since the member of a queue group is not known before.
   */
  server = '';
  lastPlace = 0;
  /** When the last message from the server arrived. */
  lastReceivedUs: number;
  /** Its handle in the event queue, for the next check of the server. */
  handle = -1;
  /** The address that received the opening message; for a group, the member's. */
  readonly receiver: string;

  constructor(
    stream: number,
    to: string,
    type: string,
    note: unknown,
    seq: number,
    receiver: string,
    openedUs: number,
  ) {
    this.stream = stream;
    this.to = to;
    this.type = type;
    this.note = note;
    this.seq = seq;
    this.receiver = receiver;
    this.lastReceivedUs = openedUs;
  }

  /** Returns whether an address is the server's; the first address that sends something becomes the server's. */
  isServedBy(from: string): boolean {
    if (this.server === '') this.server = from;
    return this.server === from;
  }
}

/** A stream as the engine of its server knows it. */
export class ServerStream {
  readonly client: string;
  readonly stream: number;
  /** The number of the last message. */
  place = 0;
  lastSentUs: number;
  /** When the last keep-alive was sent. */
  lastKeepAliveUs: number;
  lastReceivedUs: number;
  /**
   * Whether a message was sent since the last keep-alive; true at first, since the client waits for a sign of the
   * server.
   */
  hasUnconfirmed = true;
  /** Whether any keep-alive was sent. */
  hasKeptAlive = false;
  /** Its handle in the event queue, for the next keep-alive or check of the client, and when that is due. */
  handle = -1;
  dueUs = 0;
  /** The link to its client, from the first message on. */
  link: AddressLink | undefined;

  constructor(client: string, stream: number, openedUs: number) {
    this.client = client;
    this.stream = stream;
    this.lastSentUs = openedUs;
    this.lastKeepAliveUs = openedUs;
    this.lastReceivedUs = openedUs;
  }
}
