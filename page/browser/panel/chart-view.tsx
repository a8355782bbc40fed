/** The drawing of a statechart, and of the stages of a sync or a request. */

import { signal } from '@preact/signals';
import {
  type ChartDrawing,
  type DrawnState,
  type DrawnTransition,
  smallChartStates,
} from '../../snapshot/chart-drawing.ts';
import { describeEvent, labelOf } from '../../snapshot/state-text.ts';
import type { EnlargedChart } from '../address-state.ts';
import { loadCharts } from '../run-source.ts';

/** The chart that is drawn over the stage: that of the selected actor, or of the sync or request that it works on. */
export const enlargedChart = signal<EnlargedChart | undefined>(undefined);

const drawings = signal<Readonly<Record<string, ChartDrawing>>>({});
let isLoading = false;

/** Returns the drawing of a kind of actor, or of a table of stages. The first call loads all of them. */
export function drawingOf(name: string): ChartDrawing | undefined {
  if (!isLoading) load();
  return drawings.value[name];
}

function load(): void {
  isLoading = true;
  loadCharts()
    .then((loaded) => {
      drawings.value = loaded;
    })
    .catch(() => {
      isLoading = false;
    });
}

/** Where an actor, a sync or a request is in its chart. */
export interface ChartPosition {
  /** The active states, with their parents. */
  readonly active: ReadonlySet<string>;
  /** Those that were active before the last transition. */
  readonly left: ReadonlySet<string>;
  /** What has triggered the last transition. */
  readonly event: string;
  /** Whether nothing is active any more. The last transition is still marked. */
  readonly isOver?: boolean;
  /** The states of the way until now, where it is known. */
  readonly passed?: ReadonlySet<string>;
}

/** A chart, and where it stands. */
export interface ShownChart {
  readonly title: string;
  readonly drawing: ChartDrawing;
  readonly position: ChartPosition;
}

interface ChartViewProps extends Omit<ShownChart, 'title'> {
  /** Whether all of it can be read; else it is as large as there is room. */
  readonly isFullSize?: boolean;
}

/** The size of a chart that is read from some distance. */
const fullScale = 1.15;

/** Draws a chart. The active states are filled, and the last transition stands out. */
export function ChartView({ drawing, position, isFullSize = false }: ChartViewProps) {
  const { active, event, isOver = false, passed } = position;
  const taken = takenTransitions(drawing, position);
  const parents = new Set(drawing.states.map(({ path }) => path.slice(0, Math.max(0, path.lastIndexOf('.')))));
  const { width, height } = drawing;
  return (
    <svg
      class="statechart"
      viewBox={`0 0 ${width} ${height}`}
      {...(isFullSize && { width: width * fullScale, height: height * fullScale })}
      role="img"
      aria-label={isOver ? 'no active state' : [...active].join(', ')}
    >
      <defs>
        <marker
          id="head"
          viewBox="0 0 8 8"
          refX="7"
          refY="4"
          markerWidth="7"
          markerHeight="7"
          orient="auto-start-reverse"
        >
          <path d="M0 1 8 4 0 7Z" />
        </marker>
      </defs>
      {drawing.states.map((state) => (
        <StateBox
          key={state.path}
          state={state}
          isActive={!isOver && active.has(state.path)}
          isParent={parents.has(state.path)}
          isPassed={passed?.has(state.path) === true}
        />
      ))}
      {drawing.transitions.map((transition) => {
        const { from, to } = transition;
        const wasTaken = taken.includes(transition);
        const kind = wasTaken ? 'taken' : active.has(from) && !isOver ? 'possible' : '';
        const label = wasTaken ? describeEvent(event) : labelOf(transition.events ?? []);
        return <Arrow key={`${from} ${to}`} transition={transition} kind={kind} label={label} />;
      })}
    </svg>
  );
}

/** Returns the arrows of the last transition. Of one that went on through transient states, it returns the first. */
function takenTransitions({ transitions }: ChartDrawing, { active, left, event }: ChartPosition): DrawnTransition[] {
  const direct = transitions.filter(({ from, to }) => left.has(from) && active.has(to) && !left.has(to));
  const exits = transitions.filter(
    ({ from, events }) => left.has(from) && !active.has(from) && events?.includes(event),
  );
  return direct.length === 0 && exits.length === 1 ? exits : direct;
}

/** The widest chart whose names can still be read in the panel, in px of the drawing. */
const readableWidthMax = 460;

/** Draws a whole chart in the panel. One that is too large to be read there is an overview, with its active states in words. */
export function PanelChart({ drawing, position }: Omit<ShownChart, 'title'>) {
  const { active, isOver = false } = position;
  const isWide = drawing.width > readableWidthMax;
  const isOverview = isWide && drawing.states.length > smallChartStates;
  const innermost = [...active].filter((path) => ![...active].some((other) => other.startsWith(`${path}.`)));
  return (
    <figure
      class={`panel-chart ${isOverview ? 'overview' : isWide ? 'scrolled' : ''}`}
      style={{ maxWidth: `${drawing.width / 16}rem`, '--width': drawing.width }}
    >
      <ChartView drawing={drawing} position={position} />
      {isOverview && !isOver && (
        <figcaption>
          {innermost.map((path) => (
            <span key={path}>{path.split('.').slice(-2).join(' › ')}</span>
          ))}
        </figcaption>
      )}
    </figure>
  );
}

function StateBox({
  state: { path, box, isInitial },
  isActive,
  isParent,
  isPassed,
}: {
  state: DrawnState;
  isActive: boolean;
  isParent: boolean;
  isPassed: boolean;
}) {
  const [x, y, width, height] = box;
  return (
    <g class={`state ${isActive ? 'active' : ''} ${isParent ? 'parent' : ''} ${isPassed ? 'passed' : ''}`}>
      <rect x={x} y={y} width={width} height={height} rx={isParent ? 8 : height / 2} />
      {isInitial && (
        <g class="initial">
          <circle cx={x - 6} cy={y - 7} r={3.5} />
          <path d={`M${x - 6} ${y - 7}L${x + 4} ${y + 3}`} marker-end="url(#head)" />
        </g>
      )}
      <text x={isParent ? x + 12 : x + width / 2} y={y + 17} text-anchor={isParent ? 'start' : 'middle'}>
        {path.slice(path.lastIndexOf('.') + 1)}
      </text>
    </g>
  );
}

interface ArrowProps {
  readonly transition: DrawnTransition;
  readonly kind: string;
  readonly label: string;
}

function Arrow({ transition, kind, label }: ArrowProps) {
  const labelAt = transition.label;
  const { guard } = transition;
  const isGuarded = guard !== undefined && (kind !== 'taken' || label === describeEvent(transition.events?.[0] ?? ''));
  return (
    <g class={`arrow ${kind}`}>
      <path d={`M${transition.points.map((point) => point.join(' ')).join('L')}`} marker-end="url(#head)" />
      {labelAt !== undefined && (
        <text x={labelAt[0]} y={labelAt[1] + (isGuarded ? -2 : 4)} text-anchor="middle">
          {label}
          {isGuarded && (
            <tspan x={labelAt[0]} dy={13}>
              [{guard}]
            </tspan>
          )}
        </text>
      )}
    </g>
  );
}
