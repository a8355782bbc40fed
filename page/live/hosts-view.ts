/** What the merged recording of several hosts tells the page. */

import type { ListedActor } from '../../deploy/hosts/actor-list.ts';
import type { ClusterDocument } from '../../deploy/hosts/cluster-document.ts';
import type { ActorActivities } from '../../deploy/hosts/followed-actors.ts';
import type { PlacedActor } from '../../deploy/hosts/query-hosts.ts';
import type { Slowdown } from '../../deploy/hosts/speed-meter.ts';
import type { ActivitySource, LoggedActivity } from '../../engine/activity-log.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { RunPace } from '../../engine/event-loop/pace.ts';
import { describeFault } from '../../faults/commands/describe-fault.ts';
import type { FaultCommand } from '../../faults/commands/fault-command.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { watchRecords } from '../recorded/watch-trace.ts';
import { ActorTaps } from '../session/actor-tap.ts';
import type { ActorReport } from '../snapshot/page-messages.ts';
import { selectedAddress } from '../snapshot/selected-address.ts';
import type { PageThread } from '../thread/page-thread.ts';
import { watchOptionsOf } from '../watch/node-patience.ts';
import { RunSentences } from '../watch/run-sentences.ts';
import { RunWatcher } from '../watch/run-watcher.ts';
import { isContainer, unknownContainer } from '../watch/shown-containers.ts';
import { StateChanges } from '../watch/state-changes.ts';

/** Watches one recording. */
export class HostsView {
  readonly #epochMs: number;
  readonly #thread: PageThread;
  readonly #watcher: RunWatcher;
  readonly #sentences: RunSentences;
  readonly #cluster: string;
  /** Everybody who is told of the records. */
  readonly #recorders: Recorder[];
  /** The last state of each replica of the control plane, and of other actors that were selected, as JSON. */
  readonly #states = new Map<string, string>();
  readonly taps: ActorTaps;
  /** What the followed actors work on. */
  readonly #activities = new Map<string, ReportedActivities>();
  /** Everything before this time is told, in ms since the Unix epoch. */
  #reachedMs = 0;
  #hasBegun = false;
  /** The page is told with the next records. */
  slowdown: Slowdown | undefined;
  #pace: RunPace = { speed: 1, isPaused: false };

  constructor(epochMs: number, { frame }: ClusterDocument, thread: PageThread) {
    this.#epochMs = epochMs;
    this.#thread = thread;
    this.#watcher = new RunWatcher(
      { epochMs, ...watchOptionsOf({ ...frame, nodes: [] }), onSecret: thread.addSecret },
      thread.add,
    );
    this.#sentences = new RunSentences(epochMs, (line) => this.#watcher.addLine(line));
    this.#watcher.onWrite = this.#sentences.handleWrite;
    const states = new StateChanges(epochMs);
    this.taps = new ActorTaps(this, states, (address) =>
      this.#activities.getOrInsertComputed(
        address,
        () => new ReportedActivities(() => this.#activities.delete(address)),
      ),
    );
    this.#recorders = [this.#watcher, this.#sentences, states];
    this.#cluster = frame.name;
  }

  /** Begins with what there is already at the cluster's present time. */
  begin(
    objects: readonly KeyValue[],
    faults: readonly FaultCommand[],
    actors: readonly PlacedActor[],
    now: number,
  ): void {
    this.#watcher.begin(now);
    for (const { address, host } of actors) {
      this.#watcher.setProcess(address, true, now);
      this.#watcher.hostReplicas.add(address, host, now);
    }
    this.#hasBegun = true;
    this.setStates(actors);
    for (const object of objects) this.#watcher.handleStored(object, now);
    this.#sentences.tellPast(objects);
    for (const { id, at, fault } of faults) this.#watcher.addFault(id, describeFault(fault), Math.min(at, now));
    this.#tellNews(now);
  }

  /** Handles the next records. All until `reachedMs` are there then. */
  add(records: readonly TraceRecord[], reachedMs: number): void {
    if (!this.#hasBegun) return;
    watchRecords(records, this.#recorders);
    // A host that is back may be in the same states as before.
    if (records.some(({ what }) => what === 'host.begun' || what === 'records.lost')) this.#states.clear();
    this.#tellNews(reachedMs);
  }

  /** Shows the cluster's speed, and whether it is paused. */
  setPace({ speed, isPaused }: RunPace): void {
    if (speed === this.#pace.speed && isPaused === this.#pace.isPaused) return;
    this.#pace = { speed, isPaused };
    if (this.#hasBegun) this.#tellNews(this.#reachedMs);
  }

  /** Handles the states of some actors. */
  setStates(actors: readonly ListedActor[]): void {
    for (const { address, state } of actors) {
      const text = JSON.stringify(state);
      if (state === undefined || this.#states.get(address) === text) continue;
      this.#states.set(address, text);
      for (const { stepped } of this.#recorders) stepped?.(address, { type: '' }, true, state, this.#reachedMs);
    }
  }

  /** The actors that viewers look at. Their states, those of the actors beside them, and their work must be asked for. */
  get followed(): string[] {
    return [...this.#activities.keys()];
  }

  /** Handles what the host of an actor says that it works on. */
  setActivities(address: string, found: ActorActivities, nowMs: number): void {
    this.#activities.get(address)?.set(found, nowMs - this.#epochMs);
  }

  /** Reports on the actor of a selection, at a time in ms since the start or else now. */
  describe(selected: string, atMs = this.#reachedMs - this.#epochMs): ActorReport | undefined {
    const address = selectedAddress(selected, this.#cluster, this.#watcher);
    if (address === '') return undefined;
    const report = this.taps.report(address, atMs);
    const why = 'It runs on another host; kubectl logs shows its log.';
    return { ...report, containers: report.members.filter(isContainer).map((one) => unknownContainer(one, why)) };
  }

  // What `ActorTaps` needs of a run.

  get epochMs(): number {
    return this.#epochMs;
  }

  now(): number {
    return this.#reachedMs;
  }

  record(recorder: Recorder): () => void {
    this.#recorders.push(recorder);
    return () => this.#recorders.splice(this.#recorders.indexOf(recorder), 1);
  }

  #tellNews(reachedMs: number): void {
    this.#reachedMs = Math.max(this.#reachedMs, reachedMs);
    this.#sentences.passTime(this.#reachedMs);
    this.#watcher.flush(this.#reachedMs);
    this.#thread.flush();
    this.#thread.setClock({ atMs: this.#reachedMs - this.#epochMs, ...this.#pace, slowdown: this.slowdown });
  }
}

/** What an actor works on, as its host has told last. */
class ReportedActivities implements ActivitySource {
  #news: readonly LoggedActivity[] | undefined = [];
  /** How much later the page counts a moment than the host, in ms: both count from their own start. */
  #offsetMs: number | undefined;
  readonly stop: () => void;

  constructor(stop: () => void) {
    this.stop = stop;
  }

  set({ nowMs, activities }: ActorActivities, pageMs: number): void {
    const offsetMs = this.#offsetMs ?? pageMs - nowMs;
    this.#offsetMs = offsetMs;
    this.#news = activities.map(({ stages, endedMs, ...activity }) => ({
      ...activity,
      stages: stages.map(({ stage, atMs }) => ({ stage, atMs: atMs + offsetMs })),
      ...(endedMs !== undefined && { endedMs: endedMs + offsetMs }),
    }));
  }

  take(): readonly LoggedActivity[] | undefined {
    const news = this.#news;
    this.#news = undefined;
    return news;
  }
}
