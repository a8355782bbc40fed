/** The calls of clients that contradict each other, as bars in the order of their starts and ends, with the faults. */

import type { ReportedContradiction } from '../../../lab/runs/report/contradiction.ts';
import { formatExactly } from '../../../protocol/text/text-output.ts';

interface Row {
  readonly look: 'call' | 'fault';
  readonly title: string;
  readonly note: string;
  readonly startMs: number;
  readonly endMs: number | undefined;
}

/** Calls take milliseconds and lie seconds apart, so the axis has a step for each start and end, and no scale. */
export function ContradictionFigure({ contradiction: { calls, faults } }: { contradiction: ReportedContradiction }) {
  const rows: Row[] = [
    ...calls.map(({ client, server, what, outcome, startMs, endMs }) => ({
      look: 'call' as const,
      title: `${what}: ${outcome}`,
      note: `client ${client}${server === '' ? '' : ` at ${server}`}`,
      startMs,
      endMs,
    })),
    ...faults.map(({ what, atMs, untilMs }) => ({
      look: 'fault' as const,
      title: what,
      note: 'fault',
      startMs: atMs,
      endMs: untilMs,
    })),
  ].sort((one, other) => one.startMs - other.startMs);
  const times = [...new Set(rows.flatMap(({ startMs, endMs = startMs }) => [startMs, endMs]))].sort((a, b) => a - b);
  const percentOf = (ms: number | undefined) =>
    (100 * (ms === undefined ? times.length : times.indexOf(ms))) / times.length;
  return (
    <figure class="contradiction">
      <figcaption class="about">
        The calls that contradict each other. The bars show what overlaps; they are not to scale.
      </figcaption>
      {rows.map(({ look, title, note, startMs, endMs }) => (
        <div key={`${startMs} ${note} ${title}`}>
          <p>
            <b>{title}</b>
            <small>
              {note}, {describeTime(startMs, endMs)}
            </small>
          </p>
          <div class="lane">
            <i
              class={endMs === undefined ? `${look} is-open` : look}
              style={{ left: `${percentOf(startMs)}%`, width: `${percentOf(endMs) - percentOf(startMs)}%` }}
            />
          </div>
        </div>
      ))}
    </figure>
  );
}

function describeTime(startMs: number, endMs: number | undefined): string {
  if (endMs === undefined) return `from ${formatExactly(startMs)}`;
  return endMs === startMs ? formatExactly(startMs) : `${formatExactly(startMs)} to ${formatExactly(endMs)}`;
}
