/** The cluster as a place: the control plane above, then the nodes, then the Services. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import { useSize } from '../element-size.ts';
import { Headline } from '../headline/headline.tsx';
import { PageParts } from '../page-parts.tsx';
import { enlargedChart } from '../panel/chart-view.tsx';
import { titleOf } from '../panel/selection-details.tsx';
import { EnlargedStatechart } from '../panel/statechart.tsx';
import { nowMs, playhead, selection, shownSpeed, snapshotVersion } from '../viewer.ts';
import { ControlPlane } from './control-plane.tsx';
import { OtherFaults } from './fault-marks.tsx';
import { MessageLines } from './message-lines.ts';
import { NodeCards } from './node-cards.tsx';
import { NodeMap } from './node-map.tsx';
import { PodButtons } from './pod-buttons.tsx';
import { Services } from './services.tsx';

/** A card with names is at least this wide, in px. */
const cardWidthPx = 150;
/** Rows of cards that fit, and the cards that a narrow page shows one below the other. */
const cardRowsMax = 2;
const cardsMin = 12;

let lines: MessageLines | undefined;
const prefersStill = matchMedia('(prefers-reduced-motion: reduce)');

/** Draws the lines of a frame. */
export function drawLines(): void {
  lines?.draw(nowMs.value, shownSpeed(), prefersStill.matches);
}

/** Draws the stage. */
export function Stage() {
  snapshotVersion.value;
  const canvas = useRef<HTMLCanvasElement>(null);
  const [width] = useSize(canvas);
  useLayoutEffect(() => {
    if (canvas.current === null) return;
    lines ??= new MessageLines(canvas.current);
    lines.update(playhead.snapshot);
  });
  const { snapshot } = playhead;
  const nodes = snapshot.nodeNames.flatMap((name) => snapshot.nodes.get(name) ?? []);
  const perRow = Math.floor((width || innerWidth) / cardWidthPx);
  const hasCards = nodes.length <= Math.max(cardsMin, perRow * cardRowsMax);
  return (
    <section class="stage" aria-label="Cluster">
      <Headline />
      <PageParts place="stage" />
      {enlargedChart.value !== undefined && selection.value !== undefined && (
        <EnlargedStatechart of={titleOf(selection.value)} />
      )}
      <OtherFaults cards={hasCards ? nodes : []} />
      <div class="snapshot">
        <canvas ref={canvas} class="lines" />
        <ControlPlane />
        {hasCards ? <NodeCards nodes={nodes} /> : <NodeMap nodes={nodes} />}
        <Services />
        <WaitingPods />
      </div>
    </section>
  );
}

/** The pods that are listed. */
const podsShown = 12;

/**
 * Draws the pods that wait to be scheduled, if there are any. They stand below all others, so that nothing moves when
 * they come and go.
 */
function WaitingPods() {
  snapshotVersion.value;
  const pods = playhead.snapshot.podsOn('');
  if (pods.length === 0) return null;
  return (
    <section class="waiting-pods">
      <h3>Unscheduled</h3>
      <PodButtons pods={pods} most={podsShown} />
    </section>
  );
}
