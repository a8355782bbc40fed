/** Reads a dump from files: kubectl's output, a support bundle or Sonobuoy's results, as a folder or an archive. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { readTar } from '../../actors/programs/shell/tar-format.ts';
import { decodeBeginning } from '../../cluster/manifests/text-file.ts';
import { readObjectFile } from '../../story/import/formats/kwok.ts';
import { isPrintedUse } from '../../story/import/pod-use.ts';
import { ImportedRecording } from '../../story/import/recording.ts';
import {
  filesAt,
  importError,
  isYamlOrJson,
  openSource,
  type RecordingFile,
  sourceOf,
} from '../../story/import/source.ts';
import { ClusterDump } from './cluster-dump.ts';

/** Where Troubleshoot and Sonobuoy keep the objects. Their other folders have logs, and pods of their own. */
const objectFolders = ['cluster-resources', 'resources/cluster', 'resources/ns'];

const needlessFiles = /cluster-resources\/(events|pods\/logs\/|image-pull-secrets|custom-resource(?!s\/nodepools))/;

const isFolder = (path: string) => existsSync(path) && statSync(path).isDirectory();
const isArchive = ({ head }: RecordingFile) => head.toString('latin1', 257, 262) === 'ustar';

/** Returns whether a path is an archive, or the folder of a bundle. */
export async function isBundle(path: string): Promise<boolean> {
  if (path === '-' || !existsSync(path)) return false;
  if (!isFolder(path)) return statSync(path).isFile() && isArchive(await openSource(path));
  const [only, other] = readdirSync(path);
  const top = only !== undefined && other === undefined ? [path, join(path, only)] : [path];
  return top.some((folder) => ['cluster-resources/pods', 'resources/ns'].some((one) => isFolder(join(folder, one))));
}

/** Returns whether a path seems to hold only what a cluster has answered. It reads no more than the beginnings of files. */
export async function isDumpPath(path: string, open = openSource): Promise<boolean> {
  if (await isBundle(path)) return true;
  if (isFolder(path)) return isDumpFolder(path, open, folderDepthMax);
  if (path !== '-' && !(existsSync(path) && statSync(path).isFile())) return false;
  const head = decodeBeginning((await open(path)).head);
  return (
    isPrintedUse(head) ||
    (/\b(uid|resourceVersion)"?:/.test(head) && /^ *"?items"?:|"items":|^kind: (Node|Pod)$/m.test(head))
  );
}

/** Enough for a folder of each namespace in a folder of each kind. It also ends a circle of links. */
const folderDepthMax = 3;

async function isDumpFolder(path: string, open: typeof openSource, depth: number): Promise<boolean> {
  const names = readdirSync(path);
  const files = names.filter((name) => isYamlOrJson(name) && name !== 'troupe-app.yaml');
  for (const name of files) if (!(await isDumpPath(join(path, name), open))) return false;
  // A repository may keep a dump beside its folders of manifests.
  const folders = names
    .filter((name) => !name.startsWith('.'))
    .map((name) => join(path, name))
    .filter(isFolder);
  for (const folder of folders) {
    const hasPods = ['json', 'yaml'].some((end) => existsSync(join(folder, `pods.${end}`)));
    if (hasPods && files.length > 0) continue;
    if (depth === 0 || !(await isDumpFolder(folder, open, depth - 1))) return false;
  }
  return files.length + folders.length > 0;
}

/** Reads files, folders and archives. @throws InputError */
export async function readDumpFiles(paths: readonly string[], open = openSource): Promise<ClusterDump> {
  const recording = new ImportedRecording('dump of API objects', { isDated: false });
  recording.extendTo(0);
  for (const path of paths) {
    const source = isFolder(path) ? undefined : await open(path);
    if (source === undefined) {
      const { files } = filesAt([path]);
      await readMembers(
        recording,
        files.map((file) => ({ name: relative(path, file), open: () => open(file) })),
      );
    } else if (isArchive(source)) {
      const files = readTar(await buffer(source.chunks));
      if (files === undefined) throw importError(path, 'is a damaged archive', 'copy the complete file again');
      await readMembers(
        recording,
        files.map(({ name, content }) => ({
          name,
          open: async () => sourceOf(join(path, name), Buffer.from(content)),
        })),
      );
    } else await readObjectFile(recording, source);
  }
  return new ClusterDump(paths[0] ?? '', recording);
}

/** Reads those files of a folder or an archive that have API objects. A damaged one is an error, not skipped. */
async function readMembers(
  recording: ImportedRecording,
  all: readonly { name: string; open(): Promise<RecordingFile> }[],
): Promise<void> {
  const inFolders = all.filter(({ name }) => objectFolders.some((folder) => `/${name}`.includes(`/${folder}/`)));
  let skipped = all.length;
  for (const { name, open } of inFolders.length > 0 ? inFolders : all) {
    if (!isYamlOrJson(name) || needlessFiles.test(name)) continue;
    const source = await open();
    if (!hasObjects(decodeBeginning(source.head))) continue;
    await readObjectFile(recording, source);
    skipped--;
  }
  if (skipped > 0) recording.skipped.add('because they have no objects to simulate', 'files', skipped);
}

function hasObjects(head: string): boolean {
  return /\b(apiVersion|items)"?:/.test(head) && /\b(metadata|items)"?:/.test(head);
}
