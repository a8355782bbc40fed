/**
 * Hands out backups on the control socket, which only the cluster's user can reach. The command writes the file, since
 * a service may not be allowed to. The answer to `{"do":"backup"}` is a stream: what the backup has, and then its bytes.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { snapshotOfMember } from '../../actors/control-plane/etcd/reset.ts';
import type { SnapshotHeader } from '../../actors/control-plane/etcd/store/snapshot.ts';
import type { Engine } from '../../engine/engine.ts';
import { every, systemClock } from '../../engine/event-loop/clock.ts';
import { version } from '../../engine/process/version.ts';
import type { KeyValue, KvRange } from '../../protocol/messages/etcd.ts';
import type { PersistentVolume } from '../../protocol/objects.ts';
import { stateOfMember } from '../hosts/etcd-health.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { encodeBackup } from './backup-file.ts';
import type { CapturedVolumes } from './host-volumes.ts';
import { describeMissingVolumes, findMissingVolumes, type MissingVolumes } from './missing-volumes.ts';
import { streamKeptMs } from './open-streams.ts';
import type { ClusterOutline } from './saved-cluster.ts';

/** A request of `troupe cluster backup`. */
export interface BackupRequest {
  readonly do: 'backup';
  readonly allowsMissingVolumes: boolean;
}

/** What a backup has. */
export interface BackupSummary {
  readonly revision: number;
  /** How many keys etcd has, which is about one for each object. */
  readonly objects: number;
  readonly missingVolumes: readonly MissingVolumes[];
}

/** The process that is asked. */
export interface BackupSite {
  readonly engine: Engine;
  readonly client: { request(to: string, type: KvRange['type'], body: KvRange['body']): Promise<{ type: string }> };
  readonly members: ClusterOutline['members'];
  /** Fixes the volumes of all hosts at once. Those of a host that does not answer are undefined. */
  captureVolumes(): Promise<ReadonlyMap<string, CapturedVolumes | undefined>>;
  describe(): Promise<Pick<ClusterOutline, 'shape' | 'keys' | 'servers'>>;
}

/** How long a member may take to confirm that it has all writes, in ms. */
const confirmMaxMs = 15_000;

/** Returns whether a request is about a backup. */
export function isBackupRequest(request: unknown): request is BackupRequest {
  return Object(request).do === 'backup';
}

/** The backups of one process. */
export class BackupService {
  readonly #site: BackupSite;

  constructor(site: BackupSite) {
    this.#site = site;
  }

  /** Takes a backup. @throws HostsError */
  async *answer({ allowsMissingVolumes }: BackupRequest): AsyncGenerator<BackupSummary | Uint8Array> {
    const { members } = this.#site;
    // A snapshot shares the values, which never change. So it can be encoded while the cluster goes on.
    const snapshot = snapshotOfMember(await this.#findCurrentMember());
    const savedAt = Date.now();
    const captured = await this.#site.captureVolumes();
    const described = await this.#site.describe();
    const { shape } = described;
    const silent = [...captured.keys()].filter((host) => captured.get(host) === undefined);
    const missingVolumes =
      'document' in shape ? findMissingVolumes(shape.document, silent, persistentVolumesIn(snapshot)) : [];
    if (missingVolumes.length > 0 && !allowsMissingVolumes) throw missingVolumesError(missingVolumes);
    const outline = { members, savedAt, missingVolumes, ...described };
    const volumes = [...captured.values()].filter((one) => one !== undefined);
    const { revision, survivors: objects } = snapshot[0] as SnapshotHeader;
    // The hosts whose turn has not come would give their volumes up.
    const stopKeeping = every(systemClock, streamKeptMs / 4, () => {
      for (const one of volumes) one.keep?.();
    });
    try {
      yield { revision, objects, missingVolumes };
      yield* encodeBackup({ outline, snapshot, volumes: volumes.map(({ pieces }) => pieces) }, version());
    } finally {
      stopKeeping();
    }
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

function persistentVolumesIn([, ...blocks]: readonly unknown[]): PersistentVolume[] {
  return (blocks as KeyValue[][])
    .flatMap((block) => block.filter(({ key }) => key.startsWith('/registry/persistentvolumes/')))
    .map(({ value }) => value as PersistentVolume);
}

function missingVolumesError(missing: readonly MissingVolumes[]): HostsError {
  const what = `would lack the volumes of ${describeMissingVolumes(missing)}, which ${missing.length === 1 ? 'does' : 'do'} not answer`;
  const fix = 'start or upgrade each such host, or save the rest with --allow-missing-volumes';
  return new HostsError('bad-ask', 'the backup', what, fix);
}
