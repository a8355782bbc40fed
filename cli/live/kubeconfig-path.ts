/** Where a live cluster writes its kubeconfig. */

import { join, resolve } from 'node:path';
import { runFolder, runningIn } from '../../deploy/live/run-file.ts';

/**
 * Returns the file that the user has named, or else one that no other running cluster has: kubectl would go on with the
 * context of whichever has started last.
 */
export function kubeconfigPath(named: string | undefined, dataDir: string | undefined): string {
  if (named !== undefined) return resolve(named);
  if (dataDir !== undefined) return resolve(dataDir, 'kubeconfig');
  const taken = new Set(runningIn(runFolder()).map(({ kubeconfig }) => kubeconfig));
  let path = join(runFolder(), 'kubeconfig');
  for (let number = 2; taken.has(path); number++) path = join(runFolder(), `kubeconfig-${number}`);
  return path;
}
