/** The view of a listing as a sequence diagram: a column for each component, and an arrow for each message. */

import type { RecordedInput } from '../../../engine/core/engine-input.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { messageOf } from '../../../trace/record-filter.ts';
import type { ListingEntry } from '../entries.ts';
import { formatEntryEvent, formatEntryTime, type LineFormat } from '../entry-line.ts';
import { type Lanes, laneHeader, laneWidth } from '../lanes.ts';
import { type Line, type ListingOutput, plainText } from '../listing-output.ts';
import type { ListingView } from './view.ts';

/** Entries that are read before the columns are chosen. */
const lookaheadMax = 2000;
/** On a terminal, the names of the columns are repeated after this many lines. */
const headInterval = 50;
/** Characters that are reserved for the text of a line. */
const textMin = 44;

/** Prints entries as a sequence diagram, a line for each. */
export class SequenceDiagram implements ListingView {
  readonly #paper: ListingOutput;
  readonly #form: LineFormat;
  readonly #isChosen: boolean;
  #lanes: Lanes;
  /** The width of each column; 0 until the columns are chosen. */
  #width = 0;
  #count = 0;
  #head: Line[] = [];
  #pending: [ListingEntry, string][] = [];
  #lines = 0;

  /** With `isChosen`, messages between addresses that are in none of the named columns are left out. */
  constructor(paper: ListingOutput, form: LineFormat, lanes: Lanes, isChosen: boolean) {
    this.#paper = paper;
    this.#form = form;
    this.#lanes = lanes;
    this.#isChosen = isChosen;
  }

  add(entry: ListingEntry, detail: string): void {
    const ends = participants(entry.record);
    if (this.#isChosen && ends.length > 0 && ends.every((address) => this.#lanes.isInOthers(address))) return;
    if (this.#width > 0) {
      this.#print(entry, detail);
      return;
    }
    this.#pending.push([entry, detail]);
    if (this.#pending.length >= lookaheadMax) this.flush();
  }

  flush(): void {
    const [first] = this.#pending;
    if (first === undefined) return;
    this.#chooseColumns(plainText(formatEntryTime(first[0], this.#form)).length);
    for (const [entry, detail] of this.#pending) this.#print(entry, detail);
    this.#pending = [];
  }

  /** Chooses the columns that are needed, and makes them as wide as the room beside time and text allows. */
  #chooseColumns(timeWidth: number): void {
    this.#lanes = this.#lanes.neededFor(this.#pending.flatMap(([{ record }]) => participants(record)));
    const { names } = this.#lanes;
    this.#count = names.length;
    this.#width = laneWidth(names, this.#paper.columns - timeWidth - textMin);
    this.#head = laneHeader(names, this.#width).map((line) => [' '.repeat(timeWidth), ['bold', line]]);
  }

  #print(entry: ListingEntry, detail: string): void {
    const every = this.#paper.isTerminal ? headInterval : Number.POSITIVE_INFINITY;
    if (this.#lines++ % every === 0) for (const line of this.#head) this.#paper.print(line);
    const arrow = this.#arrowOf(entry.record);
    // The arrow already shows sender and receiver. Their addresses come last, where a terminal may cut them.
    const [what = '', ...who] = formatEntryEvent(entry);
    this.#paper.print([...formatEntryTime(entry, this.#form), arrow, what, detail === '' ? '' : `  ${detail}`, ...who]);
  }

  /** Draws the columns as vertical lines, and a message as an arrow between two of them. */
  #arrowOf(record: TraceRecord): string {
    const cells = Array.from({ length: this.#count * this.#width }, (_, at): string =>
      at % this.#width === 0 ? '│' : ' ',
    );
    const [from, to] = participants(record).map((address) => this.#lanes.indexOf(address) * this.#width);
    if (from === undefined) return cells.join('');
    cells[from] = '●';
    if (to === undefined || to === from) return cells.join('');
    const step = to > from ? 1 : -1;
    for (let at = from + step; at !== to; at += step) cells[at] = '─';
    cells[to] = record.what === 'message.delivered' ? (step > 0 ? '▶' : '◀') : '×';
    return cells.join('');
  }
}

/** Returns the sender and receiver of a message; for any other record the actor it is about. */
function participants(record: TraceRecord): string[] {
  const message = messageOf(record);
  if (record.what === 'input.entered') {
    const { deed } = record.input as RecordedInput;
    return 'by' in deed ? [deed.by] : [];
  }
  if (message === undefined) return 'address' in record ? [record.address] : [];
  return [message.from, 'receiver' in record ? record.receiver : message.to];
}
