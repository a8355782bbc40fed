/** The log of a trace with its names, as `troupe trace logs` and `troupe trace grep` print it. */

import { ActorNames } from '../../../replay/actor-names.ts';
import { describeEntry } from '../../../replay/log/entry-words.ts';
import { type LogItem, readTraceLog, type TraceLog, type TraceLogOptions } from '../../../replay/log/trace-log.ts';
import { describeRerun } from '../../../replay/rerun/other-troupe.ts';
import { headerOf } from '../../../replay/rerun/recorded-run.ts';
import { outlineOf } from '../../../trace/outline/trace-outline.ts';
import type { TraceReader } from '../../../trace/trace-reader.ts';
import type { StyledText, TextStyle } from '../listing-output.ts';
import { LogNames } from './log-names.ts';

/** The most containers that a note names. */
const namedMax = 5;

export class NamedLog {
  readonly names: LogNames;
  readonly #reader: TraceReader;
  readonly #log: TraceLog;

  /** @throws TraceError if the trace has only inputs */
  constructor(reader: TraceReader, options: Omit<TraceLogOptions, 'onRecord'>) {
    const names = new LogNames(ActorNames.of(reader));
    for (const { value } of outlineOf(reader).openingObjects) names.addObject(value);
    this.names = names;
    this.#reader = reader;
    this.#log = readTraceLog(reader, { ...options, onRecord: (record) => names.handleRecord(record) });
  }

  get items(): readonly LogItem[] {
    return this.#log.items;
  }

  /** Returns the line of an item, without its time. */
  textOf(item: LogItem): string {
    const { nameOf, nameOfIp } = this.names;
    if (item.kind === 'line' || item.kind === 'call' || item.kind === 'connection')
      return describeEntry(item, nameOf, nameOfIp);
    return item.container === undefined ? `== ${item.kind}: ${item.text}` : `== ${nameOf(item.container)} ${item.text}`;
  }

  jsonOf(item: LogItem): string {
    return JSON.stringify({ ...item, line: this.textOf(item) });
  }

  /** Says of which containers lines are missing, among those that are shown. */
  notes(isShown: (address: string) => boolean = () => true): readonly string[] {
    const header = headerOf(this.#reader);
    const unrecorded = this.#listed(this.#log.unrecorded.filter(isShown));
    const incomplete = this.#listed(this.#log.incomplete.filter(isShown));
    const fix = header.source === 'run' ? `: ${describeRerun(this.#reader.path, header, 'messages')}` : '';
    return [
      ...(unrecorded === '' ? [] : [`this trace has no output of the programs in ${unrecorded}${fix}`]),
      ...(incomplete === '' ? [] : [`some lines of ${incomplete} are missing: they cannot be rebuilt from this trace`]),
    ];
  }

  #listed(containers: readonly string[]): string {
    const more = containers.length > namedMax ? ` and ${containers.length - namedMax} more` : '';
    return containers.slice(0, namedMax).map(this.names.nameOf).join(', ') + more;
  }
}

/** Returns the actors that an item is about; none for a fault or a step. */
export function addressesOf(item: LogItem): readonly string[] {
  const addresses = 'flow' in item ? [item.client, item.server] : [item.container];
  return addresses.filter((address) => address !== undefined);
}

/** Gives a text the colour of its item. */
export function styledAs(item: LogItem, text: string): StyledText {
  const style = styleOf(item);
  return style === undefined ? text : [style, text];
}

function styleOf(item: LogItem): TextStyle | undefined {
  if (item.kind === 'line') return undefined;
  if (item.kind === 'call') return (item.answer?.isError ?? item.expectsAnswer) ? 'red' : 'cyan';
  if (item.kind === 'connection') return item.change === 'opened' || item.change === 'closed' ? 'dim' : 'red';
  return 'yellow';
}
