/** Switches between the variants of the story of this tab, and says which outage it is about. */

import type { Outage } from '../../../story/format/story.ts';
import { fixedVariant } from '../../../story/variant-choice.ts';
import { playedStory, playStory } from '../share/played-story.ts';
import { introduction } from '../tab-run.ts';

/** Draws a button for each variant. It plays the story from its beginning, with the same seed. */
export function VariantSwitch() {
  const played = playedStory.value;
  if (played === undefined || introduction.value === undefined) return null;
  const { about, outage, variants } = introduction.value;
  const choices = [{ name: undefined, about: undefined }, ...variants];
  const labelOf = (name: string | undefined) => {
    if (name === undefined) return outage === undefined ? 'As written' : 'Without the fix';
    return name === fixedVariant ? 'With the fix' : name;
  };
  return (
    <section class="variant-switch" aria-label="Variants">
      {variants.length > 0 &&
        choices.map(({ name, about }) => (
          <button
            type="button"
            key={name}
            title={about}
            aria-pressed={name === played.variant}
            onClick={() => playStory({ ...played, variant: name })}
          >
            {labelOf(name)}
          </button>
        ))}
      <p>{variants.find(({ name }) => name === played.variant)?.about}</p>
      {outage !== undefined && <Report outage={outage} about={about} />}
    </section>
  );
}

/** Matches the place between two sentences. */
const sentenceEnd = /(?<=[.?]\s)/;

/** Says what happened in the real outage. Its assumptions and its source are a click away. */
function Report({ outage, about }: { outage: Outage; about: string | undefined }) {
  const { by, date, source, cluster, standIn } = outage;
  const sentences = (about ?? '').split(sentenceEnd);
  const gist = sentences.slice(0, 3).join('');
  const rest = sentences.slice(3).join('');
  return (
    <details>
      <summary>
        <b>
          {by}, {date}.
        </b>{' '}
        {gist} <span class="link">More</span>
      </summary>
      {rest !== '' && <p>{rest}</p>}
      {cluster !== undefined && <p>Cluster: {cluster}</p>}
      {standIn !== undefined && <p>Placeholder: {standIn}</p>}
      {source !== undefined && (
        <p>
          <a href={source} target="_blank" rel="noreferrer">
            {source}
          </a>
        </p>
      )}
    </details>
  );
}
