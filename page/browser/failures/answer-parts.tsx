/** The answers of `troupe trace why`, as the verdict, the list of failures and a lab's report draw them. */

import { Fragment } from 'preact';
import { newClaimsOf, type ShownAnswer, showAnswer } from '../../../protocol/reasons/answer-lines.ts';
import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import { EpisodeButton } from '../diagram/view-switch.tsx';
import { track } from '../viewer.ts';
import { formatCount, formatTime } from '../words.ts';

interface AnswerOptions {
  /** Shows the moment of a fault or a change; absent where no run is shown. */
  readonly goTo?: (atMs: number) => void;
}

interface AnswersProps extends AnswerOptions {
  readonly answers: readonly CauseChain[];
  /** False if reruns may still find a trigger. */
  readonly isFinal: boolean;
}

/** Draws the answers of a run, each below its claims. Each shows its first sentence, and the rest unfolds. */
export function Answers({ answers, isFinal, ...options }: AnswersProps) {
  const claims = newClaimsOf(answers);
  return (
    <>
      {answers.map((answer, i) => {
        const shown = showAnswer(answer, isFinal);
        return (
          <Fragment key={answer.headline}>
            {claims[i]?.map(({ text, seen, atMs }) => (
              <p key={text} class="failed-claim">
                ✗ {formatTime(atMs)} {text}: {seen}
              </p>
            ))}
            <details class="why-answer" open={shown.headline === ''}>
              <summary>{shown.headline || 'What the run shows'}</summary>
              <AnswerParts answer={shown} fromMs={answer.fromMs} {...options} />
            </details>
          </Fragment>
        );
      })}
    </>
  );
}

interface PartsProps extends AnswerOptions {
  readonly answer: ShownAnswer;
  /** When its symptom began. */
  readonly fromMs: number | undefined;
}

/** Draws an answer without its headline. */
export function AnswerParts({ answer, fromMs, goTo }: PartsProps) {
  return (
    <dl class="failure-reasons">
      {answer.parts.map(([label, links]) => (
        <div key={label}>
          <dt>{label}</dt>
          {links.map(({ text, event, witnesses, depth }, i) => (
            <dd key={i} class={depth === undefined ? '' : 'quotation'} style={{ paddingLeft: `${depth ?? 0}rem` }}>
              {event === undefined || goTo === undefined ? (
                text
              ) : (
                <button type="button" class="link" onClick={() => goTo(event.atMs)}>
                  {text}
                </button>
              )}
              {goTo !== undefined && !depth && (
                <EpisodeButton atMs={event?.atMs ?? witnesses?.[0]?.atMs ?? fromMs ?? track.endMs} text={text} />
              )}
            </dd>
          ))}
        </div>
      ))}
    </dl>
  );
}

/** Says how many of all failed requests an answer is about, unless it is about all. */
export function ShareOfFailures({ answer: { requestCount }, failed }: { answer: CauseChain; failed: number }) {
  if (requestCount === undefined || requestCount >= failed) return null;
  return (
    <p class="share-of-failures">
      These are {formatCount(requestCount)} of {formatCount(failed)} failed requests.
    </p>
  );
}
