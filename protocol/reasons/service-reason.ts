/** Why nothing can answer behind a Service. */

import { isReady } from '../kubernetes/conditions.ts';
import { matchesLabels, selectorFromLabels } from '../kubernetes/selectors/label-selectors.ts';
import type { Pod, Service } from '../objects.ts';
import { listWords } from '../text/lists.ts';
import type { Reason } from './reason.ts';

/** Explains a Service without a ready pod; undefined for all others. `pods` are those of its namespace. */
export function explainService({ spec }: Service, pods: readonly Pod[]): Reason | undefined {
  const { selector = {} } = spec;
  const labels = Object.entries(selector).map(([key, value]) => `${key}=${value}`);
  // Somebody else writes the addresses of a Service without a selector.
  if (labels.length === 0) return undefined;
  const matches = selectorFromLabels(selector);
  const own = pods.filter(({ metadata }) => matchesLabels(matches, metadata.labels));
  if (own.some((pod) => isReady(pod))) return undefined;
  if (own.length === 0)
    return { code: 'no-endpoints', text: `There is no pod with the labels ${listWords(labels, 3)}` };
  return {
    code: 'no-endpoints',
    text: own.length === 1 ? 'Its only pod is not ready' : `None of its ${own.length} pods is ready`,
  };
}
