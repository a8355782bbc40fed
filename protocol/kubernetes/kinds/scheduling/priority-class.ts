/** PriorityClasses. */

import type * as scheduling from '../../../api-types/scheduling-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, forbidden, invalid } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, booleanColumn, integerColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { countOf, textOf } from '../../tables/fields.ts';
import { validateEnum } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent } from '../fill-fields.ts';

type PriorityClass = StoredObject<scheduling.PriorityClass>;

const maxUserPriority = 1_000_000_000;

/** The built-in priority classes and their values. */
const systemClasses: Readonly<Record<string, number>> = {
  'system-cluster-critical': 2_000_000_000,
  'system-node-critical': 2_000_001_000,
};

/** PriorityClasses. */
export const priorityClassKind = defineKind<PriorityClass>('priorityclasses.scheduling.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (priorityClass) => fillAbsent(priorityClass, { preemptionPolicy: 'PreemptLowerPriority' }),
  generationFields: () => undefined,
  validateCreate: validatePriorityClass,
  validateUpdate: (priorityClass, old) => {
    const errors =
      (priorityClass.value ?? 0) === (old.value ?? 0) ? [] : [forbidden('value', 'may not be changed in an update.')];
    if (priorityClass.preemptionPolicy === old.preemptionPolicy) return errors;
    return [...errors, invalid('preemptionPolicy', priorityClass.preemptionPolicy, 'field is immutable')];
  },
  table: kindTable([
    nameColumn,
    integerColumn('Value', 'The priority that pods of it get.', ({ object }) => countOf(object.value)),
    booleanColumn(
      'Global-Default',
      'Whether pods that name no class get it.',
      ({ object }) => object.globalDefault === true,
    ),
    ageColumn,
    textColumn('PreemptionPolicy', 'Whether its pods may take the place of others.', ({ object }) =>
      textOf(object.preemptionPolicy),
    ),
  ]),
  readiness: 'exists',
});

function validatePriorityClass(priorityClass: PriorityClass): FieldError[] {
  const { name } = priorityClass.metadata;
  const errors: FieldError[] = [];
  if (name?.startsWith('system-')) {
    if (systemClasses[name] !== priorityClass.value) {
      const reason =
        systemClasses[name] === undefined
          ? `${name} is not a known system priority class`
          : `value of ${name} PriorityClass must be ${systemClasses[name]}`;
      const detail = `priority class names with 'system-' prefix are reserved for system use only. error: ${reason}`;
      errors.push(forbidden('metadata.name', detail));
    }
  } else if ((priorityClass.value ?? 0) > maxUserPriority) {
    errors.push(forbidden('value', `maximum allowed value of a user defined priority is ${maxUserPriority}`));
  }
  if (priorityClass.preemptionPolicy === undefined) return errors;
  return [
    ...errors,
    ...validateEnum(priorityClass.preemptionPolicy, ['PreemptLowerPriority', 'Never'], 'preemptionPolicy'),
  ];
}
