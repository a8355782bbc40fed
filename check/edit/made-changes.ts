/** Tells whether objects that were rendered again have the changes of a fix, and nothing that nobody asked for. */

import { fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { JsonObject } from '../../protocol/json-object.ts';
import { fieldsOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { Change, NewObject } from '../../story/application/remedies/changes.ts';
import { findObject } from '../report/object-changes.ts';

const keyOf = ({ kind, metadata }: JsonObject) => `${kind} ${fieldsOf(metadata).name}`;

/** The annotations of pods have checksums of generated passwords. */
const specOf = (object: unknown) => withField(fieldsOf(object).spec, ['template', 'metadata', 'annotations'], null);

/** Compares the objects of two renderings. One value can be for several workloads, if `all` has its change for each. */
export function isMade(
  change: Change,
  all: readonly Change[],
  was: readonly JsonObject[],
  now: readonly JsonObject[],
): boolean {
  const objectOf = ({ object }: Change) => findObject(was, object, (one) => one);
  const own = objectOf(change);
  const after = new Map(now.map((one) => [keyOf(one), one]));
  const isAsExpected = (one: JsonObject) => {
    const is = (wanted: unknown) => deepEqual(specOf(wanted), specOf(after.get(keyOf(one))));
    if (change.type === 'add') return is(one);
    const { path, value } = change;
    const isAlike = (other: Change) =>
      other.type === 'set' && deepEqual([other.path, other.value], [path, value]) && objectOf(other) === one;
    const mayChange = one === own || all.some(isAlike);
    return (mayChange && is(withField(one, path, value))) || (one !== own && is(one));
  };
  if (own === undefined || !was.every(isAsExpected)) return false;
  const known = new Set(was.map(keyOf));
  const added = now.filter((one) => !known.has(keyOf(one)));
  const budgets = added.filter(({ kind }) => kind === 'PodDisruptionBudget');
  if (added.some((one) => fieldAt(one, ['spec', 'template']) !== undefined)) return false;
  return change.type === 'set' || budgets.some((budget) => isLike(change, budget, own));
}

/** Returns the other objects that differ; undefined unless the changes are made. `wanted` has those of fields already. */
export function sideEffectsOf(
  changes: readonly Change[],
  wanted: readonly JsonObject[],
  now: readonly JsonObject[],
): string[] | undefined {
  const byName = (all: readonly JsonObject[]) =>
    new Map(all.map((one) => [`${keyOf(one)} ${fieldsOf(one.metadata).namespace}`, one]));
  const before = byName(wanted);
  const after = byName(now);
  const differing = new Set<unknown>(
    [...new Map([...before, ...after])].flatMap(([key, one]) =>
      before.has(key) === after.has(key) && deepEqual(specOf(before.get(key)), specOf(after.get(key))) ? [] : one,
    ),
  );
  for (const change of changes) {
    const { kind, namespace } = change.object;
    const own = findObject(now, { ...change.object, kind: kind === 'Rollout' ? 'Deployment' : kind }, (one) => one);
    if (own === undefined || differing.has(own)) return undefined;
    if (change.type === 'set') continue;
    const [budget, second] = now.filter(
      (one) =>
        one.kind === 'PodDisruptionBudget' &&
        fieldsOf(one.metadata).namespace === namespace &&
        (selects(one, own) || deepEqual(one.spec, fieldsOf(change.value).spec)),
    );
    if (
      budget === undefined ||
      second !== undefined ||
      !(isLike(change, budget, own) || deepEqual(budget.spec, fieldsOf(change.value).spec))
    )
      return undefined;
    differing.delete(budget);
  }
  return [...differing].map((one) => `the ${keyOf(fieldsOf(one))}`);
}

/** Returns whether some objects have a budget for the workload of a change. A second one would block its evictions. */
export function hasBudget({ object }: Change, all: readonly JsonObject[]): boolean {
  const workload = findObject(all, object, (one) => one);
  return all.some((one) => one.kind === 'PodDisruptionBudget' && selects(one, workload));
}

function selects(budget: JsonObject, workload: unknown): boolean {
  const labels = fieldsOf(fieldAt(workload, ['spec', 'template', 'metadata', 'labels']));
  const selector = Object.entries(fieldsOf(fieldAt(budget, ['spec', 'selector', 'matchLabels'])));
  return selector.length > 0 && selector.every(([key, wanted]) => labels[key] === wanted);
}

/** Returns whether a budget selects the pods of a workload, and allows as many evictions as that of the fix. */
function isLike({ value }: NewObject, budget: JsonObject, workload: JsonObject): boolean {
  const { maxUnavailable, minAvailable } = fieldsOf(budget.spec);
  const spare = Number(fieldAt(workload, ['spec', 'replicas'])) - Number(minAvailable);
  const allowed = minAvailable === undefined ? maxUnavailable : maxUnavailable === undefined && spare;
  return selects(budget, workload) && allowed === fieldAt(value, ['spec', 'maxUnavailable']);
}
