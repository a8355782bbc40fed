/** The options of `kubectl delete`, and waiting until deleted objects are gone. */

import { objectKey } from '../../protocol/kubernetes/meta.ts';
import { findKind } from '../../protocol/kubernetes/resources.ts';
import type { DeleteOptions } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { KubectlError } from './kubectl-error.ts';
import type { Waits } from './pass-time.ts';
import type { KubectlVerbs } from './verbs.ts';

/** The options of `kubectl delete`. */
export interface DeletionOptions {
  /** As `--cascade`: what happens to the objects that this one owns; `background` by default. */
  readonly cascade?: 'background' | 'foreground' | 'orphan';
  /** As `--grace-period`; the object's own by default. */
  readonly gracePeriodSeconds?: number;
  /** As `--now`: a grace period of one second. */
  readonly now?: boolean;
  /** As `--force`: deletes at once, without waiting until the node reports that the pod has ended. */
  readonly force?: boolean;
  /** As `--wait`, but off by default: lets time pass until the object is gone. */
  readonly wait?: boolean;
  /** As `--timeout`, for `wait`; an hour by default. */
  readonly timeoutMs?: number;
}

const policies = { background: 'Background', foreground: 'Foreground', orphan: 'Orphan' } as const;

/** Converts kubectl's options into those of the API. */
export function deleteOptionsOf({ cascade = 'background', ...options }: DeletionOptions): DeleteOptions {
  const seconds = graceOf(options);
  return {
    propagationPolicy: policies[cascade],
    ...(seconds !== undefined && { gracePeriodSeconds: seconds }),
  };
}

/** Returns the grace period. Without `--force`, kubectl turns a period of 0 into one second. */
function graceOf({ gracePeriodSeconds, now = false, force = false }: DeletionOptions): number | undefined {
  if (force) return gracePeriodSeconds ?? 0;
  if (now) return 1;
  return gracePeriodSeconds === 0 ? 1 : gracePeriodSeconds;
}

const pollMs = 1_000;
const defaultTimeoutMs = 3_600_000;

/**
 * Waits until these objects are gone; one replaced by another of its name counts as gone.
 *
 * @throws KubectlError
 */
export function* untilGone(
  user: KubectlVerbs,
  objects: readonly KubernetesObject[],
  timeoutMs = defaultTimeoutMs,
): Waits<void> {
  const end = user.engine.now() + timeoutMs;
  let remaining = objects;
  for (;;) {
    remaining = remaining.filter((object) => user.find(object)?.metadata.uid === object.metadata.uid);
    const [first] = remaining;
    if (first === undefined) return;
    if (user.engine.now() >= end) {
      const resource = findKind(first.apiVersion, first.kind)?.resource ?? first.kind.toLowerCase();
      throw new KubectlError(`error: timed out waiting for the condition on ${resource}/${objectKey(first)}`);
    }
    yield pollMs;
  }
}
