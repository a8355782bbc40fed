/** Which files an image has, and where: the program's folder, what it imports from outside of that, and its packages. */

import { type Dirent, existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { InputError } from '../../../../protocol/text/input-error.ts';
import { isInside } from '../../../files/repository-disk.ts';
import { imageFolder } from './image-format.ts';
import { codePattern, type ImportResolver, isFile, packageOf, specifiersIn } from './imports.ts';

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
}

interface Manifest {
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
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

/** Follows the imports of a script. Returns each of its own files with the packages that it imports. */
function followImports(entry: string, resolver: ImportResolver): Map<string, string[]> {
  const found = new Map<string, string[]>([[entry, []]]);
  for (const [file, packages] of found)
    for (const specifier of codePattern.test(file) || file === entry ? specifiersIn(readFileSync(file, 'utf8')) : []) {
      const own = resolver.resolve(specifier, file);
      const name = packageOf(specifier);
      if (own !== undefined && !found.has(own)) found.set(own, []);
      else if (own === undefined && name !== undefined) packages.push(name);
    }
  return found;
}

class LayoutMaker {
  readonly files = new Map<string, string>();
  readonly links = new Map<string, string>();
  readonly leftOut: string[] = [];
  /** The place of each package by its real folder, and the real folder at each place where Node seeks one. */
  readonly #places = new Map<string, string>();
  readonly #packages = new Map<string, string>();
  readonly #entry: string;

  constructor(entry: string) {
    this.#entry = entry;
  }

  /** Adds a folder without its packages. Of the user's own folders, hidden files and traces are left out. */
  addFolder(folder: string, place: string): void {
    const isOwn = !folder.split(sep).includes('node_modules') || isInside(folder, this.#entry);
    const byName = (a: Dirent, b: Dirent) => (a.name < b.name ? -1 : 1);
    for (const one of readdirSync(folder, { withFileTypes: true }).sort(byName)) {
      const path = join(folder, one.name);
      const at = `${place}/${one.name}`;
      if (one.name === 'node_modules' || (!isOwn && one.isFile() && unreadPattern.test(one.name))) continue;
      if (isOwn && /^\.|\.troupe$/.test(one.name) && !isInside(path, this.#entry)) this.leftOut.push(at);
      else if (one.isDirectory()) this.addFolder(path, at);
      else if (one.isSymbolicLink()) this.links.set(at, readlinkSync(path));
      else if (one.isFile()) this.files.set(at, path);
    }
    if (this.files.size <= filesMax) return;
    const what = `its folder and its packages have more than ${filesMax.toLocaleString('en')} files`;
    throw new InputError([
      { file: this.#entry, what, fix: 'give the program a folder with a package.json of its own' },
    ]);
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
          this.addFolder(real, at);
          users.push({ folder: real, place: at, names: dependenciesOf(real) });
        }
      }
  }

  #seenFrom(place: string, name: string): string | undefined {
    const found = this.#packages.get(`${place}/node_modules/${name}`);
    return found ?? (place === imageFolder ? undefined : this.#seenFrom(dirname(place), name));
  }
}

/** Returns the layout for a script, whose path is real. @throws InputError */
export function layOut(entry: string, resolver: ImportResolver): Layout {
  const folder = packageFolderOf(entry) ?? dirname(entry);
  const imported = followImports(entry, resolver);
  let root = folder;
  for (const file of imported.keys()) while (!isInside(root, file)) root = dirname(root);
  const placeOf = (path: string) => join(imageFolder, relative(root, path));

  const maker = new LayoutMaker(entry);
  maker.addFolder(folder, placeOf(folder));
  for (const file of imported.keys()) {
    const manifest = join(packageFolderOf(file) ?? folder, 'package.json');
    for (const one of [file, manifest]) if (isInside(root, one) && isFile(one)) maker.files.set(placeOf(one), one);
  }
  const importers = [...imported].map(([file, names]) => ({
    folder: dirname(file),
    place: placeOf(dirname(file)),
    names,
  }));
  maker.addPackages([{ folder, place: placeOf(folder), names: dependenciesOf(folder) }, ...importers]);
  const { files, links, leftOut } = maker;
  const packageName = manifestOf(folder).name;
  return {
    entry: placeOf(entry),
    directory: placeOf(folder),
    packageName,
    files,
    links,
    imported: new Set(imported.keys()),
    leftOut,
  };
}
