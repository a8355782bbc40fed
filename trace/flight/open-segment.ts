/** The segment that a flight recorder is writing: the states of all actors, and the messages from then on. */

import { keepAliveReply, streamKeepAlive } from '../../engine/bus/stream-control.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { FiredTimer, Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Message } from '../../protocol/message.ts';
import { outputNote } from '../../protocol/trace/output-notes.ts';
import { isRequestNote } from '../../protocol/trace/request-notes.ts';
import { type BlockSink, EventRecorder } from '../event-recorder.ts';
import { BlockWriter } from '../format/block-writer.ts';
import type { TraceFile } from '../trace-file.ts';
import { fileBlocks } from '../trace-recorder.ts';
import type { InitialStates } from './initial-states.ts';
import { PacketFilter } from './packet-filter.ts';
import { RecordQueue } from './record-queue.ts';

/** A host is not quiet if it sends this many packets between two writes. The probes of a few pods are fewer. */
const quietPacketsMax = 50;

/** What a segment is made of. */
export interface SegmentOptions {
  readonly engine: Pick<
    Engine,
    'record' | 'now' | 'epochMs' | 'captureActor' | 'summarizeActor' | 'inputOf' | 'selfOf' | 'processOf'
  >;
  readonly host: string;
  readonly states: InitialStates;
  readonly messages: TraceFile;
  /** Smaller blocks are not compressed. */
  readonly plainBytesMax: number;
  /** Called when something has happened that a quiet cluster does not do all the time, so it should be written soon. */
  readonly onActivity: () => void;
  /** Called instead of throwing, since a write may happen in the middle of an event. The segment has ended then. */
  readonly onFailure: (error: Error) => void;
  /** Records what the host knows of its machine, until the returned function is called. */
  readonly recordNotes: (recorder: Recorder) => () => void;
  /** Called after a block of messages was written. */
  readonly onBlock: () => void;
}

/** Records an engine from its creation until `close` or a failure. */
export class OpenSegment {
  readonly #options: SegmentOptions;
  readonly #writer: BlockWriter;
  readonly #trace: EventRecorder;
  readonly #queue: RecordQueue;
  readonly #packets: PacketFilter;
  /** The keep-alives on their way within this host. No actor sees them; those between hosts show that a link works. */
  readonly #keepAlives = new Set<Message>();
  /** Actors that were restarted. What they inherit from their earlier incarnation may be older than the segment. */
  readonly #restarted = new Set<string>();
  readonly #stops: readonly (() => void)[];
  #isOpen = true;
  #markedMs: number;
  #packetsSinceFlush = 0;

  constructor(options: SegmentOptions) {
    const { engine, host, messages, plainBytesMax, onBlock } = options;
    const clock = { host, baseMs: engine.epochMs, offsetMs: 0 };
    this.#options = options;
    this.#markedMs = engine.now();
    this.#writer = new BlockWriter(clock);
    const write: BlockSink = (block) =>
      this.#guard(() => {
        messages.add(block, block.bytes.length < plainBytesMax);
        onBlock();
      });
    this.#trace = new EventRecorder('messages', clock, write, fileBlocks, this.#writer);
    this.#queue = new RecordQueue(this.#trace as Recorder as Required<Recorder>, () => this.#handleActivity());
    this.#packets = new PacketFilter(engine, (address, line, fields) => {
      this.#queue.drain();
      this.#trace.logged?.(address, 'info', line, { ...fields }, engine.now());
    });
    const hooks = this.#hooks();
    this.#stops = [engine.record(hooks), options.recordNotes(hooks)];
  }

  recordInput(input: RecordedInput): void {
    this.#handleActivity();
    this.#trace.input(input);
  }

  /** Saves actors that have been idle since the segment began, while there is time. Returns whether any are left. */
  saveIdle(hasTime: () => boolean): boolean {
    this.#guard(() => this.#options.states.saveIdle(hasTime));
    return this.#isOpen && this.#options.states.pending.size > 0;
  }

  /** Writes all records until now. A checkpoint says up to when the host was alive, even if nothing happened. */
  flush(): void {
    const { engine } = this.#options;
    this.#queue.drain();
    this.#packetsSinceFlush = 0;
    for (const address of this.#restarted) this.#save(address);
    this.#packets.logResults();
    if (engine.now() > this.#markedMs) this.#trace.recordCheckpoint({ atUs: (engine.now() - engine.epochMs) * 1000 });
    this.#markedMs = engine.now();
    this.#trace.flush();
  }

  /** Finishes the files. With `why`, no other segment follows. */
  close(why?: string): void {
    this.saveIdle(() => true);
    this.#queue.drain();
    this.#packets.logResults();
    if (why !== undefined) this.#trace.end(why, this.#options.engine.now());
    this.#trace.flush();
    this.#guard(() => this.#options.messages.close());
    this.abandon();
  }

  /** Stops recording, and leaves the files as they are. */
  abandon(): void {
    this.#isOpen = false;
    for (const stop of this.#stops) stop();
    this.#options.states.abandon();
    this.#options.messages.abandon();
  }

  /** Returns the hooks of the trace, but with the segment's own choice of inputs, messages and states. */
  #hooks(): Recorder {
    const trace = this.#trace as Recorder as Required<Recorder>;
    const queue = this.#queue;
    const keepAlives = this.#keepAlives;
    const { engine } = this.#options;
    const { pending } = this.#options.states;
    const restarted = this.#restarted;
    const packets = this.#packets;
    const rare =
      <Args extends unknown[]>(hook: (...args: Args) => void) =>
      (...args: Args) => {
        this.#handleActivity();
        hook(...args);
      };
    const logged = rare(trace.logged);
    return {
      faultReported: rare(trace.faultReported),
      diskFound: rare(trace.diskFound),
      clocksSet: rare(trace.clocksSet),
      reported: rare(trace.reported),
      logged: (...line) => {
        if (!isRequestNote(line[2]) && line[2] !== outputNote) logged(...line);
      },
      dropped: rare((message, receiver, why, atMs) => {
        keepAlives.delete(message);
        trace.dropped(message, receiver, why, atMs);
      }),
      sent: (message, atMs) => {
        if (isKeepAlive(message) && engine.processOf(message.to) !== '') keepAlives.add(message);
        else if (!packets.omitsMessage(message.from, message)) queue.sent(message, atMs);
        else if (++this.#packetsSinceFlush === quietPacketsMax) this.#handleActivity();
      },
      delivered: (message, receiver, atMs) => {
        if (pending.size > 0 || restarted.size > 0) this.#save(receiver, message);
        if (isKeepAlive(message) && keepAlives.delete(message)) return;
        if (!packets.omitsMessage(receiver, message)) queue.delivered(message, receiver, atMs);
      },
      timerFired: (address, timer, seq, atMs) => {
        if (pending.size > 0 || restarted.size > 0) this.#save(address, undefined, timer);
        if (!packets.omitsTimers(address)) queue.timerFired(address, timer, seq, atMs);
      },
      spawned: rare((birth, atMs) => {
        if (birth.incarnation > 1) restarted.add(birth.address);
        trace.spawned(birth, atMs);
      }),
      ended: rare((death, atMs) => {
        pending.delete(death.address);
        restarted.delete(death.address);
        packets.handleEnd(death.address);
        trace.ended(death, atMs);
      }),
    };
  }

  #handleActivity(): void {
    this.#queue.drain();
    this.#options.onActivity();
  }

  /** Saves the state of an actor if that is still to do. */
  #save(address: string, message?: Message, fired?: FiredTimer): void {
    const { engine, states } = this.#options;
    if (states.pending.has(address)) this.#guard(() => states.save(address, message, fired));
    if (!this.#restarted.delete(address)) return;
    this.#queue.drain();
    this.#guard(() => {
      const state = engine.captureActor(address, message, fired);
      if (state !== undefined) this.#writer.writeChangeable('actor.saved', state, engine.now(), address);
    });
  }

  #guard(write: () => void): void {
    if (!this.#isOpen) return;
    try {
      write();
    } catch (error) {
      this.abandon();
      this.#options.onFailure(error as Error);
    }
  }
}

function isKeepAlive({ type }: Message): boolean {
  return type === streamKeepAlive || type === keepAliveReply;
}
