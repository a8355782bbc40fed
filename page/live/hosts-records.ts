/** Follows what the hosts of a cluster record, in one order: each message is sent before it is received. */

import { randomBytes } from 'node:crypto';
import type { Msg, NatsConnection } from 'nats';
import { BlockParts } from '../../deploy/recording/block-parts.ts';
import { openTraceStream } from '../../deploy/recording/trace-stream.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { CausalMerge } from '../../trace/hosts/causal-merge.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { ReceivedBlocks } from '../../trace/hosts/received-blocks.ts';
import {
  blockPattern,
  encodeCommand,
  type RecordingStatus,
  type TraceCommand,
  traceSubject,
} from '../../trace/hosts/recording-protocol.ts';

/** How to follow a cluster. */
export interface HostsRecordsOptions {
  readonly connection: NatsConnection;
  readonly cluster: string;
  /** Returns the names of the hosts that are alive. */
  readonly hosts: () => Promise<readonly string[]>;
  /** Receives the records, and the time up to which all of them are there: ms since the Unix epoch. */
  readonly onRecords: (records: readonly TraceRecord[], reachedMs: number) => void;
}

// How long a host records without a repeated command, and how often the command is repeated, in ms.
const leaseMs = 30_000;
const renewEveryMs = 2_500;
const answerTimeoutMs = 2_000;

/** Lets all hosts record from `start` to `stop`. If this process dies, they stop by themselves. */
export class HostsRecords {
  readonly #options: HostsRecordsOptions;
  readonly #session = `page-${randomBytes(6).toString('hex')}`;
  readonly #merge = new CausalMerge();
  readonly #received = new ReceivedBlocks();
  readonly #parts = new BlockParts();
  readonly #recording = new Set<string>();
  readonly #reached = new Map<string, number>();
  #stop: () => void = () => {};

  constructor(options: HostsRecordsOptions) {
    this.#options = options;
  }

  /** Returns once all present hosts record. @throws TraceError where NATS cannot keep what they record */
  async start(): Promise<void> {
    const { connection, cluster } = this.#options;
    await openTraceStream(connection, cluster);
    const callback = (error: Error | null, message: Msg) => {
      if (error === null) this.#handleBlock(message);
    };
    const subscription = connection.subscribe(blockPattern(cluster), { callback });
    const timer = setInterval(() => this.#renew(), renewEveryMs);
    this.#stop = () => {
      clearInterval(timer);
      subscription.unsubscribe();
    };
    await this.#renew();
  }

  async stop(): Promise<void> {
    this.#stop();
    await Promise.all([...this.#recording].map((host) => this.#send(host, { do: 'stop', session: this.#session })));
  }

  /** Repeats the command to all hosts, also to those that have joined, and gives up those that are gone. */
  async #renew(): Promise<void> {
    const names = await this.#options.hosts().catch(() => [...this.#recording]);
    await Promise.all(names.map((name) => this.#startOn(name)));
    for (const name of this.#recording) {
      if (names.includes(name)) continue;
      this.#recording.delete(name);
      this.#reached.delete(name);
      this.#merge.add(name, this.#received.handleLostHost(name, lossReasons.gone));
      this.#merge.end(name);
    }
    this.#tell();
  }

  async #startOn(host: string): Promise<void> {
    const status = await this.#send(host, { do: 'start', level: 'messages', session: this.#session, leaseMs });
    if (status === undefined || this.#recording.has(host)) return;
    this.#recording.add(host);
    this.#received.expect(host, status, 0);
    this.#merge.reached(host, Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY);
  }

  #handleBlock({ headers, data }: Msg): void {
    const block = this.#parts.take(headers, data);
    if (block === undefined) return;
    const { host, reachedMs } = block;
    this.#merge.add(host, this.#received.decodeBlock(block, 0));
    this.#merge.reached(host, reachedMs, reachedMs);
    this.#reached.set(host, reachedMs);
    this.#tell();
  }

  #tell(): void {
    const reachedMs = Math.min(...this.#reached.values());
    if (Number.isFinite(reachedMs)) this.#options.onRecords([...this.#merge.take()], reachedMs);
  }

  async #send(host: string, command: TraceCommand): Promise<RecordingStatus | undefined> {
    const { connection, cluster } = this.#options;
    try {
      const options = { timeout: answerTimeoutMs };
      const answer = await connection.request(traceSubject(cluster, host), encodeCommand(command), options);
      const status = answer.json<RecordingStatus & { readonly error?: string }>();
      return status.error === undefined ? status : undefined;
    } catch {
      return undefined; // The host does not answer now; it is asked again.
    }
  }
}
