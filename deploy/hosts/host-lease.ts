/** The lease of this host: renewed at intervals, and only trusted while no other host can have taken it. */

import type { Clock } from '../../engine/event-loop/clock.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { hasNoResponder } from '../nats/nats-error.ts';
import type { HostProcess } from './cluster-document.ts';
import type { LeaseStore } from './lease-store.ts';

/** Interval between two renewals, in ms. */
const renewEveryMs = 2_000;
/** The interval in the second half of a lease: an election of NATS leaves only a few seconds of it. */
const retryAfterMs = 250;
/** The interval between two calls of the holder's `maintain`. */
const maintainEveryMs = 60_000;
/** After this share of a lease's time without a renewal, a host changes its server, and then at this interval. */
const changeServerShare = 0.75;
const changeServerEveryMs = 60_000;
/**
 * The part of a lease's duration that does not count as valid: the clocks of NATS's servers may differ by that much.
 */
const safetyMargin = 0.2;

/** Observes the state of a lease; each method is called once per change. */
export interface LeaseObserver {
  /** The lease may have expired: no message may leave or come in. */
  uncertain(why: string): void;
  /** The lease is valid again, and the host still has its claim. `gapMs` is how long that was uncertain. */
  confirmed(gapMs: number): void;
  /** Another process has the claim; this process has to end. */
  lost(error: HostsError): void;
}

/** The host that holds a lease. */
export interface LeaseHolder {
  readonly host: string;
  readonly process: HostProcess;
  /** Confirms the host's claim after the lease had expired. @throws HostsError `lost` when another process has it */
  confirm(): Promise<unknown>;
  /** Creates again what NATS has lost: the leases and the document. It reports its own errors. */
  restore(): Promise<void>;
  /** Called from time to time while NATS answers. It reports its own errors. */
  maintain?(): Promise<void>;
}

/** The readings of both clocks at one time. */
interface ClockReading {
  readonly monotonic: number;
  readonly wall: number;
}

/** The lease of a host. */
export class HostLease {
  readonly #leases: LeaseStore;
  readonly #holder: LeaseHolder;
  readonly #clock: Clock;
  /** How long a confirmed renewal counts, in ms. */
  readonly #validMs: number;
  readonly #everyMs: number;
  #observer: LeaseObserver | undefined;
  /** When the last renewal that NATS confirmed was sent. */
  #renewedAt: ClockReading | undefined;
  #uncertainSince: number | undefined;
  #cancelRenewal = () => {};
  #cancelExpiry = () => {};
  #state: 'new' | 'kept' | 'lost' | 'ended' = 'new';
  #lastError = '';
  #onRenewed: (() => void) | undefined;
  #isRestoring = false;
  #maintainedAt: number;
  #changedServerAt = Number.NEGATIVE_INFINITY;

  constructor(leases: LeaseStore, holder: LeaseHolder) {
    this.#leases = leases;
    this.#holder = holder;
    this.#clock = leases.clock;
    this.#validMs = leases.maxAgeMs * (1 - safetyMargin);
    this.#everyMs = Math.min(renewEveryMs, leases.maxAgeMs / 5);
    this.#maintainedAt = leases.clock.now();
  }

  /** Writes the lease for the first time. The host claims its part afterwards. @throws HostsError */
  async acquire(): Promise<void> {
    const sentAt = this.#readClocks();
    await this.#leases.create(this.#holder.host, this.#holder.process);
    this.#renewedAt = sentAt;
  }

  /**
   * Renews the lease from now on. `onRenewed` is called after each renewal.
   *
   * @throws HostsError when it has expired already
   */
  async startRenewing(observer: LeaseObserver, onRenewed?: () => void): Promise<void> {
    this.#observer = observer;
    this.#onRenewed = onRenewed;
    this.#state = 'kept';
    // Joining may have taken longer than the lease lasts.
    if (!this.isCertainlyValid()) await this.#renew();
    if (!this.isCertainlyValid()) throw this.#renewalError();
    this.#scheduleExpiry();
    this.#scheduleRenewal();
  }

  /**
   * Returns whether no other process can have this host's claim now: the last renewal that NATS confirmed was sent less
   * than a lease's duration ago. A process that was stopped, or whose machine slept, knows it at once when it
   * continues. The monotonic clock shows the first, and the wall clock, which goes on while a machine sleeps, the
   * second.
   */
  isCertainlyValid(): boolean {
    if (this.#renewedAt === undefined || this.#uncertainSince !== undefined || this.#state !== 'kept') return false;
    return this.#ageMs(this.#renewedAt) < this.#validMs;
  }

  /** Returns how long ago the last renewal that NATS confirmed was sent, in ms. */
  get ageMs(): number {
    return this.#renewedAt === undefined ? Number.POSITIVE_INFINITY : this.#ageMs(this.#renewedAt);
  }

  /** Stops the renewals; the lease expires by itself. */
  stop(): void {
    if (this.#state !== 'lost') this.#state = 'ended';
    this.#cancelRenewal();
    this.#cancelExpiry();
  }

  /**
   * Removes the lease, so that other hosts need not wait until it expires.
   *
   * @throws HostsError where NATS does not answer
   */
  async release(): Promise<void> {
    this.stop();
    await this.#leases.remove(this.#holder.host, this.#holder.process.id);
  }

  /** Reports that another process has the claim. */
  handleLostClaim(error: HostsError): void {
    if (this.#state !== 'kept' && this.#state !== 'new') return;
    this.#state = 'lost';
    this.stop();
    this.#observer?.lost(error);
  }

  #scheduleRenewal(): void {
    if (this.#state !== 'kept') return;
    const isUrgent = this.ageMs >= this.#validMs / 2 && this.isCertainlyValid();
    this.#cancelRenewal = this.#clock.wait(
      isUrgent ? Math.min(retryAfterMs, this.#everyMs) : this.#everyMs,
      async () => {
        await this.#renew();
        this.#scheduleRenewal();
      },
    );
  }

  async #renew(): Promise<void> {
    this.#checkValidity();
    const sentAt = this.#readClocks();
    const { host, process } = this.#holder;
    try {
      await this.#leases.renew(host, process);
      if (this.#state !== 'kept') return;
      // A renewal that is confirmed too late does not count: another host may have found no lease meanwhile.
      this.#checkValidity();
      const uncertainSince = this.#uncertainSince;
      if (uncertainSince !== undefined) await this.#holder.confirm();
      if (this.#state !== 'kept' || this.#ageMs(sentAt) >= this.#validMs) return;
      this.#renewedAt = sentAt;
      this.#uncertainSince = undefined;
      this.#changedServerAt = Number.NEGATIVE_INFINITY;
      this.#scheduleExpiry();
      if (uncertainSince !== undefined) this.#observer?.confirmed(this.#clock.now() - uncertainSince);
      this.#onRenewed?.();
      this.#maintain();
    } catch (error) {
      if (error instanceof HostsError && error.code === 'lost') {
        this.handleLostClaim(error);
        return;
      }
      this.#lastError = error instanceof Error ? error.message : String(error);
      this.#changeServer();
      if (hasNoResponder(error)) this.#restore();
    }
  }

  /** Creates again what NATS may have lost, while the renewals go on. Where this fails, the next renewal fails too. */
  #restore(): void {
    if (this.#isRestoring) return;
    this.#isRestoring = true;
    void this.#holder.restore().finally(() => {
      this.#isRestoring = false;
    });
  }

  #maintain(): void {
    const now = this.#clock.now();
    if (now - this.#maintainedAt < maintainEveryMs) return;
    this.#maintainedAt = now;
    void this.#holder.maintain?.();
  }

  /**
   * Connects to another NATS server when renewals have failed for longer than an election takes. The present one may be
   * cut off from the others, which this host can still reach. A move loses messages, so it comes no sooner.
   */
  #changeServer(): void {
    const now = this.#clock.now();
    if (this.ageMs < this.#validMs * changeServerShare || now - this.#changedServerAt < changeServerEveryMs) return;
    this.#changedServerAt = now;
    this.#leases.changeServer();
  }

  /** Reports once that the lease may have expired. */
  #checkValidity(): void {
    if (this.#state !== 'kept' || this.#uncertainSince !== undefined || this.isCertainlyValid()) return;
    this.#uncertainSince = this.#clock.now() - Math.max(0, this.ageMs - this.#validMs);
    const why = this.#lastError === '' ? 'this process was suspended, or NATS did not answer in time' : this.#lastError;
    this.#observer?.uncertain(why);
  }

  #scheduleExpiry(): void {
    this.#cancelExpiry();
    this.#lastError = '';
    this.#cancelExpiry = this.#clock.wait(Math.max(0, this.#validMs - this.ageMs) + 1, () => this.#checkValidity());
  }

  #readClocks(): ClockReading {
    return { monotonic: this.#clock.now(), wall: this.#clock.wall() };
  }

  #ageMs({ monotonic, wall }: ClockReading): number {
    return Math.max(this.#clock.now() - monotonic, this.#clock.wall() - wall);
  }

  #renewalError(): HostsError {
    const what = `could not renew its lease in time: ${this.#lastError || 'NATS did not answer'}`;
    return new HostsError('nats', `host ${this.#holder.host}`, what, 'check NATS, and restart the host');
  }
}
