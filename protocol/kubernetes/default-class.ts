/** The choice of the default among StorageClasses or IngressClasses. */

import type { KubernetesObject } from '../objects.ts';

/** The annotations that mark a class as the default. */
const defaultAnnotations = {
  storage: ['storageclass.kubernetes.io/is-default-class', 'storageclass.beta.kubernetes.io/is-default-class'],
  ingress: ['ingressclass.kubernetes.io/is-default-class'],
} as const;

/** Returns the default class. If there are several, it is the newest, and of equally new ones the first by name. */
export function defaultClassOf(
  sort: keyof typeof defaultAnnotations,
  classes: Iterable<KubernetesObject>,
): string | undefined {
  const marked = [...classes]
    .map(({ metadata }) => metadata)
    .filter((metadata) => defaultAnnotations[sort].some((name) => metadata.annotations?.[name] === 'true'));
  const createdAt = (metadata: KubernetesObject['metadata']) => metadata.creationTimestamp ?? '';
  marked.sort((a, b) =>
    createdAt(a) === createdAt(b) ? (a.name < b.name ? -1 : 1) : createdAt(a) > createdAt(b) ? -1 : 1,
  );
  return marked[0]?.name;
}
