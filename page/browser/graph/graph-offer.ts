/** When the page offers the graph of Services. */

import { computed } from '@preact/signals';
import { partsOf, visitors } from '../../snapshot/service-calls.ts';
import type { PagePart } from '../page-part.ts';
import { track, trackVersion } from '../viewer.ts';

/** The calls of the run. It changes only when one is added. */
export const seenCalls = computed(() => {
  trackVersion.value;
  return track.calls;
});

/** Whether pods call other Services than their own. */
const hasInnerCalls = computed(() =>
  seenCalls.value.some(([caller, service]) => caller !== visitors && !partsOf(caller).includes(service)),
);

/** The graph as a part of the page, but for how it is loaded. */
export const graphOffer: Omit<PagePart, 'load'> = {
  place: 'stage',
  name: 'Graph',
  key: 'g',
  isOffered: () => hasInnerCalls.value,
  isOpenAtFirst: true,
};
