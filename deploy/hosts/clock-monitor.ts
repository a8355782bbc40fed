/** Compares this host's clock with those of the other hosts at intervals, and warns of one that is off. */

import type { NatsConnection } from 'nats';
import type { Clock } from '../../engine/event-loop/clock.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { type ClockOffset, clockOffsetMaxMs, describeOffset, measureClock } from './clock-offset.ts';

/** Interval between two rounds, in ms. */
const roundEveryMs = 30_000;
/** How many hosts are asked in a round. Where there are more, they take turns. */
const hostsPerRound = 16;

/** An offset, and when it was measured (ms since the Unix epoch). */
export interface MeasuredOffset extends ClockOffset {
  readonly at: number;
}

/** The options of a clock monitor. */
export interface ClockMonitorOptions {
  readonly cluster: string;
  readonly host: string;
  readonly clock: Clock;
  /** Returns the hosts to compare with. */
  readonly hosts: () => readonly string[];
  readonly warn: (line: string) => void;
}

/** A monitor of the other hosts' clocks. */
export class ClockMonitor {
  readonly #connection: NatsConnection;
  readonly #options: ClockMonitorOptions;
  readonly #offsets = new Map<string, MeasuredOffset>();
  readonly #warned = new Set<string>();
  #nextHost = 0;
  #cancelRound = () => {};
  #isStopped = false;

  constructor(connection: NatsConnection, options: ClockMonitorOptions) {
    this.#connection = connection;
    this.#options = options;
  }

  /** Returns the last measured offset of each host. */
  get offsets(): ReadonlyMap<string, MeasuredOffset> {
    return this.#offsets;
  }

  start(): void {
    void this.#round();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRound();
  }

  async #round(): Promise<void> {
    const { hosts, host, clock } = this.#options;
    const others = hosts().filter((name) => name !== host);
    for (const name of this.#offsets.keys()) if (!others.includes(name)) this.#offsets.delete(name);
    for (let i = 0; i < Math.min(others.length, hostsPerRound) && !this.#isStopped; i++) {
      await this.#measure(others[this.#nextHost++ % others.length] as string);
    }
    if (this.#isStopped) return;
    this.#cancelRound = clock.wait(roundEveryMs, () => void this.#round(), true);
  }

  async #measure(name: string): Promise<void> {
    const { cluster, clock, warn } = this.#options;
    const offset = await measureClock(this.#connection, hostAddress(cluster, name, 'clock'), clock);
    if (offset === undefined) {
      this.#offsets.delete(name);
      return;
    }
    this.#offsets.set(name, { ...offset, at: clock.wall() });
    const isOff = Math.abs(offset.offsetMs) - offset.uncertaintyMs > clockOffsetMaxMs;
    if (isOff && !this.#warned.has(name)) {
      warn(
        `the clock of host ${name} differs by ${describeOffset(offset)} from this one's: etcd tolerates less than a second, and ages, token lifetimes and the order of events are off by that much; sync both with NTP`,
      );
    }
    if (isOff) this.#warned.add(name);
    else this.#warned.delete(name);
  }
}
