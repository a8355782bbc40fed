/**
 * Records a cluster: starts the recording on every host, including those that join later, merges the published blocks
 * into one file, and stops the recording again. If the session dies, the hosts stop by themselves.
 */

import { randomBytes } from 'node:crypto';
import type { NatsConnection } from 'nats';
import { type Clock, sleep, systemClock } from '../../engine/event-loop/clock.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { type MergedCounts, MergedTrace } from '../../trace/hosts/merged-trace.ts';
import {
  encodeCommand,
  type RecordingStatus,
  type TraceCommand,
  traceSubject,
} from '../../trace/hosts/recording-protocol.ts';
import { StreamReader } from './stream-reader.ts';
import { defaultStreamLimits, openTraceStream, type StreamLimits } from './trace-stream.ts';

/** The options of a session. */
export interface SessionOptions {
  readonly connection: NatsConnection;
  readonly cluster: string;
  readonly path: string;
  readonly header: TraceHeader;
  /** Returns the names of the present hosts; called again and again. */
  readonly hosts: () => Promise<readonly string[]>;
  readonly streamLimits?: StreamLimits;
  readonly clock?: Clock;
  /** Called with what happens, in words for people. */
  readonly log: (line: string) => void;
  readonly warn: (line: string) => void;
}

// How long a host records without a repeated command, and how often the command is repeated, in ms. A new start is
// expensive, since the states of all actors are written again. A host that is delayed for a while must not need one.
const leaseMs = 30_000;
const renewEveryMs = 2_500;
/** Timeout for the answer of a host, in ms. */
const answerTimeoutMs = 2_000;
/** How long a host may take to store its last blocks and say so. */
const stopTimeoutMs = 10_000;
/** How many times it is asked. */
const stopAttempts = 3;
const retryDelayMs = 1_000;

/** One recording of a cluster. */
export class RecordingSession {
  readonly #options: SessionOptions;
  readonly #clock: Clock;
  readonly #name = `record-${randomBytes(6).toString('hex')}`;
  readonly #trace: MergedTrace;
  /** All hosts so far: whether each has a lease, has ever confirmed that it records, and answered the last command. */
  readonly #hosts = new Map<string, { isPresent: boolean; records: boolean; answers: boolean }>();
  #isAllRead = true;

  /** Creates the file. @throws Error of the system */
  constructor(options: SessionOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#trace = new MergedTrace(options.path, options.header, options.warn);
  }

  get counts(): MergedCounts {
    return this.#trace.counts;
  }

  /** Returns whether the session has read all that NATS had at its end. */
  get isAllRead(): boolean {
    return this.#isAllRead;
  }

  /** Records until the signal. @throws TraceError where NATS cannot store the recording; Error of the system */
  async run(signal: AbortSignal): Promise<MergedCounts> {
    const { connection, cluster, streamLimits = defaultStreamLimits } = this.#options;
    const ended = new AbortController();
    const end = () => ended.abort();
    if (signal.aborted) end();
    signal.addEventListener('abort', end);
    let reader: StreamReader | undefined;
    try {
      const openStream = () => openTraceStream(connection, cluster, streamLimits);
      reader = new StreamReader({
        connection,
        cluster,
        clock: this.#clock,
        after: (await openStream()).state.last_seq,
        onBlock: (block, storedMs) => this.#trace.add(block, storedMs),
        onMissing: openStream,
      });
      // After NATS has lost a server, the list of hosts may be late. Known hosts get their repeated commands in the
      // meantime.
      const tasks = [() => this.#updateHosts(), () => this.#renew(), async () => this.#trace.sync()];
      const loops = tasks.map((task) => repeat(this.#clock, task, ended.signal));
      await Promise.all([reader.follow(ended.signal), ...loops].map((one) => one.finally(end)));
      if (!signal.aborted) this.#options.warn('the connection to NATS is closed: the recording ends here');
      await this.#end(reader);
    } finally {
      signal.removeEventListener('abort', end);
      reader?.close();
      this.#trace.close();
    }
    return this.counts;
  }

  /** Updates the list of hosts, and starts the recording on new ones. */
  async #updateHosts(): Promise<void> {
    const { hosts, warn } = this.#options;
    const names = await hosts().catch((error: unknown) => {
      warn(`cannot list the hosts: ${(error as Error).message}`);
      return undefined;
    });
    if (names === undefined) return;
    const joined = names.filter((name) => this.#hosts.get(name)?.isPresent !== true);
    for (const name of joined)
      this.#hosts.set(name, { isPresent: true, records: this.#hosts.get(name)?.records ?? false, answers: true });
    await Promise.all(joined.map((name) => this.#startOn(name)));
    for (const [name, host] of this.#hosts) {
      if (names.includes(name) || !host.isPresent) continue;
      host.isPresent = false;
      if (host.records) warn(`host ${name} is gone`);
    }
  }

  /** Repeats the start command to every host. One that has lost its lease may only be cut off, and still record. */
  async #renew(): Promise<void> {
    await Promise.all([...this.#hosts.keys()].map((name) => this.#startOn(name)));
  }

  async #startOn(name: string): Promise<void> {
    const { header, log, warn } = this.#options;
    const answer = await this.#sendCommand(name, { do: 'start', level: header.level, session: this.#name, leaseMs });
    const host = this.#hosts.get(name);
    if (host === undefined) return;
    if (answer === undefined && host.answers && host.isPresent)
      warn(`host ${name} is not responding, and may not be recording`);
    if (answer !== undefined && !host.records) {
      this.#trace.expect(name, answer);
      host.records = true;
      log(`host ${name} records`);
    }
    host.answers = answer !== undefined;
  }

  /** Stops the recording on every host, and reads the last blocks. */
  async #end(reader: StreamReader): Promise<void> {
    const ends = await Promise.all(
      [...this.#hosts.keys()].map(async (name) => [name, await this.#stopOn(name)] as const),
    );
    this.#isAllRead = await reader.catchUp();
    for (const [name, status] of ends) {
      // A host that was restarted at the last moment answers, but not for the recording that it had.
      if (status?.recording) this.#trace.end(name, status, this.#isAllRead);
      else this.#trace.handleLostHost(name, this.#isAllRead ? lossReasons.gone : lossReasons.unread);
      if (status === undefined && this.#hosts.get(name)?.isPresent)
        this.#trace.handleSilentHost(name, this.#clock.wall());
    }
  }

  /** Returns the host's answer, which comes when NATS has stored its last block; undefined without one. */
  async #stopOn(name: string): Promise<RecordingStatus | undefined> {
    const { connection, warn } = this.#options;
    const command = { do: 'stop', session: this.#name } as const;
    if (this.#hosts.get(name)?.isPresent !== true) return this.#sendCommand(name, command);
    for (let attempt = 1; attempt <= stopAttempts && !connection.isClosed(); attempt++) {
      if (attempt > 1) await sleep(this.#clock, retryDelayMs);
      const status = await this.#sendCommand(name, command, stopTimeoutMs);
      if (status !== undefined) return status;
    }
    warn(`host ${name} is not responding: it will stop recording when the request expires`);
    return undefined;
  }

  async #sendCommand(
    host: string,
    command: TraceCommand,
    timeout = answerTimeoutMs,
  ): Promise<RecordingStatus | undefined> {
    const { connection, cluster, warn } = this.#options;
    try {
      const answer = await connection.request(traceSubject(cluster, host), encodeCommand(command), { timeout });
      const status = answer.json<RecordingStatus & { readonly error?: string }>();
      if (status.error === undefined) return status;
      warn(`host ${host}: ${status.error}`);
    } catch {
      // The host does not answer; the caller reports that.
    }
    return undefined;
  }
}

/** Repeats a task every few seconds until the signal. */
async function repeat(clock: Clock, task: () => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await task();
    await sleep(clock, renewEveryMs, signal);
  }
}
