/** The subresource pods/resize, which changes the CPU and memory of a pod's containers. */

import type * as core from '../../../../api-types/core-v1.ts';
import { copyWith, ownField } from '../../../../copy-object.ts';
import { deepEqual } from '../../../../deep-equal.ts';
import type { Pod } from '../../../../objects.ts';
import { type FieldError, forbidden, invalid } from '../../../field-errors.ts';
import { withMeta } from '../../../meta.ts';
import { validateMetaUpdate } from '../../../validation/metadata.ts';
import { isMirror } from './pod-facts.ts';
import { qosClass } from './pod-resources.ts';
import { validatePodSpec } from './pod-spec-validation.ts';

const lists = ['containers', 'initContainers'] as const;

/** Restores everything in a pod but the resources of the pod and its containers. Validation refuses other containers. */
export function prepareResize(pod: Pod, old: Pod): Pod {
  const { resourceVersion } = pod.metadata;
  const base = resourceVersion === old.metadata.resourceVersion ? old : withMeta(old, { resourceVersion });
  const spec = copyWith(base.spec, { containers: resized(pod.spec.containers, old.spec.containers) });
  if (old.spec.initContainers !== undefined) {
    spec.initContainers = resized(pod.spec.initContainers ?? [], old.spec.initContainers);
  }
  if (pod.spec.resources !== undefined) spec.resources = pod.spec.resources;
  return withSpecGeneration(copyWith(base, { spec }), old);
}

function resized(containers: readonly core.Container[], old: readonly core.Container[]): core.Container[] {
  const isSame = containers.length === old.length && containers.every(({ name }, i) => name === old[i]?.name);
  if (!isSame) return [...containers];
  return old.map((container, i) => {
    const { resources, resizePolicy } = containers[i] ?? container;
    return {
      ...container,
      ...(resources !== undefined && { resources }),
      ...(resizePolicy !== undefined && { resizePolicy }),
    };
  });
}

/** Validates that only CPU and memory have changed, and that no request or limit has been removed. */
export function validateResize(pod: Pod, old: Pod): FieldError[] {
  if (isMirror(old)) return [forbidden('', 'static pods cannot be resized')];
  if (old.spec.os?.name === 'windows') return [forbidden('', 'windows pods cannot be resized')];
  const errors = [...validateMetaUpdate(pod.metadata, old.metadata), ...validatePodSpec(pod.spec, 'spec', true)];
  const quality = qosClass(pod);
  const before = qosClass(old);
  if (quality !== before) {
    errors.push(invalid('spec', quality, 'Pod QOS Class may not change as a result of resizing'));
  }
  errors.push(...validateAmounts(pod.spec, old.spec, 'spec.resources', 'pod-level '));
  for (const list of lists) {
    const now = pod.spec[list] ?? [];
    const then = old.spec[list] ?? [];
    const path = `spec.${list}`;
    if (now.length !== then.length)
      return [...errors, forbidden(path, `${list} may not be added or removed on resize`)];
    const renamed = now.flatMap(({ name }, i) =>
      name === then[i]?.name
        ? []
        : forbidden(`${path}[${i}].name`, `${list} may not be renamed or reordered on resize`),
    );
    if (renamed.length > 0) return [...errors, ...renamed];
    errors.push(...now.flatMap((one, i) => validateAmounts(one, then[i] ?? one, `${path}[${i}].resources`, '')));
  }
  return errors;
}

type Resourced = Pick<core.Container, 'resources'>;

function validateAmounts(owner: Resourced, old: Resourced, path: string, level: '' | 'pod-level '): FieldError[] {
  return (['requests', 'limits'] as const).flatMap((field) => {
    const now = owner.resources?.[field] ?? {};
    const before = old.resources?.[field] ?? {};
    const removed = Object.keys(before).some((name) => ownField(now, name) === undefined);
    const errors = removed ? [forbidden(`${path}.${field}`, `${level}resource ${field} cannot be removed`)] : [];
    const others = Object.keys({ ...now, ...before }).filter((name) => name !== 'cpu' && name !== 'memory');
    if (others.every((name) => ownField(now, name) === before[name])) return errors;
    return [...errors, forbidden('spec', `only cpu and memory resources are mutable${level && ' at pod-level'}`)];
  });
}

/** Returns the changed pod with the next generation, if its spec differs from the old one. */
export function withSpecGeneration(pod: Pod, old: Pod): Pod {
  if (deepEqual(pod.spec, old.spec)) return pod;
  return withMeta(pod, { generation: (old.metadata.generation ?? 0) + 1 });
}
