/** Makes a layer of an image from files of this machine, unless the cache has one of the same files. */

import { createHash } from 'node:crypto';
import { readdirSync, readlinkSync, statSync } from 'node:fs';
import { currentFingerprint } from '../../../engine/process/code-version.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { chunksOfFile } from '../../linux/images/chunks.ts';
import { findLayer, type LayerEntry, storeLayer } from '../../linux/images/layer-cache.ts';
import { plainDirectory } from '../../linux/images/layered-files.ts';
import { hashOfContent, nodeCache } from '../../modules/program-cache.ts';

/** What a layer has at a path: a copy of a real file, a file with a text, a link, or a folder with a mode. */
export type Content =
  | { readonly copyOf: string }
  | { readonly text: string; readonly isExecutable?: boolean }
  | { readonly target: string }
  | { readonly mode: number; readonly owner?: number };

/** By their paths in the container. A folder comes before what is in it. */
export type Contents = Map<string, Content>;

export const plainFolder = { mode: plainDirectory.mode };

export interface MadeLayer {
  readonly digest: string;
  /** The hash of each real file, by its path in the container. */
  readonly hashes: Readonly<Record<string, string>>;
}

const recordBytesMax = 64 * 2 ** 20;

/** Adds a real folder with all that is in it, apart from what has the name `without`. */
export function addTree(contents: Contents, folder: string, place: string, without?: string): void {
  contents.set(place, plainFolder);
  for (const one of readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const path = `${folder}/${one.name}`;
    const at = `${place}/${one.name}`;
    if (one.name === without) continue;
    if (one.isDirectory()) addTree(contents, path, at);
    else if (one.isSymbolicLink()) contents.set(at, { target: readlinkSync(path) });
    else if (one.isFile()) contents.set(at, { copyOf: path });
  }
}

/** Returns what changes whenever a real file does. */
export function versionOf(file: string): unknown {
  const { size, ino, ctimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return [file, size, ino, ctimeMs];
}

/**
 * Returns what `make` returns, and calls it only once for a `state`. That must have all on which the result depends,
 * apart from Troupe's own code.
 */
export function makeOnce<Made extends Pick<MadeLayer, 'digest'>>(state: unknown, make: () => Made): Made {
  const record = `${hashOfContent(JSON.stringify([currentFingerprint('actors'), state]))}.json`;
  const known = nodeCache.read<Made>(record);
  if (known !== undefined && findLayer(known.digest) !== undefined) return known;
  const made = make();
  nodeCache.write(record, JSON.stringify(made));
  nodeCache.trim(recordBytesMax);
  return made;
}

/** Owners, dates and most of the modes are left out, so a layer is the same in every checkout. */
function entryOf(path: string, content: Content): LayerEntry {
  const fields = { ...plainDirectory, path };
  const file = (size: number, isExecutable = false): LayerEntry => ({
    ...fields,
    type: 'file',
    mode: isExecutable ? 0o755 : 0o644,
    size,
  });
  if ('text' in content) return file(Buffer.byteLength(content.text), content.isExecutable);
  if ('mode' in content) return { ...fields, mode: content.mode, uid: content.owner ?? 0, gid: content.owner ?? 0 };
  if ('target' in content) return { ...fields, ...content, type: 'link', mode: 0o777, size: content.target.length };
  const { size, mode } = statSync(content.copyOf);
  return file(size, (mode & 0o100) !== 0);
}

/** Puts a layer into the cache. @throws InputError */
export function makeLayer(contents: Contents): MadeLayer {
  const hashes: Record<string, string> = {};
  function* copy(file: string, { path, size }: LayerEntry) {
    const hash = createHash('sha256');
    let left = size;
    for (const chunk of chunksOfFile(file, size)) {
      hash.update(chunk);
      left -= chunk.length;
      yield chunk;
    }
    if (left !== 0) throw new InputError([{ file, what: 'has changed while it was read', fix: 'try again' }]);
    hashes[path] = hash.digest('hex');
  }
  const digest = storeLayer((add) => {
    const whole = createHash('sha256');
    for (const [path, content] of contents) {
      const entry = entryOf(path, content);
      const text = 'text' in content ? content.text : '';
      add(entry, 'copyOf' in content ? copy(content.copyOf, entry) : [Buffer.from(text)]);
      whole.update(JSON.stringify([entry, hashes[path] ?? text]));
    }
    return `sha256:${whole.digest('hex')}`;
  });
  return { digest, hashes };
}
