/** What Node's loader of modules asks its native code about files and packages. */

import { builtin, type Internal } from '../internals.ts';
import { calls, isDirectory } from './file-calls.ts';
import { unlessFails } from './file-errors.ts';
import { readWhole } from './whole-files.ts';

const { basename, dirname, join } = builtin('path').posix;

/** A `package.json` as the binding returns it: name, main, type, imports, exports, and its path. */
type PackageFields = readonly [unknown, unknown, string, unknown, unknown, string];

const packages = new Map<string, PackageFields | undefined>();

function pathOf(place: string): string {
  return place.startsWith('file:') ? builtin('url').fileURLToPath(place) : place;
}

function textOf(path: string): string | undefined {
  return unlessFails(() =>
    readWhole(path)
      .toString()
      .replace(/^\uFEFF/, ''),
  );
}

/** Returns 0 for a file, 1 for a directory, and less for nothing. */
function kindAt(path: string): number {
  const status = unlessFails(() => calls.stat(path));
  return status === undefined ? -2 : Number(isDirectory(status));
}

/** The endings that Node tries for the `main` of a package, and then for its folder. It expects the index of one. */
const mainEndings = ['', '.js', '.json', '.node', '/index.js', '/index.json', '/index.node'];
const indexFiles = ['index.js', 'index.json', 'index.node'];

/** The part of the binding `fs` that only the loader uses. */
export const loaderCalls = {
  internalModuleStat: kindAt,
  getFormatOfExtensionlessFile: (path: string) => Number(textOf(path)?.startsWith('\0asm') === true),
  legacyMainResolve(place: string, main: string | undefined, base: string | undefined): number {
    const folder = pathOf(place).replace(/package\.json$/, '');
    const paths = [...mainEndings.map((ending) => main && `${main}${ending}`), ...indexFiles];
    const index = paths.findIndex((path) => path !== undefined && kindAt(join(folder, path)) === 0);
    if (index >= 0) return index;
    const message = `Cannot find package '${join(folder, main ?? 'index.js')}' imported from ${pathOf(base ?? '')}`;
    throw Object.assign(new Error(message), { code: 'ERR_MODULE_NOT_FOUND' });
  },
};

function parsePackage(path: string, text: string): PackageFields {
  try {
    const { name, main, type, imports, exports } = JSON.parse(text);
    const plain = (value: unknown) => (typeof value === 'string' ? value : undefined);
    const map = (value: unknown) =>
      typeof value === 'object' && value !== null ? JSON.stringify(value) : plain(value);
    return [
      plain(name),
      plain(main),
      ['module', 'commonjs'].includes(type) ? type : 'none',
      map(imports),
      map(exports),
      path,
    ];
  } catch {
    throw Object.assign(new Error(`Invalid package config ${path}.`), { code: 'ERR_INVALID_PACKAGE_CONFIG' });
  }
}

function readPackage(path: string): PackageFields | undefined {
  if (!packages.has(path)) {
    const text = textOf(path);
    packages.set(path, text === undefined ? undefined : parsePackage(path, text));
  }
  return packages.get(path);
}

/** Returns the package that a file belongs to, or else the last path at which it was sought. */
function findPackage(place: string): PackageFields | string {
  const file = pathOf(place);
  for (let folder = file.endsWith('/') ? file.slice(0, -1) : dirname(file); ; folder = dirname(folder)) {
    const path = join(folder || '/', 'package.json');
    if (basename(folder) === 'node_modules') return path;
    const found = readPackage(path);
    if (found !== undefined || path === '/package.json') return found ?? path;
  }
}

function nearestPackage(place: string): PackageFields | undefined {
  const found = findPackage(place);
  return typeof found === 'string' ? undefined : found;
}

function typeAt(place: string): string | undefined {
  const type = nearestPackage(place)?.[2];
  return type === 'none' ? undefined : type;
}

/** Replaces the binding `modules`. Its cache of compiled code would be a folder of the real machine. */
export function packageCalls({ compileCacheStatus }: Internal): object {
  const nothing = () => undefined;
  return {
    readPackageJSON: readPackage,
    getPackageScopeConfig: findPackage,
    getNearestParentPackageJSON: nearestPackage,
    getNearestParentPackageJSONType: typeAt,
    getPackageType: typeAt,
    enableCompileCache: () => [compileCacheStatus.indexOf('DISABLED')],
    getCompileCacheDir: nothing,
    getCompileCacheEntry: nothing,
    flushCompileCache: nothing,
  };
}
