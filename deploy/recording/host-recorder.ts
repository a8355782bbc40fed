/**
 * Records a host on request: its engine's records go to a JetStream stream, in compressed blocks.
 *
 *   nats request c.host.a.trace 'start full'    and 'stop', and 'status'
 *
 * Without a request the engine has no recorder, and recording costs nothing. Each request expires, so that a host does
 * not record for ever when its commander has died. Time in which the host is suspended or cut off from NATS does not
 * count, since no renewal can reach it then.
 */

import { randomBytes } from 'node:crypto';
import type { Msg, NatsConnection, Subscription } from 'nats';
import type { Engine } from '../../engine/engine.ts';
import { type Clock, every } from '../../engine/event-loop/clock.ts';
import { isInbox } from '../../engine/nats/inboxes.ts';
import { hostStopped, type TraceLevel, traceLevels } from '../../protocol/trace/records.ts';
import type { BlockLimits } from '../../trace/format/block-writer.ts';
import { recordHostNotes, type WatchNotes } from '../../trace/hosts/host-notes.ts';
import {
  blockSubject,
  decodeCommand,
  type RecordingStatus,
  retryForMs,
  type TraceCommand,
  traceSubject,
} from '../../trace/hosts/recording-protocol.ts';
import { TraceRecorder } from '../../trace/trace-recorder.ts';
import { BlockPublisher } from './block-publisher.ts';
import { BlockQueue } from './block-queue.ts';

/** The options of a host's recorder. */
export interface HostRecorderOptions {
  readonly cluster: string;
  readonly host: string;
  /** The version of Troupe. */
  readonly version: string;
  /** The fingerprint of its code; empty where it was not computed. */
  readonly code: string;
  readonly seed: number | string;
  /** The beginning of the engine's run, in ms since the Unix epoch. */
  readonly epochMs: number;
  /** Called with problems, in words for people. */
  readonly warn: (line: string) => void;
  /** How long an incomplete block may wait before it is published, in ms; 500 by default. */
  readonly flushEveryMs?: number;
  /** How many bytes may wait for NATS; 64 MB by default. */
  readonly bufferBytesMax?: number;
  readonly clock: Clock;
  readonly watchNotes?: WatchNotes;
  /** Answers the commands for the host's flight recorder; undefined for any other. */
  readonly answerFlight?: (command: string) => Promise<Uint8Array | string> | undefined;
}

/** The part of the engine that a recorder needs. */
export type RecordedEngine = Pick<Engine, 'record' | 'now' | 'actors' | 'summarizeActor'>;

const defaultFlushEveryMs = 500;
/** How long a host that ends waits for NATS to store its last blocks, in ms. */
const closeTimeoutMs = 10_000;
/** After how many ms without an acknowledgement NATS counts as out of reach. */
const cutOffMs = 1_000;
/** Limits that keep a block below a quarter of NATS's default message size, however badly it compresses. */
const publishedBlocks: BlockLimits = { bytesMax: 192 * 1024, recordsMax: 16_384 };

/** One recording: from the first request until none is left. */
interface Recording {
  readonly level: TraceLevel;
  readonly publisher: BlockPublisher;
  trace: TraceRecorder;
  /** Removes the recorder from the engine. */
  off: () => void;
}

interface RecordingSubscription {
  readonly level: TraceLevel;
  /** The time until it expires. */
  leftMs: number;
}

/** The present requests of all sessions. Each expires unless it is renewed. */
class RecordingSubscriptions {
  readonly #subscriptions = new Map<string, RecordingSubscription>();

  /** Adds or renews a request. Without `leaseMs` it never expires. */
  add(session: string, level: TraceLevel, leaseMs = Number.POSITIVE_INFINITY): void {
    this.#subscriptions.set(session, { level, leftMs: leaseMs });
  }

  remove(session: string): void {
    this.#subscriptions.delete(session);
  }

  clear(): void {
    this.#subscriptions.clear();
  }

  /** Lets time pass. Removes the expired requests, and returns their sessions. */
  expire(elapsedMs: number): string[] {
    for (const subscription of this.#subscriptions.values()) subscription.leftMs -= elapsedMs;
    const expired = [...this.#subscriptions].filter(([, { leftMs }]) => leftMs <= 0).map(([session]) => session);
    for (const session of expired) this.#subscriptions.delete(session);
    return expired;
  }

  get sessions(): string[] {
    return [...this.#subscriptions.keys()].sort();
  }

  /** Returns the highest requested level; undefined where there is no request. */
  get level(): TraceLevel | undefined {
    const levels = [...this.#subscriptions.values()].map(({ level }) => traceLevels.indexOf(level));
    return levels.length === 0 ? undefined : traceLevels[Math.max(...levels)];
  }
}

/** A host's recorder, which runs from `listen` to `close`. */
export class HostRecorder {
  readonly #engine: RecordedEngine;
  readonly #connection: NatsConnection;
  readonly #options: HostRecorderOptions;
  readonly #subscriptions = new RecordingSubscriptions();
  /** One for all recordings, so that the blocks of an earlier one are stored first. */
  readonly #queue: BlockQueue;
  #recording: Recording | undefined;
  /** The publisher of the last recording, for the status. */
  #lastPublisher: BlockPublisher | undefined;
  #name = '';
  #subscription: Subscription | undefined;
  #stopFlushing = () => {};

  constructor(engine: RecordedEngine, connection: NatsConnection, options: HostRecorderOptions) {
    this.#engine = engine;
    this.#connection = connection;
    this.#options = options;
    this.#queue = new BlockQueue({
      connection,
      clock: options.clock,
      subject: blockSubject(options.cluster, options.host),
      warn: (line) => options.warn(`recording: ${line}`),
      bytesMax: options.bufferBytesMax,
    });
  }

  /** Accepts commands from now on. */
  listen(): void {
    const { cluster, host } = this.#options;
    const callback = (error: Error | null, message: Msg) => {
      if (error === null) void this.#answer(message);
    };
    this.#subscription = this.#connection.subscribe(traceSubject(cluster, host), { callback });
  }

  /** Records at this level or a higher one. After `leaseMs` the request expires, unless it is repeated. */
  start(level: TraceLevel, session = 'host', leaseMs?: number): RecordingStatus {
    this.#subscriptions.add(session, level, leaseMs);
    this.#updateRecording();
    return this.status();
  }

  /** Ends a request, and with the last one the recording. The promise resolves when all records are stored or lost. */
  async stop(session = 'host', why = 'the recording was stopped'): Promise<RecordingStatus> {
    this.#subscriptions.remove(session);
    this.#flush();
    const publisher = this.#lastPublisher;
    const recording = this.#name;
    this.#updateRecording(why);
    // Other sessions may go on. What is recorded for them from now on is not waited for, and so not counted.
    const { blocks = 0, records = 0 } = publisher?.counts ?? {};
    await this.#queue.settle();
    return { ...this.status(), recording, blocks, records };
  }

  status(): RecordingStatus {
    const { level } = this.#recording ?? {};
    const counts = this.#lastPublisher?.counts;
    return {
      ...(level !== undefined && { level }),
      sessions: this.#subscriptions.sessions,
      recording: this.#name,
      blocks: counts?.blocks ?? 0,
      records: counts?.records ?? 0,
      waiting: this.#recording?.trace.waiting ?? 0,
      atMs: this.#engine.now(),
      hasClusterClock: true,
      bytes: counts?.bytes ?? 0,
      lostBlocks: counts?.lostBlocks ?? 0,
      lostRecords: counts?.lostRecords ?? 0,
      ...(counts?.trouble !== undefined && { trouble: counts.trouble }),
    };
  }

  /** Ends the recording and accepts no more commands. */
  async close(): Promise<void> {
    this.#subscription?.unsubscribe();
    this.#subscriptions.clear();
    this.#updateRecording(hostStopped);
    await this.#queue.close(closeTimeoutMs);
  }

  async #answer(message: Msg): Promise<void> {
    const text = message.string();
    const answering = this.#options.answerFlight?.(text) ?? this.#handleCommand(text).then((to) => JSON.stringify(to));
    const answer = await answering.catch((error: Error) => JSON.stringify({ error: error.message }));
    if (!this.#connection.isClosed() && isInbox(message.reply)) message.respond(answer);
  }

  async #handleCommand(text: string): Promise<RecordingStatus> {
    const command: TraceCommand = decodeCommand(text);
    if (command.do === 'start') return this.start(command.level, command.session, command.leaseMs);
    if (command.do === 'stop') return this.stop(command.session);
    return this.status();
  }

  /** Starts, changes or ends the recording, as all requests together need it. */
  #updateRecording(why = 'no recorder is left'): void {
    const { level } = this.#subscriptions;
    if (level === this.#recording?.level) return;
    this.#end(level === undefined ? why : `it continues at level ${level}`);
    if (level !== undefined) this.#begin(level);
  }

  #begin(level: TraceLevel): void {
    const { host, epochMs, version, code, seed, flushEveryMs = defaultFlushEveryMs } = this.#options;
    this.#name = randomBytes(8).toString('hex');
    const publisher = new BlockPublisher({ queue: this.#queue, host, recording: this.#name, epochMs });
    const clock = { host, baseMs: epochMs, offsetMs: 0 };
    const trace = new TraceRecorder(
      level,
      clock,
      (block) => publisher.publish(block, this.#engine.now()),
      publishedBlocks,
    );
    const actors = this.#engine
      .actors()
      .map((address) => [address, this.#engine.summarizeActor(address)?.kind ?? ''] as const);
    trace.begin({ version, code, seed, epochMs, level, actors }, this.#engine.now());
    const stopRecording = this.#engine.record(trace);
    const stopWatching = recordHostNotes(this.#options, () => this.#engine.now(), trace);
    const off = () => {
      stopRecording();
      stopWatching();
    };
    this.#recording = { level, publisher, trace, off };
    this.#lastPublisher = publisher;
    this.#stopFlushing = every(this.#options.clock, flushEveryMs, () => this.#tick(flushEveryMs));
  }

  #end(why: string): void {
    const recording = this.#recording;
    if (recording === undefined) return;
    this.#stopFlushing();
    recording.off();
    recording.trace.end(why, this.#engine.now());
    recording.trace.flush();
    this.#recording = undefined;
  }

  #tick(elapsedMs: number): void {
    const { blockedMs } = this.#queue;
    const isCutOff = blockedMs > cutOffMs && blockedMs < retryForMs;
    const expired = this.#subscriptions.expire(isCutOff ? 0 : elapsedMs);
    if (expired.length > 0) this.#updateRecording(`the request of ${expired.join(', ')} has expired`);
    this.#flush();
  }

  #flush(): void {
    const { trace, publisher } = this.#recording ?? {};
    if (trace === undefined || publisher === undefined) return;
    if (trace.waiting > 0) trace.flush();
    else publisher.publishReached(this.#engine.now());
  }
}
