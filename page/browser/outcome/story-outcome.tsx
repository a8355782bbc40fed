/** Says whether the story has passed, once its steps are over. */

import { verdictSuffix } from '../../../story/assumptions/wording.ts';
import { describeImpact } from '../../../story/report/impact-sentence.ts';
import { withoutCauses } from '../../../story/report/incomplete-lines.ts';
import { verdictOf } from '../../../story/verdict.ts';
import { Answers, ShareOfFailures } from '../failures/answer-parts.tsx';
import { showFailures } from '../failures/failure-state.ts';
import { introduction, isPlayedInTab } from '../tab-run.ts';
import { plainText } from '../terminal/printed-text.ts';
import { playFrom, speed, stayAt, track } from '../viewer.ts';
import { formatTime } from '../words.ts';
import { beforeTriggerMs, failureOf } from './first-failure.ts';
import { IncompleteCauses } from './incomplete-causes.tsx';
import { judgementsOf, withoutRepeats } from './judgements.ts';
import { isExplaining, isOutcomeClosed, outcome } from './run-outcome.ts';

/** Draws the result: why the story has failed, then each expectation and what came out. */
export function StoryOutcome() {
  const ended = outcome.value;
  if (ended === undefined) return null;
  const { incomplete, verdicts, impact, causes = [], why, warnings, crashLogs = [] } = ended;
  const verdict = verdictOf(ended);
  const words = { passed: `passed${verdictSuffix(ended, ', ')}`, incomplete: 'is incomplete', failed: 'failed' };
  const held = verdicts.filter(({ holds }) => holds).length;
  const question = introduction.value?.question;
  const failed = ended.traffic.reduce((sum, { measured }) => sum + measured.failed, 0);
  const { answers, judgements } = withoutRepeats({ answers: causes, judgements: judgementsOf(ended) });
  const watch = () => {
    speed.value = 1;
    playFrom(beforeTriggerMs(ended, failureOf(ended, track).atMs));
  };
  return (
    <section class={`story-outcome ${verdict}`} role="status">
      <header>
        <h2>The story {words[verdict]}</h2>
        <span>
          Over the whole run, up to {formatTime(ended.virtualMs)}, {held} of {verdicts.length} expectations were met.
          {isPlayedInTab() && ' The cluster keeps running.'}
        </span>
        {verdict === 'failed' && (
          <button type="button" onClick={watch}>
            Watch it happen
          </button>
        )}
        <button type="button" onClick={() => (isOutcomeClosed.value = true)}>
          Close
        </button>
      </header>
      <IncompleteCauses incomplete={incomplete} />
      <Answers answers={answers} isFinal={!isExplaining.value} goTo={stayAt} />
      {causes.length === 1 && <ShareOfFailures answer={causes[0]!} failed={failed} />}
      {isExplaining.value && <p class="waiting">Rerunning the story to test the causes…</p>}
      {causes.length === 0 && why !== undefined && <p>{why.join(' ')}</p>}
      {question !== undefined && <p class="question">{question}</p>}
      {impact !== undefined && <p class="impact">Impact in this run: {describeImpact(impact)}.</p>}
      {withoutCauses(warnings, incomplete).map(({ text }) => (
        <p key={text}>Warning: {text}</p>
      ))}
      <ul>
        {judgements.map(({ expected, seen, holds, atMs }) => (
          <li key={expected} class={holds ? 'held' : ''}>
            <button type="button" title={`Go to ${formatTime(atMs)}`} onClick={() => stayAt(atMs)}>
              <span>{holds ? '✓' : '✗'}</span> {expected}
              <small>{seen}</small>
            </button>
          </li>
        ))}
      </ul>
      {crashLogs.slice(-1).map(({ pod, exitCode, lines }) => (
        <details key={pod}>
          <summary>
            The log of {pod}, which exited with {exitCode}
          </summary>
          <pre class="content">{plainText(lines.join('\n'))}</pre>
        </details>
      ))}
      {causes.length === 0 && verdicts.some(({ lost }) => lost !== undefined) && (
        <button type="button" class="link" onClick={showFailures}>
          Why did requests fail?
        </button>
      )}
    </section>
  );
}
