/** What a change has done to a run: its verdict, how many requests fail now, when, and what else happened at another time. */

import { verdictSuffix } from '../../../story/assumptions/wording.ts';
import type { RunOutcome } from '../../../story/outcome.ts';
import { verdictOf } from '../../../story/verdict.ts';
import type { ChangedRun } from '../../snapshot/page-messages.ts';
import type { RunTrack, TrackPart } from '../../snapshot/run-track.ts';
import { Command } from '../command.tsx';
import { IncompleteCauses } from '../outcome/incomplete-causes.tsx';
import { judgementsOf } from '../outcome/judgements.ts';
import { outcome } from '../outcome/run-outcome.ts';
import { inputs } from '../tab-run.ts';
import { ratesOf, requestScale } from '../time/request-scale.ts';
import { endMs, goTo, run, track, unchangedTrack } from '../viewer.ts';
import { formatCount, formatTime, shortenList } from '../words.ts';
import { describeDifference, joinParts, type RequestSum, requestsFrom } from './request-difference.ts';
import { commandOf } from './what-if-command.ts';

/** Draws the result, the verdict first. */
export function ChangeResult({ change }: { change: ChangedRun }) {
  const { atMs, text, moved, fingerprint, option } = change;
  const before = unchangedTrack ?? track;
  const sums = [requestsFrom(atMs, before), requestsFrom(atMs, track)] as const;
  // Both curves have the same scale.
  const chart = requestScale(
    [before, track].flatMap((one) => ratesOf(joinParts(one, curvePartsMax))),
    curveHeight - failedMin,
  );
  return (
    <section class="moved">
      <p>
        From {formatTime(atMs)} on: {text}
      </p>
      <Verdicts change={change} />
      <p>{describeDifference({ after: sums[1], before: sums[0], moved: moved.length, option })}</p>
      {sums[0].all + sums[1].all > 0 && (
        <figure class="curves">
          <RequestCurve name="Original" shown={before} sum={sums[0]} atMs={atMs} {...chart} />
          <RequestCurve name="What if" shown={track} sum={sums[1]} atMs={atMs} {...chart} />
        </figure>
      )}
      {/* No command has what was done by hand in this tab. */}
      {inputs.value.length === 0 && <Command text={commandOf(change.wanted, run.value?.recording)} />}
      <MovedTable moved={moved} />
      <p>
        <small>fingerprint {fingerprint}</small>
      </p>
    </section>
  );
}

/** Draws the verdict of the changed run beside that of the original. */
function Verdicts({ change: { verdict, fingerprint } }: { change: ChangedRun }) {
  if ('unknown' in verdict) return <p class="hint">No verdict. {verdict.unknown}</p>;
  const original = outcome.value;
  const wordFor = (one: RunOutcome) =>
    ({ passed: 'passes', incomplete: 'is incomplete', failed: 'fails' })[verdictOf(one)];
  return (
    <div class="verdicts" role="status">
      <h2 class={verdict.outcome.passed ? 'well' : 'wrong'}>
        With this change the story {wordFor(verdict.outcome)}
        {verdictSuffix(verdict.outcome, ', ')}.{original && ` The original ${wordFor(original)}.`}
      </h2>
      <IncompleteCauses incomplete={verdict.outcome.incomplete} />
      <ul>
        {judgementsOf(verdict.outcome).map(({ expected, seen, holds }) => {
          const before = original && judgementsOf(original).find((one) => one.expected === expected);
          return (
            <li key={expected}>
              {holds ? '✓' : '✗'} {expected}: {seen}
              {before && (
                <small>{`Original: ${before.holds ? '✓' : '✗'} ${before.seen === seen ? 'the same' : before.seen}`}</small>
              )}
            </li>
          );
        })}
      </ul>
      {verdict.keepsTimes && <p class="hint">Later steps keep their times, and do not wait for their conditions.</p>}
      {verdict.outcome.fingerprint !== fingerprint && (
        <p class="hint">
          The story was played again for this verdict. Its steps can react to the change, so its figures may differ from
          those below.
        </p>
      )}
    </div>
  );
}

/** A curve has at most so many steps: more of them are noise. */
const curvePartsMax = 120;
// The size of a curve in its own units, and the least height of failures.
const curveWidth = 400;
const curveHeight = 40;
const failedMin = 1.5;

interface RequestCurveProps {
  readonly name: string;
  readonly shown: RunTrack;
  readonly sum: RequestSum;
  readonly atMs: number;
  readonly line: number;
  /** The height of one request per ms. */
  readonly scale: number;
}

/** Draws the requests of one run: answered above the line, failed below it. */
function RequestCurve({ name, shown, sum, atMs, line, scale }: RequestCurveProps) {
  const { parts, partMs } = joinParts(shown, curvePartsMax);
  const xOf = (ms: number) => Math.round((ms / Math.max(1, endMs.value)) * curveWidth * 10) / 10;
  const area = (heightOf: (part: TrackPart) => number) => {
    const steps = parts.map((part, i) => `V${(line + heightOf(part) / partMs).toFixed(1)}H${xOf((i + 1) * partMs)}`);
    return `M0 ${line}${steps.join('')}V${line}Z`;
  };
  return (
    <>
      <figcaption>
        {name} <b class={sum.failed > 0 ? 'wrong' : ''}>{formatCount(sum.failed)} failed</b>
      </figcaption>
      <svg viewBox={`0 0 ${curveWidth} ${curveHeight}`} preserveAspectRatio="none" aria-hidden="true">
        <path class="answered" d={area(([answered]) => -answered * scale)} />
        <path
          class="failed"
          d={area(([, failed]) => (failed === 0 ? 0 : Math.max(failedMin * partMs, failed * scale)))}
        />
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
            <td>{shortenList(one.text)}</td>
            <td>{cell(one.beforeMs)}</td>
            <td>{cell(one.afterMs)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
