/** Puts the faults of a run into rows, so that no band covers another. */

import type { ShownFault } from '../../snapshot/cluster-change.ts';

/** The height of a row, in px. */
export const faultRowHeight = 18;

/** A band on the track. */
export interface FaultBand extends ShownFault {
  readonly row: number;
}

/** Returns the bands in the order of time. Faults that a step began together have one. The last row has all that find no other. */
export function faultBands(faults: Iterable<ShownFault>, rowsMax: number): FaultBand[] {
  const together = Map.groupBy(faults, ({ id, fromMs, toMs, healId }) =>
    toMs === undefined && healId !== undefined ? id : `${Math.round(fromMs)} ${Math.round(toMs ?? -1)}`,
  );
  const endsMs: number[] = [];
  return [...together.values()]
    .map((all) => ({ ...all[0]!, text: all.map(({ text }) => text).join('; ') }))
    .sort((a, b) => a.fromMs - b.fromMs)
    .map((band) => {
      const free = endsMs.findIndex((endMs) => endMs <= band.fromMs + 1);
      const row = free < 0 ? Math.min(endsMs.length, rowsMax - 1) : free;
      endsMs[row] = Math.max(endsMs[row] ?? 0, band.toMs ?? Number.POSITIVE_INFINITY);
      return { ...band, row };
    });
}
