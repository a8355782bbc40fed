/** The parts of the page that are loaded later, and when each is offered. */

import { offersFirstMinute } from './first-minute/offer.ts';
import { graphOffer } from './graph/graph-offer.ts';
import { assumptionsOffer, outcomeOffer } from './outcome/outcome-offers.ts';
import type { PagePart } from './page-part.ts';
import { playedStory } from './share/played-story.ts';
import { isStart } from './start/start-state.ts';
import { crash, introduction, isPlayedInTab, refusal } from './tab-run.ts';
import { connection, run } from './viewer.ts';

/** All such parts. The page loads the file of one when it is first shown. */
export const offeredParts: readonly PagePart[] = [
  {
    place: 'stage',
    isOffered: offersFirstMinute,
    load: async () => (await import('./first-minute/first-minute.tsx')).FirstMinute,
  },
  {
    place: 'dock',
    name: 'Editor',
    key: 'i',
    // A story that was refused needs it most.
    isOffered: () => playedStory.value !== undefined,
    load: async () => (await import('./editor/editor.tsx')).Editor,
  },
  {
    place: 'dock',
    name: 'Terminal',
    key: 'k',
    isOffered: hasTerminal,
    load: async () => (await import('./terminal/terminal.tsx')).Terminal,
  },
  {
    place: 'cover',
    isOffered: () => playedStory.value !== undefined,
    load: async () => (await import('./editor/dropped-files.tsx')).DroppedFiles,
  },
  {
    place: 'cover',
    isOffered: () => isStart.value,
    load: async () => (await import('./start/start-page.tsx')).StartPage,
  },
  {
    place: 'stage',
    isOffered: () => introduction.value?.outage !== undefined || (introduction.value?.variants.length ?? 0) > 0,
    load: async () => (await import('./outcome/variant-switch.tsx')).VariantSwitch,
  },
  { ...outcomeOffer, load: async () => (await import('./outcome/story-outcome.tsx')).StoryOutcome },
  { ...assumptionsOffer, load: async () => (await import('./outcome/assumption-list.tsx')).RunAssumptions },
  {
    place: 'stage',
    isOffered: () => refusal.value !== undefined || crash.value !== undefined,
    load: async () => (await import('./share/refused-story.tsx')).RefusedStory,
  },
  { ...graphOffer, load: async () => (await import('./graph/run-graph.tsx')).RunGraph },
  {
    place: 'cover',
    name: 'Check',
    isOffered: () => playedStory.value !== undefined,
    isOpenAtFirst: location.hash === '#check',
    load: async () => (await import('./check/site-check.tsx')).SiteCheck,
  },
  {
    place: 'cover',
    name: 'Share',
    key: 's',
    isOffered: () => run.value !== undefined && isPlayedInTab(),
    load: async () => (await import('./share/share.tsx')).Share,
  },
];

/** Returns whether the run has a kubectl, which a terminal needs. */
function hasTerminal(): boolean {
  return run.value !== undefined && connection.terminal !== undefined;
}
