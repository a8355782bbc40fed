/** The programs that images name with `go` or `node`. */

import { normalize, resolve, sep } from 'node:path';
import type { ContainerProgram } from '../protocol/container-program.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { type AddonModule, type Language, languageDefaults } from './modules/addon-module.ts';
import { runtimes } from './runtimes.ts';

/** What the images of a story have loaded so far, and may load. */
export interface ImageContext {
  readonly loaded: readonly AddonModule[];
  /** The modules that the story had when it was read before. */
  readonly known: readonly AddonModule[];
  readonly mayBuild: boolean;
}

/** Returns the module of an image's program at `path`, and the workload that runs it. @throws InputError */
export function loadUnchangedProgram(
  language: Language,
  path: string,
  workload: ContainerProgram,
  { loaded, known, mayBuild }: ImageContext,
): [AddonModule, ContainerProgram] {
  const { include = [] } = workload;
  const alike = known.filter(({ node }) => `${node?.include ?? []}` === `${include}`);
  const before = findKnown(path, alike);
  if (before === undefined && !mayBuild) throw new InputError([{ file: path, what: 'may not be loaded' }]);
  const read = before ?? runtimes[language].read(path, include);
  const [own = ''] = read.names;
  // Two versions of a program run side by side in an upgrade.
  const isTaken = loaded.some(({ names }) => names.includes(own));
  const names = [`${own}@${read.hash}`];
  const module =
    loaded.find(({ hash }) => hash === read.hash) ?? (isTaken ? { ...read, names, programs: names } : read);
  const [name = ''] = module.names;
  return [module, { ...languageDefaults[language], ...workload, [language]: name, program: name }];
}

/** A story names a path relative to a working folder that a trace does not have, so only the end of the path is known. */
function findKnown(path: string, known: readonly AddonModule[]): AddonModule | undefined {
  const parts = normalize(path).split(sep);
  const end = parts.flatMap((part) => (/^\.{0,2}$/.test(part) ? [] : `${sep}${part}`)).join('');
  const sourceOf = ({ go, node }: AddonModule) => go ?? node?.script ?? '';
  const modules = known.filter(sourceOf).sort((a, b) => sourceOf(a).length - sourceOf(b).length);
  return modules.find(({ file }) => file === resolve(path)) ?? modules.find((one) => sourceOf(one).endsWith(end));
}
