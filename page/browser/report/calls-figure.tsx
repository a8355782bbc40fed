/** The calls of clients that have succeeded over the time of a run, under its faults. */

import type { ReportedCalls } from '../../../lab/runs/report/served-calls.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { describeGap } from '../../../story/invariants/service/outage-words.ts';

/** More faults share one row. */
const rowsMax = 6;

export function CallsFigure({ calls }: { calls: ReportedCalls }) {
  const { stepMs, succeeded, written, faults, longestGap } = calls;
  const endMs = succeeded.length * stepMs;
  const most = Math.max(1, ...succeeded);
  const placeOf = (fromMs: number, untilMs = endMs) => ({
    left: `${(100 * fromMs) / endMs}%`,
    width: `${(100 * (untilMs - fromMs)) / endMs}%`,
  });
  const barsOf = (counts: readonly number[]) =>
    counts.map((count, i) => `M${i} ${most}v${-count}h1v${count}z`).join('');
  const rows = faults.length > rowsMax ? [faults] : faults.map((fault) => [fault]);
  return (
    <figure class="served-calls">
      <figcaption class="about">
        Calls that succeeded, at most {most} in {stepMs / 1000} s. The dark part of each bar is the writes.
        {longestGap && ` The shaded part is the longest time without a write: ${describeGap(longestGap)}.`}
      </figcaption>
      {rows.map((row) => (
        <div key={`${row[0]?.atMs} ${row[0]?.what}`}>
          <small>{row.length === 1 ? row[0]?.what : `${row.length} faults`}</small>
          <div class="lane">
            {row.map(({ what, atMs, untilMs }) => (
              <i key={`${atMs} ${what}`} title={`${formatElapsed(atMs)} ${what}`} style={placeOf(atMs, untilMs)} />
            ))}
          </div>
        </div>
      ))}
      <div class="plot">
        {longestGap && <i style={placeOf(longestGap.fromMs, longestGap.untilMs)} />}
        <svg viewBox={`0 0 ${succeeded.length} ${most}`} preserveAspectRatio="none" role="img">
          <title>Calls that succeeded over time</title>
          <path class="all" d={barsOf(succeeded)} />
          <path d={barsOf(written)} />
        </svg>
      </div>
      <div class="axis">
        {[0, 0.25, 0.5, 0.75, 1].map((share) => (
          <small key={share}>{formatElapsed(share * endMs)}</small>
        ))}
      </div>
    </figure>
  );
}
