/** Finds the targets that a changed file belongs to, and the changed files that belong to none. */

import { basename, dirname, join, relative } from 'node:path';
import { kustomizeFiles } from '../../cluster/manifests/project.ts';
import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import { renderItYourself } from '../sources/pipeline-gaps.ts';
import type { RepositoryIndex } from './repository-index.ts';
import type { Target } from './target.ts';
import type { TargetChoice } from './target-choice.ts';

/** The kinds without pods that decide whether clients get an answer. */
const influentialKind =
  /^(Service|Ingress|\w{0,20}Route|Gateway|ReferenceGrant|VirtualService|DestinationRule|HorizontalPodAutoscaler|ScaledObject|PodDisruptionBudget|\w{0,20}NetworkPolicy|ResourceQuota|LimitRange|PersistentVolumeClaim)$/;

/** Returns a path and the folders that it is in. The checked folder itself is the empty path. */
export function withFolders(path: string): string[] {
  if (path === '.' || basename(path) === '..') return [path === '.' ? '' : path];
  return [path, ...withFolders(dirname(path))];
}

/** Returns the files and folders that some targets are made of, as paths from the checked folder. */
export function inputsOf(side: TargetChoice | undefined, targets: readonly Target[]): string[] {
  return targets.flatMap(({ inputs }) => inputs).map((path) => relative(side?.index?.root ?? '', path));
}

/** Returns the changed files that look like a part of a deployment, and that no target has. */
export function strayFiles(files: readonly string[], head: TargetChoice, base: TargetChoice | undefined): UnreadPart[] {
  const inputs = (isMeant: (target: Target) => unknown) =>
    new Set([head, base].flatMap((side) => inputsOf(side, side?.all.filter(isMeant) ?? [])));
  const claimed = inputs(() => true);
  const ofUnread = inputs(({ obstacle }) => obstacle);
  const index = head.index as RepositoryIndex;
  return files.flatMap((file) => {
    const path = join(index.root, file);
    if (file.startsWith('../') || claimed.has(file) || withFolders(file).some((one) => ofUnread.has(one))) return [];
    // Helm reads these by itself, but no other values in the folder of a chart.
    const isOfChart = (chart: string) =>
      claimed.has(chart) && /^(templates\/|charts\/|crds\/|values\.yaml$)/.test(relative(chart, file));
    const isSource = [head.index, base?.index].some((side) => side && looksDeployed(join(side.root, file), side));
    if (!isSource || withFolders(file).some(isOfChart) || !head.mayBeProduction(index.identify(path))) return [];
    const what = `the change edits ${path}, which is in no target`;
    return {
      name: path,
      what,
      fix: `name it in the command, with --values if it is for a chart, or ${renderItYourself}`,
    };
  });
}

function looksDeployed(path: string, index: RepositoryIndex): boolean {
  if (/\.(jsonnet|libsonnet)$/.test(path)) return true;
  if (!/\.(ya?ml|gotmpl)$/.test(path) || /(^|\/)(node_modules|vendor|testdata)\//.test(index.ownPart(path)))
    return false;
  const { text, objects, workloads, hasPointers, isClue } = index.file(path);
  if (isClue || text === '') return false;
  if (kustomizeFiles.includes(basename(path)) || workloads.length > 0 || hasPointers) return true;
  if (objects.length > 0) return objects.some(({ kind }) => influentialKind.test(kind));
  return /values/i.test(basename(path)) || /^ {0,20}(replicas|replicaCount):/m.test(text);
}
