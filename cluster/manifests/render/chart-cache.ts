/** Fetches charts with `helm pull`, and keeps them outside the repository, where a pull request cannot bring its own. */

import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, posix } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readTar } from '../../../actors/programs/shell/tar-format.ts';
import { syncFile } from '../../../engine/disk/durable-files.ts';
import { cacheFolder } from '../../../engine/disk/folders.ts';
import { disk } from '../../files/disk.ts';
import { chartFile, isPinned, kustomizeFiles, readChart, withoutPassword } from '../project.ts';
import type { FetchedChart, RemoteChart, RenderOptions } from './render-options.ts';
import { inTemporaryFolder, run, writeFiles } from './tool-process.ts';

/** Helm refuses a larger chart, too. */
const bytesMax = 100 * 2 ** 20;
const filesMax = 20_000;

/** One command asks for a chart once, so that both sides of a pull request get the same version for a range. */
const fetched = new Map<string, FetchedChart>();
/** The errors of the servers that did not answer. */
const unreachable = new Map<string, string>();

const hashOf = (content: string | Uint8Array) => createHash('sha256').update(content).digest('hex').slice(0, 32);

/** Returns a chart from the cache. Unless it is there and pinned, or the check is offline, it is fetched first. */
export function fetchChart(remote: RemoteChart, { isOffline }: RenderOptions): FetchedChart {
  const { chart, version, isPlainHttp = false } = remote;
  const repository = remote.repository.replace(/\/$/, '');
  const title = `the chart ${`${chart} ${version}`.trim()} from ${withoutPassword(repository) || 'an unknown server'}`;
  if (!/^(https?|oci):\/\/[\w[][^\s$]*$/.test(repository) || !/^\w[\w./-]*$/.test(chart))
    return { error: `${title} has no HTTP or OCI address` };
  // This file has the hash of the archive, which is the name of its folder.
  const entry = join(cacheFolder('charts'), `${hashOf(JSON.stringify([repository, chart, version, isPlainHttp]))}.txt`);
  const cachedFolder = () => {
    const folder = existsSync(entry) && join(cacheFolder('charts'), readFileSync(entry, 'utf8'));
    return folder && existsSync(join(folder, chartFile)) ? folder : undefined;
  };
  return (isOffline ? new Map<string, FetchedChart>() : fetched).getOrInsertComputed(entry, () => {
    try {
      if (!isOffline && !(isPinned(version) && cachedFolder()))
        writeFileSync(entry, unpack(pull({ ...remote, repository })));
      const folder = cachedFolder();
      if (folder === undefined) return { error: `${title} is not in the cache, and --offline fetches nothing` };
      const chosen = isPinned(version) ? '' : ` It is not pinned, and ${readChart(folder, disk).version} was taken.`;
      return { folder, note: `Helm fetched ${title}.${chosen}` };
    } catch (error) {
      const reason = (error as Error).message.replaceAll(repository, withoutPassword(repository));
      return { error: `${title} could not be fetched: ${reason}` };
    }
  });
}

/** Returns the archive of a chart. @throws Error */
function pull({ chart, repository, version, isPlainHttp }: RemoteChart): Uint8Array {
  const { host, hostname, protocol } = new URL(repository);
  if (unreachable.has(host)) throw new Error(unreachable.get(host));
  const isDigest = version.startsWith('sha256:');
  // As for Docker, a registry on this machine needs no TLS.
  const isPlain = isPlainHttp || ['localhost', '127.0.0.1'].includes(hostname);
  const words = [
    ...(isDigest ? [] : [`--version=${version}`]),
    ...(protocol === 'oci:'
      ? [...(isPlain ? ['--plain-http'] : []), '--', `${repository}/${chart}${isDigest ? `@${version}` : ''}`]
      : [`--repo=${repository}`, '--', chart]),
  ];
  return inTemporaryFolder([], (cwd) => {
    // An index could name a scheme for which Helm runs a plugin.
    const result = run('helm', ['pull', ...words], { cwd, env: { ...process.env, HELM_PLUGINS: join(cwd, 'none') } });
    if (result === undefined) throw new Error('helm is not installed');
    if ('text' in result) return readFileSync(join(cwd, readdirSync(cwd)[0] ?? ''));
    // Go's errors end with their reason. One without details is a timeout.
    const isDown = result.details === undefined || /dial tcp/.test(result.details);
    const reason = (isDown && result.error.split(': ').at(-1)) || result.error.replace(/^Error: /, '');
    if (isDown) unreachable.set(host, reason);
    throw new Error(reason);
  });
}

/** Writes the regular files of an archive into the cache, and returns the name of their folder. @throws Error */
function unpack(archive: Uint8Array): string {
  const all = readTar(new Uint8Array(gunzipSync(archive, { maxOutputLength: bytesMax }))) ?? [];
  const files = all.map((one) => ({
    ...one,
    name: posix.normalize(one.name.replaceAll('\\', '/').replace(/^[^/]*\//, '')),
  }));
  if (files.length > filesMax || !files.some(({ name }) => name === chartFile))
    throw new Error('it is no archive of a chart');
  if (files.some(({ name }) => /^(\.\.(\/|$)|\/)/.test(name)))
    throw new Error('its archive has a path that leads out of it');
  const folder = join(cacheFolder('charts'), hashOf(archive));
  mkdirSync(cacheFolder('charts'), { recursive: true });
  const partial = mkdtempSync(`${folder}.`);
  try {
    // With a kustomization, the folder would be given to Kustomize. Helm applies no .helmignore to an archive.
    const kept = files.filter(({ name }) => ![...kustomizeFiles, '.helmignore'].includes(name.split('/', 1)[0] ?? ''));
    writeFiles(partial, kept);
    // After a power cut, an empty template would render without an error.
    for (const { name } of kept) syncFile(join(partial, name));
    if (!existsSync(folder)) renameSync(partial, folder);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return hashOf(archive);
}
