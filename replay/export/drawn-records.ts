/** The records that a drawing of a part of a trace needs: that part, and the earlier state that still holds in it. */

import type { EngineInput, RecordedInput } from '../../engine/core/engine-input.ts';
import { CONTROL, REPLY, REQUEST, SYSTEM } from '../../engine/core/envelope.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { messageOf, RecordFilter } from '../../trace/record-filter.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { CausalClock } from './causal-clock.ts';
import type { CausalSelection, ExportSelection } from './export-selection.ts';
import { RecentMap } from './recent-map.ts';

/** Reads these records. The selected types and objects filter only messages. */
export function* drawnRecords(
  reader: Pick<TraceReader, 'records' | 'span' | 'header'>,
  selection: ExportSelection,
  causalSelection: CausalSelection,
): Generator<TraceRecord> {
  const { fromMs = Number.NEGATIVE_INFINITY, toMs, subjects = [] } = selection;
  const subjectFilter = new RecordFilter({ subjects });
  const isCausallySelected = causalSelection.test();
  const isInConversation = conversationFilter(selection);
  const earlier = new EarlierState();
  let isBefore = fromMs > (reader.span?.fromMs ?? 0);
  const clock = reader.header?.source === 'hosts' ? new CausalClock() : undefined;
  for (const recorded of reader.records(toMs === undefined ? {} : { toMs })) {
    const record = clock?.correct(recorded) ?? recorded;
    const isSelected = isCausallySelected(record);
    // Faults and missing records belong to no actor: they concern every selection.
    if (isAboutActor(record) && !subjectFilter.accepts(record)) continue;
    if (record.clockMs < fromMs) {
      earlier.add(record);
      continue;
    }
    if (isBefore) yield* earlier.records();
    isBefore = false;
    const isEvent = messageOf(record) !== undefined || record.what === 'timer.fired';
    if (!isEvent || (isSelected && isInConversation(record))) yield record;
  }
  if (isBefore) yield* earlier.records();
}

function isAboutActor(record: TraceRecord): boolean {
  return 'address' in record || messageOf(record) !== undefined;
}

/** Returns a test for messages that are selected, and for replies to selected requests. */
function conversationFilter(selection: ExportSelection): (record: TraceRecord) => boolean {
  const filter = new RecordFilter(selection);
  const selectedRequests = new RecentMap<string, true>();
  return (record) => {
    const message = messageOf(record);
    if (message === undefined) return true;
    const { role, from, to, request } = message;
    // Hosts send each other control messages (keep-alives of streams, refused connections). Actors never see them.
    if (role === CONTROL) return false;
    if ((role === REPLY || role === SYSTEM) && selectedRequests.get(`${to} ${request}`)) return true;
    if (!filter.accepts(record)) return false;
    if (role === REQUEST) selectedRequests.set(`${from} ${request}`, true);
    return true;
  };
}

/**
 * Returns whether an input can have an effect that lasts. Messages from other hosts, which are nearly all inputs, and
 * those of external actors have none.
 */
function isLastingInput(input: EngineInput): boolean {
  return 'do' in input && input.do !== 'arrive' && input.do !== 'refuse';
}

/** The earlier state that still holds: the running actors, their chart states, and the inputs of the run. */
class EarlierState {
  readonly #spawned = new Map<string, TraceRecord>();
  readonly #states = new Map<string, TraceRecord>();
  readonly #inputs: TraceRecord[] = [];

  add(record: TraceRecord): void {
    switch (record.what) {
      case 'actor.spawned':
        this.#spawned.set(record.address, record);
        break;
      case 'actor.stepped':
        this.#states.set(record.address, record);
        break;
      case 'actor.ended':
        this.#spawned.delete(record.address);
        this.#states.delete(record.address);
        break;
      case 'host.begun':
      case 'fault.told':
        this.#inputs.push(record);
        break;
      case 'input.entered':
        if (isLastingInput((record.input as RecordedInput).deed)) this.#inputs.push(record);
    }
  }

  *records(): Generator<TraceRecord> {
    yield* this.#inputs;
    yield* this.#spawned.values();
    yield* this.#states.values();
  }
}
