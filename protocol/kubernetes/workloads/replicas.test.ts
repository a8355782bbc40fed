/** When a workload has its replicas, and what is said if it has not. */

import { expect, test } from 'vitest';
import { checkReplicas } from './replicas.ts';

test.each([
  [2, 2, true, 'has 2 of 2 replicas ready'],
  [2, 1, false, 'has 1 of 2 replicas ready'],
  [3, 1, false, 'has 1 of 2 replicas ready'],
  [3, 2, false, 'has 2 of 2 replicas ready, and 1 more that is not'],
  [4, 2, false, 'has 2 of 2 replicas ready, and 2 more that are not'],
])('of a workload that wants 2 pods and has %d, %d are ready', (replicas, readyReplicas, holds, seen) => {
  const workload = { metadata: { name: 'web' }, spec: { replicas: 2 }, status: { replicas, readyReplicas } };
  expect(checkReplicas(workload as Parameters<typeof checkReplicas>[0])).toEqual({ holds, seen });
});
