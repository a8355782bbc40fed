/**
 * The subresource pods/ephemeralcontainers, which adds containers to a running pod for debugging. They cannot be
 * changed later.
 */

import { copyWith } from '../../../../copy-object.ts';
import { deepEqual } from '../../../../deep-equal.ts';
import type { Pod } from '../../../../objects.ts';
import { type FieldError, forbidden, quoted } from '../../../field-errors.ts';
import { withMeta } from '../../../meta.ts';
import { validateMetaUpdate } from '../../../validation/metadata.ts';
import { validateContainers } from './container-validation.ts';
import { isMirror } from './pod-facts.ts';
import { withSpecGeneration } from './pod-resize.ts';

/** Restores everything in a pod but its ephemeral containers. */
export function prepareEphemeral(pod: Pod, old: Pod): Pod {
  const { ephemeralContainers } = pod.spec;
  const { resourceVersion } = pod.metadata;
  const base = resourceVersion === old.metadata.resourceVersion ? old : withMeta(old, { resourceVersion });
  if (ephemeralContainers === undefined) return base;
  return withSpecGeneration(copyWith(base, { spec: copyWith(base.spec, { ephemeralContainers }) }), old);
}

/** Validates the added containers, and that no existing one has been changed or removed. */
export function validateEphemeral(pod: Pod, old: Pod): FieldError[] {
  if (isMirror(old)) {
    return [forbidden('', 'static pods do not support ephemeral containers')];
  }
  const path = 'spec.ephemeralContainers';
  const errors = [...validateMetaUpdate(pod.metadata, old.metadata), ...validateContainers(pod.spec, 'spec')];
  const now = new Map((pod.spec.ephemeralContainers ?? []).map((container) => [container.name, container]));
  for (const container of old.spec.ephemeralContainers ?? []) {
    const same = now.get(container.name);
    if (deepEqual(same, container)) continue;
    const start = `existing ephemeral containers ${quoted(container.name)} may not be`;
    const difference = `-\t${JSON.stringify(container)}\n+\t${JSON.stringify(same)}\n`;
    errors.push(forbidden(path, same === undefined ? `${start} removed\n` : `${start} changed\n${difference}`));
  }
  return errors;
}
