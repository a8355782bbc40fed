/** The time below the stage: the moment, the controls, and the whole run on a track. */

import { computed } from '@preact/signals';
import { canChange, openWhatIf } from '../panel/what-if-state.ts';
import {
  awaitedMs,
  clock,
  endMs,
  goLive,
  goTo,
  isAsOpened,
  isComplete,
  isFollowing,
  isMoving,
  isPlaying,
  isReadOnly,
  isUnderWay,
  nowMs,
  run,
  shownMs,
  speed,
  speeds,
  step,
} from '../viewer.ts';
import { formatTime } from '../words.ts';
import {
  changeClock,
  goToNextEvent,
  goToNextMessage,
  hasNews,
  messageType,
  messageTypes,
  stepProblem,
} from './steps.ts';
import { RunTrackView } from './track-view.tsx';

/** The speeds of a live cluster. */
const liveSpeeds = [1, 10, 60] as const;

/** The moment as text. It alone changes all the time. */
const nowText = computed(() => formatTime(shownMs.value));

/** A paused cluster may have gone on to a moment in which nothing has changed. */
const endText = computed(() => formatTime(Math.max(endMs.value, shownMs.value)));

/** Draws the bar. */
export function TimeBar() {
  return (
    <section class="time" aria-label="Time">
      <div class="controls">
        <output>{nowText}</output>
        <Pace />
        <div class="buttons">
          <button
            type="button"
            aria-label="Previous event"
            title="Previous event (Shift ←)"
            onClick={() => step(-1, hasNews)}
          >
            <Icon name="last" />
          </button>
          <button
            type="button"
            class="play"
            aria-label={goesOn() ? 'Pause' : 'Play'}
            title="Space"
            onClick={togglePlay}
          >
            <Icon name={goesOn() ? 'pause' : 'play'} />
          </button>
          <button type="button" aria-label="Next event" title="Next event (Shift →)" onClick={goToNextEvent}>
            <Icon name="next" />
          </button>
        </div>
        {isFollowing.value ? <LiveSpeed /> : <ViewSpeed />}
        {!isComplete.value && !isFollowing.value && (
          <button type="button" class="now" onClick={goLive}>
            Back to now
          </button>
        )}
        <NextMessage />
        <Legend />
        {canChange() && (
          <button type="button" class="what-if" title="Rerun with a change (w)" onClick={openWhatIf}>
            What if…
          </button>
        )}
      </div>
      <RunTrackView />
    </section>
  );
}

const icons = {
  last: 'M3 2h2v12H3zM13 2v12L6 8z',
  next: 'M11 2h2v12h-2zM3 2v12l7-6z',
  pause: 'M4 2h3v12H4zM9 2h3v12H9z',
  play: 'M4 1.5v13L14 8z',
} as const;

function Icon({ name }: { name: keyof typeof icons }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={icons[name]} />
    </svg>
  );
}

/** Returns whether time passes, also on the way to the moment of an address. */
function goesOn(): boolean {
  return isMoving() || (isFollowing.value && isUnderWay());
}

/** Says where the shown moment is in the run, and what a newcomer may not expect of its time. */
function Pace() {
  if (isUnderWay())
    return (
      <b class="pace" role="status">
        Running up to {formatTime(awaitedMs.value ?? 0)}…
      </b>
    );
  const pace = isFollowing.value ? (clock.value?.speed ?? 1) : speed.value;
  const slowdown = isFollowing.value ? clock.value?.slowdown : undefined;
  return (
    <>
      <span>of {endText}</span>
      {isMoving() && slowdown && (
        <b class="pace">
          {slowdown.realSpeed}× real time, limited by host {slowdown.limitedBy}
        </b>
      )}
      {isMoving() && !slowdown && typeof pace === 'number' && pace > 1 && <b class="pace">{pace} times as fast</b>}
    </>
  );
}

/** Pauses or continues: the cluster itself where the page follows it, else only the page. */
export function togglePlay(): void {
  isAsOpened.value = false;
  if (isFollowing.value && !isReadOnly.value) {
    changeClock({ do: goesOn() ? 'pause' : 'resume' });
    return;
  }
  if (!isPlaying.value && nowMs.value >= endMs.value) goTo(0);
  isPlaying.value = !isPlaying.value;
}

/** Chooses a type of messages, and goes to the next one. */
function NextMessage() {
  return (
    <form
      class="next"
      onSubmit={(event) => {
        event.preventDefault();
        goToNextMessage();
      }}
    >
      <label>
        Next message{' '}
        <input
          list="message-types"
          value={messageType.value}
          spellcheck={false}
          onInput={(event) => (messageType.value = event.currentTarget.value)}
        />
      </label>
      <datalist id="message-types">
        {messageTypes.map((type) => (
          <option key={type} value={type} />
        ))}
      </datalist>
      <button type="submit" title="Next message of this type (n)">
        Go
      </button>
      <span role="status">{stepProblem.value}</span>
    </form>
  );
}

function LiveSpeed() {
  if (isReadOnly.value || run.value?.source !== 'live') return null;
  return (
    <fieldset class="speeds" aria-label="Speed of the cluster">
      {liveSpeeds.map((one) => (
        <button
          type="button"
          key={one}
          aria-pressed={clock.value?.speed === one}
          onClick={() => changeClock({ do: 'speed', speed: one })}
        >
          {one}×
        </button>
      ))}
    </fieldset>
  );
}

function ViewSpeed() {
  return (
    <fieldset class="speeds" aria-label="Speed">
      {speeds.map((one) => (
        <button type="button" key={one} aria-pressed={speed.value === one} onClick={() => (speed.value = one)}>
          {one}×
        </button>
      ))}
    </fieldset>
  );
}

function Legend() {
  return (
    <ul class="legend">
      <li class="well">■ Ready</li>
      <li class="waiting">● starting</li>
      <li class="wrong">◆ not ready</li>
      <li>□ not running</li>
    </ul>
  );
}
