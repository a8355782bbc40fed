/** Folders of the real machine: Troupe's own in the user's cache, and what lies within one. */

import { homedir } from 'node:os';
import { isAbsolute, join, relative, sep } from 'node:path';

/** Returns a folder of the cache. As the XDG specification says, a relative `XDG_CACHE_HOME` does not count. */
export function cacheFolder(name: string): string {
  const { XDG_CACHE_HOME = '' } = process.env;
  return join(isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : join(homedir(), '.cache'), 'troupe', name);
}

/** Returns whether a path is a folder, or is below it. */
export function isInside(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== '..';
}
