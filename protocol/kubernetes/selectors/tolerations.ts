/** The taints that a pod tolerates. */

import type { Taint, Toleration } from '../../objects.ts';

/** Returns whether a taint keeps pods away, and not only lowers the score of its node. */
export function isHardTaint({ effect }: Taint): boolean {
  return effect !== 'PreferNoSchedule';
}

/** Returns whether a toleration matches a taint. */
export function toleratesTaint(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect && toleration.effect !== taint.effect) return false;
  if (toleration.key && toleration.key !== taint.key) return false;
  if (toleration.operator === 'Exists') return true;
  return (toleration.value ?? '') === (taint.value ?? '');
}

/** Returns the first taint that no toleration matches. */
export function findUntoleratedTaint(
  taints: readonly Taint[],
  tolerations: readonly Toleration[] | undefined,
): Taint | undefined {
  for (const taint of taints) if (!tolerations?.some((toleration) => toleratesTaint(toleration, taint))) return taint;
  return undefined;
}
