/** The mark of a pod: its shape says what the API says, and a filled one really runs. */

import type { ShownPod } from '../snapshot/cluster-change.ts';

/** The colour of a pod's health, as a class. */
export const healthClasses = {
  ready: 'well',
  starting: 'waiting',
  'not ready': 'wrong',
  ending: 'idle',
  completed: 'idle',
} as const;

/** Draws a pod as a square, a circle or a diamond. */
export function PodMark({ health, runs }: Pick<ShownPod, 'health' | 'runs'>) {
  return (
    <svg class={`mark ${healthClasses[health]}`} viewBox="0 0 16 16" aria-hidden="true">
      {health === 'starting' ? (
        <circle cx="8" cy="8" r="6.5" />
      ) : health === 'not ready' ? (
        <path d="M8 .8 15.2 8 8 15.2.8 8Z" />
      ) : (
        <rect x="1.5" y="1.5" width="13" height="13" rx="3" />
      )}
      {runs && <rect class="inner" x="5" y="5" width="6" height="6" rx="1" />}
    </svg>
  );
}

/** Describes a pod for a screen reader. */
export function describePod({ name, health, status, runs }: ShownPod): string {
  const truth = runs ? '' : ', nothing running';
  return `${name}, ${status === 'Running' ? health : status}${truth}`;
}
