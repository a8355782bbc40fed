/** The validation of a container's volume mounts and block devices. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec } from '../../../../objects.ts';
import { type FieldError, forbidden, invalid, notFound, notSupported, required } from '../../../field-errors.ts';

/** Validates the mounts of a container against the volumes of its pod. */
export function validateVolumeMounts(container: core.Container, spec: PodSpec, path: string): FieldError[] {
  const usedPaths = new Set<string>();
  const devices = pathsByName(container.volumeDevices, 'devicePath');
  return (container.volumeMounts ?? []).flatMap((mount, i) => {
    const here = `${path}[${i}]`;
    const errors: FieldError[] = [];
    const { name = '', mountPath = '' } = mount as Partial<core.VolumeMount>;
    if (name === '') errors.push(required(`${here}.name`));
    if (!hasVolume(spec, name)) errors.push(notFound(`${here}.name`, name));
    if (mountPath === '') errors.push(required(`${here}.mountPath`));
    if (usedPaths.has(mountPath)) errors.push(invalid(`${here}.mountPath`, mountPath, 'must be unique'));
    usedPaths.add(mountPath);
    errors.push(...clashes(devices, name, mountPath, 'volumeDevices', here, 'mountPath'));
    // As in Kubernetes, the paths of these errors lack the list index.
    if (mount.subPath) errors.push(...validateDescendingPath(mount.subPath, `${path}.subPath`));
    if (mount.subPathExpr) errors.push(...validateSubPathExpr(mount, here, path));
    errors.push(...validatePropagation(mount, container, `${path}.mountPropagation`));
    return [...errors, ...validateRecursiveReadOnly(mount, `${path}.recursiveReadOnly`)];
  });
}

/** Returns the paths of mounts or devices by the names of their volumes. The last one with a name counts. */
function pathsByName<Field extends 'mountPath' | 'devicePath'>(
  list: readonly ({ name: string } & Record<Field, string>)[] | undefined,
  field: Field,
): ReadonlyMap<string, string> {
  return new Map((list ?? []).map((one) => [one.name ?? '', one[field] ?? '']));
}

/** A volume may not be both a folder and a device of the same container, and each path is only one of them. */
function clashes(
  others: ReadonlyMap<string, string>,
  name: string,
  file: string,
  list: 'volumeMounts' | 'volumeDevices',
  path: string,
  pathField: string,
): FieldError[] {
  const errors = others.has(name) ? [invalid(`${path}.name`, name, `must not already exist in ${list}`)] : [];
  if (![...others.values()].includes(file)) return errors;
  return [...errors, invalid(`${path}.${pathField}`, file, `must not already exist as a path in ${list}`)];
}

function validateSubPathExpr(mount: core.VolumeMount, here: string, path: string): FieldError[] {
  const both = invalid(`${here}.subPathExpr`, mount.subPathExpr, 'subPathExpr and subPath are mutually exclusive');
  const errors = mount.subPath ? [both] : [];
  return [...errors, ...validateDescendingPath(mount.subPathExpr ?? '', `${path}.subPathExpr`)];
}

const propagations = ['Bidirectional', 'HostToContainer', 'None'];

function validatePropagation(mount: core.VolumeMount, container: core.Container, path: string): FieldError[] {
  const mode = mount.mountPropagation;
  if (mode === undefined) return [];
  if (!propagations.includes(mode)) return [notSupported(path, mode, propagations)];
  if (mode !== 'Bidirectional' || container.securityContext?.privileged === true) return [];
  return [forbidden(path, 'Bidirectional mount propagation is available only to privileged containers')];
}

const recursiveModes = ['Disabled', 'Enabled', 'IfPossible'];

function validateRecursiveReadOnly(mount: core.VolumeMount, path: string): FieldError[] {
  const { recursiveReadOnly, mountPropagation = 'None', readOnly } = mount;
  if (recursiveReadOnly === undefined || recursiveReadOnly === 'Disabled') return [];
  if (!recursiveModes.includes(recursiveReadOnly)) return [notSupported(path, recursiveReadOnly, recursiveModes)];
  const errors = readOnly === true ? [] : [forbidden(path, 'may only be specified when readOnly is true')];
  if (mountPropagation === 'None') return errors;
  return [...errors, forbidden(path, 'may only be specified when mountPropagation is None or not specified')];
}

/** Validates the block devices of a container. */
export function validateVolumeDevices(container: core.Container, spec: PodSpec, path: string): FieldError[] {
  const names = new Set<string>();
  const paths = new Set<string>();
  const mounts = pathsByName(container.volumeMounts, 'mountPath');
  return (container.volumeDevices ?? []).flatMap((device, i) => {
    const here = `${path}[${i}]`;
    const errors: FieldError[] = [];
    const { name = '', devicePath = '' } = device as Partial<core.VolumeDevice>;
    const volume = spec.volumes?.find((one) => one.name === name);
    if (name === '') errors.push(required(`${here}.name`));
    else if (names.has(name)) errors.push(invalid(`${here}.name`, name, 'must be unique'));
    names.add(name);
    if (volume === undefined) errors.push(notFound(`${here}.name`, name));
    else if (volume.persistentVolumeClaim === undefined && volume.ephemeral === undefined) {
      const detail = 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode';
      errors.push(invalid(`${here}.name`, name, detail));
    }
    if (devicePath === '') errors.push(required(`${here}.devicePath`));
    if (paths.has(devicePath)) errors.push(invalid(`${here}.devicePath`, devicePath, 'must be unique'));
    if (hasParentReference(devicePath)) {
      errors.push(invalid(`${here}.devicePath`, devicePath, "can not contain backsteps ('..')"));
    } else paths.add(devicePath);
    return [...errors, ...clashes(mounts, name, devicePath, 'volumeMounts', here, 'devicePath')];
  });
}

function hasVolume(spec: PodSpec, name: string): boolean {
  return spec.volumes?.some((volume) => volume.name === name) === true;
}

function hasParentReference(path: string): boolean {
  return path.split('/').includes('..');
}

/** Validates a relative path that may not contain `..`. */
export function validateDescendingPath(path: string, field: string): FieldError[] {
  const errors = path.startsWith('/') ? [invalid(field, path, 'must be a relative path')] : [];
  return hasParentReference(path) ? [...errors, invalid(field, path, "must not contain '..'")] : errors;
}
