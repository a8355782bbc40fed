/** The lines of `troupe trace logs` as entries of a listing, so that `troupe trace grep` searches them. */

import { outputNote } from '../../../protocol/trace/output-notes.ts';
import type { LineLogged } from '../../../protocol/trace/records.ts';
import type { LogItem } from '../../../replay/log/trace-log.ts';
import { RecordFilter, type RecordQuery } from '../../../trace/record-filter.ts';
import type { TraceReader } from '../../../trace/trace-reader.ts';
import type { ListingEntry } from '../entries.ts';
import { addressesOf, NamedLog } from './named-log.ts';

type Batches = Iterable<readonly ListingEntry[]> | AsyncIterable<readonly ListingEntry[]>;

/** Values are searched whole. Of a longer line, the search shows the part around the match. */
const shownLengthMax = 400;

export interface SearchedLog {
  /** What the log lacks. */
  readonly notes: readonly string[];
  /** Puts the lines between the entries of records, by their times. */
  mergeWith(batches: Batches): AsyncIterable<readonly ListingEntry[]>;
}

/** Returns undefined for a trace that has no log, unless only that is searched. @throws TraceError */
export function searchedLog(
  reader: TraceReader,
  query: RecordQuery,
  logs: 'also' | 'only',
  showsSecrets: boolean,
): SearchedLog | undefined {
  if (logs === 'also' && (reader.header?.level ?? 'inputs') === 'inputs') return undefined;
  const log = new NamedLog(reader, { isUncut: true, showsSecrets });
  const filter = new RecordFilter(query);
  const entries = log.items.flatMap((item): ListingEntry[] => {
    // The records have the events in other words.
    if (logs === 'also' && item.kind !== 'line' && !('flow' in item)) return [];
    const record = recordsOf(item, reader.beginMs).find((one) => filter.accepts(one));
    if (record === undefined) return [];
    const [head = '', text = ''] = log.textOf(item).split(/ {2}(.*)/s);
    return [{ record, logged: { head, text, json: () => log.jsonOf(item) } }];
  });
  return { notes: log.notes(), mergeWith: (batches) => merge(batches, entries) };
}

export function shortText(text: string): string {
  return text.length > shownLengthMax ? `${text.slice(0, shownLengthMax).toWellFormed()}…` : text;
}

/** Returns a record at the time of an item for each actor that it is about, for the filters. */
function recordsOf(item: LogItem, beginMs: number): readonly LineLogged[] {
  const atMs = beginMs + item.atMs;
  const addresses = addressesOf(item);
  return (addresses.length === 0 ? [''] : addresses).map((address) => ({
    what: 'line.logged',
    atMs,
    clockMs: atMs,
    host: '',
    address,
    level: 'info',
    message: '',
    fields: undefined,
  }));
}

async function* merge(batches: Batches, lines: readonly ListingEntry[]): AsyncIterable<readonly ListingEntry[]> {
  let next = 0;
  for await (const batch of batches) {
    const merged: ListingEntry[] = [];
    for (const entry of batch) {
      const { record } = entry;
      while ((lines[next]?.record.clockMs ?? Infinity) < record.clockMs) merged.push(lines[next++] as ListingEntry);
      // The log has this line.
      if (record.what !== 'line.logged' || record.message !== outputNote) merged.push(entry);
    }
    yield merged;
  }
  yield lines.slice(next);
}
