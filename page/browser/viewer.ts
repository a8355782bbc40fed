/** The state of the page: the run, the moment that is shown, and what is selected. */

import { batch, effect, signal } from '@preact/signals';
import type { LoggedActivity } from '../../engine/activity-log.ts';
import type { OfferedButton } from '../../faults/commands/fault-buttons.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import type { ActorEvent, ClockReading, RunDescription, ShownContainer } from '../snapshot/page-messages.ts';
import { recentEvents } from '../snapshot/recent-events.ts';
import { RunTrack } from '../snapshot/run-track.ts';
import { type AddressState, type DiagramPlace, formatAddress, parseAddress, type Selection } from './address-state.ts';
import { drawFrames, requestFrame } from './frames.ts';
import type { RunListener, RunSource } from './message-source.ts';
import { failureMsOf, outcome } from './outcome/run-outcome.ts';
import { withPart } from './panel/actor-names.ts';
import { Playhead } from './playhead.ts';
import { openRunSource } from './run-source.ts';
import { setAddons } from './shown-addons.ts';

/** The shown part of the run on the track, in ms; undefined for all of it. */
export const zoom = signal<readonly [fromMs: number, toMs: number] | undefined>(undefined);

/** The speeds to choose from, in ms of the run for a ms of the viewer. */
export const speeds = [0.1, 1, 10, 60, 600] as const;

export const run = signal<RunDescription | undefined>(undefined);
export const isReadOnly = signal(false);
/** The faults that can be injected. */
export const faultButtons = signal<readonly OfferedButton[]>([]);
/** Whether the run is over, so that nothing is added to it. */
export const isComplete = signal(false);
export const isConnected = signal(false);
/** The shown moment in ms since the start. It changes with every frame, so components read `shownMs` instead. */
export const nowMs = signal(0);
export const endMs = signal(0);
export const isPlaying = signal(true);
export const speed = signal<number>(1);
/** Whether the page follows a live cluster. */
export const isFollowing = signal(false);
export const clock = signal<ClockReading | undefined>(undefined);
/** The moment of an address that the cluster plays up to as fast as it can, in ms. */
export const awaitedMs = signal<number | undefined>(undefined);
/** The moment that components show: it changes with the snapshot's version. */
export const shownMs = signal(0);
/** Counts the changes of the snapshot that components look at; the snapshot itself changes in place. */
export const snapshotVersion = signal(0);
export const trackVersion = signal(0);
export const selection = signal<Selection | undefined>(undefined);
/** Undefined while the page shows the cluster. */
export const diagramPlace = signal<DiagramPlace | undefined>(undefined);
export const actorEvents = signal<{ address: string; events: readonly ActorEvent[] } | undefined>(undefined);
/** What the actor of these events works on, and did last. */
export const actorActivities = signal<readonly LoggedActivity[]>([]);
/** The addresses of all actors of the selected node, pod or replica. */
export const actorMembers = signal<readonly string[]>([]);
export const podContainers = signal<readonly ShownContainer[]>([]);

/** The transitions, and the messages, of the selected actor that are kept. */
const eachMax = 200;

/** While the time passes, components are drawn this often, in ms: nobody reads faster. */
const componentsEveryMs = 100;
/** Stands for the speed of a cluster that runs as fast as it can. */
const fastest = 1000;
/** A live run may be this much ahead of the page, in ms of the viewer, before the page jumps. */
const behindMaxMs = 700;

export const playhead = new Playhead((number) => connection.loadChunk(number));
export let track = new RunTrack();
/** While a changed run is shown: the track of the run as it was. */
export let unchangedTrack: RunTrack | undefined;

const listener: RunListener = {
  hello(description, content, chunks, readOnly, faults) {
    const isFirst = isNew;
    isNew = false;
    setAddons(description.addons);
    run.value = description;
    isReadOnly.value = readOnly;
    faultButtons.value = faults;
    const wasChanged = unchangedTrack !== undefined;
    isComplete.value = false;
    unchangedTrack = description.change === undefined ? undefined : (unchangedTrack ?? track);
    track = new RunTrack(content);
    playhead.reset(chunks);
    endMs.value = track.endMs;
    trackVersion.value++;
    setDirty();
    if (!isFirst) {
      if (selection.value !== undefined) select(selection.value);
      if (wasChanged && description.change === undefined && description.source === 'live') goLive();
      return;
    }
    if (opened.atMs === undefined && description.source === 'live') {
      isFollowing.value = true;
      nowMs.value = track.endMs;
    } else {
      if (opened.atMs !== undefined || opened.diagram !== undefined) isPlaying.value = false;
      speed.value = 10;
      goTo(opened.atMs ?? 0);
      isAsOpened = description.source !== 'live' && isPlaying.value;
    }
    if (opened.selection !== undefined) select(opened.selection);
    if (opened.changedRun !== undefined) showRun(opened.changedRun);
  },
  chunk(number, changes) {
    playhead.addChunk(number, changes);
    setDirty();
  },
  changes(changes, begins) {
    playhead.addChanges(changes, begins);
    if (begins !== undefined) return;
    for (const change of changes) track.apply(change);
    if (unreadMs !== undefined && !isPlaying.value) goTo(unreadMs);
    hasNewTrack = true;
    requestFrame();
  },
  clock(reading) {
    clock.value = reading;
    requestFrame();
  },
  end() {
    isComplete.value = true;
    // The events of an actor can be read only now.
    actorAtMs = Number.NEGATIVE_INFINITY;
    isFollowing.value = false;
  },
  actor({ address, events, isWhole, members, activities, containers }) {
    const before = isWhole || actorEvents.value?.address !== address ? [] : actorEvents.value.events;
    actorEvents.value = { address, events: recentEvents([...before, ...events], eachMax) };
    if (containers !== undefined) podContainers.value = containers;
    if (activities !== undefined) actorActivities.value = activities;
    if (members !== undefined && members.join() !== actorMembers.value.join()) actorMembers.value = members;
  },
  connected(connected) {
    isConnected.value = connected;
  },
};

/** Set when a chunk has arrived that the present moment may need. */
let isDirty = true;
/** Set when the run has become longer. */
let hasNewTrack = false;
/** The moment that was asked for, while the recorded run has not been read that far. */
let unreadMs: number | undefined;
export let connection: RunSource;
let drawnAt = 0;
/** Whether components show the snapshot as it is. The last change of a run may come just after they were drawn. */
let isDrawn = true;
/** The number of the shown run; 0 is the first one. */
let shownRun = 0;
/** What the address said when the run was opened. */
let opened: AddressState = { token: '' };
/** Whether the next `hello` is the first one of a run: then it shows what the address says. */
let isNew = true;
/** Whether a recorded run still plays from its start, as neither the address nor the viewer has chosen a moment. */
let isAsOpened = false;
/** How often the address is updated to what is shown. */
const addressEveryMs = 500;
/** While time passes, it need not be exact. */
const movingAddressEveryMs = 3000;
let addressAtMs = 0;
/** How often the events of a selected actor follow, in ms; and the moment of the last ones. */
const actorEveryMs = 700;
let actorAtMs = Number.NEGATIVE_INFINITY;

/** Connects to the server, and begins to show the run. */
export function begin(onFrame: () => void): void {
  readAddress();
  connection = openRunSource(opened.token, listener);
  setInterval(updateAddress, addressEveryMs);
  setInterval(updateActor, actorEveryMs);
  drawFrames((atMs, passedMs) => {
    const moves = advance(atMs, passedMs);
    onFrame();
    return moves;
  });
  // Whatever lets the time pass, or changes how fast it does.
  effect(() => {
    if (isMoving()) requestFrame();
  });
}

/** Returns whether the cluster is still on its way to the moment of an address. */
export function isUnderWay(): boolean {
  return awaitedMs.value !== undefined && (clock.value?.atMs ?? 0) < awaitedMs.value;
}

/** Returns whether the time passes on the page. */
export function isMoving(): boolean {
  return isFollowing.value ? clock.value?.isPaused !== true : isPlaying.value;
}

/** Returns how many ms of the run pass in a ms of the viewer. */
export function shownSpeed(): number {
  const liveSpeed = clock.value?.speed ?? 1;
  return isFollowing.value ? (liveSpeed === 'max' ? fastest : liveSpeed) : speed.value;
}

function setDirty(): void {
  isDirty = true;
  requestFrame();
}

function readAddress(): void {
  opened = parseAddress(location.hash);
  zoom.value = opened.zoom;
  diagramPlace.value = opened.diagram;
}

/** Forgets the shown run. The next one that the source tells about is shown as the address says then. */
export function beginAnew(): void {
  select(undefined);
  isNew = true;
  isComplete.value = false;
  clock.value = undefined;
  shownRun = 0;
  readAddress();
}

/** Asks again for the events of the selected actor when a recorded run shows another moment. */
function updateActor(): void {
  const { value } = selection;
  const { source, recording } = run.value ?? {};
  const isPast = !isFollowing.value && (source !== 'live' || recording !== undefined);
  if (value === undefined || !isPast || Math.abs(nowMs.value - actorAtMs) < 1) return;
  actorAtMs = nowMs.value;
  connection.selectActor(addressOf(value), actorAtMs);
}

function updateAddress(): void {
  const { value } = selection;
  if (isMoving() && performance.now() - addressAtMs < movingAddressEveryMs) return;
  addressAtMs = performance.now();
  const span = zoom.value;
  const address = formatAddress({
    token: connection.name,
    ...(run.value !== undefined && !isFollowing.value && { atMs: nowMs.value }),
    ...(value !== undefined && { selection: value }),
    ...(run.value?.change !== undefined && { changedRun: shownRun }),
    ...(span !== undefined && { zoom: span }),
    ...(diagramPlace.value !== undefined && { diagram: diagramPlace.value }),
  });
  if (address !== location.hash) history.replaceState(null, '', address);
}

/** Moves the shown moment by a time of the viewer. Returns whether it goes on moving. */
function advance(atMs: number, passedMs: number): boolean {
  const before = nowMs.value;
  if (isFollowing.value) followLive(passedMs);
  else if (isPlaying.value) {
    nowMs.value = Math.min(before + Math.min(passedMs, 200) * speed.value, track.endMs);
    if (nowMs.value >= track.endMs && isComplete.value) isPlaying.value = false;
  }
  if (nowMs.value !== before || isDirty || hasNewTrack) isDrawn = false;
  const moves = isMoving();
  if (!isDrawn && (!moves || atMs - drawnAt >= componentsEveryMs)) {
    drawnAt = atMs;
    drawComponents();
  }
  return moves;
}

/** Brings the snapshot to the shown moment, and tells the components. */
function drawComponents(): void {
  isDrawn = true;
  isDirty = !playhead.moveTo(nowMs.value);
  batch(() => {
    shownMs.value = nowMs.value;
    snapshotVersion.value++;
    if (!hasNewTrack) return;
    hasNewTrack = false;
    endMs.value = track.endMs;
    trackVersion.value++;
  });
}

function followLive(passedMs: number): void {
  const { speed = 1, isPaused = false, atMs = 0 } = clock.value ?? {};
  if (isPaused) {
    // A step may end at a moment in which nothing has changed.
    track.endMs = Math.max(track.endMs, atMs);
    nowMs.value = track.endMs;
    return;
  }
  const factor = speed === 'max' ? Number.POSITIVE_INFINITY : speed;
  const next = nowMs.value + passedMs * factor;
  const isBehind = track.endMs - next > behindMaxMs * factor;
  nowMs.value = isBehind || next > track.endMs ? track.endMs : next;
}

/** Goes to a moment, and stays there unless the run plays. What stood still does not begin to play. */
export function goTo(ms: number): void {
  isAsOpened = false;
  if (isFollowing.value && !isMoving()) isPlaying.value = false;
  isFollowing.value = false;
  nowMs.value = Math.min(Math.max(ms, playhead.startMs), track.endMs);
  unreadMs = ms > track.endMs && run.value?.source !== 'live' ? ms : undefined;
  drawnAt = 0;
  setDirty();
}

/** Goes to a moment, and stops there. */
export function stayAt(atMs: number): void {
  isPlaying.value = false;
  goTo(atMs);
}

// A failed run stops at its first failure, unless the viewer has chosen a moment or has paused.
outcome.subscribe((ended) => {
  if (ended?.passed === false && isAsOpened && isPlaying.value) stayAt(failureMsOf(ended, track));
});

/** Plays from a moment. */
export function playFrom(atMs: number): void {
  goTo(atMs);
  isPlaying.value = true;
}

/** Returns to the present of a live cluster. */
export function goLive(): void {
  isFollowing.value = true;
  isPlaying.value = true;
  nowMs.value = track.endMs;
  setDirty();
}

/** Goes to the next or the last change of a kind. */
export function step(direction: 1 | -1, isWanted: (change: ClusterChange) => boolean): void {
  const ms = playhead.neighbour(nowMs.value, direction, isWanted);
  if (ms !== undefined) stayAt(ms);
}

export function select(selected: Selection | undefined): void {
  actorMembers.value = [];
  podContainers.value = [];
  follow(selected);
}

/** Chooses an actor of the selected node, pod or replica. */
export function selectPart(address: string): void {
  if (selection.value !== undefined) follow(withPart(selection.value, address));
}

function follow(selected: Selection | undefined): void {
  selection.value = selected;
  actorEvents.value = undefined;
  actorActivities.value = [];
  actorAtMs = nowMs.value;
  connection.selectActor(selected === undefined ? '' : addressOf(selected), nowMs.value);
}

/** Shows a changed run, or with 0 the first one again. The moment stays. */
export function showRun(number: number): Promise<unknown> {
  shownRun = number;
  return request({ do: 'show', run: number });
}

/** Sends a request to the live cluster, as `troupe fault` does; or one about the recording of a run. */
export function request(body: unknown): Promise<unknown> {
  return connection.request(body);
}

/** Returns what a source is asked for: the actor that a selection stands for; empty for a Service. */
function addressOf(selected: Selection): string {
  if (selected.is === 'service') return '';
  const { part } = selected;
  if (selected.is === 'replica') return part === undefined ? selected.address : `${selected.address}.${part}`;
  const whole = selected.is === 'node' ? `node/${selected.name}` : `pod/${selected.id}`;
  return part === undefined ? whole : `${whole} ${part}`;
}
