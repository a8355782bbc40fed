/** The programs that images name with `go`, `node` or `linux`. */

import { normalize, resolve, sep } from 'node:path';
import type { ContainerProgram, RegistryImage } from '../protocol/container-program.ts';
import { deepEqual } from '../protocol/deep-equal.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { type AddonModule, defaultsOf, type Language, nodeSettingsOf } from './modules/addon-module.ts';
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
  image: RegistryImage,
  { loaded, known, mayBuild }: ImageContext,
): [AddonModule, ContainerProgram] {
  const { workload = {} } = image;
  const alike = known.filter(({ node }) => deepEqual(nodeSettingsOf(node), nodeSettingsOf(workload)));
  const before =
    language === 'linux'
      ? findKnownImage(path, image, known)
      : findKnown(
          path,
          alike.filter(({ linux }) => !linux),
        );
  if (before === undefined && !mayBuild) throw new InputError([{ file: path, what: 'may not be loaded' }]);
  const read = before ?? runtimes[language].read(path, image);
  const [own = ''] = read.names;
  // Two versions of a program run side by side in an upgrade.
  const isTaken = loaded.some(({ names }) => names.includes(own));
  const names = [`${own}@${read.hash}`];
  const module =
    loaded.find(({ hash }) => hash === read.hash) ?? (isTaken ? { ...read, names, programs: names } : read);
  const [name = ''] = module.names;
  const defaults = defaultsOf(language, module);
  const files = defaults.files && { files: { ...defaults.files, ...workload.files } };
  return [module, { ...defaults, ...workload, ...files, [language]: name, program: name }];
}

/** The source of a real image may have moved, so it counts only among images of the same name. */
function findKnownImage(
  path: string,
  { image }: RegistryImage,
  known: readonly AddonModule[],
): AddonModule | undefined {
  const named = known.filter(({ linux }) => linux?.image === image);
  return findKnown(path, named) ?? named[0];
}

/** A story names a path relative to a working folder that a trace does not have, so only the end of the path is known. */
function findKnown(path: string, known: readonly AddonModule[]): AddonModule | undefined {
  const parts = normalize(path).split(sep);
  const end = parts.flatMap((part) => (/^\.{0,2}$/.test(part) ? [] : `${sep}${part}`)).join('');
  const sourceOf = ({ go, node, linux }: AddonModule) => go ?? node?.script ?? linux?.source ?? '';
  const modules = known.filter(sourceOf).sort((a, b) => sourceOf(a).length - sourceOf(b).length);
  return modules.find(({ file }) => file === resolve(path)) ?? modules.find((one) => sourceOf(one).endsWith(end));
}
