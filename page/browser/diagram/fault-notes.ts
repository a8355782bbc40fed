/** The rows of a diagram that say when faults begin and end. */

import { atOnceMs } from '../../../trace/fault-reports.ts';
import type { ShownFault } from '../../snapshot/cluster-change.ts';
import type { DiagramRow, NoteRow, ShownDiagram } from '../../snapshot/diagram-requests.ts';

type NotedDiagram = Pick<ShownDiagram, 'rows' | 'fromMs' | 'otherFaultsMs'>;

/** Adds the faults that are in force at some time of a diagram, and their ends; not those of other pods. */
export function withFaults(diagram: NotedDiagram, faults: readonly ShownFault[]): DiagramRow[] {
  const notes = notesOf(diagram, faults).sort((a, b) => a.atMs - b.atMs);
  const merged = diagram.rows.flatMap((row): DiagramRow[] => {
    const later = notes.findIndex(({ atMs }) => atMs > row.atMs + 0.0005);
    const due = notes.splice(0, later < 0 ? notes.length : later);
    if (row.is !== 'wait' || due.length === 0) return [...due, row];
    // A wait stands before what happens during it. A mere "5 s later" would be wrong there.
    return row.actor === undefined ? due : [{ ...row, atMs: due[0]!.atMs }, ...due];
  });
  return [...merged, ...notes];
}

function notesOf({ rows, fromMs: beginMs, otherFaultsMs }: NotedDiagram, faults: readonly ShownFault[]): NoteRow[] {
  const firstMs = beginMs ?? rows[0]?.atMs ?? Number.NaN;
  const lastMs = Math.max(firstMs + atOnceMs, rows.at(-1)?.atMs ?? firstMs);
  return faults.flatMap(({ text, fromMs, toMs = Number.POSITIVE_INFINITY }): NoteRow[] => {
    const isOther = otherFaultsMs.some((atMs) => Math.abs(atMs - fromMs) < atOnceMs);
    if (isOther || !(fromMs <= lastMs && toMs >= firstMs - 1)) return [];
    // The fault that begins an episode has its end, even if nothing follows that.
    const isOwn = beginMs !== undefined && Math.abs(fromMs - beginMs) < atOnceMs;
    const hasEnd = toMs > fromMs && (isOwn ? Number.isFinite(toMs) : toMs <= lastMs);
    const begin = { is: 'fault', atMs: fromMs, text: `Fault: ${text}` } as const;
    return hasEnd ? [begin, { is: 'fault', atMs: toMs, text: `End of the fault: ${text}` }] : [begin];
  });
}
