/** PersistentVolumes. */

import type * as core from '../../../api-types/core-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { KubernetesObject, PersistentVolume } from '../../../objects.ts';
import { toRfc3339 } from '../../../time.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { canonicalQuantity, parseQuantity } from '../../quantity.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn, wideColumn } from '../../tables/column.ts';
import { fieldsOf, isBeingDeleted, isSet, listOf, textOf } from '../../tables/fields.ts';
import { quantityOf } from '../../tables/quantities.ts';
import { nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { annotationWarnings, termWarnings } from '../../validation/warnings.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent, fillMissing, mapField, omitField } from '../fill-fields.ts';
import { validateNodeSelector } from './pod/affinity-validation.ts';
import { defaultSource } from './pod/volume-defaults.ts';
import { sourceRules, validateHostPath, validateNfs, withoutBacksteps } from './pod/volume-source-validation.ts';

export const oldClass = 'volume.beta.kubernetes.io/storage-class';

export const useClassField = 'deprecated since v1.8; use "storageClassName" attribute instead';

type Spec = core.PersistentVolumeSpec;

const accessModes = ['ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod'];

const reclaimPolicies = ['Delete', 'Recycle', 'Retain'];

const volumeModes = ['Block', 'Filesystem'];

/** PersistentVolumes. */
export const persistentVolumeKind = defineKind<PersistentVolume>('persistentvolumes', {
  nameRule: dns1123Subdomain,
  defaults: (volume) => {
    const spec = defaultSource(fillMissing(volume.spec ?? {}, { persistentVolumeReclaimPolicy: 'Retain' }));
    return { ...volume, spec: fillAbsent(spec, { volumeMode: 'Filesystem' }) };
  },
  initialStatus: ({ metadata }) => ({ phase: 'Pending', lastPhaseTransitionTime: metadata.creationTimestamp }),
  statusDefaults: (status) => fillMissing(status, { phase: 'Pending' }),
  validate: ({ metadata, spec = {} }) => [
    ...validateVolumeSpec(spec, 'spec', metadata.name ?? ''),
    ...validateMountOptions(metadata.annotations, spec),
  ],
  warnings: persistentVolumeWarnings,
  validateUpdate: validateVolumeChange,
  table: kindTable([
    nameColumn,
    textColumn('Capacity', 'How much it holds.', ({ spec }) => quantityOf(spec.capacity, 'storage')),
    textColumn('Access Modes', 'How it can be mounted.', ({ spec }) => modesText(spec.accessModes)),
    textColumn('Reclaim Policy', 'What happens to it when its claim is gone.', ({ spec }) =>
      textOf(spec.persistentVolumeReclaimPolicy),
    ),
    textColumn('Status', 'Whether it is free, or bound to a claim.', phaseCell),
    textColumn('Claim', 'The claim it is bound to.', ({ spec }) => claimText(spec.claimRef)),
    textColumn('StorageClass', 'Its class.', classCell),
    textColumn('VolumeAttributesClass', 'The class of its attributes.', ({ spec }) =>
      orUnset(spec.volumeAttributesClassName),
    ),
    textColumn('Reason', 'Why it is in its state, in one word.', ({ status }) => textOf(status.reason)),
    ageColumn,
    wideColumn(
      textColumn('VolumeMode', 'Whether it is a file system or a block device.', ({ spec }) =>
        orUnset(spec.volumeMode),
      ),
    ),
  ]),
  readiness: 'exists',
});

const oldOptions = 'volume.beta.kubernetes.io/mount-options';

const deprecatedSources = {
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
} as const;

/** Returns the warnings about a PersistentVolume (`GetWarningsForPersistentVolume`). */
function persistentVolumeWarnings(volume: KubernetesObject & { spec?: core.PersistentVolumeSpec }): string[] {
  const { spec = {} } = volume;
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const policy = 'spec.persistentVolumeReclaimPolicy';
  return [
    ...annotationWarnings(volume, {
      [oldClass]: useClassField,
      [oldOptions]: 'deprecated since v1.31; use "mountOptions" attribute instead',
    }),
    ...(spec.persistentVolumeReclaimPolicy === 'Recycle'
      ? [
          `${policy}: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.`,
        ]
      : []),
    ...terms.flatMap((term, i) => termWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${i}]`)),
    ...Object.entries(deprecatedSources).flatMap(([source, message]) =>
      spec[source as keyof typeof deprecatedSources] === undefined
        ? []
        : // Kubernetes writes this one field otherwise than the API does.
          [`spec.${source === 'storageos' ? 'storageOS' : source}: ${message}`],
    ),
  ];
}

/**
 * Returns an updated volume with the time of its last change of phase. A time that the client has changed stays.
 */
export function withPhaseTime(volume: PersistentVolume, old: PersistentVolume, nowMs: number): PersistentVolume {
  const { phase } = volume.status ?? {};
  const time = volume.status?.lastPhaseTransitionTime;
  const before = old.status?.lastPhaseTransitionTime;
  const isSame = phase === old.status?.phase;
  if (isSame ? time !== undefined || before === undefined : time !== undefined && time !== before) return volume;
  const lastPhaseTransitionTime = isSame ? before : toRfc3339(nowMs);
  return { ...volume, status: { ...volume.status, lastPhaseTransitionTime } as core.PersistentVolumeStatus };
}

function validateVolumeChange({ spec = {} }: PersistentVolume, oldVolume: PersistentVolume): FieldError[] {
  const old = oldVolume.spec ?? {};
  const detail = 'spec.persistentvolumesource is immutable after creation';
  // The secret for growing a volume may be added later.
  const isNewSecret = old.csi !== undefined && old.csi.controllerExpandSecretRef === undefined;
  const now = isNewSecret ? mapField(spec, 'csi', (csi) => omitField(csi, 'controllerExpandSecretRef')) : spec;
  const errors = deepEqual(sourcesOf(now), sourcesOf(old)) ? [] : [forbidden('spec.persistentvolumesource', detail)];
  errors.push(...validateImmutableField(spec.volumeMode, old.volumeMode, 'volumeMode'));
  if (old.nodeAffinity !== undefined && !deepEqual(spec.nodeAffinity, old.nodeAffinity)) {
    const fixed = 'field is immutable, except for updating from beta label to GA';
    errors.push(invalid('nodeAffinity', spec.nodeAffinity, fixed));
  }
  if (old.volumeAttributesClassName === undefined || spec.volumeAttributesClassName !== undefined) return errors;
  return [...errors, forbidden('spec.volumeAttributesClassName', 'update from non-nil value to nil is forbidden')];
}

/** The types of volumes, in the order in which Kubernetes looks for them. */
const sources = [
  'hostPath',
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'glusterfs',
  'flocker',
  'nfs',
  'rbd',
  'quobyte',
  'cephfs',
  'iscsi',
  'cinder',
  'fc',
  'flexVolume',
  'azureFile',
  'vsphereVolume',
  'photonPersistentDisk',
  'portworxVolume',
  'azureDisk',
  'scaleIO',
  'local',
  'storageos',
  'csi',
] as const;

function sourcesOf(spec: Spec): (readonly [(typeof sources)[number], unknown])[] {
  return sources.filter((field) => spec[field] !== undefined).map((field) => [field, spec[field]] as const);
}

/** Validates the spec of a volume. */
function validateVolumeSpec(spec: Spec, path: string, name: string): FieldError[] {
  const { persistentVolumeReclaimPolicy = '', nodeAffinity, storageClassName, volumeMode } = spec;
  const errors = [
    ...validateAccessModes(spec.accessModes ?? [], '', path),
    ...validateCapacity(spec.capacity ?? {}, `${path}.capacity`),
  ];
  if (persistentVolumeReclaimPolicy !== '' && !reclaimPolicies.includes(persistentVolumeReclaimPolicy))
    errors.push(notSupported(`${path}.persistentVolumeReclaimPolicy`, persistentVolumeReclaimPolicy, reclaimPolicies));
  if (nodeAffinity !== undefined) {
    const needed = nodeAffinity.required;
    const here = `${path}.nodeAffinity.required`;
    errors.push(
      ...(needed === undefined
        ? [required(here, 'must specify required node constraints')]
        : validateNodeSelector(needed, here)),
    );
  }
  errors.push(...validateSources(spec, path, name));
  if (
    spec.hostPath?.path !== undefined &&
    /^\/[/.]*$/.test(spec.hostPath.path) &&
    persistentVolumeReclaimPolicy === 'Recycle'
  ) {
    const detail = "may not be 'recycle' for a hostPath mount of '/'";
    errors.push(forbidden(`${path}.persistentVolumeReclaimPolicy`, detail));
  }
  if (storageClassName) errors.push(...nameErrors(dns1123Subdomain, storageClassName, `${path}.storageClassName`));
  if (volumeMode !== undefined && !volumeModes.includes(volumeMode))
    errors.push(notSupported(`${path}.volumeMode`, volumeMode, volumeModes));
  return [...errors, ...validateAttributesClass(spec, path)];
}

function validateAttributesClass({ volumeAttributesClassName, csi }: Spec, path: string): FieldError[] {
  if (volumeAttributesClassName === undefined) return [];
  const here = `${path}.volumeAttributesClassName`;
  const errors =
    volumeAttributesClassName === ''
      ? [required(here, 'an empty string is disallowed')]
      : nameErrors(dns1123Subdomain, volumeAttributesClassName, here);
  if (csi !== undefined) return errors;
  return [...errors, required(`${path}.csi`, 'has to be specified when using volumeAttributesClassName')];
}

function validateSources(spec: Spec, path: string, name: string): FieldError[] {
  const [first, ...others] = sourcesOf(spec);
  if (first === undefined) return [required(path, 'must specify a volume type')];
  const errors = validateSource(spec, first, path, name);
  // Kubernetes counts a flexVolume, but never refuses it for being another one.
  for (const [field, source] of others) {
    if (field === 'flexVolume') errors.push(...validateSource(spec, [field, source], path, name));
    else {
      const shown = field === 'cephfs' ? 'cephFS' : field;
      errors.push(forbidden(`${path}.${shown}`, 'may not specify more than 1 volume type'));
    }
  }
  return errors;
}

function validateSource(spec: Spec, [field]: readonly [string, unknown], path: string, name: string): FieldError[] {
  const here = `${path}.${field}`;
  if (field === 'hostPath') return validateHostPath(spec.hostPath as core.HostPathVolumeSource, here);
  if (field === 'nfs') return validateNfs(spec.nfs as core.NFSVolumeSource, here);
  if (field !== 'local') return sourceRules[field]?.(spec[field as keyof Spec], here, true, name) ?? [];
  const file = (spec.local as core.LocalVolumeSource).path ?? '';
  const errors = file === '' ? [required(`${here}.path`)] : withoutBacksteps(file, `${here}.path`);
  if (spec.nodeAffinity !== undefined) return errors;
  return [...errors, required(`${path}.nodeAffinity`, 'Local volume requires node affinity')];
}

function validateCapacity(capacity: Readonly<Record<string, string>>, path: string): FieldError[] {
  const names = Object.keys(capacity);
  const errors = names.length === 0 ? [required(path)] : [];
  if (capacity.storage === undefined || names.length > 1) errors.push(notSupported(path, capacity, ['storage']));
  for (const [name, size] of Object.entries(capacity)) {
    const { nano } = parseQuantity(size);
    const here = `${path}[${name}]`;
    if (nano < 0n) errors.push(invalid(here, Number(nano / 10n ** 9n), 'must be a valid resource quantity'));
    if (nano <= 0n) errors.push(invalid(here, canonicalQuantity(size), 'must be greater than zero'));
  }
  return errors;
}

/** Validates the access modes of a volume or a claim. `missing` is the detail of the error if there are none. */
export function validateAccessModes(modes: readonly string[], missing: string, path: string): FieldError[] {
  const here = `${path}.accessModes`;
  const errors = modes.length === 0 ? [required(here, missing)] : [];
  const known = modes.filter((mode) => accessModes.includes(mode));
  for (const mode of modes) if (!known.includes(mode)) errors.push(notSupported(here, mode, accessModes));
  if (known.includes('ReadWriteOncePod') && known.some((mode) => mode !== 'ReadWriteOncePod'))
    errors.push(forbidden(here, 'may not use ReadWriteOncePod with other access modes'));
  return errors;
}

const mountOptions = 'volume.beta.kubernetes.io/mount-options';

const sourcesWithoutOptions = ['hostPath', 'flocker', 'fc', 'flexVolume', 'portworxVolume', 'scaleIO', 'local'];

function validateMountOptions(annotations: Readonly<Record<string, string>> = {}, spec: Spec): FieldError[] {
  const refuses = [...sourcesWithoutOptions, 'storageos', 'csi'];
  if (annotations[mountOptions] === undefined || sourcesOf(spec).some(([field]) => !refuses.includes(field))) return [];
  return [forbidden(`metadata.annotations.${mountOptions}`, 'may not specify mount options for this volume type')];
}

/** Validates a volume that belongs to a VolumeAttachment alone. It replaces one of a storage plugin by a CSI driver. */
export function validateInlineVolume(spec: Spec, path: string): FieldError[] {
  const inline = 'in the context of inline volumes';
  const { persistentVolumeReclaimPolicy, volumeMode } = spec;
  const errors = (['claimRef', 'capacity', 'nodeAffinity'] as const)
    .filter((field) => spec[field] !== undefined)
    .map((field) => forbidden(`${path}.${field}`, `may not be specified ${inline}`));
  if (spec.csi === undefined) errors.push(required(`${path}.csi`, `has to be specified ${inline}`));
  errors.push(...validateAccessModes(spec.accessModes ?? [], '', path));
  if (persistentVolumeReclaimPolicy && persistentVolumeReclaimPolicy !== 'Retain')
    errors.push(forbidden(`${path}.persistentVolumeReclaimPolicy`, `may only be Retain ${inline}`));
  errors.push(...validateSources(omitField(spec, 'nodeAffinity'), path, ''));
  if (spec.storageClassName) errors.push(forbidden(`${path}.storageClassName`, `may not be specified ${inline}`));
  if (volumeMode !== undefined && volumeMode !== 'Filesystem')
    errors.push(forbidden(`${path}.volumeMode`, `may not specify volumeMode other than Filesystem ${inline}`));
  return errors;
}

/** Returns an optional field, or `<unset>`. */
export function orUnset(value: unknown): string {
  return isSet(value) ? textOf(value) : '<unset>';
}

export function phaseCell({ metadata, status }: ObjectParts): string {
  return isBeingDeleted(metadata) ? 'Terminating' : textOf(status.phase);
}

function claimText(claim: unknown): string {
  const { namespace, name } = fieldsOf(claim);
  return isSet(claim) ? `${textOf(namespace)}/${textOf(name)}` : '';
}

/** Returns the class. Older objects have it in an annotation. */
export function classCell({ metadata, spec }: ObjectParts): string {
  const annotated = fieldsOf(metadata.annotations)['volume.beta.kubernetes.io/storage-class'];
  return typeof annotated === 'string' ? annotated : textOf(spec.storageClassName);
}

const modes = [
  ['ReadWriteOnce', 'RWO'],
  ['ReadOnlyMany', 'ROX'],
  ['ReadWriteMany', 'RWX'],
  ['ReadWriteOncePod', 'RWOP'],
] as const;

export function modesText(value: unknown): string {
  const all = listOf(value);
  return modes
    .filter(([mode]) => all.includes(mode))
    .map(([, short]) => short)
    .join(',');
}
