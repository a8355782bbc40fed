/** The difference between the rendered objects of two commits, whatever their kinds. */

import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import type { FilePosition } from '../../cluster/manifests/problem.ts';
import type { ReadObject } from '../sources/rollouts.ts';
import { changedPaths } from '../update/changed-paths.ts';
import { groupOf } from '../update/generated-objects.ts';
import { isBuiltIn } from './kind-roles.ts';

/** An object as a chart, an overlay or a file has it. */
export interface RenderedObject extends ReadObject {
  /** For one that is deleted: where the base had it, with the path that the file would have now. */
  readonly formerPosition?: FilePosition;
  /** For one that is deleted: the file of the chart that Helm has rendered it from, such as `shop/crds/order.yaml`. */
  readonly template?: string | undefined;
}

/** An object that differs. `subject` is its newest version. */
export type ObjectChange =
  | { readonly action: 'added' | 'deleted'; readonly subject: RenderedObject }
  | {
      readonly action: 'changed';
      readonly subject: RenderedObject;
      readonly before: RenderedObject;
      readonly paths: readonly FieldPath[];
    };

type Named = Pick<RenderedObject, 'object'>;

/** Returns a kind as kubectl takes it: `deployment`, `cluster.postgresql.cnpg.io`. */
export function kindIdOf({ object }: Named): string {
  const kind = object.kind.toLowerCase();
  return isBuiltIn(object) ? kind : `${kind}.${groupOf(object)}`;
}

/** Returns what tells an object from all others in a cluster: `shop/deployment/web`. */
export function objectIdOf(one: Named): string {
  const { namespace, name } = one.object.metadata;
  return [namespace, kindIdOf(one), name].filter(Boolean).join('/');
}

/** Returns the deleted objects, then the changed ones, then the added ones. */
export function diffObjects(base: readonly RenderedObject[], head: readonly RenderedObject[]): ObjectChange[] {
  const left = byId(base);
  const next = byId(head);
  // The guess for a namespace depends on the other objects, so it can change although the file does not.
  const guessed = Map.groupBy(
    [...left].filter(([id, one]) => one.isNamespaceGuessed && !next.has(id)),
    ([, one]) => nameWithKind(one),
  );
  const changed: ObjectChange[] = [];
  const added: ObjectChange[] = [];
  for (const [id, subject] of next) {
    const [formerId = id] =
      (subject.isNamespaceGuessed && !left.has(id) && guessed.get(nameWithKind(subject))?.[0]) || [];
    const before = left.get(formerId);
    left.delete(formerId);
    if (before === undefined) {
      added.push({ action: 'added', subject });
      continue;
    }
    const paths = changedPaths(contentOf(before), contentOf(subject)).filter((path) => !isGeneratedAnew(path));
    if (paths.length > 0) changed.push({ action: 'changed', subject, before, paths });
  }
  const deleted = [...left.values()].map((subject): ObjectChange => ({ action: 'deleted', subject }));
  return [...deleted, ...changed, ...added];
}

/** Returns one object for each id. Of two, the later counts. */
export const byId = (objects: readonly RenderedObject[]) => new Map(objects.map((one) => [objectIdOf(one), one]));

const nameWithKind = (one: Named) => `${kindIdOf(one)}/${one.object.metadata.name}`;

/** Returns what a deployer applies of an object. */
export function contentOf({ object, sopsMac }: RenderedObject): object {
  const { labels, annotations, finalizers, ownerReferences } = object.metadata;
  return {
    ...object,
    metadata: { labels, annotations, finalizers, ownerReferences },
    status: undefined,
    sops: sopsMac,
  };
}

/** Charts make a new certificate for their webhooks each time they are rendered. */
export const isGeneratedAnew = (path: FieldPath) => path.at(-1) === 'caBundle';

/** Returns whether a change may only come from the passwords that a chart generates each time it is rendered. */
export function mayBeRandom(change: ObjectChange): boolean {
  if (change.action !== 'changed') return false;
  const isSecret = change.subject.object.kind === 'Secret';
  return change.paths.every(
    (path) => (isSecret && /^(data|stringData)$/.test(String(path[0]))) || /^checksum[/.-]/.test(String(path.at(-1))),
  );
}
