/** The view of a listing as a tree, with each message below its cause. */

import { causeId, messageId } from '../../../protocol/message.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { messageOf } from '../../../trace/record-filter.ts';
import type { ListingEntry } from '../entries.ts';
import { formatEntryEvent, formatEntryTime, type LineFormat } from '../entry-line.ts';
import type { Line, ListingOutput } from '../listing-output.ts';
import type { ListingView } from './view.ts';

/** An entry in the tree. */
interface Branch {
  readonly when: Line;
  readonly what: Line;
  readonly branches: Branch[];
}

/** Prints entries as a tree of causes, once all of them are known. */
export class CauseTree implements ListingView {
  readonly #paper: ListingOutput;
  readonly #form: LineFormat;
  /** The last entry of each message or timer, by its id. */
  readonly #branches = new Map<string, Branch>();
  readonly #causeOf: (id: string) => string | undefined;
  #roots: Branch[] = [];

  /** `causeOf` returns the id of the cause of a message or timer, which need not be in the listing. */
  constructor(paper: ListingOutput, form: LineFormat, causeOf: (id: string) => string | undefined) {
    this.#paper = paper;
    this.#form = form;
    this.#causeOf = causeOf;
  }

  add(entry: ListingEntry, detail: string): void {
    const { record } = entry;
    const what = [...formatEntryEvent(entry), detail === '' ? '' : `  ${detail}`];
    const branch = { when: formatEntryTime(entry, this.#form), what, branches: [] };
    const id = idOf(record);
    (this.#nearestListedCause(record, id)?.branches ?? this.#roots).push(branch);
    if (id !== undefined) this.#branches.set(id, branch);
  }

  /** Returns the nearest cause of a record that is in the listing. */
  #nearestListedCause(record: TraceRecord, id: string | undefined): Branch | undefined {
    const message = messageOf(record);
    let cause = id === undefined ? message && causeId(message) : this.#causeOf(id);
    while (cause !== undefined && !this.#branches.has(cause)) cause = this.#causeOf(cause);
    return cause === undefined ? undefined : this.#branches.get(cause);
  }

  flush(): void {
    const waiting = this.#roots.map((branch) => ({ branch, depth: 0 })).reverse();
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const { branch, depth } = next;
      this.#paper.print([...branch.when, '  '.repeat(depth), ...branch.what]);
      for (const one of branch.branches.toReversed()) waiting.push({ branch: one, depth: depth + 1 });
    }
    this.#roots = [];
  }
}

/** Returns the id by which other records name this one as their cause. */
function idOf(record: TraceRecord): string | undefined {
  if (record.what === 'timer.fired') return `${record.address}#${record.seq}`;
  const message = messageOf(record);
  return message === undefined || message.seq === 0 ? undefined : messageId(message);
}
