/** VolumeAttributesClasses. */

import type * as storage from '../../../api-types/storage-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { StoredObject } from '../../../objects.ts';
import { forbidden } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { textOf } from '../../tables/fields.ts';
import { defineKind } from '../define-kind.ts';
import { validateParameters, validateProvisioner } from './storage-class.ts';

type VolumeAttributesClass = StoredObject<storage.VolumeAttributesClass>;

/** VolumeAttributesClasses, which say how fast a volume is, and other things that a driver can change. */
export const volumeAttributesClassKind = defineKind<VolumeAttributesClass>('volumeattributesclasses.storage.k8s.io', {
  nameRule: dns1123Subdomain,
  validate: ({ driverName = '', parameters = {} }) => [
    ...validateProvisioner(driverName, 'driverName'),
    ...validateParameters(parameters, false),
  ],
  validateUpdate: (one, old) =>
    (['driverName', 'parameters'] as const)
      .filter((field) => !deepEqual(one[field], old[field]))
      .map((field) => forbidden(field, `updates to ${field} are forbidden.`)),
  warnings: () => ['VolumeAttributesClasses are stored, but the volumes of this cluster have no such attributes'],
  table: kindTable([
    nameColumn,
    textColumn('DriverName', 'The driver that knows its parameters.', ({ object }) => textOf(object.driverName)),
    ageColumn,
  ]),
  readiness: 'exists',
});
