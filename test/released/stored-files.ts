/** The files that releases wrote, unpacked into a folder in which commands may change them. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** What a stored file or folder is. */
export type StoredKind =
  | 'trace'
  | 'lab results'
  | 'story'
  | 'exploration'
  | 'data folder'
  | 'folder of a host'
  | 'folder of a first host'
  | 'backup'
  | 'flight recorder'
  | 'checked folder';

/** A stored file or folder. */
export interface StoredFile {
  /** Its path below `test/released`; it goes on into archives. */
  readonly name: string;
  readonly kind: StoredKind;
  /** Returns the path of a new copy below a folder. */
  copyTo(folder: string): string;
}

const here = import.meta.dirname;
const namesIn = (folder: string) =>
  (existsSync(join(here, folder)) ? readdirSync(join(here, folder)) : []).map((name) => `${folder}/${name}`);

/** The releases of which `written/` and `output/` have a check. */
export const checkedVersions = namesIn('output').flatMap((name) => /^output\/(.*)-check\.json$/.exec(name)?.[1] ?? []);

/** What each archive of `written/` has. */
const writtenFiles = {
  'init/story.yaml': 'story',
  'imported/audit.yaml': 'story',
  'shrunk.yaml': 'story',
  'explored/findings/everything-applied-is-ready.yaml': 'story',
  explored: 'exploration',
} as const;

/** All stored files. */
export const storedFiles: readonly StoredFile[] = [
  ...namesIn('traces').map((name) => plainFile(name, 'trace')),
  ...namesIn('backups').map((name) => plainFile(name, 'backup')),
  ...namesIn('labs').map((name) => plainFile(name, 'lab results')),
  ...namesIn('data').map((name) => archivedFile(name, '', name.includes('host') ? 'folder of a host' : 'data folder')),
  ...namesIn('written').flatMap((name) =>
    Object.entries(writtenFiles).map(([path, kind]) => archivedFile(name, path, kind)),
  ),
  ...namesIn('flight-recorders').map((name) => archivedFile(name, 'flight-recorder', 'flight recorder')),
  ...checkedVersions
    .map((version) => `written/${version}.tar.gz`)
    .flatMap((name) => [
      archivedFile(name, 'checked', 'checked folder'),
      archivedFile(name, 'checked/.troupe/rollout-ui.yaml', 'story'),
    ]),
  ...namesIn('served').map((name) => archivedFile(name, 'first', 'folder of a first host')),
];

function plainFile(name: string, kind: StoredKind): StoredFile {
  const copyTo = (folder: string) => {
    cpSync(join(here, name), join(folder, name));
    return join(folder, name);
  };
  return { name, kind, copyTo };
}

function archivedFile(archive: string, path: string, kind: StoredKind): StoredFile {
  const copyTo = (folder: string) => {
    mkdirSync(join(folder, 'unpacked'), { recursive: true });
    execFileSync('tar', ['-xzf', join(here, archive), '-C', join(folder, 'unpacked')]);
    return join(folder, 'unpacked', path);
  };
  return { name: join(archive, path), kind, copyTo };
}
