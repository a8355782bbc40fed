/** Reads users' add-ons from their modules. In browsers, `no-addons.ts` takes the place of this module. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { type Addon, placeOf, tokenOf } from '../../actors/addons/addon.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { isGoProgram, readGoModule } from '../../runtimes/go/modules.ts';
import { checkConsent } from '../../runtimes/linux/modules.ts';
import { type AddonModule, languageOf, linuxPrefix, nodePrefix } from '../../runtimes/modules/addon-module.ts';
import { findRecordedModule } from '../../runtimes/modules/recorded-modules.ts';
import { readNodeModule } from '../../runtimes/node/modules.ts';
import { runtimes } from '../../runtimes/runtimes.ts';
import { checkAddons } from './check-addons.ts';
import { checkPrograms, isProgram } from './check-programs.ts';
import { checkTogether, type TakenNames } from './check-together.ts';
import { loadGuarded } from './guards/load-guarded.ts';
import { shownPath } from './guards/user-code.ts';
import { providedPackages } from './module-loader.ts';

export { loadUnchangedProgram } from '../../runtimes/unchanged-programs.ts';

/** Hexadecimal digits of a hash: enough to tell the versions of a module apart. */
const hashLength = 12;
/** The add-ons of the modules that this process has loaded, by hash. */
const loaded = new Map<string, readonly Addon[]>();
/** The last version of each module, by path. */
const latest = new Map<string, AddonModule>();
const imported = new Map<Addon, AddonModule>();

/** Threads inherit under this key where a module was loaded from. */
const threadKeyOf = ({ hash }: AddonModule) => `troupe add-on ${hash}`;

/**
 * Loads the module in a file, which runs its code, or else a Go program or the script after `node:`, which it builds.
 *
 * @throws InputError if it cannot be read or exports no valid add-on
 */
export function readAddonModule(path: string): AddonModule {
  if (path.startsWith(linuxPrefix)) {
    const fix = `name it in the file of --images: { image: NAME, workload: { linux: ${path.slice(linuxPrefix.length)} } }`;
    throw new InputError([{ file: `--addon ${path}`, what: 'is only for traces, and for hosts that join', fix }]);
  }
  if (path.startsWith(nodePrefix)) return readNodeModule(path.slice(nodePrefix.length));
  return isGoProgram(path) ? readGoModule(path) : readModule(path, false);
}

/** Does the same for a module that an image names, which must export a program. */
export function readProgramModule(path: string): AddonModule {
  return readModule(path, true);
}

function readModule(path: string, isForImage: boolean): AddonModule {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    throw new InputError([{ file: path, what: 'there is no such file', fix: 'give the path of a module' }]);
  const file = realpathSync(path);
  const known = latest.get(file);
  if (known !== undefined && hashOf(known) === known.hash) return known;
  const ran = loadGuarded(file, providedPackages, isForImage);
  const { exports, files } = ran;
  const ofPrograms = checkPrograms(ran, path);
  if (ofPrograms === undefined && isForImage)
    throw new InputError([
      { file: path, what: 'exports no program', fix: 'write export default defineProgram({ initialState })' },
    ]);
  // Without a default export the loader gives the exports themselves in its place.
  const hasAddons = ofPrograms === undefined || (Object.hasOwn(exports, 'default') && !isProgram(exports.default));
  const addons = [...(hasAddons ? checkAddons(exports.default, path, files) : []), ...(ofPrograms ? [ofPrograms] : [])];
  const contents = { file, sources: files.map((source) => relative(dirname(file), source)), ...contentsOf(addons) };
  const module = { ...contents, hash: hashOf(contents) ?? '' };
  setEnvironmentData(threadKeyOf(module), file);
  latest.set(file, module);
  if (!loaded.has(module.hash)) loaded.set(module.hash, addons);
  return module;
}

/** Returns a module for an add-on that a test has imported. It exists only in this process. @throws InputError */
export function moduleOfAddon(addon: Addon): AddonModule {
  return imported.getOrInsertComputed(addon, () => {
    const addons = checkAddons(addon, 'addons');
    const hash = `imported-${imported.size + 1}`;
    loaded.set(hash, addons);
    return { file: `${addon.name}.ts`, sources: [], hash, ...contentsOf(addons) };
  });
}

/** Loads the module at a path that is relative to one of these folders. @throws InputError, with `refuse` for a bad path */
export function findAddonModule(
  path: string,
  folders: readonly string[],
  refuse: (what: string, fix: string) => Mistake,
): AddonModule {
  const paths = folders.map((folder) => (isAbsolute(path) ? path : join(folder, path)));
  const [first, second] = paths.filter((one) => statSync(one, { throwIfNoEntry: false })?.isFile() || isGoProgram(one));
  if (first === undefined)
    throw new InputError([refuse(`there is no file ${paths[0]}`, 'give the path of a module, relative to the story')]);
  if (second !== undefined && resolve(first) !== resolve(second))
    throw new InputError([refuse(`${path} can mean ${first} or ${second}`, 'give the absolute path')]);
  return readAddonModule(first);
}

/**
 * Returns the add-ons of a module. If this process has loaded none with its hash, it is loaded from its file.
 *
 * @throws InputError if the file is gone or has changed; its code is not run then
 */
export function addonsOfModule(module: AddonModule): readonly Addon[] {
  if (module.isImageSource) return [];
  const language = languageOf(module);
  if (language !== undefined) return [runtimes[language].addonOf(module)];
  const { hash } = module;
  const hasCode = (file: string) => hashOf({ ...module, file }) === hash;
  const inherited = getEnvironmentData(threadKeyOf(module)) as string | undefined;
  const isSought = module.isRecorded === true && !loaded.has(hash);
  const file = inherited ?? (isSought ? findRecordedModule(module, hasCode) : module.file);
  if (!loaded.has(hash) && hasCode(file)) readAddonModule(file);
  const addons = loaded.get(hash);
  if (addons !== undefined) return addons;
  const what = `the run uses this add-on with the hash ${hash}, but ${existsSync(file) ? 'it has changed' : 'it is not there'}`;
  throw new InputError([{ file, what, fix: `restore that version of ${basename(file)} and of the files it imports` }]);
}

/** Loads a module as `addonsOfModule` does, and returns it with its path on this machine. @throws InputError */
export function localModuleOf(module: AddonModule): AddonModule {
  const language = languageOf(module);
  if (language !== undefined) return runtimes[language].locate(module);
  addonsOfModule(module);
  return readAddonModule((getEnvironmentData(threadKeyOf(module)) as string | undefined) ?? module.file);
}

function contentsOf(addons: readonly Addon[]): Pick<AddonModule, 'names' | 'components' | 'programs'> {
  const components = addons
    .filter(({ actor }) => actor !== undefined)
    .map((addon) => ({ name: addon.name, token: tokenOf(addon), on: placeOf(addon) }));
  const programs = addons.flatMap((addon) => addon.programs ?? []).map(({ name }) => name);
  return { names: addons.map(({ name }) => name), components, ...(programs.length > 0 && { programs }) };
}

/** Returns the add-ons of several modules. @throws InputError if one cannot be loaded, or they do not fit together */
export function addonsOfModules(modules: readonly AddonModule[], taken: TakenNames): Addon[] {
  checkConsent(modules);
  const all = modules.map((module) => [shownPath(module.file), addonsOfModule(module)] as const);
  checkTogether(all, taken);
  return all.flatMap(([, addons]) => addons);
}

/** Returns the hash of a module's files as they are now; undefined if one is gone. Line ends do not count. */
function hashOf({
  file,
  sources,
  programs = [],
}: Pick<AddonModule, 'file' | 'sources' | 'programs'>): string | undefined {
  const files = sources.map((source) => resolve(dirname(file), source));
  if (!files.every((one) => existsSync(one) && statSync(one).isFile())) return undefined;
  const texts = files.map((one) => readFileSync(one, 'utf8').replaceAll('\r\n', '\n'));
  // Programs are named after their file, so a copy under another name is another module.
  return createHash('sha256')
    .update(JSON.stringify([...texts, ...programs]))
    .digest('hex')
    .slice(0, hashLength);
}
