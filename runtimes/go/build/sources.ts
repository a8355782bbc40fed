/** Tells whether the sources of a program have changed, without Go, which takes seconds for that in a large operator. */

import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isInside } from '../../../engine/disk/folders.ts';
import type { GoPackage } from './packages.ts';
import type { Toolchain } from './toolchain.ts';

/** What a build reads that can change. Go's library and the module cache cannot. */
export interface Sources {
  /** The folders of packages. */
  readonly packages: readonly string[];
  /** Single files, which need not exist, and folders with all below them. */
  readonly paths: readonly string[];
}

/** Returns the sources of a program with these packages. */
export function sourcesOf({ settings }: Pick<Toolchain, 'settings'>, all: readonly GoPackage[]): Sources {
  const own = all.filter(({ Standard, Dir }) => !Standard && Dir !== undefined && !isInside(settings.GOMODCACHE, Dir));
  const lists = [settings.GOMOD, settings.GOWORK, ...own.map(({ Module }) => Module?.GoMod ?? '')];
  const listNames = ['go.mod', 'go.sum', 'go.work', 'vendor/modules.txt'];
  const paths = [
    ...lists
      .filter((list) => list !== '' && list !== 'off')
      .flatMap((list) => [list, ...listNames.map((name) => join(dirname(list), name))]),
    ...own.flatMap(({ Dir = '', EmbedPatterns = [] }) =>
      EmbedPatterns.map((pattern) => join(Dir, fixedPartOf(pattern))),
    ),
  ];
  return { packages: own.map(({ Dir = '' }) => Dir), paths: [...new Set(paths)] };
}

/** Returns a hash of the names, sizes and times of the sources as they are now. */
export function stampOf({ packages, paths }: Sources): string {
  const code = packages.flatMap((folder) => entriesOf(folder, false).filter((file) => isCode.test(file)));
  const hash = createHash('sha256');
  for (const file of [...code, ...paths.flatMap((path) => [path, ...entriesOf(path, true)])]) {
    const stats = statSync(file, { throwIfNoEntry: false });
    if (stats?.isFile()) hash.update(`${file} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}\n`);
  }
  return hash.digest('hex');
}

const isCode = /(?<!_test)\.(go|s|h|syso|pgo)$/;

/** Returns the path in a pattern of `//go:embed`, as far as it has no wildcard. */
function fixedPartOf(pattern: string): string {
  const path = pattern.replace(/^all:/, '');
  const wildcard = path.search(/[*?[\\]/);
  return wildcard < 0 ? path : path.slice(0, path.lastIndexOf('/', wildcard) + 1);
}

function entriesOf(folder: string, recursive: boolean): string[] {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return [];
  return readdirSync(folder, { recursive, encoding: 'utf8' })
    .sort()
    .map((name) => join(folder, name));
}
