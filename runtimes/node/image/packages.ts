/** What the `package.json` of a folder says: its dependencies, its entries and its commands. */

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { InputError } from '../../../protocol/text/input-error.ts';
import { isFile, packageOf } from './imports.ts';

interface Manifest {
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: object;
  readonly devDependencies?: object;
  readonly optionalDependencies?: object;
  readonly peerDependencies?: object;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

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
  const text = readFileSync(file, 'utf8');
  try {
    return { ...JSON.parse(text.replace(/^\uFEFF/, '')) };
  } catch (error) {
    throw new InputError([{ file, what: `is not JSON: ${(error as Error).message}`, fix: 'correct it' }]);
  }
}

/** Returns the packages that a package may need when it runs. */
export function dependenciesOf(folder: string): string[] {
  const { dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } = manifestOf(folder);
  const peers = Object.keys(peerDependencies ?? {}).filter((name) => !peerDependenciesMeta?.[name]?.optional);
  const all = [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers];
  return all.filter((name) => !name.startsWith('@types/') && name !== 'troupe');
}

/** Returns the other packages that it lists and that are installed, each with its commands. */
export function toolsOf(folder: string): Map<string, string[]> {
  const { dependencies, devDependencies } = manifestOf(folder);
  const needed = dependenciesOf(folder);
  const tools = new Map<string, string[]>();
  for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
    const real = needed.includes(name) || name === 'troupe' ? undefined : findPackage(name, folder);
    if (real !== undefined) tools.set(name, Object.keys(commandsOf(real)));
  }
  return tools;
}

/** Returns those of its tools that its scripts for starting it name, also through other scripts. */
export function startToolsOf(folder: string, tools: ReadonlyMap<string, readonly string[]>): string[] {
  const { scripts = {} } = manifestOf(folder);
  const words = new Set(Object.keys(scripts).filter((name) => /^(pre|post)?(start|serve)\b/.test(name)));
  for (const name of words)
    for (const word of Object.hasOwn(scripts, name) ? `${scripts[name]}`.split(/[\s=;&|'"]+/) : [])
      words.add(word).add(packageOf(word) ?? word);
  return [...tools].flatMap(([name, commands]) => ([name, ...commands].some((one) => words.has(one)) ? name : []));
}

/** Returns the file of each command of a package, relative to its folder. */
export function commandsOf(folder: string): Readonly<Record<string, string>> {
  const { name = folder, bin } = manifestOf(folder);
  const commands = Object.entries(typeof bin === 'string' ? { [name]: bin } : (bin ?? {}));
  return Object.fromEntries(commands.map(([command, file]) => [basename(command), `${file}`]));
}

/** Returns the real folder of a package, which is sought as Node seeks it. */
export function findPackage(name: string, from: string): string | undefined {
  const folder = join(from, 'node_modules', name);
  if (existsSync(folder)) return realpathSync(folder);
  return dirname(from) === from ? undefined : findPackage(name, dirname(from));
}

/** Returns the paths at which others enter a package. They may have a `*`. */
export function entriesOf(folder: string): string[] {
  const pathsIn = (value: unknown): string[] =>
    typeof value === 'string' ? [resolve(folder, value)] : Object.values(value ?? {}).flatMap(pathsIn);
  const { main = 'index.js', exports, imports } = manifestOf(folder);
  return pathsIn([main, exports, imports]);
}
