/** Node.js programs as modules of a cluster: plain data with the hash of an image, by which the cache finds it. */

import { realpathSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Addon } from '../../actors/addons/addon.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { type AddonModule, describeModule, type NodeImage, nodePrefix } from '../modules/addon-module.ts';
import { nodeCache } from '../modules/program-cache.ts';
import { isFile, isOwnFile, recordedPathsOf } from '../modules/recorded-modules.ts';
import { buildImage, isCode, nodeProgram } from './program.ts';

/** The major release whose internals Troupe knows. */
const supportedRelease = 26;

/** By image and name. */
const loaded = new Map<string, Addon>();

/** @throws InputError */
function checkMachine(file: string): void {
  const refuse = (what: string, fix: string) => new InputError([{ file, what, fix }]);
  if (process.platform === 'win32') throw refuse('Node.js programs do not run on Windows itself', 'run Troupe in WSL');
  if (Number.parseInt(process.versions.node, 10) === supportedRelease) return;
  const what = `cannot run on Node.js ${process.version}, whose internals Troupe does not know`;
  throw refuse(what, `start Troupe with Node.js ${supportedRelease}`);
}

/** With another version of Node.js, a seed may be another run. So a worker must have that of its lab. @throws InputError */
function checkRelease(module: AddonModule): void {
  const { version = '' } = module.node ?? {};
  if (!isSent(module) || version === process.version) return;
  const what = `the lab runs it with Node.js ${version}, and this worker has ${process.version}`;
  throw new InputError([{ file: module.names.join(), what, fix: `start the worker with Node.js ${version}` }]);
}

/** Returns whether a lab has sent the image of a module to this worker. */
function isSent({ isRecorded, file }: AddonModule): boolean {
  return !isRecorded && file.endsWith(nodeCache.ending);
}

/** Returns the module of a script, whose image it builds. Its only program is `names[0]`. @throws InputError */
export function readNodeModule(path: string, include: readonly string[] = []): AddonModule {
  checkMachine(path);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) {
    const what = stats === undefined ? 'there is no such file' : 'is a folder';
    throw new InputError([{ file: path, what, fix: 'name the script that starts the program, such as ./server.ts' }]);
  }
  const script = resolve(path);
  const { hash: image, codeHash: hash, files, name } = buildImage(realpathSync(path), include);
  const node = { script, ...(include.length > 0 && { include }), image, files, version: process.version };
  return { file: script, node, sources: [], hash, components: [], names: [name], programs: [name] };
}

/** Returns whether a module of a cluster is a version of a Node.js program. A second version has its hash in its name. */
export function isSameProgram({ node, names }: AddonModule, program: AddonModule): boolean {
  return node !== undefined && names[0]?.replace(/@\w+$/, '') === program.names[0];
}

/** Returns a module that `--addon` has named, built with what its counterpart among `others` includes. @throws InputError */
export function withIncludeOf(others: readonly AddonModule[], module: AddonModule): AddonModule {
  if (module.node === undefined || module.node.include !== undefined) return module;
  const same = others.filter((other) => isSameProgram(other, module));
  const include = same.some(({ hash }) => hash === module.hash) ? undefined : same[0]?.node?.include;
  return include === undefined ? module : readNodeModule(module.file, include);
}

/** Returns the add-on with the program of a module. @throws InputError if its image is not here, and cannot be built */
export function nodeAddonOf(module: AddonModule): Addon {
  const [name = ''] = module.names;
  return loaded.getOrInsertComputed(`${module.node?.image} ${name}`, () => {
    checkMachine(module.file);
    checkRelease(module);
    imageOf(module);
    return { name, programs: [nodeProgram(name, () => imageOf(module))] };
  });
}

/** Returns the script of a module on this machine. A trace can name only files of the reader's own project. */
function scriptOf(module: AddonModule): string | undefined {
  const paths = module.isRecorded ? recordedPathsOf(module) : [module.file];
  const found = paths.filter(isFile).map((path) => realpathSync(path));
  return module.isRecorded ? found.find(isOwnFile) : found[0];
}

/** Returns the files and packages that differ between two versions of a program. */
export function changedFiles(before: NodeImage, after: NodeImage): string[] {
  return Object.keys({ ...before.files, ...after.files }).filter((name) => before.files[name] !== after.files[name]);
}

/** Returns the file of a module's image: the very same, or else one of the same code. @throws InputError */
export function imageOf(module: AddonModule): string {
  const node = module.node as NodeImage;
  const same = nodeCache.find(node.image) ?? (isSent(module) ? module.file : undefined);
  if (same !== undefined) return same;
  const script = scriptOf(module);
  const refuse = (what: string, fix: string) => new InputError([{ file: describeModule(module), what, fix }]);
  if (script === undefined)
    throw refuse(
      `the run needs this program, which was at ${node.script}`,
      `pass its script with --addon ${nodePrefix}FILE`,
    );
  const present = readNodeModule(script, node.include);
  if (present.hash === module.hash) return nodeCache.find(present.node?.image ?? '') as string;
  const changed = changedFiles(node, present.node as NodeImage).filter(isCode);
  const given = shellQuote(`${nodePrefix}${relative('.', script)}`);
  const fix = `restore that version, or try the new one with troupe trace rerun TRACE --addon ${given}`;
  throw refuse(`has changed since the run: ${listFiles(changed)}`, module.isRecorded ? fix : 'start the run again');
}

/** Returns a recorded module with a path that a story may name. @throws InputError */
export function withOwnScript(module: AddonModule): AddonModule {
  imageOf(module);
  const { isRecorded, ...rest } = module;
  return { ...rest, file: scriptOf(module) ?? module.file };
}

/** Returns what people should know before a recorded program runs again here. @throws InputError if it cannot */
export function describeDifferences(module: AddonModule): string[] {
  const { node, names } = module;
  if (node === undefined) return [];
  const lines: string[] = [];
  if (node.version !== process.version)
    lines.push(`${names} was recorded with Node.js ${node.version}, and ${process.version} may run it differently`);
  const isCached = nodeCache.find(node.image) !== undefined;
  const script = scriptOf(module);
  const present = script === undefined ? undefined : attempt(() => readNodeModule(script, node.include).node);
  const changed = present === undefined ? [] : changedFiles(node, present);
  const code = changed.filter(isCode);
  const others = changed.filter((name) => !isCode(name) && name in node.files);
  const given = shellQuote(`${nodePrefix}${relative('.', script ?? '.')}`);
  if (isCached && code.length > 0)
    lines.push(
      `changed since the run: ${listFiles(code)}. The recorded version runs; --addon ${given} tries the new one`,
    );
  else if (!isCached && code.length === 0 && others.length > 0)
    lines.push(`changed since the run, so ${names} may run differently: ${listFiles(others)}`);
  return lines;
}

/** The present version of a program may be unfinished. */
function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function listFiles(names: readonly string[]): string {
  return names.length <= 5 ? names.join(', ') : `${names.slice(0, 4).join(', ')} and ${names.length - 4} more`;
}
