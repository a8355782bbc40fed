/** Draws the one message that a step has reached: on its way, with its name. */

import { effect } from '@preact/signals';
import { nodeOf } from '../../../protocol/subjects.ts';
import { colourOf, fontOf } from '../colours.ts';
import { requestFrame } from '../frames.ts';
import { reachedMessage } from '../time/steps.ts';
import { nowMs } from '../viewer.ts';

/** How far a line hangs below the cards of a row. */
const sagPx = 34;

interface Point {
  readonly x: number;
  readonly y: number;
}

const replicaPrefix = /^[^.]+\.master\.[^.]+\.\d+/;

effect(() => {
  if (reachedMessage.value !== undefined) requestFrame();
});

/** Draws the message while its moment is shown. `places` are the boxes of replicas and nodes on the canvas. */
export function drawReachedMessage(context: CanvasRenderingContext2D, places: ReadonlyMap<string, DOMRect>): void {
  const message = reachedMessage.value;
  if (message === undefined || Math.abs(message.atMs - nowMs.value) > 1) return;
  const from = placeOf(message.from, places);
  const to = placeOf(message.to, places);
  if (to === undefined) return;
  const [start, end] = endsOf(from === to ? undefined : from, to);
  const colour = colourOf('fault');
  context.strokeStyle = colour;
  context.fillStyle = colour;
  context.lineWidth = 2.5;
  const middle = { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 };
  // Between cards of one row, the line hangs below them: the canvas is behind all cards.
  if (from !== undefined && from.bottom === to.bottom) middle.y += sagPx;
  context.beginPath();
  context.moveTo(start.x, start.y);
  context.quadraticCurveTo(2 * middle.x - (start.x + end.x) / 2, 2 * middle.y - (start.y + end.y) / 2, end.x, end.y);
  context.stroke();
  context.lineWidth = 1;
  const { x, y } = middle;
  context.beginPath();
  context.arc(x, y, 6, 0, 2 * Math.PI);
  context.fill();
  drawName(context, message.type, x + 12, y);
}

function drawName(context: CanvasRenderingContext2D, name: string, x: number, y: number): void {
  context.font = fontOf(700, 14);
  context.textBaseline = 'middle';
  const { width } = context.measureText(name);
  const left = Math.min(x, context.canvas.width / devicePixelRatio - width - 8);
  context.fillStyle = colourOf('card');
  context.fillRect(left - 5, y - 11, width + 10, 22);
  context.fillStyle = colourOf('fault');
  context.fillText(name, left, y);
}

function placeOf(address: string, places: ReadonlyMap<string, DOMRect>): DOMRect | undefined {
  return places.get(`node/${nodeOf(address) ?? ''}`) ?? places.get(replicaPrefix.exec(address)?.[0] ?? '');
}

/** Returns where the line begins and ends. A sender that has no place is somewhere above. */
function endsOf(from: DOMRect | undefined, to: DOMRect): [Point, Point] {
  if (from === undefined) return [{ x: middleOf(to).x - 70, y: middleOf(to).y - 70 }, middleOf(to)];
  if (from.bottom !== to.bottom) return [middleOf(from), middleOf(to)];
  return [
    { x: middleOf(from).x, y: from.bottom },
    { x: middleOf(to).x, y: to.bottom },
  ];
}

function middleOf({ x, y, width, height }: DOMRect): Point {
  return { x: x + width / 2, y: y + height / 2 };
}
