/** What a change has done to a run: how many requests fail now, when, and what else happened at another time. */

import type { ChangedRun } from '../../snapshot/page-messages.ts';
import type { RunTrack, TrackPart } from '../../snapshot/run-track.ts';
import { Command } from '../command.tsx';
import { inputs } from '../tab-run.ts';
import { endMs, goTo, run, track, unchangedTrack } from '../viewer.ts';
import { formatCount, formatTime } from '../words.ts';
import { describeDifference, joinParts, type RequestSum, requestsFrom } from './request-difference.ts';
import { commandOf, splitOption } from './what-if-command.ts';

/** Draws the result, the difference first. */
export function ChangeResult({ change }: { change: ChangedRun }) {
  const { atMs, text, moved, fingerprint, option } = change;
  const before = unchangedTrack ?? track;
  const sums = [requestsFrom(atMs, before), requestsFrom(atMs, track)] as const;
  return (
    <section class="moved">
      <h2>{describeDifference({ after: sums[1], before: sums[0], moved: moved.length, option })}</h2>
      <p>
        From {formatTime(atMs)} on: {text}
      </p>
      {sums[0].all + sums[1].all > 0 && (
        <figure class="curves">
          <RequestCurve name="Original" shown={before} sum={sums[0]} atMs={atMs} top={topOf(before, track)} />
          <RequestCurve name="What if" shown={track} sum={sums[1]} atMs={atMs} top={topOf(before, track)} />
        </figure>
      )}
      {/* No command has what was done by hand in this tab. */}
      {inputs.value.length === 0 && (
        <Command text={commandOf({ atMs, ...splitOption(option) }, run.value?.recording)} />
      )}
      <MovedTable moved={moved} />
      <p>
        <small>fingerprint {fingerprint}</small>
      </p>
    </section>
  );
}

/** The most requests of a ms in one of the runs, so that both curves have the same scale. */
function topOf(...tracks: readonly RunTrack[]): number {
  const joined = tracks.map((one) => joinParts(one, curvePartsMax));
  const rates = joined.flatMap(({ parts, partMs }) => parts.map(([answered, failed]) => (answered + failed) / partMs));
  return rates.reduce((most, rate) => Math.max(most, rate), 1e-6);
}

/** A curve has at most so many steps: more of them are noise. */
const curvePartsMax = 120;
/** The size of a curve in its own units, and how much of its height is above the line. */
const [curveWidth, curveHeight, curveLine] = [400, 40, 26];

interface RequestCurveProps {
  readonly name: string;
  readonly shown: RunTrack;
  readonly sum: RequestSum;
  readonly atMs: number;
  readonly top: number;
}

/** Draws the requests of one run: answered above the line, failed below it. */
function RequestCurve({ name, shown, sum, atMs, top }: RequestCurveProps) {
  const { parts, partMs } = joinParts(shown, curvePartsMax);
  const xOf = (ms: number) => Math.round((ms / Math.max(1, endMs.value)) * curveWidth * 10) / 10;
  const area = (heightOf: (part: TrackPart) => number) => {
    const steps = parts.map((part, i) => `V${(curveLine + heightOf(part)).toFixed(1)}H${xOf((i + 1) * partMs)}`);
    return `M0 ${curveLine}${steps.join('')}V${curveLine}Z`;
  };
  const scale = curveLine / (top * partMs);
  const lowest = curveHeight - curveLine;
  return (
    <>
      <figcaption>
        {name} <b class={sum.failed > 0 ? 'wrong' : ''}>{formatCount(sum.failed)} failed</b>
      </figcaption>
      <svg viewBox={`0 0 ${curveWidth} ${curveHeight}`} preserveAspectRatio="none" aria-hidden="true">
        <path class="answered" d={area(([answered]) => -answered * scale)} />
        <path class="failed" d={area(([, failed]) => (failed === 0 ? 0 : Math.min(lowest, 1.5 + failed * scale)))} />
        <path class="changed-at" d={`M${xOf(atMs)} 0V${curveHeight}`} />
      </svg>
    </>
  );
}

/** Lists what happened at another time, or only in one of the runs. */
function MovedTable({ moved }: Pick<ChangedRun, 'moved'>) {
  const cell = (ms: number | undefined) =>
    ms === undefined ? (
      'never'
    ) : (
      <button type="button" class="link" onClick={() => goTo(ms)}>
        {formatTime(ms)}
      </button>
    );
  if (moved.length === 0) return <p>No other event moved in time.</p>;
  return (
    <table>
      <thead>
        <tr>
          <th>What happened</th>
          <th>Original</th>
          <th>What if</th>
        </tr>
      </thead>
      <tbody>
        {moved.map((one) => (
          <tr key={`${one.text} ${one.beforeMs} ${one.afterMs}`}>
            <td>{one.text}</td>
            <td>{cell(one.beforeMs)}</td>
            <td>{cell(one.afterMs)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
