/** The headline of the page: what matters most now, and below it what has led to it. */

import { useRef } from 'preact/hooks';
import { judgementsOf } from '../outcome/judgements.ts';
import { hasVerdict } from '../outcome/outcome-offers.ts';
import { isOutcomeClosed, outcome } from '../outcome/run-outcome.ts';
import { showUnready } from '../reasons/unready-list.tsx';
import { connectionState, isMoving, playhead, run, shownMs, snapshotVersion, track, trackVersion } from '../viewer.ts';
import { describeLine, formatTime } from '../words.ts';
import { describeCluster } from './cluster-sentence.ts';

/** For how long a failed expectation is news, in ms. */
const newsMs = 3000;

/** Matches durations, which change all the time. */
const durations = /(?<!\d)\d+ (?:s|min|h)\b/g;

/** Draws the headline. The words of a story stay until its next ones, so they may be out of date: they have their time. */
export function Headline() {
  trackVersion.value;
  snapshotVersion.value;
  const past = track.lines.filter(({ atMs }) => atMs <= shownMs.value);
  const chapter = past.findLast(({ weight }) => weight === 'chapter');
  // A story begins with its question. What the viewer breaks after that says more.
  const fault = chapter?.atMs === 0 ? past.findLast(({ who }) => who === 'fault') : undefined;
  const judged = hasVerdict() ? judgementsOf(outcome.value!) : [];
  const failed = judged.find(({ holds, atMs }) => !holds && shownMs.value >= atMs && shownMs.value < atMs + newsMs);
  const line = fault ?? chapter ?? past.at(-1);
  // The open verdict below has the story's own line on that failure.
  const isRepeated = line?.who === 'story' && line.atMs === failed?.atMs && !isOutcomeClosed.value;
  const last = isRepeated ? undefined : line;
  const now = describeCluster(playhead.snapshot, shownMs.value, failed?.expected);
  if (connectionState.value === 'refused')
    return (
      <header class="headline" aria-live="assertive">
        <h1>The token in this URL is wrong</h1>
        <p>Troupe makes a new one each time it starts. Open the URL that it printed last.</p>
      </header>
    );
  if (run.value === undefined) return <header class="headline" />;
  return (
    <header class="headline">
      <h1>
        {outcome.value !== undefined && <time>At {formatTime(shownMs.value)}: </time>}
        {playhead.snapshot.reasons.size === 0 ? (
          now
        ) : (
          <button type="button" class="link" title="What is not ready" onClick={showUnready}>
            {now}
          </button>
        )}
      </h1>
      {last !== undefined && (
        <p class={last.weight} title={last.text}>
          {formatTime(last.atMs)} <span>{describeLine(last)}</span>
        </p>
      )}
      <Spoken text={last?.weight === 'chapter' ? `${now}. ${last.text}` : now} />
    </header>
  );
}

/** Says a sentence to a screen reader: once, and not again with every second that it counts. */
function Spoken({ text }: { text: string }) {
  const said = useRef(text);
  if (!isMoving() || said.current.replace(durations, '') !== text.replace(durations, '')) said.current = text;
  return (
    <p class="spoken" aria-live="polite">
      {said.current}
    </p>
  );
}
