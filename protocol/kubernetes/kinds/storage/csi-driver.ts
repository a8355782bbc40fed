/** CSIDrivers. */

import type * as storage from '../../../api-types/storage-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { JsonObject } from '../../../json-object.ts';
import type { StoredObject } from '../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, booleanColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { isSet, objectsOf, textOf, textsOf } from '../../tables/fields.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent } from '../fill-fields.ts';

type CSIDriver = StoredObject<storage.CSIDriver>;

const fsGroupPolicies = ['File', 'None', 'ReadWriteOnceWithFSType'];

const lifecycleModes = ['Persistent', 'Ephemeral'];

/** CSIDrivers, which describe what a storage driver supports. */
export const csiDriverKind = defineKind<CSIDriver>('csidrivers.storage.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (driver) => {
    const original = (driver.spec ?? {}) as storage.CSIDriverSpec;
    const spec = fillAbsent(original, {
      attachRequired: true,
      podInfoOnMount: false,
      storageCapacity: false,
      fsGroupPolicy: 'ReadWriteOnceWithFSType',
      volumeLifecycleModes: ['Persistent'],
      requiresRepublish: false,
      seLinuxMount: false,
    } as Partial<storage.CSIDriverSpec>);
    return spec === driver.spec ? driver : { ...driver, spec };
  },
  generationFields: ({ spec }) => spec,
  validate: validateDriver,
  beginsWithoutGeneration: true,
  warnings: ({ spec }, old) => {
    const { tokenRequests = [], serviceAccountTokenInSecrets } = spec;
    const isOld = old !== undefined && deepEqual(tokenRequests, old.spec.tokenRequests ?? []);
    return tokenRequests.length === 0 || serviceAccountTokenInSecrets !== undefined || isOld ? [] : [tokenWarning];
  },
  validateUpdate: ({ spec }, old) => [
    ...validateImmutableField(spec.attachRequired, old.spec.attachRequired, 'spec.attachedRequired'),
    ...validateImmutableField(spec.volumeLifecycleModes, old.spec.volumeLifecycleModes, 'spec.volumeLifecycleModes'),
  ],
  allowsUnconditionalUpdate: false,
  table: kindTable([
    nameColumn,
    booleanColumn('AttachRequired', 'Whether volumes are attached first.', ({ spec }) => spec.attachRequired !== false),
    booleanColumn(
      'PodInfoOnMount',
      'Whether the driver is told of the pod.',
      ({ spec }) => spec.podInfoOnMount === true,
    ),
    booleanColumn(
      'StorageCapacity',
      'Whether the driver tells of free room.',
      ({ spec }) => spec.storageCapacity === true,
    ),
    textColumn('TokenRequests', 'Whom the tokens are for that the driver gets.', ({ spec }) => tokensText(spec)),
    booleanColumn(
      'RequiresRepublish',
      'Whether volumes are published again and again.',
      ({ spec }) => spec.requiresRepublish === true,
    ),
    textColumn(
      'Modes',
      'How long volumes can live.',
      ({ spec }) => textsOf(spec.volumeLifecycleModes).join(',') || '<none>',
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

function tokensText({ tokenRequests }: JsonObject): string {
  if (!isSet(tokenRequests)) return '<unset>';
  return objectsOf(tokenRequests)
    .map(({ audience }) => textOf(audience))
    .join(',');
}

const tokenWarning =
  'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes';

function validateDriver({ spec }: CSIDriver): FieldError[] {
  const { fsGroupPolicy = '', tokenRequests = [], volumeLifecycleModes = [], serviceAccountTokenInSecrets } = spec;
  const errors = fsGroupPolicies.includes(fsGroupPolicy)
    ? []
    : [notSupported('spec.fsGroupPolicy', fsGroupPolicy, fsGroupPolicies)];
  tokenRequests.forEach(({ audience, expirationSeconds }, i) => {
    const path = `spec.tokenRequests[${i}]`;
    if (tokenRequests.findIndex((one) => (one.audience ?? '') === (audience ?? '')) < i) {
      errors.push(duplicate(`${path}.audience`, audience ?? ''));
    } else if (expirationSeconds !== undefined && expirationSeconds < 600) {
      errors.push(
        invalid(`${path}.expirationSeconds`, expirationSeconds, 'may not specify a duration less than 10 minutes'),
      );
    } else if (expirationSeconds !== undefined && expirationSeconds > 2 ** 32) {
      errors.push(
        invalid(`${path}.expirationSeconds`, expirationSeconds, 'may not specify a duration larger than 2^32 seconds'),
      );
    }
  });
  const seconds = spec.nodeAllocatableUpdatePeriodSeconds;
  if (seconds !== undefined && seconds < 10) {
    const detail = 'must be greater than or equal to 10 seconds';
    errors.push(invalid('spec.nodeAllocatableUpdatePeriodSeconds', seconds, detail));
  }
  if (serviceAccountTokenInSecrets !== undefined && tokenRequests.length === 0) {
    const detail = 'serviceAccountTokenInSecrets is set but no tokenRequests are specified';
    errors.push(invalid('spec.serviceAccountTokenInSecrets', serviceAccountTokenInSecrets, detail));
  }
  const modes = volumeLifecycleModes.filter((mode) => !lifecycleModes.includes(mode));
  return [...errors, ...modes.map((mode) => notSupported('spec.volumeLifecycleModes', mode, lifecycleModes))];
}
