/**
 * Keeps the page and its address the same, in both directions. Another place makes an entry in the browser's history;
 * another moment or zoom only changes the present one.
 */

import { batch, effect } from '@preact/signals';
import { hasFailed } from '../../story/verdict.ts';
import { type AddressState, formatAddress, parseAddress } from './address-state.ts';
import { showPlace } from './diagram/diagram-state.ts';
import { followedRequest } from './failures/failure-state.ts';
import { failureOf } from './outcome/first-failure.ts';
import { hasVerdict } from './outcome/outcome-offers.ts';
import { outcome } from './outcome/run-outcome.ts';
import { enlargedChart } from './panel/chart-view.tsx';
import { followWantedChange, showChange, wantedChange } from './panel/what-if-state.ts';
import type { SourceOpener } from './run-source.ts';
import {
  awaitedMs,
  begin,
  connection,
  diagramPlace,
  goLive,
  hasAddressedMoment,
  isAsOpened,
  isFollowing,
  isMoving,
  isOpening,
  isPlaying,
  moveTo,
  nowMs,
  panelTab,
  run,
  select,
  selection,
  speed,
  track,
  zoom,
} from './viewer.ts';

/** What differs between the pages of a server, a file and the site. */
export interface AddressOptions {
  readonly openSource: SourceOpener;
  readonly onFrame: () => void;
  /** Begins the run of a new address, unless it is the shown one. Returns whether it has. */
  readonly opensOtherRun?: (state: AddressState) => boolean | Promise<boolean>;
  /** Returns the moment at which a recorded run without a failure opens. By default it plays from its start. */
  readonly firstMomentOf?: () => number;
}

/** The least time between two entries, in ms: browsers refuse too many. */
const entryEveryMs = 100;
/** How often the moment is written while the page stands still, and while time passes; in ms. */
const stillEveryMs = 200;
const movingEveryMs = 1000;

/** Marks the entries of the history that the present run has written. */
export const entryMark = { run: '' };

let options: AddressOptions;
/** The address as it was last read or written, and what it said when it was read. */
let known = '';
let addressed: AddressState;
/** The place that the present entry of the history stands for. */
let enteredPlace = '';
let isReading = false;
let writtenAt = Number.NEGATIVE_INFINITY;
let enteredAt = Number.NEGATIVE_INFINITY;

/** Shows the run as the address says, and follows the address from then on. */
export function followAddress(given: AddressOptions): void {
  options = given;
  known = location.hash;
  addressed = parseAddress(known);
  begin(
    (listener) => options.openSource(addressed.token, listener),
    () => show(true),
    options.onFrame,
  );
  followWantedChange();
  addEventListener('hashchange', read);
  setInterval(write, stillEveryMs);
  effect(() => {
    if (shownPlace() === enteredPlace) return;
    isAsOpened.value = false;
    hasAddressedMoment.value = false;
    // One click may change several things.
    setTimeout(write);
  });
  outcome.subscribe(showFailure);
}

/** Returns all that the page shows. */
export function shownView(): Omit<AddressState, 'token'> {
  return {
    atMs: isFollowing.value ? undefined : nowMs.value,
    selection: selection.value,
    zoom: zoom.value,
    diagram: diagramPlace.value,
    tab: panelTab.value,
    request: panelTab.value === 'failures' ? followedRequest.value : undefined,
    chart: enlargedChart.value,
    change: wantedChange.value,
  };
}

/** Returns what makes a view another place. It reads neither the moment nor the zoom, which change all the time. */
function shownPlace(): string {
  const { opened, ...diagram } = diagramPlace.value ?? {};
  const others = [selection, panelTab, followedRequest, enlargedChart, wantedChange].map(({ value }) => value);
  return JSON.stringify([diagram, ...others]);
}

async function read(): Promise<void> {
  if (location.hash === known) return;
  const hash = location.hash;
  known = hash;
  addressed = parseAddress(hash);
  isReading = true;
  const isOther = await (options.opensOtherRun ?? reloadForOtherToken)(addressed);
  if (hash !== known) return;
  isReading = false;
  if (!isOther && !isOpening.value) show(false);
}

function reloadForOtherToken({ token }: AddressState): boolean {
  if (token !== connection.name) location.reload();
  return token !== connection.name;
}

function write(): void {
  if (location.hash !== known || isReading || isOpening.value) return;
  // Until something is chosen, the address that was opened says it best.
  if (isAsOpened.value && run.value?.source !== 'live') return;
  const now = performance.now();
  const isOtherPlace = shownPlace() !== enteredPlace;
  if (isOtherPlace ? now - enteredAt < entryEveryMs : isMoving() && now - writtenAt < movingEveryMs) return;
  const address = formatAddress({ token: connection.name, ...shownView() });
  enteredPlace = shownPlace();
  if (address === '' || address === known) return;
  history[isOtherPlace ? 'pushState' : 'replaceState']({ ...entryMark }, '', address);
  known = location.hash;
  writtenAt = now;
  if (isOtherPlace) enteredAt = now;
}

/** Shows what the address says. `isNewRun` is set when the run has just been opened. */
function show(isNewRun: boolean): void {
  const { atMs, diagram, change } = addressed;
  const { source, opensMessages } = run.value ?? {};
  // A cluster in the tab plays up to the moment, and the page follows it there.
  const isAwaited = isNewRun && awaitedMs.value !== undefined;
  const isOpen = atMs === undefined && diagram === undefined && change === undefined && !isAwaited;
  batch(() => {
    select(addressed.selection);
    panelTab.value = addressed.tab;
    followedRequest.value = addressed.request;
    enlargedChart.value = addressed.chart;
    zoom.value = addressed.zoom;
    showPlace(isOpen && opensMessages ? { subject: '' } : diagram);
    showChange(change, atMs);
    if (isNewRun) speed.value = source === 'live' ? 1 : 10;
    if (source === 'live' && (atMs === undefined || isAwaited)) goLive();
    else {
      isPlaying.value = isOpen && !opensMessages && options.firstMomentOf === undefined;
      moveTo(atMs ?? options.firstMomentOf?.() ?? 0);
    }
    enteredPlace = shownPlace();
    hasAddressedMoment.value = atMs !== undefined;
    isAsOpened.value = isOpen && (isNewRun || source !== 'live');
    showFailure();
  });
}

/** Stops at the first failure, unless something else was chosen. It may move when the answer comes. */
function showFailure(): void {
  const ended = outcome.value;
  if (ended === undefined || !hasFailed(ended) || !isAsOpened.value || isOpening.value || !hasVerdict()) return;
  batch(() => {
    showPlace(undefined);
    enteredPlace = shownPlace();
    isPlaying.value = false;
    moveTo(failureOf(ended, track).shownMs);
  });
}
