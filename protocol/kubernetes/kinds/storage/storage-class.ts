/** StorageClasses, which say how volumes are provisioned. */

import { setField } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { StorageClass } from '../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported, required, tooLong } from '../../field-errors.ts';
import { dns1123Subdomain, qualifiedName } from '../../names.ts';
import { ageColumn, kindTable, nameOf, type ObjectParts, textColumn } from '../../tables/column.ts';
import { fieldsOf, isSet, textOf } from '../../tables/fields.ts';
import { byteLength, nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent } from '../fill-fields.ts';

const maxParameters = 512;

export const maxParameterBytes = 256 * 1024;

/** StorageClasses, which say how volumes are provisioned. */
export const storageClassKind = defineKind<StorageClass>('storageclasses.storage.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (one) => fillAbsent(one, { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' }),
  validate: validateStorageClass,
  validateUpdate: (one, old) =>
    (['parameters', 'provisioner', 'reclaimPolicy', 'volumeBindingMode'] as const).flatMap((field) =>
      validateImmutableField(one[field], old[field], field, one[field] ?? (field === 'provisioner' ? '' : undefined)),
    ),
  table: kindTable([
    textColumn('Name', 'The name, unique among objects of its kind.', markedName, 'name'),
    textColumn('Provisioner', 'What makes volumes of the class.', ({ object }) => textOf(object.provisioner)),
    textColumn('ReclaimPolicy', 'What happens to a volume when its claim is gone.', ({ object }) =>
      isSet(object.reclaimPolicy) ? textOf(object.reclaimPolicy) : 'Delete',
    ),
    textColumn('VolumeBindingMode', 'When a volume is made for a claim.', ({ object }) =>
      isSet(object.volumeBindingMode) ? textOf(object.volumeBindingMode) : 'Immediate',
    ),
    textColumn(
      'AllowVolumeExpansion',
      'Whether volumes can grow.',
      ({ object }) => object.allowVolumeExpansion === true,
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

const defaultClass = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
] as const;

function markedName(parts: ObjectParts): string {
  const annotations = fieldsOf(parts.metadata.annotations);
  const isDefault = defaultClass.some((annotation) => annotations[annotation] === 'true');
  return isDefault ? `${nameOf(parts)} (default)` : nameOf(parts);
}

function validateStorageClass(one: StorageClass): FieldError[] {
  const { provisioner = '', parameters = {}, reclaimPolicy = '', volumeBindingMode = '' } = one;
  const errors = [...validateProvisioner(provisioner, 'provisioner'), ...validateParameters(parameters, true)];
  if (reclaimPolicy !== '' && reclaimPolicy !== 'Delete' && reclaimPolicy !== 'Retain') {
    errors.push(notSupported('reclaimPolicy', reclaimPolicy, ['Delete', 'Retain']));
  }
  if (volumeBindingMode !== 'Immediate' && volumeBindingMode !== 'WaitForFirstConsumer') {
    errors.push(notSupported('volumeBindingMode', volumeBindingMode, ['Immediate', 'WaitForFirstConsumer']));
  }
  return [...errors, ...validateTopologies(one.allowedTopologies ?? [])];
}

/** Validates the name of a driver. */
export function validateProvisioner(name: string, path: string): FieldError[] {
  return name === '' ? [required(path)] : nameErrors(qualifiedName, name.toLowerCase(), path);
}

export function validateParameters(parameters: Readonly<Record<string, string>>, mayBeEmpty: boolean): FieldError[] {
  const entries = Object.entries(parameters);
  if (entries.length === 0 && !mayBeEmpty) {
    return [required('parameters', 'must contain at least one key/value pair')];
  }
  if (entries.length > maxParameters) return [tooLong('parameters', maxParameters)];
  const errors = '' in parameters ? [invalid('parameters', '', 'field can not be empty.')] : [];
  const bytes = entries.reduce((sum, [key, value]) => sum + byteLength(key) + byteLength(value), 0);
  return bytes > maxParameterBytes ? [...errors, tooLong('parameters', maxParameterBytes)] : errors;
}

function validateTopologies(terms: NonNullable<StorageClass['allowedTopologies']>): FieldError[] {
  const earlierTerms: unknown[] = [];
  return terms.flatMap(({ matchLabelExpressions = [] }, i) => {
    const path = `allowedTopologies[${i}]`;
    const errors: FieldError[] = [];
    const values: Record<string, readonly string[]> = {};
    matchLabelExpressions.forEach((expression, at) => {
      const { key = '' } = expression;
      const termValues = expression.values ?? [];
      const expressionPath = `${path}.matchLabelExpressions[${at}]`;
      if (termValues.length === 0) errors.push(required(`${expressionPath}.values`));
      termValues.forEach((value, valueIndex) => {
        if (termValues.indexOf(value) < valueIndex)
          errors.push(duplicate(`${expressionPath}.values[${valueIndex}]`, value));
      });
      errors.push(...nameErrors(qualifiedName, key, `${expressionPath}.key`));
      if (Object.hasOwn(values, key)) errors.push(duplicate(`${expressionPath}.key`, key));
      setField(values, key, [...termValues].sort());
    });
    // Kubernetes takes a term without expressions for a repeated one.
    if (matchLabelExpressions.length === 0 || earlierTerms.some((one) => deepEqual(one, values)))
      errors.push(duplicate(`${path}.matchLabelExpressions`, ''));
    earlierTerms.push(values);
    return errors;
  });
}
