/** DeviceClasses. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { nameAndAgeTable } from '../../tables/column.ts';
import { validateMeta } from '../../validation/metadata.ts';
import { isExtendedResource } from '../../validation/resource-validation.ts';
import { defineKind } from '../define-kind.ts';
import { validateConfiguration, validateSelectors } from './claim-requests.ts';
import { validateList } from './device-rules.ts';
import { maxItems } from './resource-claim.ts';

type DeviceClass = StoredObject<resourcev1.DeviceClass>;

/** DeviceClasses, each of which describes a sort of devices. */
export const deviceClassKind = defineKind<DeviceClass>('deviceclasses.resource.k8s.io', {
  nameRule: dns1123Subdomain,
  generationFields: ({ spec }) => spec,
  validateCreate: ({ spec }) => validateClass(spec ?? {}),
  validateUpdate: ({ metadata, spec }, old) => [
    ...validateMeta(metadata, false, dns1123Subdomain),
    ...validateClass(spec ?? {}, old.spec),
  ],
  table: nameAndAgeTable,
  readiness: 'exists',
});

function validateClass(spec: resourcev1.DeviceClassSpec, old?: resourcev1.DeviceClassSpec): FieldError[] {
  const { selectors = [], config = [], extendedResourceName } = spec;
  const isNew = old === undefined || !deepEqual(config, old.config ?? []);
  const errors = [
    ...validateSelectors(selectors, 'spec.selectors'),
    ...validateList(config, maxItems, 'spec.config', (one, path) => validateConfiguration(one, path, isNew)),
  ];
  if (extendedResourceName === undefined || isExtendedResource(extendedResourceName)) return errors;
  return [
    ...errors,
    invalid('spec.extendedResourceName', extendedResourceName, 'must be a valid extended resource name'),
  ];
}
