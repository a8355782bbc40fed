/** What the workers of pods were waiting for. A trace need not have states, so they are replayed when somebody asks. */

import { containerWaits, podWaits, waitIn } from '../../../actors/node/pod/waits.ts';
import type { Reason } from '../../../protocol/reasons/reason.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import type { TraceHeader } from '../../../trace/format/header.ts';
import { TraceReplay } from '../../actor/replay.ts';
import { entryAt } from './object-versions.ts';
import { uidOfWorker } from './process-courses.ts';

const workerAddress = /\.pod\.[^.]+(\.worker\.[^.]+)?$/;
// The most records that are kept for one pod, and for all. After that, only the status of a pod tells why it waits.
const podRecordsMax = 20_000;
const recordsMax = 300_000;

interface WorkerWait {
  readonly atMs: number;
  readonly reason: Reason | undefined;
}

/** Keeps the records of the workers. It handles those of a trace in their order. */
export class WorkerWaits {
  readonly #header: TraceHeader | undefined;
  readonly #beginMs: number;
  readonly #uids = new Map<string, string>();
  readonly #records = new Map<string, TraceRecord[]>();
  readonly #hosts = new Map<string, TraceRecord>();
  readonly #cutMs = new Map<string, number>();
  readonly #replayed = new Map<string, WorkerWait[][]>();
  #count = 0;

  constructor(header: TraceHeader | undefined, beginMs: number) {
    this.#header = header;
    this.#beginMs = beginMs;
  }

  handleRecord(record: TraceRecord, atMs: number): void {
    if (this.#header === undefined) return;
    if (record.what === 'host.begun') this.#hosts.set(record.host, record);
    if ((record.what === 'actor.spawned' || record.what === 'actor.saved') && workerAddress.test(record.address))
      this.#uids.set(record.address, uidOfWorker(record.address));
    const uid = this.#uids.get(actorOf(record));
    if (uid === undefined || this.#cutMs.has(uid)) return;
    const records = this.#records.getOrInsertComputed(uid, () => [...this.#hosts.values()]);
    if (records.push(record) > podRecordsMax || ++this.#count > recordsMax) this.#cutMs.set(uid, atMs);
  }

  /** Returns what the worker of a pod, or else one of its containers, was waiting for at a time, and since when. */
  waitAt(uid: string, atMs: number): WorkerWait | undefined {
    if (atMs >= (this.#cutMs.get(uid) ?? Number.POSITIVE_INFINITY)) return undefined;
    const workers = this.#replayed.getOrInsertComputed(uid, () => this.#replay(uid));
    return workers.map((waits) => entryAt(waits, atMs)).find((wait) => wait?.reason !== undefined);
  }

  #replay(uid: string): WorkerWait[][] {
    if (this.#header === undefined) return [];
    // The states of a worker that this version replays differently are not those of the recorded one.
    const differing = new Set<string>();
    const replay = new TraceReplay(this.#header, () => true, {
      onDifference: ({ address }) => differing.add(address),
    });
    const workers = new Map<string, WorkerWait[]>();
    for (const record of this.#records.get(uid) ?? []) {
      replay.handleRecord(record);
      const address = actorOf(record);
      const actor = differing.has(address) ? undefined : replay.replayers.get(address)?.actor;
      const state = actor?.chartState === undefined ? undefined : actor.chart.value(actor);
      const reason = state === undefined ? undefined : waitIn(address.endsWith(uid) ? podWaits : containerWaits, state);
      const waits = workers.getOrInsert(address, []);
      if (waits.at(-1)?.reason !== reason) waits.push({ atMs: record.clockMs - this.#beginMs, reason });
    }
    return [...workers.values()];
  }
}

function actorOf(record: TraceRecord): string {
  if (record.what === 'message.sent') return record.message.from;
  return record.what === 'message.delivered' ? record.receiver : 'address' in record ? record.address : '';
}
