/** The diagrams of a cluster that is running. Only its latest records are kept. */

import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { IndexedRecord } from '../../replay/walk/record-index.ts';
import { mergedHeader } from '../../trace/format/header.ts';
import type { RecordSequence } from './diagram-source.ts';
import { isFaultInput } from './fault-acts.ts';
import { replayStates } from './replayed-states.ts';
import { RunDiagrams } from './run-diagrams.ts';

/** The most records that are kept. A message has up to three. */
const usualRecordsMax = 300_000;

/** Keeps the records, and has their diagrams. */
export class LiveDiagrams implements RecordSequence {
  readonly diagrams: RunDiagrams;
  readonly #recordsMax: number;
  readonly #records: TraceRecord[] = [];
  /** The position of the first record that is kept. */
  #first = 0;
  /** The time of the last record that was forgotten. */
  #forgottenMs = 0;
  /** The beginning of each host, if that is among the forgotten records. A replay needs its seed. */
  readonly #beginnings = new Map<string, IndexedRecord>();

  /** The records of hosts have no states. Pass their cluster, so that its actors can be replayed. */
  constructor(beginMs: number, cluster?: ClusterSpec, recordsMax = usualRecordsMax) {
    // Each host has its seed and its version in its own records.
    const header =
      cluster && mergedHeader({ level: 'messages', version: '', code: '', epochMs: beginMs, seed: 0, cluster });
    this.#recordsMax = recordsMax;
    this.diagrams = new RunDiagrams({
      records: this,
      beginMs,
      replay: header && ((actors) => replayStates(header, (address) => actors.has(address))),
    });
  }

  get count(): number {
    return this.#first + this.#records.length;
  }

  add(records: readonly TraceRecord[]): void {
    for (const record of records)
      if (record.what !== 'input.entered' || isFaultInput(record)) this.#records.push(record);
    if (this.#records.length <= this.#recordsMax) return;
    for (const record of this.#records.splice(0, this.#records.length - Math.ceil(this.#recordsMax * 0.9))) {
      const position = this.#first++;
      this.#forgottenMs = record.clockMs;
      this.diagrams.learn(record, position);
      if (record.what === 'host.begun') this.#beginnings.set(record.host, { record, position });
    }
  }

  *from(start: number): Generator<IndexedRecord> {
    // Records come and go while the reader pauses.
    const first = Math.max(start, this.#first);
    const records = this.#records.slice(first - this.#first);
    if (start < first) {
      const beginnings = [...this.#beginnings.values()].filter(({ position }) => position >= start);
      yield* [...beginnings, { record: this.#forgotten(), position: first - 1 }];
    }
    for (const [i, record] of records.entries()) yield { record, position: first + i };
  }

  backwards(): TraceRecord[] {
    return this.#records.toReversed();
  }

  /** Stands for the forgotten records. With a `block`, it concerns all hosts. */
  #forgotten(): TraceRecord {
    const atMs = this.#forgottenMs;
    const why = 'the page of a live cluster keeps only the latest ones';
    return { what: 'records.lost', atMs, clockMs: atMs, host: '', count: this.#first, why, block: 0 };
  }
}
