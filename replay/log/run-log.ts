/** Reads the records of a run, and makes its log: the lines of containers, their calls, and their connections. */

import { messageId } from '../../protocol/message.ts';
import { type OutputNote, outputNote } from '../../protocol/trace/output-notes.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { callsOf } from './calls.ts';
import { ConnectionLog, isContainer } from './connection-log.ts';
import type { Call, ConnectionChange, LogEntry, LoggedLine } from './entries.ts';
import { type ValueOptions, ValueWords } from './value-words.ts';

interface OrderedEntry {
  readonly entry: LogEntry;
  readonly order: number;
}

/** A line as its record has it, and the record of the message or timer that its container was handling. */
interface RawLine extends Pick<LoggedLine, 'atMs' | 'container' | 'stream' | 'text'> {
  readonly order: number;
  readonly isNote: boolean;
  readonly cause: TraceRecord | undefined;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: ESC begins a colour code.
const colourCode = /\x1b\[[\d;]{0,40}m/g;

/** Returns the text of a line as an entry has it. */
export function plainLine(text: string, words: ValueWords): string {
  return words.hide(text.replace(colourCode, '').replace(/\r$/, ''));
}

/** While records come it only keeps references. All decoding waits for `entries`. */
export class RunLog {
  readonly #beginMs: number;
  readonly #words: ValueWords;
  readonly #connections = new ConnectionLog();
  readonly #lines: RawLine[] = [];
  #cause: TraceRecord | undefined;
  #recordCount = 0;
  #endMs = 0;
  #entries: readonly LogEntry[] | undefined;

  /** Secrets must be hidden with the option `hide`: in an entry, a value may be cut or escaped. */
  constructor(beginMs: number, options?: ValueOptions) {
    this.#beginMs = beginMs;
    this.#words = new ValueWords(options);
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    const order = ++this.#recordCount;
    this.#entries = undefined;
    if (atMs > this.#endMs) this.#endMs = atMs;
    if (record.what === 'message.delivered' || record.what === 'timer.fired') this.#cause = record;
    if (record.what === 'line.logged' && record.message === outputNote && isContainer(record.address))
      this.#addLine(record.address, record.fields as OutputNote, atMs, order);
    else if (record.what === 'evidence.reported' && record.evidence.type === 'program.logged') {
      // A program that a shell has started prints its line, so the record before has it too.
      const last = this.#lines.at(-1);
      const isNoted = last?.order === order - 1 && last.isNote && last.text === record.evidence.text;
      if (!isNoted) this.#addLine(record.address, record.evidence, atMs, order);
    } else this.#connections.handleRecord(record, atMs, order);
  }

  #addLine(container: string, line: OutputNote, atMs: number, order: number): void {
    const { stream, text } = line;
    this.#lines.push({ atMs, order, container, stream, text, isNote: !('type' in line), cause: this.#cause });
  }

  /** Returns the entries in order of time, and those of one moment in the order in which they happened. */
  entries(): readonly LogEntry[] {
    if (this.#entries !== undefined) return this.#entries;
    const calls = this.#callEntries();
    this.#entries = [...this.#lineEntries(), ...this.#changeEntries(calls), ...calls]
      .sort((a, b) => a.entry.atMs - b.entry.atMs || Number(isEnd(a)) - Number(isEnd(b)) || a.order - b.order)
      .map(({ entry }) => entry);
    return this.#entries;
  }

  #lineEntries(): readonly OrderedEntry[] {
    return this.#lines.map(({ atMs, order, container, stream, text, cause }) => ({
      entry: { kind: 'line', atMs, id: idOf(cause, container), container, stream, text: plainLine(text, this.#words) },
      order,
    }));
  }

  #changeEntries(calls: readonly OrderedEntry[]): readonly OrderedEntry[] {
    const owed = calls.flatMap(({ entry }) => (entry.kind === 'call' && entry.expectsAnswer ? entry : []));
    const owedByFlow = Map.groupBy(owed, ({ flow }) => flow);
    return this.#connections.changes(this.#endMs).map(({ connection, moment, ...change }) => {
      const entry: ConnectionChange = { kind: 'connection', atMs: moment.atMs, ...connection.ends, ...change };
      return { entry: withOpenCall(entry, owedByFlow.get(entry.flow) ?? []), order: moment.order };
    });
  }

  #callEntries(): readonly OrderedEntry[] {
    return [...this.#connections.connections.values()].flatMap((connection) =>
      callsOf(connection, this.#words, this.#endMs),
    );
  }
}

/** Returns the ID of a message or timer, if this container has handled it. */
function idOf(cause: TraceRecord | undefined, container: string): string | undefined {
  if (cause?.what === 'message.delivered' && cause.receiver === container) return messageId(cause.message);
  if (cause?.what === 'timer.fired' && cause.address === container)
    return messageId({ from: container, seq: cause.seq });
  return undefined;
}

/** A program's output is recorded at the end of its step, though its last words come before its sockets close. */
function isEnd({ entry }: OrderedEntry): boolean {
  return entry.kind === 'connection' && entry.idleMs !== undefined;
}

/** A connection is not idle while the side that ends it knows of a call without an answer. */
function withOpenCall(end: ConnectionChange, calls: readonly Call[]): ConnectionChange {
  const isOpen = ({ atMs, arrivedMs = Infinity, answer }: Call) =>
    end.by === 'server'
      ? arrivedMs <= end.atMs && (answer?.sentMs ?? Infinity) > end.atMs
      : atMs <= end.atMs && (answer?.arrivedMs ?? Infinity) > end.atMs;
  const open = end.idleMs === undefined ? undefined : calls.find(isOpen);
  return open ? { ...end, idleMs: 0, waitedMs: end.atMs - open.atMs } : end;
}
