/** Sorts the changed fields of an object by whether the runs had both values, and could have told them apart. */

import { type FieldPath, fieldAt } from '../../cluster/manifests/field-values.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import { changedFields, isDescriptive, withKeyedLists } from './changed-fields.ts';
import type { PlayedChange } from './changed-target.ts';
import { exercisedFieldsOf } from './exercised-fields.ts';
import { contentOf, isGeneratedAnew, type ObjectChange, type RenderedObject } from './object-diff.ts';
import { PlayedSide } from './played-side.ts';

/** What the runs have covered of a change. An empty path stands for the whole object. */
export interface FieldAccount {
  readonly simulated: readonly FieldPath[];
  readonly unsimulated: readonly FieldPath[];
}

const sidesOf = memoizeByObject(({ base, head, report }: PlayedChange) => ({
  base: base && report.base?.verdict !== 'not-judged' ? new PlayedSide(base, report) : undefined,
  head: new PlayedSide({ ...head, application: report.application }, report),
}));

/** Returns one version of an object as it is written and as it was played. */
function versionOf(one: RenderedObject, side: PlayedSide | undefined) {
  const object = side?.objectOf(one);
  const isExercised = side && object && exercisedFieldsOf(object, side);
  const written = withKeyedLists(contentOf(one));
  const played = withKeyedLists(object);
  const hasTested = (path: FieldPath) => {
    const value = fieldAt(written, path);
    // Of a workload without pods, the runs show only that it has none.
    if (isExercised === undefined)
      return path.join('.') === 'spec.replicas' && value === 0 && fieldAt(played, path) === 0;
    return value === undefined || (deepEqual(value, fieldAt(played, path)) && isExercised(path, played));
  };
  return { written, played, hasActed: isExercised !== undefined, hasTested };
}

/** Returns the account of a change. Without `runs`, nothing of it is simulated. */
export function accountFor(change: ObjectChange, runs: PlayedChange | undefined): FieldAccount {
  const { base, head } = runs ? sidesOf(runs) : {};
  const subject = versionOf(change.subject, change.action === 'deleted' ? base : head);
  if (change.action === 'changed') {
    const before = versionOf(change.before, base);
    const differs = (path: FieldPath) => !deepEqual(fieldAt(before.played, path), fieldAt(subject.played, path));
    return sortFields(
      changedFields(before.written, subject.written),
      (path) => differs(path) && before.hasTested(path) && subject.hasTested(path),
    );
  }
  if (!subject.hasActed) return { simulated: [], unsimulated: [[]] };
  if (change.action === 'deleted') return { simulated: [[]], unsimulated: [] };
  const asksForSomething = ([top, field]: FieldPath) => top === 'spec' || field === 'annotations';
  return sortFields(changedFields({}, subject.written).filter(asksForSomething), subject.hasTested);
}

function sortFields(paths: readonly FieldPath[], isSimulated: (path: FieldPath) => boolean): FieldAccount {
  const sorted = Map.groupBy(paths, isSimulated);
  const unsimulated = (sorted.get(false) ?? []).filter((path) => !isDescriptive(path) && !isGeneratedAnew(path));
  return { simulated: sorted.get(true) ?? [], unsimulated };
}
