/**
 * Keeps the joined actors on one host, so that each has one address and its messages stay in order.
 *
 * Two leaders for a moment do no harm, because they share a queue, which gives each message to only one of them. The
 * later one resigns. But a leader without power cannot leave that queue. Once its lease has expired, its successor takes
 * a queue of its own, and so gets every message.
 */

import type { Clock } from '../../engine/event-loop/clock.ts';
import { isJsonObject, tryParseJson } from '../../protocol/json-object.ts';
import type { BridgeConnection, RequestOutcome } from './connection.ts';
import { encode } from './payloads.ts';

/** How long another host may take to answer, in ms. */
export const answerTimeoutMs = 1_500;

/** What a host needs to take part in the election. */
export interface LeadershipOptions {
  readonly host: string;
  /** The ID of this process, as its lease has it. */
  readonly process: string;
  readonly clock: Clock;
  readonly connection: BridgeConnection;
  /** Returns whether the host surely owns its actors. */
  isValid(): boolean;
  /** Returns whether a process may still have its lease. */
  hasLease(host: string, process: string): Promise<boolean>;
}

/** What a leader does. */
interface LeaderDuties {
  /** Receives the messages of clients in a queue, until the returned function is called. */
  subscribe(queue: string): () => void;
  onResigned(reason: string): void;
}

/** The answer of a leader. */
interface BridgeLeader {
  readonly host: string;
  readonly sinceMs: number;
  readonly process: string;
  readonly queue: string;
}

/** One host's part in the election. */
export class BridgeLeadership {
  readonly #subject: string;
  readonly #options: LeadershipOptions;
  readonly #duties: LeaderDuties;
  #term: { readonly sinceMs: number; readonly stopAnswering: () => void; unsubscribe: () => void } | undefined;
  #queue = 'bridge';
  /** Whether the queue may have other members: the last other leader, or this host's own lost connection. */
  #isShared = true;
  #predecessor: BridgeLeader | undefined;
  #isStopped = false;

  constructor(subject: string, options: LeadershipOptions, duties: LeaderDuties) {
    this.#subject = subject;
    this.#options = options;
    this.#duties = duties;
  }

  get isLeader(): boolean {
    return this.#term !== undefined;
  }

  /** Asks for the leader, and takes over or resigns. */
  async elect(): Promise<void> {
    const { connection, isValid } = this.#options;
    const outcome = await connection.askHosts(this.#subject, answerTimeoutMs);
    const other = readAnswer(outcome);
    if (this.#isStopped) return;
    if (!isValid()) this.#resign('host cut off');
    else if (isJsonObject(other)) this.#meet(other as unknown as BridgeLeader);
    else if (this.#term === undefined) this.#takeOver();
    // Without any other subscriber, NATS would have said so at once.
    else if (outcome === 'timeout' && this.#isShared) await this.#leaveDeadMembers();
    else this.#predecessor = undefined;
  }

  /** Notes that the subscriptions of its last connection may live on. */
  handleReconnect(): void {
    this.#isShared = true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#resign('host stopped');
  }

  #meet(other: BridgeLeader): void {
    const lead = (this.#term?.sinceMs ?? Number.POSITIVE_INFINITY) - other.sinceMs;
    this.#isShared = true;
    if (lead < 0 || (lead === 0 && this.#options.host < other.host)) return;
    this.#resign('host changed');
    this.#predecessor = other;
    this.#queue = other.queue;
  }

  #takeOver(): void {
    const { connection, clock, host, process } = this.#options;
    const sinceMs = clock.wall();
    const answer = () => encode({ host, sinceMs, process, queue: this.#queue } satisfies BridgeLeader, 'json');
    const stopAnswering = connection.serveHosts(this.#subject, answer);
    this.#term = { sinceMs, stopAnswering, unsubscribe: this.#duties.subscribe(this.#queue) };
  }

  async #leaveDeadMembers(): Promise<void> {
    const { hasLease, process, clock } = this.#options;
    const last = this.#predecessor;
    if ((last !== undefined && (await hasLease(last.host, last.process))) || this.#term === undefined) return;
    this.#predecessor = undefined;
    this.#isShared = false;
    this.#queue = `bridge-${process}-${clock.wall()}`;
    this.#term.unsubscribe();
    this.#term.unsubscribe = this.#duties.subscribe(this.#queue);
  }

  #resign(reason: string): void {
    this.#term?.stopAnswering();
    this.#term?.unsubscribe();
    this.#term = undefined;
    this.#duties.onResigned(reason);
  }
}

/** Returns the JSON of another host's answer; undefined without one. */
export function readAnswer(outcome: RequestOutcome): unknown {
  return typeof outcome === 'string' ? undefined : tryParseJson(new TextDecoder().decode(outcome));
}
