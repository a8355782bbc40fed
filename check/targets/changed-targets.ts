/** Finds what a pull request changes: the targets that must be simulated, and all else that it may do to production. */

import { basename } from 'node:path';
import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import { applicationFileName } from '../../story/application/file/file-format.ts';
import type { ChangedTarget } from '../changes/changed-target.ts';
import { notJudged, notJudgedWith } from '../changes/judgement.ts';
import { orderedPartsOf } from '../update/release.ts';
import { inputsOf, strayFiles, withFolders } from './changed-files.ts';
import { repositoryOf } from './gitops/own-repository.ts';
import { isRunning, type Target } from './target.ts';
import type { TargetChoice, TargetRead } from './target-choice.ts';
import { hasChangedObjects, type PathInWorkTree, ProductionObjects } from './target-objects.ts';

/** A target now and at the base, if that has it. */
export interface TargetSides {
  readonly head: TargetRead;
  readonly base?: TargetRead | undefined;
  readonly objects?: ChangedTarget;
}

/** A changed target that is not simulated: it has no workloads, or the change removes it. */
export interface UnplayedTarget {
  readonly head: TargetRead | undefined;
  readonly objects: ChangedTarget;
}

/** What a pull request changes. */
export interface ChangedTargets {
  readonly sides: readonly TargetSides[];
  readonly unplayed: readonly UnplayedTarget[];
  /** The changes that may reach production, and whose objects cannot be compared. */
  readonly unjudged: readonly UnreadPart[];
  /** The changed targets that are not production. */
  readonly skipped: readonly Target[];
}

/** Compares the targets of two commits. `files` are those that differ, as paths from the checked folder. */
export function findChangedTargets(
  head: TargetChoice,
  base: TargetChoice | undefined,
  files: readonly string[],
  pathInWorkTree: PathInWorkTree = (file) => file,
): ChangedTargets {
  const pairs = pairUp(head.all, base?.all ?? []);
  const { named } = head;
  const isSingle =
    named !== undefined || head.index === undefined || !pairs.flat().some((one) => one && isRunning(one));
  const comparison = new TargetComparison(head, base, new ProductionObjects(head, pathInWorkTree, !isSingle));
  if (isSingle) {
    const before = pairs.find(([now]) => now === named)?.[1];
    const former = named === undefined ? base?.readAll()[0] : before && base?.read(before);
    comparison.simulate(head.read(named), former);
    return comparison.finish();
  }
  const sources = files.filter(
    (file) => !/\.md$|(^|\/)\.(troupe|github\/workflows)\//i.test(file) && basename(file) !== applicationFileName,
  );
  const touched = new Set(sources.flatMap(withFolders));
  const isTouched = (side: TargetChoice | undefined, target: Target | undefined) =>
    target !== undefined && inputsOf(side, [target]).some((path) => touched.has(path));
  for (const [now, before] of pairs) {
    const isEdited =
      !now || !before || now.definition !== before.definition || isTouched(head, now) || isTouched(base, before);
    comparison.add([now, before], isEdited);
  }
  return comparison.finish(strayFiles(sources, head, base));
}

/** Sorts the targets of two commits by what can be done to judge their difference. */
class TargetComparison {
  readonly #head: TargetChoice;
  readonly #base: TargetChoice | undefined;
  readonly #production: ProductionObjects;
  readonly #sides: TargetSides[] = [];
  readonly #unplayed: { head: TargetRead | undefined; base: TargetRead | undefined }[] = [];
  readonly #unjudged: UnreadPart[] = [];
  readonly #skipped: Target[] = [];

  constructor(head: TargetChoice, base: TargetChoice | undefined, production: ProductionObjects) {
    this.#head = head;
    this.#base = base;
    this.#production = production;
  }

  simulate(head: TargetRead, base: TargetRead | undefined): void {
    reportNewGaps(head, base);
    this.#sides.push({ head, base, objects: this.#production.compareSimulated(head, base) });
  }

  add([now, before]: Pair, isEdited: boolean): void {
    const head = this.#head;
    if (!head.mayBeProduction(now) && !this.#base?.mayBeProduction(before)) {
      if (isEdited && now !== undefined && isRunning(now)) this.#skipped.push(now);
      return;
    }
    const isDue = (target: Target | undefined) => target !== undefined && (isEdited || isRunning(target));
    const read = now && isDue(now) ? head.read(now) : undefined;
    const former = before && isDue(before) ? this.#base?.read(before) : undefined;
    if (now !== undefined) this.#production.add(now, read);
    if (now !== undefined && before !== undefined) this.#notePointer(now, before);
    if (now !== undefined && read !== undefined && runs(now, read)) this.#addRunning(now, read, former, isEdited);
    else if (before !== undefined && former !== undefined && runs(before, former))
      this.#addRemoved(before, read, former);
    else if (isEdited) this.#addIdle(now, read, former);
  }

  finish(stray: readonly UnreadPart[] = []): ChangedTargets {
    const unplayed = this.#unplayed
      .map(({ head, base }) => ({ head, objects: this.#production.compareOther(head, base) }))
      .filter(({ objects }) => objects.changes.length > 0);
    return { sides: this.#sides, unplayed, unjudged: [...this.#unjudged, ...stray], skipped: this.#skipped };
  }

  #addRunning(now: Target, read: TargetRead, former: TargetRead | undefined, isEdited: boolean): void {
    const isOnly = this.#head.targets.length <= 1;
    if (read.mistakes.length > 0 && !isOnly) {
      if (isEdited || former?.mistakes.length === 0) this.#refuse(now, this.#head.unreadPartOf(now));
      return;
    }
    reportNewGaps(read, former);
    const isOpen = isEdited && read.gaps.unread.some(({ isTarget }) => !isTarget);
    if (isOnly || isOpen || !isUnchanged(read, former) || hasChangedObjects(read, former, isEdited))
      this.simulate(read, former);
  }

  #addRemoved({ name }: Target, read: TargetRead | undefined, former: TargetRead): void {
    const fix = `if that is intended, accept unread/${name} in ${applicationFileName}`;
    this.#unjudged.push({ name, what: `the change removes ${name}, or all its workloads`, fix, wasRead: true });
    this.#unplayed.push({ head: read, base: former });
  }

  #addIdle(now: Target | undefined, read: TargetRead | undefined, former: TargetRead | undefined): void {
    if (now !== undefined && read !== undefined) {
      const { obstacle, unread } = this.#head.documentsOf(now);
      const isNewlyWrong = !read.isEmpty && former?.isEmpty !== false;
      const [problem] = [obstacle ?? [], unread, isNewlyWrong ? this.#head.unreadPartOf(now) : []].flat();
      if (problem !== undefined) {
        this.#refuse(now, { ...problem, name: now.name });
        return;
      }
    }
    this.#unplayed.push({ head: read, base: former });
  }

  #refuse({ name, pointer }: Target, part: UnreadPart): void {
    this.#unjudged.push(part);
    const judgement = notJudgedWith(name, 'what it deploys cannot be read');
    if (pointer !== undefined) this.#production.openPointers.set(`${pointer.kind}/${pointer.name}`, judgement);
  }

  /** A controller uninstalls the objects of a deleted pointer, even if a new pointer has the same ones. */
  #notePointer(now: Target, { name, pointer }: Target): void {
    if (pointer === undefined || (pointer.kind === now.pointer?.kind && pointer.name === now.pointer.name)) return;
    const reason = 'its controller may uninstall all that it has deployed, before another one takes that over';
    this.#production.openPointers.set(`${pointer.kind}/${pointer.name}`, notJudged(reason, `unread/${name}`));
  }
}

/** Returns whether a target has workloads, or may have some that cannot be read. */
const runs = (target: Target, read: TargetRead) => isRunning(target) && !read.isEmpty;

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

/** A replacer for JSON: a chart generates other passwords each time, and with them other checksums. */
export const withoutChecksums = (key: string, value: unknown) => (/^checksum[/.-]/.test(key) ? undefined : value);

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
function reportNewGaps(head: TargetRead, base: TargetRead | undefined): void {
  if (base === undefined || base.mistakes.length > 0) return;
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
}
