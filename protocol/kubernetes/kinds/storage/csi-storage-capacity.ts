/** CSIStorageCapacities. */

import type * as storage from '../../../api-types/storage-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { invalid } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { compareQuantities, parseQuantity } from '../../quantity.ts';
import { kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { isSet, textOf } from '../../tables/fields.ts';
import { requiredQuantity } from '../../tables/quantities.ts';
import { nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { validateLabelSelector } from '../../validation/label-selector.ts';
import { defineKind } from '../define-kind.ts';

type CSIStorageCapacity = StoredObject<storage.CSIStorageCapacity>;

/** CSIStorageCapacities, which report the free capacity of a driver. */
export const csiStorageCapacityKind = defineKind<CSIStorageCapacity>('csistoragecapacities.storage.k8s.io', {
  nameRule: dns1123Subdomain,
  validate: ({ nodeTopology, storageClassName, capacity }) => {
    const errors = [
      ...validateLabelSelector(nodeTopology, 'nodeTopology'),
      ...nameErrors(dns1123Subdomain, storageClassName, 'storageClassName'),
    ];
    if (capacity === undefined || compareQuantities(parseQuantity(capacity), parseQuantity('0')) >= 0) return errors;
    return [...errors, invalid('capacity', capacity, 'must be greater than or equal to 0')];
  },
  validateUpdate: (one, old) => [
    ...validateImmutableField(one.nodeTopology, old.nodeTopology, 'nodeTopology'),
    ...validateImmutableField(one.storageClassName ?? '', old.storageClassName ?? '', 'storageClassName'),
  ],
  allowsUnconditionalUpdate: false,
  table: kindTable([
    nameColumn,
    textColumn('StorageClassName', 'The class it is about.', ({ object }) => textOf(object.storageClassName)),
    textColumn('Capacity', 'How much room there is.', ({ object }) =>
      isSet(object.capacity) ? requiredQuantity(object.capacity) : '<unset>',
    ),
  ]),
  readiness: 'exists',
});
