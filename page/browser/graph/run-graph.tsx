/** The graph of Services of the shown run, at the shown moment. */

import { computed } from '@preact/signals';
import { clauseOf } from '../../../protocol/reasons/cause-words.ts';
import { visitors } from '../../snapshot/service-calls.ts';
import type { PagePart } from '../page-part.ts';
import { nowMs, playhead, select, selection, shownMs, shownSpeed, snapshotVersion } from '../viewer.ts';
import { linksOf } from './call-traffic.ts';
import { graphOffer, seenCalls } from './graph-offer.ts';
import { graphAt } from './moment-graph.ts';
import { ServiceGraph } from './service-graph.tsx';

/** The graph as a part of a page that can load nothing later. */
export const graphPart: PagePart = { ...graphOffer, load: async () => RunGraph };

/** How fast the dots move, in px for a ms of the viewer. */
const dotSpeed = 0.03;
/** A length that is a multiple of every distance between dots. */
const dotPeriod = 96;
/** The places at which failures begin that are named. */
const startsMax = 2;

const links = computed(() => linksOf(seenCalls.value));
const travel = computed(() => -((nowMs.value / shownSpeed()) * dotSpeed) % dotPeriod);

/** Draws the graph, below a line that says where requests fail. */
export function RunGraph() {
  snapshotVersion.value;
  const { starts, summary, ...graph } = graphAt(links.value, playhead.snapshot, shownMs.value);
  const selected = selection.value;
  const selectNode = (id: string) => {
    // The visitors lead to the Service at which they enter.
    const key = id === visitors ? links.value.find(({ from }) => from === visitors)!.to : id;
    select({ is: 'service', key });
  };
  return (
    <section class="run-graph" aria-label="Graph of Services">
      <p>
        {starts.slice(0, startsMax).map(({ id, name, text, isUnreached }) => (
          <span key={id} class="start">
            <b class="wrong">{isUnreached ? `Calls do not reach ${name}:` : `Requests fail at ${name}:`}</b>{' '}
            {clauseOf({ text })}.{' '}
          </span>
        ))}
        {starts.length > startsMax && `They also fail at ${starts.length - startsMax} more. `}
        {summary}
      </p>
      <ServiceGraph
        {...graph}
        label="Services, callers first"
        selected={selected?.is === 'service' ? selected.key : undefined}
        onSelect={selectNode}
        travel={travel}
      />
    </section>
  );
}
