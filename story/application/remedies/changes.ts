/** Changes of manifests as plain data, and how to make those for an object, a workload or a container. */

import type { FieldPath } from '../../../cluster/manifests/field-values.ts';
import type { FilePosition, Manifest } from '../../../cluster/manifests/manifests.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ManifestName } from '../application.ts';
import { type DeployedWorkload, objectNameOf } from '../play/workloads.ts';

/** A change of the manifests. */
export type Change = FieldChange | NewObject;

interface ChangePlace {
  /** Set if no edit of the files was found that makes it. */
  readonly isAdvice?: true;
  /** In a chart: the values that were seen to make this change, and where they belong. */
  readonly values?: { readonly set: object; readonly position: FilePosition };
}

/** Sets a field of an object, and creates the maps on the way to it. `null` removes it. */
export interface FieldChange extends ChangePlace {
  readonly type: 'set';
  /** `a readiness probe` */
  readonly title: string;
  readonly object: ManifestName;
  /** Such as `['spec', 'template', 'spec', 'containers', 0, 'readinessProbe']`. */
  readonly path: readonly (string | number)[];
  readonly value: unknown;
  /** Of the field, or of the innermost one on the way to it. */
  readonly position: FilePosition;
}

/** Adds an object beside another one. */
export interface NewObject extends ChangePlace {
  readonly type: 'add';
  readonly title: string;
  /** The object that it belongs to, and where that is. */
  readonly object: ManifestName;
  readonly position: FilePosition;
  readonly value: KubernetesObject;
}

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
