/** The faults that were active during the exported time. */

import type { ExportContext } from './format.ts';

/** Describes a fault with its start and end. A fault that continues ends with the exported time. */
export interface ShownFault {
  readonly what: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** False if the fault continues after the exported time. */
  readonly isOver: boolean;
}

/** Returns the faults that were active during the exported time. */
export function shownFaults({ faults, fromMs, toMs }: ExportContext): ShownFault[] {
  const shown = faults.filter((span) => span.fromMs <= toMs && (span.toMs ?? toMs) >= fromMs);
  return shown.map((span) => {
    const endedMs = span.toMs ?? Number.POSITIVE_INFINITY;
    return { what: span.what, fromMs: span.fromMs, toMs: Math.min(endedMs, toMs), isOver: endedMs <= toMs };
  });
}
