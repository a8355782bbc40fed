/** The health of a host, as the host reports it. */

import type { Clock } from '../../engine/event-loop/clock.ts';
import type { MeasuredOffset } from './clock-monitor.ts';
import type { MemberHealth } from './etcd-health.ts';
import type { Membership } from './membership.ts';
import type { Slowdown } from './speed-meter.ts';

/** The health report of a host. Durations are in ms, times in ms since the Unix epoch on the host's clock. */
export interface HostHealth {
  readonly cluster: string;
  readonly host: string;
  readonly version: string;
  /** The fingerprint of its code. */
  readonly fingerprint: string;
  readonly pid: number;
  /** The name of its machine. */
  readonly machine: string;
  readonly now: number;
  readonly joinedAt: number;
  readonly uptimeMs: number;
  /** How many cores the process used since the last sample. */
  readonly cpuCores: number;
  readonly rssBytes: number;
  readonly actors: number;
  /** Envelopes to and from other hosts. */
  readonly messages: {
    readonly in: number;
    readonly out: number;
    readonly inPerSecond: number;
    readonly outPerSecond: number;
    readonly dropped: number;
  };
  /** How far the actors are behind the clock. */
  readonly lagMs: number;
  /** While the cluster lags or runs at speed `max`. */
  readonly slowdown?: Slowdown;
  readonly lease: { readonly isValid: boolean; readonly ageMs: number };
  readonly nats: { readonly server: string; readonly roundTripMs: number };
  readonly ownServer?: OwnServer | undefined;
  /** The NATS servers whose hosts renew their leases, but do not answer this one. */
  readonly unreachableServers?: readonly string[];
  /** The folders of its data that cannot be written now; absent if there are none. */
  readonly unwritable?: readonly string[];
  /** Its members of etcd; absent if it has none. */
  readonly etcd?: readonly MemberHealth[];
  /** The offsets of the other hosts' clocks from this one's. */
  readonly clocks: Readonly<Record<string, MeasuredOffset>>;
}

/** The NATS server that a host runs. */
export interface OwnServer {
  readonly name: string;
  /** The name of its state; absent up to Troupe 0.8. */
  readonly state?: string;
  /** What it says about the servers of other clusters. */
  readonly warnings?: readonly string[];
  /** The host to whose server the link is cut, while this one is stopped for that. */
  readonly cutFrom?: string;
}

/** Returns the part of a host's health that is about its data. */
export function storageHealth(
  unwritable: readonly string[],
  etcd: readonly MemberHealth[],
): Pick<HostHealth, 'unwritable' | 'etcd'> {
  return { ...(unwritable.length > 0 && { unwritable }), ...(etcd.length > 0 && { etcd }) };
}

/** Envelopes to and from other hosts until now. */
export interface EnvelopeCounts {
  readonly in: number;
  readonly out: number;
  readonly dropped: number;
}

/** Interval in ms between two samples of the rates per second. */
export const sampleEveryMs = 2_000;

/** Samples the CPU time and the traffic of the process, and computes rates per second. */
export class UsageSampler {
  readonly #traffic: () => EnvelopeCounts;
  readonly #clock: Clock;
  #last: { atMs: number; cpuUs: number; traffic: EnvelopeCounts };
  #rates = { cpuCores: 0, inPerSecond: 0, outPerSecond: 0 };

  constructor(traffic: () => EnvelopeCounts, clock: Clock) {
    this.#clock = clock;
    this.#traffic = traffic;
    this.#last = this.#readUsage();
  }

  /** Takes a sample, and computes the rates since the one before. */
  sample(): void {
    const before = this.#last;
    const now = this.#readUsage();
    const seconds = (now.atMs - before.atMs) / 1000;
    if (seconds <= 0) return;
    this.#last = now;
    this.#rates = {
      cpuCores: (now.cpuUs - before.cpuUs) / 1e6 / seconds,
      inPerSecond: (now.traffic.in - before.traffic.in) / seconds,
      outPerSecond: (now.traffic.out - before.traffic.out) / seconds,
    };
  }

  get rates(): { readonly cpuCores: number; readonly inPerSecond: number; readonly outPerSecond: number } {
    return this.#rates;
  }

  #readUsage(): { atMs: number; cpuUs: number; traffic: EnvelopeCounts } {
    const { user, system } = process.cpuUsage();
    return { atMs: this.#clock.now(), cpuUs: user + system, traffic: this.#traffic() };
  }
}

/** The part of a host's health that comes from its engine and its transport. */
export interface EngineHealth {
  readonly actors: number;
  readonly lagMs: number;
  readonly traffic: EnvelopeCounts;
}

/** Returns the whole health report of a host. */
export function healthOf(
  membership: Membership,
  engineHealth: EngineHealth,
  rates: UsageSampler['rates'],
  nats: HostHealth['nats'],
  clocks: ReadonlyMap<string, MeasuredOffset>,
): HostHealth {
  const { cluster, host, entry, lease, document } = membership;
  const { version, fingerprint } = entry.code ?? document.code;
  const { cpuCores, inPerSecond, outPerSecond } = rates;
  return {
    cluster,
    host,
    version,
    fingerprint,
    pid: entry.pid,
    machine: entry.machine,
    now: membership.clock.wall(),
    joinedAt: entry.joinedAt,
    uptimeMs: Math.round(process.uptime() * 1000),
    cpuCores,
    rssBytes: process.memoryUsage.rss(),
    actors: engineHealth.actors,
    messages: { ...engineHealth.traffic, inPerSecond, outPerSecond },
    lagMs: engineHealth.lagMs,
    lease: { isValid: lease.isCertainlyValid(), ageMs: lease.ageMs },
    nats,
    clocks: Object.fromEntries(clocks),
  };
}
