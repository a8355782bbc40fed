/**
 * Keeps a host from running ahead of the others, so that overload costs time and causes no timeout. Hosts report their
 * time to each other, and each stays within a window of the slowest that it hears from.
 */

import type { Engine } from '../../engine/engine.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import type { HostsLimit } from '../../engine/event-loop/time-limit.ts';
import type { HostClock } from './host-clock.ts';
import { type Slowdown, SpeedMeter } from './speed-meter.ts';

/** What a host tells another. It travels behind the messages that were sent before it. */
export interface PaceReport {
  readonly host: string;
  /** The time of its actors, in ms since the Unix epoch. */
  readonly nowMs: number;
  readonly phase?: 'starting' | 'stopped' | undefined;
  /** Whether packets of applications have left it lately. */
  readonly hasPackets?: boolean;
  /** The host that it waits for, directly or through another. */
  readonly waitsFor?: string | undefined;
  /** The bytes that it has sent to all hosts, and that count in the receiver's last report. */
  readonly sentBytes?: number;
  readonly seenBytes?: number | undefined;
  /** The ms after `nowMs` that it has slept through, and would skip. */
  readonly sleptMs?: number | undefined;
  /** How many hosts share the bytes that it may have left to read. */
  readonly senders?: number;
  /** Its monotonic clock, and `leastDelayMs` of the receiver's reports. */
  readonly sentAt?: number;
  readonly leastDelayMs?: number | undefined;
}

/** What a pacer needs of its host. */
export interface PacerOptions {
  readonly host: string;
  readonly clock: Clock;
  readonly engine: Pick<Engine, 'time' | 'now'>;
  readonly send: (host: string, report: PaceReport) => void;
  /** Returns whether NATS knows that a host is not connected. */
  readonly isGone: (host: string) => Promise<boolean>;
  /** Called with whether fewer wake-ups matter more than some ms of latency. */
  readonly setResting: (isResting: boolean) => void;
  readonly sent: () => { readonly bytes: number; readonly hasPackets: boolean };
  /** Returns the host's clock, which skips a sleep when the reports allow it. */
  readonly hostClock?: () => Pick<HostClock, 'sleptMs' | 'skipSleep'>;
}

/**
 * How far a host may be ahead of another's last report, in ms of the cluster's time: at any speed, and at all. Twice the
 * latter stays below etcd's election timeout. Applications have shorter timeouts, and a request crosses hosts many times.
 */
const windows = {
  quiet: { freeMs: 100, aheadMs: 400, reportEveryMs: 150 },
  withPackets: { freeMs: 20, aheadMs: 150, reportEveryMs: 50 },
};
/** The part of the free window after which a fast cluster reports, so that the others need not stop. */
const reportShare = 0.75;
/** ms of silence after which a host counts as frozen or cut off. Collections of garbage grow with the cluster. */
const patience = { leastMs: 2_000, msPerNode: 1, mostMs: 10_000 };
/** ms of silence after which NATS is asked about a host. */
const probeAfterMs = 300;
/** For so many ms of a host's silence the others make up no lag: that would stretch a short fault into a long one. */
const steadyMs = 20_000;
/** A host that returns from further back, in ms, catches up alone. */
const behindMaxMs = 600_000;
/** By how much the shortest delay grows with each report, so that a network that has become slower is noticed. */
const forgottenMs = 0.2;
/** From so many nodes on, hosts gather their work, unless packets of applications pass between them. */
const restsFromNodes = 200;
/** Bytes that a host may have left to read, of one sender and of all together. NATS disconnects a client at 64 MB. */
const unreadBytesMax = { ofOne: 24 << 20, ofAll: 32 << 20 };

interface Peer {
  report: PaceReport;
  /** Counts only the time in which this host was listening. */
  silentMs: number;
  probe: 'none' | 'sent' | 'gone';
  /** The shortest recent delay of its reports, plus the offset of the two clocks, which cancels out in a round trip. */
  leastDelayMs: number | undefined;
}

/** The pacer of one host, from its creation to `stop`. */
export class HostPacer {
  /** Called with how late each report of a running host is, in the cluster's time. Its messages are just as late. */
  onDelay: (host: string, delayMs: number) => void = () => {};
  readonly #options: PacerOptions;
  #meter = new SpeedMeter();
  readonly #peers = new Map<string, Peer>();
  #names: readonly string[] = [];
  #nodeCount = 0;
  #phase: PaceReport['phase'] = 'starting';
  #window = windows.quiet;
  /** The smallest share that this host has of the unread bytes of another. */
  #leastShareBytes = unreadBytesMax.ofOne;
  /** The peer that sets the limit. */
  #slowest: Peer | undefined;
  #reported = { at: Number.NEGATIVE_INFINITY, nowMs: 0, bytes: 0 };
  #tickedAt: number;
  #cancelTick = () => {};

  constructor(options: PacerOptions) {
    this.#options = options;
    this.#tickedAt = options.clock.now();
    options.engine.time.afterTurn = () => this.#handleTurn();
    options.engine.time.afterSkip.add(() => this.#handleSkip());
    this.#scheduleTick();
  }

  /** The cluster's ms per ms of real time, lately. */
  get realSpeed(): number {
    return this.#meter.speed;
  }

  /** Undefined while the cluster keeps up with its clock. */
  get slowdown(): Slowdown | undefined {
    return this.#meter.slowdown;
  }

  /** The hosts that should report to it, each with its last report, unless that was long ago. */
  get reports(): Map<string, PaceReport | undefined> {
    return new Map(this.#names.map((name) => [name, this.#peers.get(name)?.report]));
  }

  /** Sets the hosts to exchange reports with, and the size of the cluster. */
  setPeers(names: readonly string[], nodeCount: number): void {
    this.#names = names;
    this.#nodeCount = nodeCount;
    for (const name of this.#peers.keys()) if (!names.includes(name)) this.#peers.delete(name);
    this.#limit();
  }

  handleReport(report: PaceReport): void {
    if (!this.#names.includes(report.host) || !Number.isFinite(report.nowMs)) return;
    if (report.phase === undefined) this.onDelay(report.host, this.#options.engine.now() - report.nowMs);
    const before = report.phase === undefined ? this.#peers.get(report.host)?.leastDelayMs : undefined;
    const delayMs = report.sentAt && this.#options.clock.now() - report.sentAt;
    const leastDelayMs = delayMs && Math.min(delayMs, (before ?? delayMs) + forgottenMs);
    if (report.phase === 'stopped') this.#peers.delete(report.host);
    else this.#peers.set(report.host, { report, silentMs: 0, probe: 'none', leastDelayMs });
    this.#limit();
    this.#options.hostClock?.().skipSleep();
  }

  /**
   * Returns how many ms this host may skip without leaving another behind: up to where the others are, or would skip to
   * themselves. Only a host that hears from all others may rely on the latter; the rest follow it.
   */
  skippableMs(hearsFromAll: boolean): number {
    const reachedMs = [...this.#peers.values()].map(({ report: { nowMs, sleptMs = 0 } }) =>
      hearsFromAll ? nowMs + sleptMs : nowMs,
    );
    return Math.min(...reachedMs) - this.#options.engine.now();
  }

  /** Tells the others not to wait for this host any more. */
  stop(): void {
    this.#cancelTick();
    this.#phase = 'stopped';
    this.#report();
  }

  /** The speed of the cluster's clock, for which `max` is only lag that never ends. */
  get #speed(): number {
    const { speed, isPaused } = this.#options.engine.time.pace;
    return speed === 'max' || isPaused ? 1 : speed;
  }

  get #isLate(): boolean {
    return this.#options.engine.time.behindMs() > windows.quiet.aheadMs;
  }

  #scheduleTick(): void {
    const { freeMs, reportEveryMs } = this.#window;
    const isFast = this.#speed > 1 && this.#peers.size > 0;
    const inMs = isFast ? Math.max(2, (reportShare * freeMs) / this.#speed) : reportEveryMs;
    this.#cancelTick = this.#options.clock.wait(inMs, () => this.#tick(), true);
  }

  #tick(): void {
    const { clock, engine, host } = this.#options;
    const now = clock.now();
    const listenedMs = Math.min(now - this.#tickedAt, 2 * windows.quiet.reportEveryMs);
    this.#tickedAt = now;
    for (const peer of this.#peers.values()) this.#countSilence(peer, listenedMs);
    this.#limit();
    this.#meter.add(now, engine.now(), this.#isLate ? (this.#waitsFor() ?? host) : undefined);
    // A running engine takes a turn now, and reports after it.
    if (this.#phase === 'starting' || engine.time.pace.isPaused) this.#report();
    this.#scheduleTick();
  }

  #countSilence(peer: Peer, ms: number): void {
    peer.silentMs += ms;
    const { host, phase } = peer.report;
    if (peer.silentMs > steadyMs) this.#peers.delete(host);
    if (peer.silentMs <= probeAfterMs || peer.probe !== 'none' || phase === 'starting') return;
    peer.probe = 'sent';
    void this.#options.isGone(host).then((isGone) => {
      if (isGone) peer.probe = 'gone';
    });
  }

  #handleTurn(): void {
    const { engine, clock, sent } = this.#options;
    const { freeMs, reportEveryMs } = this.#window;
    const last = this.#reported;
    if (this.#phase === 'stopped') return;
    this.#phase = undefined;
    const hasSentMuch = sent().bytes - last.bytes > this.#leastShareBytes / 4;
    if (hasSentMuch) this.#limit();
    const isHurried = this.#speed > 1 || engine.time.behindMs() > freeMs;
    const hasAdvanced = isHurried && engine.now() - last.nowMs >= freeMs / 2;
    if (hasSentMuch || hasAdvanced || clock.now() - last.at >= reportShare * reportEveryMs) this.#report();
  }

  /** Skipped time says nothing about the cluster's speed. */
  #handleSkip(): void {
    this.#meter = new SpeedMeter();
    this.#limit();
    this.#report();
  }

  #report(): void {
    const { host, engine, clock, send, sent } = this.#options;
    const { bytes, hasPackets } = sent();
    const nowMs = engine.now();
    const phase = this.#phase;
    const waitsFor = this.#waitsFor();
    const sleptMs = this.#options.hostClock?.().sleptMs;
    this.#reported = { at: clock.now(), nowMs, bytes };
    for (const name of this.#names) {
      const { report, leastDelayMs } = this.#peers.get(name) ?? {};
      const link = { sentBytes: bytes, seenBytes: report?.sentBytes, sentAt: clock.now(), leastDelayMs };
      send(name, { host, nowMs, phase, hasPackets, waitsFor, sleptMs, senders: this.#names.length, ...link });
    }
  }

  #waitsFor(): string | undefined {
    const { engine, host } = this.#options;
    const report = this.#slowest?.report;
    if (report === undefined || report.nowMs >= engine.now()) return undefined;
    return report.waitsFor === host ? report.host : (report.waitsFor ?? report.host);
  }

  #limit(): void {
    const own = this.#options.sent();
    const limit = { freeUntilMs: Number.POSITIVE_INFINITY, untilMs: Number.POSITIVE_INFINITY };
    this.#slowest = undefined;
    this.#window = windows.quiet;
    this.#leastShareBytes = unreadBytesMax.ofOne;
    for (const peer of this.#peers.values()) {
      this.#leastShareBytes = Math.min(this.#leastShareBytes, shareBytesOf(peer.report));
      const window = own.hasPackets || peer.report.hasPackets ? windows.withPackets : windows.quiet;
      if (window !== windows.quiet) this.#window = window;
      const { freeUntilMs, untilMs } = this.#limitBy(peer, window, own.bytes) ?? limit;
      if (freeUntilMs < limit.freeUntilMs) this.#slowest = peer;
      limit.freeUntilMs = Math.min(limit.freeUntilMs, freeUntilMs);
      limit.untilMs = Math.min(limit.untilMs, untilMs);
    }
    const isLarge = this.#nodeCount >= restsFromNodes && this.#peers.size > 0;
    this.#options.setResting(isLarge && this.#window === windows.quiet && this.#speed <= 1);
    this.#options.engine.time.setLimit(limit);
  }

  #limitBy(
    { report, silentMs, probe, leastDelayMs }: Peer,
    window: typeof windows.quiet,
    sentBytes: number,
  ): HostsLimit | undefined {
    const { nowMs, phase, seenBytes = sentBytes } = report;
    if (this.#options.engine.now() - nowMs > behindMaxMs) return undefined;
    const patienceMs = phase === 'starting' ? patience.mostMs : patience.leastMs + this.#nodeCount * patience.msPerNode;
    if (probe === 'gone' || silentMs > Math.min(patienceMs, patience.mostMs)) {
      const untilMs = nowMs + (silentMs + windows.quiet.aheadMs) * this.#speed;
      return { freeUntilMs: untilMs, untilMs };
    }
    // Once the cluster lags, applications get only the latency of the network, and not the waits for a busy processor.
    const roundTripMs = Math.max(0, (leastDelayMs ?? 0) + (report.leastDelayMs ?? 0));
    const isTight = window === windows.withPackets && this.#isLate;
    const aheadMs = isTight ? Math.min(window.freeMs + roundTripMs, window.aheadMs) : window.aheadMs;
    if (sentBytes - seenBytes <= shareBytesOf(report))
      return { freeUntilMs: nowMs + window.freeMs, untilMs: nowMs + aheadMs };
    const untilMs = this.#options.engine.now() - 1;
    return { freeUntilMs: untilMs, untilMs };
  }
}

/** Returns how many bytes of one sender a host may have left to read. */
function shareBytesOf({ senders = 1 }: PaceReport): number {
  return Math.min(unreadBytesMax.ofOne, unreadBytesMax.ofAll / senders);
}
