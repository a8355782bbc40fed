/** Node.js programs as modules of a cluster: plain data with the digest of an image, by which the cache finds it. */

import { realpathSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Addon } from '../../actors/addons/addon.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { LinuxImage } from '../linux/images/linux-image.ts';
import { addonOfImage, checkMachine, checkReading } from '../linux/modules.ts';
import {
  type AddonModule,
  describeModule,
  type NodeImage,
  type NodeSettings,
  nodePrefix,
  nodeSettingsOf,
} from '../modules/addon-module.ts';
import { isFile, isOwnFile, recordedPathsOf } from '../modules/recorded-modules.ts';
import { buildImage, findImage, isCode } from './image/loader.ts';

/** Returns the module of a script, whose image it builds. Its only program is `names[0]`. @throws InputError */
export function readNodeModule(path: string, settings?: NodeSettings): AddonModule {
  // The image has this machine's Node.js, so no worker can help here.
  if (process.platform !== 'linux') checkMachine({ image: path });
  checkReading(path);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) {
    const what = stats === undefined ? 'there is no such file' : 'is a folder';
    const fix = 'name the script that starts the program, such as ./server.ts, or ./package.json for npm start';
    throw new InputError([{ file: path, what, fix }]);
  }
  const script = resolve(path);
  const { codeHash: hash, name, ...built } = buildImage(realpathSync(path), nodeSettingsOf(settings));
  const node = { script, ...nodeSettingsOf(settings), ...built, arch: process.arch };
  return { file: script, node, sources: [], hash, components: [], names: [name], programs: [name] };
}

/** Returns whether a module of a cluster is a version of a Node.js program. A second version has its hash in its name. */
export function isSameProgram({ node, names }: AddonModule, program: AddonModule): boolean {
  return node !== undefined && names[0]?.replace(/@\w+$/, '') === program.names[0];
}

/** Returns a module that `--addon` has named, built with the settings of its counterpart among `others`. @throws InputError */
export function withSettingsOf(others: readonly AddonModule[], module: AddonModule): AddonModule {
  const hasSettings = ({ node }: AddonModule) => Object.keys(nodeSettingsOf(node)).length > 0;
  if (module.node === undefined || hasSettings(module)) return module;
  const same = others.filter((other) => isSameProgram(other, module));
  const [model] = same.some(({ hash }) => hash === module.hash) ? [] : same;
  return model !== undefined && hasSettings(model) ? readNodeModule(module.file, model.node) : module;
}

/** Returns the add-on with the program of a module. @throws InputError if its image is not here, and cannot be built */
export function nodeAddonOf(module: AddonModule): Addon {
  return addonOfImage(module, () => {
    checkMachine({ image: module.names.join() });
    return imageOf(module);
  });
}

/** Returns the script of a module on this machine. A trace can name only files of the reader's own project. */
function scriptOf(module: AddonModule): string | undefined {
  const paths = module.isRecorded ? recordedPathsOf(module) : [module.file];
  const found = paths.filter(isFile).map((path) => realpathSync(path));
  return module.isRecorded ? found.find(isOwnFile) : found[0];
}

/** Returns whether a program ran on an imitation of Node's bindings. Its hashes cannot be compared with today's. */
function isImitated({ system }: NodeImage): boolean {
  return system === undefined;
}

/** Returns the files and packages that differ between two versions of a program. */
export function changedFiles(before: NodeImage, after: NodeImage): string[] {
  return Object.keys({ ...before.files, ...after.files }).filter((name) => before.files[name] !== after.files[name]);
}

/** Returns a module's image: the very same, or else one of the same code. @throws InputError */
function imageOf(module: AddonModule): LinuxImage {
  const node = module.node as NodeImage;
  const same = findImage(node.image, node.script);
  if (same !== undefined) return same;
  const script = scriptOf(module);
  const refuse = (what: string, fix: string) => new InputError([{ file: describeModule(module), what, fix }]);
  if (script === undefined)
    throw refuse(
      `the run needs this program, which was at ${node.script}`,
      `pass its script with --addon ${nodePrefix}FILE`,
    );
  const present = readNodeModule(script, node);
  if (present.hash === module.hash || isImitated(node)) return imageOf(present);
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
  if (isImitated(node))
    return [
      `${names} was recorded before Troupe 0.10.0. Its present files run on the real Node.js, so the run may differ`,
    ];
  const lines: string[] = [];
  const isCached = findImage(node.image, node.script) !== undefined;
  const script = scriptOf(module);
  const present = script === undefined ? undefined : attempt(() => readNodeModule(script, node).node);
  if (!isCached && present !== undefined && present.version !== node.version)
    lines.push(`${names} was recorded with Node.js ${node.version}, and ${present.version} may run it differently`);
  else if (!isCached && present !== undefined && present.system !== node.system)
    lines.push(`${names} was recorded with the libraries of another machine, so it may run differently`);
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
