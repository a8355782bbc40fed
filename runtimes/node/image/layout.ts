/** Which files an image has, and where: the program's folder, what it imports from outside of that, and its packages. */

import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { parseEnv } from 'node:util';
import { isInside } from '../../../engine/disk/folders.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { wayFrom } from './ignore-files.ts';
import { codePattern, type ImportResolver, isFile, packageOf, specifiersIn } from './imports.ts';
import { addTree, type Contents, plainFolder } from './layers.ts';
import type { LeftOutFile } from './left-out.ts';
import {
  commandsOf,
  dependenciesOf,
  entriesOf,
  findPackage,
  manifestOf,
  packageFolderOf,
  startToolsOf,
  toolsOf,
} from './packages.ts';
import { imageFolder } from './places.ts';
import { isDataFolder, PrivateFiles } from './private-files.ts';

/** All paths of the image are those in a container. */
export interface Layout {
  readonly entry: string;
  readonly directory: string;
  /** The name in the program's `package.json`. */
  readonly packageName: string | undefined;
  /** The user's files, with those of the workspace's packages, and the installed packages. */
  readonly own: Contents;
  readonly packages: Contents;
  /** The user's real files that the entry imports, directly or not, and those that the workspace's packages import. */
  readonly imported: ReadonlySet<string>;
  readonly leftOut: ReadonlyMap<string, LeftOutFile>;
  /** The files and folders that the story includes. */
  readonly included: readonly string[];
}

const filesMax = 500_000;
/** In `include`, it brings the development dependencies. */
const allPackages = 'node_modules';

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | (statSync(path).isDirectory() ? constants.X_OK : 0));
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
  readonly own: Contents = new Map();
  readonly packages: Contents = new Map();
  readonly leftOut = new Map<string, LeftOutFile>();
  readonly imported = new Set<string>();
  /** The paths that the story includes, and that have not been found yet. */
  readonly missing: Set<string>;
  readonly #private = new PrivateFiles();
  /** The place of each package by its real folder, and the real folder at each place where Node seeks one. */
  readonly #places = new Map<string, string>();
  readonly #found = new Map<string, string>();
  readonly #entry: string;
  readonly #directory: string;
  readonly #included: readonly string[];
  readonly #resolver: ImportResolver;

  constructor(entry: string, directory: string, included: readonly string[], resolver: ImportResolver) {
    this.#entry = entry;
    this.#directory = directory;
    this.#included = included;
    this.#resolver = resolver;
    this.missing = new Set(included);
  }

  /** Adds a package of the user's, with the paths at which it is entered and the files that these import. */
  addOwnPackage(folder: string, place: string, entries: readonly string[], imported: readonly string[]): void {
    for (const file of imported) this.imported.add(file);
    this.#private.addPackage(folder, entries, imported);
    this.#addFolder(folder, place, [folder]);
  }

  /** Adds a file that the program imports, wherever it lies. */
  addImported(path: string, at: string): void {
    this.missing.delete(at);
    if (!this.#isIncluded(at) && this.#private.isIgnored(path)) this.#leaveOut(path, at);
    else {
      this.own.set(at, { copyOf: path });
      this.leftOut.delete(at);
    }
  }

  /**
   * Adds a folder without its packages. `tops` are the real folders that are copied with it, and `isOnlyWay` is set for a
   * private one that has something to include.
   */
  #addFolder(folder: string, place: string, tops: readonly string[], isOnlyWay = false): void {
    this.own.set(place, plainFolder);
    for (const one of readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      if (one.name === allPackages) continue;
      const path = join(folder, one.name);
      const at = `${place}/${one.name}`;
      const isNamed = this.#included.includes(at);
      const isWay = this.#included.some((named) => wayFrom(at, named) !== undefined);
      const real = one.isSymbolicLink() && existsSync(path) ? realpathSync(path) : path;
      const leadsOut = !tops.some((top) => isInside(top, real));
      const isPrivate = !isNamed && (isOnlyWay || leadsOut || this.#isPrivate(path, at, one.isDirectory()));
      if (isPrivate && !isWay) this.#leaveOut(path, at);
      else if (one.isSymbolicLink() && !leadsOut) {
        const target = readlinkSync(path);
        this.#add(at, { target: isAbsolute(target) ? relative(folder, real) || '.' : target });
      } else if (!isReadable(real)) this.#leaveOut(path, at);
      else if (isFile(real)) this.#add(at, { copyOf: real });
      else if (statSync(real).isDirectory()) {
        this.missing.delete(at);
        this.#addFolder(real, at, leadsOut ? [...tops, real] : tops, isPrivate);
      }
    }
    this.#checkCount();
  }

  #add(at: string, content: { copyOf: string } | { target: string }): void {
    this.missing.delete(at);
    this.own.set(at, content);
  }

  /** What Docker leaves out too is missing in production as well. */
  #leaveOut(path: string, at: string): void {
    if (this.#private.isLeftOutByDocker(path) && !this.#included.includes(at)) return;
    // Tools look for this folder only to find the root of a project.
    if (basename(path) === '.git') this.own.set(at, plainFolder);
    const hasVariables = /^\.env($|\.)|\.env$/.test(basename(path)) && isFile(path);
    if (!isReadable(path)) this.leftOut.set(at, {});
    else
      this.leftOut.set(at, {
        include: relative(this.#directory, at),
        ...(lstatSync(path).isSymbolicLink() && { isLink: true }),
        ...(hasVariables && { variables: Object.keys(parseEnv(readFileSync(path, 'utf8'))) }),
      });
  }

  #checkCount(): void {
    if (this.own.size + this.packages.size <= filesMax) return;
    const what = `its folder and its packages have more than ${filesMax.toLocaleString('en')} files`;
    const fix = 'give the program a folder with a package.json of its own';
    throw new InputError([{ file: this.#entry, what, fix }]);
  }

  #isIncluded(at: string): boolean {
    return this.#included.some((named) => wayFrom(named, `${at}/`) !== undefined);
  }

  #isPrivate(path: string, at: string, isDirectory: boolean): boolean {
    if (this.#private.isHidden(path) || (isDirectory && isDataFolder(path))) return true;
    return !this.#isIncluded(at) && this.#private.isIgnored(path, isDirectory);
  }

  /** Returns its place. A package of a workspace is the user's own, and Node.js treats it so only outside of `node_modules`. */
  #addPackage(folder: string, at: string): string {
    if (folder.split(sep).includes(allPackages) && !isInside(folder, this.#entry)) {
      addTree(this.packages, folder, at, allPackages);
      this.#checkCount();
      return at;
    }
    const place = at.replaceAll(`/${allPackages}/`, '/.packages/');
    const entries = entriesOf(folder).map(
      (path) => this.#resolver.resolve(`./${relative(folder, path)}`, join(folder, 'package.json')) ?? path,
    );
    this.addOwnPackage(folder, place, entries, [...followImports(entries.filter(isFile), this.#resolver).keys()]);
    return place;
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
        const parent = `${seen === undefined ? imageFolder : place}/${allPackages}`;
        const at = `${parent}/${name}`;
        this.#found.set(at, real);
        const target = this.#places.getOrInsertComputed(real, () => {
          const added = this.#addPackage(real, at);
          users.push({ folder: real, place: added, names: dependenciesOf(real) });
          return added;
        });
        if (target !== at) this.packages.set(at, { target });
        for (const [command, file] of Object.entries(commandsOf(real)))
          this.packages.getOrInsert(`${parent}/.bin/${command}`, { target: join('..', name, file) });
      }
  }

  /** Notes the tools that the image has not got, with their commands. */
  leaveOutTools(tools: ReadonlyMap<string, readonly string[]>): void {
    const has = (path: string) => this.packages.has(path) || this.#found.keys().some((at) => wayFrom(path, at));
    // Node.js seeks no package in a folder that is not there.
    if (tools.size > 0) this.packages.set(`${imageFolder}/${allPackages}`, plainFolder);
    for (const [name, commands] of tools)
      for (const part of [name.replace(/\/.*/, ''), name, ...commands.map((command) => `.bin/${command}`)]) {
        const path = `${imageFolder}/${allPackages}/${part}`;
        if (!has(path)) this.leftOut.set(path, { include: allPackages });
      }
  }

  #seenFrom(place: string, name: string): string | undefined {
    const found = this.#found.get(`${place}/${allPackages}/${name}`);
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
  const directory = placeOf(folder);
  const included = include.map((path) => resolve(directory, path));

  const maker = new LayoutMaker(entry, directory, included, resolver);
  maker.addOwnPackage(folder, directory, [entry], [...imported.keys()]);
  for (const file of imported.keys()) {
    const manifest = join(packageFolderOf(file) ?? folder, 'package.json');
    if (isInside(root, manifest) && isFile(manifest)) maker.own.set(placeOf(manifest), { copyOf: manifest });
    maker.addImported(file, placeOf(file));
  }
  const tools = toolsOf(folder);
  const wanted = maker.missing.delete(join(directory, allPackages)) ? [...tools.keys()] : startToolsOf(folder, tools);
  const importers = [...imported].map(([file, names]) => ({
    folder: dirname(file),
    place: placeOf(dirname(file)),
    names,
  }));
  maker.addPackages([{ folder, place: directory, names: [...dependenciesOf(folder), ...wanted] }, ...importers]);
  maker.leaveOutTools(tools);
  const { own, packages, leftOut, missing } = maker;
  for (const at of missing) {
    const what = `"include" names ${include[included.indexOf(at)]}, which ${leftOut.has(at) ? 'cannot be read' : 'is not there'}`;
    throw new InputError([{ file: entry, what, fix: `name a file or a folder in ${folder}, or build it first` }]);
  }
  const packageName = manifestOf(folder).name;
  return { entry: placeOf(entry), directory, packageName, own, packages, imported: maker.imported, leftOut, included };
}
