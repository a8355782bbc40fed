/** The picture of the track. */

import type { MovedSentence } from '../../snapshot/page-messages.ts';
import type { RunTrack, TrackPart } from '../../snapshot/run-track.ts';
import { colourOf, fontOf } from '../colours.ts';
import { formatTime } from '../words.ts';
import { type FaultBand, faultRowHeight } from './fault-rows.ts';
import { ratesOf, requestScale } from './request-scale.ts';
import { editsOf, type TrackLabel } from './track-edits.ts';

/** The rows from above, with their height in px. */
const rowHeights = { story: 18, edits: 16, requests: 44, events: 12, moved: 16, axis: 16 } as const;
/** A lower track, as on a phone, has only the faults and the requests. In px. */
const wholeHeightMin = 100;
/** Steps between two times on the axis, in ms. */
const axisSteps = [
  1, 5, 10, 50, 100, 500, 1000, 5000, 10_000, 30_000, 60_000, 300_000, 600_000, 1_800_000, 3_600_000, 21_600_000,
];

/** What is shown of a track. */
interface ShownSpan {
  readonly fromMs: number;
  readonly toMs: number;
  /** The first moment that the stage can show. */
  readonly shownFromMs: number;
  /** In a changed run: what happened at another time before. */
  readonly moved: readonly MovedSentence[];
  /** The run as it was, whose requests are drawn as lines. */
  readonly before: RunTrack | undefined;
  readonly bands: readonly FaultBand[];
  /** The height of the rows of faults after the first, in px. */
  readonly moreHeight: number;
}

/** Draws the track on its canvas, but for the present moment. */
export class TrackDrawing {
  /** Where the time begins, in px; the names of the rows stand before it. */
  static readonly left = 72;
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  #width = 0;
  #span: readonly [number, number] = [0, 1];

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas;
    this.#context = canvas.getContext('2d')!;
  }

  /** Draws the whole picture in a size in px. */
  draw(
    track: RunTrack,
    { fromMs, toMs, shownFromMs, moved, before, bands, moreHeight }: ShownSpan,
    [width, height]: readonly [number, number],
  ) {
    const context = this.#context;
    this.#canvas.width = Math.round(width * devicePixelRatio);
    this.#canvas.height = Math.round(height * devicePixelRatio);
    this.#width = width - TrackDrawing.left;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    context.font = fontOf(600, 12);
    context.textBaseline = 'middle';
    this.#span = [fromMs, toMs];
    const faultsHeight = faultRowHeight + moreHeight;
    if (height - moreHeight < wholeHeightMin) {
      this.#drawFaults(bands, track.endMs, 0);
      this.#drawRequests(track, before, faultsHeight, height - faultsHeight - rowHeights.axis);
      this.#drawAxis(height - rowHeights.axis);
      return;
    }
    let y = 4;
    const chapters = track.lines.filter(({ weight }) => weight === 'chapter');
    const edits = editsOf(track.lines);
    // The track keeps its height: edits take the row of the chapters if it is free, or else a part of the requests'.
    const editsHeight = chapters.length > 0 && edits.length > 0 ? rowHeights.edits : 0;
    const editsY = editsHeight === 0 ? y : y + rowHeights.story + faultsHeight;
    this.#drawLabels('Story', chapters, 'ink', y);
    this.#drawLabels('Edits', edits, 'fault', editsY);
    y += rowHeights.story;
    this.#drawFaults(bands, track.endMs, y);
    y += faultsHeight;
    this.#drawRequests(track, before, y + editsHeight, rowHeights.requests - editsHeight - 4);
    y += rowHeights.requests;
    this.#drawEvents(track, y);
    y += rowHeights.events;
    if (moved.length > 0) {
      this.#drawMoved(moved, y);
      y += rowHeights.moved;
    }
    this.#shadeUntil(shownFromMs, y);
    this.#drawAxis(y);
  }

  #xOf(ms: number): number {
    const [fromMs, toMs] = this.#span;
    return TrackDrawing.left + ((ms - fromMs) / (toMs - fromMs)) * this.#width;
  }

  #name(text: string, y: number): void {
    this.#context.fillStyle = colourOf('soft');
    this.#context.fillText(text, 4, y);
  }

  /** Draws a row of moments. The text of each has the room up to the next. */
  #drawLabels(name: string, labels: readonly TrackLabel[], colour: 'ink' | 'fault', y: number): void {
    const context = this.#context;
    if (labels.length > 0) this.#name(name, y + 8);
    for (const [i, { atMs, text }] of labels.entries()) {
      const x = this.#xOf(atMs);
      const end = this.#xOf(labels[i + 1]?.atMs ?? this.#span[1]);
      if (end < TrackDrawing.left || x > TrackDrawing.left + this.#width) continue;
      context.fillStyle = colourOf(colour);
      if (x >= TrackDrawing.left) context.fillRect(x, y, 2, 16);
      const from = Math.max(x, TrackDrawing.left);
      context.fillText(shortened(context, text, end - from - 12), from + 6, y + 8);
    }
  }

  #drawFaults(bands: readonly FaultBand[], endMs: number, y: number): void {
    if (bands.length > 0) this.#name('Faults', y + 8);
    for (const [row, faults] of Map.groupBy(bands, (band) => band.row))
      this.#drawFaultRow(faults, endMs, y + row * faultRowHeight);
  }

  /** Each label has the room up to the next fault, also beyond its band. Faults that begin together have one label. */
  #drawFaultRow(faults: readonly FaultBand[], endMs: number, y: number): void {
    const context = this.#context;
    const rightX = TrackDrawing.left + this.#width;
    const bands = faults
      .map(({ fromMs, toMs = endMs, text }) => ({
        x: Math.max(TrackDrawing.left, this.#xOf(fromMs)),
        endX: this.#xOf(toMs),
        text,
      }))
      .filter(({ x, endX }) => endX >= TrackDrawing.left && x <= rightX)
      .sort((a, b) => a.x - b.x);
    context.fillStyle = colourOf('fault-soft');
    for (const { x, endX } of bands) context.fillRect(x, y + 1, endX - x, 14);
    context.fillStyle = colourOf('fault');
    const starts = [...Map.groupBy(bands, ({ x }) => Math.round(x))];
    for (const [i, [x, together]] of starts.entries()) {
      const label = together.map(({ text }) => text).join('; ');
      context.fillRect(x, y + 1, 2, 14);
      context.fillText(shortened(context, label, (starts[i + 1]?.[0] ?? rightX) - x - 10), x + 6, y + 8);
      // Where bands overlap, a line shows how far each goes.
      for (const { endX } of together) context.fillRect(x, y + 14, endX - x, 1);
    }
  }

  #drawRequests(track: RunTrack, before: RunTrack | undefined, y: number, height: number): void {
    const context = this.#context;
    this.#name('Requests', y + height / 2);
    const rates = [track, ...(before === undefined ? [] : [before])].flatMap(ratesOf);
    const chart = requestScale(rates, height);
    const line = y + chart.line;
    const scale = chart.scale;
    context.fillStyle = colourOf('well');
    context.globalAlpha = 0.6;
    context.fill(this.#bars(track, ([answered], partMs) => [line, (-answered * scale) / partMs]));
    context.globalAlpha = 1;
    context.fillStyle = colourOf('wrong');
    const failedHeight = ([, failed]: TrackPart, partMs: number) =>
      failed === 0 ? 0 : Math.max(1.5, (failed * scale) / partMs);
    context.fill(this.#bars(track, (part, partMs) => [line + 1, failedHeight(part, partMs)]));
    if (before === undefined) return;
    context.strokeStyle = colourOf('ink');
    const heightOf = (height: number, from: number) => (height === 0 ? undefined : from + height);
    context.stroke(this.#outline(before, ([answered], partMs) => heightOf((-answered * scale) / partMs, line)));
    context.stroke(this.#outline(before, (part, partMs) => heightOf(failedHeight(part, partMs), line + 1)));
  }

  /** Returns a bar for each shown part of a run; `placeOf` says where it begins, and how long it is. */
  #bars(
    { parts, partMs }: RunTrack,
    placeOf: (part: TrackPart, partMs: number) => [y: number, height: number],
  ): Path2D {
    const bars = new Path2D();
    for (const [i, part] of parts.entries()) {
      const x = this.#xOf(i * partMs);
      const end = this.#xOf((i + 1) * partMs);
      const [y, height] = placeOf(part, partMs);
      if (height === 0 || x < TrackDrawing.left - 1 || x > TrackDrawing.left + this.#width) continue;
      bars.rect(x, y, Math.max(0.6, end - x - (end - x > 3 ? 0.6 : 0)), height);
    }
    return bars;
  }

  /** Returns a line with a step for each shown part of a run. It has gaps where `yOf` returns nothing. */
  #outline({ parts, partMs }: RunTrack, yOf: (part: TrackPart, partMs: number) => number | undefined): Path2D {
    const line = new Path2D();
    let isOpen = false;
    for (const [i, part] of parts.entries()) {
      const x = this.#xOf(i * partMs);
      const end = this.#xOf((i + 1) * partMs);
      const y = yOf(part, partMs);
      const isShown = y !== undefined && x >= TrackDrawing.left - 1 && x <= TrackDrawing.left + this.#width;
      if (isShown && !isOpen) line.moveTo(x, y);
      if (isShown) {
        line.lineTo(x, y);
        line.lineTo(end, y);
      }
      isOpen = isShown;
    }
    return line;
  }

  #drawEvents({ lines }: RunTrack, y: number): void {
    const context = this.#context;
    this.#name('Events', y + 4);
    for (const { atMs, weight } of lines) {
      const x = this.#xOf(atMs);
      if (weight === 'chapter' || x < TrackDrawing.left || x > TrackDrawing.left + this.#width) continue;
      const isFault = weight === 'fault' || weight === 'act';
      context.fillStyle = colourOf(isFault ? 'fault' : weight === 'bad' ? 'wrong' : 'soft');
      context.beginPath();
      if (isFault) context.rect(x - 2.5, y + 1.5, 5, 5);
      else context.arc(x, y + 4, 2.5, 0, 2 * Math.PI);
      context.fill();
    }
  }

  /** Draws where the sentences of a changed run stood before, each with a line to where it stands now. */
  #drawMoved(moved: readonly MovedSentence[], y: number): void {
    const context = this.#context;
    this.#name('Original', y + 10);
    const isInside = (x: number) => x >= TrackDrawing.left && x <= TrackDrawing.left + this.#width;
    context.strokeStyle = colourOf('fault');
    for (const { beforeMs, afterMs } of moved) {
      if (beforeMs === undefined || !isInside(this.#xOf(beforeMs))) continue;
      const x = this.#xOf(beforeMs);
      context.fillStyle = colourOf('fault');
      context.beginPath();
      context.arc(x, y + 10, 2.5, 0, 2 * Math.PI);
      context.fill();
      if (afterMs === undefined || !isInside(this.#xOf(afterMs))) continue;
      context.globalAlpha = 0.5;
      context.beginPath();
      context.moveTo(x, y + 10);
      context.lineTo(this.#xOf(afterMs), y - 6);
      context.stroke();
      context.globalAlpha = 1;
    }
  }

  /** Shades the time before the first moment that the stage can show. */
  #shadeUntil(shownFromMs: number, y: number): void {
    const x = Math.min(this.#xOf(shownFromMs), TrackDrawing.left + this.#width);
    if (x <= TrackDrawing.left) return;
    this.#context.fillStyle = colourOf('hatch');
    this.#context.globalAlpha = 0.7;
    this.#context.fillRect(TrackDrawing.left, 0, x - TrackDrawing.left, y);
    this.#context.globalAlpha = 1;
  }

  #drawAxis(y: number): void {
    const context = this.#context;
    const [fromMs, toMs] = this.#span;
    const stepMs = axisSteps.find((step) => (step / (toMs - fromMs)) * this.#width > 70) ?? toMs - fromMs;
    context.fillStyle = colourOf('soft');
    context.textAlign = 'center';
    for (let ms = Math.ceil(fromMs / stepMs) * stepMs; ms <= toMs; ms += stepMs) {
      const text = stepMs < 100 ? `${ms} ms` : formatTime(ms).replace(/\.0$/, '');
      const half = context.measureText(text).width / 2;
      // The last time must not reach over the edge.
      context.fillText(text, Math.min(this.#xOf(ms), TrackDrawing.left + this.#width - half), y + 8);
    }
    context.textAlign = 'left';
  }
}

/** Returns as much of a text as fits; nothing where not even a word does. */
function shortened(context: CanvasRenderingContext2D, text: string, width: number): string {
  if (context.measureText(text).width <= width) return text;
  // No letter is narrower than 2 px.
  let end = Math.min(text.length, Math.floor(width / 2));
  while (end > 3 && context.measureText(`${text.slice(0, end)}…`).width > width) end -= 2;
  return end <= 4 ? '' : `${text.slice(0, end).trimEnd()}…`;
}
