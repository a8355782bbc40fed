/** What a cluster can be restored from: a backup, or the data folder of one of its machines. */

import type { CountedRecords } from '../../engine/disk/journal.ts';
import type { NamedBlob } from '../../engine/disk/named-blobs.ts';
import type { ClusterDocument, ServedServers } from '../hosts/cluster-document.ts';
import type { ClusterDescription } from '../live/data-folder.ts';
import type { MissingVolumes } from './missing-volumes.ts';

/** The names of the keys of the certificate authority and of service account tokens, as kubeadm has them. */
export const keyNames = ['ca.crt', 'ca.key', 'sa.key'] as const;

/** A cluster on several hosts, as one of them has known it. */
export interface SavedHosts {
  readonly document: ClusterDocument;
  readonly host: string;
}

/** A cluster in one process. */
export interface SavedProcess {
  readonly description: Omit<ClusterDescription<unknown>, 'format'>;
  /** A time that the cluster's clock had not passed, in ms since the Unix epoch. */
  readonly clockMs: number;
}

/** All of a cluster but its objects and volumes. */
export interface ClusterOutline {
  readonly shape: SavedHosts | SavedProcess;
  /** The members of etcd that ran in the process that has saved it, by their numbers and addresses. */
  readonly members: readonly { readonly index: number; readonly address: string }[];
  /** In PEM, by their names. A host without an API server may have none. */
  readonly keys: Readonly<Record<string, string>>;
  /** When it was saved, in ms since the Unix epoch. */
  readonly savedAt: number;
  /** Of a cluster with a served NATS. */
  readonly servers?: ServedServers | undefined;
  /** The hosts whose volumes a backup lacks. Absent in format 1, which has no volumes at all. */
  readonly missingVolumes?: readonly MissingVolumes[];
}

/** A cluster that has been checked, and can be read until it is closed. */
export interface SavedCluster {
  readonly outline: ClusterOutline;
  /** A snapshot of etcd without history. */
  readonly snapshot: CountedRecords;
  /** Of a backup: the files of volumes and add-ons, from all hosts. */
  readonly volumes: readonly NamedBlob[];
  /** Of a data folder: its path. Its volumes are copied as they are. */
  readonly folder?: string;
  close(): void;
}

/** Returns the keys that a store has. */
export function readKeysOf(store: { readKey(name: string): string | undefined }): Record<string, string> {
  return Object.fromEntries(
    keyNames.flatMap((name) => {
      const pem = store.readKey(name);
      return pem === undefined ? [] : [[name, pem]];
    }),
  );
}
