/** Describes the parts of a trace that are missing or cannot be read. */

import type { TraceReader } from '../../trace/trace-reader.ts';

/** What a trace lacks, and the time at which its run began. */
export type TraceLosses = Pick<TraceReader, 'damage' | 'gaps' | 'isComplete' | 'beginMs'>;

/** The most gaps that get a line each. */
const gapsMax = 10;

/** Returns a line for each damaged block and each gap in the recording, and one if the trace has no end. */
export function missingLines(path: string, { damage, gaps, isComplete, beginMs }: TraceLosses): string[] {
  const lines = damage.map(({ block, what, records }) => {
    return `damaged: block ${block}: ${what}${records === 0 ? '' : `; ${countRecords(records)} are lost`}`;
  });
  for (const { count, host, clockMs, why } of gaps.slice(0, gapsMax)) {
    const whose = host === '' ? '' : ` of host ${host}`;
    lines.push(`missing: ${countRecords(count)}${whose} after ${formatSeconds(clockMs - beginMs)}: ${why}`);
  }
  if (gaps.length > gapsMax) lines.push(`missing: records in ${gaps.length - gapsMax} more places`);
  if (!isComplete) lines.push(`${path} has no end: it was cut off, or is still being written; read as far as it goes`);
  return lines;
}

/** Returns these lines for a command that reads up to a time, in ms since the beginning: none if nothing is missing by then. */
export function missingLinesUntil(reader: TraceReader, toMs = Number.POSITIVE_INFINITY): string[] {
  return toMs < reader.wholeForMs ? [] : missingLines(reader.path, reader);
}

/** Formats ms as commands take them: `9.342s`. */
export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)}s`;
}

function countRecords(count: number): string {
  return `${count < 0 ? 'an unknown number of' : count} records`;
}
