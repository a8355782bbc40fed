/**
 * The window of data sent and not yet confirmed by the server. Pings measure it, since the server answers them in
 * order.
 */

import { type Clock, every } from '../event-loop/clock.ts';

/** The limits for unconfirmed data. */
export interface SendWindowLimits {
  /** Bytes from which on the engine must wait. */
  highBytes: number;
  /** Bytes at which the engine may go on. */
  lowBytes: number;
  /** Bytes beyond which messages are dropped. */
  maxBytes: number;
}

/**
 * The default limits. A queue of some 18 MB lists must not cause losses; a server that accepts nothing any more must.
 */
export const defaultLimits: SendWindowLimits = { highBytes: 8 << 20, lowBytes: 2 << 20, maxBytes: 128 << 20 };

/** Bytes after which the next ping is sent. */
const pingAfterBytes = 64 << 10;
/** How many pings may be unanswered at a time. */
const pingsMax = 4;
/** ms after which a ping is sent for the remaining data, however little it is. */
const idlePingMs = 250;

/** What the window needs from its transport. */
export interface SendWindowOptions {
  readonly clock: Clock;
  /** Pings the server. The promise resolves when it has accepted everything that was sent before. */
  ping(): Promise<void>;
  /** Called when too much is unconfirmed, and again when it no longer is. */
  onPressure(isHigh: boolean): void;
  /** Called when the server has accepted everything up to a mark. */
  onTaken(mark: number): void;
}

/** Counts the bytes sent and, by the answers to pings, those that the server has accepted. */
export class SendWindow {
  readonly #options: SendWindowOptions;
  readonly #limits: SendWindowLimits;
  readonly #stopPinging: () => void;
  #sent = 0;
  #confirmed = 0;
  /** Envelopes, counted like the bytes. */
  #sentEnvelopes = 0;
  #confirmedEnvelopes = 0;
  /** The bytes sent at the last ping. */
  #bytesAtPing = 0;
  #pings = 0;
  /** Numbers the connections, so that an answer from an earlier one is ignored. */
  #connection = 0;
  #isHigh = false;
  /** ms until the last ping was answered. */
  roundTripMs = 0;

  constructor(options: SendWindowOptions, limits: SendWindowLimits) {
    this.#options = options;
    this.#limits = limits;
    this.#stopPinging = every(options.clock, idlePingMs, () => this.#pingIfIdle());
  }

  /** The number of bytes sent so far, which marks the position of what is sent next. */
  get mark(): number {
    return this.#sent;
  }

  /** Bytes that the server has not confirmed yet. */
  get unconfirmedBytes(): number {
    return this.#sent - this.#confirmed;
  }

  hasRoom(bytes: number): boolean {
    // A message larger than the limit is sent when nothing else is unconfirmed.
    return this.unconfirmedBytes === 0 || this.unconfirmedBytes + bytes <= this.#limits.maxBytes;
  }

  add(bytes: number, envelopes: number): void {
    this.#sent += bytes;
    this.#sentEnvelopes += envelopes;
    if (this.#sent - this.#bytesAtPing >= pingAfterBytes && this.#pings < pingsMax) this.#ping();
    if (!this.#isHigh && this.unconfirmedBytes >= this.#limits.highBytes) this.#setHigh(true);
  }

  /** Forgets everything unconfirmed, because the connection is lost. Returns how many envelopes may be lost. */
  reset(): number {
    const lost = this.#sentEnvelopes - this.#confirmedEnvelopes;
    this.#confirmedEnvelopes = this.#sentEnvelopes;
    this.#connection++;
    this.#pings = 0;
    this.#bytesAtPing = this.#sent;
    this.#confirmed = this.#sent;
    if (this.#isHigh) this.#setHigh(false);
    return lost;
  }

  close(): void {
    this.#stopPinging();
    this.reset();
  }

  #pingIfIdle(): void {
    if (this.#sent > this.#bytesAtPing && this.#pings === 0) this.#ping();
  }

  #ping(): void {
    const mark = this.#sent;
    const envelopes = this.#sentEnvelopes;
    const connection = this.#connection;
    const startedAt = this.#options.clock.now();
    this.#bytesAtPing = mark;
    this.#pings++;
    const handlePong = (): void => {
      if (connection !== this.#connection) return;
      this.#pings--;
      this.#confirmed = mark;
      this.#confirmedEnvelopes = envelopes;
      this.roundTripMs = this.#options.clock.now() - startedAt;
      this.#options.onTaken(mark);
      if (this.#isHigh && this.unconfirmedBytes <= this.#limits.lowBytes) this.#setHigh(false);
      if (this.#sent - this.#bytesAtPing >= pingAfterBytes || (this.#isHigh && this.#sent > this.#bytesAtPing))
        this.#ping();
    };
    this.#options.ping().then(handlePong, () => {
      // The connection is lost, which is reported separately.
    });
  }

  #setHigh(isHigh: boolean): void {
    this.#isHigh = isHigh;
    this.#options.onPressure(isHigh);
  }
}
