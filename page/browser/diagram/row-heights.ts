/** Where the rows stand. Each is as high as its sentence needs, which must be known without drawing it. */

import type { ActorLane, DiagramRow, WaitRow } from '../../snapshot/diagram-requests.ts';
import { predicateOf, sentenceOf, subjectOfLane } from './diagram-words.ts';

/** Returns the top of each row and the end of the last, in px. `sample` is an element in the place of a sentence. */
export function topsOfRows(rows: readonly DiagramRow[], lanes: readonly ActorLane[], sample: Element | null): number[] {
  if (sample === null) return Array.from({ length: rows.length + 1 }, (_, i) => i * 24);
  const { fontSize, fontFamily, lineHeight } = getComputedStyle(sample);
  const linePx = Number.parseFloat(lineHeight);
  const roomPx = Math.max(sample.clientWidth - 2, linePx);
  const measurer = (weight: number) => {
    const canvas = document.createElement('canvas').getContext('2d')!;
    canvas.font = `${weight} ${fontSize} ${fontFamily}`;
    const known = new Map<string, number>();
    return (text: string) =>
      text.split(/\s+/).map((word) => known.getOrInsertComputed(word, () => canvas.measureText(`${word} `).width));
  };
  const plain = measurer(400);
  const bold = measurer(600);
  const tops = [0];
  for (const row of rows) {
    const words =
      'key' in row
        ? [...bold(subjectOfLane(lanes[row.from]!)), ...plain(predicateOf(row, lanes))]
        : plain(sentenceOf(row));
    tops.push(
      tops.at(-1)! + Math.round((countLines(words, roomPx) + 0.5) * linePx) + (row.is === 'wait' ? waitPxOf(row) : 0),
    );
  }
  return tops;
}

/** A wait is higher by the root of its length, so that one of 1 s is visible, and one of 5 min still fits the screen. */
function waitPxOf({ forMs }: WaitRow): number {
  return Math.round(Math.min(waitPxMax, 14 * Math.sqrt(forMs / 1000)));
}

const waitPxMax = 280;

/** A browser also breaks at hyphens, so it needs no more lines than this. */
function countLines(widths: readonly number[], roomPx: number): number {
  let lines = 1;
  let usedPx = 0;
  for (const width of widths) {
    if (usedPx + width <= roomPx) usedPx += width;
    else {
      lines += Math.ceil(width / roomPx);
      usedPx = width % roomPx;
    }
  }
  return lines;
}
