/** What stands between the terminal and the cluster: a pause, or the past on the stage. */

import { togglePlay } from '../time/time-bar.tsx';
import { goLive, isComplete, isFollowing, shownMs } from '../viewer.ts';
import { formatTime } from '../words.ts';
import { isHeld } from './terminal-session.ts';

/** Says why a command waits, or that it is about another moment than the stage, with the way out of it. */
export function TerminalNote() {
  const isPast = !isFollowing.value && !isComplete.value;
  const isPaused = isHeld.value;
  const goOn = () => {
    if (isPast) goLive();
    if (isPaused) togglePlay();
  };
  return (
    <p class="note" role="status">
      {(isPaused || isPast) && (
        <>
          <span>
            {isPaused
              ? 'The cluster is paused, so kubectl is waiting.'
              : `The page shows ${formatTime(shownMs.value)}. kubectl talks to the cluster as it is now.`}
          </span>
          <button type="button" onClick={goOn}>
            {isPaused ? 'Resume' : 'Back to now'}
          </button>
        </>
      )}
    </p>
  );
}
