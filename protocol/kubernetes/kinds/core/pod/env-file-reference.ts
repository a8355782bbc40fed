/** The validation of environment variables that a container reads from a file of an emptyDir volume. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec } from '../../../../objects.ts';
import { type FieldError, invalid, notFound, required } from '../../../field-errors.ts';
import { dns1123Label, envVarName } from '../../../names.ts';
import { nameErrors } from '../../../validation/fields.ts';

/** Validates a reference to a key of a file. */
export function validateFileKeyRef(ref: core.FileKeySelector, path: string): FieldError[] {
  const { key, volumeName } = ref;
  const file = ref.path;
  const errors = key ? nameErrors(envVarName, key, `${path}.key`) : [required(`${path}.key`)];
  errors.push(
    ...(volumeName ? nameErrors(dns1123Label, volumeName, `${path}.volumeName`) : [required(`${path}.volumeName`)]),
  );
  if (!file) errors.push(required(`${path}.path`));
  else if (file.split('/').includes('..')) errors.push(invalid(`${path}.path`, file, "must not contain '..'"));
  return errors;
}

/** Checks that the variables of all containers refer to files of emptyDir volumes of their pod. */
export function validateFileVolumes(spec: PodSpec, path: string): FieldError[] {
  return (['initContainers', 'containers', 'ephemeralContainers'] as const).flatMap((list) =>
    (spec[list] ?? []).flatMap(({ env = [] }, i) =>
      env.flatMap(({ valueFrom }, j) => {
        if (valueFrom?.fileKeyRef === undefined) return [];
        const here = `${path}.${list}[${i}].env[${j}].valueFrom.fileKeyRef.volumeName`;
        return fileVolumeErrors(valueFrom.fileKeyRef, spec.volumes ?? [], here);
      }),
    ),
  );
}

function fileVolumeErrors(
  { volumeName }: core.FileKeySelector,
  volumes: readonly core.Volume[],
  path: string,
): FieldError[] {
  const volume = volumes.find(({ name }) => (name ?? '') === (volumeName ?? ''));
  if (volume === undefined) return [notFound(path, volumeName ?? '')];
  return volume.emptyDir ? [] : [invalid(path, volumeName ?? '', 'referenced volume must be of type emptyDir')];
}
