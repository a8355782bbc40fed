/** Real images as modules of a cluster: plain data with the digests by which the cache finds their layers. */

import { existsSync, realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { Addon } from '../../actors/addons/addon.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import {
  type AddonModule,
  digestOf,
  dockerSource,
  type ImageOrigin,
  isNamedSource,
  linuxPrefix,
  machineSource,
} from '../modules/addon-module.ts';
import { hashOfContent } from '../modules/program-cache.ts';
import type { LinuxImage } from './images/linux-image.ts';
import { findImage, findTracingProblem, linuxProgram, readImage } from './images/loader.ts';

/** By digest and name. */
const loaded = new Map<string, Addon>();

/** Whether this process reads images for other machines, and so need not be able to run them. */
let isForOthers = false;

/** Lets this process read stories with real images on any machine. A run in it is refused when a container starts. */
export function readImagesForOthers(): void {
  isForOthers = true;
}

function problemOf({ image, arch = process.arch }: Pick<ImageOrigin, 'image' | 'arch'>): Mistake | undefined {
  const problem =
    arch === process.arch
      ? findTracingProblem()
      : { what: `the image is for ${arch}, and this machine has ${process.arch}`, fix: `use a machine with ${arch}` };
  return problem && { file: image, ...problem };
}

/** Returns why this machine cannot run the real images and Node.js programs among some modules, even if it has them. */
export function findImageProblem(modules: readonly AddonModule[] = []): Mistake | undefined {
  return modules
    .map(({ linux, node, names }) => (linux ? problemOf(linux) : node && problemOf({ ...node, image: names.join() })))
    .find((problem) => problem !== undefined);
}

/** @throws InputError */
export function checkMachine(origin: Pick<ImageOrigin, 'image' | 'arch'>): void {
  const problem = problemOf(origin);
  if (problem !== undefined) throw new InputError([problem]);
}

/** Refuses to read an image that this machine cannot run, unless it is for other machines. @throws InputError */
export function checkReading(image: string): void {
  if (!isForOthers) checkMachine({ image });
}

/** Returns the module of an image, which it unpacks, and may pull. Its only program is `names[0]`. @throws InputError */
export function readLinuxModule(source: string, image: string): AddonModule {
  checkReading(image);
  const linux = { arch: process.arch, ...readImage(source, image) };
  const names = [`${linuxPrefix}${image}`];
  const hash = hashOfContent(`${image} ${linux.digest}`);
  return { file: linux.source, linux, sources: [], hash, components: [], names, programs: names };
}

/** Returns the add-on with the program of a module. It reads no source. @throws InputError if it may not or cannot run */
export function linuxAddonOf(module: AddonModule): Addon {
  checkConsent([module]);
  return addonOfImage(module, () => openImage(module.linux as ImageOrigin));
}

/** Returns the add-on that runs the programs of an image. `open` is called once, and throws if they cannot run. */
export function addonOfImage(module: AddonModule, open: () => LinuxImage): Addon {
  const [name = ''] = module.names;
  return loaded.getOrInsertComputed(`${digestOf(module)} ${name}`, () => {
    let image = isForOthers ? undefined : open();
    return { name, programs: [linuxProgram(name, () => (image ??= open()))] };
  });
}

function openImage(origin: ImageOrigin): LinuxImage {
  checkMachine(origin);
  const image = findImage(origin);
  if (image !== undefined) return image;
  const refuse = (what: string, fix: string) => new InputError([{ file: origin.image, what, fix }]);
  if (origin.source !== machineSource) throw refuse("this image is not in Troupe's cache", 'start the run again');
  const what = 'its programs are those of the machine that read the story, and this one has other packages or accounts';
  throw refuse(what, 'install the same packages on both, or name an archive in place of /');
}

/** Threads inherit under this key the module that the user has given for a recorded one. */
const consentKeyOf = ({ hash }: AddonModule) => `troupe image ${hash}`;

/** Lets this process run a recorded image, which is at the source of `given` now. */
export function allowImage(recorded: AddonModule, { file }: AddonModule): void {
  setEnvironmentData(consentKeyOf(recorded), file);
}

/**
 * Refuses the images that only a trace names. Their commands come from the trace too, and tracing is no sandbox.
 *
 * @throws InputError
 */
export function checkConsent(modules: readonly AddonModule[]): void {
  const refused = modules.filter((module) => module.isRecorded && !getEnvironmentData(consentKeyOf(module)));
  const origins = refused.flatMap(({ linux }) => linux ?? []);
  if (origins.length === 0) return;
  const file = origins.map(({ image }) => image).join(', ');
  const what = 'the trace starts real programs with commands of its own, and they do not run in a sandbox';
  throw new InputError([{ file, what, fix: `if you trust the trace, add ${consentOptionsOf(refused).join(' ')}` }]);
}

/** Returns the options with which a reader of a trace allows the images of some modules. */
export function consentOptionsOf(modules: readonly AddonModule[]): string[] {
  const origins = modules.flatMap(({ linux }) => linux ?? []);
  return [...new Set(origins.map((origin) => `--addon ${optionOf(origin, existsSync(origin.source))}`))];
}

/** Returns a recorded module with the source that the user has allowed. @throws InputError */
export function withOwnSource(module: AddonModule): AddonModule {
  linuxAddonOf(module);
  const { isRecorded, ...rest } = module;
  return isRecorded ? { ...rest, file: getEnvironmentData(consentKeyOf(module)) as string } : module;
}

/** Returns whether this machine has the very image of a module, whatever is at its source now. */
export function hasImage({ linux }: AddonModule): boolean {
  return linux !== undefined && findImage(linux) !== undefined;
}

/** Returns the value of `--addon` for an image. Unless its source `isHere`, people have to fill in the path. */
export function optionOf({ source, image }: ImageOrigin, isHere: boolean): string {
  if (!isHere && !isNamedSource(source)) return shellQuote(`${linuxPrefix}${image}=PATH`);
  const near = `./${relative('.', source)}`;
  return shellQuote(`${linuxPrefix}${isNamedSource(source) || near.startsWith('./..') ? source : near}`);
}

/**
 * Reads what `--addon linux:SOURCE` means for the modules of a trace or a cluster: the images that came from there, or
 * the one of `linux:IMAGE=SOURCE`. Returns each of these modules with the one that was read.
 *
 * @throws InputError
 */
export function readImagesOf(option: string, modules: readonly AddonModule[]): [AddonModule, AddonModule][] {
  const text = option.slice(linuxPrefix.length);
  const images = modules.flatMap((module) => (module.linux ? [{ module, ...module.linux }] : []));
  const named = images.filter(({ image }) => text.startsWith(`${image}=`));
  const source = named.length > 0 ? text.slice(text.indexOf('=') + 1) : text;
  const path = source !== dockerSource && existsSync(source) ? realpathSync(source) : source;
  const meant = named.length > 0 ? named : images.filter((one) => one.source === path);
  if (meant.length > 0) return meant.map(({ module, image }) => [module, readLinuxModule(source, image)]);
  const names = images.map(({ image }) => image).join(', ');
  const fix = names === '' ? 'omit it' : `write ${linuxPrefix}IMAGE=SOURCE, where IMAGE is one of ${names}`;
  throw new InputError([{ file: `--addon ${option}`, what: `no image has come from ${source}`, fix }]);
}
