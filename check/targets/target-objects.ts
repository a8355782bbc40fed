/** Collects the objects of each target on both sides of a pull request, so that every difference is in one target. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { LocatedValue } from '../../cluster/manifests/yaml-text.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { ChangedTarget, type OtherTarget } from '../changes/changed-target.ts';
import type { ChangeJudgement } from '../changes/judgement.ts';
import { diffObjects, mayBeRandom, objectIdOf, type RenderedObject } from '../changes/object-diff.ts';
import { ObjectIndex } from '../changes/object-index.ts';
import type { ReleaseInput } from '../update/release.ts';
import { RenderedSources } from './rendered-sources.ts';
import type { Target } from './target.ts';
import { acceptedIn, type TargetChoice, type TargetRead } from './target-choice.ts';

/** Returns the path that a file of the base's copy has in the work tree. */
export type PathInWorkTree = (fileAtBase: string) => string;

/** Returns the objects of a target, without those that it only borrows from the list that points to it. */
function ownObjectsOf(read: TargetRead | undefined): readonly RenderedObject[] {
  const placeOf = ({ position }: Pick<LocatedValue, 'position'>) => `${position.file}:${position.line}`;
  const borrowed = new Set(read?.target?.source.neighbours?.documents.map(placeOf));
  return read?.release?.rendered.filter((one) => !borrowed.has(placeOf(one))) ?? [];
}

/** Returns whether any object of a target differs. Passwords that a chart generates count only if it was edited. */
export function hasChangedObjects(head: TargetRead, base: TargetRead | undefined, isEdited: boolean): boolean {
  return diffObjects(ownObjectsOf(base), ownObjectsOf(head)).some((change) => isEdited || !mayBeRandom(change));
}

/** The objects of all production. */
export class ProductionObjects {
  /** By `KIND/NAME`, the pointers whose objects cannot be compared. */
  readonly openPointers = new Map<string, ChangeJudgement>();
  readonly #head: TargetChoice;
  readonly #pathInWorkTree: PathInWorkTree;
  readonly #followsPointers: boolean;
  readonly #targets = new Map<Target, TargetRead | undefined>();
  readonly #changed = new Map<Target | undefined, ChangedTarget>();
  readonly #others = new Map<Target, OtherTarget>();
  /** The changes of the simulated targets. */
  readonly #simulated = new Set<string>();

  constructor(head: TargetChoice, pathInWorkTree: PathInWorkTree, followsPointers: boolean) {
    this.#head = head;
    this.#followsPointers = followsPointers;
    this.#pathInWorkTree = pathInWorkTree;
  }

  /** Adds a target of the head. One that has not been read is rendered when a rule first asks for it. */
  add(target: Target, read: TargetRead | undefined): void {
    this.#targets.set(target, read);
  }

  /** Compares a target that is simulated. The copy of the base must still exist. */
  compareSimulated(head: TargetRead, base: TargetRead | undefined): ChangedTarget {
    const changed = this.#compare(head, base, () => true);
    for (const { subject } of changed.changes) this.#simulated.add(objectIdOf(subject));
    return changed;
  }

  /** Compares any other target, afterwards. A folder of plain files may also be a part of a simulated one. */
  compareOther(head: TargetRead | undefined, base: TargetRead | undefined): ChangedTarget {
    const { isDeployed, source } = (head ?? base)?.target ?? {};
    const mayBePart = !isDeployed && source?.values === undefined && head !== undefined;
    return this.#compare(head, base, (one) => !mayBePart || !this.#simulated.has(objectIdOf(one)));
  }

  #compare(head: TargetRead | undefined, base: TargetRead | undefined, isOwn: (one: RenderedObject) => boolean) {
    const name = (head ?? base)?.target?.name ?? '';
    const after = ownObjectsOf(head).filter(isOwn);
    const before = base && this.#withFormerPlaces(base, ownObjectsOf(base).filter(isOwn), after);
    const known = new Set(base?.gaps.unread.map((part) => part.name));
    const changed = new ChangedTarget({
      name,
      base: base && sideOf(base, before ?? []),
      head: head && sideOf(head, after),
      unread: head?.gaps.unread.find((part) => !part.isTarget && !known.has(part.name))?.name,
      surroundings: {
        others: this.#othersOf(head?.target),
        openPointers: this.openPointers,
        followsPointers: this.#followsPointers,
      },
      accepted: { ...acceptedIn(name, this.#head.accepted), ...head?.accepted },
    });
    this.#changed.set(head?.target, changed);
    return changed;
  }

  #withFormerPlaces(base: TargetRead, before: readonly RenderedObject[], after: readonly RenderedObject[]) {
    const sources = new RenderedSources(base.files, base.target?.source.overrides, base.target?.fetched);
    const staying = new Set(after.map(objectIdOf));
    return before.map((one): RenderedObject => {
      if (staying.has(objectIdOf(one))) return one;
      const { file, line } = sources.sourceOf(one.position, 'kind');
      const formerPosition = { file: this.#pathInWorkTree(file), ...(line && { line }) };
      return { ...one, formerPosition, template: sources.templateNameOf(one.position) };
    });
  }

  #othersOf(own: Target | undefined): () => readonly OtherTarget[] {
    let others: OtherTarget[] | undefined;
    return () => {
      others ??= [...this.#targets.keys()].filter((one) => one !== own).map((one) => this.#asOther(one));
      return others;
    };
  }

  #asOther(target: Target): OtherTarget {
    return this.#others.getOrInsertComputed(target, () => {
      const read = this.#targets.get(target);
      const objects = read ? ownObjectsOf(read) : this.#head.documentsOf(target).documents.flatMap(objectIn);
      const added = this.#changed.get(target)?.changes.filter(({ action }) => action === 'added') ?? [];
      return {
        name: target.name,
        objects: new ObjectIndex(objects),
        added: new ObjectIndex(added.map(({ subject }) => subject)),
      };
    });
  }
}

function sideOf(
  { manifests, application, release, target }: TargetRead,
  rendered: readonly RenderedObject[],
): ReleaseInput {
  return { manifests, application, release: release && { ...release, rendered }, deployer: target?.deployer };
}

function objectIn({ value, position, locate }: LocatedValue): RenderedObject[] {
  const isObject = ['apiVersion', 'kind', 'metadata.name'].every((field) => typeof valueAt(value, field) === 'string');
  return isObject ? [{ object: value as KubernetesObject, position, locate }] : [];
}
