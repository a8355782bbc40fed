/** Finds the targets below a folder, those of production first. */

import { Charts } from './chart-targets.ts';
import { folderTargets } from './folder-targets.ts';
import { followPointers, plainLists } from './gitops/follow-pointers.ts';
import { type Checkout, OwnRepository } from './gitops/own-repository.ts';
import type { Repository } from './gitops/pointer.ts';
import { Overlays } from './overlay-targets.ts';
import { productionTest, tierOf } from './production.ts';
import type { RepositoryIndex } from './repository-index.ts';
import { isRunning, type Target } from './target.ts';
import type { TargetDocuments } from './target-documents.ts';

/** How targets are searched for. */
export interface TargetSearch {
  /** The values that the user gives for a chart. */
  readonly values: readonly string[];
  readonly documents: TargetDocuments;
  readonly fetch: Repository['fetch'];
  readonly checkout: Checkout | undefined;
  /** A target that must be found, even if only an overlay or a chart of another environment points to it. */
  readonly wanted?: string | undefined;
}

/** Returns the targets. Of charts and overlays it renders only those that may list production's targets. */
export function findTargets(index: RepositoryIndex, search: TargetSearch): Target[] {
  const overlays = new Overlays(index);
  const charts = new Charts(index);
  const repository = { index, overlays, charts, own: new OwnRepository(index, search.checkout), fetch: search.fetch };
  const projects = new Set([...index.charts, ...index.kustomizations]);
  const isPlain = (path: string) =>
    !index.foldersAbove(path).some((folder) => projects.has(folder)) && !overlays.included.has(index.realPath(path));
  const manifests = index.paths
    .filter(isPlain)
    .map((path) => index.file(path))
    .filter(({ objects }) => objects.length > 0);
  const written = manifests.filter(({ isClue }) => !isClue);
  const found = [
    ...overlays.targets(),
    ...(index.kustomizations.includes(index.root) ? [] : charts.targets(search.values)),
    ...folderTargets(written.some(({ workloads }) => workloads.length > 0) ? written : manifests, index),
    ...plainLists(written, index),
  ];
  const roots = found.filter(({ source }) => search.values.length === 0 || source.values !== undefined);
  const mayBeProduction = productionTest(roots);
  // Reading a plain file costs little.
  const isDue = (root: Target) => mayBeProduction(root) || index.files.kindOf(root.name) === 'file';
  let all = followPointers(roots, isDue, repository, search.documents);
  const isMissing = search.wanted !== undefined && !all.some(({ name }) => name === search.wanted);
  if (isMissing || all.filter(productionTest(all)).some(({ hasPointers }) => hasPointers))
    all = followPointers(roots, () => true, repository, search.documents);
  const isUnread = ({ obstacle }: Target) => Number(obstacle !== undefined);
  const ranked = all.filter(isRunning).sort((a, b) => tierOf(a) - tierOf(b) || isUnread(a) - isUnread(b));
  return [...withDistinctNames(ranked), ...all.filter((one) => !isRunning(one))];
}

/** The first target of a name keeps it. One pointer that several clusters apply is named after each. */
function withDistinctNames(ranked: readonly Target[]): Target[] {
  const taken = new Set<string>();
  const alike = Map.groupBy(ranked, ({ name, kind, environment }) => `${name} ${kind} ${environment}`);
  const shared = new Map(
    [...alike.values()].flatMap((some) => (some.length > 1 ? some.map((one, i) => [one, i] as const) : [])),
  );
  return ranked.map((target) => {
    const { kind, place, environment = 'other' } = target;
    let name = taken.has(target.name) ? `${target.name}@${shared.get(target) ? place : environment}` : target.name;
    for (let n = 2; taken.has(name); n++) name = `${target.name}@${n}`;
    taken.add(name);
    return { ...target, name, kind: shared.has(target) ? `${kind}, from ${place}` : kind };
  });
}
