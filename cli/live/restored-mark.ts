/** The file by which a data folder remembers its restore until it has been started without `--restore`. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';

/** Its name. It has the path of the source. */
export const restoredFile = 'restored-from';

/** Lets a folder be restored from the same source again. */
export function forgetRestore(dataDir: string): void {
  try {
    rmSync(join(dataDir, restoredFile), { force: true });
  } catch {
    // What is wrong with the folder is reported when it is opened.
  }
}
