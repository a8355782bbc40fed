/**
 * The files of a keeper's volumes as records of bounded size. A keeper writes all its contents as one record, which may
 * have gigabytes; it reads the same contents from a log of small writes. All functions are pure.
 */

import type { CountedRecords } from '../../engine/disk/journal.ts';
import { ownField } from '../../protocol/copy-object.ts';
import { attributesKey, type FileChange, type FileTable } from '../../protocol/files/changes.ts';
import type { PagedFile } from '../../protocol/files/file-content.ts';
import { changedPages, emptyFile, pageAt, pageBytes } from '../../protocol/files/pages.ts';
import type { StoredVolumes, VolumeWrite } from '../../protocol/messages/container.ts';

/** A record ends once it has this many bytes. Only a text that a program has written whole is never divided. */
const recordBytes = 256 * 1024;
/** What a change takes beside its path and content. */
const changeBytes = 64;

/** A change whose bytes are joined only when its record is read, so that the volumes are not in memory twice. */
interface PlannedChange {
  readonly bytes: number;
  make(): FileChange;
}

/** Returns the records from which a keeper reads these volumes. */
export function recordsOfVolumes(volumes: StoredVolumes): CountedRecords {
  const writes = Object.entries(volumes).flatMap(([volume, files]) =>
    inGroups(changesOfVolume(files)).map((changes) => ({ volume, changes })),
  );
  return {
    length: 1 + writes.length,
    *[Symbol.iterator]() {
      yield {};
      for (const { volume, changes } of writes) {
        const batch = { writer: 'restore', number: 0, after: 0, changes: changes.map(({ make }) => make()) };
        yield { volume, path: '', batch } satisfies VolumeWrite['body'];
      }
    },
  };
}

function* changesOfVolume(files: Readonly<FileTable>): Generator<PlannedChange> {
  for (const [path, content] of Object.entries(files)) {
    // Each change sets the attributes of its path.
    const file = { path, attributes: ownField(files, attributesKey(path)) as string | undefined };
    const plan = (bytes: number, make: () => FileChange) => ({ bytes: changeBytes + path.length + bytes, make });
    const text = typeof content === 'string' ? content : '';
    yield plan(text.length, () => ({ ...file, do: 'put', content: text }));
    if (typeof content === 'string') continue;
    yield plan(0, () => ({ ...file, do: 'resize', size: content.size }));
    for (const range of content.allocated ?? []) yield plan(0, () => ({ ...file, do: 'allocate', range }));
    for (const { at, pages } of runsOf(content))
      yield plan(pages.length * pageBytes, () => ({ ...file, do: 'write', at, bytes: pages.join('') }));
  }
}

/** Returns the stored pages of a file, in runs without a hole. */
function runsOf(file: PagedFile): { at: number; pages: string[] }[] {
  const runs: { at: number; pages: string[] }[] = [];
  let end = -1;
  for (const number of changedPages(emptyFile, file).sort((a, b) => a - b)) {
    const at = number * pageBytes;
    const page = pageAt(file, number);
    const last = runs.at(-1);
    if (last !== undefined && at === end && at - last.at < recordBytes) last.pages.push(page);
    else runs.push({ at, pages: [page] });
    end = at + page.length;
  }
  return runs;
}

function inGroups(changes: Iterable<PlannedChange>): PlannedChange[][] {
  const groups: PlannedChange[][] = [];
  let bytes = recordBytes;
  for (const change of changes) {
    if (bytes >= recordBytes) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(change);
    bytes += change.bytes;
  }
  return groups;
}
