/**
 * A node as a tile of the map. How full it is stands as a level in it, and how well it is as marks that the eye finds: a
 * node that runs and is ready is a calm blue, everything else is hollow, amber or orange.
 */

import type { NodeUse, ShownNode, ShownPod } from '../../snapshot/cluster-change.ts';
import { colourOf } from '../colours.ts';
import { shortagesOf } from '../node-use.tsx';
import { healthClasses } from '../pod-mark.tsx';

/** What is drawn of a node. */
export interface TileContents {
  readonly node: ShownNode;
  readonly pods: readonly ShownPod[];
  readonly use: NodeUse | undefined;
}

/** Where a tile stands, in px. */
export interface TilePlace {
  readonly x: number;
  readonly y: number;
  readonly size: number;
}

/** A tile of at least this width shows each pod as a shape. */
const shapesFromPx = 34;

/**
 * Returns how full a node is, from 0 to 1: by its CPU or its memory, requested or used, whichever is most. Where that is
 * not known, its pods are counted.
 */
export function fullnessOf({ node: { podsMax }, pods, use }: TileContents): number {
  const resources = use?.resources.filter(({ name }) => name === 'CPU' || name === 'Memory') ?? [];
  const percents = resources.flatMap(({ percent, requested = 0 }) => [percent, requested]);
  return Math.min(1, Math.max(pods.length / podsMax, ...percents.map((percent) => percent / 100)));
}

/** Draws a tile over what stood there. */
export function drawTile(context: CanvasRenderingContext2D, contents: TileContents, place: TilePlace): void {
  const { node, pods, use } = contents;
  const { x, y, size } = place;
  const isReady = node.status.startsWith('Ready');
  context.fillStyle = colourOf('card');
  context.fillRect(x, y, size, size);
  if (size >= shapesFromPx) drawPods(context, pods, place);
  else if (node.power === 'on') {
    drawLevel(context, fullnessOf(contents), isReady ? 'well' : 'wrong', place);
    drawUnwell(context, pods, place);
  }
  if (node.power !== 'on') drawDead(context, isReady, place);
  else if (!isReady) drawFrame(context, place);
  if (shortagesOf(node, use).length > 0) drawCorner(context, place);
}

/** Fills a tile as far as its node is full. */
function drawLevel(context: CanvasRenderingContext2D, fullness: number, colour: 'well' | 'wrong', place: TilePlace) {
  const { x, y, size } = place;
  const height = Math.max(1, Math.round(size * fullness));
  context.fillStyle = colourOf(colour);
  context.globalAlpha = 0.55;
  context.fillRect(x, y + size - height, size, height);
  context.globalAlpha = 1;
}

/** Marks the pods that are not ready by a spot that grows with their share. Those that only start are amber. */
function drawUnwell(context: CanvasRenderingContext2D, pods: readonly ShownPod[], { x, y, size }: TilePlace): void {
  const bad = pods.filter(({ health }) => health === 'not ready').length;
  const starting = pods.filter(({ health }) => health === 'starting').length;
  const count = bad > 0 ? bad : starting;
  if (count === 0) return;
  const radius = Math.max(2, size * (0.18 + 0.27 * Math.sqrt(count / pods.length)));
  const middleX = x + size / 2;
  const middleY = y + size / 2;
  context.fillStyle = colourOf(bad > 0 ? 'wrong' : 'waiting-mark');
  context.beginPath();
  if (bad > 0) {
    context.moveTo(middleX, middleY - radius * 1.2);
    context.lineTo(middleX + radius * 1.2, middleY);
    context.lineTo(middleX, middleY + radius * 1.2);
    context.lineTo(middleX - radius * 1.2, middleY);
    context.closePath();
  } else context.arc(middleX, middleY, radius, 0, 2 * Math.PI);
  context.fill();
}

/** Draws a node on which nothing runs: hollow, and crossed out. As long as it counts as ready, half of it is blue. */
function drawDead(context: CanvasRenderingContext2D, isReady: boolean, place: TilePlace): void {
  const { x, y, size } = place;
  if (isReady) {
    context.fillStyle = colourOf('well');
    context.beginPath();
    context.moveTo(x, y + size);
    context.lineTo(x + size, y);
    context.lineTo(x + size, y + size);
    context.fill();
  }
  drawFrame(context, place);
  context.beginPath();
  context.moveTo(x + 1, y + size - 1);
  context.lineTo(x + size - 1, y + 1);
  context.stroke();
}

function drawFrame(context: CanvasRenderingContext2D, { x, y, size }: TilePlace): void {
  context.strokeStyle = colourOf('wrong');
  context.lineWidth = size < 8 ? 1 : 1.5;
  context.strokeRect(x + 0.75, y + 0.75, size - 1.5, size - 1.5);
}

/** Marks a node that is short of something. */
function drawCorner(context: CanvasRenderingContext2D, { x, y, size }: TilePlace): void {
  const side = Math.min(12, Math.max(4, size / 2.4));
  context.fillStyle = colourOf('waiting-mark');
  context.beginPath();
  context.moveTo(x + size - side, y);
  context.lineTo(x + size, y);
  context.lineTo(x + size, y + side);
  context.closePath();
  context.fill();
}

/** Draws each pod as a shape. */
function drawPods(context: CanvasRenderingContext2D, pods: readonly ShownPod[], tile: TilePlace): void {
  const perRow = Math.max(3, Math.ceil(Math.sqrt(pods.length)));
  const cell = (tile.size - 4) / perRow;
  const radius = Math.min(6, cell * 0.36);
  for (const [i, { health, runs }] of [...pods].sort((a, b) => a.id - b.id).entries()) {
    const x = tile.x + 2 + ((i % perRow) + 0.5) * cell;
    const y = tile.y + 2 + (Math.floor(i / perRow) + 0.5) * cell;
    context.beginPath();
    if (health === 'starting') context.arc(x, y, radius, 0, 2 * Math.PI);
    else if (health === 'not ready') {
      context.moveTo(x, y - radius * 1.2);
      for (const [dx, dy] of [
        [1.2, 0],
        [0, 1.2],
        [-1.2, 0],
      ] as const)
        context.lineTo(x + dx * radius, y + dy * radius);
      context.closePath();
    } else context.rect(x - radius, y - radius, 2 * radius, 2 * radius);
    const colour = colourOf(health === 'starting' ? 'waiting-mark' : healthClasses[health]);
    if (runs) {
      context.fillStyle = colour;
      context.fill();
    } else {
      context.strokeStyle = colour;
      context.lineWidth = 1.2;
      context.stroke();
    }
  }
}
