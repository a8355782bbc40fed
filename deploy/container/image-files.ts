/** The files of a container image, collected on this machine: programs with their libraries, folders and texts. */

import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseLibraries } from '../../runtimes/linux/images/libraries.ts';

/** A file, link or folder of an image. `path` is relative to the image's root, without a leading slash. */
export type ImageFile =
  | { readonly path: string; readonly kind: 'copy'; readonly source: string; readonly mode: number }
  | { readonly path: string; readonly kind: 'text'; readonly text: string; readonly mode: number }
  | { readonly path: string; readonly kind: 'link'; readonly target: string }
  | { readonly path: string; readonly kind: 'folder'; readonly mode: number };

/** Returns a program with its loader and shared libraries, each at the path where the program looks for it. */
export function programFiles(source: string, path: string): ImageFile[] {
  return [copyOf(source, path), ...librariesOf(source)];
}

/** Returns a text file that everybody may read. */
export function textFile(path: string, ...lines: string[]): ImageFile {
  return { path, kind: 'text', text: `${lines.join('\n')}\n`, mode: 0o644 };
}

/** Returns a copy of a local file. */
export function copyOf(source: string, path: string): ImageFile {
  return {
    path,
    kind: 'copy',
    source: realpathSync(source),
    mode: (statSync(source).mode & 0o111) === 0 ? 0o644 : 0o755,
  };
}

/** Returns all files below a folder, sorted by name. `leaves` returns whether a name in a folder is left out. */
export function folderFiles(
  source: string,
  path: string,
  leaves: (name: string, folder: string) => boolean,
): ImageFile[] {
  const files: ImageFile[] = [];
  for (const name of readdirSync(source).sort()) {
    if (leaves(name, source)) continue;
    const from = join(source, name);
    const to = join(path, name);
    const stats = lstatSync(from);
    if (stats.isSymbolicLink()) files.push({ path: to, kind: 'link', target: readlinkSync(from) });
    else if (stats.isDirectory()) files.push(...folderFiles(from, to, leaves));
    else files.push(copyOf(from, to));
  }
  return files;
}

/** Returns each file once, since programs share libraries. */
export function distinct(files: readonly ImageFile[]): ImageFile[] {
  return [...new Map(files.map((file) => [file.path, file])).values()];
}

/** Finds a program on PATH, as a shell does. @throws Error when no folder has it */
export function findProgram(name: string): string {
  // Debian keeps servers in sbin, which only root has on its PATH.
  const folders = [...(process.env.PATH ?? '').split(':'), '/usr/local/sbin', '/usr/sbin'];
  const program = folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
  if (program === undefined) throw new Error(`${name} is not installed`);
  return program;
}

/** Returns the shared libraries that a glibc program or library loads; a static program has none. */
function librariesOf(source: string): ImageFile[] {
  const header = readFileSync(source).subarray(0, 4).toString('latin1');
  if (header !== '\x7fELF') return [];
  let output: string;
  try {
    output = execFileSync('ldd', [realpathSync(source)], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
  } catch {
    return []; // ldd fails with "not a dynamic executable"
  }
  const missing = /^[ \t]*(\S+) => not found/m.exec(output);
  if (missing !== null) throw new Error(`${source} needs ${missing[1]}, which is missing`);
  return placeLibraries(output).map(({ from, to }) => copyOf(from, to.slice(1)));
}

/**
 * Returns where the libraries that ldd has listed go. An image has no `ld.so.conf` or `LD_LIBRARY_PATH`, so those that
 * are found by name go beside libc, where the loader always looks.
 */
export function placeLibraries(listing: string): { from: string; to: string }[] {
  const found = parseLibraries(listing);
  const libc = found.find(({ name }) => name?.startsWith('libc.'))?.file;
  return found.map(({ name, file: from }) => ({ from, to: name && libc ? join(dirname(libc), name) : from }));
}
