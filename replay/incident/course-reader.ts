/** Collects what the course of a run is made of, from its trace or while it plays: its objects and its traffic. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import { componentTableOf } from '../../faults/component-table.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import { clientMatcher } from '../whatif/outside-inputs.ts';
import { FlowLog, type RecordedFlow } from './flow-log.ts';
import { type LoggedChange, ObjectLog } from './object-log.ts';

/** What the records of a run show of its objects and its traffic. */
export interface CourseSource {
  /** The time of the last record. */
  readonly endMs: number;
  readonly changes: readonly LoggedChange[];
  readonly objects: Pick<ObjectLog, 'hasStore' | 'statusWrites'>;
  readonly flows: readonly RecordedFlow[];
}

/** Handles the records of a run in their order. */
export class CourseReader {
  readonly #beginMs: number;
  readonly #objects: ObjectLog;
  readonly #flows: FlowLog;

  /** Its times count from `beginMs`, in ms since the Unix epoch. */
  constructor(header: RunHeader, beginMs: number) {
    this.#beginMs = beginMs;
    this.#objects = new ObjectLog(beginMs, clientMatcher([...componentTableOf(header.cluster.addons).values()]));
    this.#flows = new FlowLog(header, beginMs);
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    if (record.what === 'message.sent' || record.what === 'message.delivered')
      this.#objects.handleMessage(record.message, atMs);
    else if (record.what === 'actor.saved') {
      const { kind, memory } = record.state as SavedActor;
      if (kind === 'etcd') this.#objects.handleStore((memory as EtcdMemberState).store.mvcc, atMs);
    }
    this.#flows.handleRecord(record);
  }

  finish(): CourseSource {
    const objects = this.#objects;
    return { endMs: this.#flows.endMs, changes: objects.changes(), objects, flows: this.#flows.flows() };
  }
}
