/** Go programs as modules of a cluster: plain data with the hash of a binary, by which the cache finds it. */

import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Addon } from '../../actors/addons/addon.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { type AddonModule, describeModule } from '../modules/addon-module.ts';
import { type BuiltFile, goCache, hashOfContent } from '../modules/program-cache.ts';
import { isOwnFile, recordedPathsOf } from '../modules/recorded-modules.ts';
import { type BinaryMark, isRunnable, readMark } from './build/binary.ts';
import { buildGoPackage } from './build/build-package.ts';
import { goProgram } from './program.ts';

/** The `.wasm` files that this process has read, by their path and time. */
const readBinaries = new Map<string, BuiltFile>();
/** By hash and name. */
const loaded = new Map<string, Addon>();

/** Returns whether a path is a `.wasm` file or a folder with Go files. */
export function isGoProgram(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) return readdirSync(path).some((name) => name.endsWith('.go'));
  return stats !== undefined && path.endsWith('.wasm');
}

/**
 * Returns the module of a main package, which it builds, or of a `.wasm` file. Its only program is `names[0]`.
 *
 * @throws InputError
 */
export function readGoModule(path: string): AddonModule {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined || !(stats.isDirectory() || path.endsWith('.wasm'))) {
    const what = stats === undefined ? 'there is no such folder or file' : 'is neither a folder nor a .wasm file';
    throw new InputError([{ file: path, what, fix: 'name the folder of a main package, such as ./cmd/manager' }]);
  }
  const source = resolve(path);
  const { file, hash } = stats.isDirectory()
    ? buildGoPackage(path)
    : readBinaries.getOrInsertComputed(`${source} ${stats.ctimeMs}`, () => readBinary(path));
  const { main, leftOut } = checkMark(file, path);
  // Troupe's own programs and components have names without a slash.
  const names = [main.includes('/') ? main : `./${main}`];
  return {
    file: source,
    go: source,
    sources: [],
    hash,
    components: [],
    ...(leftOut && { leftOut }),
    names,
    programs: names,
  };
}

/** Copies a binary to the cache, where a trace finds it later. */
function readBinary(path: string): BuiltFile {
  checkMark(path, path);
  const binary = readFileSync(path);
  try {
    return goCache.store(binary);
  } catch {
    // The file runs without a cache, too.
    return { file: path, hash: hashOfContent(binary) };
  }
}

function checkMark(file: string, shown: string): BinaryMark {
  const mark = readMark(file);
  if (mark !== undefined && isRunnable(mark)) return mark;
  const what = mark === undefined ? 'was not built by Troupe' : 'was built by another version of Troupe';
  throw new InputError([{ file: shown, what, fix: 'build it again with this one: troupe generate wasm PACKAGE FILE' }]);
}

/** Returns the add-on with the program of a module. It builds nothing. @throws InputError if the binary is not here */
export function goAddonOf(module: AddonModule): Addon {
  const [name = ''] = module.names;
  return loaded.getOrInsertComputed(`${module.hash} ${name}`, () => {
    binaryOf(module);
    return { name, programs: [goProgram(name, () => readFileSync(binaryOf(module)), module)] };
  });
}

/**
 * Returns the file of a module's binary: in the cache, or where the module names it. A trace can name only files of the
 * reader's own project.
 *
 * @throws InputError
 */
export function binaryOf(module: AddonModule): string {
  const hasHash = (path: string) => statSync(path).isFile() && hashOfContent(readFileSync(path)) === module.hash;
  const file = goCache.find(module.hash) ?? placesOf(module).find(hasHash);
  if (file !== undefined) {
    checkMark(file, describeModule(module));
    return file;
  }
  const folder = placesOf(module).find((path) => statSync(path).isDirectory());
  const given = folder === undefined ? 'PATH' : shellQuote(`./${relative('.', folder)}`);
  const fix = module.isRecorded
    ? `add --addon ${given}, with the Go package or the .wasm file as it was recorded`
    : 'start the run again';
  throw new InputError([{ file: describeModule(module), what: "this Go program is not in Troupe's cache", fix }]);
}

/** Returns a recorded module with a path that a story may name: the reader's own package, or else the binary. */
export function withOwnPath(module: AddonModule): AddonModule {
  const binary = binaryOf(module);
  const { isRecorded, ...rest } = module;
  return { ...rest, file: placesOf(module)[0] ?? binary };
}

function placesOf(module: AddonModule): string[] {
  const paths = module.isRecorded ? recordedPathsOf(module) : [module.file];
  const found = paths.filter((path) => existsSync(path) && isGoProgram(path)).map((path) => realpathSync(path));
  return module.isRecorded ? found.filter(isOwnFile) : found;
}
