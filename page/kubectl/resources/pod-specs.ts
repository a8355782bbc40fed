/** The pod specs inside workloads, and how to change one by a patch. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { threeWayPatch } from '../../../protocol/kubernetes/kubectl/three-way-patch.ts';
import { schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';

/** Where each kind has its pod spec. */
const places: Partial<Record<string, readonly string[]>> = {
  Pod: ['spec'],
  CronJob: ['spec', 'jobTemplate', 'spec', 'template', 'spec'],
  ...Object.fromEntries(
    ['DaemonSet', 'Deployment', 'Job', 'ReplicaSet', 'ReplicationController', 'StatefulSet'].map((kind) => [
      kind,
      ['spec', 'template', 'spec'],
    ]),
  ),
};

/** Returns an object with another pod spec. @throws CommandError for a kind that has none */
export function withPodSpec(object: JsonFields, change: (spec: JsonFields) => JsonFields): JsonFields {
  const place = places[object.kind];
  if (place === undefined) throw new CommandError('the object is not a pod or does not have a pod template');
  const changeAt = (value: JsonFields, [field, ...rest]: readonly string[]): JsonFields =>
    field === undefined ? change(value) : { ...value, [field]: changeAt(value[field], rest) };
  return changeAt(object, place);
}

/** Returns a pod spec whose containers were changed, also those that run first. */
export function withContainers(spec: JsonFields, change: (container: JsonFields) => JsonFields): JsonFields {
  const { containers, initContainers } = spec;
  return {
    ...spec,
    containers: containers.map(change),
    ...(initContainers && { initContainers: initContainers.map(change) }),
  };
}

/** Returns the strategic merge patch between two states of an object; empty where they are equal. */
export function patchBetween(before: JsonFields, after: JsonFields): JsonFields {
  return threeWayPatch(before, after, before, schemaOf(before.apiVersion, before.kind));
}
