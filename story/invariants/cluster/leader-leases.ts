/** Tracks how long leading components have worked without interruption, by the Leases that they renew. */

import { fastForwardLogs } from '../../../protocol/fast-forward.ts';
import type { Lease } from '../../../protocol/objects.ts';
import type { ObjectWrite } from './stored-objects.ts';

/** The Leases of the leading components. */
export const controllerManagerLease = 'kube-system/kube-controller-manager';
export const schedulerLease = 'kube-system/kube-scheduler';

/** A holder renews its Lease every 2 s (`--leader-elect-retry-period`). A longer gap counts as an interruption. */
const gapMs = 5_000;

interface LeaseHolder {
  holder: string;
  sinceMs: number;
  renewedMs: number;
}

/** Follows the Leases of leaders. */
export class LeaderLeases {
  private readonly tenures = new Map<string, LeaseHolder>();
  /** Whether renewals are left out, which is no interruption. */
  private isFastForward = false;

  /** Handles a log line. */
  handleLog(message: string, atMs: number): void {
    if (message === fastForwardLogs.began) this.isFastForward = true;
    if (message !== fastForwardLogs.ended) return;
    this.isFastForward = false;
    for (const tenure of this.tenures.values()) tenure.renewedMs = atMs;
  }

  /** Handles a write of a Lease. */
  handleWrite({ resource, key, now }: ObjectWrite, atMs: number): void {
    if (resource !== 'leases.coordination.k8s.io' || now === undefined) return;
    if (key !== controllerManagerLease && key !== schedulerLease) return;
    const holder = (now as Lease).spec?.holderIdentity ?? '';
    const holderState = this.tenures.get(key);
    if (holderState === undefined || holderState.holder !== holder || atMs - holderState.renewedMs > gapMs) {
      this.tenures.set(key, { holder, sinceMs: atMs, renewedMs: atMs });
    } else holderState.renewedMs = atMs;
  }

  /** Returns the holder of a Lease; empty where there never was one. */
  holderOf(lease: string): string {
    return this.tenures.get(lease)?.holder ?? '';
  }

  /**
   * Returns since when a Lease was renewed without interruption, in ms since the epoch; Infinity where it is not
   * renewed now.
   */
  steadySince(lease: string, atMs: number): number {
    const tenure = this.tenures.get(lease);
    const isRenewed = tenure !== undefined && (this.isFastForward || atMs - tenure.renewedMs <= gapMs);
    return isRenewed ? tenure.sinceMs : Number.POSITIVE_INFINITY;
  }
}
