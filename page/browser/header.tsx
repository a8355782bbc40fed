/** The top of the page: the run, its sums, and the tools. */

import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { hasFailed, verdictOf } from '../../story/verdict.ts';
import { ofVisitors } from '../snapshot/service-calls.ts';
import { ViewSwitch } from './diagram/view-switch.tsx';
import { FindBox } from './find-box.tsx';
import { sumForVisitors } from './headline/failing-requests.ts';
import { failureOf } from './outcome/first-failure.ts';
import { hasVerdict } from './outcome/outcome-offers.ts';
import { isOutcomeClosed, outcome } from './outcome/run-outcome.ts';
import { PartButtons } from './page-parts.tsx';
import { showChange } from './panel/what-if-state.ts';
import { showUnready, unreadyCount } from './reasons/unready-list.tsx';
import {
  connectionState,
  endMs,
  isComplete,
  playhead,
  run,
  shownMs,
  snapshotVersion,
  stayAt,
  track,
  trackVersion,
} from './viewer.ts';
import { formatCount, formatShare, formatTime } from './words.ts';

const darkPreferred = matchMedia('(prefers-color-scheme: dark)');
const theme = signal(darkPreferred.matches ? 'dark' : 'light');
const isProjected = signal(false);
export const showsKeys = signal(false);
applyLook();

export function toggleTheme(): void {
  theme.value = theme.value === 'dark' ? 'light' : 'dark';
  applyLook();
}

/** Switches larger type for a projector on or off. */
export function toggleProjector(): void {
  isProjected.value = !isProjected.value;
  applyLook();
}

function applyLook(): void {
  const { dataset } = document.documentElement;
  dataset.theme = theme.value;
  if (isProjected.value) dataset.projected = '';
  else delete dataset.projected;
  // The canvases take their colours from the theme.
  snapshotVersion.value++;
  trackVersion.value++;
}

/** Draws the header. */
export function Header() {
  const { name = '', seed, source } = run.value ?? {};
  // A cluster of this tab is not there at once, and nothing is wrong then.
  const isLoading = run.value === undefined && document.documentElement.dataset.worker !== undefined;
  const isReading = run.value?.recording?.isComplete && !isComplete.value && shownMs.value >= endMs.value;
  const about = { live: 'live cluster', story: 'story', trace: 'recorded run' }[source ?? 'live'];
  // `c` is what a cluster is called unless its user has named it.
  const isUnnamed = source === 'live' && name === 'c';
  return (
    <header class="top">
      <p class="name" title={`${name} ${about}, seed ${seed}`}>
        <b>{isUnnamed || run.value === undefined ? 'Troupe' : name}</b> {run.value && `${about}, seed ${seed}`}
      </p>
      <VerdictButton />
      {run.value?.noVerdict !== undefined && (
        <p class="wrong" title={run.value.noVerdict}>
          Verdict unknown
        </p>
      )}
      <ViewSwitch />
      {isReading ? <p role="status">Reading the trace…</p> : run.value && <Sums />}
      {run.value?.change !== undefined && (
        <p class="changed">
          <span>What if: {run.value.change.text}</span>
          <button type="button" onClick={() => showChange(undefined)}>
            Back to the original run
          </button>
        </p>
      )}
      {connectionState.value !== 'open' && !isLoading && <p class="wrong">not connected</p>}
      <FindBox />
      <nav aria-label="Page">
        <PartButtons />
        <button
          type="button"
          class="wide-only"
          aria-pressed={isProjected.value}
          title="Larger text (p)"
          onClick={toggleProjector}
        >
          Projector
        </button>
        <ThemeButton />
        <button
          type="button"
          class="wide-only"
          aria-label="Keys"
          title="Keys (?)"
          onClick={() => (showsKeys.value = true)}
        >
          ?
        </button>
      </nav>
    </header>
  );
}

/** Draws the button for the other theme. */
export function ThemeButton() {
  return (
    <button type="button" title="Light or dark (t)" onClick={toggleTheme}>
      {theme.value === 'dark' ? 'Light' : 'Dark'}
    </button>
  );
}

/** Draws the verdict of the story. A click goes to its first failure, or to its end. */
function VerdictButton() {
  const ended = outcome.value;
  if (ended === undefined || !hasVerdict()) return null;
  trackVersion.value;
  const failure = hasFailed(ended) ? failureOf(ended, track) : undefined;
  const atMs = failure?.shownMs ?? ended.virtualMs;
  const word = ended.passed ? 'Passed' : 'Incomplete';
  const show = () => {
    isOutcomeClosed.value = false;
    stayAt(atMs);
  };
  return (
    <button
      type="button"
      class={`verdict-button ${verdictOf(ended) === 'failed' ? 'wrong' : verdictOf(ended)}`}
      title={`Go to ${formatTime(atMs)}`}
      onClick={show}
    >
      {failure === undefined ? word : `Failed ${failure.atMs === atMs ? 'at' : 'from'} ${formatTime(failure.atMs)}`}
    </button>
  );
}

/** What the API says, and how many really run. */
function Sums() {
  snapshotVersion.value;
  const { nodes, podCounts, reasons, requests } = playhead.snapshot;
  const allNodes = [...nodes.values()];
  const ready = allNodes.filter(({ status }) => status.startsWith('Ready')).length;
  const down = allNodes.filter(({ status, power }) => status.startsWith('Ready') && power !== 'on').length;
  const readyPods = podCounts.ready;
  const pods = readyPods + podCounts.starting + podCounts['not ready'];
  const missing = [...reasons.values()].reduce((sum, reason) => sum + (reason.missing ?? 0), 0);
  const { answered, failed } = sumForVisitors(requests, shownMs.value);
  // A Service's card counts its own requests, so the header says whose it counts.
  const whose =
    requests.size < 2 ? '' : ofVisitors([...requests.values()].flat()).length > 0 ? ' for clients' : ' in all';
  return (
    <dl class="sums">
      <Sum isWrong={ready < nodes.size || down > 0} value={`${formatCount(ready)}/${formatCount(nodes.size)}`}>
        nodes ready{down > 0 && `, but ${formatCount(down)} ${down === 1 ? 'is' : 'are'} down`}
      </Sum>
      <Sum
        isWrong={readyPods < pods || missing > 0}
        value={`${formatCount(readyPods)}/${formatCount(pods)}`}
        {...(unreadyCount() > 0 && { open: showUnready })}
      >
        pods ready{missing > 0 && `, ${formatCount(missing)} missing`}
      </Sum>
      {answered + failed > 0 && (
        <Sum isWrong={failed > 0} value={formatShare(answered, answered + failed)}>
          answered{whose}
        </Sum>
      )}
    </dl>
  );
}

interface SumProps {
  readonly isWrong: boolean;
  readonly value: string;
  /** Shows what the number is made of. */
  readonly open?: () => void;
  readonly children: ComponentChildren;
}

function Sum({ isWrong, value, open, children }: SumProps) {
  return (
    <div class={isWrong ? 'wrong' : ''}>
      <dt>{children}</dt>
      <dd>
        {open === undefined ? (
          value
        ) : (
          <button type="button" class="link" title="What is not ready, and why" onClick={open}>
            {value}
          </button>
        )}
      </dd>
    </div>
  );
}
