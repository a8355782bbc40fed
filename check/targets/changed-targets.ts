/** Finds what a pull request changes: the targets that must be simulated, and all else that it may do to production. */

import { basename, dirname, join, relative } from 'node:path';
import { kustomizeFiles } from '../../cluster/manifests/project.ts';
import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import { templateOf } from '../../lab/inputs/import/templates.ts';
import { identityOfDocument } from '../../lab/inputs/sources/deployers.ts';
import { renderItYourself } from '../../lab/inputs/sources/pipeline-gaps.ts';
import { applicationFileName } from '../../lab/story/application/file/file-format.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { orderedPartsOf } from '../update/release.ts';
import { repositoryOf } from './gitops/own-repository.ts';
import type { RepositoryIndex } from './repository-index.ts';
import { isRunning, type Target } from './target.ts';
import type { TargetChoice, TargetRead } from './target-choice.ts';

/** A target now and at the base, if that has it. */
export interface TargetSides {
  readonly head: TargetRead;
  readonly base?: TargetRead | undefined;
}

/** What a pull request changes. */
export interface ChangedTargets {
  readonly sides: TargetSides[];
  /** The changes that may reach production, and that no simulation judges. */
  readonly unjudged: UnreadPart[];
  /** The changed targets that are not production. */
  readonly skipped: Target[];
}

/** The kinds without pods that decide whether clients get an answer. */
const influentialKind =
  /^(Service|Ingress|\w{0,20}Route|Gateway|ReferenceGrant|VirtualService|DestinationRule|HorizontalPodAutoscaler|ScaledObject|PodDisruptionBudget|\w{0,20}NetworkPolicy|ResourceQuota|LimitRange|PersistentVolumeClaim)$/;

/** Compares the targets of two commits. `files` are those that differ, as paths from the checked folder. */
export function findChangedTargets(
  head: TargetChoice,
  base: TargetChoice | undefined,
  files: readonly string[],
): ChangedTargets {
  const changed: ChangedTargets = { sides: [], unjudged: [], skipped: [] };
  const pairs = pairUp(head.all, base?.all ?? []);
  const { named } = head;
  if (named !== undefined || !head.all.some(isRunning)) {
    const before = pairs.find(([now]) => now === named)?.[1];
    const former = named === undefined ? base?.readAll()[0] : before && base?.read(before);
    return { ...changed, sides: [withNewGaps({ head: head.read(named), base: former })] };
  }
  const sources = files.filter(
    (file) => !/\.md$|(^|\/)\.(troupe|github\/workflows)\//i.test(file) && basename(file) !== applicationFileName,
  );
  const touched = new Set(sources.flatMap(withFolders));
  const isTouched = (side: TargetChoice | undefined, target: Target | undefined) =>
    target !== undefined && inputsOf(side, [target]).some((path) => touched.has(path));
  const idle: Pair[] = [];
  for (const [now, before] of pairs) {
    const isEdited =
      !now || !before || now.definition !== before.definition || isTouched(head, now) || isTouched(base, before);
    if (!head.mayBeProduction(now) && !base?.mayBeProduction(before)) {
      if (isEdited && now !== undefined && isRunning(now)) changed.skipped.push(now);
      continue;
    }
    const read = readIfRunning(head, now);
    const former = readIfRunning(base, before);
    if (read === undefined && former !== undefined && before !== undefined) {
      const { name } = before;
      const fix = `if that is intended, accept unread/${name} in ${applicationFileName}`;
      changed.unjudged.push({ name, what: `the change removes ${name}, or all its workloads`, fix, wasRead: true });
    } else if (read === undefined) {
      if (isEdited) idle.push([now, before]);
    } else if (read.mistakes.length > 0 && head.targets.length > 1) {
      if (isEdited || former?.mistakes.length === 0) changed.unjudged.push(head.unreadPartOf(now as Target));
    } else {
      const sides = withNewGaps({ head: read, base: former });
      const isOpen = isEdited && read.gaps.unread.some(({ isTarget }) => !isTarget);
      if (
        head.targets.length <= 1 ||
        isOpen ||
        !isUnchanged(read, former) ||
        (isEdited && checksumsOf(read) !== checksumsOf(former))
      )
        changed.sides.push(sides);
    }
  }
  changed.unjudged.push(
    ...idle.flatMap((pair) => looseChanges(pair, head, base, changed.sides)),
    ...strayFiles(sources, head, base),
  );
  return changed;
}

type Pair = readonly [now: Target | undefined, before: Target | undefined];

/** A target that was moved or renamed is found by its name or its workloads, or as the only one that is left. */
function pairUp(heads: readonly Target[], bases: readonly Target[]): Pair[] {
  const formers = new Map<Target, Target>();
  const left = new Set(bases);
  const keys: ((target: Target) => string)[] = [
    ({ id }) => id,
    ({ name, environment }) => `${name} ${environment}`,
    ({ workloads, environment }) =>
      workloads.some((name) => name !== '?') ? `${workloads.toSorted()} ${environment}` : '',
    (target) => (isRunning(target) && [heads, bases].every((all) => all.filter(isRunning).length === 1) ? 'only' : ''),
  ];
  for (const keyOf of keys) {
    const byKey = new Map([...left].map((one) => [keyOf(one), one]));
    byKey.delete('');
    for (const now of heads.filter((one) => !formers.has(one))) {
      const before = byKey.get(keyOf(now));
      if (before !== undefined && left.delete(before)) formers.set(now, before);
    }
  }
  return [
    ...heads.map((now): Pair => [now, formers.get(now)]),
    ...[...left].map((before): Pair => [undefined, before]),
  ];
}

/** Returns a path and the folders that it is in. The checked folder itself is the empty path. */
function withFolders(path: string): string[] {
  if (path === '.' || basename(path) === '..') return [path === '.' ? '' : path];
  return [path, ...withFolders(dirname(path))];
}

function inputsOf(side: TargetChoice | undefined, targets: readonly Target[]): string[] {
  return targets.flatMap(({ inputs }) => inputs).map((path) => relative(side?.index?.root ?? '', path));
}

function readIfRunning(side: TargetChoice | undefined, target: Target | undefined): TargetRead | undefined {
  const read = target !== undefined && isRunning(target) ? side?.read(target) : undefined;
  return read?.isEmpty ? undefined : read;
}

/** A replacer for JSON: a chart generates other passwords each time, and with them other checksums. */
export const withoutChecksums = (key: string, value: unknown) => (/^checksum[/.-]/.test(key) ? undefined : value);

/** Another checksum replaces the pods. */
const checksumsOf = (read: TargetRead | undefined) =>
  JSON.stringify(read?.manifests.map(({ object }) => templateOf(object)?.metadata?.annotations));

/** Returns whether a target has the same objects on both sides, and the same gaps. */
export function isUnchanged(head: TargetRead, base: TargetRead | undefined): boolean {
  const textOf = ({ manifests, mistakes, gaps, release }: TargetRead) => {
    const unread = gaps.unread.flatMap(({ name, isTarget }) => (isTarget ? [] : name));
    return JSON.stringify(
      [manifests.map(({ object }) => object), orderedPartsOf(release), mistakes.length, unread, gaps.openValues],
      withoutChecksums,
    );
  };
  return base !== undefined && textOf(head) === textOf(base);
}

/** Reports what a check tolerates in files that have been deployed before, but not as a part of a change. */
function withNewGaps(sides: TargetSides): TargetSides {
  const { head, base } = sides;
  if (base === undefined || base.mistakes.length > 0) return sides;
  for (const [name, what] of head.gaps.tolerated)
    if (!base.gaps.tolerated.has(name))
      head.gaps.onUnread({ name, what, fix: `correct it, or accept unread/${name} in ${applicationFileName}` });
  const known = base.target?.origins?.map(repositoryOf) ?? [];
  const other = head.target?.origins?.find((address) => known.length > 0 && !known.includes(repositoryOf(address)));
  if (other !== undefined)
    head.gaps.onUnread({
      name: 'repository',
      what: `the change deploys from ${other} instead`,
      fix: 'check that repository',
    });
  return sides;
}

/** Returns the changes in a target without workloads, such as a folder of budgets, that no simulated target has. */
function looseChanges(
  [now, before]: Pair,
  head: TargetChoice,
  base: TargetChoice | undefined,
  sides: readonly TargetSides[],
): UnreadPart[] {
  const { name } = now ?? (before as Target);
  const rendered = now && head.documentsOf(now);
  const former = before && base?.documentsOf(before);
  const obstacle = rendered?.obstacle ?? rendered?.unread[0];
  if (obstacle !== undefined) return [{ ...obstacle, name }];
  const onlyIn = (one: typeof rendered, other: typeof rendered, side: 'head' | 'base') => {
    const specs = new Map(other?.documents.map((same) => [identityOfDocument(same), fieldsOf(same.value).spec]));
    const simulated = sides.flatMap((both) => both[side]?.manifests ?? []).map(({ object }) => object);
    return (one?.documents ?? []).flatMap((document) => {
      const { kind, metadata, spec } = fieldsOf(document.value);
      if (!influentialKind.test(textOf(kind)) || deepEqual(spec, specs.get(identityOfDocument(document)))) return [];
      const { name, namespace } = fieldsOf(metadata);
      const isSame = simulated.some(
        (same) =>
          same.kind === kind && same.metadata.name === name && (!namespace || same.metadata.namespace === namespace),
      );
      return isSame ? [] : `the ${kind} ${name}`;
    });
  };
  const objects = [...new Set([...onlyIn(rendered, former, 'head'), ...onlyIn(former, rendered, 'base')])];
  const what = `${name} changes ${joinNames(objects)}, which no simulated target has`;
  return objects.length === 0 ? [] : [{ name, what, fix: checkTogether, wasRead: true }];
}

const checkTogether = 'name it together with the folder of its workloads: troupe check PATH PATH';

/** Returns the changed files that look like a part of a deployment, and that no target has. */
function strayFiles(files: readonly string[], head: TargetChoice, base: TargetChoice | undefined): UnreadPart[] {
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
