/** Watches: copies of the messages that this host's actors send, as JSON records for NATS clients. */

import type { Engine } from '../../engine/engine.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import type { Message, WireMessage } from '../../protocol/message.ts';
import { escapeToken } from '../../protocol/subjects.ts';
import type { BridgeConnection } from './connection.ts';
import { Outbox, type QueuedMessage } from './outbox.ts';
import { checkFields, decodePayload, encode, encodePayload, type FieldRule, RefusalError } from './payloads.ts';

/** Selects messages by NATS patterns. */
export interface WatchFilter {
  readonly to?: string;
  readonly from?: string;
  readonly type?: string;
}

/** The part of a host that is watched. */
export interface WatchedHost {
  readonly cluster: string;
  readonly host: string;
  readonly engine: Pick<Engine, 'record' | 'now' | 'lagMs'>;
  readonly connection: BridgeConnection;
  readonly clock: Clock;
}

const watchesMax = 16;
/** How many messages may wait for one watcher. Later ones are counted as lost. */
const waitingMax = 10_000;
/** What all watchers of a host get together, in bytes per ms: encoding it takes about a tenth of a core. */
const bytesPerMs = 4_000;
/** Watchers wait while the engine is more than this many ms behind the clock. */
const lagMaxMs = 500;

/** The watches on one host. Without any, the engine has no recorder for them. */
export class MessageWatches {
  readonly #host: WatchedHost;
  readonly #watches = new Map<string, Watch>();
  #stopRecording: (() => void) | undefined;

  constructor(host: WatchedHost) {
    this.#host = host;
  }

  /** Returns the inbox and the filter of each watch. */
  list(): [string, WatchFilter][] {
    return [...this.#watches].map(([inbox, { filter }]) => [inbox, filter]);
  }

  /** Starts a watch, changes the filter of the one at this inbox, or tells the client what is wrong. */
  start(inbox: string, request: Uint8Array): void {
    const { cluster, host, engine, connection } = this.#host;
    try {
      const filter = parseFilter(request, escapeToken(cluster));
      const watch = this.#watches.get(inbox) ?? this.#add(inbox);
      watch.setFilter(filter);
      watch.add({ what: 'watch.started', filter, olderHosts: [] });
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      connection.publish(inbox, encode({ what: 'watch.refused', ...error.details, host, atMs: engine.now() }, 'json'));
    }
  }

  /** Ends all watches, and tells their clients. */
  stop(): void {
    for (const [inbox, watch] of this.#watches) {
      watch.end();
      this.#remove(inbox);
    }
  }

  #add(inbox: string): Watch {
    if (this.#watches.size >= watchesMax)
      throw new RefusalError('watch', `exceeds the limit of ${watchesMax} watches`, 'end one, or use a wider pattern');
    const { engine } = this.#host;
    const pauseMs = (bytes: number) => (engine.lagMs() > lagMaxMs ? 1_000 : (bytes / bytesPerMs) * this.#watches.size);
    const watch = new Watch(this.#host, inbox, pauseMs, () => this.#remove(inbox));
    this.#watches.set(inbox, watch);
    this.#stopRecording ??= engine.record({
      sent: (message, atMs) => {
        for (const one of this.#watches.values()) one.offer(message, atMs);
      },
    });
    return watch;
  }

  #remove(inbox: string): void {
    this.#watches.delete(inbox);
    if (this.#watches.size > 0) return;
    this.#stopRecording?.();
    this.#stopRecording = undefined;
  }
}

/** One watcher on one host. */
class Watch {
  filter: WatchFilter = {};
  #matches: (message: Message) => boolean = () => false;
  readonly #host: WatchedHost;
  readonly #outbox: Outbox;
  /** The messages that were skipped since the last report. */
  #lost = 0;
  #lostInAll = 0;

  constructor(host: WatchedHost, inbox: string, pauseMs: (bytes: number) => number, onGone: () => void) {
    this.#host = host;
    const heartbeat = (place: number) =>
      this.#record({ what: 'watch.heartbeat', waiting: this.#outbox.length, lost: this.#lostInAll }).encode(place);
    const { connection, clock } = host;
    this.#outbox = new Outbox({
      connection,
      clock,
      inbox,
      heartbeat,
      pauseMs,
      onGone,
      onEmpty: () => this.#reportLoss(),
    });
  }

  setFilter(filter: WatchFilter): void {
    this.filter = filter;
    const to = compile(filter.to);
    const from = compile(filter.from);
    const type = compile(filter.type);
    this.#matches = (message) => to.test(message.to) && from.test(message.from) && type.test(message.type);
  }

  add(record: object): void {
    this.#outbox.add(this.#record(record));
  }

  /** Queues a message if it matches. Messages never change, so it is encoded later. */
  offer(message: Message, atMs: number): void {
    if (!this.#matches(message)) return;
    // After a loss the queue has to drain by half, so that the watcher gets long runs of messages and few reports.
    if (this.#outbox.length >= (this.#lost > 0 ? waitingMax / 2 : waitingMax)) {
      this.#lost++;
      this.#lostInAll++;
      return;
    }
    this.#reportLoss();
    this.#outbox.add({ encode: (place) => this.#encode(message as WireMessage, atMs, place) });
  }

  end(): void {
    this.#outbox.close(this.#record({ what: 'watch.ended', count: this.#lost + this.#outbox.length }));
  }

  #reportLoss(): void {
    if (this.#lost === 0) return;
    this.add({ what: 'records.lost', count: this.#lost, why: 'the watch matches more than this host can send' });
    this.#lost = 0;
  }

  #record(record: object): QueuedMessage {
    const { host, engine } = this.#host;
    const atMs = engine.now();
    return { encode: (place) => encode({ ...record, host, atMs, place }, 'json') };
  }

  #encode(sent: WireMessage, atMs: number, place: number): Uint8Array {
    const { host, connection } = this.#host;
    const { type, body, from, to, seq, causeFrom, causeSeq, sentAt, request, stream, role } = sent;
    const message = {
      type,
      body,
      from,
      to,
      seq,
      causeFrom,
      causeSeq,
      sentAt,
      request,
      stream,
      place: sent.place,
      role,
    };
    const record = { what: 'message.sent', message, host, atMs, place };
    let data: Uint8Array | undefined;
    try {
      data = encodePayload(record, 'json', connection.maxPayload);
    } catch {
      // An add-on has sent a body that is not plain data, such as one with a cycle.
    }
    return data ?? encode({ ...record, message: { ...message, body: undefined }, isBodyOmitted: true }, 'json');
  }
}

/** Compiles a NATS pattern. It is tested for every message of the host, and `matchesSubject` splits both texts. */
function compile(pattern = '>'): Pick<RegExp, 'test'> {
  if (pattern === '>') return { test: () => true };
  const tokens = pattern
    .split('.')
    .map((token) => (token === '*' ? '[^.]+' : token === '>' ? '.+' : RegExp.escape(token)));
  return new RegExp(`^${tokens.join('\\.')}$`);
}

/** Parses a bare pattern for `to`, or an object of patterns. @throws RefusalError */
function parseFilter(data: Uint8Array, cluster: string): WatchFilter {
  const text = new TextDecoder().decode(data).trim();
  const example = `${cluster}.master.apiserver`;
  const isBare = !/^[{\uFFFD]/.test(text);
  const filter = isBare ? { to: text } : decodePayload(data, `${example}, or {"from": "${cluster}.node.*.kubelet"}`);
  const address: FieldRule = {
    test: (value) => isPattern(value) && [cluster, '*', '>'].includes(value.split('.', 1).join()),
    expected: `a NATS subject or pattern that starts with "${cluster}."`,
    example,
  };
  const type = { test: isPattern, expected: 'a message type or a NATS pattern of types', example: 'object.*' };
  checkFields(filter, { to: address, from: address, type });
  return filter;
}

function isPattern(value: unknown): value is string {
  if (typeof value !== 'string' || value.length > 500) return false;
  const tokens = value.split('.');
  return tokens.every(
    (token, i) => token === '*' || (token === '>' ? i === tokens.length - 1 : /^[^\s*>]+$/.test(token)),
  );
}
