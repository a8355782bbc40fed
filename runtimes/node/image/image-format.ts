/** The image of a program is one file: the length of its index in four bytes, the index as JSON, and all contents. */

import type { SourceMap } from 'node:module';

/** Where a container has it. */
export const imageFolder = '/app';

/** Where its content begins after the index, its size, and whether it is executable. */
export type ImageFile = readonly [offset: number, size: number, isExecutable: 0 | 1];
/** The target of a link. */
export type ImageLink = string;
export interface ImageDirectory {
  readonly [name: string]: ImageEntry;
}
export type ImageEntry = ImageFile | ImageLink | ImageDirectory;

/** Its paths are those in a container. */
export interface ImageIndex {
  /** The script that runs, and the folder of its package. */
  readonly entry: string;
  readonly directory: string;
  readonly root: ImageDirectory;
  /** For each file that was compiled from TypeScript: that file, and the source map. */
  readonly compiled: Readonly<Record<string, readonly [source: string, map: ImageFile]>>;
  /** The files of the program's folder that are not in the image. */
  readonly leftOut: readonly string[];
}

export const indexLengthBytes = 4;
const placePattern = /(\/app\/[^:\n]{1,500}):(\d+):(\d+)/g;

/** Returns whether a path of a container is the image's folder, or below it. */
export function isBelowImage(path: string): boolean {
  return `${path}/`.startsWith(`${imageFolder}/`);
}

/** Names a file that is left out, with the line that includes it. "… is not simulated" follows. */
export function describeLeftOut({ directory }: ImageIndex, path: string): string {
  const from = directory.split('/');
  const to = path.split('/');
  const shared = from.findIndex((name, i) => name !== to[i]);
  const way = shared < 0 ? to.slice(from.length) : [...from.slice(shared).fill('..'), ...to.slice(shared)];
  const name = way.join('/');
  const line = `include: [${/^[\w.][\w./-]*$/.test(name) ? name : JSON.stringify(name)}]`;
  return `the file ${path}, which is left out of the image unless its workload has \`${line}\`,`;
}

/** Returns a function that finds what is left out at a path. A file of TypeScript is also asked for by its compiled name. */
export function leftOutFinder({ leftOut }: ImageIndex): (path: string) => string | undefined {
  const compiledName = (path: string) => path.replace(/\.([cm]?[jt]s|[jt]sx)$/, '.js');
  const typed = leftOut.filter((path) => /(?<!\.d)\.([cm]?ts|[jt]sx)$/.test(path));
  const byName = new Map(typed.map((path) => [compiledName(path), path]));
  const all = new Set(leftOut);
  return (path) => (all.has(path) ? path : byName.get(compiledName(path)));
}

export function isImageFile(entry: ImageEntry | undefined): entry is ImageFile {
  return Array.isArray(entry);
}

export function isImageDirectory(entry: ImageEntry | undefined): entry is ImageDirectory {
  return typeof entry === 'object' && !Array.isArray(entry);
}

export function entryIn(directory: ImageEntry | undefined, name: string): ImageEntry | undefined {
  return isImageDirectory(directory) && Object.hasOwn(directory, name) ? directory[name] : undefined;
}

/** An open image. */
export class Image {
  readonly index: ImageIndex;
  readonly #read: (into: Uint8Array, at: number) => void;
  readonly #start: number;
  readonly #mapClass: () => typeof SourceMap;
  readonly #maps = new Map<string, SourceMap>();

  /** `read` fills a buffer from a place in the file. */
  constructor(read: (into: Uint8Array, at: number) => void, mapClass: () => typeof SourceMap) {
    const length = Buffer.alloc(indexLengthBytes);
    read(length, 0);
    const index = Buffer.allocUnsafe(length.readUInt32LE());
    read(index, indexLengthBytes);
    this.index = JSON.parse(index.toString());
    this.#read = read;
    this.#mapClass = mapClass;
    this.#start = indexLengthBytes + index.length;
  }

  /** Returns what is at a path that leads through no link. */
  entryAt(path: string): ImageEntry | undefined {
    if (!isBelowImage(path)) return undefined;
    return path.split('/').slice(2).reduce(entryIn, this.index.root);
  }

  /** Reads from a place in a file, and returns how many bytes. */
  read([offset, size]: ImageFile, into: Uint8Array, at: number): number {
    const count = Math.max(0, Math.min(into.length, size - at));
    if (count > 0) this.#read(into.subarray(0, count), this.#start + offset + at);
    return count;
  }

  contentOf(file: ImageFile): Buffer {
    const content = Buffer.allocUnsafe(file[1]);
    this.read(file, content, 0);
    return content;
  }

  /** Returns a stack trace in which each place in a compiled file is that in its TypeScript. */
  withSourcePlaces(stack: string): string {
    return stack.replace(placePattern, (place, path: string, line: string, column: string) => {
      const [source, file] = this.index.compiled[path] ?? [];
      if (file === undefined) return place;
      const map = this.#maps.get(path) ?? new (this.#mapClass())(JSON.parse(this.contentOf(file).toString()));
      this.#maps.set(path, map);
      const found = map.findEntry(Number(line) - 1, Number(column) - 1);
      return 'originalLine' in found ? `${source}:${found.originalLine + 1}:${found.originalColumn + 1}` : place;
    });
  }
}
