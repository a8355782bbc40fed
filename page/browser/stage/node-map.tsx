/**
 * The nodes of a large cluster as a map. They stand by zone and rack, always in the same place, so that an outage is a
 * block and a rolling update a wave. Only nodes that have changed are drawn.
 */

import { useLayoutEffect, useRef } from 'preact/hooks';
import type { ShownNode } from '../../snapshot/cluster-change.ts';
import type { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import { colourOf } from '../colours.ts';
import { useSize } from '../element-size.ts';
import { playhead, select, selection, snapshotVersion } from '../viewer.ts';
import { byName, nameOfZone } from '../words.ts';
import { drawTile } from './node-tile.ts';

interface Tile {
  readonly x: number;
  readonly y: number;
}

/** Where each node stands. */
interface MapLayout {
  readonly size: number;
  readonly tiles: ReadonlyMap<string, Tile>;
}

/** The space between two nodes and between two zones, in px. */
const gap = 2;
const zoneGap = 12;

/** Draws the map, with the names of the zones above it. */
export function NodeMap({ nodes }: { nodes: readonly ShownNode[] }) {
  snapshotVersion.value;
  const zones = zonesOf(nodes);
  const canvas = useRef<HTMLCanvasElement>(null);
  const drawing = useRef<MapDrawing | undefined>(undefined);
  const size = useSize(canvas);
  useLayoutEffect(() => {
    if (canvas.current === null || size[0] === 0) return;
    drawing.current ??= new MapDrawing(canvas.current);
    const selected = selection.value?.is === 'node' ? selection.value.name : undefined;
    drawing.current.draw(playhead.snapshot, zones, size, selected);
  });
  const choose = (event: MouseEvent) => {
    const box = canvas.current!.getBoundingClientRect();
    const name = drawing.current?.nodeAt(event.clientX - box.x, event.clientY - box.y);
    if (name !== undefined) select({ is: 'node', name });
  };
  return (
    <div class="map">
      <div class="zones">
        {zones.map(([zone, those]) => (
          <section key={zone} data-place={`zone/${zone}`}>
            <h3>
              {zone === '' ? 'nodes' : nameOfZone(zone)} <span>{describeZone(those)}</span>
            </h3>
          </section>
        ))}
      </div>
      <canvas ref={canvas} role="img" aria-label={`${nodes.length} nodes`} onClick={choose} />
    </div>
  );
}

function describeZone(nodes: readonly ShownNode[]): string {
  const dark = nodes.filter(({ power }) => power !== 'on').length;
  return dark === 0 ? `${nodes.length} nodes` : `${dark} of ${nodes.length} nodes have no power`;
}

function zonesOf(nodes: readonly ShownNode[]): [zone: string, nodes: ShownNode[]][] {
  const zones = Map.groupBy(nodes, ({ zone }) => zone);
  return [...zones].sort(([a], [b]) => byName(a, b));
}

/** The picture on the canvas. */
class MapDrawing {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  #layout: MapLayout = { size: 0, tiles: new Map() };
  #layoutKey = '';
  #selected: string | undefined;

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas;
    this.#context = canvas.getContext('2d')!;
  }

  draw(
    snapshot: ClusterSnapshot,
    zones: readonly [string, readonly ShownNode[]][],
    [width, height]: readonly [number, number],
    selected: string | undefined,
  ): void {
    const theme = document.documentElement.dataset.theme ?? '';
    const key = [
      width,
      height,
      devicePixelRatio,
      theme,
      ...zones.map(([zone, { length }]) => `${zone} ${length}`),
    ].join();
    const isNew = key !== this.#layoutKey;
    if (isNew) {
      this.#layoutKey = key;
      this.#canvas.width = width * devicePixelRatio;
      this.#canvas.height = height * devicePixelRatio;
      this.#layout = layOut(zones, width, height);
    }
    this.#context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    const changed = isNew ? this.#layout.tiles.keys() : snapshot.changedNodes;
    for (const name of changed) this.#drawNode(snapshot, name, name === selected);
    if (this.#selected !== selected) {
      for (const name of [this.#selected, selected])
        if (name !== undefined) this.#drawNode(snapshot, name, name === selected);
      this.#selected = selected;
    }
    snapshot.changedNodes.clear();
  }

  nodeAt(x: number, y: number): string | undefined {
    const { size, tiles } = this.#layout;
    for (const [name, tile] of tiles) {
      if (x >= tile.x && x < tile.x + size && y >= tile.y && y < tile.y + size) return name;
    }
    return undefined;
  }

  #drawNode(snapshot: ClusterSnapshot, name: string, isSelected: boolean): void {
    const tile = this.#layout.tiles.get(name);
    const node = snapshot.nodes.get(name);
    if (tile === undefined) return;
    const context = this.#context;
    const { size } = this.#layout;
    context.clearRect(tile.x - 1, tile.y - 1, size + 2, size + 2);
    if (node === undefined) return;
    drawTile(context, { node, pods: snapshot.podsOn(name), use: snapshot.nodeUses.get(name) }, { ...tile, size });
    if (!isSelected) return;
    context.strokeStyle = colourOf('ink');
    context.lineWidth = 2;
    context.strokeRect(tile.x, tile.y, size, size);
  }
}

/** Gives each zone a column, and each node a tile as large as the room allows. */
function layOut(zones: readonly [string, readonly ShownNode[]][], width: number, height: number): MapLayout {
  const columnWidth = (width - zoneGap * (zones.length - 1)) / zones.length;
  const largest = Math.max(1, ...zones.map(([, nodes]) => nodes.length));
  let size = Math.floor(columnWidth);
  while (size > 3) {
    const perRow = Math.floor((columnWidth + gap) / (size + gap));
    if (perRow > 0 && Math.ceil(largest / perRow) * (size + gap) <= height) break;
    size--;
  }
  const perRow = Math.max(1, Math.floor((columnWidth + gap) / (size + gap)));
  const tiles = new Map<string, Tile>();
  for (const [column, [, nodes]] of zones.entries()) {
    // The nodes are in the order of their names already.
    const sorted = [...nodes].sort((a, b) => byName(a.rack, b.rack));
    for (const [i, { name }] of sorted.entries()) {
      const x = column * (columnWidth + zoneGap) + (i % perRow) * (size + gap);
      tiles.set(name, { x, y: Math.floor(i / perRow) * (size + gap) });
    }
  }
  return { size, tiles };
}
