/** The databases that refuse to initialize the root of a disk, because its file system has put `lost+found` there. */

import type { FileSystem } from '../../../kernel/files/file-system.ts';
import { mountAt } from '../../../kernel/files/mounts.ts';
import type { Omission } from '../../../protocol/assumptions.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import { parseReference } from '../../../protocol/image-reference.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import { initializesDatabase } from '../stock-servers.ts';

/** A data directory at the root of a disk. */
interface DataDirectory {
  readonly path: string;
  /** What a database that exists has in it. */
  readonly marker: string;
  /** The error for a directory that is not empty, or undefined if the outcome is not known. */
  readonly error: string | undefined;
}

/** Returns the data directory of an official image, if it is the root of a disk and its version minds that. */
export function findDataOnDiskRoot(config: ContainerConfig, workload: ContainerProgram): DataDirectory | undefined {
  const data = initializesDatabase(config, workload) ? dataDirectoryOf(config, workload) : undefined;
  if (data === undefined) return undefined;
  const { path, subPath, hasLostFound } = mountAt(config, data.path);
  return path === data.path && !subPath && hasLostFound ? data : undefined;
}

function dataDirectoryOf(config: ContainerConfig, { stock }: ContainerProgram): DataDirectory | undefined {
  const { image, env, args = [], mounts = {} } = config;
  const { tag } = parseReference(image);
  if (stock === 'postgres') {
    const path = (env.PGDATA || '/var/lib/postgresql/data').replace(/\/$/, '');
    const error =
      `initdb: error: directory "${path}" exists but is not empty\n` +
      'initdb: detail: It contains a lost+found directory, perhaps due to it being a mount point.';
    // Since 18 the image has another default.
    return { path, marker: 'PG_VERSION', error: env.PGDATA || /^(9|1[0-7])\b/.test(tag) ? error : undefined };
  }
  // MySQL 8 ignores the directory, and neither 5.6 nor MariaDB needs an empty one.
  if (stock !== 'mysql' || !/^5(\.7|$|-)/.test(tag) || /ignore.db.dir|datadir/.test(args.join(' '))) return undefined;
  const isConfigured = Object.keys(mounts).some((path) => /^\/etc\/my/.test(path));
  const error = '[ERROR] --initialize specified but the data directory has files in it. Aborting.';
  return { path: '/var/lib/mysql', marker: 'mysql', error: isConfigured ? undefined : error };
}

/** Returns the error with which a database ends on the root of a disk, and what is assumed for that. */
export function checkDataDirectory(
  files: FileSystem,
  workload: ContainerProgram,
): { error: string | undefined; omission: Omission } | undefined {
  const { config } = files.store;
  const data = findDataOnDiskRoot(config, workload);
  const has = (name: string) => files.find(`${data?.path}/${name}`).inode !== undefined;
  if (data === undefined || !has('lost+found') || has(data.marker)) return undefined;
  const { path, error } = data;
  const text =
    error === undefined
      ? `${config.image} is assumed to start with the root of a disk at ${path}; it may refuse that, so use a subdirectory`
      : `the disk at ${path} is assumed to be new, with only lost+found, which ${workload.stock} refuses; use a subdirectory`;
  return { error, omission: { name: 'disks', subject: path, text, isMinor: true } };
}
