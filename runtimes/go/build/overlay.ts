/** The overlay of a build: the files that Go reads in place of those on disk, which stay as they are. */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { isInside } from '../../../engine/disk/folders.ts';
import { adapterMainOf, mainFolderOf, unneededFilesOf } from './adapter-main.ts';
import { assertionListOf } from './assertions.ts';
import { libraryEdits, librarySwaps, type SourceEdit } from './library-edits.ts';
import { type ModuleEdit, moduleEdits } from './module-edits.ts';
import { filesOf, type GoModule, type GoPackage } from './packages.ts';
import { BuildFailure, runGo, type Toolchain } from './toolchain.ts';

const ownFolder = join(import.meta.dirname, '..', 'overlay');
const modulesFolder = join(ownFolder, 'modules');
const addedFile = 'zzz_troupe.go';
/** It sorts before all others, so that the run has the list even if an `init` of package main fails. */
const assertionsFile = '000_troupe.go';
/** The last file of package main, so that its `init` runs after all others. */
const lastFile = 'package main\n\nimport zzz "troupe"\n\nfunc init() { zzz.Initialized() }\n';

/** Returns a hash of all that is added to the standard library, or to modules. */
export function overlayHash(of: 'library' | 'modules'): string {
  const [folder, files, edits] =
    of === 'library'
      ? [ownFolder, libraryFiles(), [libraryEdits, librarySwaps]]
      : [modulesFolder, filesIn(modulesFolder), moduleEdits];
  const texts = files.map((file) => [file, readFileSync(join(folder, file), 'utf8')]);
  const all = JSON.stringify([texts, edits], (_, value) => (value instanceof RegExp ? String(value) : value));
  return createHash('sha256').update(all).digest('hex').slice(0, 12);
}

/** Writes the overlay into `scratch`, and returns the file for `-overlay`. @throws BuildFailure if an edit does not fit */
export function writeOverlay(go: Toolchain, packages: readonly GoPackage[], scratch: string): string {
  const overlay = new Overlay(scratch);
  const library = join(go.settings.GOROOT, 'src');
  for (const edit of libraryEdits) overlay.edit(library, edit, go.settings.GOVERSION);
  for (const file of libraryFiles()) overlay.files.set(join(library, file), join(ownFolder, file));
  for (const [path, swaps] of Object.entries(librarySwaps))
    overlay.swap(join(library, path), Object.keys(swaps), Object.values(swaps).flat());
  // With this import, the user's packages have a network while they are initialized.
  for (const { Module, Dir, Name, Imports } of packages)
    if (Module?.Main && Dir && Name && Imports?.length)
      overlay.write(join(Dir, addedFile), `package ${Name}\n\nimport _ "troupe"\n`);
  const last = packages.at(-1) as GoPackage;
  const mainFolder = join(go.folder, mainFolderOf(last));
  overlay.write(join(mainFolder, addedFile), lastFile);
  if (last.Name !== 'main') overlay.write(join(mainFolder, 'main.go'), adapterMainOf(last));
  // Even code that is never called changes the binary, and with it the runs that a seed gives.
  for (const file of unneededFilesOf(last)) overlay.files.delete(join(library, 'troupe', 'adapter', file));
  const assertions = assertionListOf(packages);
  if (assertions !== undefined) overlay.write(join(mainFolder, assertionsFile), assertions);

  const { GOWORK, GOMOD, GOMODCACHE } = go.settings;
  const [verb, list] = GOWORK === '' || GOWORK === 'off' ? ['mod', GOMOD] : ['work', GOWORK];
  const replacements: string[] = [];
  const folders = new Map<string, string>();
  const folderOf = (module: GoModule, { Dir = '', ImportPath }: GoPackage) => {
    const folder = module.Dir || Dir.slice(0, Dir.length - (ImportPath.length - module.Path.length));
    if (!isInside(GOMODCACHE, folder)) return folder;
    // Go refuses overlays in the module cache. The binary records this path, so it is the same on every machine.
    const place = `./_troupe/${module.Path}/_`;
    replacements.push(`-replace=${module.Path}@${module.Version}=${place}`);
    return mirror(overlay, module, join(dirname(list), place));
  };
  for (const one of packages) {
    const { Module, ImportPath, Dir, wasiFiles = [] } = one;
    const edit = moduleEdits.find(({ module }) => module === Module?.Path);
    if (Dir === undefined || (edit === undefined && String(filesOf(one)) === String(wasiFiles))) continue;
    const root =
      Module &&
      folders.getOrInsertComputed(Module.Path, () => {
        const folder = folderOf(Module, one);
        if (edit !== undefined) editModule(overlay, folder, edit, Module);
        return folder;
      });
    overlay.swap(root ? join(root, ImportPath.slice(Module?.Path.length)) : Dir, wasiFiles, filesOf(one));
  }
  if (replacements.length > 0) overlay.write(list, runGo(go, [verb, 'edit', '-print', ...replacements, list]));

  const file = join(scratch, 'overlay.json');
  writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(overlay.files) }));
  return file;
}

/** Makes a module's files appear in a folder that does not exist, and returns that folder. */
function mirror(overlay: Overlay, { Dir = '', GoMod = '' }: GoModule, folder: string): string {
  // The assembler needs a real folder. What modules have for WebAssembly are empty files that allow functions without a body.
  for (const file of filesIn(Dir)) if (!file.endsWith('.s')) overlay.files.set(join(folder, file), join(Dir, file));
  overlay.files.set(join(folder, 'go.mod'), GoMod);
  return folder;
}

function editModule(overlay: Overlay, folder: string, edit: ModuleEdit, { Dir }: GoModule): void {
  const { module, like = module, omits } = edit;
  for (const file of filesIn(Dir || folder)) if (omits.test(file)) overlay.files.set(join(folder, file), '');
  const added = join(modulesFolder, like);
  for (const file of filesIn(added)) overlay.files.set(join(folder, file), join(added, file));
}

class Overlay {
  /** The file that Go reads for a path. An empty name hides the path. */
  readonly files = new Map<string, string>();
  readonly #scratch: string;
  #written = 0;

  constructor(scratch: string) {
    this.#scratch = scratch;
  }

  write(path: string, text: string): void {
    const file = join(this.#scratch, `${this.#written++}-${basename(path)}`);
    writeFileSync(file, text);
    this.files.set(path, file);
  }

  /** Builds a package from other files than Go would. With `_` at its end, a name says nothing about a system. */
  swap(folder: string, usual: readonly string[], wanted: readonly string[]): void {
    for (const name of usual) if (!wanted.includes(name)) this.files.set(join(folder, name), '');
    for (const name of wanted) {
      if (usual.includes(name)) continue;
      const path = join(folder, name);
      const source = readFileSync(this.files.get(path) || path, 'utf8');
      this.write(join(folder, name.replace('.', '_.')), withoutConstraints(source));
    }
  }

  edit(folder: string, edit: SourceEdit, owner: string): void {
    const path = join(folder, edit.file);
    const file = this.files.get(path) ?? path;
    this.write(path, applyEdit(existsSync(file) ? readFileSync(file, 'utf8') : '', edit, owner));
  }
}

/** Returns a file without its build constraints, apart from the version of the language. Its lines keep their numbers. */
export function withoutConstraints(source: string): string {
  return source.replace(/^\/\/(go:build| ?\+build) .*/gm, (line, _, at) => {
    if (at > source.search(/^package \w+\s*(\/[/*].*)?$/m)) return line;
    const version = line.startsWith('//go:') ? /(?<!!)go1\.\d+/.exec(line) : null;
    return version === null ? '//' : `//go:build ${version[0]}`;
  });
}

/** Returns an edited text. `owner` names the release that it is from. @throws BuildFailure unless the edit fits once */
export function applyEdit(source: string, { file, text, by }: SourceEdit, owner: string): string {
  const parts = source.split(text);
  if (parts.length === 2) return parts.join(by);
  throw new BuildFailure(
    `Troupe does not support ${owner}: ${file} has ${JSON.stringify(text.trim())} ${parts.length - 1} times, not once`,
    'use another version of it, or a newer Troupe',
  );
}

function libraryFiles(): string[] {
  return filesIn(ownFolder).filter((file) => /\.(go|s)$/.test(file) && !file.startsWith('modules/'));
}

/** Returns the files below a folder, as sorted relative paths with slashes. */
function filesIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)).replaceAll(sep, '/'))
    .sort();
}
