/** Writes records into a block. The caller takes a full block away, and the next one begins. */

import type { FiredTimer } from '../../engine/core/recorder.ts';
import type { SendOptions } from '../../protocol/message.ts';
import { type RecordedMessage, recordKinds, type TraceRecord } from '../../protocol/trace/records.ts';
import { deliveryBits, messageBits, optionBits, recordBits } from './layout.ts';
import { pack } from './plain-msgpack.ts';
import { RecentObjects } from './recent-objects.ts';
import { type LastText, ValueWriter } from './value-writer.ts';

/** The clock of the host that the records come from. */
export interface HostClock {
  /** Empty where there is only one host. */
  readonly host: string;
  /** ms since the Unix epoch. The times of records are written as µs from here. */
  readonly baseMs: number;
  /** How far the host's clock is ahead of the common clock, in ms, as measured. */
  readonly offsetMs: number;
}

/** The tables of a block, which it has beside its records. */
export interface BlockTables {
  readonly hosts: readonly HostClock[];
  /** The addresses of all actors that occur in the block. */
  readonly actors: readonly string[];
  /** The addresses of the actors whose whole state is saved in the block. */
  readonly saved: readonly string[];
  /** How many messages of each type were sent. */
  readonly types: readonly (readonly [type: string, count: number])[];
  /** How many records there are of each kind, by its index in `recordKinds`. */
  readonly kinds: readonly number[];
}

/** A finished block. */
export interface BlockContent extends BlockTables {
  readonly bytes: Uint8Array;
  readonly records: number;
  /** By the common clock. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** The limits at which a block is finished. */
export interface BlockLimits {
  /** In bytes, before compression. */
  readonly bytesMax: number;
  readonly recordsMax: number;
  /** The size of a full block, where `bytesMax` does not tell it. */
  readonly fullBytes?: number;
  /** False to save the states of actors as often as releases up to 0.5 did. */
  readonly limitsAllStates?: boolean;
  /** False to save none. */
  readonly savesStates?: boolean;
}

/**
 * How often the strings of a block may be longer than its limit in bytes, for which each counts as a short one.
 */
const textRatioMax = 16;

interface HostState {
  readonly clock: HostClock;
  readonly index: number;
  lastUs: number;
  causeFrom: string;
  causeSeq: number;
}

const kindNumbers = Object.fromEntries(recordKinds.map((kind, i) => [kind, i])) as Record<TraceRecord['what'], number>;

/**
 * How many of the last messages are searched for one that arrives. On a small cluster 99 of 100 arrive before 25 more
 * are sent, on one of 300 nodes before 600. A message that arrives later is written a second time.
 */
const messagesMax = 512;

/** Collects the records of a block. It releases all references to their objects with the block. */
export class BlockWriter {
  readonly #values = new ValueWriter();
  #records = 0;
  #fromMs = Number.POSITIVE_INFINITY;
  #toMs = Number.NEGATIVE_INFINITY;
  #hosts: HostState[] = [];
  /** The host of the next record, and the index of the last record's host. */
  #host: HostState | undefined;
  #lastHost = 0;
  #clock: HostClock;
  /** The messages that are in the block. */
  readonly #messages = new RecentObjects(messagesMax);
  /** The addresses and the type of the last message. */
  #from = emptyLastText();
  #to = emptyLastText();
  #type = emptyLastText();
  /** The `seq` of the last message of each sender, by the number of its address. */
  #seqs: number[] = [];
  #actors: boolean[] = [];
  #saved: string[] = [];
  #types: number[] = [];
  #kinds: number[] = recordKinds.map(() => 0);

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  get records(): number {
    return this.#records;
  }

  /** Returns the approximate size of the block, in bytes. */
  get approximateBytes(): number {
    return this.#values.weight;
  }

  /** Returns whether the block has reached its limits. */
  isFull({ bytesMax, recordsMax }: BlockLimits): boolean {
    const { weight, textLength } = this.#values;
    return this.#records >= recordsMax || weight >= bytesMax || textLength >= textRatioMax * bytesMax;
  }

  /** Sets the host that the following records come from. */
  setClock(clock: HostClock): void {
    this.#clock = clock;
    this.#host = undefined;
  }

  sent(message: RecordedMessage, atMs: number): void {
    const host = this.#begin(kindNumbers['message.sent'], atMs);
    const type = this.#message(message, host, atMs);
    this.#types[type] = (this.#types[type] ?? 0) + 1;
  }

  delivered(message: RecordedMessage, receiver: string, atMs: number, isUnordered = false): void {
    const host = this.#arrived(kindNumbers['message.delivered'], message, atMs);
    const hasOtherReceiver = receiver !== message.to;
    this.#values.byte((hasOtherReceiver ? deliveryBits.receiver : 0) | (isUnordered ? deliveryBits.unordered : 0));
    if (hasOtherReceiver) this.#actor(receiver);
    host.causeFrom = message.seq > 0 ? message.from : message.causeFrom;
    host.causeSeq = message.seq > 0 ? message.seq : message.causeSeq;
  }

  dropped(message: RecordedMessage, receiver: string, why: string, atMs: number): void {
    this.#arrived(kindNumbers['message.dropped'], message, atMs);
    this.#actor(receiver);
    this.#values.text(why);
  }

  timerFired(address: string, { name, causeFrom, causeSeq }: FiredTimer, seq: number, atMs: number): void {
    const host = this.#begin(kindNumbers['timer.fired'], atMs);
    this.#values.int(seq - this.#nextSeq(this.#actor(address), seq));
    this.#values.text(name);
    this.#values.text(causeFrom);
    if (causeFrom !== '') this.#values.uint(causeSeq);
    host.causeFrom = address;
    host.causeSeq = seq;
  }

  stepped(address: string, event: string, isAnswered: boolean, state: unknown, atMs: number): void {
    this.#begin(kindNumbers['actor.stepped'], atMs);
    this.#actor(address);
    this.#values.text(event);
    this.#values.byte(isAnswered ? 1 : 0);
    this.#values.value(state);
  }

  /** Writes a record of a rare kind as a list of values. The addresses of the actors that it concerns come first. */
  writeRare(what: RareKind, values: readonly unknown[], atMs: number, ...addresses: readonly string[]): void {
    this.#begin(kindNumbers[what], atMs);
    if (what === 'actor.saved') this.#saved.push(...addresses);
    for (const address of addresses) {
      if (address === '') this.#values.text(address);
      else this.#actor(address);
    }
    for (const value of values) this.#values.value(value);
  }

  /** Writes a record whose data may change afterwards: an input from outside, or the state of an actor. */
  writeChangeable(what: RareKind, value: unknown, atMs: number, address?: string): void {
    this.#begin(kindNumbers[what], atMs);
    if (address !== undefined) this.#actor(address);
    if (address !== undefined && what === 'actor.saved') this.#saved.push(address);
    // Code outside the run may have changed what it sent earlier. An actor never does.
    if (what === 'actor.saved') this.#values.isolated(value);
    else this.#values.changeable(value);
  }

  /** Returns the finished block and begins the next; undefined where it has no records. */
  finishBlock(): BlockContent | undefined {
    if (this.#records === 0) return undefined;
    const { bytes, texts, shapes } = this.#values.finish();
    const tables: BlockTables = {
      hosts: this.#hosts.map(({ clock }) => clock),
      actors: texts.filter((_, id) => this.#actors[id]),
      saved: this.#saved,
      types: this.#types.flatMap((count, id) => (count > 0 ? [[texts[id] as string, count] as const] : [])),
      kinds: this.#kinds,
    };
    const packed = pack([texts, shapes, tables]);
    const content = new Uint8Array(4 + bytes.length + packed.length);
    new DataView(content.buffer).setUint32(0, bytes.length, true);
    content.set(bytes, 4);
    content.set(packed, 4 + bytes.length);
    const block = { bytes: content, records: this.#records, fromMs: this.#fromMs, toMs: this.#toMs, ...tables };
    this.#clear();
    return block;
  }

  #clear(): void {
    this.#values.clear();
    this.#records = 0;
    this.#fromMs = Number.POSITIVE_INFINITY;
    this.#toMs = Number.NEGATIVE_INFINITY;
    this.#hosts = [];
    this.#host = undefined;
    this.#lastHost = 0;
    this.#messages.clear();
    this.#from = emptyLastText();
    this.#to = emptyLastText();
    this.#type = emptyLastText();
    this.#seqs = [];
    this.#actors = [];
    this.#saved = [];
    this.#types = [];
    this.#kinds = recordKinds.map(() => 0);
  }

  /** Writes a record's first byte, its host and its time. */
  #begin(kind: number, atMs: number, isKnown = false): HostState {
    const values = this.#values;
    this.#host ??= this.#findHost();
    const host = this.#host;
    const { baseMs, offsetMs } = host.clock;
    const us = Math.round((atMs - baseMs) * 1000);
    const isExact = baseMs + us / 1000 !== atMs;
    const isOtherHost = host.index !== this.#lastHost;
    values.byte(
      kind |
        (isOtherHost ? recordBits.host : 0) |
        (isExact ? recordBits.exactTime : 0) |
        (isKnown ? recordBits.known : 0),
    );
    if (isOtherHost) values.uint(host.index);
    this.#lastHost = host.index;
    if (isExact) {
      values.float(atMs);
    } else {
      values.int(us - host.lastUs);
      host.lastUs = us;
    }
    const clockMs = atMs - offsetMs;
    if (clockMs < this.#fromMs) this.#fromMs = clockMs;
    if (clockMs > this.#toMs) this.#toMs = clockMs;
    this.#records++;
    (this.#kinds[kind] as number)++;
    return host;
  }

  #findHost(): HostState {
    const clock = this.#clock;
    const existing = this.#hosts.find((state) => isSame(state.clock, clock));
    if (existing !== undefined) return existing;
    const state = { clock, index: this.#hosts.length, lastUs: 0, causeFrom: '', causeSeq: 0 };
    this.#hosts.push(state);
    return state;
  }

  /**
   * Begins the record of a message's arrival or loss. The message is written as its position in the block, or in full.
   */
  #arrived(kind: number, message: RecordedMessage, atMs: number): HostState {
    const ago = this.#messages.find(message);
    const host = this.#begin(kind, atMs, ago > 0);
    if (ago === 0) this.#message(message, host, atMs);
    else this.#values.uint(ago - 1);
    return host;
  }

  /** Writes a whole message, and returns the number of its type. */
  #message(message: RecordedMessage, host: HostState, atMs: number): number {
    const values = this.#values;
    this.#messages.add(message);
    const { causeFrom, causeSeq, request, stream, place, sentAt, options } = message;
    const hasOptions = options !== undefined;
    const causeIsLast = !hasOptions && causeSeq === host.causeSeq && causeFrom === host.causeFrom;
    const hasNoCause = !hasOptions && causeFrom === '' && causeSeq === 0;
    values.byte(
      (message.role & messageBits.role) |
        (sentAt !== atMs ? messageBits.sentAt : 0) |
        (request !== 0 ? messageBits.request : 0) |
        (stream !== 0 || place !== 0 ? messageBits.stream : 0) |
        (hasOptions ? messageBits.options : 0) |
        (hasNoCause ? messageBits.noCause : causeIsLast ? messageBits.causeIsLast : 0),
    );
    // The sender is usually the receiver or the sender of the last message.
    const from = values.textAgain(message.from === this.#to.text ? this.#to : this.#from, message.from);
    const to = values.textAgain(this.#to, message.to);
    const type = values.textAgain(this.#type, message.type);
    this.#actors[from] = true;
    this.#actors[to] = true;
    values.int(message.seq - this.#nextSeq(from, message.seq));
    if (!hasNoCause && !causeIsLast) {
      values.text(causeFrom);
      values.uint(causeSeq);
    }
    if (sentAt !== atMs) values.float(sentAt);
    if (request !== 0) values.uint(request);
    if (stream !== 0 || place !== 0) {
      values.uint(stream);
      values.uint(place);
    }
    if (hasOptions) this.#options(options);
    values.value(message.body);
    return type;
  }

  #options({ via = [], resends, connection }: SendOptions): void {
    const values = this.#values;
    const carrier = resends === undefined ? 0 : optionBits[resends];
    values.byte(carrier | (connection === undefined ? 0 : optionBits.connection));
    if (connection !== undefined) values.text(connection);
    values.uint(via.length);
    for (const address of via) this.#actor(address);
  }

  #actor(address: string): number {
    const id = this.#values.text(address);
    this.#actors[id] = true;
    return id;
  }

  /** Returns the expected `seq` of the next message from an address, and remembers the present one. */
  #nextSeq(id: number, seq: number): number {
    const last = this.#seqs[id] ?? 0;
    this.#seqs[id] = seq;
    return last + 1;
  }
}

function emptyLastText(): LastText {
  return { text: undefined, id: 0 };
}

function isSame(one: HostClock, other: HostClock): boolean {
  return one.host === other.host && one.baseMs === other.baseMs && one.offsetMs === other.offsetMs;
}

/** The kinds of records that are rare. */
export type RareKind = Exclude<
  TraceRecord['what'],
  'message.sent' | 'message.delivered' | 'message.dropped' | 'timer.fired' | 'actor.stepped'
>;
