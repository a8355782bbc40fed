/** Gives an actor's disk files from outside, before a run has opened it. */

import type { FileName } from '../../protocol/actor.ts';
import { removeAllNow, runOperationsNow } from './file-operations.ts';
import type { DiskFolder } from './folder.ts';

/** Stores files with their records; they are durable when this returns. @throws the system's error */
export function storeFiles(folder: DiskFolder, files: ReadonlyMap<FileName, readonly unknown[]>): void {
  const plan = folder.plan(
    [...files].map(([name, records]) => ({ name, records, length: records.length, exists: true })),
  );
  runOperationsNow(plan.steps);
  folder.settle(plan);
  removeAllNow(plan.obsoletePaths);
}
