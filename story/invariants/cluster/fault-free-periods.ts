/** Tracks whether faults are in force. Some temporary states are allowed only after a fault. */

import type { RecordedInput } from '../../../engine/core/engine-input.ts';
import type { FaultBoundary } from '../../../engine/core/faults.ts';
import type { EndedActor, SpawnedActor } from '../../../engine/core/recorder.ts';

/** After this time all components have noticed a fault: client-go gives up a silent stream after 45 s. */
const settleMs = 60_000;

/** The components that a cluster misses, however they have ended. */
const neededKinds = /^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler|kubelet|kube-proxy)$/;

/** Follows the faults of a run. */
export class FaultFreePeriods {
  private readonly lasting = new Set<string>();
  /** Crashed processes that have not been started again. */
  private readonly down = new Set<string>();
  /** Components that are down without a crash: killed for their memory, shut down, or being upgraded. By address. */
  private readonly stoppedKinds = new Map<string, string>();
  /** The machine of each process, until that is removed for good. */
  private readonly machines = new Map<string, string>();
  private lastMs = Number.NEGATIVE_INFINITY;

  /** Records a fault that happens once, or the begin or end of a lasting one. */
  recordFault(atMs: number, band?: FaultBoundary): void {
    this.lastMs = atMs;
    if (band?.is === 'begin') this.lasting.add(band.id);
    else if (band?.is === 'end') this.lasting.delete(band.id);
  }

  /** Handles an input. Nobody misses the processes of a machine that is removed. */
  handleInput({ deed }: RecordedInput): void {
    if (!('do' in deed) || deed.do !== 'remove') return;
    for (const [address, machine] of this.machines)
      if (machine === deed.args[0])
        for (const known of [this.machines, this.down, this.stoppedKinds]) known.delete(address);
  }

  /** Handles the start of an actor. */
  handleSpawned({ address, machine, parent }: SpawnedActor, atMs: number): void {
    if (parent === '') this.machines.set(address, machine);
    if (this.stoppedKinds.delete(address)) this.recordFault(atMs);
    this.down.delete(address);
  }

  /** Handles the end of an actor. Those with a parent are restarted by it. */
  handleEnded({ address, kind, parent, reason }: EndedActor): void {
    // A member of etcd ends by itself when the others have removed it.
    if (parent !== '' || !this.machines.has(address) || (kind === 'etcd' && reason === 'done')) return;
    if (reason === 'crashed') this.down.add(address);
    else if (neededKinds.test(kind)) this.stoppedKinds.set(address, kind);
  }

  /** When a fault last began or ended. */
  get lastFaultMs(): number {
    return this.lastMs;
  }

  /** The kinds of components that are down without a crash. */
  get stopped(): string[] {
    return [...new Set(this.stoppedKinds.values())];
  }

  /** Returns whether no fault is in force, and none was recently. */
  isFaultFree(atMs: number): boolean {
    return this.lasting.size === 0 && this.stoppedKinds.size === 0 && atMs - this.lastMs > settleMs;
  }

  /** Whether nothing is broken now, so that the cluster must recover by itself. */
  get isHealed(): boolean {
    return this.lasting.size === 0 && this.down.size === 0 && this.stoppedKinds.size === 0;
  }
}
