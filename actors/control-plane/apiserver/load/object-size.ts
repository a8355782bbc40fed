/** Sizes of objects in bytes, estimated from a few of them. */

import type { KubernetesObject } from '../../../../protocol/objects.ts';

/** How many objects are measured. */
const sampleSize = 8;

/** Returns the average size of objects as JSON; 0 for none. */
export function averageSize(objects: readonly KubernetesObject[]): number {
  if (objects.length === 0) return 0;
  const step = Math.max(1, Math.floor(objects.length / sampleSize));
  let sum = 0;
  let count = 0;
  for (let i = 0; i < objects.length && count < sampleSize; i += step, count++)
    sum += JSON.stringify(objects[i]).length;
  return sum / count;
}
