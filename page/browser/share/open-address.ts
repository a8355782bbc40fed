/** Plays what the address names in a worker of this tab: when the page is opened, and whenever the address changes. */

import { effect, signal } from '@preact/signals';
import type { ShippedList, StartList } from '../../site/shipped-list.ts';
import { onlineOnlyHeader, releaseFile, startStory } from '../../site/site-release.ts';
import type { StoryFiles, ViewerInput } from '../../tab/tab-messages.ts';
import { parseAddress } from '../address-state.ts';
import { entryMark } from '../page-address.ts';
import { isStart } from '../start/start-state.ts';
import { inputs, playInTab, refusal, runName } from '../tab-run.ts';
import {
  awaitedMs,
  beginAnew,
  clock,
  endMs,
  isAsOpened,
  isFollowing,
  isOpening,
  isUnderWay,
  nowMs,
  request,
  unchangedTrack,
} from '../viewer.ts';
import { experiments, fileOf, loadedExperiments, playedStory } from './played-story.ts';
import { AddressError, type AddressedRun, formatRun, parseRun } from './run-address.ts';

/** What is wrong with the address, in words for people. */
export const addressProblem = signal<string | undefined>(undefined);

/** The run below the start page. It gets as fast as it can to where the shop has visitors. */
const startRun: AddressedRun = { story: startStory, inputs: [], liveMs: 12_000 };

/** The run that is shown, without the moment; and the same as it stands in the address. */
export const shownRun = signal({ run: startRun, address: '' });
/** The same of the run before it, which goes on where the new story is refused. */
let earlier: { readonly shown: typeof shownRun.value; readonly played: typeof playedStory.value } | undefined;
/** From where the cluster goes on, once it got there as fast as it could. */
let goesOnFromMs: number | undefined;

/** Starts the worker with what the address names. Returns a function that does the same for a later address. */
export async function openAddress(workerFile: string): Promise<() => Promise<boolean>> {
  const worker = new Worker(workerFile, { type: 'module' });
  const response = await fetch('start.json');
  const { titles, ...first } = (await response.json()) as StartList;
  experiments.value = titles;
  loadedExperiments.value = first;
  runName.read = nameOfRun;
  await open(worker);
  effect(() => void noteInputs(inputs.value));
  effect(goOn);
  effect(stayWithEarlier);
  // Without one the page only needs its server: troupe lab outages has none.
  if (!response.headers.has(onlineOnlyHeader)) navigator.serviceWorker?.register(releaseFile).catch(() => {});
  return () => open(worker);
}

/** Plays the run of the address. Returns false if it is the present one, of which it names another view. */
async function open(worker: Worker): Promise<boolean> {
  const { atMs, change } = parseAddress(location.hash);
  // An earlier entry of the same run lacks what was done since. Going back to it must not undo that.
  const isOwnEntry = history.state?.run === entryMark.run;
  const { liveMs, ...run } = await readRun();
  const address = await formatRun(run);
  const toMs = change?.untilMs ?? atMs;
  const isReached = toMs !== undefined && toMs <= (unchangedTrack?.endMs ?? endMs.value);
  if (!isStart.value && (isOwnEntry || (address === shownRun.value.address && isReached))) return false;
  earlier = { shown: shownRun.value, played: playedStory.value };
  shownRun.value = { run, address };
  entryMark.run = String(performance.timeOrigin + performance.now());
  play(worker, run, toMs, liveMs);
  return true;
}

/** Returns the run of the address; that of the start page where it names none, or is wrong. */
async function readRun(): Promise<AddressedRun> {
  addressProblem.value = undefined;
  try {
    const run = await parseRun(location.hash);
    if (typeof run?.story === 'string') await loadExperiment(run.story);
    isStart.value = run === undefined;
    return run ?? startRun;
  } catch (error) {
    if (!(error instanceof AddressError)) throw error;
    addressProblem.value = error.message;
    isStart.value = true;
    return startRun;
  }
}

async function loadExperiment(wanted: string): Promise<void> {
  if (loadedExperiments.value.stories.some(({ name }) => name === wanted)) return;
  if (!experiments.value.some(({ name }) => name === wanted))
    throw new AddressError(`There is no experiment “${wanted}” here. All of them are listed below.`);
  try {
    loadedExperiments.value = (await (await fetch('experiments.json')).json()) as ShippedList;
  } catch {
    throw new AddressError(`The experiment “${wanted}” cannot be loaded. Check your network, and reload the page.`);
  }
}

/** Begins a run. It stands still at `atMs`, or goes on from `liveMs`. */
function play(worker: Worker, run: AddressedRun, atMs?: number, liveMs?: number): void {
  const { story, seed = '1', variant, inputs } = run;
  if (playedStory.value !== undefined) beginAnew();
  const files = typeof story === 'string' ? shippedStory(story) : story;
  playedStory.value = { ...files, seed, variant, isShipped: typeof story === 'string' };
  goesOnFromMs = atMs === undefined ? liveMs : undefined;
  // The cluster stops at whole ms.
  const toMs = atMs === undefined ? liveMs : Math.ceil(atMs);
  awaitedMs.value = toMs;
  playInTab(worker, {
    do: 'play',
    story: files,
    seed,
    inputs,
    ...(variant !== undefined && { variant }),
    ...(toMs !== undefined && { toMs }),
  });
}

function shippedStory(wanted: string): StoryFiles {
  const { name, text, files } = loadedExperiments.value.stories.find((one) => one.name === wanted)!;
  return {
    name: fileOf(name),
    text,
    files: Object.fromEntries(files.map((path) => [path, loadedExperiments.value.files[path] ?? ''])),
  };
}

/** Lets a cluster go on that has got to where its address was written. */
function goOn(): void {
  const { atMs = 0, isPaused = false } = clock.value ?? {};
  if (goesOnFromMs === undefined || !isPaused || atMs < goesOnFromMs) return;
  goesOnFromMs = undefined;
  void request({ do: 'resume' });
}

/** A refused story leaves the run before it as it is, and so its address. */
function stayWithEarlier(): void {
  if (refusal.value === undefined || earlier?.played === undefined) return;
  awaitedMs.value = undefined;
  isOpening.value = false;
  shownRun.value = earlier.shown;
  playedStory.value = earlier.played;
}

async function noteInputs(all: readonly ViewerInput[]): Promise<void> {
  if (all.length === 0) return;
  isAsOpened.value = false;
  const run = { ...shownRun.peek().run, inputs: all };
  const address = await formatRun(run);
  // Something else may have been done, or opened, meanwhile.
  if (all === inputs.peek()) shownRun.value = { run, address };
}

/** Returns what stands first in the address. Of a cluster that is followed it has the moment, too. */
function nameOfRun(): string {
  const { address } = shownRun.value;
  if (isStart.value) return '';
  if (!isFollowing.value) return address;
  if (isUnderWay()) return `${address}&${goesOnFromMs === undefined ? 'at' : 'live'}=${awaitedMs.value}`;
  return `${address}&${clock.value?.isPaused ? 'at' : 'live'}=${Math.round(nowMs.value)}`;
}
