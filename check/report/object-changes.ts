/** What the changes of a fix make of an object as its author wrote it. */

import { fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { ManifestName } from '../../story/application/application.ts';
import type { Change, FieldChange, NewObject } from '../../story/application/remedies/changes.ts';

/** Returns changes without repetitions: several findings may share one. */
export function distinctChanges(changes: readonly Change[]): Change[] {
  return [...new Map(changes.map((one) => [changeKey(one), one])).values()];
}

/** Returns a text that is the same for equal changes. */
export function changeKey(change: Change): string {
  const { kind, namespace, name } = change.object;
  return JSON.stringify([kind, namespace, name, change.type === 'set' && change.path, change.value]);
}

/** Returns the named object. One without a namespace may be in any, and a list's item needs no kind. */
export function findObject<Item>(
  items: readonly Item[],
  name: ManifestName,
  objectOf: (item: Item) => unknown,
): Item | undefined {
  const field = (item: Item, ...path: string[]) => fieldAt(objectOf(item), path);
  const named = items.filter(
    (item) => field(item, 'metadata', 'name') === name.name && (field(item, 'kind') ?? name.kind) === name.kind,
  );
  return (
    named.find((item) => field(item, 'metadata', 'namespace') === name.namespace) ??
    named.find((item) => !field(item, 'metadata', 'namespace'))
  );
}

/** Returns an object with changes of its fields; undefined if it has no place for one, or two contradict each other. */
export function changedObject(object: unknown, changes: readonly FieldChange[]): unknown {
  const isImpossible = ({ path, value }: FieldChange) => {
    // A Rollout may refer to the template of another object.
    const needed = path[1] === 'template' ? path.slice(0, Math.max(2, path.findLastIndex(isIndex) + 1)) : [];
    const isContradicted = changes.some((other) => deepEqual(other.path, path) && !deepEqual(other.value, value));
    return isContradicted || fieldAt(object, needed) === undefined;
  };
  if (changes.some(isImpossible)) return undefined;
  return changes.reduce((result, { path, value }) => withField(result, path, value), object);
}

function isIndex(step: string | number): boolean {
  return typeof step === 'number';
}

/** Returns a new object with a namespace only if the object beside it has one. */
export function newObjectBeside(object: unknown, { value }: NewObject): unknown {
  return withField(value, ['metadata', 'namespace'], fieldAt(object, ['metadata', 'namespace']) || null);
}
