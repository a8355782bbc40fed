/** Draws a graph of Services from plain data. It knows nothing of a run, so reports use it too. */

import type { ReadonlySignal } from '@preact/signals';
import { useMemo, useRef, useState } from 'preact/hooks';
import { useSize } from '../element-size.ts';
import { PodMark } from '../pod-mark.tsx';
import type { GraphData, GraphEdge, GraphNode } from './graph-elements.ts';
import { cardHeight, type GraphLayout, layOutGraph, type PlacedCard, type Point } from './graph-layout.ts';

interface ServiceGraphProps extends GraphData {
  /** What a screen reader calls the graph. */
  readonly label: string;
  readonly selected?: string | undefined;
  readonly onSelect?: (id: string) => void;
  /** How far the dots have moved along the lines, in px. Without it they stand still. */
  readonly travel?: ReadonlySignal<number>;
}

/** Draws the graph as wide as its parent. Pointing at a card, or selecting it, brings out its calls. */
export function ServiceGraph({ nodes, edges, chain = [], label, selected, onSelect, travel }: ServiceGraphProps) {
  const frame = useRef<HTMLDivElement>(null);
  const [widthPx] = useSize(frame);
  const [pointed, setPointed] = useState<string | undefined>(undefined);
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const drawn = edges.filter(({ from, to }) => from !== to && byId.has(from) && byId.has(to));
  const shape = JSON.stringify([nodes.map(({ id, name }) => [id, name]), drawn.map(({ from, to }) => [from, to])]);
  const layout = useMemo(() => {
    const remPx = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
    return widthPx === 0 ? undefined : layOutGraph(nodes, drawn, Math.floor((widthPx * 16) / remPx));
  }, [shape, widthPx]);
  const focus = [pointed, selected].find((id) => id !== undefined && byId.has(id));
  const isInChain = ({ from, to }: GraphEdge) => chain.some((id, i) => id === from && chain[i + 1] === to);
  const isFaint = (edge: GraphEdge) =>
    focus === undefined ? chain.length > 1 && !isInChain(edge) : edge.from !== focus && edge.to !== focus;
  return (
    <div class="graph">
      <div ref={frame}>
        {layout !== undefined && (
          <div class="graph-area" style={{ width: rem(layout.width), height: rem(layout.height) }}>
            <svg viewBox={`0 0 ${layout.width} ${layout.height}`} aria-hidden="true">
              <g stroke-dashoffset={travel ?? 0}>
                {drawn
                  .toSorted((a, b) => Number(a.state === 'failing') - Number(b.state === 'failing'))
                  .map((edge) => (
                    <Call
                      key={`${edge.from} ${edge.to}`}
                      edge={edge}
                      layout={layout}
                      look={isFaint(edge) ? 'faint' : isInChain(edge) ? 'in-chain' : ''}
                      title={`${byId.get(edge.from)!.name} → ${describeCall(edge, byId)}`}
                    />
                  ))}
              </g>
            </svg>
            <ul aria-label={label} onKeyDown={(event) => moveFocus(event, layout)}>
              {layout.cards.map((card) => (
                <li key={card.id} style={{ left: rem(card.x), top: rem(card.y), width: rem(card.width) }}>
                  <Card
                    node={byId.get(card.id)!}
                    calls={drawn.filter(({ from }) => from === card.id).map((edge) => describeCall(edge, byId))}
                    isSelected={onSelect && card.id === selected}
                    onSelect={onSelect}
                    onPoint={setPointed}
                  />
                </li>
              ))}
            </ul>
          </div>
        )}
      </div>
    </div>
  );
}

function rem(length: number): string {
  return `${length / 16}rem`;
}

function describeCall({ to, state, note }: GraphEdge, nodes: ReadonlyMap<string, GraphNode>): string {
  const about = note ?? (state === 'failing' ? 'failing' : undefined);
  return about === undefined ? nodes.get(to)!.name : `${nodes.get(to)!.name} (${about})`;
}

/** Requests move toward what is called. Failures move back, from a cross at the end of their line. */
function Call({ edge, layout, look, title }: { edge: GraphEdge; layout: GraphLayout; look: string; title: string }) {
  const { state, rate = 0, isWeak = false } = edge;
  const { isDownward } = layout;
  const points = layout.pointsOf(edge);
  const [x, y] = points.at(-1)!;
  const before = points.at(-2)!;
  const turn = isDownward ? (y > before[1] ? 90 : 270) : x > before[0] ? 0 : 180;
  const path = pathOf(state === 'failing' ? points.toReversed() : points, isDownward);
  const dotGap = rate < 3 ? 96 : rate < 30 ? 48 : 24;
  return (
    <g class={`call ${state} ${look} ${isWeak ? 'weak' : ''}`}>
      <title>{title}</title>
      <path class="way" d={path} />
      {rate > 0 && <path class="dots" d={path} stroke-dasharray={`0 ${state === 'failing' ? 24 : dotGap}`} />}
      <path
        class="end"
        transform={`translate(${x} ${y}) rotate(${turn})`}
        d={state === 'failing' ? 'M-12-4l8 8m0-8-8 8' : 'M-6-3.5-1 0-6 3.5'}
      />
    </g>
  );
}

function pathOf(points: readonly Point[], isDownward: boolean): string {
  const steps = points.map(([x, y], i) => {
    if (i === 0) return `M${x} ${y}`;
    const [fromX, fromY] = points[i - 1]!;
    const midX = (fromX + x) / 2;
    const midY = (fromY + y) / 2;
    return isDownward ? `C${fromX} ${midY} ${x} ${midY} ${x} ${y}` : `C${midX} ${fromY} ${midX} ${y} ${x} ${y}`;
  });
  return steps.join('');
}

interface CardProps {
  readonly node: GraphNode;
  readonly calls: readonly string[];
  readonly isSelected: boolean | undefined;
  readonly onSelect: ((id: string) => void) | undefined;
  readonly onPoint: (id: string | undefined) => void;
}

function Card({ node, calls, isSelected, onSelect, onPoint }: CardProps) {
  const { id, name, kind, state, pods, note } = node;
  const spoken = [
    name,
    { cause: 'cause of the failure', failing: 'failing', well: '', idle: '' }[state],
    pods && `${countReady(pods)} of ${pods.length} pods ready`,
    note,
    calls.length > 0 && `calls ${calls.join(', ')}`,
  ];
  return (
    <button
      type="button"
      class={`graph-card is-${kind} is-${state}`}
      data-id={id}
      title={name}
      aria-label={spoken.filter(Boolean).join('; ')}
      aria-pressed={isSelected}
      onClick={() => onSelect?.(id)}
      onPointerEnter={({ pointerType }) => pointerType === 'mouse' && onPoint(id)}
      onPointerLeave={() => onPoint(undefined)}
      onFocus={({ currentTarget }) => currentTarget.matches(':focus-visible') && onPoint(id)}
      onBlur={() => onPoint(undefined)}
    >
      {state === 'cause' && <mark>Cause</mark>}
      <b>{name}</b>
      <span>
        {pods !== undefined && <Pods pods={pods} />}
        <small>{note}</small>
      </span>
    </button>
  );
}

type GraphPods = NonNullable<GraphNode['pods']>;

function countReady(pods: GraphPods): number {
  return pods.filter(({ health }) => health === 'ready').length;
}

/** The pods that get a mark each. */
const marksMax = 3;

/** Draws a mark for each pod. Of more pods it draws one, in trouble if there is any, and says how many are ready. */
function Pods({ pods }: { pods: GraphPods }) {
  if (pods.length === 0) return <i>no pods</i>;
  const worst = pods.find(({ health, runs }) => health !== 'ready' || !runs) ?? pods[0]!;
  return (
    <i>
      {(pods.length > marksMax ? [worst] : pods).map(({ health, runs }, i) => (
        <PodMark key={i} health={health} runs={runs} />
      ))}
      {pods.length > marksMax && `${countReady(pods)}/${pods.length}`}
    </i>
  );
}

const directions: Readonly<Record<string, Point>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Goes to the nearest card in the direction of an arrow key. With Shift the key is left to the page. */
function moveFocus(event: KeyboardEvent, { cards }: GraphLayout): void {
  const direction = directions[event.key];
  const from = cards.find(({ id }) => id === (event.target as HTMLElement).dataset.id);
  if (direction === undefined || from === undefined || event.shiftKey || event.altKey) return;
  event.preventDefault();
  event.stopPropagation();
  const distanceOf = ({ x, y, width }: PlacedCard) => {
    const right = x + width / 2 - from.x - from.width / 2;
    const down = y - from.y;
    const ahead = right * direction[0] + down * direction[1];
    const aside = Math.abs(right * direction[1] + down * direction[0]);
    return ahead < cardHeight / 2 ? Number.POSITIVE_INFINITY : ahead + 3 * aside;
  };
  const distances = cards.map(distanceOf);
  const nearest = Math.min(...distances);
  const buttons = (event.currentTarget as HTMLElement).querySelectorAll('button');
  if (Number.isFinite(nearest)) buttons[distances.indexOf(nearest)]?.focus();
}
