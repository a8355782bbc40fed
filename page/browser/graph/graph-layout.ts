/**
 * Places the cards and lines of a graph: from left to right where that fits, else from top to bottom. The places follow
 * from the names, the links and the width alone, so nothing moves when a state changes. All lengths are px at a font
 * size of 16 px.
 */

import { type Layers, type Link, layersOf, meanOf, type Slot } from './graph-layers.ts';

export type Point = readonly [x: number, y: number];

/** The place of a card. */
export interface PlacedCard {
  readonly id: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** The places of a graph. */
export interface GraphLayout {
  readonly width: number;
  readonly height: number;
  readonly isDownward: boolean;
  /** In reading order: layer by layer. */
  readonly cards: readonly PlacedCard[];
  /** Returns the points of a link, from the caller to the called. Its line bends between each two, and no card is in its way. */
  pointsOf(link: Link): readonly Point[];
}

export const cardHeight = 46;
const cardWidthMin = 112;
const cardWidthMax = 240;
// The width of a narrow, a usual and a wide letter of a name, and of what is around the name.
const narrowLetter = 4.8;
const usualLetter = 7.6;
const wideLetter = 12;
const cardPadding = 22;
/** The smallest gap between layers that go from left to right. */
const columnGapMin = 30;
const columnGapMax = 130;
/** The gap between layers that go from top to bottom. */
const rowGap = 40;
/** The gap between the cards of a layer. */
const cardGap = 12;
/** The gap beside a lane. */
const laneGap = 8;
const rounds = 12;

interface NamedNode {
  readonly id: string;
  readonly name: string;
}

/** Lays out a graph in a width. Links to unknown nodes, and from a node to itself, must have been left out. */
export function layOutGraph(nodes: readonly NamedNode[], links: readonly Link[], width: number): GraphLayout {
  const ids = nodes.map(({ id }) => id);
  const widths = new Map(nodes.map(({ id, name }) => [id, widthOf(name)]));
  const sorted = links.toSorted(
    (a, b) => ids.indexOf(a.to) - ids.indexOf(b.to) || ids.indexOf(a.from) - ids.indexOf(b.from),
  );
  return (
    inColumns(layersOf(ids, sorted, Number.POSITIVE_INFINITY), widths, width) ?? inRows(ids, sorted, widths, width)
  );
}

function widthOf(name: string): number {
  const letters = [...name].map((sign) =>
    /[-/.fijlrt]/.test(sign) ? narrowLetter : /[mw]/.test(sign) ? wideLetter : usualLetter,
  );
  return Math.min(cardWidthMax, Math.max(cardWidthMin, Math.ceil(sumOf(letters) + cardPadding)));
}

function inColumns(graph: Layers, widths: ReadonlyMap<string, number>, width: number): GraphLayout | undefined {
  const columns = graph.layers.map((layer) =>
    Math.max(0, ...layer.map((slot) => (slot.isLane ? 0 : widths.get(slot.id)!))),
  );
  const gap = Math.min(columnGapMax, (width - sumOf(columns)) / Math.max(1, columns.length - 1));
  if (gap < columnGapMin) return undefined;
  const sizeOf = ({ isLane }: Slot) => (isLane ? 0 : cardHeight);
  const height = Math.max(0, ...graph.layers.map((layer) => lengthOf(layer, sizeOf)));
  align(graph.layers, sizeOf, height);
  const spans = spansOf(graph, columns, gap);
  const cards = cardsOf(graph, (slot) => {
    const [start, end] = spans.get(slot)!;
    return { x: start, y: slot.at - cardHeight / 2, width: end - start };
  });
  const pointsOf = (link: Link) => wayOf(graph, link, spans);
  return { width: sumOf(columns) + gap * Math.max(0, columns.length - 1), height, isDownward: false, cards, pointsOf };
}

function inRows(ids: readonly string[], links: readonly Link[], widths: ReadonlyMap<string, number>, width: number) {
  const fits = (layer: readonly Slot[]) => lengthOf(layer, ({ id, isLane }) => (isLane ? 0 : widths.get(id)!)) <= width;
  let cardsMax = Math.max(2, Math.floor(width / (cardWidthMin + cardGap)));
  let graph = layersOf(ids, links, cardsMax);
  while (cardsMax > 2 && !graph.layers.every(fits)) graph = layersOf(ids, links, --cardsMax);
  const sizes = new Map<Slot, number>();
  for (const layer of graph.layers) {
    // Where not even two cards fit, the wider one gives way.
    const cards = layer.filter(({ isLane }) => !isLane).sort((a, b) => widths.get(a.id)! - widths.get(b.id)!);
    let room = Math.max(width - lengthOf(layer, () => 0), cards.length * cardWidthMin * 0.9);
    for (const [i, slot] of cards.entries()) {
      sizes.set(slot, Math.min(widths.get(slot.id)!, room / (cards.length - i)));
      room -= sizes.get(slot)!;
    }
  }
  const sizeOf = (slot: Slot) => sizes.get(slot) ?? 0;
  const length = Math.max(width, ...graph.layers.map((layer) => lengthOf(layer, sizeOf)));
  align(graph.layers, sizeOf, length);
  const rows = graph.layers.map(() => cardHeight);
  const spans = spansOf(graph, rows, rowGap);
  const cards = cardsOf(graph, (slot) => ({
    x: slot.at - sizeOf(slot) / 2,
    y: spans.get(slot)![0],
    width: sizeOf(slot),
  }));
  const pointsOf = (link: Link) => wayOf(graph, link, spans).map(([along, across]): Point => [across, along]);
  return { width: length, height: rows.length * (cardHeight + rowGap) - rowGap, isDownward: true, cards, pointsOf };
}

type Spans = ReadonlyMap<Slot, readonly [start: number, end: number]>;

/** Returns where the layer of each slot begins and ends. */
function spansOf({ layers }: Layers, sizes: readonly number[], gap: number): Spans {
  return new Map(
    layers.flatMap((layer, i) => {
      const start = sumOf(sizes.slice(0, i)) + i * gap;
      return layer.map((slot) => [slot, [start, start + sizes[i]!]] as const);
    }),
  );
}

function cardsOf({ layers }: Layers, placeOf: (slot: Slot) => Omit<PlacedCard, 'id'>): PlacedCard[] {
  return layers.flat().flatMap((slot) => (slot.isLane ? [] : [{ id: slot.id, ...placeOf(slot) }]));
}

/** Returns the points of a link, each along the layers and across them. */
function wayOf(graph: Layers, link: Link, spans: Spans): Point[] {
  const way = graph.wayOf(link);
  const points = way.flatMap((slot) => spans.get(slot)!.map((along): Point => [along, slot.at])).slice(1, -1);
  // A call that points backward runs beside the one that it answers.
  return way[0]!.id === link.from ? points : points.reverse().map(([along, across]) => [along, across + laneGap / 2]);
}

/** Returns the least distance of each slot's middle from the beginning of its layer. */
function offsetsOf(layer: readonly Slot[], sizeOf: (slot: Slot) => number): number[] {
  let end = 0;
  return layer.map((slot, i) => {
    const gap = i === 0 ? 0 : slot.isLane || layer[i - 1]!.isLane ? laneGap : cardGap;
    end += gap + sizeOf(slot);
    return end - sizeOf(slot) / 2;
  });
}

function lengthOf(layer: readonly Slot[], sizeOf: (slot: Slot) => number): number {
  return offsetsOf(layer, sizeOf).at(-1)! + sizeOf(layer.at(-1)!) / 2;
}

/** Moves each slot as near to its neighbours as the others of its layer allow, within a length. */
function align(layers: Layers['layers'], sizeOf: (slot: Slot) => number, length: number): void {
  const rows = layers.map((layer) => ({
    layer,
    offsets: offsetsOf(layer, sizeOf),
    slack: length - lengthOf(layer, sizeOf),
  }));
  for (const { layer, offsets, slack } of rows)
    for (const [i, slot] of layer.entries()) slot.at = offsets[i]! + slack / 2;
  for (let round = 0; round < rounds; round++) {
    for (const { layer, offsets, slack } of round % 2 === 0 ? rows : rows.toReversed()) {
      const wanted = layer.map((slot, i) => {
        const neighbours = [...slot.before, ...slot.after];
        return (neighbours.length === 0 ? slot.at : meanOf(neighbours)) - offsets[i]!;
      });
      for (const [i, shift] of ascending(wanted).entries())
        layer[i]!.at = offsets[i]! + Math.min(slack, Math.max(0, shift));
    }
  }
}

/** Returns the ascending numbers that are nearest to the given ones: neighbours out of order get their mean. */
function ascending(numbers: readonly number[]): number[] {
  const blocks: number[][] = [];
  const mean = (block: readonly number[]) => sumOf(block) / block.length;
  for (const number of numbers) {
    let block = [number];
    while (blocks.length > 0 && mean(blocks.at(-1)!) > mean(block)) block = [...blocks.pop()!, ...block];
    blocks.push(block);
  }
  return blocks.flatMap((block) => block.map(() => mean(block)));
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0);
}
