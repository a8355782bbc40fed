/** The containers of a pod, and which of them a command means when none is named. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import type { Pod } from '../../../protocol/objects.ts';

/** The annotation that names the most interesting container. */
const defaultKey = 'kubectl.kubernetes.io/default-container';

/** Returns all containers of a pod in the order in which `logs` shows them. */
export function containersOf({ spec }: Pod): core.Container[] {
  const { initContainers = [], containers, ephemeralContainers = [] } = spec;
  return [...initContainers, ...containers, ...(ephemeralContainers as core.Container[])];
}

/** Returns the container that is meant when none is named, and says so if there are others. */
export function defaultContainer(pod: Pod, warn: (line: string) => void): core.Container {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  const preferred = pod.metadata.annotations?.[defaultKey];
  const chosen = containersOf(pod).find(({ name }) => name === preferred);
  if (chosen !== undefined) return chosen;
  const first = containers[0]!;
  const names = [
    ...containers.map(({ name }) => name),
    ...ephemeralContainers.map(({ name }) => `${name} (ephem)`),
    ...initContainers.map(({ name }) => `${name} (init)`),
  ];
  if (names.length > 1) warn(`Defaulted container ${quoted(first.name)} out of: ${names.join(', ')}`);
  return first;
}
