/** The failed requests of a run without a recording: when they failed, and what the page has seen at that time. */

import { clauseOf } from '../../../protocol/reasons/cause-words.ts';
import { linksOf } from '../graph/call-traffic.ts';
import { graphAt } from '../graph/moment-graph.ts';
import { playhead, shownMs, snapshotVersion, stayAt, track, trackVersion } from '../viewer.ts';
import { formatCount, formatTime } from '../words.ts';

interface FailingPeriod {
  readonly fromMs: number;
  toMs: number;
  failed: number;
}

/** Failures that are further apart than this many ms belong to different periods. */
const pauseMs = 10_000;
const periodsMax = 20;

/** Draws the tab. */
export function SeenFailures() {
  trackVersion.value;
  snapshotVersion.value;
  const { starts } = graphAt(linksOf(track.calls), playhead.snapshot, shownMs.value);
  return (
    <div class="details failures">
      <section>
        <h3>At {formatTime(shownMs.value)}</h3>
        {starts.length === 0 && <p>No call to a Service fails. Choose a period below.</p>}
        {starts.map(({ id, name, text }) => (
          <p key={id}>
            <b class="wrong">Requests fail at {name}:</b> {clauseOf({ text })}.
          </p>
        ))}
      </section>
      {failingPeriods().map(({ fromMs, toMs, failed }) => (
        <section key={fromMs}>
          <button type="button" class="link" onClick={() => stayAt((fromMs + toMs + track.partMs) / 2)}>
            {formatCount(failed)} failed between {formatTime(fromMs)} and {formatTime(toMs)}
          </button>
          {[...track.faults.values()]
            .filter((fault) => fault.fromMs <= toMs && (fault.toMs ?? toMs) >= fromMs)
            .map(({ id, text }) => (
              <p key={id}>Fault at that time: {text}</p>
            ))}
        </section>
      ))}
      <p class="hint">
        To trace each request to its cause, record the run with <code>--record run.troupe</code>, and open it with{' '}
        <code>troupe trace view run.troupe</code>.
      </p>
    </div>
  );
}

/** Returns the last periods, the latest first. */
function failingPeriods(): FailingPeriod[] {
  const periods: FailingPeriod[] = [];
  for (const [i, [, failed]] of track.parts.entries()) {
    if (failed === 0) continue;
    const fromMs = i * track.partMs;
    if (periods[0] === undefined || fromMs > periods[0].toMs + pauseMs) periods.unshift({ fromMs, toMs: 0, failed: 0 });
    periods[0]!.toMs = fromMs + track.partMs;
    periods[0]!.failed += failed;
  }
  return periods.slice(0, periodsMax);
}
