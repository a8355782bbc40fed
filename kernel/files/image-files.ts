/** The files of a real image. They lie below all that its container writes, and never change. */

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
