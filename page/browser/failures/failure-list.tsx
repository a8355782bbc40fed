/** The failed requests of the whole run, grouped by cause, and one of them with its way. */

import { useEffect, useState } from 'preact/hooks';
import { labelledParts } from '../../../protocol/reasons/answer-lines.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import type { FailedRequest } from '../../../replay/why/failed-requests.ts';
import type { RequestIncident } from '../../../replay/why/incidents.ts';
import type { FailuresAnswer } from '../../snapshot/recording-requests.ts';
import { Command } from '../command.tsx';
import { hasEvents } from '../data-elements.ts';
import { showDiagram } from '../diagram/diagram-state.ts';
import { hasVerdict } from '../outcome/outcome-offers.ts';
import { outcome } from '../outcome/run-outcome.ts';
import { isComplete, request, run, stayAt, stayWithChoice } from '../viewer.ts';
import { formatCount, formatTime } from '../words.ts';
import { AnswerParts, ShareOfFailures } from './answer-parts.tsx';
import { followedRequest, showFailures } from './failure-state.ts';
import { SeenFailures } from './seen-failures.tsx';

type Answer = FailuresAnswer | { readonly error: string };

/** Returns the answer for a request's number, or for the groups; undefined until it is there. */
function useFailures(number?: number): Answer | undefined {
  const [answer, setAnswer] = useState<Answer>();
  useEffect(() => {
    let isWanted = true;
    void request({ do: 'failures', number }).then((given) => isWanted && setAnswer(given as Answer));
    return () => {
      isWanted = false;
    };
  }, [number, run.value, isComplete.value]);
  return answer;
}

/** Draws the tab. */
export function FailureList() {
  if (hasEvents || run.value?.recording !== undefined) return <Groups key={run.value} />;
  return <SeenFailures />;
}

function Groups() {
  const answer = useFailures();
  if (answer === undefined) return <p class="hint">Reading the recording…</p>;
  if (!('groups' in answer)) return <p class="hint">{'error' in answer && answer.error}</p>;
  const followed = followedRequest.value;
  const opened = answer.groups.find(({ requests }) => requests.includes(followed ?? 0));
  if (opened !== undefined) return <OneOfGroup group={opened} place={opened.requests.indexOf(followed!)} />;
  const { file, madeBy } = run.value?.recording ?? {};
  return (
    <div class="details failures">
      <p class="hint">
        {answer.failed === 0
          ? 'No request has failed for its client. The timeline also counts tries that were retried.'
          : `${formatCount(answer.failed)} failed in the whole run, after all retries.`}
      </p>
      {answer.groups.map((group, i) => (
        <section key={group.requests[0]}>
          <h3>{group.headline}</h3>
          <ShareOfFailures answer={group} failed={answer.failed} />
          <IncidentParts incident={group} />
          <button type="button" onClick={() => (followedRequest.value = group.requests[0])}>
            Follow a request
          </button>{' '}
          <button type="button" onClick={() => showDiagram(`incident/${i + 1}`)}>
            Show the messages
          </button>
        </section>
      ))}
      {file !== undefined && answer.failed > 0 && (
        <section>
          <p>This tests the causes by reruns without them:</p>
          {madeBy !== undefined && <Command text={madeBy} />}
          <Command text={`troupe trace why ${shellQuote(file)} --prove`} />
        </section>
      )}
    </div>
  );
}

/** Prefers the verdict's answer for the same incident, which has what reruns have found. */
function IncidentParts({ incident }: { incident: RequestIncident }) {
  const answers = hasVerdict() ? outcome.value?.causes : undefined;
  const tested = answers?.find(({ headline }) => headline === incident.headline);
  return (
    <AnswerParts
      answer={{ headline: incident.headline, parts: labelledParts(tested ?? incident) }}
      fromMs={incident.fromMs}
      goTo={stayAt}
    />
  );
}

function OneOfGroup({ group: { requests }, place }: { group: RequestIncident; place: number }) {
  const setPlace = (other: number) => (followedRequest.value = requests[other]);
  const answer = useFailures(requests[place]);
  const shown = answer !== undefined && 'request' in answer ? answer.request : undefined;
  useEffect(() => {
    if (shown?.way[0] !== undefined) stayWithChoice(shown.way[0].atMs);
  }, [shown]);
  return (
    <div class="details failures">
      <nav aria-label="Failed requests">
        <button type="button" class="link" onClick={showFailures}>
          All failed requests
        </button>
        <button type="button" disabled={place === 0} onClick={() => setPlace(place - 1)}>
          Previous
        </button>
        <button type="button" disabled={place === requests.length - 1} onClick={() => setPlace(place + 1)}>
          Next
        </button>
      </nav>
      {shown !== undefined && <RequestDetails shown={shown} />}
    </div>
  );
}

function RequestDetails({ shown }: { shown: FailedRequest }) {
  const { headline, way, calls, number } = shown;
  return (
    <>
      <section>
        <h3>{headline}</h3>
        <ol class="failure-reasons">
          {shown.sentences.map((text) => (
            <li key={text}>{text}</li>
          ))}
        </ol>
        <AnswerParts answer={{ headline, parts: calls.length > 0 ? [['Request', calls]] : [] }} fromMs={undefined} />
        <button type="button" onClick={() => showDiagram(`request/${number}`)}>
          Show the messages
        </button>
      </section>
      <section>
        <h3>Hop by hop</h3>
        <ol class="happened messages">
          {way.map(({ atMs, depth, from, to, what, isLost }, i) => (
            <li key={i} class={isLost || to === '' ? 'bad' : ''} style={{ paddingLeft: `${depth * 0.8}rem` }}>
              <button type="button" onClick={() => stayAt(atMs)}>
                <time>{formatTime(atMs)}</time>
                <span>{what}</span>
                <small>{to === '' ? from : `${from} ${isLost ? '✗' : '→'} ${to}`}</small>
              </button>
            </li>
          ))}
        </ol>
      </section>
    </>
  );
}
