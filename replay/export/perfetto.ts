/**
 * The Perfetto export of a trace, in Chrome's trace event format: a process for each node and component, a thread for
 * each actor.
 *
 * Slices are lifetimes of actors, chart states, and the handling of messages and timers. Flows (arrows) are messages.
 * Virtual time stands still while an actor works, so events of the same instant are drawn 1 ns apart, in their order.
 */

import { PodNames } from '../../lab/runs/tracks/pod-names.ts';
import { compareTrackGroups, trackGroupOf } from '../../lab/runs/tracks/track-groups.ts';
import { messageId } from '../../protocol/message.ts';
import type { MessageDelivered, MessageSent, TraceRecord } from '../../protocol/trace/records.ts';
import { type ExportContext, type ExportFormat, microseconds } from './format.ts';
import { ActorTracks } from './perfetto/actor-tracks.ts';
import { metadata, Track } from './perfetto/track.ts';
import { RecentMap } from './recent-map.ts';
import { type ShownFault, shownFaults } from './shown-faults.ts';
import { timerNameOf } from './timer-names.ts';
import { topicOf } from './topics.ts';

/** The last sending of a message, and the actor that has received it since. */
interface Sending {
  readonly actor: ActorTracks;
  readonly atNs: number;
  holder?: ActorTracks;
}

/** Writes trace events for Perfetto's UI and chrome://tracing. */
export const perfetto: ExportFormat = {
  about: 'Chrome trace events for ui.perfetto.dev: tracks of actors, states as slices, messages as flows',
  endings: ['.perfetto.json'],
  isDrawn: true,
  *write(records, context) {
    const writer = new TraceEventWriter(context);
    yield '{"displayTimeUnit":"ns","traceEvents":[\n{"ph":"M","pid":0,"tid":0,"name":"process_name","args":{"name":"faults"}}';
    for (const record of records) yield* writer.add(record);
    yield* writer.end();
    const { seed, version, level, cluster } = context.header ?? {};
    yield `\n],"otherData":${JSON.stringify({ trace: context.name, cluster: cluster?.name, seed, level, version })}}\n`;
  },
};

class TraceEventWriter {
  readonly #context: ExportContext;
  readonly #pods = new PodNames();
  /** The tracks of faults, each with the end of its last fault. Faults that overlap are on separate tracks. */
  readonly #faultTracks: { readonly track: Track; endNs: number }[] = [];
  readonly #actors = new Map<string, ActorTracks>();
  readonly #groups = new Map<string, number>();
  readonly #sendings = new RecentMap<string, Sending>();
  #numbers = 0;
  #arrows = 0;
  #nowNs = 0;
  #nowUs = 0;

  constructor(context: ExportContext) {
    this.#context = context;
  }

  *add(record: TraceRecord): Generator<string> {
    this.#pods.addFrom(record);
    this.#nowUs = microseconds(this.#context, record.clockMs);
    this.#nowNs = Math.max(this.#nowUs * 1000, this.#nowNs + 1);
    switch (record.what) {
      case 'message.sent':
        return yield* this.#sent(record);
      case 'message.delivered':
        return yield* this.#delivered(record);
      case 'message.dropped': {
        const { message, receiver, why } = record;
        const args = { why, id: messageId(message) };
        return yield* this.#actor(receiver).mark(this.#nowNs, 'lost', `lost: ${message.type}`, args);
      }
      case 'timer.fired':
        return yield* this.#work(record.address, 'timer', timerNameOf(record.timer), { timer: record.timer });
      case 'actor.stepped':
        this.#actor(record.address).setNextState(record.state);
        return;
      default:
        yield* this.#handleLifecycle(record);
    }
  }

  /** Ends all open slices and names the tracks. The names of pods are complete only now. */
  *end(): Generator<string> {
    const endNs = Math.max(microseconds(this.#context, this.#context.toMs) * 1000, this.#nowNs + 1);
    for (const fault of shownFaults(this.#context)) yield this.#fault(fault);
    for (const actor of this.#actors.values()) yield* actor.end(endNs, { lives: 'on' });
    const placed = [...this.#actors.values()].map((actor) => ({
      actor,
      place: trackGroupOf(actor.address, this.#pods),
    }));
    placed.sort((a, b) => compareTrackGroups(a.place, b.place));
    for (const [index, { actor, place }] of placed.entries()) {
      const { pid, tid } = actor.main;
      yield metadata(pid, 0, 'process_name', { name: place.group });
      yield metadata(pid, 0, 'process_sort_index', { sort_index: index + 1 });
      yield* nameThread({ pid, tid }, place.name, index * 100);
      for (const [i, [region, track]] of actor.regions.entries())
        yield* nameThread(track, `${place.name} · ${region}`, index * 100 + i + 1);
    }
  }

  *#handleLifecycle(record: TraceRecord): Generator<string> {
    switch (record.what) {
      case 'actor.spawned': {
        const { address, kind, incarnation, machine, parent } = record;
        yield* this.#actor(address).start(this.#nowNs++, kind, { address, life: incarnation, machine, parent });
        return yield* this.#work(address, 'life', 'starts', {});
      }
      case 'host.begun':
        for (const [address, kind] of record.about.actors)
          yield* this.#actor(address).start(this.#nowNs, kind, { address, host: record.host });
        return;
      case 'actor.ended':
        return yield* this.#actor(record.address).end(this.#nowNs, { end: record.reason, error: record.error });
      case 'line.logged': {
        const { address, message, level, fields } = record;
        return yield* this.#actor(address).mark(this.#nowNs, 'log', message, { level, ...fields });
      }
      case 'evidence.reported': {
        const { type, ...fields } = record.evidence;
        return yield* this.#actor(record.address).mark(this.#nowNs, 'log', type, fields);
      }
      case 'disk.written': {
        const { address, operation, file, records } = record;
        const args = { file, records: records.length };
        return yield* this.#actor(address).mark(this.#nowNs, 'disk', `disk: ${operation}`, args);
      }
    }
  }

  *#sent({ message }: MessageSent): Generator<string> {
    const id = messageId(message);
    // An actor that forwards a message keeps its first sender's name.
    const actor = this.#sendings.get(id)?.holder ?? this.#actor(message.from);
    if (actor.workedAtNs < 0 || actor.workedAtUs !== this.#nowUs) {
      yield* actor.beginWork(this.#nowNs, this.#nowUs, 'message', `says ${message.type}`, { id });
    }
    this.#sendings.set(id, { actor, atNs: actor.workedAtNs });
  }

  *#delivered({ message, receiver }: MessageDelivered): Generator<string> {
    const id = messageId(message);
    const topic = topicOf(message.body) || undefined;
    for (const hop of message.options?.via ?? [])
      yield* this.#actor(hop).mark(this.#nowNs, 'passing', `passes on ${message.type}`, { id, topic });
    yield* this.#work(receiver, 'message', message.type, { id, topic });
    const sending = this.#sendings.get(id);
    if (sending === undefined || message.seq === 0) return;
    const actor = this.#actor(receiver);
    sending.holder = actor;
    this.#arrows++;
    yield sending.actor.main.arrow('s', sending.atNs, this.#arrows);
    yield actor.main.arrow('f', this.#nowNs, this.#arrows);
  }

  #work(address: string, category: string, name: string, args: Record<string, unknown>): Iterable<string> {
    return this.#actor(address).beginWork(this.#nowNs, this.#nowUs, category, name, args);
  }

  #actor(address: string): ActorTracks {
    const existing = this.#actors.get(address);
    if (existing !== undefined) return existing;
    const { group } = trackGroupOf(address, this.#pods);
    const pid = this.#groups.get(group) ?? ++this.#numbers;
    this.#groups.set(group, pid);
    const tracks = new ActorTracks(address, () => new Track(pid, ++this.#numbers));
    this.#actors.set(address, tracks);
    return tracks;
  }

  #fault({ what, fromMs, toMs, isOver }: ShownFault): string {
    const [fromNs, toNs] = [fromMs, toMs].map((ms) => microseconds(this.#context, ms) * 1000) as [number, number];
    let free = this.#faultTracks.find(({ endNs }) => endNs <= fromNs);
    if (free === undefined) {
      free = { track: new Track(0, ++this.#numbers), endNs: 0 };
      this.#faultTracks.push(free);
    }
    if (fromNs === toNs) return free.track.mark(fromNs, 'fault', what);
    free.endNs = toNs;
    return free.track.completeSlice(fromNs, toNs, 'fault', what, { isOver });
  }
}

function* nameThread({ pid, tid }: Pick<Track, 'pid' | 'tid'>, name: string, sortIndex: number): Generator<string> {
  yield metadata(pid, tid, 'thread_name', { name });
  yield metadata(pid, tid, 'thread_sort_index', { sort_index: sortIndex });
}
