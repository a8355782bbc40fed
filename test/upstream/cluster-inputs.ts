/** Parts of random clusters: times, conditions and pods. */

import * as fc from 'fast-check';

/** Returns the time so many seconds before the epoch of tests, which is now. */
export function timeBefore(seconds: number): string {
  return new Date(Date.UTC(2026, 0, 1) - seconds * 1000).toISOString().replace('.000', '');
}

/** A time before now. None is at a limit that the next second crosses. */
export const past = fc.integer({ min: 0, max: 90 }).map((tens) => timeBefore(tens * 10 + 5));

/** A number, or a percentage. */
export const portion = fc.oneof(
  fc.integer({ min: 0, max: 30 }),
  fc.integer({ min: 0, max: 100 }).map((percent) => `${percent}%`),
);

/** Returns the reference to a controller. Its uid is its kind and name. */
export function controlledBy(apiVersion: string, kind: string, name = 'web'): object {
  return { apiVersion, kind, name, uid: `${kind}-${name}`, controller: true, blockOwnerDeletion: true };
}

/** Usually a value, and rarely another one. */
export function rarely<T>(value: T, other: T): fc.Arbitrary<T> {
  return fc.constantFrom(value, value, value, value, value, other);
}

/** The part of a pod that all controllers look at. */
export interface PodState {
  phase: string;
  isReady: boolean;
  readyTens: number;
  node: string;
  restarts: number;
  cost: string | undefined;
  isDeleting: boolean;
}

export const podState: fc.Arbitrary<PodState> = fc.record({
  phase: fc.constantFrom('Running', 'Running', 'Running', 'Running', 'Pending', 'Failed', 'Succeeded'),
  isReady: fc.constantFrom(true, true, false),
  readyTens: fc.nat(90),
  node: fc.constantFrom('a', 'b', 'c', ''),
  restarts: fc.constantFrom(0, 0, 0, 1, 5),
  cost: fc.constantFrom(undefined, undefined, '10', '-5', '+3', 'much'),
  isDeleting: rarely(false, true),
});

/** Makes a pod that was created `age` seconds ago. Its uid is its name. */
export function makePod(name: string, state: PodState, age: number, metadata: object, spec: object = {}): object {
  const { phase, isReady, readyTens, node, restarts, cost, isDeleting } = state;
  const conditions = [
    { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: timeBefore(readyTens * 10 + 5) },
  ];
  const container = { name: 'web', image: 'web:1' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'default',
      uid: name,
      creationTimestamp: timeBefore(age),
      labels: { app: 'web' },
      ...(cost !== undefined && { annotations: { 'controller.kubernetes.io/pod-deletion-cost': cost } }),
      ...(isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
      ...metadata,
    },
    spec: { ...(node !== '' && { nodeName: node }), containers: [container], ...spec },
    status: {
      phase,
      conditions,
      containerStatuses: [{ ...container, imageID: '', ready: isReady, restartCount: restarts }],
    },
  };
}
