/** PersistentVolumeClaims. */

import type * as core from '../../../api-types/core-v1.ts';
import { withFields } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { KubernetesObject, PersistentVolumeClaim } from '../../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, qualifiedName } from '../../names.ts';
import { canonicalQuantity, compareQuantities, parseQuantity, wholeValue } from '../../quantity.ts';
import { ageColumn, kindTable, nameColumn, textColumn, wideColumn } from '../../tables/column.ts';
import { textOf } from '../../tables/fields.ts';
import { quantityOf } from '../../tables/quantities.ts';
import { nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { validateLabelSelector } from '../../validation/label-selector.ts';
import { validateAmount } from '../../validation/resource-validation.ts';
import { annotationWarnings, fractionWarnings } from '../../validation/warnings.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent, fillMissing } from '../fill-fields.ts';
import {
  classCell,
  modesText,
  oldClass,
  orUnset,
  phaseCell,
  useClassField,
  validateAccessModes,
} from './persistent-volume.ts';

const volumeModes = ['Block', 'Filesystem'];

/** PersistentVolumeClaims. */
export const persistentVolumeClaimKind = defineKind<PersistentVolumeClaim>('persistentvolumeclaims', {
  nameRule: dns1123Subdomain,
  defaults: (claim) => ({
    ...claim,
    spec: withDataSource(fillAbsent(claim.spec ?? {}, { volumeMode: 'Filesystem' })),
  }),
  initialStatus: () => ({ phase: 'Pending' }),
  statusDefaults: (status) => fillMissing(status, { phase: 'Pending' }),
  validate: ({ spec = {} }) => validateClaimSpec(spec, 'spec'),
  warnings: claimWarnings,
  validateUpdate: validateClaimChange,
  validateStatus: validateClaimStatus,
  table: kindTable([
    nameColumn,
    textColumn('Status', 'Whether it is bound to a volume.', phaseCell),
    textColumn('Volume', 'The volume it is bound to.', ({ spec }) => textOf(spec.volumeName)),
    textColumn('Capacity', 'How much the volume holds.', ({ spec, status }) =>
      textOf(spec.volumeName) === '' ? '' : quantityOf(status.capacity, 'storage'),
    ),
    textColumn('Access Modes', 'How the volume can be mounted.', ({ spec, status }) =>
      textOf(spec.volumeName) === '' ? '' : modesText(status.accessModes),
    ),
    textColumn('StorageClass', 'The class of volumes it asks for.', classCell),
    textColumn('VolumeAttributesClass', 'The class of attributes it asks for.', ({ spec }) =>
      orUnset(spec.volumeAttributesClassName),
    ),
    ageColumn,
    wideColumn(
      textColumn('VolumeMode', 'Whether it asks for a file system or a block device.', ({ spec }) =>
        orUnset(spec.volumeMode),
      ),
    ),
  ]),
  readiness: 'exists',
});

/** Returns the warnings about a claim (`GetWarningsForPersistentVolumeClaim`). */
function claimWarnings(claim: KubernetesObject & { spec?: core.PersistentVolumeClaimSpec }): string[] {
  return [...annotationWarnings(claim, { [oldClass]: useClassField }), ...claimSpecWarnings(claim.spec, 'spec')];
}

/** Returns the warnings about the spec of a claim, also one in a template. */
export function claimSpecWarnings(spec: core.PersistentVolumeClaimSpec | undefined, path: string): string[] {
  return [
    ...fractionWarnings(spec?.resources?.requests, `${path}.resources.requests`, ['storage']),
    ...fractionWarnings(spec?.resources?.limits, `${path}.resources.limits`, ['storage']),
  ];
}

/** Validates the spec of a claim. */
export function validateClaimSpec(spec: core.PersistentVolumeClaimSpec, path: string): FieldError[] {
  const { resources, storageClassName, volumeMode, volumeAttributesClassName } = spec;
  const errors = [
    ...validateLabelSelector(spec.selector, `${path}.selector`),
    ...validateAccessModes(spec.accessModes ?? [], 'at least 1 access mode is required', path),
  ];
  const storage = resources?.requests?.storage;
  const here = `${path}.resources[storage]`;
  if (storage === undefined) errors.push(required(here));
  else if (parseQuantity(storage).nano <= 0n)
    errors.push(invalid(here, canonicalQuantity(storage), 'must be greater than zero'));
  if (storageClassName) errors.push(...nameErrors(dns1123Subdomain, storageClassName, `${path}.storageClassName`));
  if (volumeMode !== undefined && !volumeModes.includes(volumeMode))
    errors.push(notSupported(`${path}.volumeMode`, volumeMode, volumeModes));
  for (const field of ['dataSource', 'dataSourceRef'] as const)
    errors.push(...validateDataSource(spec[field], `${path}.${field}`));
  const { dataSource, dataSourceRef } = spec;
  // A claim loses such a reference before it is validated, but the template of one keeps it.
  if (dataSourceRef?.namespace) {
    errors.push(...nameErrors(dns1123Label, dataSourceRef.namespace, `${path}.dataSourceRef.namespace`));
    if (dataSource !== undefined)
      errors.push(invalid(path, {}, 'may not be specified when dataSourceRef.namespace is specified'));
  } else if (dataSource !== undefined && dataSourceRef !== undefined && !isSameSource(dataSource, dataSourceRef))
    errors.push(invalid(path, {}, 'must match dataSourceRef'));
  if (!volumeAttributesClassName) return errors;
  return [...errors, ...nameErrors(dns1123Subdomain, volumeAttributesClassName, `${path}.volumeAttributesClassName`)];
}

type DataSource = core.TypedLocalObjectReference;

function isSameSource(one: DataSource, other: DataSource): boolean {
  return one.apiGroup === other.apiGroup && one.kind === other.kind && one.name === other.name;
}

function validateDataSource(source: Partial<DataSource> | undefined, path: string): FieldError[] {
  if (source === undefined) return [];
  const { apiGroup = '', kind = '', name = '' } = source;
  const errors: FieldError[] = [];
  if (name === '') errors.push(required(`${path}.name`));
  if (kind === '') errors.push(required(`${path}.kind`));
  if (apiGroup !== '') return [...errors, ...nameErrors(dns1123Subdomain, apiGroup, `${path}.apiGroup`)];
  if (kind === 'PersistentVolumeClaim') return errors;
  return [...errors, invalid(path, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup")];
}

function validateClaimChange(
  { spec = {}, status }: PersistentVolumeClaim,
  oldClaim: PersistentVolumeClaim,
): FieldError[] {
  const old = oldClaim.spec ?? {};
  const isBound = status?.phase === 'Bound';
  const className = spec.volumeAttributesClassName;
  const fixed = (one: core.PersistentVolumeClaimSpec) => ({
    ...one,
    volumeName: old.volumeName ? one.volumeName : undefined,
    storageClassName: old.storageClassName === undefined ? undefined : one.storageClassName,
    volumeAttributesClassName: isBound ? undefined : one.volumeAttributesClassName,
    resources: isBound ? { ...one.resources, requests: { ...one.resources?.requests, storage: '' } } : one.resources,
  });
  const errors: FieldError[] = [];
  if (!deepEqual(fixed(spec), fixed(withDataSource(old)))) {
    const detail =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    errors.push(forbidden('spec', detail));
  }
  const size = parseQuantity(spec.resources?.requests?.storage ?? '0');
  const before = parseQuantity(old.resources?.requests?.storage ?? '0');
  // A claim can give up a growth that failed, but never shrinks to the size that its volume has.
  const capacity = parseQuantity(oldClaim.status?.capacity?.storage ?? '0');
  if (compareQuantities(size, before) < 0 && compareQuantities(size, capacity) <= 0) {
    errors.push(forbidden('spec.resources.requests.storage', 'field can not be less than status.capacity'));
  }
  errors.push(...validateImmutableField(spec.volumeMode, old.volumeMode, 'volumeMode'));
  const applied = oldClaim.status?.currentVolumeAttributesClassName;
  if (applied !== undefined && className !== old.volumeAttributesClassName && !className) {
    const value = className === undefined ? 'nil' : 'empty string';
    const detail = `update to ${value} is forbidden when status.currentVolumeAttributesClassName is not nil`;
    errors.push(forbidden('spec.volumeAttributesClassName', detail));
  }
  return errors;
}

const resizeStatuses = [
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
  'NodeResizePending',
];

/** Validates the status of a claim, which tells how far a growth has come. */
function validateClaimStatus({ status = {} }: PersistentVolumeClaim): FieldError[] {
  const { capacity = {}, allocatedResources = {}, allocatedResourceStatuses = {} } = status;
  const path = 'status.allocatedResourceStatuses';
  return [
    ...Object.entries(capacity).flatMap(([name, size]) => validateSize(size, `status.capacity[${name}]`)),
    ...Object.entries(allocatedResourceStatuses).flatMap(([name, resize]) => [
      ...validateClaimResource(name, path),
      ...(resizeStatuses.includes(resize) ? [] : [notSupported(path, name, resizeStatuses)]),
    ]),
    ...Object.entries(allocatedResources).flatMap(([name, size]) => {
      const here = `status.allocatedResources[${name}]`;
      const errors = validateClaimResource(name, 'status.allocatedResources');
      if (errors.length === 0) errors.push(...validateSize(size, here));
      return errors.length > 0 ? errors : validateAmount('storage', size, here);
    }),
  ];
}

function validateSize(size: string, path: string): FieldError[] {
  const whole = wholeValue(parseQuantity(size));
  return whole < 0 ? [invalid(path, whole, 'must be a valid resource quantity')] : [];
}

/** Validates the name of a resource of a claim: `storage`, or one of a driver. */
function validateClaimResource(name: string, path: string): FieldError[] {
  const errors = nameErrors(qualifiedName, name, path);
  const isNative = !name.includes('/') || name.includes('kubernetes.io/');
  return errors.length > 0 || !isNative || name === 'storage' ? errors : [notSupported(path, name, ['storage'])];
}

type ClaimSpec = core.PersistentVolumeClaimSpec;

/**
 * Returns a claim's spec with both fields if one is set (`NormalizeDataSources`).
 *
 * A source in another namespace is dropped, as its feature gate is off by default. `dataSource` can only name a claim
 * or a snapshot; anything else is dropped.
 */
function withDataSource(spec: ClaimSpec): ClaimSpec {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource === undefined && dataSourceRef === undefined) return spec;
  if (dataSourceRef?.namespace) return withDataSource(changeSpec(spec, { dataSourceRef: undefined }));
  if (dataSourceRef === undefined) {
    const isKept = dataSource !== undefined && isClaimOrSnapshot(dataSource);
    return isKept ? changeSpec(spec, { dataSourceRef: dataSource }) : changeSpec(spec, { dataSource: undefined });
  }
  const { namespace, ...local } = dataSourceRef;
  return dataSource === undefined ? changeSpec(spec, { dataSource: local }) : spec;
}

function changeSpec(spec: ClaimSpec, change: Partial<Record<keyof ClaimSpec, unknown>>): ClaimSpec {
  return withFields(spec, change) as ClaimSpec;
}

function isClaimOrSnapshot({ apiGroup = '', kind }: core.TypedLocalObjectReference): boolean {
  if (kind === 'PersistentVolumeClaim') return apiGroup === '';
  return kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io';
}
