/** Says whether the story of this tab has passed, once its steps are over. The cluster lives on below. */

import { verdictSuffix } from '../../../lab/assumptions/wording.ts';
import { describeImpact } from '../../../lab/story/report/impact-sentence.ts';
import { experiments, fileOf, playedStory } from '../share/played-story.ts';
import { outcome } from '../tab-run.ts';
import { goTo } from '../viewer.ts';
import { formatTime } from '../words.ts';

/** Draws the result, with each expectation and what came out. */
export function StoryOutcome() {
  const ended = outcome.value;
  if (ended === undefined) return null;
  const { passed, verdicts, stop, impact, warnings = [] } = ended;
  const held = verdicts.filter(({ holds }) => holds).length;
  const question = experiments.value.find(({ name }) => fileOf(name) === playedStory.value?.name)?.question;
  return (
    <section class={`story-outcome ${passed ? 'passed' : 'failed'}`} role="status">
      <header>
        <h2>{passed ? `The story passed${verdictSuffix(ended, ', ')}` : 'The story failed'}</h2>
        <span>
          {held} of {verdicts.length} expectations are met. The cluster keeps running.
        </span>
        <button type="button" onClick={() => (outcome.value = undefined)}>
          Close
        </button>
      </header>
      {question !== undefined && <p class="question">{question}</p>}
      {impact !== undefined && <p class="impact">Impact in this run: {describeImpact(impact)}.</p>}
      {stop !== undefined && <p>{stop.what}</p>}
      {warnings.map(({ text }) => (
        <p key={text}>Warning: {text}</p>
      ))}
      <ul>
        {verdicts.map(({ expected, seen, holds, atMs }) => (
          <li key={expected}>
            <button type="button" title={`Go to ${formatTime(atMs)}`} onClick={() => goTo(atMs)}>
              <span>{holds ? '✓' : '✗'}</span> {expected}
              <small>{seen}</small>
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
