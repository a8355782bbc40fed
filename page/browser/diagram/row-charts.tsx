/** The statechart of a row's receiver, if the row changes its state. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import type { ActorTransition, RowDetails } from '../../snapshot/diagram-requests.ts';
import { activePaths, describeState } from '../../snapshot/state-text.ts';
import { useSize } from '../element-size.ts';
import { ChartView, enlargedChart } from '../panel/chart-view.tsx';
import { drawingOfActor } from '../panel/statechart.tsx';
import { nameOfLane } from './diagram-words.ts';

/** Draws the chart, in the panel or over the diagram. */
export function RowCharts({ details: { transition, name } }: { details: RowDetails }) {
  if (transition === undefined) return null;
  const isEnlarged = enlargedChart.value !== undefined;
  return (
    <section class="row-charts" data-enlarged={isEnlarged}>
      <h3>
        Statechart after {name}{' '}
        <button type="button" class="link" onClick={() => (enlargedChart.value = isEnlarged ? undefined : 'actor')}>
          {isEnlarged ? 'Shrink' : 'Enlarge'}
        </button>
      </h3>
      <ActorChart transition={transition} event={name} />
    </section>
  );
}

/** A chart keeps a size at which it can be read, and scrolls to where the actor is. */
function ActorChart({ transition, event }: { transition: ActorTransition; event: string }) {
  const { actor, before, after } = transition;
  const drawing = drawingOfActor(actor.address, [before, after]);
  const box = useRef<HTMLDivElement>(null);
  const [width] = useSize(box);
  useLayoutEffect(() => centerOnState(box.current!), [transition, drawing, width]);
  const position = { active: activePaths(after), left: activePaths(before), event };
  return (
    <figure>
      <figcaption>
        <b>{nameOfLane(actor)}</b> {describeStep(transition)}
      </figcaption>
      <div ref={box} style={{ '--width': drawing?.width }}>
        {drawing !== undefined && <ChartView drawing={drawing} position={position} />}
      </div>
    </figure>
  );
}

function describeStep({ before, after }: ActorTransition): string {
  if (before === undefined) return `is in ${describeState(after)}`;
  return `goes from ${describeState(before, after)} to ${describeState(after, before)}`;
}

function centerOnState(box: HTMLElement): void {
  const target =
    box.querySelector('.taken text') ?? box.querySelector('.taken') ?? box.querySelector('.active:not(.parent)');
  if (target === null) return;
  const outer = box.getBoundingClientRect();
  const inner = target.getBoundingClientRect();
  box.scrollBy(
    inner.x - outer.x + (inner.width - outer.width) / 2,
    inner.y - outer.y + (inner.height - outer.height) / 2,
  );
}
