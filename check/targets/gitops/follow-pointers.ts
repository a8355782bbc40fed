/** Follows pointers from the files and folders that have some, down to what each cluster deploys. */

import { dirname } from 'node:path';
import { appendTo } from '../../../protocol/multimap.ts';
import { environmentOf } from '../../sources/environments.ts';
import { renderItYourself } from '../../sources/pipeline-gaps.ts';
import type { RepositoryIndex, SeenFile } from '../repository-index.ts';
import { joinContents, pathsOf, type Target, unknownContents } from '../target.ts';
import type { TargetDocuments } from '../target-documents.ts';
import type { PointerSite, Repository } from './pointer.ts';
import { pointerTargets } from './pointer-targets.ts';

/** Pointers can lead to ever more pointers. */
const limits = { depth: 8, lists: 5000 } as const;

/** Returns a list for each plain file with pointers, together with the objects beside it that run nothing. */
export function plainLists(files: readonly SeenFile[], index: RepositoryIndex): Target[] {
  const groups = Map.groupBy(files, ({ path }) => `${dirname(path)}\0${environmentOf(index.ownPart(path))}`);
  return [...groups.values()].flatMap((all) => {
    const beside = all.filter(({ workloads, hasPointers }) => workloads.length === 0 && !hasPointers);
    return all
      .filter(({ hasPointers }) => hasPointers)
      .map((file) => ({
        ...joinContents([file, ...beside]),
        ...index.identify(file.path),
        id: `list ${index.ownPart(file.path)}`,
        name: file.path,
        kind: 'manifests',
        workloads: [],
        source: { found: [file, ...beside].map(({ path }) => path) },
        isInSharedFolder: all.length > beside.length + 1,
      }));
  });
}

/**
 * Returns some targets with all that those which are `due` point to. What a pointer deploys is no target without that
 * pointer, since only the pointer has its values.
 */
export function followPointers(
  roots: readonly Target[],
  isDue: (root: Target) => boolean,
  repository: Repository,
  reader: TargetDocuments,
): Target[] {
  const trees = new Map<Target, Target[]>();
  const users = new Map<string, { root: Target; pointer: Target }[]>();
  const dropped = new Set<Target>();
  const isPointedTo = (root: Target) =>
    (root.hasPointers ? root.source.found.slice(0, 1) : root.source.found).some((path) =>
      users.get(path)?.some((user) => {
        const environment = root.environment ?? user.pointer.environment;
        return (
          user.root !== root && !dropped.has(user.root) && (user.pointer.environment ?? environment) === environment
        );
      }),
    );

  let lists = 0;
  const follow = (list: Target, parent: PointerSite | undefined): Target[] => {
    if (!list.hasPointers) return [list];
    const steps = list.id.split(' > ');
    const refuse = (obstacle: NonNullable<Target['obstacle']>) => [
      { ...list, ...unknownContents, inputs: list.inputs, obstacle },
    ];
    if (steps.length > limits.depth || ++lists > limits.lists)
      return refuse({ what: 'its pointers lead to too many further ones', fix: renderItYourself });
    const { documents, obstacle, unread, fetched } = reader.of(list);
    if (obstacle !== undefined) return refuse(obstacle);
    const target = {
      ...list,
      hasPointers: false,
      unread: [...(list.unread ?? []), ...unread],
      assumptions: [...(list.assumptions ?? []), ...fetched],
    };
    const site = { documents, target, parent };
    const listed = pointerTargets(site, repository).filter(({ id }) => !steps.includes(id.split(' > ').at(-1) ?? ''));
    // Flux's bootstrap applies the folder that it is in, maybe with patches.
    const bootstrap = parent
      ? undefined
      : listed.find(({ source }) => pathsOf(source).includes(list.source.found[0] ?? ''));
    return bootstrap ? follow(bootstrap, site) : [target, ...listed.flatMap((one) => follow(one, site))];
  };

  // The lists of clusters come first, so that what they apply need not be rendered by itself too.
  const isEarly = ({ label }: Target) => Number(/cluster|flux|argo|bootstrap/.test(label));
  for (const root of roots.filter((one) => one.hasPointers && isDue(one)).sort((a, b) => isEarly(b) - isEarly(a))) {
    if (isPointedTo(root)) continue;
    const tree = follow({ ...root, source: { ...root.source, top: repository.index.root } }, undefined);
    trees.set(root, tree);
    for (const pointer of tree.filter(({ isDeployed }) => isDeployed))
      for (const path of [pointer.source, ...(pointer.source.further ?? [])].flatMap(pathsOf))
        appendTo(users, path, { root, pointer });
  }
  for (const root of roots) if (isPointedTo(root)) dropped.add(root);
  return roots.filter((root) => !dropped.has(root)).flatMap((root) => trees.get(root) ?? root);
}
