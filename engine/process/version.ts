/** The version of this Troupe. */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** What a program knows about itself that runs outside of its package; its build defines it. */
declare const standAlone: { readonly version: string; readonly code: Record<string, string> } | undefined;
export const ownBuild = typeof standAlone === 'undefined' ? undefined : standAlone;

let known = ownBuild?.version;

/** Returns the version of the running code. It is read once, so an upgrade of the package does not change it. */
export function version(): string {
  known ??= readVersion();
  return known;
}

/** Reads the nearest package.json above this file. Compiled code is one folder deeper. */
function readVersion(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  for (;;) {
    const version = versionIn(folder);
    if (version !== undefined) return version;
    const parent = dirname(folder);
    if (parent === folder) return 'unknown';
    folder = parent;
  }
}

function versionIn(folder: string): string | undefined {
  try {
    const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Record<string, string>;
    return name === 'troupe' ? version : undefined;
  } catch {
    return undefined;
  }
}
