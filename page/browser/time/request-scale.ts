/** The scale of a chart that has answered requests above a line and failed ones below it. */

import type { TrackPart } from '../../snapshot/run-track.ts';

/**
 * Returns where the line is in a height, and the height of one request. A failed request is as high as an answered one,
 * so the line moves up as far as the failures need.
 */
export function requestScale(parts: readonly TrackPart[], height: number): { line: number; scale: number } {
  const most = (side: 0 | 1) => parts.reduce((largest, part) => Math.max(largest, part[side]), 0);
  const answered = most(0);
  const failed = most(1);
  if (answered + failed === 0) return { line: height, scale: 0 };
  const scale = height / (answered + failed);
  return { line: answered * scale, scale };
}

/** Returns parts as requests per ms, in which runs with parts of different lengths can be compared. */
export function ratesOf({ parts, partMs }: { parts: readonly TrackPart[]; partMs: number }): TrackPart[] {
  return parts.map(([answered, failed]) => [answered / partMs, failed / partMs]);
}
