/** ConfigMaps. */

import { deepEqual } from '../../../deep-equal.ts';
import { keysOf } from '../../../large-maps.ts';
import type { ConfigMap } from '../../../objects.ts';
import { base64Length } from '../../base64.ts';
import { type FieldError, forbidden, invalid, tooLong } from '../../field-errors.ts';
import { configMapKey, dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { sizeOf } from '../../tables/fields.ts';
import { byteLength } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';

/** As Kubernetes's MaxSecretSize: the largest value that etcd accepts. */
export const maxBytes = 1024 * 1024;

/** ConfigMaps, which hold text and bytes by key. */
export const configMapKind = defineKind<ConfigMap>('configmaps', {
  nameRule: dns1123Subdomain,
  validate: validateConfigMap,
  validateUpdate: (map, old) => validateImmutable(map, old, ['data', 'binaryData']),
  table: kindTable([
    nameColumn,
    textColumn('Data', 'How many entries it has.', ({ object }) => sizeOf(object.data) + sizeOf(object.binaryData)),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateConfigMap({ data = {}, binaryData = {} }: ConfigMap): FieldError[] {
  const errors: FieldError[] = [];
  let size = 0;
  for (const key of keysOf(data)) {
    for (const message of configMapKey(key)) errors.push(invalid(`data[${key}]`, key, message));
    if (Object.hasOwn(binaryData, key))
      errors.push(invalid(`data[${key}]`, key, 'duplicate of key present in binaryData'));
    size += byteLength(data[key] ?? '');
  }
  for (const key of keysOf(binaryData)) {
    for (const message of configMapKey(key)) errors.push(invalid(`binaryData[${key}]`, key, message));
    size += base64Length(binaryData[key] ?? '');
  }
  return size > maxBytes ? [...errors, tooLong('', maxBytes)] : errors;
}

/** Validates that an immutable object has not changed. */
export function validateImmutable<T extends { immutable?: boolean }>(
  object: T,
  old: T,
  fields: readonly (keyof T & string)[],
): FieldError[] {
  if (old.immutable !== true) return [];
  const detail = 'field is immutable when `immutable` is set';
  const errors = object.immutable === true ? [] : [forbidden('immutable', detail)];
  return [
    ...errors,
    ...fields.filter((field) => !deepEqual(object[field], old[field])).map((field) => forbidden(field, detail)),
  ];
}
