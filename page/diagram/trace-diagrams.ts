/** The diagrams of a trace, in a file or in memory. */

import { RecordIndex } from '../../replay/walk/record-index.ts';
import { sharedBits } from '../../replay/walk/replayed-actor.ts';
import type { TraceIndex } from '../../trace/format/trace-index.ts';
import { outlineOf, type TraceOutline } from '../../trace/outline/trace-outline.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';
import type { DiagramSource, RecordSequence } from './diagram-source.ts';
import { replayStates } from './replayed-states.ts';
import { RunDiagrams } from './run-diagrams.ts';
import type { HostOutage } from './run-objects.ts';

/** Opens the diagrams of a trace that has messages. */
export function diagramsOfTrace(trace: TraceRecords, failure?: DiagramSource['failure']): RunDiagrams {
  const { header } = trace;
  const diagrams = new RunDiagrams({
    records: new TraceSequence(trace),
    beginMs: header?.epochMs ?? 0,
    replay: header?.level === 'messages' ? (actors) => replayStates(header, (one) => actors.has(one)) : undefined,
    ...(failure !== undefined && { failure }),
    caveats: header?.leavesOutPackets ? ['Flight recorders keep no packets between pods.'] : [],
  });
  if (header?.source === 'hosts') {
    const outline = outlineOf(trace);
    diagrams.openWith(outline.openingObjects, outagesOf(outline, header.epochMs));
  }
  return diagrams;
}

function outagesOf({ hostFaults, hosts }: TraceOutline, beginMs: number): HostOutage[] {
  return hostFaults.map(({ what, ending, fromMs, absences }) => {
    const topics = absences.flatMap(({ host }) => {
      const { nodes, replicas } = hosts.partOf(host);
      return [...nodes.map((node) => `nodes ${node}`), ...replicas.map((one) => `component ${one.split('.')[1]}`)];
    });
    return { atMs: Math.max(0, fromMs - beginMs), words: [what, ending], topics };
  });
}

class TraceSequence implements RecordSequence {
  readonly #trace: TraceRecords;
  #known: { readonly index: TraceIndex; readonly records: RecordIndex } | undefined;

  constructor(trace: TraceRecords) {
    this.#trace = trace;
  }

  /** A trace in memory gets a new index when it grows. */
  get #records(): RecordIndex {
    const { index } = this.#trace;
    if (this.#known?.index !== index) this.#known = { index, records: new RecordIndex(this.#trace) };
    return this.#known.records;
  }

  get count(): number {
    return this.#records.count;
  }

  from(position: number, actors?: ReadonlySet<string>) {
    if (position >= this.count) return [];
    if (actors === undefined) return this.#records.from(position);
    const blocks = new Set([...actors].flatMap((address) => this.#trace.index.actors.get(address) ?? []));
    return this.#records.from(position, ({ kinds }, block) => blocks.has(block) || (kinds & sharedBits) !== 0);
  }

  *backwards() {
    for (const { record } of this.#records.before(this.count)) yield record;
  }
}
