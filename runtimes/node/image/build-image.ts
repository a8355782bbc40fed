/** Builds the image of a program, unless the cache has one of the same files. */

import { readFileSync, statSync } from 'node:fs';
import { basename, relative } from 'node:path';
import { secretKinds } from '../../../engine/disk/output-kinds.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { hashOfContent, nodeCache } from '../../modules/program-cache.ts';
import { type ImageEntry, type ImageFile, type ImageIndex, imageFolder, indexLengthBytes } from './image-format.ts';
import { codePattern, ImportResolver, typeScriptPattern } from './imports.ts';
import { type Layout, layOut } from './layout.ts';
import { Compiler } from './typescript.ts';

export interface BuiltImage {
  /** The hash of the image. */
  readonly hash: string;
  /** That of its code alone, which stays the same when a story or a report in the program's folder changes. */
  readonly codeHash: string;
  /** The hash of each of the program's own files, and of each package. */
  readonly files: Readonly<Record<string, string>>;
  /** The program's package, and the script in it. */
  readonly name: string;
}

/** Raise this when the same files give another image. */
const builderVersion = 3;
const imageBytesMax = 2 ** 30;

class ImageWriter {
  readonly root: Record<string, ImageEntry> = Object.create(null);
  readonly #contents: Uint8Array[] = [];
  #bytes = 0;

  add(content: Uint8Array, isExecutable = false): ImageFile {
    this.#contents.push(content);
    this.#bytes += content.length;
    return [this.#bytes - content.length, content.length, isExecutable ? 1 : 0];
  }

  /** An imported file takes the place of a link on its way. */
  put(path: string, entry: ImageEntry): void {
    const names = relative(imageFolder, path).split('/');
    let directory = this.root;
    for (const name of names.slice(0, -1)) {
      if (typeof directory[name] !== 'object') directory[name] = Object.create(null);
      directory = directory[name] as typeof directory;
    }
    directory[names.at(-1) as string] = entry;
  }

  finish(index: ImageIndex): Buffer {
    const text = Buffer.from(JSON.stringify(index));
    const length = Buffer.alloc(indexLengthBytes);
    length.writeUInt32LE(text.length);
    return Buffer.concat([length, text, ...this.#contents]);
  }
}

/** A file that the program is not known to load may have a mistake. It fails when it is loaded. */
function compileLeniently(compiler: Compiler, file: string, layout: Layout) {
  try {
    return compiler.compile(file);
  } catch (error) {
    if (!(error instanceof InputError) || layout.imported.has(file)) throw error;
    return {
      code: `throw new SyntaxError(${JSON.stringify(`${basename(file)} cannot be compiled`)});`,
      map: '{"mappings":""}',
    };
  }
}

/** Returns the package that has a file of the image, or else the file. */
function partOf(path: string): string {
  return relative(imageFolder, /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? path);
}

function writeImage(layout: Layout, resolver: ImportResolver): { image: Buffer; files: BuiltImage['files'] } {
  const writer = new ImageWriter();
  const compiler = new Compiler(resolver, layout.imported);
  const compiled: Record<string, ImageIndex['compiled'][string]> = {};
  const leftOut = [...layout.leftOut];
  const hashes = new Map<string, string[]>();
  let { entry } = layout;
  for (const [path, target] of layout.links) writer.put(path, target);
  // A compiled file takes the place of an earlier build of it.
  const files = [...layout.files].sort(
    ([a], [b]) => Number(typeScriptPattern.test(a)) - Number(typeScriptPattern.test(b)),
  );
  for (const [path, file] of files) {
    // A native add-on is never loaded.
    const content = path.endsWith('.node') ? Buffer.alloc(0) : readFileSync(file);
    hashes.getOrInsert(partOf(path), []).push(path, hashOfContent(content));
    const isSecret = secretKinds.some((kind) => kind.recognizes(content.toString('latin1', 0, 4096), file));
    if (isSecret && !layout.included.includes(path)) leftOut.push(path);
    else if (!typeScriptPattern.test(path)) writer.put(path, writer.add(content, (statSync(file).mode & 0o100) !== 0));
    else {
      const result = compileLeniently(compiler, file, layout);
      const output = path.replace(/\.\w+$/, compiler.endingOf(file));
      writer.put(output, writer.add(Buffer.from(result.code)));
      writer.put(path, basename(output));
      compiled[output] = [path, writer.add(Buffer.from(result.map))];
      if (path === entry) entry = output;
    }
  }
  const image = writer.finish({ entry, directory: layout.directory, root: writer.root, compiled, leftOut });
  return { image, files: Object.fromEntries([...hashes].map(([part, all]) => [part, hashOfContent(all.join())])) };
}

/** Returns a text that changes whenever the image would. @throws InputError if that would be too large */
function stampOf(script: string, layout: Layout, resolver: ImportResolver): string {
  const stats = [...layout.files].map(([path, file]) => ({ path, file, ...statSync(file) }));
  if (stats.reduce((sum, { size }) => sum + size, 0) > imageBytesMax) {
    const [largest] = stats.sort((a, b) => b.size - a.size);
    const what = `its folder and its packages have more than 1 GiB; the largest file is ${largest?.file}`;
    throw new InputError([{ file: script, what, fix: 'give the program a folder with a package.json of its own' }]);
  }
  const files = stats.map(({ path, file, size, ctimeMs }) => [path, file, size, ctimeMs]);
  const settings = typeScriptPattern.test(script) && resolver.tsconfigOf(script)?.config;
  return hashOfContent(JSON.stringify([builderVersion, files, [...layout.links], layout.leftOut, settings]));
}

/** Returns whether a name in the `files` of an image is that of a package or of a file with code. */
export function isCode(part: string): boolean {
  return codePattern.test(part) || part.includes('node_modules/');
}

/**
 * Returns the image for a script, whose path is real, with the private files of `include`. The cache has it afterwards.
 *
 * @throws InputError
 */
export function buildImage(script: string, include: readonly string[]): BuiltImage {
  const resolver = new ImportResolver();
  const layout = layOut(script, include, resolver);
  const stamp = stampOf(script, layout, resolver);
  const record = `${hashOfContent([script, ...include].join('\0'))}.json`;
  const last = nodeCache.read<BuiltImage & { stamp: string }>(record);
  if (last?.stamp === stamp && nodeCache.find(last.hash) !== undefined) return last;
  const { image, files } = writeImage(layout, resolver);
  const name = `${layout.packageName ?? '.'}/${relative(layout.directory, layout.entry)}`;
  const code = Object.entries(files).filter(([part]) => isCode(part));
  const built = {
    hash: nodeCache.store(image).hash,
    codeHash: hashOfContent(JSON.stringify([name, code, ...include])),
    files,
    name,
  };
  nodeCache.write(record, JSON.stringify({ ...built, stamp }));
  return built;
}
