/**
 * Tells later builds of a checkout that this process uses the build that it runs from, so that they leave it there.
 * Only a build in a checkout has the folder for this: an installed package never changes under its processes.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

try {
  writeFileSync(join(import.meta.dirname, '..', '..', 'processes', String(process.pid)), '');
} catch {
  // An installed package, or a checkout of another user.
}
