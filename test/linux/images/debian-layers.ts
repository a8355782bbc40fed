/** Makes the layers of images from the Debian packages that are installed on this machine. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, globSync, lstatSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { type TarContent, tarOf } from '../../../runtimes/linux/images/testing/archives.ts';

/** Manuals and translations, and PostgreSQL's compiler, which needs 200 MB of LLVM. */
const unused = /^\/usr\/share\/(doc|info|lintian|locale|man)\/|\/llvmjit|\/bitcode\/|^\/etc\/(?!php\/)/;

/** The links into `/usr`, where all these files are. */
export const usrLinks: TarContent = Object.fromEntries(
  ['bin', 'lib', 'lib64', 'sbin'].map((name) => [name, { type: 'SymbolicLink', linkpath: `usr/${name}` }]),
);

/** Returns the paths of installed packages and of patterns, with all libraries that they load and where their links lead. */
export function pathsOf(packages: readonly string[], patterns: readonly string[] = []): Set<string> {
  const listed = execFileSync('dpkg-query', ['--listfiles', ...packages], { encoding: 'utf8' }).split('\n');
  const paths = new Set<string>();
  const add = (given: string) => {
    if (!given.startsWith('/') || !existsSync(given)) return;
    const path = join(realpathSync(dirname(given)), basename(given));
    const stats = lstatSync(path);
    if (paths.has(path) || stats.isDirectory() || (stats.mode & 0o004) === 0) return;
    paths.add(path);
    if (stats.isSymbolicLink()) add(resolve(dirname(path), readlinkSync(path)));
  };
  for (const path of [...listed.filter((one) => !unused.test(one)), ...globSync(patterns)]) add(path);
  const binaries = [...paths].filter((path) => /\/s?bin\/|\.so(\.|$)/.test(path));
  // The machine may prefer other builds of libraries to Debian's. The command fails for the scripts among these files.
  const env = { ...process.env, LD_LIBRARY_PATH: '/usr/lib/x86_64-linux-gnu' };
  const { stdout } = spawnSync('ldd', binaries, { env, encoding: 'utf8', maxBuffer: 2 ** 26 });
  for (const [, library = ''] of stdout.matchAll(/(?:\t|=> )(\/\S+) \(0x/g)) add(library);
  return paths;
}

/** Returns a layer with the files and links at these paths, and with `own` entries. */
export function layerOf(paths: Iterable<string>, own: TarContent = {}): Buffer {
  const entries = [...paths].sort().map((path) => {
    const { mode, mtime } = lstatSync(path);
    const content = lstatSync(path).isFile()
      ? { body: readFileSync(path) }
      : { type: 'SymbolicLink', linkpath: readlinkSync(path) };
    return [path.slice(1), { mode: mode & 0o7777, mtime, ...content }];
  });
  return tarOf({ ...Object.fromEntries(entries), ...own });
}
