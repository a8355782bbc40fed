/** Records a run as objects, one by one or in blocks, for readers that need no file. */

import type { FiredTimer, Recorder } from '../engine/core/recorder.ts';
import { type RecordedMessage, recordKinds, type TraceRecord } from '../protocol/trace/records.ts';
import { EventRecorder, type RecordWriter } from './event-recorder.ts';
import type { BlockContent, BlockLimits, BlockTables, RareKind } from './format/block-writer.ts';

/** The fields of the rare records: first those with addresses of actors, then the others. */
const rareFields: Readonly<Record<RareKind, readonly [addresses: readonly string[], values: readonly string[]]>> = {
  'input.entered': [[], ['input']],
  'run.marked': [[], ['mark']],
  'actor.spawned': [
    ['address', 'parent'],
    ['kind', 'incarnation', 'machine', 'isDetached', 'input', 'clocks'],
  ],
  'actor.ended': [
    ['address', 'parent'],
    ['kind', 'reason', 'error'],
  ],
  'disk.written': [['address'], ['operation', 'file', 'records']],
  'disk.found': [['address'], ['files']],
  'clocks.set': [['address'], ['clocks']],
  'actor.saved': [['address'], ['state']],
  'line.logged': [['address'], ['level', 'message', 'fields']],
  'evidence.reported': [['address'], ['evidence']],
  'fault.told': [[], ['fault']],
  'host.begun': [[], ['about']],
  'host.ended': [[], ['why']],
  'records.lost': [[], ['count', 'why']],
};
/** Small blocks: a search for one actor looks through all records of each. */
const blockLimits: BlockLimits = { bytesMax: Number.POSITIVE_INFINITY, recordsMax: 4_096 };
/** What a record counts for in the distance of saved states, in bytes. */
const bytesPerRecord = 64;

/**
 * Returns a recorder that hands over each record of the level `messages` at once. It saves no states of actors: a reader
 * that sees a run from its start needs none.
 */
export function followRecords(epochMs: number, handle: (record: TraceRecord) => void): Recorder {
  const clock = { host: '', baseMs: epochMs, offsetMs: 0 };
  const limits = { ...blockLimits, savesStates: false };
  return new EventRecorder('messages', clock, () => {}, limits, new RecordMaker(handle));
}

/** Returns a recorder of the level `full` that hands over each full block, and the last one at its `flush`. */
export function streamRecords(
  epochMs: number,
  handle: (records: readonly TraceRecord[], block: BlockContent) => void,
): EventRecorder {
  const records = new RecordList();
  const clock = { host: '', baseMs: epochMs, offsetMs: 0 };
  return new EventRecorder('full', clock, (block) => handle(records.take(), block), blockLimits, records);
}

/** Makes an object of each record, and keeps none. The frequent kinds are plain literals, which is much faster. */
class RecordMaker implements RecordWriter {
  readonly #handle: (record: TraceRecord) => void;

  constructor(handle: (record: TraceRecord) => void) {
    this.#handle = handle;
  }

  get records(): number {
    return 0;
  }

  get approximateBytes(): number {
    return this.records * bytesPerRecord;
  }

  isFull({ recordsMax }: BlockLimits): boolean {
    return this.records >= recordsMax;
  }

  setClock(): void {}

  sent(message: RecordedMessage, atMs: number): void {
    this.#handle({ atMs, clockMs: atMs, host: '', what: 'message.sent', message });
  }

  delivered(message: RecordedMessage, receiver: string, atMs: number, isUnordered = false): void {
    this.#handle({ atMs, clockMs: atMs, host: '', what: 'message.delivered', message, receiver, isUnordered });
  }

  dropped(message: RecordedMessage, receiver: string, why: string, atMs: number): void {
    this.#handle({ atMs, clockMs: atMs, host: '', what: 'message.dropped', message, receiver, why });
  }

  timerFired(address: string, { name: timer, causeFrom, causeSeq }: FiredTimer, seq: number, atMs: number): void {
    this.#handle({ atMs, clockMs: atMs, host: '', what: 'timer.fired', address, timer, seq, causeFrom, causeSeq });
  }

  stepped(address: string, event: string, isAnswered: boolean, state: unknown, atMs: number): void {
    this.#handle({ atMs, clockMs: atMs, host: '', what: 'actor.stepped', address, event, isAnswered, state });
  }

  writeRare(what: RareKind, values: readonly unknown[], atMs: number, ...addresses: readonly string[]): void {
    const [addressFields, valueFields] = rareFields[what];
    const record: Record<string, unknown> = { atMs, clockMs: atMs, host: '', what };
    for (const [i, name] of addressFields.entries()) record[name] = addresses[i];
    for (const [i, name] of valueFields.entries()) record[name] = values[i];
    this.#handle(record as unknown as TraceRecord);
  }

  writeChangeable(what: RareKind, value: unknown, atMs: number, address?: string): void {
    this.writeRare(what, [structuredClone(value)], atMs, ...(address === undefined ? [] : [address]));
  }

  finishBlock(): BlockContent | undefined {
    return undefined;
  }
}

/** Collects the records of a block. */
class RecordList extends RecordMaker {
  readonly #records: TraceRecord[];
  #finished: readonly TraceRecord[] = [];

  constructor() {
    const records: TraceRecord[] = [];
    super((record) => records.push(record));
    this.#records = records;
  }

  override get records(): number {
    return this.#records.length;
  }

  /** Returns the records of the block that was finished last. */
  take(): readonly TraceRecord[] {
    return this.#finished;
  }

  override finishBlock(): BlockContent | undefined {
    const records = this.#records.splice(0);
    if (records.length === 0) return undefined;
    this.#finished = records;
    const times = records.map(({ clockMs }) => clockMs);
    const span = { fromMs: Math.min(...times), toMs: Math.max(...times) };
    return { bytes: new Uint8Array(), records: records.length, ...span, ...tablesOf(records) };
  }
}

function tablesOf(records: readonly TraceRecord[]): BlockTables {
  const actors = new Set<string>();
  const saved: string[] = [];
  const types = new Map<string, number>();
  const kinds = new Map<string, number>();
  for (const record of records) {
    kinds.set(record.what, (kinds.get(record.what) ?? 0) + 1);
    if ('address' in record) actors.add(record.address);
    if ('receiver' in record) actors.add(record.receiver);
    if (record.what === 'actor.saved') saved.push(record.address);
    if (!('message' in record) || typeof record.message === 'string') continue;
    const { from, to, type, options } = record.message;
    for (const address of [from, to, ...(options?.via ?? [])]) actors.add(address);
    if (record.what === 'message.sent') types.set(type, (types.get(type) ?? 0) + 1);
  }
  return {
    hosts: [{ host: '', baseMs: 0, offsetMs: 0 }],
    actors: [...actors],
    saved,
    types: [...types],
    kinds: recordKinds.map((kind) => kinds.get(kind) ?? 0),
  };
}
