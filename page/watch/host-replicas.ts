/** Reads the roles of replicas from the records of hosts, which have no steps, and which simply end when a host dies. */

import { hostStopped, type TraceRecord } from '../../protocol/trace/records.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { unknownRole } from '../snapshot/cluster-change.ts';

/** The role that a message proves of its sender, and the one that it gives to its receiver. */
const senderRoles = new Map([
  ['raft.heartbeat', 'leader'],
  ['raft.heard', 'follower'],
]);
const receiverRoles = new Map([
  ['leadership.acquired', 'leading'],
  ['leadership.lost', 'standby'],
]);

/** What becomes of the replicas of a host, by the reason why its records end. */
const finalRoles = new Map<string, string>([
  [hostStopped, 'dead'],
  [lossReasons.killed, 'dead'],
  [lossReasons.gone, 'silent'],
]);

/** Knows the replicas of each host. */
export class HostReplicas {
  readonly #byHost = new Map<string, Set<string>>();
  readonly #silentHosts = new Set<string>();
  readonly #setRole: (address: string, role: string, atMs: number) => void;

  constructor(setRole: (address: string, role: string, atMs: number) => void) {
    this.#setRole = setRole;
  }

  /** Adds an actor that runs on a host, if it is a replica. */
  add(address: string, host: string, atMs: number): void {
    if (!/^[^.]+\.master\.[^.]+\.\d+$/.test(address)) return;
    for (const replicas of this.#byHost.values()) replicas.delete(address);
    this.#byHost.getOrInsertComputed(host, () => new Set()).add(address);
    this.#setRole(address, unknownRole, atMs);
  }

  handleRecord(record: TraceRecord): void {
    const { host, clockMs } = record;
    if (record.what !== 'records.lost' && this.#silentHosts.delete(host)) this.#inferAll(host, unknownRole, clockMs);
    switch (record.what) {
      case 'host.begun':
        for (const [address] of record.about.actors) this.add(address, host, clockMs);
        break;
      case 'actor.spawned':
        this.add(record.address, host, clockMs);
        break;
      case 'message.sent':
        this.#infer(record.message.from, senderRoles.get(record.message.type), clockMs);
        break;
      case 'message.delivered':
        this.#infer(record.receiver, receiverRoles.get(record.message.type), clockMs);
        break;
      case 'host.ended':
      case 'records.lost':
        if (record.why === lossReasons.gone) this.#silentHosts.add(host);
        this.#inferAll(host, finalRoles.get(record.why), clockMs);
    }
  }

  #inferAll(host: string, role: string | undefined, atMs: number): void {
    for (const address of this.#byHost.get(host) ?? []) this.#infer(address, role, atMs);
  }

  #infer(address: string, role: string | undefined, atMs: number): void {
    if (role !== undefined) this.#setRole(address, role, atMs);
  }
}
