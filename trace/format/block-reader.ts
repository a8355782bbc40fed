/** Reads the records of a block. */

import type { Evidence } from '../../protocol/evidence.ts';
import type { SendOptions } from '../../protocol/message.ts';
import {
  type HostDescription,
  type LineLogged,
  type RecordedMessage,
  recordKinds,
  type TraceRecord,
} from '../../protocol/trace/records.ts';
import type { BlockTables, HostClock } from './block-writer.ts';
import { deliveryBits, messageBits, optionBits, recordBits } from './layout.ts';
import { evidenceOfLine } from './logged-evidence.ts';
import {
  decodeTables,
  isNumber,
  isShapes,
  isText,
  isTexts,
  listOf,
  recordOf,
  type TypeGuard,
  tupleOf,
} from './tables.ts';
import { MalformedError, ValueReader } from './value-reader.ts';

/** More records than any writer puts into a block: it ends one at 16,384, or a little later. */
const recordsMax = 20_000;

/** More addresses than any message passes on its way: packets are dropped after 16 nodes. */
const addressesMax = 1_000;

interface HostState {
  readonly clock: HostClock;
  lastUs: number;
  causeFrom: string;
  causeSeq: number;
}

/** The time and host of a record, which all records have. */
type RecordOrigin = Pick<TraceRecord, 'atMs' | 'clockMs' | 'host'>;
/** The fields of a record without those. */
type Fields<T> = T extends TraceRecord ? Omit<T, keyof RecordOrigin> : never;

const areTables = tupleOf(
  isTexts,
  isShapes,
  recordOf<BlockTables>({
    hosts: listOf(recordOf<HostClock>({ host: isText, baseMs: isNumber, offsetMs: isNumber })),
    actors: isTexts,
    saved: isTexts,
    types: listOf(tupleOf(isText, isNumber)),
    kinds: listOf(isNumber),
  }),
);

const isInput = recordOf({ atUs: isNumber, deed: recordOf({}) });
const isEvidence = recordOf({ type: isText });
const isHost = recordOf({ version: isText, epochMs: isNumber, actors: listOf(tupleOf(isText, isText)) });

/** Reads the tables that a block has beside its records. @throws MalformedError */
export function readTables(content: Buffer): BlockTables {
  return openBlock(content).tables;
}

/** Reads the records of a block one by one, in their order. @throws MalformedError where the block is damaged */
export function* readRecords(content: Buffer, Values = ValueReader): Generator<TraceRecord> {
  const { values, tables } = openBlock(content, Values);
  const reader = new BlockReader(values, tables.hosts);
  for (let records = 0; !values.isAtEnd; records++) {
    if (records === recordsMax) throw new MalformedError('a block has too many records');
    yield reader.next();
  }
}

function openBlock(content: Buffer, Values = ValueReader): { values: ValueReader; tables: BlockTables } {
  const end = content.length < 4 ? Number.NaN : 4 + content.readUInt32LE(0);
  if (!(end <= content.length)) throw new MalformedError('a block is shorter than its declared length');
  const [texts, shapes, tables] = decodeTables(content.subarray(end), areTables);
  return { values: new Values(content.subarray(4, end), texts, shapes), tables };
}

function migrateLine(line: Fields<LineLogged>): Fields<TraceRecord> {
  const evidence = evidenceOfLine(line.address, line.message, line.fields);
  return evidence === undefined ? line : { what: 'evidence.reported', address: line.address, evidence };
}

class BlockReader {
  readonly #values: ValueReader;
  readonly #hosts: HostState[];
  #host = 0;
  readonly #messages: RecordedMessage[] = [];
  readonly #seqs = new Map<string, number>();

  constructor(values: ValueReader, hosts: readonly HostClock[]) {
    this.#values = values;
    this.#hosts = hosts.map((clock) => ({ clock, lastUs: 0, causeFrom: '', causeSeq: 0 }));
  }

  next(): TraceRecord {
    const values = this.#values;
    const first = values.byte();
    const what = recordKinds[first & recordBits.kind];
    if (what === undefined) throw new MalformedError(`unknown record tag ${first}`);
    if (first & recordBits.host) this.#host = values.uint();
    const host = this.#hosts[this.#host];
    if (host === undefined) throw new MalformedError('a record refers to a host that is not in its block');
    const atMs = this.#time(host, (first & recordBits.exactTime) !== 0);
    const clockMs = atMs - host.clock.offsetMs;
    return this.#record(what, (first & recordBits.known) !== 0, host, { atMs, clockMs, host: host.clock.host });
  }

  #time(host: HostState, isExact: boolean): number {
    if (isExact) return this.#values.float();
    host.lastUs += this.#values.int();
    return host.clock.baseMs + host.lastUs / 1000;
  }

  /** Reads the fields of a record. The frequent kinds are written as plain literals, which is much faster. */
  #record(what: TraceRecord['what'], isKnown: boolean, state: HostState, place: RecordOrigin): TraceRecord {
    const { atMs, clockMs, host } = place;
    switch (what) {
      case 'message.sent':
        return { atMs, clockMs, host, what, message: this.#message(state, atMs) };
      case 'message.delivered': {
        const message = this.#arrived(isKnown, state, atMs);
        const bits = this.#values.byte();
        const receiver = bits & deliveryBits.receiver ? this.#values.text() : message.to;
        state.causeFrom = message.seq > 0 ? message.from : message.causeFrom;
        state.causeSeq = message.seq > 0 ? message.seq : message.causeSeq;
        return { atMs, clockMs, host, what, message, receiver, isUnordered: (bits & deliveryBits.unordered) !== 0 };
      }
      case 'message.dropped': {
        const message = this.#arrived(isKnown, state, atMs);
        return { atMs, clockMs, host, what, message, receiver: this.#values.text(), why: this.#values.text() };
      }
      case 'timer.fired': {
        const address = this.#values.text();
        const seq = this.#seq(address);
        state.causeFrom = address;
        state.causeSeq = seq;
        const timer = this.#values.text();
        const causeFrom = this.#values.text();
        const causeSeq = causeFrom === '' ? 0 : this.#values.uint();
        return { atMs, clockMs, host, what, address, timer, seq, causeFrom, causeSeq };
      }
      default:
        return Object.assign(place, this.#rare(what)) as TraceRecord;
    }
  }

  #rare(what: TraceRecord['what']): Fields<TraceRecord> {
    const values = this.#values;
    const value = <T>() => values.value() as T;
    switch (what) {
      case 'actor.stepped':
        return {
          what,
          address: values.text(),
          event: values.text(),
          isAnswered: values.byte() === 1,
          state: value(),
        };
      case 'input.entered':
        return { what, input: this.#valueOf(isInput) };
      case 'run.marked':
        return { what, mark: value() };
      case 'actor.spawned':
        return {
          what,
          address: values.text(),
          parent: values.text(),
          kind: value(),
          incarnation: value(),
          machine: value(),
          isDetached: value(),
          input: value(),
          clocks: value(),
        };
      case 'actor.ended':
        return { what, address: values.text(), parent: values.text(), kind: value(), reason: value(), error: value() };
      case 'disk.written':
        return { what, address: values.text(), operation: value(), file: value(), records: value() };
      case 'disk.found':
        return { what, address: values.text(), files: value() };
      case 'clocks.set':
        return { what, address: values.text(), clocks: value() };
      case 'actor.saved':
        return { what, address: values.text(), state: value() };
      case 'line.logged':
        return migrateLine({ what, address: values.text(), level: value(), message: value(), fields: value() });
      case 'evidence.reported':
        return { what, address: values.text(), evidence: this.#valueOf(isEvidence) as Evidence };
      case 'fault.told':
        return { what, fault: value() };
      case 'host.begun':
        return { what, about: this.#valueOf(isHost) as unknown as HostDescription };
      case 'host.ended':
        return { what, why: value() };
      case 'records.lost':
        return { what, count: value(), why: value() };
      default:
        throw new MalformedError(`unknown rare record type ${what}`);
    }
  }

  /** Reads a value that must have a form. */
  #valueOf<T>(hasForm: TypeGuard<T>): T {
    const value = this.#values.value();
    if (!hasForm(value)) throw new MalformedError('a record is malformed');
    return value;
  }

  #arrived(isKnown: boolean, host: HostState, atMs: number): RecordedMessage {
    if (!isKnown) return this.#message(host, atMs);
    const message = this.#messages[this.#messages.length - 1 - this.#values.uint()];
    if (message === undefined) throw new MalformedError('a message refers to one that is not in its block');
    return message;
  }

  #message(host: HostState, atMs: number): RecordedMessage {
    const values = this.#values;
    const bits = values.byte();
    const from = values.text();
    const to = values.text();
    const type = values.text();
    const seq = this.#seq(from);
    const hasOptions = (bits & messageBits.options) === messageBits.options;
    let { causeFrom, causeSeq } = host;
    if (hasOptions) {
      causeFrom = values.text();
      causeSeq = values.uint();
    } else if (bits & messageBits.noCause) {
      causeFrom = '';
      causeSeq = 0;
    } else if (!(bits & messageBits.causeIsLast)) {
      causeFrom = values.text();
      causeSeq = values.uint();
    }
    const sentAt = bits & messageBits.sentAt ? values.float() : atMs;
    const request = bits & messageBits.request ? values.uint() : 0;
    const [stream, place] = bits & messageBits.stream ? [values.uint(), values.uint()] : [0, 0];
    const role = bits & messageBits.role;
    const options = hasOptions ? this.#options() : undefined;
    const body = values.value();
    const message = { type, body, from, to, seq, causeFrom, causeSeq, sentAt, request, stream, place, role, options };
    this.#messages.push(message);
    return message;
  }

  #options(): SendOptions {
    const values = this.#values;
    const bits = values.byte();
    const options: SendOptions = {};
    if (bits & (optionBits.data | optionBits.opening)) options.resends = bits & optionBits.data ? 'data' : 'opening';
    if (bits & optionBits.connection) options.connection = values.text();
    const count = values.uint();
    if (count > addressesMax) throw new MalformedError('a message is routed through too many addresses');
    if (count > 0) options.via = Array.from({ length: count }, () => values.text());
    return options;
  }

  #seq(address: string): number {
    const seq = (this.#seqs.get(address) ?? 0) + 1 + this.#values.int();
    this.#seqs.set(address, seq);
    return seq;
  }
}
