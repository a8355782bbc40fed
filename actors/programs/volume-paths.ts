/** Finds out whether a command needs the volumes of its pod. */

import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { isKnownCommand } from './shell/known-programs.ts';

/** Returns whether a command may use a path in a volume, so that it needs the volume's contents. */
export function mentionsVolume({ volumes, files, workingDir }: ContainerConfig, argv: readonly string[]): boolean {
  // A variable or a mounted script can name any path.
  const isOpaque = (word: string) => isKnownCommand(argv) && (word.includes('$') || files?.[word] !== undefined);
  for (const mount in volumes)
    if (workingDir?.startsWith(mount) || argv.some((word) => word.includes(mount) || isOpaque(word))) return true;
  return false;
}
