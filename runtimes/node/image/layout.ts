/** Which files an image has, and where: the program's folder, what it imports from outside of that, and its packages. */

import {
  accessSync,
  constants,
  type Dirent,
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
} from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { isInside } from '../../../engine/disk/folders.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { wayFrom } from './ignore-files.ts';
import { imageFolder } from './image-format.ts';
import { codePattern, type ImportResolver, isFile, packageOf, specifiersIn } from './imports.ts';
import { isDataFolder, PrivateFiles } from './private-files.ts';

/** All paths of the image are those in a container. */
export interface Layout {
  readonly entry: string;
  readonly directory: string;
  /** The name in the program's `package.json`. */
  readonly packageName: string | undefined;
  /** The real file at each path, and the target of each link. */
  readonly files: ReadonlyMap<string, string>;
  readonly links: ReadonlyMap<string, string>;
  /** The real files that the entry imports, directly or not, without those of packages. */
  readonly imported: ReadonlySet<string>;
  readonly leftOut: readonly string[];
  /** The files and folders that the story includes. */
  readonly included: readonly string[];
}

interface Manifest {
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: object;
  readonly optionalDependencies?: object;
  readonly peerDependencies?: object;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

const filesMax = 100_000;
/** What no program reads of a package. */
const unreadPattern = /\.([cm]?ts|map|md)$/;

/** Returns the nearest folder above a file that has a `package.json`. */
export function packageFolderOf(file: string): string | undefined {
  const folder = dirname(file);
  if (isFile(join(folder, 'package.json'))) return folder;
  return folder === file ? undefined : packageFolderOf(folder);
}

/** @throws InputError */
export function manifestOf(folder: string | undefined): Manifest {
  const file = join(folder ?? '', 'package.json');
  if (folder === undefined || !isFile(file)) return {};
  try {
    return { ...JSON.parse(readFileSync(file, 'utf8').replace(/^\uFEFF/, '')) };
  } catch (error) {
    throw new InputError([{ file, what: `is not JSON: ${(error as Error).message}`, fix: 'correct it' }]);
  }
}

/** Returns the packages that a package may need when it runs. */
function dependenciesOf(folder: string): string[] {
  const { dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } = manifestOf(folder);
  const peers = Object.keys(peerDependencies ?? {}).filter((name) => !peerDependenciesMeta?.[name]?.optional);
  const all = [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers];
  return all.filter((name) => !name.startsWith('@types/') && name !== 'troupe');
}

/** Returns the real folder of a package, which is sought as Node seeks it. */
function findPackage(name: string, from: string): string | undefined {
  const folder = join(from, 'node_modules', name);
  if (existsSync(folder)) return realpathSync(folder);
  return dirname(from) === from ? undefined : findPackage(name, dirname(from));
}

/** Returns the paths at which others enter a package. They may have a `*`. */
function entriesOf(folder: string): string[] {
  const pathsIn = (value: unknown): string[] =>
    typeof value === 'string' ? [resolve(folder, value)] : Object.values(value ?? {}).flatMap(pathsIn);
  const { main = 'index.js', exports, imports } = manifestOf(folder);
  return pathsIn([main, exports, imports]);
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** Follows the imports of scripts. Returns each of their own files with the packages that it imports. */
function followImports(entries: readonly string[], resolver: ImportResolver): Map<string, string[]> {
  const found = new Map<string, string[]>(entries.map((entry) => [entry, []]));
  for (const [file, packages] of found) {
    const isCode = codePattern.test(file) || entries.includes(file);
    for (const specifier of isCode ? specifiersIn(readFileSync(file, 'utf8')) : []) {
      const own = resolver.resolve(specifier, file);
      const name = packageOf(specifier);
      if (own !== undefined && !found.has(own) && isReadable(own)) found.set(own, []);
      else if (own === undefined && name !== undefined) packages.push(name);
    }
  }
  return found;
}

class LayoutMaker {
  readonly files = new Map<string, string>();
  readonly links = new Map<string, string>();
  readonly leftOut = new Set<string>();
  readonly privateFiles = new PrivateFiles();
  /** The paths that the story includes, and that have not been found yet. */
  readonly missing: Set<string>;
  /** The place of each package by its real folder, and the real folder at each place where Node seeks one. */
  readonly #places = new Map<string, string>();
  readonly #packages = new Map<string, string>();
  readonly #entry: string;
  readonly #included: readonly string[];
  readonly #resolver: ImportResolver;

  constructor(entry: string, included: readonly string[], resolver: ImportResolver) {
    this.#entry = entry;
    this.#included = included;
    this.#resolver = resolver;
    this.missing = new Set(included);
  }

  /** Adds a file that the program imports, wherever it lies. */
  addImported(path: string, at: string): void {
    const isWanted = this.#isIncluded(at) || !this.privateFiles.isIgnored(path);
    this.missing.delete(at);
    if (!isWanted) this.leftOut.add(at);
    else {
      this.files.set(at, path);
      this.leftOut.delete(at);
    }
  }

  /** Adds a folder without its packages. `isOnlyWay` is set for a private one that has something to include. */
  addFolder(folder: string, place: string, isOnlyWay = false): void {
    const isOwn = this.#isOwn(folder);
    const byName = (a: Dirent, b: Dirent) => (a.name < b.name ? -1 : 1);
    for (const one of readdirSync(folder, { withFileTypes: true }).sort(byName)) {
      const path = join(folder, one.name);
      const at = `${place}/${one.name}`;
      const isNamed = this.#included.includes(at);
      const isWay = one.isDirectory() && this.#included.some((named) => wayFrom(at, named) !== undefined);
      if (one.name === 'node_modules' || (!isOwn && !isNamed && one.isFile() && unreadPattern.test(one.name))) continue;
      const isPrivate = isOwn && !isNamed && (isOnlyWay || this.#isPrivate(path, at, one.isDirectory()));
      if ((isPrivate && !isWay) || (isOwn && !one.isSymbolicLink() && !isReadable(path))) {
        this.leftOut.add(at);
        continue;
      }
      this.missing.delete(at);
      if (one.isDirectory()) this.addFolder(path, at, isPrivate);
      else if (one.isSymbolicLink()) this.links.set(at, readlinkSync(path));
      else if (one.isFile()) this.files.set(at, path);
    }
    if (this.files.size <= filesMax) return;
    const what = `its folder and its packages have more than ${filesMax.toLocaleString('en')} files`;
    throw new InputError([
      { file: this.#entry, what, fix: 'give the program a folder with a package.json of its own' },
    ]);
  }

  /** A package of a workspace is the user's own too. */
  #isOwn(folder: string): boolean {
    return !folder.split(sep).includes('node_modules') || isInside(folder, this.#entry);
  }

  #isIncluded(at: string): boolean {
    return this.#included.some((named) => wayFrom(named, `${at}/`) !== undefined);
  }

  #isPrivate(path: string, at: string, isDirectory: boolean): boolean {
    if (this.privateFiles.isHidden(path) || (isDirectory && isDataFolder(path))) return true;
    return !this.#isIncluded(at) && this.privateFiles.isIgnored(path, isDirectory);
  }

  #addPackage(folder: string, place: string): void {
    if (this.#isOwn(folder)) {
      const entries = entriesOf(folder).map(
        (path) => this.#resolver.resolve(`./${relative(folder, path)}`, join(folder, 'package.json')) ?? path,
      );
      this.privateFiles.addPackage(folder, entries, followImports(entries.filter(isFile), this.#resolver).keys());
    }
    this.addFolder(folder, place);
  }

  /**
   * Adds packages with all that they need. Each real folder gets one place, at the top if its name is free there. So the
   * image is the same for npm, pnpm and Yarn, and wherever the project lies.
   */
  addPackages(users: { readonly folder: string; readonly place: string; readonly names: readonly string[] }[]): void {
    for (const { folder, place, names } of users)
      for (const name of [...new Set(names)].sort()) {
        const real = findPackage(name, folder);
        const seen = this.#seenFrom(place, name);
        if (real === undefined || seen === real) continue;
        const at = `${seen === undefined ? imageFolder : place}/node_modules/${name}`;
        this.#packages.set(at, real);
        const known = this.#places.get(real);
        if (known !== undefined) this.links.set(at, known);
        else {
          this.#places.set(real, at);
          this.#addPackage(real, at);
          users.push({ folder: real, place: at, names: dependenciesOf(real) });
        }
      }
  }

  #seenFrom(place: string, name: string): string | undefined {
    const found = this.#packages.get(`${place}/node_modules/${name}`);
    return found ?? (place === imageFolder ? undefined : this.#seenFrom(dirname(place), name));
  }
}

/** Returns the layout for a script, whose path is real. `include` is relative to its package. @throws InputError */
export function layOut(entry: string, include: readonly string[], resolver: ImportResolver): Layout {
  const folder = packageFolderOf(entry) ?? dirname(entry);
  const imported = followImports([entry], resolver);
  let root = folder;
  for (const file of imported.keys()) while (!isInside(root, file)) root = dirname(root);
  const placeOf = (path: string) => join(imageFolder, relative(root, path));
  const included = include.map((path) => resolve(placeOf(folder), path));

  const maker = new LayoutMaker(entry, included, resolver);
  maker.privateFiles.addPackage(folder, [entry], imported.keys());
  maker.addFolder(folder, placeOf(folder));
  for (const file of imported.keys()) {
    const manifest = join(packageFolderOf(file) ?? folder, 'package.json');
    if (isInside(root, manifest) && isFile(manifest)) maker.files.set(placeOf(manifest), manifest);
    maker.addImported(file, placeOf(file));
  }
  const importers = [...imported].map(([file, names]) => ({
    folder: dirname(file),
    place: placeOf(dirname(file)),
    names,
  }));
  maker.addPackages([{ folder, place: placeOf(folder), names: dependenciesOf(folder) }, ...importers]);
  const { files, links, leftOut, missing } = maker;
  for (const at of missing) {
    const what = `"include" names ${include[included.indexOf(at)]}, which ${leftOut.has(at) ? 'cannot be read' : 'is not there'}`;
    throw new InputError([{ file: entry, what, fix: `name a file or a folder in ${folder}, or build it first` }]);
  }
  const packageName = manifestOf(folder).name;
  return {
    entry: placeOf(entry),
    directory: placeOf(folder),
    packageName,
    files,
    links,
    imported: new Set(imported.keys()),
    leftOut: [...leftOut],
    included,
  };
}
