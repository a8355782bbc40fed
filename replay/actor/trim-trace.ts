/**
 * Cuts off the beginning of a merged trace. Its actors are replayed up to the cut, and the new trace opens with their
 * states at that moment, as if the recording had begun there.
 */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { HostStarted, LineLogged, RecordsLost, TraceRecord } from '../../protocol/trace/records.ts';
import { StandingFaults } from '../../trace/flight/standing-faults.ts';
import { BlockWriter } from '../../trace/format/block-writer.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { writeRecord } from '../../trace/format/write-record.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { leftOutLine } from '../../trace/left-out.ts';
import { TraceFile } from '../../trace/trace-file.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { fileBlocks } from '../../trace/trace-recorder.ts';
import { TraceReplay } from './replay.ts';

/** The opening records are this many ms older than the trace, so that at its first moment all of them have happened. */
const openingMs = 0.001;

/** A host at the cut. */
interface HostAtCut {
  readonly begun: HostStarted;
  readonly faults: StandingFaults;
  /** The kinds of its living actors, by address. */
  readonly actors: Map<string, string>;
  /** By address: the lines that say why the states of some are unknown. */
  readonly leftOut: Map<string, LineLogged>;
}

/**
 * Writes a trace from `fromMs` on, in ms since the Unix epoch. Returns false, and writes nothing, where an actor does not
 * behave as recorded before that, as in a trace of another version: its state would be a guess.
 *
 * @throws Error of the system
 */
export function trimTrace(reader: TraceReader, header: TraceHeader, fromMs: number, path: string): boolean {
  const start = new TraceStart(header);
  const records = reader.records();
  let next = records.next();
  for (; !next.done && isBefore(next.value, fromMs) && start.isExact; next = records.next()) start.handle(next.value);
  const opening = start.recordsAt(fromMs);
  if (!start.isExact) return false;
  const file = new TraceFile(path, { ...header, epochMs: fromMs });
  const writer = new BlockWriter({ host: '', baseMs: fromMs, offsetMs: 0 });
  const finishBlock = () => {
    const block = writer.finishBlock();
    if (block !== undefined) file.add(block);
  };
  const write = (record: TraceRecord) => {
    const { host, atMs, clockMs } = record;
    if (record.what === 'host.begun') bases.set(host, record.about.epochMs);
    writer.setClock({ host, baseMs: bases.get(host) ?? fromMs, offsetMs: atMs - clockMs });
    writeRecord(writer, record);
    if (writer.isFull(fileBlocks)) finishBlock();
  };
  const bases = new Map<string, number>();
  for (const record of opening) write(record);
  for (; !next.done; next = records.next()) write(next.value);
  finishBlock();
  file.close();
  return true;
}

/** Returns whether a record is cut off. A host that starts exactly at the cut still belongs to the opening. */
function isBefore({ what, clockMs }: TraceRecord, fromMs: number): boolean {
  return (
    clockMs < fromMs ||
    (clockMs === fromMs && (what === 'host.begun' || what === 'actor.saved' || what === 'records.lost'))
  );
}

/** Follows the records before a cut. */
class TraceStart {
  /** Whether all actors have behaved as recorded. */
  isExact = true;
  readonly #replay: TraceReplay;
  readonly #hosts = new Map<string, HostAtCut>();
  /** By host: the last gap that still matters at the cut. */
  readonly #gaps = new Map<string, RecordsLost>();

  constructor(header: TraceHeader) {
    const onDifference = () => {
      this.isExact = false;
    };
    this.#replay = new TraceReplay(header, () => true, { onDifference });
  }

  handle(record: TraceRecord): void {
    this.#replay.handleRecord(record);
    const host = this.#hosts.get(record.host);
    switch (record.what) {
      case 'host.begun':
        this.#hosts.set(record.host, {
          begun: record,
          faults: new StandingFaults(),
          leftOut: new Map(),
          actors: new Map(record.about.actors),
        });
        // A gap right before the states says that some of them are missing.
        if (this.#gaps.get(record.host)?.atMs !== record.atMs) this.#gaps.delete(record.host);
        return;
      case 'records.lost':
        this.#gaps.set(record.host, record.why === lossReasons.killed ? { ...record, why: lossReasons.dead } : record);
        // After a damaged block, the host's records go on.
        if (record.count < 0) this.#hosts.delete(record.host);
        return;
      case 'host.ended':
        this.#hosts.delete(record.host);
        return;
      case 'input.entered':
        host?.faults.handleInput(record.input as RecordedInput, record.atMs);
        return;
      case 'line.logged':
        if (record.message === leftOutLine) host?.leftOut.set(record.address, record);
        return;
      case 'actor.spawned':
        host?.actors.set(record.address, record.kind);
        return;
      case 'actor.ended':
        host?.actors.delete(record.address);
    }
  }

  /** Returns the records that open a trace at a time. */
  recordsAt(fromMs: number): TraceRecord[] {
    this.#replay.finish();
    // The answers that follow would not match the requests in such an actor's state.
    if ([...this.#replay.replayers.values()].some((one) => one.actor && one.isRenumbered)) this.isExact = false;
    const timeOf = ({ host, atMs, clockMs }: TraceRecord, ms: number) => ({
      host,
      atMs: ms + (atMs - clockMs),
      clockMs: ms,
    });
    const gapOf = (gap: RecordsLost | undefined, ms: number) =>
      gap ? [{ ...gap, ...timeOf(gap, ms), count: -1 }] : [];
    const hosts = [...this.#hosts.values()].flatMap(({ begun, faults, actors, leftOut }): TraceRecord[] => {
      const when = timeOf(begun, fromMs - openingMs);
      const states = [...actors.keys()].flatMap((address): TraceRecord[] => {
        const actor = this.#replay.replayers.get(address)?.actor;
        if (actor?.chartState !== undefined) return [{ what: 'actor.saved', address, state: actor.save(), ...when }];
        const line = leftOut.get(address);
        return line === undefined ? [] : [{ ...line, ...when }];
      });
      const about = { ...begun.about, actors: [...actors] };
      const gap = gapOf(this.#gaps.get(begun.host), when.clockMs);
      return [...gap, { what: 'host.begun', about, ...when }, ...faults.recordsAt(when), ...states];
    });
    const gone = [...this.#gaps.values()].filter(({ host }) => !this.#hosts.has(host));
    return [...hosts, ...gone.flatMap((gap) => gapOf(gap, fromMs))];
  }
}
