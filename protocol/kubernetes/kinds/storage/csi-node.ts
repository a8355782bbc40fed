/** CSINodes. */

import type * as storage from '../../../api-types/storage-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { duplicate, type FieldError, invalid, required } from '../../field-errors.ts';
import { dns1123Subdomain, qualifiedName } from '../../names.ts';
import { ageColumn, integerColumn, kindTable, nameColumn } from '../../tables/column.ts';
import { sizeOf } from '../../tables/fields.ts';
import {
  nameErrors,
  validateDriverName,
  validateImmutableField,
  validateNonNegative,
} from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { omitField } from '../fill-fields.ts';

type CSINode = StoredObject<storage.CSINode>;

const maxNodeIdLength = 256;

/** CSINodes, which list the storage drivers on a node. */
export const csiNodeKind = defineKind<CSINode>('csinodes.storage.k8s.io', {
  nameRule: dns1123Subdomain,
  validate: ({ spec }) =>
    (spec?.drivers ?? []).flatMap((driver, i, all) =>
      validateNodeDriver(
        driver,
        `spec.drivers[${i}]`,
        all.findIndex(({ name }) => (name ?? '') === (driver.name ?? '')) < i,
      ),
    ),
  // Only the number of volumes of a driver can change.
  validateUpdate: ({ spec }, old) =>
    (old.spec?.drivers ?? []).flatMap((driver) => {
      const now = (spec?.drivers ?? []).findLast(({ name }) => name === driver.name);
      if (now === undefined || driver !== old.spec?.drivers.findLast(({ name }) => name === driver.name)) return [];
      return validateImmutableField(omitField(now, 'allocatable'), omitField(driver, 'allocatable'), 'spec.drivers');
    }),
  table: kindTable([
    nameColumn,
    integerColumn('Drivers', 'How many storage drivers the node has.', ({ spec }) => sizeOf(spec.drivers)),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateNodeDriver(driver: storage.CSINodeDriver, path: string, isTaken: boolean): FieldError[] {
  const { name = '', nodeID = '', allocatable, topologyKeys = [] } = driver as Partial<storage.CSINodeDriver>;
  const errors = validateDriverName(name, `${path}.name`);
  if (nodeID === '') errors.push(required(`${path}.nodeID`));
  if (nodeID.length > maxNodeIdLength) {
    errors.push(invalid(`${path}.nodeID`, nodeID, `must be ${maxNodeIdLength} characters or less`));
  }
  errors.push(...validateNonNegative(allocatable?.count ?? 0, `${path}.allocatable.count`));
  if (isTaken) errors.push(duplicate(`${path}.name`, name));
  topologyKeys.forEach((key, i) => {
    if (key === '') errors.push(required(path));
    if (topologyKeys.indexOf(key) < i) errors.push(duplicate(path, key));
    errors.push(...nameErrors(qualifiedName, key, path));
  });
  return errors;
}
