/** A trace in memory: its records are kept as objects, so that it needs no file and is read at once. */

import type { FiredTimer } from '../engine/core/recorder.ts';
import type { RunCheckpoint } from '../engine/input-replay.ts';
import { type RecordedMessage, recordKinds, type TraceRecord } from '../protocol/trace/records.ts';
import { EventRecorder } from './event-recorder.ts';
import type { BlockContent, BlockLimits, BlockTables, BlockWriter, RareKind } from './format/block-writer.ts';
import type { RunHeader } from './format/header.ts';
import { type BlockPlace, bitsOf, IndexBuilder, type TraceIndex } from './format/trace-index.ts';
import type { RecordedSetUp, RunRecording } from './run-recorder.ts';
import { matcherOf, type TraceRange, type TraceRecords } from './trace-range.ts';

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
  'fault.told': [[], ['fault']],
  'host.begun': [[], ['about']],
  'host.ended': [[], ['why']],
  'records.lost': [[], ['count', 'why']],
};
/** Small blocks: a search for one actor looks through all records of each. */
const blockLimits: BlockLimits = { bytesMax: Number.POSITIVE_INFINITY, recordsMax: 4_096 };
/** What a record counts for in the distance of saved states, in bytes. */
const bytesPerRecord = 64;

/** Records a run, and gives its records back. */
export class MemoryTrace implements TraceRecords, RunRecording {
  readonly path = '';
  readonly header: RunHeader;
  readonly recorder: EventRecorder;
  readonly #builder = new IndexBuilder();
  /** The index, until another block is added. */
  #index: TraceIndex | undefined;
  readonly #blocks: (readonly TraceRecord[])[] = [];

  constructor(header: RecordedSetUp, level: 'messages' | 'full' = 'full') {
    this.header = { ...header, level, source: 'run', code: '' };
    const records = new RecordList();
    const clock = { host: '', baseMs: header.epochMs, offsetMs: 0 };
    this.recorder = new EventRecorder(level, clock, (block) => this.#add(block, records.take()), blockLimits, records);
  }

  get index(): TraceIndex {
    this.#index ??= this.#builder.index;
    return this.#index;
  }

  get span(): TraceRecords['span'] {
    const { blocks } = this.index;
    return blocks.length === 0 ? undefined : { fromMs: blocks[0]!.fromMs, toMs: blocks.at(-1)!.toMs };
  }

  recordCheckpoint(mark: RunCheckpoint): void {
    this.recorder.recordCheckpoint(mark);
  }

  /** Ends the recording: the last records can be read, too. */
  close(): void {
    this.recorder.flush();
  }

  *records(range: TraceRange = {}): Generator<TraceRecord> {
    const isWanted = matcherOf(range);
    const { fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY, actors, kinds } = range;
    const bits = kinds === undefined ? -1 : bitsOf(kinds);
    const { index } = this;
    const places = new Set<number>();
    if (actors !== undefined)
      for (const [address, own] of index.actors) if (actors(address)) for (const place of own) places.add(place);
    for (const [place, block] of index.blocks.entries()) {
      if (block.toMs < fromMs || block.fromMs > toMs || (block.kinds & bits) === 0) continue;
      if (actors !== undefined && !places.has(place)) continue;
      for (const record of this.#blocks[place]!) if (isWanted(record)) yield record;
    }
  }

  *recordsIn(blocks: readonly BlockPlace[]): Generator<TraceRecord> {
    for (const { number } of blocks) yield* this.#blocks[number]!;
  }

  #add(block: BlockContent, records: readonly TraceRecord[]): void {
    const number = this.#blocks.length;
    this.#builder.add({ ...block, number, at: number, end: number + 1 }, block);
    this.#blocks.push(records);
    this.#index = undefined;
  }
}

/** Collects the records of a block as objects. */
class RecordList implements Pick<BlockWriter, keyof BlockWriter> {
  #records: TraceRecord[] = [];
  #finished: readonly TraceRecord[] = [];

  get records(): number {
    return this.#records.length;
  }

  get approximateBytes(): number {
    return this.#records.length * bytesPerRecord;
  }

  isFull({ recordsMax }: BlockLimits): boolean {
    return this.#records.length >= recordsMax;
  }

  setClock(): void {}

  sent(message: RecordedMessage, atMs: number): void {
    this.#add(atMs, { what: 'message.sent', message });
  }

  delivered(message: RecordedMessage, receiver: string, atMs: number, isUnordered = false): void {
    this.#add(atMs, { what: 'message.delivered', message, receiver, isUnordered });
  }

  dropped(message: RecordedMessage, receiver: string, why: string, atMs: number): void {
    this.#add(atMs, { what: 'message.dropped', message, receiver, why });
  }

  timerFired(address: string, { name, causeFrom, causeSeq }: FiredTimer, seq: number, atMs: number): void {
    this.#add(atMs, { what: 'timer.fired', address, timer: name, seq, causeFrom, causeSeq });
  }

  stepped(address: string, event: string, isAnswered: boolean, state: unknown, atMs: number): void {
    this.#add(atMs, { what: 'actor.stepped', address, event, isAnswered, state });
  }

  writeRare(what: RareKind, values: readonly unknown[], atMs: number, ...addresses: readonly string[]): void {
    const [addressFields, valueFields] = rareFields[what];
    const fields = [...addressFields, ...valueFields].map((name, i) => [name, [...addresses, ...values][i]]);
    this.#add(atMs, { what, ...Object.fromEntries(fields) });
  }

  writeChangeable(what: RareKind, value: unknown, atMs: number, address?: string): void {
    this.writeRare(what, [structuredClone(value)], atMs, ...(address === undefined ? [] : [address]));
  }

  /** Returns the records of the block that was finished last. */
  take(): readonly TraceRecord[] {
    return this.#finished;
  }

  finishBlock(): BlockContent | undefined {
    const records = this.#records;
    if (records.length === 0) return undefined;
    this.#finished = records;
    this.#records = [];
    const times = records.map(({ clockMs }) => clockMs);
    const span = { fromMs: Math.min(...times), toMs: Math.max(...times) };
    return { bytes: new Uint8Array(), records: records.length, ...span, ...tablesOf(records) };
  }

  #add(atMs: number, fields: object): void {
    this.#records.push({ atMs, clockMs: atMs, host: '', ...fields } as TraceRecord);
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
