/** The answers of `troupe trace why`, as the verdict, the list of failures and a lab's report draw them. */

import { type ShownAnswer, showAnswer } from '../../../protocol/reasons/answer-lines.ts';
import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import { EpisodeButton } from '../diagram/view-switch.tsx';
import { track } from '../viewer.ts';

interface AnswerOptions {
  /** Shows the moment of a fault or a change; absent where no run is shown. */
  readonly goTo?: (atMs: number) => void;
}

interface AnswersProps extends AnswerOptions {
  readonly answers: readonly CauseChain[];
  /** False if reruns may still find a trigger. */
  readonly isFinal: boolean;
}

/** Draws the answers of a run. Each shows its first sentence, and the rest unfolds. */
export function Answers({ answers, isFinal, ...options }: AnswersProps) {
  const shown = answers.map((answer) => showAnswer(answer, isFinal));
  return (
    <>
      {shown.map((answer) => (
        <details key={answer.headline} class="why-answer">
          <summary>{answer.headline}</summary>
          <AnswerParts answer={answer} {...options} />
        </details>
      ))}
    </>
  );
}

/** Draws an answer without its headline. */
export function AnswerParts({ answer, goTo }: AnswerOptions & { answer: ShownAnswer }) {
  return (
    <dl class="failure-reasons">
      {answer.parts.map(([label, links]) => (
        <div key={label}>
          <dt>{label}</dt>
          {links.map(({ text, event }) => (
            <dd key={text}>
              {event === undefined || goTo === undefined ? (
                text
              ) : (
                <button type="button" class="link" onClick={() => goTo(event.atMs)}>
                  {text}
                </button>
              )}
              {goTo !== undefined && (
                <EpisodeButton atMs={event?.atMs ?? timeIn(`${text} ${answer.headline}`)} text={text} />
              )}
            </dd>
          ))}
        </div>
      ))}
    </dl>
  );
}

/** Returns the end of the first time in a text, which has it in tenths of a second; or else the end of the run. */
function timeIn(text: string): number {
  const time = /\b\d{1,4}(:\d\d){1,2}\.\d\b/.exec(text)?.[0];
  return time === undefined
    ? track.endMs
    : time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) * 1000 + 99;
}
