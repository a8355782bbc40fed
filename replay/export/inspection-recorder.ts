/** Observes a run, and reports what its selected actors do as XState's inspection events, without the values of Secrets. */

import type { Recorder } from '../../engine/core/recorder.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { RecordFilter } from '../../trace/record-filter.ts';
import { SecretMask } from '../../trace/secret-mask.ts';
import { InspectionEvents } from './inspection-events.ts';

/** Takes the events of a run as JSON. */
export interface InspectionSink {
  /** False once it takes no more events. */
  readonly isOpen: boolean;
  send(json: string): void;
}

/** Returns a recorder, which must see the run from its first actor on. `subjects` selects actors; empty for all. */
export function inspectionRecorder(subjects: readonly string[], sink: InspectionSink): Recorder {
  const filter = new RecordFilter({ subjects });
  const definitions = new Map<string, ActorDefinition | undefined>();
  const mask = new SecretMask();
  const events = new InspectionEvents(
    (kind) => definitions.get(kind),
    (event) => sink.send(asJson(mask.hide(event))),
  );
  const add = (record: TraceRecord) => {
    if (!sink.isOpen) return;
    mask.handleRecord(record);
    if (filter.accepts(record)) events.add(record);
  };
  const at = (atMs: number) => ({ atMs, clockMs: atMs, host: '' });
  return {
    spawned: (actor, atMs, definition) => {
      definitions.set(actor.kind, definition);
      add({ what: 'actor.spawned', ...actor, clocks: undefined, ...at(atMs) });
    },
    delivered: (envelope, receiver, atMs) => {
      const message = envelope as unknown as RecordedMessage;
      add({ what: 'message.delivered', message, receiver, isUnordered: false, ...at(atMs) });
    },
    timerFired: (address, { name, causeFrom, causeSeq }, seq, atMs) =>
      add({ what: 'timer.fired', address, timer: name, seq, causeFrom, causeSeq, ...at(atMs) }),
    stepped: (address, { type }, isAnswered, state, atMs) =>
      add({ what: 'actor.stepped', address, event: type, isAnswered, state, ...at(atMs) }),
    ended: (actor, atMs) => add({ what: 'actor.ended', ...actor, ...at(atMs) }),
  };
}
