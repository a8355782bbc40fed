/** Facts about a pod that many components ask for. */

import type { KubernetesObject } from '../../../../objects.ts';

/** Marks the mirror of a static pod, with the UID that the kubelet runs it with. */
export const mirrorKey = 'kubernetes.io/config.mirror';

/** Returns whether a pod is a mirror pod: it represents a static pod of a kubelet. */
export function isMirror({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[mirrorKey] !== undefined;
}

/** The status of a pod that is starting normally. */
export const startingStatus = /^(Pending|ContainerCreating|PodInitializing|SchedulingGated|Init:\d+\/\d+)$/;
