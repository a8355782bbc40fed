/**
 * Watches what a host can know of its network and its disk, while it is recorded. Silence is counted in checks, between
 * which the process reads its sockets, so a host that stalls does not take that for the silence of others.
 */

import { every } from '../../engine/event-loop/clock.ts';
import type { NatsClient, NatsEvent } from '../../engine/nats/nats-client.ts';
import { localServersAmong } from '../../engine/nats/server-choice.ts';
import type { HostNote, WatchNotes } from '../../trace/hosts/host-notes.ts';

/** The host that is watched. */
export interface NotedHost {
  readonly address: string;
  readonly machine: string;
  readonly client: NatsClient;
  /** Returns the time of its actors. */
  now(): number;
  /** Returns the hosts that should report their time to it, each with a value that changes with every report. */
  reports(): ReadonlyMap<string, unknown>;
  ownServer(): { readonly name: string; readonly cutFrom?: string } | undefined;
  isFenced(): boolean;
  isUnwritable(): boolean;
}

const checkEveryMs = 250;
/** After so many checks without a sign of life, a server or a host counts as silent. */
const silentChecks = 6;

/** Counts the checks since a value last changed. */
class Pulse {
  checks = 0;
  /** The time of the last check that saw a change. */
  lastMs: number;
  #value: unknown;

  constructor(nowMs: number) {
    this.lastMs = nowMs;
  }

  /** Returns whether it has just fallen silent, or come back. */
  check(value: unknown, nowMs: number): 'silent' | 'back' | undefined {
    if (value === undefined || value === this.#value) return ++this.checks === silentChecks ? 'silent' : undefined;
    const wasSilent = this.checks >= silentChecks;
    this.checks = 0;
    this.lastMs = nowMs;
    this.#value = value;
    return wasSilent ? 'back' : undefined;
  }
}

/** Returns the source of a host's notes. It costs nothing while nobody records. */
export function notesOf(host: NotedHost): WatchNotes {
  return (write) => {
    const watch = new NoteWatch(host, (note) => write(host.address, note));
    return () => watch.stop();
  };
}

class NoteWatch {
  readonly #host: NotedHost;
  readonly #stops: (() => void)[];
  readonly #server: Pulse;
  readonly #others = new Map<string, Pulse>();
  #write: (note: HostNote) => void;
  #pongs = 0;
  #isConnected = false;
  #cutFrom: string | undefined;
  #isFenced = false;
  #isUnwritable = false;

  constructor(host: NotedHost, write: (note: HostNote) => void) {
    const { client } = host;
    this.#host = host;
    this.#write = write;
    this.#server = new Pulse(host.now());
    this.#stops = [
      every(client.clock, checkEveryMs, () => this.#check()),
      client.onEvent((event) => this.#handleEvent(event)),
    ];
    if (client.isConnected) void this.#noteConnected();
  }

  stop(): void {
    for (const stop of this.#stops) stop();
    this.#write = () => {};
  }

  #handleEvent({ what, move }: NatsEvent): void {
    if (what === 'reconnected') void this.#noteConnected();
    else if (what === 'disconnected')
      this.#noteDisconnected(move === undefined ? 'closed' : move === 'silent' ? move : 'moved', 0);
  }

  #check(): void {
    const nowMs = this.#host.now();
    if (this.#host.client.isConnected) this.#checkServer(nowMs);
    for (const [host, report] of this.#host.reports()) {
      const pulse = this.#others.get(host) ?? new Pulse(nowMs);
      this.#others.set(host, pulse);
      const change = pulse.check(report, nowMs);
      if (change === 'silent') this.#write({ is: 'unheard', host, agoMs: nowMs - pulse.lastMs });
      else if (change === 'back') this.#write({ is: 'heard', host });
    }
    const cutFrom = this.#host.ownServer()?.cutFrom;
    if (cutFrom !== this.#cutFrom && this.#cutFrom !== undefined) this.#write({ is: 'mended', host: this.#cutFrom });
    if (cutFrom !== this.#cutFrom && cutFrom !== undefined) this.#write({ is: 'cut', host: cutFrom });
    this.#cutFrom = cutFrom;
    const isFenced = this.#host.isFenced();
    if (isFenced !== this.#isFenced) this.#write({ is: isFenced ? 'fenced' : 'leased' });
    this.#isFenced = isFenced;
    const isUnwritable = this.#host.isUnwritable();
    if (isUnwritable !== this.#isUnwritable) this.#write({ is: isUnwritable ? 'unwritable' : 'writable' });
    this.#isUnwritable = isUnwritable;
  }

  #checkServer(nowMs: number): void {
    const { nats, reconnects } = this.#host.client;
    const change = this.#server.check(nats.stats().inMsgs + this.#pongs + reconnects, nowMs);
    if (this.#server.checks === 1)
      nats.flush().then(
        () => this.#pongs++,
        () => {},
      );
    if (change === 'silent') this.#noteDisconnected('silent', nowMs - this.#server.lastMs);
    else if (change === 'back' && !this.#isConnected) void this.#noteConnected();
  }

  #noteDisconnected(how: 'silent' | 'closed' | 'moved', agoMs: number): void {
    if (this.#isConnected) this.#write({ is: 'disconnected', how, agoMs });
    this.#isConnected = false;
  }

  async #noteConnected(): Promise<void> {
    const { client, machine } = this.#host;
    const address = client.nats.getServer();
    const server = client.nats.info?.server_name ?? address;
    const ownServer = this.#host.ownServer()?.name;
    this.#isConnected = true;
    const isLocal = (await localServersAmong([address])).length > 0 || server === ownServer;
    if (this.#isConnected)
      this.#write({ is: 'connected', machine, server, address, isLocal, ...(ownServer && { ownServer }) });
  }
}
