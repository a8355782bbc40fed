/**
 * The acceptance of a definition's names, which no other definition in its group may have (apiextensions'
 * `NamingConditionController`).
 */

import { copyWith } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import { conditionOf } from '../../conditions.ts';
import type { CustomResourceDefinition, DefinitionNames } from '../../custom-resources/definition.ts';
import { quoted } from '../../field-errors.ts';
import { type ConditionContent, withCondition } from './conditions.ts';

type Names = Partial<DefinitionNames>;

/** The names that other definitions in the group have. */
interface TakenNames {
  readonly resources: ReadonlySet<string>;
  readonly kinds: ReadonlySet<string>;
}

/**
 * Returns the definition with its accepted names and the conditions about them. Returns undefined if nothing changes.
 */
export function acceptNames(
  crd: CustomResourceDefinition,
  all: Iterable<CustomResourceDefinition>,
  nowMs: number,
): CustomResourceDefinition | undefined {
  const accepted: Names = crd.status?.acceptedNames ?? {};
  if (deepEqual(crd.spec.names, accepted)) return undefined;
  const { names, condition } = chooseNames(crd.spec.names, accepted, takenNamesIn(crd.spec.group, all));
  const current = conditionOf(crd.status?.conditions, 'NamesAccepted');
  const isUnchanged =
    current?.status === condition.status &&
    current.reason === condition.reason &&
    current.message === condition.message;
  if (isUnchanged && deepEqual(names, accepted)) return undefined;
  const status = copyWith(crd.status ?? {}, { acceptedNames: names as DefinitionNames });
  const updated = withCondition(copyWith(crd, { status }), condition, nowMs);
  const established = conditionOf(crd.status?.conditions, 'Established');
  if (established?.status === 'True') return updated;
  if (condition.status === 'True') return withCondition(updated, installing, nowMs);
  return withCondition(updated, established ?? notAccepted, nowMs);
}

const notAccepted: ConditionContent = {
  type: 'Established',
  status: 'False',
  reason: 'NotAccepted',
  message: 'not all names are accepted',
};
const installing: ConditionContent = {
  type: 'Established',
  status: 'False',
  reason: 'Installing',
  message: 'the initial names have been accepted',
};
const noConflicts: ConditionContent = {
  type: 'NamesAccepted',
  status: 'True',
  reason: 'NoConflicts',
  message: 'no conflicts found',
};

function takenNamesIn(group: string, all: Iterable<CustomResourceDefinition>): TakenNames {
  const resources = new Set<string>();
  const kinds = new Set<string>();
  for (const { spec, status } of all) {
    if (spec.group !== group) continue;
    const { plural, singular, shortNames = [], kind, listKind }: Names = status?.acceptedNames ?? {};
    for (const name of [plural, singular, ...shortNames]) if (name) resources.add(name);
    for (const name of [kind, listKind]) if (name) kinds.add(name);
  }
  return { resources, kinds };
}

/** Accepts each name that is free. The condition reports the last conflict. */
function chooseNames(
  requested: Names,
  accepted: Names,
  { resources, kinds }: TakenNames,
): { names: Names; condition: ConditionContent } {
  let condition = noConflicts;
  const refuse = (reason: string, message: string) => {
    condition = { type: 'NamesAccepted', status: 'False', reason, message };
  };
  const chooseName = (
    field: 'plural' | 'singular' | 'kind' | 'listKind',
    taken: ReadonlySet<string>,
    reason: string,
  ) => {
    const name = requested[field] ?? '';
    if (name === (accepted[field] ?? '') || !taken.has(name)) return name;
    refuse(reason, `${quoted(name)} is already in use`);
    return accepted[field] ?? '';
  };
  const plural = chooseName('plural', resources, 'PluralConflict');
  const singular = chooseName('singular', resources, 'SingularConflict');
  const { shortNames, problem } = chooseShortNames(requested.shortNames, accepted.shortNames, resources);
  if (problem !== undefined) refuse('ShortNamesConflict', problem);
  const kind = chooseName('kind', kinds, 'KindConflict');
  const listKind = chooseName('listKind', kinds, 'ListKindConflict');
  const names: Names = {
    plural,
    singular,
    ...(shortNames !== undefined && { shortNames }),
    kind,
    listKind,
    ...(requested.categories !== undefined && { categories: requested.categories }),
  };
  return { names, condition };
}

/** Accepts all requested short names, or keeps the old ones if there is a conflict. */
function chooseShortNames(
  requested: string[] | undefined,
  accepted: string[] | undefined,
  taken: ReadonlySet<string>,
): { shortNames: string[] | undefined; problem?: string } {
  if (deepEqual(requested, accepted)) return { shortNames: accepted };
  const lost = [...new Set(requested)].filter((name) => accepted?.includes(name) !== true && taken.has(name));
  if (lost.length === 0) return { shortNames: requested };
  const problems = lost.map((name) => `${quoted(name)} is already in use`);
  return { shortNames: accepted, problem: problems.length === 1 ? (problems[0] ?? '') : `[${problems.join(', ')}]` };
}
