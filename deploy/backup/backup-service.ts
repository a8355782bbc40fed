/**
 * Hands out backups on the control socket, which only the cluster's user can reach. The command writes the file, since
 * a service may not be allowed to.
 *
 *   {"do":"backup.begin"}          takes a backup, and answers with its number and what it has
 *   {"do":"backup.read","id":1}    its next piece in base64; none after the last
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { snapshotOfMember } from '../../actors/control-plane/etcd/reset.ts';
import { isAlive } from '../../actors/control-plane/etcd/store/mvcc.ts';
import type { Engine } from '../../engine/engine.ts';
import { version } from '../../engine/process/version.ts';
import type { KvRange } from '../../protocol/messages/etcd.ts';
import { stateOfMember } from '../hosts/etcd-health.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { encodeBackup } from './backup-file.ts';
import type { ClusterOutline } from './saved-cluster.ts';

/** A request of `troupe cluster backup`. */
export type BackupRequest = { readonly do: 'backup.begin' } | { readonly do: 'backup.read'; readonly id: number };

/** The answer to `backup.begin`. */
export interface BegunBackup {
  readonly id: number;
  readonly revision: number;
  /** How many keys etcd has, which is about one for each object. */
  readonly objects: number;
}

/** The answer to `backup.read`. */
export interface BackupPiece {
  readonly base64?: string;
}

/** The process that is asked. */
export interface BackupSite {
  readonly engine: Engine;
  readonly client: { request(to: string, type: KvRange['type'], body: KvRange['body']): Promise<{ type: string }> };
  readonly members: ClusterOutline['members'];
  readonly describe: () => Promise<Pick<ClusterOutline, 'shape' | 'keys'>>;
}

/** How long a member may take to confirm that it has all writes, and how long a backup waits to be read, in ms. */
const confirmMaxMs = 15_000;
const keptMs = 60_000;

/** Returns whether a request is about a backup. */
export function isBackupRequest(request: unknown): request is BackupRequest {
  return ['backup.begin', 'backup.read'].includes(Object(request).do);
}

/** The backups of one process. */
export class BackupService {
  readonly #site: BackupSite;
  readonly #open = new Map<number, { readonly pieces: Iterator<Buffer>; readonly expiry: NodeJS.Timeout }>();
  #lastId = 0;

  constructor(site: BackupSite) {
    this.#site = site;
  }

  /** @throws HostsError */
  async answer(request: BackupRequest): Promise<BegunBackup | BackupPiece> {
    return request.do === 'backup.begin' ? this.#begin() : this.#read(request.id);
  }

  async #begin(): Promise<BegunBackup> {
    const { members, describe } = this.#site;
    const member = await this.#findCurrentMember();
    const { revision, histories } = member.store.mvcc;
    const objects = [...histories.values()].filter(({ head }) => isAlive(head)).length;
    // A snapshot shares the values, which never change. So it can be encoded while the cluster goes on.
    const snapshot = snapshotOfMember(member);
    const outline = { members, savedAt: Date.now(), ...(await describe()) };
    const id = ++this.#lastId;
    const expiry = setTimeout(() => this.#open.delete(id), keptMs).unref();
    this.#open.set(id, { pieces: encodeBackup(outline, snapshot, version()), expiry });
    return { id, revision, objects };
  }

  #read(id: number): BackupPiece {
    const { pieces, expiry } = this.#open.get(id) ?? {};
    if (pieces === undefined) throw new HostsError('bad-ask', 'the backup', 'was not read in time', 'try again');
    expiry?.refresh();
    const piece = pieces.next();
    if (piece.done) this.#open.delete(id);
    return piece.done ? {} : { base64: piece.value.toString('base64') };
  }

  /** Returns a member that has just answered a linearizable read, and so has every write that was acknowledged before. */
  async #findCurrentMember() {
    const { engine, client, members } = this.#site;
    if (members.length === 0)
      throw new HostsError('bad-ask', 'this host', 'has no member of etcd', 'run this on a control machine');
    if (engine.time.pace.isPaused)
      throw new HostsError('bad-ask', 'the cluster', 'is paused', 'resume it first: troupe cluster resume');
    const confirm = async ({ address }: ClusterOutline['members'][number]) => {
      const { type } = await client.request(address, 'kv.range', { key: 'health' });
      return type === 'kv.ranged' ? address : Promise.reject(new Error(type));
    };
    const confirmed = Promise.any(members.map(confirm)).catch(() => undefined);
    const address = await Promise.race([confirmed, sleep(confirmMaxMs, undefined, { ref: false })]);
    const member = address === undefined ? undefined : stateOfMember(engine, address);
    if (member !== undefined) return member;
    const fix = 'try another control machine; if no majority is left, stop this one and restore from its data folder';
    throw new HostsError('bad-ask', 'etcd', 'cannot confirm here that it has every write', fix);
  }
}
