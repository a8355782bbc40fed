/**
 * A job as bytes, with all files that its trials read: modules with their imports, built programs, files of
 * changes, and what the user adds. A worker writes them below a folder of its own, under the paths that they have on the
 * lab's machine.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, parse, relative, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { gunzipSync, gzipSync } from 'node:zlib';
import { InputError } from '../../../protocol/text/input-error.ts';
import { binaryOf } from '../../../runtimes/go/modules.ts';
import { type AddonModule, digestOf } from '../../../runtimes/modules/addon-module.ts';
import { goCache } from '../../../runtimes/modules/program-cache.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { packageFolder } from '../../../story/shipped-experiments.ts';
import type { TrialJob } from '../trial/worker.ts';
import { imagesOfJob, type JobImages } from './job-layers.ts';

/** A job on its way to the workers. Its paths are relative to the root folder. */
interface PackedJob {
  readonly job: TrialJob;
  /** The content of each file by its path. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly images: JobImages;
}

/**
 * Packs a job. `included` are further files and folders that its modules read.
 *
 * @throws InputError where one is missing
 */
export function packJob(job: TrialJob, included: readonly string[]): Uint8Array {
  const { changes, code } = job.script;
  const paths = [...[...changes.values()].map(({ path }) => path), ...code, ...included.flatMap(filesAt)];
  const files = new Map(paths.map((path) => [pathFromRoot(path), readFileSync(path)]));
  const { addons = [] } = job.script.story.cluster ?? {};
  for (const module of addons)
    if (module.go !== undefined) files.set(builtName(module), readFileSync(binaryOf(module)));
  const script = withPaths(job.script, pathFromRoot, builtName);
  return gzipSync(serialize({ job: { ...job, script }, files, images: imagesOfJob(addons) } satisfies PackedJob));
}

/** Unpacks a job. Its files are written below `folder`, which is created only where there are any. */
export function unpackJob(bytes: Uint8Array, folder: string): { job: TrialJob; images: JobImages } {
  const { job, files, images } = deserialize(gunzipSync(bytes)) as PackedJob;
  for (const [path, content] of files) {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
  if (files.size > 0) linkOwnPackage(folder);
  return { job: { ...job, isSent: true, script: withPaths(job.script, (path) => join(folder, path)) }, images };
}

/** Returns a story whose trials look for their files elsewhere. */
function withPaths(
  script: PreparedStory,
  move: (path: string) => string,
  moveBuilt = ({ file }: AddonModule) => move(file),
): PreparedStory {
  const changes = [...script.changes].map(([act, file]) => [act, { ...file, path: move(file.path) }] as const);
  const { cluster } = script.story;
  const addons = cluster?.addons?.map((module) => ({
    ...module,
    file: digestOf(module) ? module.file : module.go === undefined ? move(module.file) : moveBuilt(module),
  }));
  const story = addons === undefined ? script.story : { ...script.story, cluster: { ...cluster, addons } };
  return { ...script, story, folder: move(script.folder), changes: new Map(changes), code: script.code.map(move) };
}

function builtName({ hash }: AddonModule): string {
  return `${hash}${goCache.ending}`;
}

/** Modules may import `troupe/testing`, which Node looks for in the folders above them. */
function linkOwnPackage(folder: string): void {
  const link = join(folder, 'node_modules', 'troupe');
  if (existsSync(link)) return;
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(packageFolder, link, 'junction');
}

function pathFromRoot(path: string): string {
  const full = resolve(path);
  return relative(parse(full).root, full);
}

/** Returns a file, or all files in a folder and the folders in it. @throws InputError */
function filesAt(path: string): string[] {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) {
    const fix = 'pass a file or folder that the modules of the story read';
    throw new InputError([{ file: path, what: 'there is no such file or folder', fix }]);
  }
  if (!found.isDirectory()) return [path];
  const within = readdirSync(path, { recursive: true, encoding: 'utf8' }).map((name) => join(path, name));
  return within.filter((one) => statSync(one, { throwIfNoEntry: false })?.isFile() === true);
}
