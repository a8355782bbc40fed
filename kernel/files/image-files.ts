/** The files of a real image. They lie below all that its container writes, and never change. */

import type { PagedFile } from '../../protocol/files/file-content.ts';
import { emptyFile, withWrite } from '../../protocol/files/pages.ts';
import { joinPath, parentOf } from './mounts.ts';

export interface ImageEntry {
  readonly type: 'file' | 'directory' | 'link';
  /** With the setuid, setgid and sticky bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly modifiedMs: number;
  /** Where a link leads, within the container. */
  readonly target?: string;
  /** For a file: the path on the real machine that has its content. */
  readonly source?: string;
}

/** Its paths are absolute, and no directory in them is a link. */
export interface ImageFiles {
  entryAt(path: string): ImageEntry | undefined;
  /** Returns the names in a directory, or none for anything else. */
  namesAt(directory: string): readonly string[];
}

/** A real image as one container has it. */
export interface MountedImage extends ImageFiles {
  /** The paths of the mounts that a link of the image leads elsewhere, such as those in `/var/run`, by where they are. */
  readonly movedMounts: ReadonlyMap<string, string>;
  /** Fills a buffer from a place in the real file of an entry. */
  read(source: string, at: number, into: Uint8Array): void;
  /** Hears of a path without links at which a program has found nothing. */
  noteMissing?(path: string): void;
}

/** Returns the content of a file of the image, which its container is about to change. */
export function copyFromImage(image: MountedImage, source: string, size: number): PagedFile {
  const bytes = Buffer.alloc(size);
  image.read(source, 0, bytes);
  return withWrite(emptyFile, 0, bytes.toString('latin1'));
}

/** Returns where a name leads from a directory. Within a mount, paths are those that the pod has named. */
export function stepFrom(image: MountedImage | undefined, directory: string, name: string): string {
  if (name === '..')
    return parentOf(image?.movedMounts.entries().find(([, path]) => path === directory)?.[0] ?? directory);
  const next = joinPath(directory, name);
  return image?.movedMounts.get(next) ?? next;
}
