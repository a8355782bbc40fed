/** The statechart of the selected actor, in the panel or over the stage. */

import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { hollowNodeKind } from '../../../protocol/hollow-nodes.ts';
import { endEvent, type ShownComponent } from '../../snapshot/page-messages.ts';
import { activePaths } from '../../snapshot/state-text.ts';
import { addonAt } from '../shown-addons.ts';
import { actorReport, shownMs } from '../viewer.ts';
import { chartOfActivity } from './activities.tsx';
import { describeActor } from './actor-names.ts';
import { ChartView, drawingOf, enlargedChart, PanelChart, type ShownChart } from './chart-view.tsx';

/** Whether an enlarged chart is as large as it must be to be read. */
const isFullSized = signal(true);

/** Returns the chart of the actor whose events are shown; undefined before they are known. */
function chartOfActor(): ShownChart | undefined {
  const { address, events = [] } = actorReport.value ?? {};
  if (address === undefined) return undefined;
  const { name } = describeActor(address);
  const past = events.filter(({ is, atMs }) => is === 'transition' && atMs <= shownMs.value);
  const isOver = past.at(-1)?.event === endEvent;
  const last = past.at(isOver ? -2 : -1);
  const before = isOver ? undefined : past.at(-2);
  const drawing = drawingOfActor(
    address,
    events.map(({ state }) => state),
  );
  if (drawing === undefined || last === undefined) return undefined;
  const position = { active: activePaths(last.state), left: activePaths(before?.state), event: last.event, isOver };
  return { title: name, drawing, position };
}

/** Returns the drawing of the actor at an address, which has been in some states. */
export function drawingOfActor(address: string, states: readonly unknown[]) {
  const { kind } = describeActor(address);
  // A hollow node has the address of a kubelet, and no container runtime.
  if (kind === 'kubelet' && states.some((state) => state instanceof Object && !('runtime' in state)))
    return drawingOf(hollowNodeKind);
  const addon = addonAt(address);
  const isOfAddon = addon !== undefined && (addon.child === '' || kind === '');
  return isOfAddon ? drawingOfAddon(addon, states) : drawingOf(kind);
}

/** An address does not tell the kind of a child. Its chart is the only one that has all the states it was in. */
function drawingOfAddon(
  { charts: [own, ...others], child }: ShownComponent & { child: string },
  states: readonly unknown[],
) {
  if (child === '') return own ?? undefined;
  const paths = states.flatMap((state) => [...activePaths(state)]);
  const [first, second] = others.filter((one) =>
    paths.every((path) => one?.states.some((state) => state.path === path)),
  );
  return second === undefined ? (first ?? undefined) : undefined;
}

/** Draws the chart in the panel, with a button to enlarge it. */
export function StatechartSection() {
  const chart = chartOfActor();
  if (chart === undefined) return null;
  return (
    <section>
      <h3>
        Statechart{' '}
        <button type="button" class="link" onClick={() => (enlargedChart.value = 'actor')}>
          Enlarge
        </button>
      </h3>
      {chart.position.isOver && <p class="wrong">It is not running, so no state is active.</p>}
      <PanelChart {...chart} />
    </section>
  );
}

/** Draws the enlarged chart over the stage; the time stays below. */
export function EnlargedStatechart({ of }: { of: string }) {
  const shown = (enlargedChart.value === 'activity' ? chartOfActivity() : undefined) ?? chartOfActor();
  const chart = useRef<HTMLDivElement>(null);
  // A large chart opens where the actor is.
  useEffect(() => {
    const state = chart.current?.querySelector('.taken, .active:not(.parent)');
    state?.scrollIntoView({ block: 'center', inline: 'center' });
  }, [shown?.drawing, isFullSized.value]);
  if (shown === undefined) return null;
  const title = shown.title === of ? of : `${of}: ${shown.title}`;
  const isFullSize = isFullSized.value;
  return (
    <section class="enlarged" aria-label={`Statechart of ${title}`}>
      <header>
        <h2>{title}</h2>
        <button type="button" aria-pressed={!isFullSize} onClick={() => (isFullSized.value = !isFullSize)}>
          Fit to screen
        </button>
        <button type="button" onClick={() => (enlargedChart.value = undefined)}>
          Close
        </button>
      </header>
      <div class={isFullSize ? 'full-size' : ''} ref={chart}>
        <ChartView {...shown} isFullSize={isFullSize} />
      </div>
    </section>
  );
}
