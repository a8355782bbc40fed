/** The targets among plain files. They stay together unless they are of different environments or applications. */

import { basename, dirname, relative } from 'node:path';
import { addToSet, appendTo } from '../../protocol/multimap.ts';
import { type Environment, environmentOf, environmentOfWord, wordsOf } from '../sources/environments.ts';
import type { RepositoryIndex, SeenFile } from './repository-index.ts';
import { joinContents, type Target } from './target.ts';

/** Folders with manifests that the team does not deploy. */
export const sampleFolder =
  /(^|\/)(examples?|samples?|docs?|tutorials?|training|tests?|specs?|fixtures?|e2e|hack|archived?|old|deprecated|contrib|[^/]{1,99}\.disabled)(\/|$)/i;

/** Some files, and the path that tells them from the others. */
interface FileGroup {
  readonly files: readonly SeenFile[];
  readonly name?: string;
  readonly environment?: Environment | undefined;
  /** The path that tells that environment, which a part of the group may not have in its own name. */
  readonly variant?: string;
}

/** Returns the targets that some manifests make up. */
export function folderTargets(files: readonly SeenFile[], index: RepositoryIndex): Target[] {
  const groups = byEnvironment(files, index)
    .flatMap((group) => withoutCollisions(group))
    .flatMap(byApplication);
  // An application that lies beside several variants of another one is found with each of them.
  const distinct = new Map(groups.map((group) => [group.files.map(({ path }) => path).join('\0'), group]));
  const withInnerTargets = new Set(groups.flatMap(({ name }) => (name === undefined ? [] : index.foldersAbove(name))));
  return [...distinct.values()].flatMap(({ files, name, environment, variant }) => {
    const contents = joinContents(files);
    if (contents.workloads.length === 0) return [];
    const found = files.map(({ path }) => path);
    const folder = commonFolder(found);
    const identity = index.identify(name ?? folder);
    const isWholeFolder = (name ?? folder) === folder && folder !== index.root && !withInnerTargets.has(folder);
    return {
      ...contents,
      ...identity,
      ...(variant && identity.environment === undefined && { label: `${index.ownPart(variant)}/${identity.label}` }),
      name: name ?? folder,
      kind: 'manifests',
      hasPointers: false,
      source: { found },
      environment: environment ?? environmentOf(index.ownPart(name ?? folder)),
      ...(isWholeFolder && { words: [folder] }),
    };
  });
}

function commonFolder(paths: readonly string[]): string {
  let folder = dirname(paths[0] ?? '.');
  const isIn = (path: string) => folder === '.' || folder === '/' || path.startsWith(`${folder}/`);
  for (const path of paths) while (!isIn(path)) folder = dirname(folder);
  return folder;
}

/** Gives each environment its own files, and those beside them that are of none. */
function byEnvironment(files: readonly SeenFile[], index: RepositoryIndex): FileGroup[] {
  const withoutEnvironment = (path: string) =>
    `${dirname(path)}/${wordsOf(basename(path)).filter((word) => !environmentOfWord(word))}`;
  const namesakes = new Map<string, Set<string>>();
  const stepsOf = (path: string) => [...index.foldersAbove(path).slice(0, -1).reverse(), path];
  for (const { path } of files) for (const step of stepsOf(path)) addToSet(namesakes, withoutEnvironment(step), step);
  // `local-storage.yaml` is of no environment, unless there is also a `storage.yaml` or a `prod-storage.yaml`.
  const isVariant = (step: string, isFolder: boolean) =>
    environmentOf(basename(step)) !== undefined &&
    ((namesakes.get(withoutEnvironment(step))?.size ?? 0) > 1 || (isFolder && wordsOf(basename(step)).length === 1));
  const variantOf = ({ path }: SeenFile) => {
    const step = stepsOf(path).find((one) => isVariant(one, one !== path) || sampleFolder.test(basename(one)));
    if (step === undefined) return '';
    if (sampleFolder.test(basename(step)) && !isVariant(step, true)) return `sample\0${step}`;
    const words = wordsOf(basename(step));
    return `${step === path ? words.filter(environmentOfWord) : words}\0${dirname(step)}\0${step === path ? '' : step}`;
  };
  const variants = Map.groupBy(files, variantOf);
  const shared = variants.get('') ?? [];
  variants.delete('');
  const sharedBelow = new Map<string, SeenFile[]>();
  for (const one of shared) for (const folder of index.foldersAbove(one.path)) appendTo(sharedBelow, folder, one);
  const inProduction = new Set<SeenFile>();
  const groups = [...variants].map(([key, own]): FileGroup => {
    const [words = '', scope = '', folder] = key.split('\0');
    if (words === 'sample') return { files: own, name: scope };
    const environment = environmentOf(words);
    const paths = new Set(own.map(({ path }) => index.realPath(path)));
    const keys = new Set(own.flatMap(keysOf));
    const linked = own.some(({ path }) => dirname(index.realPath(path)) === index.realPath(scope) && folder);
    const beside = sharedBelow.get(scope) ?? [];
    const added = beside.filter(
      (one) => !linked && !paths.has(index.realPath(one.path)) && !keysOf(one).some((key) => keys.has(key)),
    );
    if (environment === 'production') for (const one of beside) inProduction.add(one);
    const first = own.find(({ workloads }) => workloads.length > 0) ?? own[0];
    const name = folder || (first?.path ?? scope);
    return { files: [...own, ...added], name, variant: name, environment };
  });
  return [{ files: shared.filter((one) => !inProduction.has(one)) }, ...groups];
}

/** Returns the identities of a file's workloads and Services. */
function keysOf({ objects, workloads }: SeenFile): string[] {
  return objects.flatMap(({ kind, namespace, name }) =>
    name !== '' && (kind === 'Service' || workloads.includes(name)) ? `${kind} ${namespace}/${name}` : [],
  );
}

/** Splits files that define the same objects, at the highest folder where that helps. The others go with each side. */
function withoutCollisions(group: FileGroup, shared: readonly SeenFile[] = []): FileGroup[] {
  const top = commonFolder(group.files.map(({ path }) => path));
  const children = Map.groupBy(
    group.files,
    ({ path }) => path.slice(0, path.length - relative(top, path).length) + relative(top, path).split('/')[0],
  );
  const owners = new Map<string, Set<string>>();
  const counts = new Map<string, Set<SeenFile>>();
  for (const [child, files] of children)
    for (const file of files)
      for (const key of keysOf(file)) {
        addToSet(owners, key, child);
        addToSet(counts, key, file);
      }
  const colliding = new Set([...owners].flatMap(([key, some]) => ((counts.get(key)?.size ?? 0) > 1 ? [...some] : [])));
  if (colliding.size === 0) return [{ ...group, files: [...group.files, ...shared] }];
  const others = [...children].flatMap(([child, files]) => (colliding.has(child) ? [] : files));
  // Where many folders collide, they are unrelated, and the rest is a target of its own.
  const isShared = colliding.size <= 4;
  return [
    ...[...colliding].flatMap((name) =>
      withoutCollisions({ ...group, name, files: children.get(name) ?? [] }, [...shared, ...(isShared ? others : [])]),
    ),
    ...(isShared ? [] : [{ ...group, files: [...others, ...shared] }]),
  ];
}

/**
 * Splits folders into applications: one for each folder with its own way in, together with all that it names. Workloads
 * that nothing names stay with the others in their namespace, since code can call them.
 */
function byApplication(group: FileGroup): FileGroup[] {
  const withWorkloads = new Set(
    group.files.flatMap(({ path, workloads }) => (workloads.length > 0 ? dirname(path) : [])),
  );
  // The files of a folder without workloads, such as the routes of a cluster, can each be for another application.
  const placeOf = ({ path }: SeenFile) => (withWorkloads.has(dirname(path)) ? dirname(path) : path);
  const folders = [...Map.groupBy(group.files, placeOf)].map(([path, files]) => ({
    ...joinContents(files),
    path,
    files,
    namespace: files.flatMap(({ objects }) => objects).find(({ namespace }) => namespace !== '')?.namespace ?? '',
  }));
  type Folder = (typeof folders)[number];
  const running = folders.filter(({ workloads }) => workloads.length > 0);
  if (running.length < 2) return [group];
  const owners = new Map<string, Set<Folder>>();
  for (const folder of folders)
    for (const { kind, name } of folder.files.flatMap(({ objects }) => objects))
      if (/^(Service|ConfigMap|Secret|PersistentVolumeClaim)$/.test(kind) || folder.workloads.includes(name))
        addToSet(owners, `${name}.${folder.namespace}`, folder);
  const namedBy = (folder: Folder) => {
    const words = folder.files.flatMap(({ text }) => [...text.matchAll(/([a-z0-9-]+)(\.[a-z0-9-]+)?/g)]);
    const referred =
      folder.workloads.length > 0
        ? []
        : folder.files.flatMap(({ text }) => [...text.matchAll(/\bnamespace: ([a-z0-9-]+)/g)]);
    const namespaces = [...new Set(['', folder.namespace, ...referred.map(([, name]) => name)])].slice(0, 5);
    const keys = new Set(words.flatMap(([whole, first]) => [whole, ...namespaces.map((one) => `${first}.${one}`)]));
    return new Set([...keys].flatMap((key) => [...(owners.get(key) ?? [])]).filter((one) => one !== folder));
  };
  const needs = new Map(folders.map((folder) => [folder, namedBy(folder)]));
  // A folder of routes, budgets or autoscalers goes with the workloads that it names.
  const companions = new Map<Folder, Set<Folder>>();
  for (const folder of folders.filter(({ workloads }) => workloads.length === 0))
    for (const named of needs.get(folder) ?? []) addToSet(companions, named, folder);
  const reach = (starts: readonly Folder[]) => {
    const reached = new Set(starts);
    for (const one of reached)
      for (const next of one.workloads.length > 0 ? [...(needs.get(one) ?? []), ...(companions.get(one) ?? [])] : [])
        reached.add(next);
    return reached;
  };
  const isOpen = (one: Folder) => one.hasEntry || [...(companions.get(one) ?? [])].some(({ hasEntry }) => hasEntry);
  const called = new Set(running.flatMap((folder) => [...(needs.get(folder) ?? [])]));
  const parts = [...Map.groupBy(running, ({ namespace }) => namespace).values()].flatMap((some) => {
    const roots = some.filter((one) => isOpen(one) && !called.has(one));
    const covered = reach(roots);
    return roots.length > 1 && some.every((one) => covered.has(one)) ? roots.map((root) => [root]) : [some];
  });
  const reached = parts.map((own) => ({ own, all: reach(own) }));
  const users = new Map<Folder, Set<(typeof reached)[number]>>();
  for (const part of reached) for (const folder of part.all) addToSet(users, folder, part);
  const kept = reached.filter(
    (part) =>
      ![...(users.get(part.own[0] as Folder) ?? [])].some(
        (other) => other.all.size > part.all.size && part.own.every((one) => other.all.has(one)),
      ),
  );
  if (kept.length < 2) return [group];
  return kept.map(({ own, all }) => {
    const name = commonFolder(own.map(({ path }) => `${path}/`.concat('file')));
    const unclaimed = folders.filter(
      (one) => !users.has(one) && one.namespace === own[0]?.namespace && one.path.startsWith(name),
    );
    // Files that collide with others have their name already.
    const given = group.name ?? '';
    const isOwn =
      given.length > name.length && own.some(({ files }) => files.some(({ path }) => path.startsWith(given)));
    return { ...group, name: isOwn ? given : name, files: [...all, ...unclaimed].flatMap(({ files }) => files) };
  });
}
