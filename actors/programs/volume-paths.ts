/** Finds out which paths of a container are in the volumes of its pod. */

import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { joinPath, mountAt, pathBelow } from './files/mounts.ts';
import { isKnownCommand } from './shell/known-programs.ts';

/** A path in one of the pod's volumes. */
export interface VolumePath {
  volume: string;
  path: string;
}

/** Returns the volume of a path, found by the longest mount path, or undefined for the container's own file system. */
export function volumePathOf(config: ContainerConfig, path: string): VolumePath | undefined {
  if (config.volumes === undefined || !path.startsWith('/')) return undefined;
  const mount = mountAt(config, path);
  const { volume, subPath } = mount;
  return volume === undefined ? undefined : { volume, path: joinPath(subPath, pathBelow(mount.path, path)) };
}

/** Returns whether a command may use a path in a volume, so that it needs the volume's contents. */
export function mentionsVolume({ volumes, files, workingDir }: ContainerConfig, argv: readonly string[]): boolean {
  // A variable or a mounted script can name any path.
  const isOpaque = (word: string) => isKnownCommand(argv) && (word.includes('$') || files?.[word] !== undefined);
  for (const mount in volumes)
    if (workingDir?.startsWith(mount) || argv.some((word) => word.includes(mount) || isOpaque(word))) return true;
  return false;
}
