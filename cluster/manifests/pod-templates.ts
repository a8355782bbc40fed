/** The pod templates of objects: a pod is its own template, and a CronJob has its template two levels down. */

import type { JsonObject } from '../../protocol/json-object.ts';
import type { KubernetesObject, PodSpec } from '../../protocol/objects.ts';

/** The template of a pod. */
export interface RecordedPodTemplate {
  readonly metadata?: KubernetesObject['metadata'];
  readonly spec: PodSpec;
}

/** The path from an object to its template, by kind. */
const templatePaths: Readonly<Record<string, readonly string[]>> = {
  Pod: [],
  ReplicationController: ['spec', 'template'],
  ReplicaSet: ['spec', 'template'],
  Deployment: ['spec', 'template'],
  StatefulSet: ['spec', 'template'],
  DaemonSet: ['spec', 'template'],
  Job: ['spec', 'template'],
  CronJob: ['spec', 'jobTemplate', 'spec', 'template'],
};

/** Returns an object's template; undefined for one that runs no pods, or whose template is invalid. */
export function templateOf(object: KubernetesObject): RecordedPodTemplate | undefined {
  const path = templatePaths[object.kind];
  let value: unknown = path && object;
  for (const field of path ?? []) value = (value as JsonObject | undefined)?.[field];
  return !Array.isArray((value as RecordedPodTemplate | undefined)?.spec?.containers)
    ? undefined
    : (value as RecordedPodTemplate);
}

/** Returns an object with the template fields that `change` returns. An object without a template stays as it is. */
export function changeTemplate<T extends KubernetesObject>(
  object: T,
  change: (template: RecordedPodTemplate) => object,
): T {
  const path = templatePaths[object.kind];
  const template = templateOf(object);
  if (path === undefined || template === undefined) return object;
  return changeAt(object as unknown as JsonObject, path, { ...template, ...change(template) }) as unknown as T;
}

function changeAt(object: JsonObject, [field, ...rest]: readonly string[], value: JsonObject): JsonObject {
  if (field === undefined) return value;
  return { ...object, [field]: changeAt(object[field] as JsonObject, rest, value) };
}
