/** Makes the changes that set a field of an object, a workload or a container. */

import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { type DeployedWorkload, objectNameOf } from '../../story/application/play/workloads.ts';
import type { Change } from '../report/check-report.ts';

/** Formats a path as a manifest locates it: `spec.ports[0].port`. */
export function fieldOf(path: FieldPath): string {
  return path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);
}

/** Returns the change of a field. `null` removes it. */
export function setField(manifest: Manifest, title: string, path: FieldPath, value: unknown): Change {
  return { type: 'set', title, object: objectNameOf(manifest), path, value, position: manifest.locate(fieldOf(path)) };
}

/** Returns the change of a workload's field, in the object that has it. */
export function setInWorkload(workload: DeployedWorkload, title: string, path: FieldPath, value: unknown): Change {
  const object = (path[1] === 'template' && workload.templateObject) || workload.object;
  return { ...setField(workload.manifest, title, path, value), object };
}

/** Returns the change of a container's field; by default of the main container. */
export function setInContainer(
  workload: DeployedWorkload,
  title: string,
  path: FieldPath,
  value: unknown,
  container = workload.main,
): Change {
  const index = workload.pod.spec.containers.indexOf(container);
  return setInWorkload(workload, title, [...workload.podPath, 'containers', index, ...path], value);
}
