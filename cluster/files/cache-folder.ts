/** Troupe's folders in the user's cache. */

import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/** Returns one of them. As the XDG specification says, a relative `XDG_CACHE_HOME` does not count. */
export function cacheFolder(name: string): string {
  const { XDG_CACHE_HOME = '' } = process.env;
  return join(isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : join(homedir(), '.cache'), 'troupe', name);
}
