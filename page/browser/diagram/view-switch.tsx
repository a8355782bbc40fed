/** The buttons that lead from the cluster to the diagram of its messages, and back. */

import type { Selection } from '../address-state.ts';
import { diagramPlace, isFollowing, nowMs, stayAt } from '../viewer.ts';
import { offersDiagram, showCluster, showDiagram, showEpisode, showMessages, subjectOf } from './diagram-state.ts';

/** Draws the choice between the two views. */
export function ViewSwitch() {
  if (!offersDiagram) return null;
  const showsDiagram = diagramPlace.value !== undefined;
  return (
    <fieldset class="segments view-switch" aria-label="View">
      <button type="button" aria-pressed={!showsDiagram} onClick={showCluster}>
        Cluster
      </button>
      <button type="button" aria-pressed={showsDiagram} title="Sequence diagram (m)" onClick={showMessages}>
        Messages
      </button>
    </fieldset>
  );
}

/** Draws the button for the messages of what is selected. */
export function MessagesButton({ selected }: { selected: Selection }) {
  const subject = subjectOf(selected);
  if (!offersDiagram || subject === undefined) return null;
  return (
    <>
      <button type="button" onClick={() => showDiagram(subject)}>
        Show the messages
      </button>{' '}
      {selected.is === 'service' && (
        <button
          type="button"
          onClick={() => showEpisode(nowMs.value, `a request to http://${selected.key.split('/').reverse().join('.')}`)}
        >
          Follow the next request
        </button>
      )}
    </>
  );
}

/** Draws the button that opens the episode of a sentence. */
export function EpisodeButton({ atMs, text }: { atMs: number; text: string }) {
  if (!offersDiagram) return null;
  const open = () => {
    if (!isFollowing.value) stayAt(atMs);
    showEpisode(atMs, text);
  };
  return <button type="button" class="episode" aria-label={`Steps: ${text}`} onClick={open} />;
}
