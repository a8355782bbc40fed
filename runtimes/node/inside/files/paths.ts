/** Where a path leads: into the image, or to the files that the kernel has, which lie over it. */

import {
  describeLeftOut,
  entryIn,
  type ImageEntry,
  imageFolder,
  isBelowImage,
  isImageDirectory,
  leftOutFinder,
} from '../../image/image-format.ts';
import { builtin } from '../internals.ts';
import { ask, image, omit, setup } from '../kernel.ts';
import { fail } from './file-errors.ts';

const { dirname, normalize } = builtin('path').posix;
const linksMax = 40;

let directory = setup.directory;
let hasMadeLinks = false;
/** At and below these paths the kernel has all files: mounts, and what the process has changed. */
const covered = new Set(setup.ownPaths);
const findLeftOut = leftOutFinder(image.index);
/** The image has these although a plain container does not. */
const imageRoot = { [imageFolder.slice(1)]: image.index.root };

export function workingDirectory(): string {
  return directory;
}

export function enterDirectory(path: string): void {
  directory = path;
}

export function cover(path: string): void {
  covered.add(path);
}

/** From now on, a path among the kernel's files may lead into the image. */
export function noteLink(): void {
  hasMadeLinks = true;
}

export function isCovered(path: string): boolean {
  return covered.has(path);
}

/** Returns the names in a directory of the image that lead to the kernel's files. */
export function coveredNamesIn(path: string): string[] {
  const below = [...covered].filter((one) => one.startsWith(`${path}/`));
  return [...new Set(below.map((one) => one.slice(path.length + 1).split('/')[0] as string))];
}

/** An absolute path. If it is in the image, it has no links, and `entry` is what is there. */
export type Place =
  | { readonly path: string; readonly isInImage: false; readonly entry?: undefined }
  | { readonly path: string; readonly isInImage: true; readonly entry: ImageEntry | undefined };

/** Follows a path as far as it is in the image. With `isLink`, a link at its end is not followed. @throws Failure */
export function locate(given: string, isLink = false): Place {
  if (given === '') fail('ENOENT');
  let path = given.startsWith('/') ? given : `${directory}/${given}`;
  for (let links = 0; links <= linksMax; links++) {
    const plain: string = /\/[./]/.test(path) ? normalize(path) : path;
    if (!isBelowImage(plain)) {
      const target = hasMadeLinks ? (ask('file', 0, 'follow', [path, isLink]).value as string) : path;
      if (!isBelowImage(normalize(target))) return { path, isInImage: false };
      path = target;
      continue;
    }
    const names = plain.split('/').filter(Boolean);
    let at = '';
    let entry: ImageEntry | undefined = imageRoot;
    while (names.length > 0) {
      if (entry !== undefined && !isImageDirectory(entry)) break;
      const name = names.shift() as string;
      at += `/${name}`;
      if (covered.has(at)) return { path: plain, isInImage: false };
      entry = entryIn(entry, name);
      const leftOut = entry === undefined ? findLeftOut(at) : undefined;
      if (leftOut !== undefined) omit(describeLeftOut(image.index, leftOut));
    }
    if (typeof entry === 'string' && (!isLink || names.length > 0 || plain.endsWith('/'))) {
      path = [entry.startsWith('/') ? entry : `${dirname(at)}/${entry}`, ...names].join('/');
      continue;
    }
    if (entry !== undefined && !isImageDirectory(entry) && (names.length > 0 || plain.endsWith('/'))) fail('ENOTDIR');
    // The way to a mount leads through directories that only the kernel has.
    if (entry === undefined && coveredNamesIn(at).length > 0) return { path: at, isInImage: false };
    return { path: at, isInImage: true, entry };
  }
  return fail('ELOOP');
}
