/** The validation of a pod's volumes. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { ObjectMeta } from '../../../../objects.ts';
import { duplicate, type FieldError, forbidden, invalid, required } from '../../../field-errors.ts';
import { dns1123Label } from '../../../names.ts';
import { parseQuantity } from '../../../quantity.ts';
import { nameErrors, validateEnum } from '../../../validation/fields.ts';
import { validateTemplateMeta } from '../../../validation/metadata.ts';
import { validateClaimSpec } from '../persistent-volume-claim.ts';
import { pullPolicies } from './container-validation.ts';
import { validateFieldRef, validateResourceFieldRef, volumeFields } from './env-validation.ts';
import { validateDescendingPath } from './volume-mount-validation.ts';
import { sourceRules, validateHostPath, validateNfs } from './volume-source-validation.ts';

/** Validates all volumes of a pod spec, and returns the valid ones too: containers find only those. */
export function validateVolumes(volumes: core.Volume[], path: string): { errors: FieldError[]; valid: core.Volume[] } {
  const names = new Set<string>();
  const valid: core.Volume[] = [];
  const allErrors = volumes.flatMap((volume, i) => {
    const here = `${path}[${i}]`;
    const errors = validateSource(volume, here);
    if (!volume.name) errors.push(required(`${here}.name`));
    else errors.push(...nameErrors(dns1123Label, volume.name, `${here}.name`));
    if (names.has(volume.name)) errors.push(duplicate(`${here}.name`, volume.name));
    // A second volume may have the name of one that is refused.
    if (errors.length === 0) {
      names.add(volume.name);
      valid.push(volume);
    }
    return errors;
  });
  return { errors: allErrors, valid: valid.length === volumes.length ? volumes : valid };
}

/** The types of volumes, in the order in which Kubernetes looks for them. */
const sources = [
  'emptyDir',
  'hostPath',
  'gitRepo',
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'secret',
  'nfs',
  'iscsi',
  'glusterfs',
  'flocker',
  'persistentVolumeClaim',
  'rbd',
  'cinder',
  'cephfs',
  'quobyte',
  'downwardAPI',
  'fc',
  'flexVolume',
  'configMap',
  'azureFile',
  'vsphereVolume',
  'photonPersistentDisk',
  'portworxVolume',
  'azureDisk',
  'storageos',
  'projected',
  'scaleIO',
  'csi',
  'ephemeral',
  'image',
] as const;
/** Kubernetes writes these paths otherwise than the API. */
const writtenNames: Readonly<Record<string, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };

/** Returns the source of a volume. Of several, only the first is validated. */
export function sourceFieldOf(volume: core.Volume): (typeof sources)[number] | undefined {
  return sources.find((field) => volume[field] !== undefined);
}

function validateSource(volume: core.Volume, path: string): FieldError[] {
  const [first, ...others] = sources.filter((field) => volume[field] !== undefined);
  if (first === undefined) return [required(path, 'must specify a volume type')];
  const errors =
    sourceRules[first]?.(volume[first], `${path}.${first}`, false, volume.name ?? '') ??
    validateOneSource({ name: volume.name, [first]: volume[first] }, `${path}.${first}`);
  const detail = 'may not specify more than 1 volume type';
  return [...errors, ...others.map((field) => forbidden(`${path}.${writtenNames[field] ?? field}`, detail))];
}

function validateOneSource(volume: core.Volume, path: string): FieldError[] {
  const { emptyDir, hostPath, secret, configMap, persistentVolumeClaim, nfs, downwardAPI, gitRepo } = volume;
  if (emptyDir !== undefined) {
    const isNegative = emptyDir.sizeLimit !== undefined && parseQuantity(emptyDir.sizeLimit).nano < 0n;
    return isNegative ? [forbidden(`${path}.sizeLimit`, 'SizeLimit field must be a valid resource quantity')] : [];
  }
  if (hostPath !== undefined) return validateHostPath(hostPath, path);
  if (secret !== undefined) return validateFiles(secret.secretName, 'secretName', secret, path);
  if (configMap !== undefined) return validateFiles(configMap.name, 'name', configMap, path);
  if (persistentVolumeClaim !== undefined)
    return requiredFieldErrors(persistentVolumeClaim.claimName, `${path}.claimName`);
  if (nfs !== undefined) return validateNfs(nfs, path);
  if (gitRepo !== undefined) {
    return [
      ...requiredFieldErrors(gitRepo.repository, `${path}.repository`),
      ...validateDescendingPath(gitRepo.directory ?? '', `${path}.directory`),
    ];
  }
  if (downwardAPI !== undefined)
    return [...validateMode(downwardAPI.defaultMode, `${path}.defaultMode`), ...validateDownward(downwardAPI, path)];
  if (volume.image !== undefined) return validateEnum(volume.image.pullPolicy, pullPolicies, `${path}.pullPolicy`);
  if (volume.ephemeral !== undefined) return validateEphemeral(volume.ephemeral, path);
  return volume.projected === undefined ? [] : validateProjected(volume.projected, path);
}

function validateEphemeral({ volumeClaimTemplate }: core.EphemeralVolumeSource, path: string): FieldError[] {
  const here = `${path}.volumeClaimTemplate`;
  if (volumeClaimTemplate === undefined) return [required(here)];
  return [
    ...validateTemplateMeta(volumeClaimTemplate.metadata as Partial<ObjectMeta>, `${here}.metadata`),
    ...validateClaimSpec(volumeClaimTemplate.spec ?? {}, `${here}.spec`),
  ];
}

function requiredFieldErrors(value: string | undefined, path: string): FieldError[] {
  return value ? [] : [required(path)];
}

function validateMode(mode: number | undefined, path: string): FieldError[] {
  if (mode === undefined || (mode >= 0 && mode <= 0o777)) return [];
  return [invalid(path, mode, 'must be a number between 0 and 0777 (octal), both inclusive')];
}

interface FileSource {
  defaultMode?: number;
  items?: core.KeyToPath[];
}

function validateFiles(name: string | undefined, nameField: string, files: FileSource, path: string): FieldError[] {
  return [
    ...requiredFieldErrors(name, `${path}.${nameField}`),
    ...validateMode(files.defaultMode, `${path}.defaultMode`),
    ...validateItems(files.items, path),
  ];
}

function validateItems(items: readonly core.KeyToPath[] = [], path: string): FieldError[] {
  return items.flatMap((item, i) => {
    const here = `${path}.items[${i}]`;
    return [
      ...requiredFieldErrors(item.key, `${here}.key`),
      ...(item.path ? validateFilePath(item.path, `${here}.path`) : [required(`${here}.path`)]),
      ...validateMode(item.mode, `${here}.mode`),
    ];
  });
}

/** Validates a file's path. Names that begin with two dots are reserved for the kubelet. */
function validateFilePath(file: string, path: string): FieldError[] {
  const errors = validateDescendingPath(file, path);
  if (!file.startsWith('..') || file.startsWith('../')) return errors;
  return [...errors, invalid(path, file, "must not start with '..'")];
}

/** As in Kubernetes, the paths of its errors lack the index of the file. */
function validateDownward({ items = [] }: { items?: core.DownwardAPIVolumeFile[] }, here: string): FieldError[] {
  return items.flatMap((file) => {
    const errors = file.path ? validateFilePath(file.path, `${here}.path`) : [required(`${here}.path`)];
    if (file.fieldRef !== undefined) {
      errors.push(...validateFieldRef(file.fieldRef, volumeFields, `${here}.fieldRef`));
      if (file.resourceFieldRef !== undefined) {
        errors.push(invalid(here, 'resource', 'fieldRef and resourceFieldRef can not be specified simultaneously'));
      }
    } else if (file.resourceFieldRef !== undefined) {
      errors.push(...validateResourceFieldRef(file.resourceFieldRef, true, `${here}.resourceFieldRef`));
    } else {
      errors.push(required(here, 'one of fieldRef and resourceFieldRef is required'));
    }
    return [...errors, ...validateMode(file.mode, `${here}.mode`)];
  });
}

function validateProjected(source: core.ProjectedVolumeSource, path: string): FieldError[] {
  const errors = validateMode(source.defaultMode, `${path}.defaultMode`);
  const usedPaths = new Set<string>();
  (source.sources ?? []).forEach((projection, i) => {
    errors.push(...validateProjection(projection, `${path}.sources[${i}]`, path));
    for (const [file, shown] of filesOf(projection)) {
      if (file && usedPaths.has(file)) errors.push(invalid(path, shown, 'conflicting duplicate paths'));
      usedPaths.add(file);
    }
  });
  return errors;
}

/** Returns the paths that must differ, each with what an error shows for it. Those of tokens are not among them. */
function filesOf({ secret, configMap, downwardAPI }: core.VolumeProjection): (readonly [string, string])[] {
  return [
    ...[secret, configMap].flatMap(
      (source) => source?.items?.map(({ path }) => [path, source.name ?? ''] as const) ?? [],
    ),
    ...(downwardAPI?.items ?? []).map(({ path }) => [path, path] as const),
  ];
}

function validateProjection(projection: core.VolumeProjection, path: string, volumePath: string): FieldError[] {
  const { secret, configMap, downwardAPI, serviceAccountToken } = projection;
  return [
    ...(secret ? validateFiles(secret.name, 'name', secret as FileSource, `${path}.secret`) : []),
    ...(configMap ? validateFiles(configMap.name, 'name', configMap as FileSource, `${path}.configMap`) : []),
    ...(downwardAPI ? validateDownward(downwardAPI, `${path}.downwardAPI`) : []),
    ...(serviceAccountToken ? validateToken(serviceAccountToken, `${path}.serviceAccountToken`, volumePath) : []),
    ...(Object.keys(projection).length > 1
      ? [forbidden(path, 'may not specify more than 1 volume type per source')]
      : []),
  ];
}

/** As in Kubernetes, an error in the path of the token is named as one of the volume. */
function validateToken(token: core.ServiceAccountTokenProjection, path: string, volumePath: string): FieldError[] {
  const seconds = token.expirationSeconds ?? 3600;
  const errors: FieldError[] = [];
  if (seconds < 600)
    errors.push(invalid(`${path}.expirationSeconds`, seconds, 'may not specify a duration less than 10 minutes'));
  if (seconds > 2 ** 32)
    errors.push(invalid(`${path}.expirationSeconds`, seconds, 'may not specify a duration larger than 2^32 seconds'));
  const here = `${volumePath}.path`;
  return [...errors, ...(token.path ? validateFilePath(token.path, here) : [required(here)])];
}
