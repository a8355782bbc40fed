/** What a backup has of a cluster in one process. */

import { BackupService } from '../../deploy/backup/backup-service.ts';
import { encodeKeptFiles } from '../../deploy/backup/host-volumes.ts';
import { etcdAddresses, type LiveCluster } from '../../deploy/live/live-cluster.ts';
import { version } from '../../engine/process/version.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import type { ServerCredentials } from '../../gateway/live/credentials.ts';
import type { ClusterToStart } from './saved-cluster.ts';

/** Returns the service that answers `troupe cluster backup`. */
export function backupsOfProcess(
  { spec, requested, seed, firstSeed = seed, starts, dataVersion = version() }: ClusterToStart,
  { engine, volumes }: LiveCluster,
  client: ClusterClient,
  { authority, serviceAccountKey }: ServerCredentials,
): BackupService {
  const description = {
    version: version(),
    firstVersion: dataVersion,
    seed: firstSeed,
    cluster: requested,
    starts: starts + 1,
  };
  const keys = { 'ca.crt': authority.certificate, 'ca.key': authority.key, 'sa.key': serviceAccountKey };
  return new BackupService({
    engine,
    client,
    members: etcdAddresses(spec).map((address, index) => ({ index, address })),
    captureVolumes: async () => new Map([['', { pieces: encodeKeptFiles(volumes.keptFiles(engine)) }]]),
    describe: async () => ({ shape: { description, clockMs: engine.now() }, keys }),
  });
}
