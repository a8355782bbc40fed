/** The disk for files that are not trusted, such as those of a pull request: nothing in them leads out of their repository. */

import { lstatSync, readlinkSync } from 'node:fs';
import { dirname, join, parse, relative, resolve, sep } from 'node:path';
import { cacheFolder, isInside } from '../../engine/disk/folders.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { disk, isSpecialFile } from './disk.ts';
import type { Files } from './files.ts';

/** Files that say which paths they refuse. */
export type RepositoryFiles = Files & Required<Pick<Files, 'refusalOf'>>;

/** A link on the way to a file. Neither path has a link before its end. */
interface Link {
  readonly path: string;
  readonly target: string;
}

/** As in Linux. */
const linksMax = 40;

/**
 * Returns the disk with a limit for links. One in a git work tree may lead to anything in that tree, but not into `.git`,
 * which can hold the token of a CI job. Without git, the folder that the user has `named` is the limit.
 */
export function repositoryDisk(named: readonly string[]): RepositoryFiles {
  const workTrees = new Map<string, string | undefined>();
  const treeOf = (folder: string) => workTrees.getOrInsertComputed(folder, () => workTreeOf(folder));
  const ways = named.map(follow);
  const namedPaths = ways.map(({ real }) => real).sort((a, b) => a.length - b.length);
  const namedLinks = new Set(ways.flatMap(({ links }) => links.map(({ path }) => path)));
  const limitOf = (link: string) =>
    treeOf(dirname(link)) ??
    (namedLinks.has(link) ? undefined : (namedPaths.find((one) => isInside(one, link)) ?? dirname(link)));

  // A chart from a server is a repository of its own.
  const charts = follow(cacheFolder('charts')).real;
  const fetchedChartOf = (path: string) =>
    path.startsWith(charts + sep) ? join(charts, relative(charts, path).split(sep, 1)[0] ?? '') : undefined;

  const refusalOf = (path: string, from?: string) => {
    const { real, links, isLoop } = follow(path);
    if (isLoop) return new FileError(path, 'is a link that leads in a circle', 'remove the link');
    for (const link of links) {
      const limit = limitOf(link.path);
      if (limit !== undefined && !isContent(limit, link.target))
        return new FileError(
          path,
          `leads out of ${treeOf(limit) === undefined ? 'the checked folder' : 'its repository'} through a link`,
          'replace the link by a copy of its target',
        );
    }
    const tree = from === undefined ? undefined : (fetchedChartOf(follow(from).real) ?? treeOf(follow(from).real));
    if (tree !== undefined && !isContent(tree, real))
      return new FileError(path, 'is outside the repository', 'render the folder yourself, and check the result');
    if (!namedPaths.includes(real) && isSpecialFile(path))
      return new FileError(path, 'is a device, a pipe or a socket', 'remove it');
    return undefined;
  };
  return {
    ...disk,
    refusalOf,
    // Not even the kind of a refused path is told. Reading it gives the reason.
    kindOf(path) {
      if (refusalOf(path) !== undefined) return 'file';
      // A file can name what is no path at all, or a folder that may not be read.
      return entryAt(path) === undefined ? undefined : disk.kindOf(path);
    },
    *read(path) {
      const refusal = refusalOf(path);
      if (refusal !== undefined) throw refusal;
      yield* disk.read(path);
    },
  };
}

/** Returns the nearest folder with a `.git`, from a folder upwards. Git itself would also take a committed bare repository. */
export function workTreeOf(folder: string): string | undefined {
  if (entryAt(join(folder, '.git')) !== undefined) return folder;
  return dirname(folder) === folder ? undefined : workTreeOf(dirname(folder));
}

function isContent(limit: string, path: string): boolean {
  return isInside(limit, path) && !relative(limit, path).toLowerCase().split(sep).includes('.git');
}

/** Follows a path as the system does, also where it leads to nothing: writing would create that file. */
function follow(path: string): { real: string; links: Link[]; isLoop: boolean } {
  const links: Link[] = [];
  let count = 0;
  const walk = (from: string, way: string): string => {
    const { root } = parse(way);
    return way
      .slice(root.length)
      .split(sep === '/' ? '/' : /[\\/]/)
      .reduce((at, name) => {
        const next = join(at, name);
        if (count > linksMax || !entryAt(next)?.isSymbolicLink()) return next;
        count++;
        const target = walk(at, readlinkSync(next));
        links.push({ path: next, target });
        return target;
      }, root || from);
  };
  return { real: walk(resolve(), path), links, isLoop: count > linksMax };
}

function entryAt(path: string) {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
